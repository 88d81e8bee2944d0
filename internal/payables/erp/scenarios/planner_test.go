package scenarios_test

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/payables/erp"
	"github.com/edigw/edigw/internal/platform/objects"
	"github.com/edigw/edigw/internal/projection/archive"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/testkit/erptest"
	"github.com/edigw/edigw/internal/testkit/wait"
	"github.com/edigw/edigw/partners"
)

// hookedBucket calls a hook before it reads an object.
type hookedBucket struct {
	objects.Store
	beforeGet func(io.Writer) error
}

func (b hookedBucket) Get(ctx context.Context, name string, w io.Writer) error {
	if err := b.beforeGet(w); err != nil {
		return err
	}
	return b.Store.Get(ctx, name, w)
}

// archiveOriginals moves the originals that have been received to a bucket.
func (r *rig) archiveOriginals(beforeGet func(io.Writer) error) {
	ctx, dir := r.T.Context(), r.T.TempDir()
	open := func(s objects.Store) *archive.Archive {
		return &archive.Archive{Pool: r.Pool, Location: dir, Open: func(string) (objects.Store, error) { return s, nil }}
	}
	w := &archive.Worker{Archive: open(objects.Folder(dir)), Partners: &partners.Store{Pool: r.Pool}, Name: "test"}
	r.check(w.Archive.Activate(ctx))
	wait.Until(r.T, "the invoice is archived", func() bool {
		_, err := w.Pass(ctx)
		r.check(err)
		return r.One(`select count(*)::text from archive_pack`) != "0"
	})
	r.MustExec(`delete from payload`)
	r.Services.ERP.Completion.Archive = open(hookedBucket{objects.Folder(dir), beforeGet})
}

func TestHangingArchiveDelaysNoOtherInvoice(t *testing.T) {
	r := newRig(t, erptest.Lookup)
	r.releaseInvoices(1)
	var asked atomic.Bool
	answering, answer := context.WithCancel(t.Context())
	defer answer()
	r.archiveOriginals(func(io.Writer) error {
		asked.Store(true)
		<-answering.Done()
		return nil
	})
	r.PlanHandovers()
	done := make(chan error, 1)
	go func() {
		_, err := r.Services.ERP.PlanArchived(t.Context())
		done <- err
	}()
	wait.Until(t, "the ERP is asked", asked.Load)
	r.releaseFromBolt()
	r.HandOver()
	r.expect("RE-0 pending, BOLT delivered", "BOLT=7")
	r.MustExec(`update erp_handover set since = since - interval '1 hour'`)
	r.HandOver()
	r.expect("RE-0 pending failing, BOLT delivered", "BOLT=7")

	answer()
	r.check(<-done)
	r.HandOver()
	r.expect("RE-0 delivered, BOLT delivered", "BOLT=7 RE-0=100")
	if original := string(r.ERP.Bookings[1].Invoice.Original.Content); !strings.Contains(original, "BGM+380+RE-0") {
		t.Errorf("the original is %q", original)
	}
}

func TestInvoiceWithADamagedOriginalEntersTheQueue(t *testing.T) {
	r := newRig(t, erptest.Lookup)
	r.releaseInvoices(1)
	r.archiveOriginals(func(w io.Writer) error {
		_, err := io.WriteString(w, "damage")
		return err
	})
	for _, want := range []string{"RE-0 pending", "RE-0 pending failing"} {
		r.PlanHandovers()
		if _, err := r.Services.ERP.PlanArchived(t.Context()); err == nil {
			t.Fatal("the damage is not reported")
		}
		r.expect(want, "")
		r.MustExec(`update erp_handover set since = since - interval '1 hour'`)
	}
	var queue api.Queue
	r.Get(accounts.Viewer, "/queue?kind=erp", &queue)
	if detail := r.handovers()[0].Detail; len(queue.Items) != 1 || queue.Items[0].Cause != "failing" || !strings.Contains(detail, "altered") {
		t.Errorf("the queue has %+v, and the detail is %q", queue.Items, detail)
	}
	r.decide(http.StatusOK, erp.ByHand, r.latest("RE-0"))
	r.HandOver()
	r.expect("RE-0 manual", "")
}

func TestEachInvoiceOfAnInterchangeGetsItsOwnOriginal(t *testing.T) {
	r := newRig(t, erptest.Lookup)
	first, _, _ := strings.Cut(r.text(invoice{number: "A", total: 10}), "UNZ")
	_, second, _ := strings.Cut(r.text(invoice{number: "B", total: 20}), "UNH+1")
	r.Receive("acme", "", first+"UNH+2"+strings.Replace(second, "+1'UNZ+1+2'", "+2'UNZ+2+1'", 1))
	r.releaseFromBolt()
	r.HandOver()
	r.expect("A delivered, B delivered, BOLT delivered", "A=10 B=20 BOLT=7")
	for _, b := range r.ERP.Bookings {
		x := b.Invoice
		if text := string(x.Original.Content); strings.Count(text, "BGM") != 1 || !strings.Contains(text, "BGM+380+"+x.Number+"+") {
			t.Errorf("the original of %s is %q", x.Number, text)
		}
		alone, err := r.Services.ERP.Completion.Complete(t.Context(), x.Partner, r.latest(x.Number))
		r.check(err)
		if string(alone.UBL) != string(x.UBL) {
			t.Errorf("in a batch, %s is completed as\n%s\nwant\n%s", x.Number, x.UBL, alone.UBL)
		}
	}
}

func TestLargeInvoiceIsDeliveredAmongSmallOnes(t *testing.T) {
	const lines = 800
	r := newRig(t, erptest.Lookup)
	head, rest, _ := strings.Cut(r.text(invoice{number: "LARGE", total: lines}), "LIN+")
	_, tail, _ := strings.Cut(rest, "UNS+")
	text := []byte(head)
	for i := range lines {
		text = fmt.Appendf(text, "LIN+%d++4006381333931:EN'QTY+47:1:PCE'MOA+203:1'PRI+AAA:1'", i+1)
	}
	r.Receive("acme", "", string(text)+"UNS+"+strings.Replace(tail, "UNT+16", fmt.Sprint("UNT+", 11+4*lines), 1))
	r.releaseInvoices(2)
	r.HandOver()
	r.expect("LARGE delivered, RE-0 delivered, RE-1 delivered", "LARGE=800 RE-0=100 RE-1=101")
	if n := strings.Count(string(r.ERP.Bookings[0].Invoice.UBL), "<cac:InvoiceLine>"); n != lines {
		t.Errorf("the file has %d lines, want %d", n, lines)
	}
	if n := r.One(`select count(coalesce(content, packed))::text from erp_handover`); n != "0" {
		t.Errorf("%s delivered invoices still have their content", n)
	}
}

// usePool gives the hand-overs their own connections.
func (r *rig) usePool(config *pgxpool.Config) {
	pool, err := pgxpool.NewWithConfig(r.T.Context(), config)
	r.check(err)
	r.T.Cleanup(pool.Close)
	r.Services.ERP.Pool = pool
	r.Services.ERP.Completion.Pool = pool
}

// loadCounter counts the queries that load documents.
type loadCounter struct{ atomic.Int32 }

func (n *loadCounter) TraceQueryStart(ctx context.Context, _ *pgx.Conn, q pgx.TraceQueryStartData) context.Context {
	if strings.Contains(q.SQL, "d.tax_inclusive") {
		n.Add(1)
	}
	return ctx
}

func (n *loadCounter) TraceBatchStart(ctx context.Context, conn *pgx.Conn, b pgx.TraceBatchStartData) context.Context {
	for _, q := range b.Batch.QueuedQueries {
		n.TraceQueryStart(ctx, conn, pgx.TraceQueryStartData{SQL: q.SQL})
	}
	return ctx
}

func (*loadCounter) TraceQueryEnd(context.Context, *pgx.Conn, pgx.TraceQueryEndData)     {}
func (*loadCounter) TraceBatchQuery(context.Context, *pgx.Conn, pgx.TraceBatchQueryData) {}
func (*loadCounter) TraceBatchEnd(context.Context, *pgx.Conn, pgx.TraceBatchEndData)     {}

func TestBatchIsLoadedOnceForPlanningAndOnceForCompletion(t *testing.T) {
	r := newRig(t, erptest.Lookup)
	var loads loadCounter
	config := r.Pool.Config()
	config.ConnConfig.Tracer = &loads
	r.usePool(config)
	r.releaseInvoices(5)
	r.HandOver()
	r.PollERP()
	if got := r.stateCounts(); got != "5 delivered" || loads.Load() != 2 {
		t.Errorf("%s after %d loads, want 5 delivered after 2", got, loads.Load())
	}
}
