package status

import (
	"cmp"
	"context"
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"github.com/google/uuid"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/internal/store/journal"
)

// AddSummaries says what each delivery contained and what became of it. The entries must have their states. If an
// interchange has several documents, one whose number is or contains one of sought represents it. The number of
// queries does not depend on the number of entries.
func (r Reader) AddSummaries(ctx context.Context, lines []api.JournalEntry, sought ...string) error {
	if len(lines) == 0 {
		return nil
	}
	receipts, err := r.receiptsOf(ctx, lines)
	if err != nil {
		return err
	}
	refs, single := make([]documents.Ref, len(lines)), make([]bool, len(lines))
	for i := range lines {
		d := &lines[i]
		own, latest := receipts[orZero(d.Ack)], receipts[d.LatestAnswer]
		if len(latest.Documents) == 0 {
			latest = own
		}
		if len(own.Documents) == 0 {
			own = latest
		}
		listed := latest.Documents
		// The response has no numbers if the payload is invalid or was not validated, or if it has been purged.
		if numbered := func(x gateway.DocumentReceipt) bool { return x.Number != "" }; len(d.Numbers) > 0 && !slices.ContainsFunc(listed, numbered) {
			messageType := ""
			if len(listed) > 0 {
				messageType = listed[0].Type
			}
			listed = nil
			for _, number := range d.Numbers {
				listed = append(listed, gateway.DocumentReceipt{Number: number, Type: messageType})
			}
		}
		lead, found := leadingDocument(listed, sought)
		d.Summary = &api.DeliverySummary{Result: resultOf(*d, own), Number: lead.Number, Type: lead.Type,
			Count: max(len(listed)+latest.DocumentsOmitted, d.Messages)}
		if d.Summary.Alert = d.Alert; d.Alert == nil && uuid.Validate(own.Alert) == nil {
			d.Summary.Alert = new(uuid.MustParse(own.Alert))
		}
		refs[i] = documents.Ref{Partner: d.Partner, ID: orZero(lead.Document)}
		if d.Verdict != "refused" { // the key that it names may be another's
			refs[i].MessageID = d.MessageID
		}
		single[i] = found || d.Summary.Count <= 1
	}
	stored, err := r.Documents.Leading(ctx, refs)
	if err != nil {
		return err
	}
	var described []*api.DocumentItem
	for i, doc := range stored {
		s := lines[i].Summary
		if doc == nil || refs[i].ID == uuid.Nil && s.Number != "" && s.Number != doc.Number {
			continue
		}
		item := DocumentOf(doc)
		s.Supplier, s.Class, s.TypeCode = item.SellerName(), item.Class, item.TypeCode
		s.Number, s.Type = cmp.Or(s.Number, item.Number), cmp.Or(s.Type, item.Type)
		// Another payload under the key may have posted the document, and its amount would not be this delivery's.
		its := refs[i].ID != uuid.Nil || lines[i].States.Processing == "processed" && !namesDocuments(receipts[lines[i].LatestAnswer]) &&
			s.Result != "duplicate" && item.Revision == 1
		if single[i] && its && s.Result != "rejected" && s.Result != "held" && !heldMessage(receipts[lines[i].LatestAnswer], doc.ID) {
			s.Document, described = &item, append(described, &item)
			s.Amount, s.Currency = item.Amount, item.Currency
		}
	}
	if err := r.AddInvoiceStatus(ctx, described); err != nil {
		return err
	}
	return r.AddERP(ctx, described)
}

// receiptsOf returns the stored responses to the entries, and the latest responses to their payloads, by ID.
func (r Reader) receiptsOf(ctx context.Context, lines []api.JournalEntry) (map[uuid.UUID]gateway.InterchangeReceipt, error) {
	refs := map[uuid.UUID]journal.AckRef{}
	for _, d := range lines {
		for _, id := range []uuid.UUID{orZero(d.Ack), d.LatestAnswer} {
			if id != uuid.Nil {
				refs[id] = journal.AckRef{Partner: d.Partner, ID: id}
			}
		}
	}
	answers, err := r.Journal.Answers(ctx, slices.Collect(maps.Values(refs)))
	receipts := map[uuid.UUID]gateway.InterchangeReceipt{}
	for id, text := range answers {
		var receipt gateway.InterchangeReceipt
		if json.Unmarshal(text, &receipt) == nil { // the response to a transport key is a list
			receipts[id] = receipt
		}
	}
	return receipts, err
}

// namesDocuments reports whether the receipt has a document ID. The receipt of a deferred message has none.
func namesDocuments(receipt gateway.InterchangeReceipt) bool {
	return slices.ContainsFunc(receipt.Documents, func(d gateway.DocumentReceipt) bool { return d.Document != nil })
}

// heldMessage reports whether the receipt names the document only as the original of a message that was not posted.
func heldMessage(receipt gateway.InterchangeReceipt, id uuid.UUID) bool {
	return slices.ContainsFunc(receipt.Documents, func(d gateway.DocumentReceipt) bool {
		return orZero(d.Document) == id && d.State != dedup.Posted.String() && d.State != dedup.Absorbed.String()
	})
}

// leadingDocument returns the document that best matches a sought number, or else the first.
func leadingDocument(listed []gateway.DocumentReceipt, sought []string) (lead gateway.DocumentReceipt, found bool) {
	for _, matches := range []func(number, text string) bool{func(a, b string) bool { return a == b }, strings.HasPrefix, strings.Contains} {
		for _, d := range listed {
			if slices.ContainsFunc(sought, func(text string) bool { return text != "" && matches(strings.ToUpper(d.Number), strings.ToUpper(text)) }) {
				return d, true
			}
		}
	}
	if len(listed) > 0 {
		lead = listed[0]
	}
	return lead, false
}

// resultOf names the outcome of one delivery. Later deliveries and re-evaluations of the same payload do not change it;
// only a held delivery becomes "decided". receipt is the response to the delivery.
func resultOf(d api.JournalEntry, receipt gateway.InterchangeReceipt) string {
	count := func(f dedup.Fate) (n int) {
		for _, doc := range receipt.Documents {
			if doc.State == f.String() {
				n++
			}
		}
		return n
	}
	// A deferred message is held after its receipt was written.
	heldLater := d.Transport == "worker" && d.Held > 0
	switch held := d.Outcome == dedup.Quarantined.String() || d.Outcome == "accepted" && (count(dedup.Held) > 0 || heldLater); {
	case d.Verdict == "refused":
		return "unverified"
	case d.Outcome == "rejected", d.Outcome == "dead":
		return d.Outcome
	case d.Verdict == string(gateway.Duplicate):
		return "retry"
	case held && d.States.Processing == "held":
		return "held"
	case held:
		return "decided"
	case d.Outcome == "received":
		return "deferred"
	case d.Outcome == "partly":
		return "partly"
	case d.Messages > 0 && d.Absorbed == d.Messages, receipt.DocumentsOmitted == 0 && count(dedup.Absorbed) == max(len(receipt.Documents), 1):
		return "duplicate"
	case d.Absorbed > 0 && d.Verdict == string(gateway.First):
		return "partly_duplicate"
	}
	return "accepted"
}

// AddOpenDrifts sets the undecided alert of each document that has one, in one query.
func (r Reader) AddOpenDrifts(ctx context.Context, items []api.DocumentItem) error {
	docs := make([]dedup.PostedDocument, len(items))
	for i, d := range items {
		docs[i] = dedup.PostedDocument{Ref: dedup.Ref{Partner: d.Partner, ID: d.MessageID}, Document: d.ID}
	}
	alerts, err := r.Alerts.UndecidedAbout(ctx, docs)
	for i, alert := range alerts {
		items[i].OpenAlert = alert
	}
	return err
}
