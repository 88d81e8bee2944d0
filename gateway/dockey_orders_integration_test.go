//go:build integration

package gateway_test

import (
	"strings"
	"testing"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/partners"
)

func TestOrderIdentity(t *testing.T) {
	t.Parallel()
	const (
		orders, x850, ubl = "mapping/40-orders.edi", "mapping/41-order.x12", "xml/order.xml"
		ordrsp, x855      = "mapping/42-ordrsp.edi", "mapping/43-acknowledgement.x12"
		change, grocery   = "mapping/59-order-change.x12", "mapping/52-grocery-invoice.x12"
		ordchg            = "ORDERS|ORDCHG|BGM+220|BGM+230"
		held, beside      = "held document-held", "posted document-known"
		generic, mapped   = false, true
	)
	type step struct {
		optedIn bool
		file    string
		edits   string // pairs, separated by |
		want    string
	}
	more, x860 := "1200|1500", "ST*850|ST*860|GS*PO|GS*PC|BEG*00*SA|BCH*04*SA"
	for name, c := range map[string]struct {
		steps []step
		live  int
	}{
		"ORDERS is absorbed, held, replaced and cancelled": {[]step{{mapped, orders, "", "posted"}, {mapped, orders, "", "absorbed"},
			{mapped, orders, more, held}, {mapped, orders, more + "|2001+9|2001+5", "posted"}, {mapped, orders, "2001+9|2001+1", "posted"}}, 0},
		"an 850 is absorbed, held and replaced": {[]step{{mapped, x850, "", "posted"}, {mapped, x850, "", "absorbed"},
			{mapped, x850, "BEG*00|BEG*07", "absorbed"}, {mapped, x850, more, held}, {mapped, x850, more + "|BEG*00|BEG*05", "posted"},
			{mapped, x850, more + "|BEG*00|BEG*05", "absorbed"}}, 1},
		"an 850 is cancelled":       {[]step{{mapped, x850, "", "posted"}, {mapped, x850, "BEG*00|BEG*01", "posted"}}, 0},
		"a partial change is held":  {[]step{{mapped, x850, "", "posted"}, {mapped, x850, "BEG*00|BEG*04", held}}, 1},
		"a changed UBL order":       {[]step{{mapped, ubl, "", "posted"}, {mapped, ubl, "", "absorbed"}, {mapped, ubl, more, held}}, 1},
		"another supplier is drift": {[]step{{mapped, x850, "", "posted"}, {mapped, x850, "Nordhandel AG*UL*9520002000019|Oakes*UL*9520003000018", held}}, 1},
		"another buyer's number, without history": {[]step{{mapped, x850, "", "posted"},
			{mapped, x850, "Muster Kaffee GmbH*UL*9520001000010|Oakes*UL*9520003000018|311.00|9|" + more, held}}, 1},
		"releases of one order": {[]step{{mapped, x850, "PO-2001*|PO-2001*1", "posted"}, {mapped, x850, "PO-2001*|PO-2001*2", "posted"},
			{mapped, x850, "PO-2001*|PO-2001*2|" + more, held}, {mapped, x850, "PO-2001*|PO-2001*1|BEG*00|BEG*01", "posted"}}, 1},
		"one order in three formats": {[]step{{mapped, orders, "", "posted"}, {mapped, x850, "", "absorbed"}, {mapped, ubl, "", "absorbed"},
			{mapped, ubl, "0.18|0.20", held}, {mapped, x850, "20261202|20261209", held}}, 1},
		"several ORDRSP": {[]step{{mapped, ordrsp, "", "posted"}, {mapped, ordrsp, "20261126|20261127", beside},
			{mapped, ordrsp, "AB-1+4|AB-1+27", beside}, {mapped, ordrsp, "AB-1+4|AB-1+27", "absorbed"}, {mapped, ordrsp, "", held}}, 3},
		"several 855": {[]step{{mapped, x855, "", "posted"}, {mapped, x855, "20261210|20261217", beside},
			{mapped, x855, "BAK*00|BAK*04", beside}, {mapped, x855, "20261210|20261217", held}, {mapped, x850, "", "posted"}}, 4},
		"ORDERS before opting in": {[]step{{generic, orders, "", "posted"}, {mapped, orders, "", "absorbed"}, {mapped, orders, more, held},
			{mapped, orders, more + "|2001+9|2001+5", "posted"}}, 1},
		"an 850 before opting in": {[]step{{generic, x850, "", "posted"}, {mapped, x850, "", "absorbed"}, {mapped, x850, more, held},
			{mapped, x850, "BEG*00|BEG*01", "posted"}}, 0},
		"an 855 before opting in": {[]step{{generic, x855, "", "posted"}, {mapped, x855, "", "absorbed"}, {mapped, x855, "IR|IA", beside}}, 2},
		"a resend that only the generic form accepts": {[]step{{generic, x850, "0.18|0,18", "posted"}, {generic, orders, "0.18|x", "posted"},
			{mapped, x850, "0.18|0,18", "absorbed"}, {mapped, orders, "0.18|x", "absorbed"},
			{mapped, x850, "0.18|0,19", "refused"}, {mapped, orders, "0.18|y", "refused"}}, 2},
		"after opting out": {[]step{{mapped, x850, "", "posted"}, {mapped, ordrsp, "", "posted"}, {generic, x850, "", "absorbed"},
			{generic, ordrsp, "", "absorbed"}}, 2},
		"every change stays live": {[]step{{mapped, x850, "", "posted"}, {mapped, change, "", "posted"}, {mapped, change, "20*8|20*9", beside},
			{mapped, change, "BCH*04|BCH*05", beside}, {mapped, change, "BCH*04|BCH*01", beside}, {mapped, change, "", held},
			{mapped, change, "BCH*04|BCH*01", "absorbed"}}, 5},
		"changes before opting in": {[]step{{generic, change, "", "posted"}, {generic, orders, ordchg, "posted"}, {mapped, change, "", "absorbed"},
			{mapped, orders, ordchg, "absorbed"}, {mapped, change, "20*8|20*9", beside}, {mapped, orders, ordchg + "|" + more, beside}}, 4},
		"a cancelling ORDCHG before opting in": {[]step{{generic, orders, ordchg + "|2001+9|2001+1", "posted original-not-found"},
			{mapped, orders, ordchg + "|2001+9|2001+1", "absorbed"}}, 0},
		"a redated grocery invoice is held": {[]step{{mapped, grocery, "", "posted"}, {mapped, grocery, "", "absorbed"},
			{mapped, grocery, "G01*20261116|G01*20261117", held}}, 1},
		"generic X12 is identified by content": {[]step{{generic, x850, x860, "posted"}, {generic, x850, x860 + "|" + more, "posted"},
			{generic, x850, x860, held}, {generic, x850, "", "posted"}, {generic, x850, more, "posted"}}, 4},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newIdentityRig(t)
			r.Senders = func(edi.Party) []*partners.Partner { return []*partners.Partner{r.Partner("acme")} }
			for i, s := range c.steps {
				r.set("acme", noAddress, func(p *partners.Partner) {
					p.Types, p.Policy.OptIn = []string{"ORDERS", "850", edi.UBLOrder, "ORDRSP", "855", "860", "ORDCHG", "880"}, nil
					p.Policy.OnKnownDocument = map[string]string{msgtype.OrderResponse: msgtype.ClassOf(msgtype.OrderResponse).OnKnown,
						msgtype.OrderChange: msgtype.ClassOf(msgtype.OrderChange).OnKnown}
					if s.optedIn {
						p.Policy.OptIn = msgtype.OptIns()
					}
				})
				edits := strings.FieldsFunc(s.edits, func(r rune) bool { return r == '|' })
				if got := r.keyOutcome("acme", orderMessage(t, s.file, i+1, edits...)); got != s.want {
					t.Errorf("step %d: %q, want %q", i+1, got, s.want)
				}
			}
			const live = `from document where superseded_by is null and cancelled_by is null and function_code <> '1'`
			if n, keys := r.count(`select count(*) `+live), r.count(`select count(distinct erp_key) `+live); n != c.live || keys != n {
				t.Errorf("%d live documents with %d document keys, want %d", n, keys, c.live)
			}
		})
	}
}
