package server

import (
	"context"
	"path/filepath"

	"github.com/google/uuid"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/platform/usage"
	"github.com/edigw/edigw/internal/restore/detection"
	"github.com/edigw/edigw/internal/store/receiptlog"
)

// ReceiptLogConfig limits the receipt log, which records acknowledged messages outside the database.
type ReceiptLogConfig struct {
	ReceiptLogDays int   `setting:"" default:"14" placeholder:"N" help:"Number of days to keep the IDs of acknowledged messages in the data directory, for use by \"edigw database recovery show\". 0 disables the receipt log."`
	ReceiptLogCap  int64 `setting:"" default:"1073741824" placeholder:"BYTES" help:"Maximum size of the receipt log. The oldest entries are deleted first."`
}

// openReceiptLog returns a receive function that logs each positive response after it commits and before it is sent.
// The restore marker gets the same entries, so that it detects a lossy failover even if the log is off or fails.
func (s *Server) openReceiptLog() (receiveFunc, error) {
	f, g := &s.config, s.gateway
	if f.ReceiptLogDays < 0 || f.ReceiptLogDays > 0 && f.ReceiptLogCap < 1 {
		return nil, usage.Errorf("--receipt-log-days must not be negative, and --receipt-log-cap must be positive")
	}
	lost := func() float64 { return 0 }
	if f.ReceiptLogDays > 0 {
		l := &receiptlog.Log{Dir: f.receiptLogDir(), Days: f.ReceiptLogDays, Cap: f.ReceiptLogCap, Log: s.log}
		if err := l.Open(); err != nil {
			return nil, err
		}
		s.receipts, s.submissions.Store.Log = l, &submissionLog{server: s}
		s.jobs.Go(l.Run)
		g.Reposted = s.logReposted
		lost = func() float64 { return float64(l.Lost()) }
	}
	receive := func(ctx context.Context, d *gateway.Delivery) (*gateway.Receipt, error) {
		receipt, err := g.Receive(ctx, d)
		r := gateway.Committed(receipt, err)
		if r == nil || !r.Positive() {
			return receipt, err
		}
		mark := s.database.mark.Load()
		e := receiptEntry(g, r, mark.Identity())
		mark.Acknowledged(e, r.Repeat)
		if l := s.receipts; l != nil {
			l.Commit(e, r.Repeat)
		}
		s.keeper.Acknowledged(e)
		return receipt, err
	}
	return receive, s.registry.Register(prometheus.NewCounterFunc(prometheus.CounterOpts{
		Name: "edigw_receipt_log_lost_total", Help: "Acknowledged messages that could not be written to the receipt log."}, lost))
}

// logReposted logs an interchange that an operator's replay has posted, as a successful retry would be logged.
func (s *Server) logReposted(r *gateway.Replayed) {
	i := receiptlog.Interchange{Partner: r.Partner, MessageID: r.MessageID}
	_ = i.SHA256.UnmarshalText([]byte(r.SHA256)) // the gateway has encoded it
	s.receipts.Append(&receiptlog.Entry{At: s.gateway.Now(), Database: s.database.mark.Load().Identity(), Partner: r.Partner,
		Arrived: r.Arrived, MessageID: r.MessageID, SHA256: i.SHA256, Verdict: r.Verdict, Outcome: r.State,
		Interchanges: []receiptlog.Interchange{i}, StableIDs: true})
}

func receiptEntry(g *gateway.Gateway, r *gateway.Receipt, database uuid.UUID) *receiptlog.Entry {
	e := &receiptlog.Entry{At: g.Now(), Database: database, Delivery: r.Delivery, Partner: r.Partner,
		MessageID: r.MessageID, SHA256: r.SHA256,
		Verdict: string(r.Verdict), Outcome: r.Outcome(), StableIDs: true}
	for _, t := range r.Taken {
		e.Interchanges = append(e.Interchanges, receiptlog.Interchange{Partner: t.Partner, MessageID: t.ID, SHA256: t.SHA256,
			Content: t.Content})
	}
	return e
}

// recovery finds acknowledged messages that are missing from the database.
func (s *Server) recovery() detection.Recovery {
	return detection.Recovery{
		Pool: s.database.Pool, Now: s.clock.Now, Node: s.database.node, Dir: s.config.receiptLogDir(), Own: s.receipts,
	}
}

// receiptLogDir returns the directory of the receipt log, or "" if the log is disabled.
func (c *Config) receiptLogDir() string {
	if c.ReceiptLogDays == 0 {
		return ""
	}
	return filepath.Join(c.DataDir, "receipts")
}
