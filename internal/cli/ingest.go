package cli

import (
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/edigw/edigw/internal/platform/display"
	"github.com/edigw/edigw/internal/platform/usage"
	"github.com/edigw/edigw/internal/transport/client"
)

// ingestCommand submits files to the HTTP ingress on behalf of a partner.
type ingestCommand struct {
	Source       string `arg:"" help:"File, directory, or - for standard input. Hidden files are skipped."`
	Partner      string `required:"" placeholder:"ID" help:"Sending partner."`
	MessageID    string `name:"message-id" placeholder:"ID" help:"Idempotency-Key for a single file (default: the interchange's own reference)."`
	Ingress      string `setting:"" placeholder:"URL" help:"URL of the gateway's ingress, such as http://127.0.0.1:8080 (default: the local gateway)."`
	PartnerToken string `setting:"" secret:"" placeholder:"TOKEN" help:"The partner's token. If omitted, a temporary token is issued through the API, which requires the admin role."`
	Jobs         int    `default:"4" help:"Number of concurrent uploads."`
	Retries      int    `default:"5" help:"Number of retries after a connection error or an HTTP 409 or 503 response."`
	Output       string `short:"o" enum:"table,json" default:"table" help:"Output format: table or json."`
	connection
}

// Run submits the files. If only some are accepted, the exit code is 5.
func (c *ingestCommand) Run(a *app) (err error) {
	files, err := filesOf(c.Source)
	if err != nil {
		return err
	}
	if c.MessageID != "" && len(files) > 1 {
		return usage.Errorf("--message-id requires a single file, but %s contains %d files", c.Source, len(files))
	}
	to, err := client.OpenIngress(a.ctx, client.IngressOptions{
		Partner: c.Partner, URL: c.Ingress, Token: c.PartnerToken, API: a.endpoint(c.connection),
	})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, to.Close()) }()
	results := c.sendAll(a, to, files)
	refused := 0
	for _, s := range results {
		if !s.Accepted() {
			refused++
		}
	}
	if err := c.print(a, results, refused); err != nil {
		return err
	}
	switch {
	case refused == 0:
		return nil
	case refused < len(results):
		return &exit{exitPartly, nil}
	}
	return &exit{exitFailed, nil}
}

// filesOf lists the files to send in lexical order, skipping hidden ones.
func filesOf(source string) ([]string, error) {
	if source == "-" {
		return []string{source}, nil
	}
	var files []string
	err := filepath.WalkDir(source, func(path string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		hidden := path != source && strings.HasPrefix(d.Name(), ".")
		switch {
		case d.IsDir() && hidden:
			return filepath.SkipDir
		case !d.IsDir() && !hidden:
			files = append(files, path)
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	if len(files) == 0 {
		return nil, usage.Errorf("no files found in %s", source)
	}
	return files, nil
}

// sendAll submits files concurrently and returns the results in the order of files.
func (c *ingestCommand) sendAll(a *app, to *client.Ingress, files []string) []client.Result {
	results := make([]client.Result, len(files))
	next := make(chan int)
	var wg sync.WaitGroup
	how := a.progressOf(len(files))
	for range max(1, min(c.Jobs, len(files))) {
		wg.Go(func() {
			for i := range next {
				results[i] = c.send(a, to, files[i])
				how.done(results[i].Accepted())
			}
		})
	}
	for i := range files {
		next <- i
	}
	close(next)
	wg.Wait()
	how.End()
	return results
}

// send submits one file, with retries.
func (c *ingestCommand) send(a *app, to *client.Ingress, name string) client.Result {
	s := client.Result{File: name}
	p, closeSource, err := a.source(name)
	if err != nil {
		s.Error = err.Error()
		return s
	}
	for try := 0; ; try++ {
		wait, err := to.Post(a.ctx, p, c.MessageID, &s)
		if s.Error = ""; err != nil {
			s.Error = err.Error()
		}
		if wait < 0 || try >= c.Retries || a.ctx.Err() != nil {
			break
		}
		select {
		case <-time.After(wait):
		case <-a.ctx.Done():
		}
	}
	if faults := s.Errors(); s.Error == "" && len(faults) > 0 {
		if s.Error = faults[0]; len(faults) > 1 {
			s.Error += fmt.Sprintf("; and %d more", len(faults)-1)
		}
	}
	if err := closeSource(); err != nil && s.Error == "" {
		s.Error = err.Error()
	}
	return s
}

func (c *ingestCommand) print(a *app, results []client.Result, refused int) error {
	if c.Output == "json" {
		return a.json(struct {
			Files   []client.Result `json:"files"`
			Sent    int             `json:"sent"`
			Refused int             `json:"refused"`
		}{results, len(results) - refused, refused})
	}
	rows := make([][]string, len(results))
	for i, s := range results {
		rows[i] = []string{s.File, strconv.Itoa(s.Status), s.Verdict, stateWord(s.Outcome), s.Error}
	}
	if err := a.table([]string{"FILE", "STATUS", "VERDICT", "OUTCOME", "ERROR"}, rows); err != nil {
		return err
	}
	for _, s := range results {
		for _, warning := range s.Warnings() {
			a.progress("%s", display.Printable(s.File+": warning: "+warning))
		}
	}
	if len(results) > 1 {
		counts := map[string]int{}
		for _, s := range results {
			if s.Verdict != "" {
				counts[s.Verdict]++
			}
		}
		var words []string
		for w, n := range counts {
			words = append(words, fmt.Sprintf("%d %s", n, w))
		}
		slices.Sort(words)
		a.progress("%s: %d accepted, %d failed (%s)", display.Plural(len(results), "file"), len(results)-refused, refused,
			strings.Join(words, ", "))
	}
	return nil
}
