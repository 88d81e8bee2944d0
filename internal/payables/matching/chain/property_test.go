package chain_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/format/codec"
	"github.com/edigw/edigw/internal/format/formats"
	"github.com/edigw/edigw/internal/format/readers"
	"github.com/edigw/edigw/internal/payables/matching/chain"
	"github.com/edigw/edigw/internal/testkit/orderchain"
)

func summarise(t *testing.T, source *orderchain.Document) *chain.Document {
	t.Helper()
	d := mapped(t, strings.Replace(source.Text("SUPPLIER", "BUYER"), "ORDCHG", "ORDERS", 1))
	if source.Kind == orderchain.Change {
		d.Class, d.OrderReference = "order_change", d.Detail.References[0].Number
	}
	return chain.Summarise(d)
}

var allFormats = formats.All(nil)

// mapped returns the only document of a payload.
func mapped(t *testing.T, text string) (s *model.Document) {
	t.Helper()
	p, reading := edi.Bytes([]byte(text)), codec.Reading{}
	err := gateway.Walk(p, allFormats, reading, func(f *codec.Format, ic *edi.Interchange, fault *edi.Error) error {
		if fault != nil {
			return fault
		}
		return f.Scan(p, ic, reading, func(i int, b *edi.Body) error {
			d, findings := readers.Map(ic, i, b, nil)
			if d == nil {
				return findings[0]
			}
			d.ID = uuid.NewSHA1(uuid.Nil, []byte(d.Number))
			s = d
			return nil
		})
	})
	if err != nil || s == nil {
		t.Fatalf("%s: %v", text, err)
	}
	return s
}

// invoiceLinks compares the documents, and returns the links of the invoices and credit notes by number.
func invoiceLinks(order string, docs []*chain.Document) map[string]chain.Link {
	links := map[string]chain.Link{}
	for _, l := range chain.Compare(order, docs, twoPercent) {
		if l.Result != "" {
			links[l.Document.Number] = l
		}
	}
	return links
}

// The test pays an invoice as soon as it has matched, unless one that has been paid is its rival.
func TestGeneratedChainsAreNeverOverpaidAndHonestOnesAreClean(t *testing.T) {
	const seeds = 1000
	honest, clean := 0, 0
	for seed := range uint64(seeds) {
		c := orderchain.Generate(seed)
		var docs []*chain.Document
		var links map[string]chain.Link
		paid := map[string]bool{}
		isPaid := func(d *orderchain.Document) bool { return paid[d.Number] }
		fail := func(format string, args ...any) {
			t.Helper()
			for _, d := range c.Documents[:len(docs)] {
				t.Log(paid[d.Number], links[d.Number].Result, links[d.Number].Reason, "\n", d.Text("S", "B"))
			}
			t.Fatalf("seed %d: "+format, append([]any{seed}, args...)...)
		}
		for _, d := range c.Documents {
			docs = append(docs, summarise(t, d))
			links = invoiceLinks(c.Order, docs)
			arrived := c.Documents[:len(docs)]
			reported := func(d *orderchain.Document) bool { return paid[d.Number] && links[d.Number].Result == chain.Mismatch }
			if excess := c.Excess(len(docs), isPaid); len(excess) > 0 && !slices.ContainsFunc(arrived, reported) {
				fail("%s reveals an excess that is not reported: %v", d.Number, excess)
			}
			for _, invoice := range arrived {
				l := links[invoice.Number]
				rival := func(d *orderchain.Document) bool {
					other := links[d.Number]
					return paid[d.Number] && chain.Exceeds(other.Findings) && chain.Sequence(l.Document, other.Document) < 0
				}
				if paid[invoice.Number] || l.Result != chain.Matched || l.Document.Bills() && slices.ContainsFunc(arrived, rival) {
					continue
				}
				before := c.Excess(len(docs), isPaid)
				paid[invoice.Number] = true
				for limit, over := range c.Excess(len(docs), isPaid) {
					// An excess in the value of one item is not made worse by paying for another.
					if over > before[limit] && (before[limit] == 0 || !strings.HasPrefix(limit, "value")) {
						fail("paying %s exceeds the %s by %d", invoice.Number, limit, over)
					}
				}
			}
		}
		differs := slices.IndexFunc(c.Documents, func(d *orderchain.Document) bool {
			return d.Payable() && (!paid[d.Number] || links[d.Number].Result != chain.Matched)
		})
		mismatch := slices.ContainsFunc(c.Documents, func(d *orderchain.Document) bool { return links[d.Number].Result == chain.Mismatch })
		all := c.Excess(len(docs), func(*orderchain.Document) bool { return true })
		switch {
		case c.BilledTwice != (len(all) > 0):
			fail("billed twice: %t, but the excess is %v", c.BilledTwice, all)
		case c.BilledTwice && !mismatch:
			fail("the second invoice is not reported")
		case c.BilledTwice:
		case differs < 0:
			honest, clean = honest+1, clean+1
		default:
			honest++
			t.Logf("seed %d: false alarm: %+v", seed, links[c.Documents[differs].Number].Reason)
		}
	}
	t.Logf("%d of %d honest chains are paid in full without a warning", clean, honest)
	if honest != seeds/2 || clean*100 < honest*98 {
		t.Error("want at least 98% of half of the chains")
	}
}
