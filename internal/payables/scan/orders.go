package scan

import (
	"cmp"
	"slices"
	"sync"

	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/doc/docnumber"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/payables/matching/chain"
)

// This file collects the documents of each purchase order, as the gateway's matching does in its database.

// maxOrderLines limits the lines in the documents of one order, and roughly those that are in memory together.
const maxOrderLines = 100_000

// purchase is an order with the documents that cite it, directly or through each other.
type purchase struct {
	number  string
	members []*item // the first is the order
	lines   int
	others  []string // the similar numbers of other orders
}

// citation is a normalised reference within the documents of one partner.
type citation struct{ partner, class, number string }

func citationsOf(x *item, r chain.Reference) (list []citation) {
	for _, form := range docnumber.IndexForms(r.Number) {
		list = append(list, citation{x.supplier.partner, r.Class, form})
	}
	return list
}

// matchOrders compares the invoices of each order that has several.
func (s *scan) matchOrders() {
	var batch []purchase
	lines := 0
	purchases := s.purchases()
	for i, p := range purchases {
		if p.lines > maxOrderLines {
			s.unreadable(p.members[0].Source, OverLimit, "the documents of this order have too many lines to be compared")
		} else {
			batch = append(batch, p)
			lines += p.lines
		}
		if lines >= maxOrderLines || i == len(purchases)-1 {
			s.findExcesses(batch)
			batch, lines = nil, 0
		}
	}
}

// purchases returns the orders that have several invoices.
func (s *scan) purchases() (list []purchase) {
	if len(s.orders) == 0 {
		return nil
	}
	slices.SortFunc(s.orders, bySending)
	s.linkOrdersByEnvelope()
	citing := s.indexCitations()
	seen := map[[2]string]bool{}
	for _, order := range s.orders {
		key := [2]string{order.supplier.partner, order.Number}
		if order.class != msgtype.Order || seen[key] {
			continue
		}
		seen[key] = true
		p := purchaseOf(order, citing)
		if len(where(p.members, func(x *item) bool { return x.kind == Invoice })) > 1 {
			list = append(list, p)
		}
	}
	return list
}

// version is equal for the copies of a document.
type version struct {
	key, content [32]byte
	stamp        string // of an order, which a later replacement may return to an earlier content
}

func (x *item) version() version {
	if x.class == msgtype.Order {
		return version{x.key, x.content, x.stamp}
	}
	return version{key: x.key, content: x.content}
}

func purchaseOf(order *item, citing map[citation][]*item) purchase {
	p := purchase{number: order.Number, members: []*item{order}}
	listed := map[version]bool{order.version(): true}
	for i := 0; i < len(p.members); i++ {
		cited := p.members[i]
		p.lines += cited.LineCount
		for _, c := range citationsOf(cited, chain.Reference{Class: cited.class, Number: cited.Number}) {
			for _, x := range citing[c] {
				switch {
				case listed[x.version()]:
				case x.class == msgtype.Order && x.Number != order.Number:
					p.others = append(p.others, x.Number)
				default:
					p.members = append(p.members, x)
				}
				listed[x.version()] = true
			}
		}
	}
	return p
}

// linkOrdersByEnvelope finds the supplier of each order that names it differently from the invoices. That needs an address
// from which only one supplier sends.
func (s *scan) linkOrdersByEnvelope() {
	known, senders := map[string]bool{}, map[string]*supplier{}
	for _, x := range s.documents {
		known[x.supplier.partner] = true
		if earlier, found := senders[x.sender]; !found {
			senders[x.sender] = x.supplier
		} else if earlier != nil && earlier.partner != x.supplier.partner {
			senders[x.sender] = nil
		}
	}
	delete(senders, "")
	for _, x := range s.orders {
		sender := cmp.Or(senders[x.recipient], senders[x.sender])
		if !known[x.supplier.partner] && sender != nil && !sender.contradicts(x.supplier) {
			x.supplier = sender
		}
	}
}

// indexCitations lists the live documents of the suppliers that have orders, under each document that they cite.
func (s *scan) indexCitations() map[citation][]*item {
	ordered := map[string]bool{}
	for _, x := range s.orders {
		ordered[x.supplier.partner] = true
	}
	items := slices.Concat(s.orders, where(s.documents, func(x *item) bool { return x.live && ordered[x.supplier.partner] }))
	var mu sync.Mutex
	citing := map[citation][]*item{}
	s.readAgain(items, func(x *item, d *model.Document) {
		references := chain.Summarise(d).References()
		mu.Lock()
		defer mu.Unlock()
		for _, r := range references {
			for _, c := range citationsOf(x, r) {
				citing[c] = append(citing[c], x)
			}
		}
	})
	for _, list := range citing {
		slices.SortFunc(list, bySending)
	}
	return citing
}
