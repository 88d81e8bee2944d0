package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgproto3"

	"github.com/edigw/edigw/internal/postgres/embeddedpg"
)

// The gateway's timeouts and polling would disturb a database that runs fifty times slower than usual. Its transactions
// are therefore recorded at full speed, and replayed on a copy of the database in one session under Callgrind.

const (
	// fullGroupClients keeps both committers of a gateway supplied with full groups, given fullGroupLatency.
	fullGroupClients  = 128
	fullGroupInvoices = 2 * fullGroupClients
	fullGroupLatency  = 60 * time.Millisecond

	replayDatabase = "replay"
)

// recordedStep is a step with the transactions that ended during it.
type recordedStep struct {
	step
	invoices     float64
	transactions []*transaction
}

// countDatabase returns the database's counts for each step.
func (r *countRun) countDatabase(ctx context.Context) ([]countStep, error) {
	r.site.Pool.Reset() // a template must have no other sessions
	if _, err := r.site.Pool.Exec(ctx, `create database `+replayDatabase+` template `+embeddedpg.Database); err != nil {
		return nil, err
	}
	rec, err := newRecorder(r.site.Dir, r.site.URL())
	if err != nil {
		return nil, err
	}
	if r.gateway, err = r.site.Start(ctx, r.program, "EDIGW_DATABASE_URL="+rec.url); err != nil {
		return nil, errors.Join(err, rec.listener.Close())
	}
	var steps []recordedStep
	err = r.runSteps(ctx, func() error {
		rec.latency.Store(int64(fullGroupLatency))
		defer rec.latency.Store(0)
		return r.send(fullGroupClients, fullGroupInvoices)
	}, func(s step, work func() error) error {
		err := work()
		steps = append(steps, recordedStep{s, r.invoicesOf(s), rec.take()})
		return err
	})
	if err := errors.Join(err, r.gateway.Kill(), rec.listener.Close()); err != nil {
		return nil, err
	}
	rec.mu.Lock()
	defer rec.mu.Unlock()
	return r.replaySteps(ctx, rec, steps)
}

// replaySteps restarts PostgreSQL under Callgrind, and counts the replay of each step.
func (r *countRun) replaySteps(ctx context.Context, rec *recorder, steps []recordedStep) (counted []countStep, err error) {
	bin := os.Getenv("EDIGW_PG_BIN")
	if bin == "" {
		if bin, err = embeddedpg.Bin(); err != nil {
			return nil, err
		}
	}
	// A backend that waits for its client does not answer monitor commands, so a function call triggers each dump.
	if _, err := r.callgrind.wrap("postgres", filepath.Join(bin, "postgres"), "--dump-before=pg_current_wal_insert_lsn"); err != nil {
		return nil, err
	}
	if err := r.site.RestartFrom(ctx, r.callgrind.dir); err != nil {
		return nil, err
	}
	p, err := newReplayer(ctx, r.site.URL(), rec)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, p.conn.Close(ctx)) }()

	polling := map[string]bool{}
	for _, t := range steps[slices.IndexFunc(steps, func(s recordedStep) bool { return s.kind == idleStep })].transactions {
		polling[t.signature()] = true
	}
	for _, s := range steps {
		list := slices.DeleteFunc(s.transactions, func(t *transaction) bool {
			return t.failed || polling[t.signature()] || s.kind == receivingStep && !rec.receives(t)
		})
		if err := p.prepare(ctx, list); err != nil {
			return nil, fmt.Errorf("prepare the statements of %s: %w", s.name, err)
		}
		if s.kind == warmUpStep || s.kind == idleStep {
			err = p.replay(ctx, list)
		} else {
			var c counts
			c, err = r.countReplay(ctx, p, s.name, list)
			counted = append(counted, countStep{s.name, c.per(s.invoices)})
		}
		if err != nil {
			return nil, fmt.Errorf("replay %s: %w", s.name, err)
		}
	}
	return counted, nil
}

func (r *countRun) countReplay(ctx context.Context, p *replayer, name string, list []*transaction) (c counts, err error) {
	before, _, err := r.dump(ctx, p, "")
	if err != nil {
		return c, err
	}
	if err := p.replay(ctx, list); err != nil {
		return c, err
	}
	after, profile, err := r.dump(ctx, p, r.keep(name, "postgres"))
	c[databaseInstructions], c[walBytes] = float64(profile.instructions+profile.hashing), after-before
	for _, t := range list {
		c[statements] += float64(len(t.tags))
		c[roundTrips] += float64(len(t.trips))
		if slices.Contains(t.tags, "COMMIT") {
			c[commits]++
		}
	}
	return c, err
}

// dump returns the WAL position, and the session's instructions since the previous dump.
func (r *countRun) dump(ctx context.Context, p *replayer, keep string) (wal float64, _ profile, err error) {
	results, err := p.conn.Exec(ctx, `select pg_current_wal_insert_lsn() - '0/0'`).ReadAll()
	if err != nil {
		return 0, profile{}, err
	}
	wal, errWAL := strconv.ParseFloat(string(results[0].Rows[0][0]), 64)
	counted, err := r.callgrind.collect(int(p.conn.PID()), keep)
	return wal, counted, errors.Join(errWAL, err)
}

// replayer is a session that repeats recorded transactions.
type replayer struct {
	*recorder
	conn     *pgconn.PgConn
	prepared map[string]bool
}

// newReplayer connects to the copy of the database with the session settings of the gateway.
func newReplayer(ctx context.Context, url string, rec *recorder) (*replayer, error) {
	config, err := pgconn.ParseConfig(url)
	if err != nil {
		return nil, err
	}
	for pair := range slices.Chunk(strings.Split(strings.TrimRight(string(rec.startup), "\x00"), "\x00"), 2) {
		if len(pair) == 2 && pair[0] != "user" && pair[0] != "database" {
			config.RuntimeParams[pair[0]] = pair[1]
		}
	}
	config.Database, config.RuntimeParams["statement_timeout"] = replayDatabase, "0"
	conn, err := pgconn.ConnectConfig(ctx, config)
	return &replayer{rec, conn, map[string]bool{}}, err
}

func (p *replayer) prepare(ctx context.Context, list []*transaction) error {
	const sync = "S\x00\x00\x00\x04"
	for _, t := range list {
		for _, name := range t.statements {
			if name != "" && !p.prepared[name] {
				p.prepared[name] = true
				if _, err := p.roundTrip(ctx, slices.Concat(p.parse[name], []byte(sync))); err != nil {
					return err
				}
			}
		}
	}
	return nil
}

// replay fails if a delivery does not affect the same numbers of rows as when it was recorded.
func (p *replayer) replay(ctx context.Context, list []*transaction) error {
	for _, t := range list {
		var tags []string
		for _, trip := range t.trips {
			more, err := p.roundTrip(ctx, trip)
			if err != nil {
				return err
			}
			tags = append(tags, more...)
		}
		if p.receives(t) && !slices.Equal(writes(tags), writes(t.tags)) {
			return fmt.Errorf("a delivery had the results %q, and %q when it was recorded", tags, t.tags)
		}
	}
	return nil
}

// writes returns the tags without those of queries, whose results depend on the order of concurrent transactions.
func writes(tags []string) []string {
	return slices.DeleteFunc(slices.Clone(tags), func(tag string) bool { return strings.HasPrefix(tag, "SELECT") })
}

func (p *replayer) roundTrip(ctx context.Context, messages []byte) (tags []string, err error) {
	if _, err := p.conn.Conn().Write(messages); err != nil {
		return nil, err
	}
	for {
		m, err := p.conn.ReceiveMessage(ctx)
		if err != nil {
			return nil, err
		}
		switch m := m.(type) {
		case *pgproto3.CommandComplete:
			tags = append(tags, string(m.CommandTag))
		case *pgproto3.ErrorResponse:
			return nil, pgconn.ErrorResponseToPgError(m)
		case *pgproto3.ReadyForQuery:
			return tags, nil
		}
	}
}
