package gateway_test

import (
	"strings"
	"testing"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/partners"
)

func TestRedatedResendFindsWhatWasStoredWithoutItsNumber(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		file, want string
		edits      []string
	}{
		{"52-grocery-invoice.x12", "held document-held", []string{"G01*20261116", "G01*20261117"}},
		{"43-acknowledgement.x12", "posted document-known", []string{"20261210", "20261217"}},
		{"59-order-change.x12", "posted document-known", []string{"20*8", "20*9"}},
	} {
		t.Run(c.file, func(t *testing.T) {
			t.Parallel()
			r := newIdentityRig(t)
			r.Senders = func(edi.Party) []*partners.Partner { return []*partners.Partner{r.Partner("acme")} }
			r.set("acme", noAddress, func(p *partners.Partner) {
				p.Types, p.Policy.OptIn = []string{"855", "860", "880"}, msgtype.OptIns()
				p.Policy.OnKnownDocument = map[string]string{msgtype.OrderResponse: msgtype.Note, msgtype.OrderChange: msgtype.Note}
			})
			handlers := r.Handlers
			r.Handlers = nil
			got := []string{r.keyOutcome("acme", orderMessage(t, "mapping/"+c.file, 1))}
			if _, err := r.Pool.Exec(t.Context(), `update document set number = '', issue_date = null, order_reference = null,
				erp_key = null, lineage_key = null, detail = '{}'`); err != nil { // as earlier releases stored it
				t.Fatal(err)
			}
			r.Handlers = handlers
			got = append(got, r.keyOutcome("acme", orderMessage(t, "mapping/"+c.file, 2)),
				r.keyOutcome("acme", orderMessage(t, "mapping/"+c.file, 3, c.edits...)))
			if want := "posted, absorbed, " + c.want; strings.Join(got, ", ") != want {
				t.Errorf("got %q, want %s", got, want)
			}
		})
	}
}
