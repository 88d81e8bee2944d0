package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"syscall"
	"time"
)

// fault is one way to lose the primary. inject returns the function that ends the fault.
type fault struct {
	name   string
	inject func(c *cluster, ctx context.Context, primary *host) (repair func() error, err error)
}

// faults are injected in turn.
var faults = []fault{
	{"host killed", (*cluster).killHost},
	{"host frozen", (*cluster).freezeHost},
	{"switchover", (*cluster).switchOver},
	{"PostgreSQL killed", (*cluster).killPostgres},
}

// killHost kills PostgreSQL, Patroni and the etcd member.
func (c *cluster) killHost(_ context.Context, h *host) (func() error, error) {
	postgres, err := h.freezePostgres()
	return func() error { return c.boot(h) }, errors.Join(err, h.killServices(), send(syscall.SIGKILL, postgres))
}

// freezeHost suspends PostgreSQL, Patroni and the etcd member. Their connections stay open but get no response.
func (c *cluster) freezeHost(_ context.Context, h *host) (func() error, error) {
	postgres, postgresErr := h.freezePostgres()
	services, err := h.freezeServices()
	return func() error {
		// PostgreSQL resumes first, so that the gateways meet a second server that claims to be the primary.
		err := send(syscall.SIGCONT, postgres)
		time.Sleep(3 * time.Second)
		return errors.Join(err, send(syscall.SIGCONT, services))
	}, errors.Join(postgresErr, err)
}

// killPostgres kills only PostgreSQL, which Patroni then restarts as a standby.
func (c *cluster) killPostgres(_ context.Context, h *host) (func() error, error) {
	postgres, err := h.freezePostgres()
	return func() error { return nil }, errors.Join(err, send(syscall.SIGKILL, postgres))
}

func (c *cluster) switchOver(ctx context.Context, h *host) (func() error, error) {
	cmd := exec.CommandContext(ctx, c.programs["patronictl"], "-c", h.path(patroniConfig), "switchover", "--force")
	if out, err := h.prepare(cmd, h.postgres).CombinedOutput(); err != nil {
		return nil, fmt.Errorf("patronictl switchover: %w\n%s", err, out)
	}
	return func() error { return nil }, nil
}

// promotion is the moment at which a standby began a new timeline.
type promotion struct {
	at   time.Time
	host *host
}

var promotionPattern = regexp.MustCompile(`(\d{4}-\d\d-\d\d [\d:.]+) UTC \[\d+\] LOG:  selected new timeline ID`)

// promotions returns the promotions since the given time, oldest first. The times come from PostgreSQL's own log,
// because polling would notice a promotion late and so understate the time to recover from it.
func (c *cluster) promotions(since time.Time) (list []promotion, err error) {
	for _, h := range c.databases {
		log, err := os.ReadFile(h.logFile("patroni"))
		if err != nil {
			return nil, err
		}
		for _, m := range promotionPattern.FindAllSubmatch(log, -1) {
			at, err := time.Parse(time.DateTime, string(m[1]))
			if err != nil {
				return nil, err
			}
			if at.After(since) {
				list = append(list, promotion{at, h})
			}
		}
	}
	slices.SortFunc(list, func(a, b promotion) int { return a.at.Compare(b.at) })
	return list, nil
}
