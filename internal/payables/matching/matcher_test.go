package matching_test

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/payables/matching"
	"github.com/edigw/edigw/internal/payables/matching/chain"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/internal/testkit/webtest"
	"github.com/edigw/edigw/test/eventschema"
)

// The tests are not parallel: an open transaction in any database of the server holds back the event feed.

type rig struct {
	*webtest.Rig
	supplier webtest.Supplier
}

type trade = webtest.Trade

const ofOrder = "RFF+ON:PO-1'"

var order = trade{Type: "ORDERS", Number: "PO-1", Quantity: 10}

func invoice(day, quantity int) trade {
	return trade{Type: "INVOIC", Number: fmt.Sprint("INV-", day), Day: day, Header: ofOrder, Quantity: quantity}
}

func newRig(t *testing.T) rig {
	r := rig{Rig: webtest.New(t)}
	r.MustApply(r.supplier.Configuration() + shortRetention)
	return r
}

func (r rig) receive(docs ...trade) {
	r.T.Helper()
	for _, d := range docs {
		r.Receive(r.supplier.ID(), "", d.Text(r.supplier))
	}
}

// step receives documents and matches them.
func (r rig) step(docs ...trade) {
	r.T.Helper()
	r.receive(docs...)
	r.Match()
}

// document returns the latest document with the number.
func (r rig) document(number string) *documents.Stored {
	r.T.Helper()
	return stored(r.Rig, r.supplier.ID(), number)
}

func stored(r *webtest.Rig, partner, number string) *documents.Stored {
	r.T.Helper()
	id := r.One(`select max(document_id::text) from document where partner_id = '` + partner + `' and number = '` + number + `'`)
	d, err := documents.Store{Pool: r.Pool}.Get(r.T.Context(), partner, uuid.MustParse(id))
	if err != nil {
		r.T.Fatal(err)
	}
	return d
}

// chainOf describes the chains of a document, with one entry for each link and item.
func (r rig) chainOf(number string) []string {
	r.T.Helper()
	c, err := matching.Store{Pool: r.Pool}.OfDocument(r.T.Context(), r.document(number))
	if err != nil {
		r.T.Fatal(err)
	}
	return describe(c)
}

func describe(c *matching.Chains) (list []string) {
	for _, o := range c.Orders {
		for _, l := range o.Links {
			entry := []string{l.Document.Number, string(l.State)}
			for _, f := range l.Findings {
				entry = append(entry, f.Code)
			}
			for _, t := range l.Totals {
				entry = append(entry, fmt.Sprintf("%s/%s/%s/%s", t.Ordered, t.Confirmed, t.Despatched, t.Invoiced))
			}
			list = append(list, strings.Join(entry, " "))
		}
	}
	for _, number := range c.Missing {
		list = append(list, number+" missing")
	}
	return list
}

// warnings returns the codes of the matching warnings that are stored with a document.
func (r rig) warnings(number string) (codes []string) {
	r.T.Helper()
	for _, f := range r.document(number).Detail.Findings {
		if slices.Contains(chain.WarningCodes, f.Code) {
			codes = append(codes, f.Code)
		}
	}
	return codes
}

const shortRetention = "retention: {documents: {invoice: 400d, despatch: 400d, other: 400d}}\n"

func (r rig) purge() {
	r.T.Helper()
	if _, err := r.Services.Purge(r.T.Context(), accounts.Identity{Person: "test"}); err != nil {
		r.T.Fatal(err)
	}
}

func (r rig) events() string { return r.MatchEvents(r.supplier.ID()) }

func (r rig) rows() string {
	return r.One(`select ((select count(*) from match_document) + (select count(*) from match_reference) + (select count(*) from match_link) +
		(select count(*) from match_change))::text`)
}

func equal[T any](t *testing.T, what string, got, want T) {
	t.Helper()
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("%s (-want +got):\n%s", what, diff)
	}
}

func TestMismatchIsReportedOnceAndResolvedByACredit(t *testing.T) {
	r := newRig(t)
	r.step(order, invoice(3, 10), invoice(4, 10))
	r.step(trade{Type: "DESADV", Number: "LS-1", Header: ofOrder, Quantity: 10})
	equal(t, "events", r.events(), "match.mismatch INV-4")
	found, err := documents.Store{Pool: r.Pool}.List(t.Context(), documents.Filter{Partner: r.supplier.ID(), Finding: chain.ExceedsDespatch})
	if err != nil || len(found.Documents) != 1 || found.Documents[0].Number != "INV-4" {
		t.Errorf("search by finding: %+v, %v", found, err)
	}
	others := slices.DeleteFunc(r.document("INV-4").Detail.Findings, func(f model.Finding) bool { return slices.Contains(chain.WarningCodes, f.Code) })

	r.step(trade{Type: "CREDIT", Number: "CN-1", Day: 5, Header: "RFF+IV:INV-4'", Quantity: 10})
	equal(t, "events", r.events(), "match.mismatch INV-4, match.resolved INV-4")
	equal(t, "remaining findings", append([]model.Finding{}, r.document("INV-4").Detail.Findings...), others)
	eventschema.Check(t, r.Pool)
}

func TestWrongReplacementIsReportedAfterItsOriginalIsResolved(t *testing.T) {
	r := newRig(t)
	r.step(order, invoice(3, 12))
	replacement := invoice(3, 11)
	replacement.Function = "5"
	r.step(replacement)
	equal(t, "events", r.events(), "match.mismatch INV-3, match.resolved INV-3, match.mismatch INV-3")
}

func TestPriceToleranceIsThePartners(t *testing.T) {
	r := newRig(t)
	r.MustApply(r.supplier.Configuration() + "price_tolerance: 10%\n")
	within, beyond := invoice(3, 1), invoice(4, 1)
	within.Price, beyond.Price = 11, 12
	r.step(order, within, beyond)
	equal(t, "warnings", [][]string{r.warnings("INV-3"), r.warnings("INV-4")}, [][]string{nil, {chain.PriceDiffers}})
}

func TestQuantityToleranceIsThePartners(t *testing.T) {
	r := newRig(t)
	r.MustApply(r.supplier.Configuration() + "quantity_tolerance: 10%\n")
	r.step(order, invoice(3, 11), invoice(4, 1))
	equal(t, "results", r.results("INV-3", "INV-4"), []chain.Result{chain.Matched, chain.Mismatch})
}

func TestRespelledOrderNumberIsLinkedOnlyIfOneOrderFits(t *testing.T) {
	r := newRig(t)
	citing := func(day int, number string) trade {
		d := invoice(day, 10)
		d.Header = "RFF+ON:" + number + "'"
		return d
	}
	r.step(citing(3, "po 01"), citing(4, "PO-10"))
	r.MustExec(`delete from outbox`) // the events have expired
	r.step(order)
	equal(t, "one order", r.results("INV-3", "INV-4"), []chain.Result{chain.Matched, chain.OrderUnknown})
	equal(t, "chain", r.chainOf("INV-3"), []string{"PO-1 live 10///10", "INV-3 live despatch-not-compared"})

	r.Send(r.supplier, trade{Type: "ORDERS", Number: "PO/001", Quantity: 10})
	r.step(invoice(5, 10), citing(6, "PO/001"))
	equal(t, "two orders", r.results("INV-3", "INV-5", "INV-6"), []chain.Result{chain.NotCompared, chain.Matched, chain.Matched})
}

func TestRowsOfAnEarlierReleaseAreReadAndRenewed(t *testing.T) {
	r := newRig(t)
	unknownItem := strings.Replace(invoice(4, 10).Text(r.supplier), "++9520000001018:EN", "++M-5512:IN", 1)
	r.step(order, invoice(3, 10))
	r.Receive(r.supplier.ID(), "", unknownItem)
	r.Match()
	r.MustExec(`update match_link set verdict = null, reason = null,
			findings = jsonb_path_query_array(findings, '$[*] ? (@.severity == "note")');
		update match_document set summary = summary - '{version,net_total,gross_total}'::text[],
			lines = (select json_agg(line - 'total') from jsonb_array_elements(lines::jsonb) as line)`)
	equal(t, "stored links", r.results("INV-3", "INV-4"), []chain.Result{chain.Matched, chain.NotCompared})

	r.step(trade{Type: "CREDIT", Number: "CN-1", Day: 5, Header: "RFF+IV:INV-3'", Quantity: 1})
	equal(t, "after the next document", r.results("INV-3", "INV-4"), []chain.Result{chain.Matched, chain.Mismatch})
	equal(t, "old summaries", r.One(`select count(*)::text from match_document where summary -> 'version' is null`), "0")
}

func TestNothingIsStoredBeforeTheOrderArrives(t *testing.T) {
	r := newRig(t)
	r.step(invoice(3, 10), invoice(4, 10))
	equal(t, "cursors without any order", r.One(`select count(*)::text from match_cursor`), "0")
	equal(t, "rows without any order", r.rows(), "0")
	equal(t, "chain", r.chainOf("INV-4"), []string{"PO-1 missing"})

	r.step(trade{Type: "ORDERS", Number: "PO-2", Quantity: 1})
	equal(t, "summaries", r.One(`select string_agg(number, ' ') from match_document`), "PO-2")

	r.MustExec(`delete from outbox`) // the events have expired
	r.step(order)
	equal(t, "events", r.events(), "match.mismatch INV-4")
}

func TestConcurrentGatewaysReportOnce(t *testing.T) {
	r := newRig(t)
	var gateways sync.WaitGroup
	done := make(chan struct{})
	for range 3 {
		gateways.Go(func() {
			for m := r.Matcher(); ; {
				select {
				case <-done:
					return
				default:
					if _, err := m.Pass(t.Context()); err != nil {
						t.Error(err)
						return
					}
				}
			}
		})
	}
	var want []string
	r.receive(order, invoice(2, 10))
	for day := 3; day < 9; day++ {
		r.receive(invoice(day, day))
		want = append(want, fmt.Sprint("match.mismatch INV-", day))
	}
	close(done)
	gateways.Wait()
	r.Match()
	equal(t, "events", r.events(), strings.Join(want, ", "))
}

func TestInterruptedBatchLeavesNothingAndIsRepeated(t *testing.T) {
	r := newRig(t)
	r.step(order)
	r.receive(invoice(3, 11))
	// Fails the last statement, with an error that no document can cause.
	r.MustExec(`alter table match_cursor add constraint crash check (current_setting('no.such') = xid::text) not valid`)
	for r.T.Context().Err() == nil {
		if _, err := r.Matcher().Pass(t.Context()); err != nil {
			break
		}
	}
	equal(t, "events after the failure", r.events(), "")
	equal(t, "warnings after the failure", r.warnings("INV-3"), nil)

	r.MustExec(`alter table match_cursor drop constraint crash`)
	r.Match()
	equal(t, "events", r.events(), "match.mismatch INV-3")
}

func TestRestoredCursorNeitherSkipsNorRepeats(t *testing.T) {
	r := newRig(t)
	r.step(order, invoice(3, 11))
	r.receive(invoice(4, 1))
	// A dump restored into a younger cluster: the cursor is ahead of it, and the events have been renumbered.
	r.MustExec(`update match_cursor set xid = '99999999999'; update outbox set xid = '3'`)
	r.Match()
	equal(t, "events", r.events(), "match.mismatch INV-3, match.mismatch INV-4")
}

func TestPurgeRemovesSummariesAndKeepsFindings(t *testing.T) {
	r := newRig(t)
	forget := func(numbers ...string) {
		t.Helper()
		r.MustExec(`update document set purge_on = current_date - 2, received_at = now() - interval '900 days'
			where number in ('` + strings.Join(numbers, "', '") + `');
			delete from inbox; delete from document_key`)
		r.purge()
	}
	r.step(order, invoice(3, 10), invoice(4, 10))
	forget("INV-3")
	r.step(invoice(5, 1))
	equal(t, "after an invoice was purged", r.chainOf("INV-5"),
		[]string{"PO-1 live 10///11", "INV-4 live quantity-exceeds-order chain-incomplete", "INV-5 live chain-incomplete"})
	equal(t, "events", r.events(), "match.mismatch INV-4")

	forget("PO-1")
	r.step(trade{Type: "ORDERS", Number: "PO-1", Day: 6, Quantity: 5}, invoice(7, 5))
	equal(t, "a new order with the number", r.chainOf("INV-7"), []string{"PO-1 live 5///5", "INV-7 live despatch-not-compared"})

	forget("INV-4", "INV-5", "INV-7", "PO-1")
	equal(t, "rows: only the numbers of the two orders, and their route", r.rows(), "3")
}

func TestInvoiceForSeveralOrdersIsReportedForEach(t *testing.T) {
	r := newRig(t)
	long := strings.Repeat("X", 150) // longer than the index of order references allows
	second := "LIN+2++9520000001018:EN'QTY+47:3:PCE'MOA+203:60'PRI+AAA:20'RFF+ON:" + long + "'"
	r.step(order, trade{Type: "INVOIC", Number: "INV-3", Header: ofOrder, Quantity: 11, Line: second})
	equal(t, "warnings for one order", r.warnings("INV-3"), []string{chain.ExceedsOrder})

	r.step(trade{Type: "ORDERS", Number: "PO-2", Quantity: 3}, trade{Type: "INVOIC", Number: "INV-4", Header: ofOrder, Quantity: 1,
		Line: strings.Replace(second, long, "PO-2", 1)})
	equal(t, "chains", r.chainOf("INV-4"), []string{
		"PO-1 live 10///12", "INV-3 live quantity-exceeds-order despatch-not-compared", "INV-4 live quantity-exceeds-order despatch-not-compared",
		"PO-2 live 3///3", "INV-4 live price-differs despatch-not-compared",
	})
	equal(t, "warnings for both", r.warnings("INV-4"), []string{chain.ExceedsOrder, chain.PriceDiffers})
	equal(t, "events", r.events(), "match.mismatch INV-3, match.mismatch INV-4, match.mismatch INV-4")
}

func TestOversizedChainIsLinkedAndKeepsItsWarnings(t *testing.T) {
	r := newRig(t)
	r.step(order, invoice(3, 11))
	r.MustExec(`update match_document set line_count = 1000000`)
	r.step(trade{Type: "INVOIC", Number: "INV-4", Day: 4, Line: ofOrder, Quantity: 1})
	equal(t, "chain", r.chainOf("INV-4"), []string{"PO-1 live", "INV-3 live quantity-exceeds-order chain-incomplete", "INV-4 live chain-incomplete"})
	equal(t, "events", r.events(), "match.mismatch INV-3")
}

// The plans are made while the tables are empty, and again once they have statistics.
func TestSearchForOrdersReadsNoInvoices(t *testing.T) {
	r := newRig(t)
	ctx := t.Context()
	tx, err := r.Pool.Begin(ctx)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = tx.Rollback(ctx) }() // it has written nothing
	rowsRead := func(prepare string) (n int) {
		t.Helper()
		const read = `select sum(pg_stat_get_xact_tuples_returned(oid))::int from pg_class where relname like 'document%'`
		var before int
		_, err := tx.Exec(ctx, prepare)
		if err == nil {
			err = tx.QueryRow(ctx, read).Scan(&before)
		}
		for i := 0; i < 8 && err == nil; i++ {
			_, err = documents.HaveOrders(ctx, tx, []string{"acme"})
		}
		if err == nil {
			err = tx.QueryRow(ctx, read).Scan(&n)
		}
		if err != nil {
			t.Fatal(err)
		}
		return n - before
	}
	rowsRead(`set local enable_seqscan = off`) // as in the gateway's sessions
	r.Stock("acme", 300, func(int, *model.Document) {})
	equal(t, "rows read with the first plan", rowsRead(`select`), 0)
	equal(t, "rows read with statistics", rowsRead(`analyze document`), 0)
}

func TestSSCCsTellPagesOfADespatchAdviceFromVersions(t *testing.T) {
	r := newRig(t)
	r.step(order)
	advice := func(sscc string, quantity int) string {
		text := trade{Type: "DESADV", Number: "LS-1", Day: 3, Header: ofOrder, Quantity: quantity}.Text(r.supplier)
		text = strings.NewReplacer("CPS+1'", "CPS+1'PAC+1++201'PCI+33E'GIN+BJ+"+sscc+"'", "UNT+10+", "UNT+13+").Replace(text)
		r.Receive(r.supplier.ID(), "", text)
		r.Match()
		return r.chainOf("PO-1")[0]
	}
	advice("395210000000000019", 6)
	equal(t, "another SSCC", advice("395210000000000026", 4), "PO-1 live 10//10/0")
}
