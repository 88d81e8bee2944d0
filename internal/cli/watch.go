package cli

import (
	"fmt"
	"os"
	"time"

	"github.com/edigw/edigw/internal/cli/outfile"
	"github.com/edigw/edigw/internal/platform/usage"
	"github.com/edigw/edigw/internal/server/faults"
	"github.com/edigw/edigw/internal/transport/client"
	"github.com/edigw/edigw/internal/transport/dropfolder"
)

// watchCommand submits the files that appear in a directory.
type watchCommand struct {
	Dir          string        `arg:"" help:"Directory with one subdirectory per partner ID. With --partner, the directory itself contains the files."`
	Partner      string        `placeholder:"ID" help:"Treat all files as coming from this partner or, with --send, as addressed to it."`
	Send         bool          `help:"Submit the files for sending to the partner, instead of receiving them from it. Files are submitted through the API, one at a time and oldest first."`
	Once         bool          `help:"Send the existing files and then exit. This is useful with cron."`
	Settle       time.Duration `setting:"" default:"2s" help:"How long a file's size and modification time must stay unchanged before the file is sent."`
	Ready        bool          `help:"Send a file NAME only when the marker file NAME.ready exists in the same directory."`
	Poll         time.Duration `setting:"" default:"1s" help:"Interval between directory scans."`
	Ingress      string        `setting:"" placeholder:"URL" help:"URL of the gateway's ingress, such as http://127.0.0.1:8080 (default: the local gateway)."`
	PartnerToken string        `setting:"" secret:"" placeholder:"TOKEN" help:"The partner's token; requires --partner. If omitted, temporary tokens are issued through the API, which requires the admin role."`
	Jobs         int           `default:"4" help:"Number of concurrent uploads per partner."`

	MetricsListen string `setting:"" placeholder:"ADDR" help:"Serve Prometheus metrics at /metrics on this address, such as 127.0.0.1:8084, without authentication or TLS."`
	MetricsFile   string `setting:"" placeholder:"FILE" help:"Write metrics to this file every 15 seconds and on exit, for node_exporter's textfile collector."`

	Retries int `default:"5" help:"Number of retries per file when --once is set. Without --once, files are retried indefinitely."`
	logFlags
	connection
}

// Run watches until the context is cancelled.
func (c *watchCommand) Run(a *app) (err error) {
	switch {
	case c.PartnerToken != "" && c.Partner == "":
		return usage.Errorf("--partner-token requires --partner")
	case c.Send && (c.PartnerToken != "" || c.Ingress != ""):
		return usage.Errorf("--send uses the API: pass --api and --token instead of --ingress and --partner-token")
	case c.MetricsListen != "" && c.Once:
		return usage.Errorf("--metrics-listen cannot be used with --once; use --metrics-file")
	case c.Settle < 0 || c.Poll <= 0:
		return usage.Errorf("--settle and --poll must be positive durations such as 2s")
	}
	st, err := os.Stat(c.Dir)
	if err != nil {
		return err
	}
	if !st.IsDir() {
		return usage.Errorf("%s is not a directory; use `edigw ingest` to send a file", c.Dir)
	}
	metrics, err := metricsPath(c.MetricsFile)
	if err != nil {
		return err
	}
	summary, err := dropfolder.Watch(a.ctx, dropfolder.Options{
		Dir:     c.Dir,
		Ingress: client.IngressOptions{Partner: c.Partner, URL: c.Ingress, Token: c.PartnerToken, API: a.endpoint(c.connection)},
		Send:    c.Send, Once: c.Once, Retries: c.Retries, Jobs: c.Jobs, Poll: c.Poll, Settle: c.Settle, Ready: c.Ready,
		MetricsListen: c.MetricsListen, MetricsFile: metrics,
		Log: a.logger(c.LogFormat, c.LogLevel), Hook: faults.Hook(a.env),
	})
	switch {
	case !c.Once || summary.Failed == 0:
		return err
	case summary.Archived > 0:
		return &exit{exitPartly, err}
	}
	return &exit{exitFailed, err}
}

// metricsPath resolves --metrics-file. It rejects pipes and devices, which each write would replace with a regular
// file.
func metricsPath(file string) (string, error) {
	if file == "" {
		return "", nil
	}
	p, err := outfile.Resolve(file)
	switch {
	case err != nil:
		return "", fmt.Errorf("--metrics-file: %w", err)
	case file == "-" || !p.IsRegular():
		return "", usage.Errorf("--metrics-file: %s is not a regular file", file)
	}
	return p.Name, nil
}
