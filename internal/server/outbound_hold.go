package server

import (
	"context"
	"errors"
	"log/slog"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/edigw/edigw/internal/periodic"
	"github.com/edigw/edigw/journal"
	"github.com/edigw/edigw/outbox"
	"github.com/edigw/edigw/web"
)

// OutboundConfig say what a start does to what leaves.
type OutboundConfig struct {
	HoldOutgoing bool `setting:"" help:"Let nothing leave from this start on until a person confirms it: for a backup of the files of a cluster, which cannot be told from its original."`
}

// restoreCheckInterval is how often a running process asks whether the database was replaced beneath
// it; the statements that take ask it each time.
const restoreCheckInterval = time.Minute

// prepareOutgoing finds out, before anything may leave, whether this is the database that
// others are to hear of.
func (s *Server) prepareOutgoing(ctx context.Context) error {
	o := outboundControl(s.database.Pool)
	if s.config.HoldOutgoing {
		if err := o.Hold(ctx, "it was started with --hold-outgoing"); err != nil {
			return err
		}
	}
	if _, err := o.Look(ctx); err != nil {
		return err
	}
	sees, err := o.SeesCluster(ctx)
	if err != nil {
		return err
	}
	if !sees {
		s.log.Warn("a database that is brought into another cluster with its files is not noticed; a restored dump is", "because", "this role may not execute pg_control_system()")
	}
	logIfHeld(ctx, s.log, o)
	return nil
}

// outboundControl lets control numbers skip ahead where the database is found to be restored.
func outboundControl(pool *pgxpool.Pool) outbox.Outgoing {
	return outbox.Outgoing{Pool: pool, Restored: func(ctx context.Context, tx pgx.Tx) error { return journal.SkipTx(ctx, tx, nil) }}
}

// logIfHeld logs that nothing leaves, where it is so.
func logIfHeld(ctx context.Context, log *slog.Logger, o outbox.Outgoing) {
	h, err := o.Standing(ctx)
	switch {
	case err != nil:
		if ctx.Err() == nil {
			log.Error("whether anything may leave is not known", "err", err)
		}
	case h.Held:
		log.Error("nothing leaves: no event, no acknowledgement, no document that is handed over", "because", h.Reason, "since", h.Since,
			"do", "edigw outgoing show, then edigw outgoing confirm")
	}
}

// watchForRestore checks periodically whether the database was restored, and logs an hourly reminder while outbound
// delivery is held.
func (s *Server) watchForRestore(ctx context.Context) {
	o, checks := outboundControl(s.database.Pool), 0
	periodic.RunDelayed(ctx, restoreCheckInterval, func() {
		restored, err := o.Look(ctx)
		if err != nil && ctx.Err() == nil {
			s.log.Warn("checking for a database restore failed", "err", err)
		}
		if checks++; restored || checks%60 == 0 {
			logIfHeld(ctx, s.log, o)
		}
	})
}

// outboundCheck is a line of /readyz: deliveries are taken all the same.
func outboundCheck(pool *pgxpool.Pool) web.Check {
	return web.Check{Name: "outgoing", Only: true, Run: func(ctx context.Context) error {
		h, err := outbox.Outgoing{Pool: pool}.Standing(ctx)
		if err == nil && h.Held {
			err = errors.New("nothing leaves: " + h.Reason + " (`edigw outgoing show`)")
		}
		return err
	}}
}

// outgoingCollector tells whether anything may leave.
type outgoingCollector struct {
	outgoing outbox.Outgoing
	fail     func(error)
}

var outgoingHeld = prometheus.NewDesc("edigw_outgoing_held", "1 while nothing leaves, in any process, until a person confirms it; else 0.", nil, nil)

// Describe implements prometheus.Collector.
func (c outgoingCollector) Describe(to chan<- *prometheus.Desc) { to <- outgoingHeld }

// Collect implements prometheus.Collector. Where the database does not answer the series
// is missing.
func (c outgoingCollector) Collect(to chan<- prometheus.Metric) {
	ctx, cancel := context.WithTimeout(context.Background(), collectTimeout)
	defer cancel()
	h, err := c.outgoing.Standing(ctx)
	if err != nil {
		c.fail(err)
		return
	}
	held := 0.0
	if h.Held {
		held = 1
	}
	to <- prometheus.MustNewConstMetric(outgoingHeld, prometheus.GaugeValue, held)
}
