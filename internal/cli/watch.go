package cli

import (
	"fmt"
	"os"
	"time"

	"github.com/edigw/edigw/internal/client"
	"github.com/edigw/edigw/internal/dropfolder"
	"github.com/edigw/edigw/internal/faults"
	"github.com/edigw/edigw/internal/usage"
)

// watchCommand sends what is dropped into a folder, as SFTP servers do it.
type watchCommand struct {
	Dir          string        `arg:"" help:"The folder: of the partner that --partner names, else one with a folder of each partner's id in it."`
	Partner      string        `placeholder:"ID" help:"The partner whose files all of them are."`
	Once         bool          `help:"Send what is there, and end: for cron."`
	Settle       time.Duration `setting:"" default:"2s" help:"How long size and time of a file have to stay as they are until it is taken."`
	Ready        bool          `help:"Take a file only when NAME.ready stands beside it."`
	Poll         time.Duration `setting:"" default:"1s" help:"How often the folder is looked at."`
	Ingress      string        `setting:"" placeholder:"URL" help:"Address of the gateway's ingress, like http://127.0.0.1:8080; the one on this machine if left out."`
	PartnerToken string        `setting:"" secret:"" placeholder:"TOKEN" help:"The partner's token, with --partner; with a token of the API one is made for each partner who sends."`
	Jobs         int           `default:"4" help:"Files of one partner sent at a time."`

	MetricsListen string `setting:"" placeholder:"ADDR" help:"Address at which to show what it measures to Prometheus, at /metrics, like 127.0.0.1:8084; nowhere if left out."`
	MetricsFile   string `setting:"" placeholder:"FILE" help:"File to write it to, for node_exporter's textfile collector, like /var/lib/node_exporter/edigw.prom."`

	Retries int `default:"5" help:"With --once: how often to come back where the gateway says to. Else there is no end to it."`
	logFlags
	connection
}

// Run watches until the context ends.
func (c *watchCommand) Run(a *app) (err error) {
	switch {
	case c.PartnerToken != "" && c.Partner == "":
		return usage.Errorf("--partner-token is one partner's: say which with --partner")
	case c.MetricsListen != "" && c.Once:
		return usage.Errorf("--metrics-listen is for a watch that stays; with --once there is --metrics-file")
	case c.Settle < 0 || c.Poll <= 0:
		return usage.Errorf("--settle and --poll are times like 2s")
	}
	st, err := os.Stat(c.Dir)
	if err != nil {
		return err
	}
	if !st.IsDir() {
		return usage.Errorf("%s is no folder; `edigw ingest` sends a file", c.Dir)
	}
	metrics, err := metricsPlace(c.MetricsFile)
	if err != nil {
		return err
	}
	summary, err := dropfolder.Watch(a.ctx, dropfolder.Options{
		Dir:     c.Dir,
		Ingress: client.IngressOptions{Partner: c.Partner, URL: c.Ingress, Token: c.PartnerToken, API: a.endpoint(c.connection)},
		Once:    c.Once, Retries: c.Retries, Jobs: c.Jobs, Poll: c.Poll, Settle: c.Settle, Ready: c.Ready,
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

// metricsPlace gives the path of the file that is written again and again. What is none
// is refused: each writing would put a file in its place.
func metricsPlace(file string) (string, error) {
	if file == "" {
		return "", nil
	}
	p, err := placeOf(file)
	switch {
	case err != nil:
		return "", fmt.Errorf("--metrics-file: %w", err)
	case file == "-" || !p.file():
		return "", usage.Errorf("--metrics-file: %s is no file", file)
	}
	return p.path, nil
}
