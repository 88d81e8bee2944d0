package cli

import (
	"context"
	"path/filepath"

	"github.com/google/uuid"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/node"
	"github.com/edigw/edigw/receiptlog"
)

// receiptFlags bound what is noted outside the database of what was acknowledged.
type receiptFlags struct {
	ReceiptLogDays int   `setting:"" default:"14" placeholder:"N" help:"Days that the ids of acknowledged messages are noted in the data folder, for 'edigw recover report'; 0 notes none."`
	ReceiptLogCap  int64 `setting:"" default:"1073741824" placeholder:"BYTES" help:"Bytes of those notes at most, the oldest go (1 GiB)."`
}

func receiptsDir(dataDir string) string { return filepath.Join(dataDir, "receipts") }

type receiving func(context.Context, *gateway.Delivery) (*gateway.Receipt, error)

// prepareReceipts gives Receive with a note of each positive answer, which is written when
// the answer is committed and before it leaves.
func (s *started) prepareReceipts(background context.Context, f receiptFlags, dataDir string, g *gateway.Gateway, registry *prometheus.Registry) (receiving, error) {
	if f.ReceiptLogDays < 0 || f.ReceiptLogDays > 0 && f.ReceiptLogCap < 1 {
		return nil, usage("--receipt-log-days must be 0 or more and --receipt-log-cap 1 or more")
	}
	lost := func() float64 { return 0 }
	receive := g.Receive
	if f.ReceiptLogDays > 0 {
		l := &receiptlog.Log{Dir: receiptsDir(dataDir), Days: f.ReceiptLogDays, Cap: f.ReceiptLogCap, Log: s.log}
		if err := l.Open(); err != nil {
			return nil, err
		}
		s.receipts = l
		go l.Run(background)
		lost = func() float64 { return float64(l.Lost()) }
		receive = func(ctx context.Context, d *gateway.Delivery) (*gateway.Receipt, error) {
			r, err := g.Receive(ctx, d)
			if err == nil && r.Positive() {
				if e := receiptLine(g, r, s.database.mark.Load().Identity()); !r.Repeat || !l.Repeat(e) {
					l.Append(e)
				}
			}
			return r, err
		}
	}
	return receive, registry.Register(prometheus.NewCounterFunc(prometheus.CounterOpts{
		Name: "edigw_receipt_log_lost_total", Help: "Acknowledged messages that could not be noted outside the database."}, lost))
}

func receiptLine(g *gateway.Gateway, r *gateway.Receipt, database uuid.UUID) *receiptlog.Entry {
	e := &receiptlog.Entry{At: g.Now(), Database: database, Delivery: r.Delivery, Partner: r.Partner, MessageID: r.MessageID, SHA256: r.SHA256,
		Verdict: string(r.Verdict), Outcome: r.Outcome()}
	for _, t := range r.Taken {
		e.Interchanges = append(e.Interchanges, receiptlog.Interchange{Partner: t.Partner, MessageID: t.ID, SHA256: t.SHA256})
	}
	return e
}

// recovery finds what was acknowledged and does not stand any more.
func (s *started) recovery(g *gateway.Gateway, f receiptFlags, dataDir string) node.Recovery {
	return node.Recovery{Pool: s.database.pool, Now: g.Now, Node: s.database.node, Dir: f.dir(dataDir), Own: s.receipts}
}

// dir is where notes are kept, "" where none are.
func (f receiptFlags) dir(dataDir string) string {
	if f.ReceiptLogDays == 0 {
		return ""
	}
	return receiptsDir(dataDir)
}
