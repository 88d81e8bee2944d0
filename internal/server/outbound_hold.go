package server

import (
	"context"
	"errors"
	"log/slog"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/edigw/edigw/internal/api/backend"
	"github.com/edigw/edigw/internal/outbound"
	"github.com/edigw/edigw/internal/platform/periodic"
	"github.com/edigw/edigw/internal/store/journal"
	"github.com/edigw/edigw/internal/store/outbox"
)

// OutboundConfig controls outbound delivery at startup.
type OutboundConfig struct {
	HoldOutgoing bool `setting:"" help:"Pause outbound delivery in all processes until \"edigw outbound resume\" is run. Use this flag for the first start after restoring a file-level backup, because such a restore may not be detected."`
}

// restoreCheckInterval is how often a running process checks for a restore. New connections, and the statements that
// claim outbound work, also check each time.
const restoreCheckInterval = time.Minute

// prepareOutgoing checks for a restore before any outbound worker starts.
func (s *Server) prepareOutgoing(ctx context.Context) error {
	o := outboundControl(s.database.Pool)
	if s.config.HoldOutgoing {
		if err := o.Hold(ctx, "the gateway was started with --hold-outgoing"); err != nil {
			return err
		}
	}
	if _, err := o.Look(ctx); err != nil {
		return err
	}
	s.database.watchesOutgoing.Store(true)
	sees, err := o.SeesCluster(ctx)
	if err != nil {
		return err
	}
	if !sees {
		s.log.Warn("a file-level restore into another cluster cannot be detected; a restore from a dump can still be detected", "because",
			"the database role lacks permission to execute pg_control_system()")
	}
	logIfHeld(ctx, s.log, o)
	return nil
}

// checkNewConnection handles a restore before the connection is used. Replacing a database closes its connections, so no
// event is written or read among those of another cluster.
func checkNewConnection(ctx context.Context, conn *pgx.Conn, log *slog.Logger) error {
	restored, err := outboundControl(nil).LookOn(ctx, conn)
	if restored {
		log.Error("outbound delivery is paused", "because", outbox.RestoredReason)
	}
	return err
}

// outboundControl returns the outbound hold. After a restore, it advances control numbers past any that may have been
// used.
func outboundControl(pool *pgxpool.Pool) outbox.Outgoing {
	return outbox.Outgoing{Pool: pool, Restored: func(ctx context.Context, tx pgx.Tx) error {
		if err := journal.SkipTx(ctx, tx, nil); err != nil {
			return err
		}
		return outbound.RestoredTx(ctx, tx)
	}}
}

// logIfHeld logs an error if outbound delivery is paused.
func logIfHeld(ctx context.Context, log *slog.Logger, o outbox.Outgoing) {
	h, err := o.Standing(ctx)
	switch {
	case err != nil:
		if ctx.Err() == nil {
			log.Error("failed to check whether outbound delivery is on hold", "err", err)
		}
	case h.Held:
		log.Error("outbound delivery of events, acknowledgements and documents is held", "because", h.Reason, "since", h.Since,
			"do", "edigw outbound show, then edigw outbound resume")
	}
}

// watchForRestore checks periodically whether the database was restored, and logs an hourly reminder while outbound
// delivery is paused.
func (s *Server) watchForRestore(ctx context.Context) {
	o, checks := outboundControl(s.database.Pool), 0
	periodic.RunDelayed(ctx, restoreCheckInterval, func() {
		restored, err := o.Look(ctx)
		if err != nil && ctx.Err() == nil {
			s.log.Warn("failed to check whether the database was restored", "err", err)
		}
		if checks++; restored || checks%60 == 0 {
			logIfHeld(ctx, s.log, o)
		}
	})
}

// outboundCheck reports the hold in /readyz without making the gateway unready.
func outboundCheck(pool *pgxpool.Pool) backend.Check {
	return backend.Check{Name: "outgoing", Only: true, Run: func(ctx context.Context) error {
		h, err := outbox.Outgoing{Pool: pool}.Standing(ctx)
		if err == nil && h.Held {
			err = errors.New("outbound delivery is paused: " + h.Reason + " (`edigw outbound show`)")
		}
		return err
	}}
}

// outgoingCollector exports the outbound hold.
type outgoingCollector struct {
	outgoing outbox.Outgoing
	fail     func(error)
}

var outgoingHeld = prometheus.NewDesc("edigw_outgoing_held",
	"1 if outbound delivery is paused in all processes until an administrator resumes it, otherwise 0.", nil, nil)

// Describe implements prometheus.Collector.
func (c outgoingCollector) Describe(to chan<- *prometheus.Desc) { to <- outgoingHeld }

// Collect implements prometheus.Collector. It omits the series if the query fails.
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
