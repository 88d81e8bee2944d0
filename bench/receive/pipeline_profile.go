package main

import (
	"context"
	"errors"
	"net/http"
	"os"
	"path/filepath"

	"github.com/edigw/edigw/internal/transport/client"
)

// startProfiles starts a CPU profile of the gateway, if profiles are wanted. The returned function waits for it, and
// saves the most expensive statements.
func (r *pipelineRun) startProfiles(ctx context.Context) (save func() error) {
	if r.profiles == "" {
		return func() error { return nil }
	}
	profiled := make(chan error, 1)
	go func() { profiled <- r.saveCPUProfile(ctx) }()
	return func() error { return errors.Join(r.saveStatements(ctx), <-profiled) }
}

func (r *pipelineRun) saveCPUProfile(ctx context.Context) error {
	access, err := client.ReadLocalAccess(r.gateway.DataDir())
	if err != nil {
		return err
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, access.URL+"/debug/pprof/profile?seconds=20", nil)
	if err != nil {
		return err
	}
	request.Header.Set("Authorization", "Bearer "+access.Token)
	profile, err := fetch(http.DefaultClient, request, http.StatusOK)
	if err != nil {
		return err
	}
	return r.saveProfile(".pprof", profile)
}

func (r *pipelineRun) saveStatements(ctx context.Context) error {
	var table string
	err := r.site.Pool.QueryRow(ctx, `
		select string_agg(format('%6s %6s %8s %8s %9s  %s', calls, plans, total_plan_time::bigint, total_exec_time::bigint,
				shared_blks_hit + shared_blks_read, left(regexp_replace(query, '\s+', ' ', 'g'), 300)),
			e'\n' order by total_plan_time + total_exec_time desc)
		from pg_stat_statements`).Scan(&table)
	if err != nil {
		return err
	}
	return r.saveProfile(".statements", []byte(" calls  plans  plan ms  exec ms   buffers  statement\n"+table+"\n"))
}

func (r *pipelineRun) saveProfile(extension string, content []byte) error {
	if err := os.MkdirAll(r.profiles, 0o755); err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(r.profiles, r.name+extension), content, 0o644)
}
