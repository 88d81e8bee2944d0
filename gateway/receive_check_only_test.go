package gateway_test

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/format/mapping"
	"github.com/edigw/edigw/partners"
)

// aggregate returns the result of a query for one string.
func (r *rig) aggregate(sql string) (text string) {
	r.t.Helper()
	if err := r.Pool.QueryRow(r.t.Context(), sql).Scan(&text); err != nil {
		r.t.Fatal(err)
	}
	return text
}

func TestDeferredMessagesAreOnlyCheckedBeforeTheReceipt(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.deferring()
	var checkOnly []bool
	for n := range r.Handlers {
		inner := r.Handlers[n].Map
		r.Handlers[n].Map = func(ic *edi.Interchange, i int, b *edi.Body, by *mapping.Reading) (*model.Document, []*edi.Error) {
			checkOnly = append(checkOnly, by.CheckOnly)
			return inner(ic, i, b, by)
		}
	}
	receipt := r.must("", interchange("REF1", message{number: "R-1"}), gateway.First, gateway.ToldDeferred, "I1b")
	r.works(1)
	if diff := cmp.Diff([]bool{true, false}, checkOnly); diff != "" || !strings.Contains(string(receipt.Items[0].JSON), `"number":"R-1"`) {
		t.Errorf("receipt %s; CheckOnly (-want +got):\n%s", receipt.Items[0].JSON, diff)
	}

	// Only the mapper finds that this amount is invalid.
	r.must("", interchange("REF2", message{number: "R-2", amount: "1.2.3"}), gateway.First, gateway.ToldRejected, "I1b")
	if r.jobs() != 0 {
		t.Errorf("%d jobs for a rejected interchange", r.jobs())
	}
}

func TestDeferredProcessingStoresTheSameDigestsAsInline(t *testing.T) {
	t.Parallel()
	first := interchange("REF1", message{number: "R-1"})
	payloads := []string{
		first,
		interchange("REF1", message{number: "R-1", amount: "7.00"}),                                                  // a drift
		interchange("REF2", message{number: "R-2"}) + interchange("REF2", message{number: "R-2", amount: "8.00"}),    // a drift within one payload
		interchangeFrom("9520001000010:14", "250101:0900", "REF3", message{number: "R-3", amount: "9.00"}),           // too old to verify
		strings.Replace(interchange("REF4", message{number: "R-4"}), "INVOIC:D:96A:UN:EAN008", "PRICAT:D:96A:UN", 1), // generic
	}
	stored := func(processing string) (digests string) {
		r := newRig(t)
		r.set("acme", edi.Party{}, func(p *partners.Partner) {
			p.Types, p.Policy.Processing = []string{"INVOIC", "PRICAT"}, partners.Processing{"default": processing}
		})
		for _, payload := range payloads {
			if _, err := r.deliver("acme", "", payload); err != nil {
				t.Fatal(err)
			}
		}
		r.work()
		if copies := r.count(`select count(*) from drift_copy`); copies != 3 || r.posted() != 3 {
			t.Fatalf("%s: %d copy digests and %d documents, want 3 of each", processing, copies, r.posted())
		}
		return r.aggregate(`select string_agg(encode(content, 'hex'), ' ' order by content) from drift_copy`) +
			r.aggregate(`select string_agg(concat_ws(' ', number, erp_key, fingerprint, segments), ' ' order by number) from document`)
	}
	if diff := cmp.Diff(stored(partners.Inline), stored(partners.Deferred)); diff != "" {
		t.Errorf("(-inline +deferred):\n%s", diff)
	}
}
