package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/bench/site"
)

// stallTimeout ends the wait if no file makes progress. Documents that request no payment never get a status.
const stallTimeout = 45 * time.Second

// measure sends the files below dir to a new gateway, and returns how far each got.
func measure(ctx context.Context, program, dir, keep string) (files []*file, err error) {
	if files, err = readFiles(dir); err != nil {
		return nil, err
	}
	var partners []string
	for _, f := range files {
		partners = append(partners, f.partnerYAML())
	}
	s, err := site.OpenWith(ctx, site.Options{Program: program, Partners: strings.Join(partners, "---\n"),
		Settings: map[string]string{"shared_buffers": ""}})
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, s.Close(context.WithoutCancel(ctx))) }()
	export := filepath.Join(s.Dir, "export")
	if err := os.Mkdir(export, 0o700); err != nil {
		return nil, err
	}
	g, err := s.Start(ctx, program, "EDIGW_EXPORT_DIR="+export)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, g.Stop()) }()
	for _, f := range files {
		cmd := exec.CommandContext(ctx, program, "--data-dir", g.DataDir(),
			"erp", "set", f.id, "--organisation", f.id, "--kind", "folder", "folder="+f.id)
		if out, err := cmd.CombinedOutput(); err != nil {
			return nil, fmt.Errorf("%s: %w\n%s", cmd, err, out)
		}
		if err := f.send(ctx, g.Address); err != nil {
			return nil, fmt.Errorf("send %s: %w", f.name, err)
		}
	}
	if err := await(ctx, s, files); err != nil {
		return nil, err
	}
	for _, f := range files {
		if keep != "" && f.stage >= handedOver {
			if err := os.CopyFS(filepath.Join(keep, f.name), os.DirFS(filepath.Join(export, f.id))); err != nil {
				return nil, err
			}
		}
	}
	return files, nil
}

func (f *file) send(ctx context.Context, ingress string) error {
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, "http://"+ingress+"/in/"+f.id, bytes.NewReader(f.content))
	if err != nil {
		return err
	}
	request.Header.Set("Authorization", "Bearer "+f.token())
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if response.StatusCode < http.StatusMultipleChoices {
		f.stage = accepted
	}
	f.cause = fmt.Sprintf("status %d: %.500s", response.StatusCode, strings.Join(strings.Fields(string(body)), " "))
	return err
}

// await follows the accepted files until each is in the ERP or needs a person.
func await(ctx context.Context, s *site.Site, files []*file) error {
	open := slices.DeleteFunc(slices.Clone(files), func(f *file) bool { return f.stage == sent })
	for progress := time.Now(); len(open) > 0 && time.Since(progress) < stallTimeout; {
		time.Sleep(time.Second)
		var rest []*file
		for _, f := range open {
			final, err := f.refresh(ctx, s)
			switch {
			case err != nil:
				return fmt.Errorf("follow %s: %w", f.name, err)
			case final:
				progress = time.Now()
			default:
				rest = append(rest, f)
			}
		}
		open = rest
	}
	return nil
}

// refresh takes the file's stage from its least advanced document.
func (f *file) refresh(ctx context.Context, s *site.Site) (final bool, err error) {
	var status, reasons, state, problem, detail string
	err = s.Pool.QueryRow(ctx, `
		select coalesce(p.status, ''),
			(select coalesce(string_agg(concat(r->>'code', ': ', r->>'text'), ' '), '') from jsonb_array_elements(p.reasons) r),
			coalesce(h.state, 'pending'), coalesce(h.problem, ''), coalesce(h.progress->>'detail', '')
		from document d
		left join payment p using (partner_id, document_id)
		left join erp_handover h using (partner_id, document_id)
		where d.partner_id = $1
		order by p.status = 'released' nulls first, h.state = 'delivered' nulls first, h.problem = ''
		limit 1`, f.id).Scan(&status, &reasons, &state, &problem, &detail)
	switch {
	case errors.Is(err, pgx.ErrNoRows): // a large file is read after the response
		return false, nil
	case err != nil:
		return false, err
	case status == "":
		f.cause = "no payment status: the document is a test, is held for review or requests no payment"
		return false, nil
	case status != "released":
		f.stage, f.cause = accepted, status+": "+reasons
		return status != "pending", nil
	case state != "delivered":
		f.stage, f.cause = released, state+": "+detail
		return state != "pending" && state != "queued", nil
	case problem != "":
		f.stage, f.cause = handedOver, problem+": "+detail
		return true, nil
	}
	f.stage, f.cause = untouched, ""
	return true, nil
}
