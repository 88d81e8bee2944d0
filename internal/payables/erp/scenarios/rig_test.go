package scenarios_test

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/apiserver"
	"github.com/edigw/edigw/internal/outbound"
	"github.com/edigw/edigw/internal/payables/erp"
	"github.com/edigw/edigw/internal/payables/erp/adapter"
	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/internal/testkit/erptest"
	"github.com/edigw/edigw/internal/testkit/webtest"
)

// started dates the test documents, so that their dates agree even if midnight passes.
var started = time.Now()

// The tests are not parallel: an open transaction in any database of the server delays the event feed.

type rig struct {
	*webtest.Rig
	reference int
}

// newRig returns a rig whose destination "books" answers as given, or without a destination if answers is empty.
func newRig(t *testing.T, answers string) *rig {
	r := &rig{Rig: webtest.New(t)}
	if r.Handler = apiserver.New(r.Services).Router(nil); answers != "" {
		r.connect(answers)
	}
	return r
}

func (r *rig) check(err error) {
	r.T.Helper()
	if err != nil {
		r.T.Fatal(err)
	}
}

// call sends a request as an administrator and checks the status of the response.
func (r *rig) call(want int, method, path string, body any) string {
	r.T.Helper()
	text, _ := json.Marshal(body)
	a := r.Ask(r.Tokens[accounts.Admin], method, path, string(text), "Content-Type", "application/json")
	if a.Status != want {
		r.T.Fatalf("%s %s %s: status %d, want %d: %s", method, path, text, a.Status, want, a.Body)
	}
	return a.Body
}

func (r *rig) connect(answers string, more ...string) {
	r.T.Helper()
	settings := map[string]string{"answers": answers}
	for pair := range slices.Chunk(more, 2) {
		settings[pair[0]] = pair[1]
	}
	r.call(http.StatusOK, http.MethodPut, "/erp/destinations/books", api.ERPSettings{Kind: "scripted", Settings: settings})
}

// invoice describes an INVOIC from the partner acme.
type invoice struct {
	number   string
	total    int
	function string // 9 unless set; 5 replaces and 1 cancels
	account  string // another one than the first blocks the invoice
	date     string
	noCUX    bool
}

func (r *rig) text(x invoice) string {
	r.reference++
	body := fmt.Sprintf("UNH+1+INVOIC:D:96A:UN'BGM+380+%s+%s'DTM+137:%s:102'NAD+SU+9520001000010::9++ACME+Main Street 1+Bonn++53111+DE'FII+RB+%s'"+
		"NAD+BY+9520002000019::9++North+Quay 2+Kiel++24103+DE'CUX+2:EUR:4'LIN+1++4006381333931:EN'IMD+F++:::Coffee'QTY+47:1:PCE'MOA+203:%[5]d'"+
		"PRI+AAA:%[5]d'UNS+S'MOA+79:%[5]d'MOA+77:%[5]d'",
		x.number, cmp.Or(x.function, "9"), cmp.Or(x.date, started.AddDate(0, 0, -7).Format("20060102")), cmp.Or(x.account, "DE89370400440532013000"), x.total)
	if x.noCUX {
		body = strings.Replace(body, "CUX+2:EUR:4'", "", 1)
	}
	stamp := started.AddDate(0, 0, -2).Truncate(24 * time.Hour).Add(time.Duration(r.reference) * time.Minute).Format("060102:1504")
	return fmt.Sprintf("UNB+UNOC:3+9520001000010:14+9520002000019:14+%s+%d'%sUNT+%d+1'UNZ+1+%[2]d'", stamp, r.reference, body, strings.Count(body, "'")+1)
}

// receive delivers invoices and hands them over.
func (r *rig) receive(list ...invoice) {
	r.T.Helper()
	for _, x := range list {
		r.Receive("acme", "", r.text(x))
	}
	r.HandOver()
}

// script sets the faults of the next deliveries.
func (r *rig) script(faults ...erptest.Fault) {
	r.ERP.Next = func(*adapter.Invoice) (f erptest.Fault) {
		if len(faults) > 0 {
			f, faults = faults[0], faults[1:]
		}
		return f
	}
}

// handovers returns all hand-overs, oldest first.
func (r *rig) handovers() []*erp.Handover {
	r.T.Helper()
	list, err := r.Services.ERP.List(r.T.Context(), erp.Filter{Limit: 1000})
	r.check(err)
	slices.Reverse(list)
	return list
}

// expect compares the hand-overs, and the totals of the ERP's entries that can be paid.
func (r *rig) expect(handovers, books string) {
	r.T.Helper()
	var got, live []string
	for _, h := range r.handovers() {
		got = append(got, strings.TrimSpace(fmt.Sprint(h.Ref.Number, " ", h.State, " ", h.Problem)))
	}
	for _, b := range r.ERP.Bookings {
		if b.Live() {
			live = append(live, b.Invoice.Number+"="+b.Invoice.Total.Decimal().String())
		}
	}
	if slices.Sort(live); strings.Join(got, ", ") != handovers || strings.Join(live, " ") != books {
		r.T.Fatalf("hand-overs %q and books %q, want %q and %q\n%s", strings.Join(got, ", "), strings.Join(live, " "), handovers, books,
			r.One(`select coalesce(string_agg(p.number || ' ' || p.status || p.reasons::text || coalesce(h.progress->>'detail', ''), e'\n'), '')
				from payment p left join erp_handover h using (document_id)`))
	}
}

// latest returns the newest invoice with a number.
func (r *rig) latest(number string) uuid.UUID {
	return uuid.MustParse(r.One(`select document_id::text from document where function_code <> '1' and number = '` + number + `' order by 1 desc limit 1`))
}

func (r *rig) decide(want int, action erp.Action, id uuid.UUID) {
	r.T.Helper()
	r.call(want, http.MethodPost, "/erp/handovers/decisions",
		api.ERPDecision{Action: string(action), Note: "looked", Invoices: []api.PaymentTarget{{Document: id}}})
}

func (r *rig) decidePayment(action string, id uuid.UUID) {
	r.T.Helper()
	r.call(http.StatusOK, http.MethodPost, "/payments/decisions",
		api.PaymentRequest{Action: action, Note: "checked", Invoices: []api.PaymentTarget{{Document: id}}})
}

// backup copies every table, and returns the function that restores the copy and resumes outbound delivery.
func (r *rig) backup() (restore func()) {
	ctx, copies := r.T.Context(), map[string][]byte{}
	tables, err := pgrows.All(ctx, r.Pool, pgx.RowTo[string], `
		select oid::regclass::text from pg_class where relkind = 'r' and relnamespace = 'public'::regnamespace and pg_relation_size(oid) > 0`)
	r.check(err)
	r.check(pgx.BeginFunc(ctx, r.Pool, func(tx pgx.Tx) error {
		for _, table := range tables {
			var rows bytes.Buffer
			_, err := tx.Conn().PgConn().CopyTo(ctx, &rows, `copy `+table+` to stdout`)
			r.check(err)
			copies[table] = rows.Bytes()
		}
		return nil
	}))
	return func() {
		r.check(pgx.BeginFunc(ctx, r.Pool, func(tx pgx.Tx) error {
			_, err := tx.Exec(ctx, `set local session_replication_role = replica; do $$ declare t text; begin
				for t in select oid::regclass::text from pg_class
					where relkind = 'r' and relnamespace = 'public'::regnamespace and pg_relation_size(oid) > 0
				loop execute 'delete from ' || t; end loop; end $$`)
			r.check(err)
			for table, rows := range copies {
				_, err := tx.Conn().PgConn().CopyFrom(ctx, bytes.NewReader(rows), `copy `+table+` from stdin`)
				r.check(err)
			}
			return nil
		}))
		r.check(outbox.Outgoing{Pool: r.Pool, Restored: outbound.RestoredTx}.Hold(ctx, outbox.RestoredReason))
		r.check(pgx.BeginFunc(ctx, r.Pool, func(tx pgx.Tx) error { return outbox.ConfirmTx(ctx, tx, "test") }))
	}
}
