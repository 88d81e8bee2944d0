package matching

import (
	"slices"

	"github.com/google/uuid"

	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/payables/matching/chain"
)

// keepTerms judges released invoices by the terms of their date. One that matched those terms still does, unless a document
// that is new to the order says something about that date. A later order version, tolerance or delivery does not. The
// quantities that the ERP has received and billed are no terms, so their findings are current, as far as
// the books have records.
func (b *batch) keepTerms(shared *sharedWork, c *comparison, links []chain.Link) {
	var news []chain.Link
	books := map[uuid.UUID]*chain.Books{}
	lostCredit := false
	for _, l := range links {
		if l.Document.Effect == msgtype.Credit && (l.State != chain.Live || c.options.Rejected[l.Document.ID]) {
			lostCredit = true
		}
		if l.Document.Books != nil {
			books[l.Document.ID] = l.Document.Books
		}
		if old, known := c.before[l.Document.ID]; !known || old.State != l.State || b.reviewed[l.Document.ID] {
			news = append(news, l)
		}
	}
	for i := range links {
		l, invoice := &links[i], links[i].Document
		old, known := c.before[invoice.ID]
		if !c.options.Released[invoice.ID] || l.State != chain.Live {
			continue
		}
		l.IgnoreUnrecorded(books[l.Order], old.Findings, lostCredit)
		if !known || chain.MatchesTerms(l.Result, l.Findings) || !chain.MatchesTerms(old.Result, old.Findings) {
			continue
		}
		quantities, prices := false, false
		for _, n := range news {
			d := n.Document
			_, changed := c.before[d.ID]
			earlier := d.IssueDate <= invoice.IssueDate
			switch {
			case d.Class == msgtype.Order:
				// A replacement or cancellation often repeats the date of the original, so only an earlier change counts.
				prices = prices || earlier && d.Change != ""
			case d.Effect == msgtype.Credit && changed:
				prices = true
			default:
				quantities = quantities || earlier || changed || shared.CitesDelivery(invoice, d)
			}
		}
		switch {
		case prices:
		case quantities && chain.Exceeds(l.Findings):
			l.Findings = slices.DeleteFunc(l.Findings, func(f chain.Finding) bool {
				return f.Severity == chain.Warning && !slices.Contains(chain.ExcessCodes, f.Code)
			})
		default:
			l.KeepTerms(old.Findings)
		}
	}
}
