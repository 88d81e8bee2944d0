package outbound

import (
	"encoding/hex"
	"hash/fnv"
	"slices"
	"strings"

	"github.com/edigw/edigw/internal/doc/docnumber"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/partners"
)

// maxLinks bounds the keys of one message. A message with more keeps its place in the queue.
const maxLinks = 5000

// Links are the hashed keys by which a message waits for earlier ones; see outbox.Placement. A message without keys
// has unknown dependencies.
type Links struct {
	Provides []int64 `json:"provides,omitempty"`
	Needs    []int64 `json:"needs,omitempty"`

	overflow bool
}

// Add adds the keys of a document for the given partner. The document follows:
//
//   - earlier documents of its class with its number, which it may replace or cancel
//   - the invoices and despatch advices that it cites
//   - the orders that it cites, with their changes and responses
//   - if it is an invoice, the despatch advices for those orders
//   - if it is a credit note, the invoices for those orders
func (l *Links) Add(partner string, d *model.Document) {
	if l.overflow {
		return
	}
	add := func(to *[]int64, kind, number string) {
		if number == "" {
			return
		}
		if k := hashOf(partner, kind, docnumber.IndexForms(number)[0]); !slices.Contains(*to, k) && len(*to) <= maxLinks {
			*to = append(*to, k)
		}
	}
	cite := func(role, number string) {
		switch role {
		case "invoice":
			add(&l.Needs, model.ClassInvoice, number)
		case "despatch_advice", "delivery_note":
			add(&l.Needs, model.ClassDespatch, number)
			if d.Class == model.ClassDespatch && role == "delivery_note" { // an invoice may cite this number instead
				add(&l.Provides, model.ClassDespatch, number)
			}
		case "order":
			add(&l.Needs, model.ClassOrder, number)
			switch d.Class {
			case model.ClassInvoice:
				add(&l.Provides, "invoice for", number)
				add(&l.Needs, "despatch for", number)
				if d.IsCredit() {
					add(&l.Needs, "invoice for", number)
				}
			case model.ClassDespatch:
				add(&l.Provides, "despatch for", number)
			default:
				add(&l.Provides, model.ClassOrder, number)
			}
		}
	}
	own := d.Number
	if own == "" {
		content := d.GuardContent()
		own = hex.EncodeToString(content[:])
	}
	add(&l.Provides, d.Class, own)
	add(&l.Needs, d.Class, own)
	cite("order", d.OrderReference)
	for _, r := range d.Detail.References {
		cite(r.Role, r.Number)
	}
	for i := range d.Lines {
		cite("order", d.Lines[i].OrderReference)
		if detail := d.Lines[i].Detail; detail != nil {
			for _, r := range detail.References {
				cite(r.Role, r.Number)
			}
		}
	}
	if l.size() > maxLinks {
		*l = Links{overflow: true}
	}
}

func (l *Links) size() int { return len(l.Provides) + len(l.Needs) }

// with returns the keys of both.
func (l *Links) with(other Links) Links {
	union := func(a, b []int64) []int64 { return slices.Compact(slices.Sorted(slices.Values(slices.Concat(a, b)))) }
	return Links{Provides: union(l.Provides, other.Provides), Needs: union(l.Needs, other.Needs)}
}

func hashOf(parts ...string) int64 {
	h := fnv.New64a()
	h.Write([]byte(strings.Join(parts, "\x00")))
	return int64(h.Sum64())
}

// placement returns the place of m in the queue of p, which may be nil. Other documents may overtake invoices.
func (m *Message) placement(p *partners.Partner) outbox.Placement {
	links := m.detail.Links
	if p == nil || p.Send.StrictOrder || links.size() == 0 {
		return outbox.Placement{}
	}
	lane := outbox.LaneUrgent
	if m.Class == model.ClassInvoice {
		lane = outbox.LaneBulk
	}
	return outbox.Placement{Lane: lane, Provides: links.Provides, Needs: links.Needs}
}
