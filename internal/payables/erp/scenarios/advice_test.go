//go:build integration && long

package scenarios_test

import (
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/payables/erp"
	"github.com/edigw/edigw/internal/projection"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/internal/testkit/erptest"
	"github.com/edigw/edigw/internal/testkit/webtest"
)

// despatch returns a DESADV from the partner acme. The function 5 replaces and 1 cancels.
func (r *rig) despatch(number, function string, quantity int) string {
	text := r.text(invoice{number: number, function: function})
	text = strings.NewReplacer("INVOIC", "DESADV", "BGM+380", "BGM+351").Replace(text[:strings.Index(text, "NAD+")])
	text += fmt.Sprintf("RFF+ON:PO-%s'NAD+SU+9520001000010::9'CPS+1'LIN+1++4006381333931:EN'QTY+12:%d:PCE'", number, quantity)
	return text + fmt.Sprintf("UNT+%d+1'UNZ+1+%d'", strings.Count(text, "'"), r.reference)
}

// advise delivers despatch advices, and gives their hand-overs enough turns for a withdrawal and a delivery with a retry.
func (r *rig) advise(texts ...string) {
	r.T.Helper()
	for _, text := range texts {
		r.Receive("acme", "", text)
	}
	r.Assess()
	ctx, store := r.T.Context(), r.Services.ERP.Advices()
	follower := &erp.AdviceFollower{Store: store}
	for range 6 {
		r.MustExec(`update erp_advice set due_at = due_at - interval '1h', job_at = job_at - interval '1h'`)
		if _, err := follower.Pass(ctx); !errors.Is(err, projection.ErrWaiting) {
			r.check(err)
		}
		_, err := erp.NewDispatcher(store, 0, slog.New(slog.DiscardHandler)).RunDue(ctx, time.Now(), 100)
		r.check(err)
	}
}

// expectAdvices compares the hand-overs of advices, and the quantities that the scripted ERP expects.
func (r *rig) expectAdvices(handovers, shipments string) {
	r.T.Helper()
	list, err := r.Services.ERP.Advices().List(r.T.Context(), erp.Filter{Limit: 100})
	r.check(err)
	var got, live, details []string
	for _, h := range slices.Backward(list) {
		got = append(got, strings.TrimSpace(fmt.Sprint(h.Ref.Number, " ", h.State, " ", h.Problem)))
		details = append(details, h.Detail)
	}
	for _, b := range r.ERP.Bookings {
		if b.Live() {
			live = append(live, fmt.Sprint(b.Invoice.Shipment.Lines[0].Order, "=", b.Invoice.Shipment.Lines[0].Quantity))
		}
	}
	if strings.Join(got, ", ") != handovers || strings.Join(live, " ") != shipments {
		r.T.Fatalf("hand-overs %q and shipments %q, want %q and %q\n%q", got, live, handovers, shipments, details)
	}
}

func TestAdviceIsHandedOverOnce(t *testing.T) {
	r := newRig(t, erptest.Lookup)
	r.advise(r.despatch("EARLY", "9", 5))
	r.connect(erptest.Lookup, "despatch_advices", "on")
	restore := r.backup()
	r.script(erptest.LostResponse, erptest.LostRequest)
	a, b := r.despatch("A", "9", 10), r.despatch("B", "9", 20)
	r.advise(a, b, a)
	r.expectAdvices("A delivered, B delivered", "PO-A=10 PO-B=20")

	restore()
	r.advise(a, b)
	r.expectAdvices("A delivered, B delivered", "PO-A=10 PO-B=20")
	if traces := r.One(`select concat((select count(*) from erp_handover), (select count(*) from outbox where type like 'erp.%'),
		(select count(reported_at) from document))`); traces != "000" {
		t.Errorf("the advices have left hand-overs, events or reports of invoices: %s", traces)
	}
	for query, want := range map[string]int{"": 0, "?advices=true": 2} {
		if body := r.call(http.StatusOK, http.MethodGet, "/erp/handovers"+query, nil); strings.Count(body, `"document_id"`) != want {
			t.Errorf("%q lists %s", query, body)
		}
	}
}

func TestAdviceIsReplacedAndCancelled(t *testing.T) {
	r := newRig(t, "")
	r.connect(erptest.Lookup, "despatch_advices", "on")
	r.advise(r.despatch("A", "9", 10), r.despatch("B", "9", 20))
	r.advise(r.despatch("A", "5", 11), r.despatch("B", "1", 20))
	r.expectAdvices("A withdrawn, B withdrawn, A delivered", "PO-A=11")

	r.ERP.Bookings[2].Status = documents.Posted
	r.PollERP()
	received := r.latest("A")
	if body := r.call(http.StatusOK, http.MethodGet, "/documents/"+received.String()+"/handover", nil); !strings.Contains(body, `"posted"`) {
		t.Errorf("the receipt was not read: %s", body)
	}
	r.advise(r.despatch("A", "5", 12))
	r.expectAdvices("A withdrawn, B withdrawn, A delivered remove-entry, A waiting", "PO-A=11")
	if body := r.call(http.StatusOK, http.MethodGet, "/queue", nil); !strings.Contains(body, "remove-entry") {
		t.Errorf("the work queue is %s", body)
	}
	r.ERP.Bookings[2].Status = documents.Refused
	r.decide(http.StatusOK, erp.Done, received)
	r.advise()
	r.expectAdvices("A withdrawn, B withdrawn, A withdrawn, A delivered", "PO-A=12")
}

func TestAdvicesHaveTheirOwnAddress(t *testing.T) {
	for kind, field := range map[string]string{"http": "advice_url", "folder": "advice_folder", "email": "advice_to"} {
		t.Run(kind, func(t *testing.T) {
			r, e := connectReal(t, kind, false)
			d, err := r.Services.ERP.Destination(t.Context(), "books")
			r.check(err)
			d.Settings["despatch_advices"] = "on"
			refusal, _ := errors.AsType[*erp.Refusal](r.Services.ERP.Complete(new(*d), []string{d.Organisation}))
			if refusal == nil || refusal.Field != "settings."+field {
				t.Errorf("without %s, the settings give %v", field, refusal)
			}
			d.Settings[field] = map[string]string{"http": d.Settings["url"] + "/advices", "folder": "advices", "email": "dock@erp.example"}[kind]
			r.call(http.StatusOK, http.MethodPut, "/erp/destinations/books", api.ERPSettings{Kind: kind, Settings: d.Settings})
			r.advise(r.despatch("A", "9", 10))
			r.expectAdvices("A delivered", "")
			e.dir = filepath.Join(e.dir, "..", "advices")
			if ids := e.collect(r); len(ids) != 1 {
				t.Errorf("the ERP has received %v", ids)
			}
		})
	}
}

func TestAdviceThatIsNotCollectedEntersTheWorkQueue(t *testing.T) {
	r, e := connectReal(t, "folder", false)
	d, err := r.Services.ERP.Destination(t.Context(), "books")
	r.check(err)
	maps.Copy(d.Settings, map[string]string{"despatch_advices": "on", "advice_folder": "advices", "confirm_within": "1ms"})
	settings := api.ERPSettings{Kind: "folder", Settings: d.Settings}
	r.call(http.StatusOK, http.MethodPut, "/erp/destinations/books", settings)
	r.advise(r.despatch("A", "9", 10))
	r.expectIn(r.call(http.StatusOK, http.MethodGet, "/queue", nil), "advices-unconfirmed")

	// A destination with another name takes it over.
	r.call(http.StatusNoContent, http.MethodDelete, "/erp/destinations/books", nil)
	r.call(http.StatusOK, http.MethodPut, "/erp/destinations/renamed", settings)
	r.expectIn(r.call(http.StatusOK, http.MethodGet, "/queue", nil), "advices-unconfirmed", "renamed")
	e.dir = filepath.Join(e.dir, "..", "advices")
	e.collect(r)
	r.PollERP()
	if body := r.call(http.StatusOK, http.MethodGet, "/queue", nil); strings.Contains(body, "advices-unconfirmed") {
		t.Errorf("the work queue is %s", body)
	}
}

func TestAdviceThatIsUnfinishedKeepsItsDestination(t *testing.T) {
	r := newRig(t, "")
	r.connect(erptest.Blind, "despatch_advices", "on")
	r.script(erptest.LostResponse)
	r.advise(r.despatch("A", "9", 10))
	if open, err := r.Services.ERP.Advices().Open(t.Context()); err != nil || len(open) != 1 || open[0].Problem != erp.UnknownResult {
		t.Fatalf("the unfinished advices are %+v, %v", open, err)
	}
	r.call(http.StatusConflict, http.MethodDelete, "/erp/destinations/books", nil)
	r.decide(http.StatusOK, erp.ByHand, r.latest("A"))
	r.call(http.StatusNoContent, http.MethodDelete, "/erp/destinations/books", nil)
}

func TestAFailingAdviceIsSetAside(t *testing.T) {
	webtest.EachFault(t, func(t *testing.T, fault func() error) {
		r := newRig(t, erptest.Lookup)
		r.connect(erptest.Lookup, "despatch_advices", "on")
		r.Receive("acme", "", r.despatch("A", "9", 10))
		r.Receive("acme", "", r.despatch("B", "9", 20))
		r.RunUntilSetAside(r.Plant(erp.AdviceJob, "A", fault), (&erp.AdviceFollower{Store: r.Services.ERP.Advices()}).Pass)
		r.advise()
		r.expectAdvices("B delivered", "PO-B=20")
		r.RetrySetAside("A")
		r.advise()
		r.expectAdvices("A delivered, B delivered", "PO-B=20 PO-A=10")
	})
}
