package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"regexp"
	"strconv"
	"time"
)

// Under Callgrind, a longer queue than that of groupClients would wait until it is no longer committed in groups.
const (
	groupClients  = costPartners
	groupInvoices = 6 * groupClients
)

// countEnv makes the gateway's counts repeatable.
var countEnv = []string{"GOMAXPROCS=1", "GOGC=off", "GOMEMLIMIT=4GiB", "GODEBUG=asyncpreemptoff=1"}

// countGateway returns the gateway's counts for each step, less what it uses in the same time when it is idle.
func (r *countRun) countGateway(ctx context.Context) (counted []countStep, err error) {
	program, err := r.callgrind.wrap("edigw", r.program, "--instr-atstart=no")
	if err != nil {
		return nil, err
	}
	if r.gateway, err = r.site.Start(ctx, program, countEnv...); err != nil {
		return nil, err
	}
	var idle counts // per second
	err = r.runSteps(ctx, func() error { return r.send(groupClients, groupInvoices) }, func(s step, work func() error) error {
		if s.kind == warmUpStep {
			if err := work(); err != nil {
				return err
			}
			return r.callgrind.command(ctx, r.gateway.Pid, "instrumentation", "on")
		}
		c, err := r.countWork(ctx, s.name, work)
		if s.kind == idleStep {
			idle = c.per(c[seconds])
		} else {
			counted = append(counted, countStep{s.name, c.plus(-c[seconds], idle).per(r.invoicesOf(s))})
		}
		return err
	})
	return counted, errors.Join(err, r.gateway.Kill())
}

func (r *countRun) countWork(ctx context.Context, name string, work func() error) (c counts, err error) {
	first, errFirst := r.allocations()
	before, errBefore := r.allocations()
	if err := errors.Join(errFirst, errBefore); err != nil {
		return c, err
	}
	began := time.Now()
	profile, err := r.callgrind.count(ctx, r.gateway.Pid, r.keep(name, "edigw"), work)
	if err != nil {
		return c, err
	}
	c[seconds] = time.Since(began).Seconds()
	after, err := r.allocations()
	c[allocations] = after - before - (before - first) // reading the metrics allocates too
	c[gatewayInstructions], c[hashInstructions] = float64(profile.instructions), float64(profile.hashing)
	return c, err
}

var mallocs = regexp.MustCompile(`(?m)^go_memstats_mallocs_total (\S+)`)

// allocations returns the number of the gateway's allocations so far.
func (r *countRun) allocations() (float64, error) {
	request, err := http.NewRequest(http.MethodGet, "http://"+r.gateway.Operations+"/metrics", nil)
	if err != nil {
		return 0, err
	}
	text, err := fetch(http.DefaultClient, request, http.StatusOK)
	if err != nil {
		return 0, err
	}
	m := mallocs.FindSubmatch(text)
	if m == nil {
		return 0, fmt.Errorf("the gateway has no metric that matches %s", mallocs)
	}
	return strconv.ParseFloat(string(m[1]), 64)
}
