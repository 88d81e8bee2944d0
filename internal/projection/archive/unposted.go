package archive

import (
	"context"
	"fmt"
	"slices"

	"github.com/google/uuid"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/inbound/admission"
	"github.com/edigw/edigw/internal/store/journal"
)

// openPackKey is a context key. Its value is a *pack from which Original reads, even if the catalogue lacks it.
type openPackKey struct{}

// allDocuments returns the documents in a record's manifest line, followed by its other invoices, which have no ID.
// Those were held, pending or rejected when the original was archived, and may have been posted and paid since.
func (a *Archive) allDocuments(ctx context.Context, p *pack, r *record) ([]document, error) {
	if a.Describe == nil || r.listsAllDocuments() {
		return r.Documents, nil
	}
	list := slices.Clone(r.Documents)
	listed := map[string]bool{}
	for _, d := range list {
		listed[d.identity()] = true
	}
	add := func(_ int, _ [32]byte, invoice *model.Document) error {
		if d := documentOf(uuid.Nil, invoice); !invoice.Test && !listed[d.identity()] {
			listed[d.identity()] = true
			list = append(list, d)
		}
		return nil
	}
	ctx = admission.WithReadMode(ctx, admission.BackgroundRead)
	ctx = context.WithValue(ctx, openPackKey{}, p)
	for _, m := range r.Messages {
		if !m.hasOwnContent() {
			continue
		}
		v := &dedup.Variant{Payload: dedup.Stored{ID: r.ID, Month: journal.Month(r.At, 0)}, Offset: m.Offset, Length: m.Length}
		if err := a.Describe(ctx, r.Partner, v, func(int) bool { return true }, add); err != nil {
			return nil, fmt.Errorf("read the invoices in original %s: %w", r.ID, err)
		}
	}
	return list, nil
}

// hasOwnContent reports whether a key refers to bytes that no other key describes. Transport drift has no interchange keys.
func (m message) hasOwnContent() bool {
	state := dedup.State(m.State)
	return m.Length > 0 && (!m.Transport || state == dedup.Quarantined || state == dedup.Refused)
}

func (r *record) listsAllDocuments() bool {
	messages := 0
	for _, m := range r.Messages {
		if !m.hasOwnContent() {
			continue
		}
		states, err := dedup.UnpackMessages(m.States)
		if err != nil || dedup.State(m.State) != dedup.Accepted {
			return false
		}
		messages += max(len(states), 1)
	}
	return messages <= len(r.Documents)
}

func (d document) identity() string {
	amount := ""
	if d.Payable.Valid() {
		amount = d.Payable.Decimal().String()
	}
	return d.Number + "\x00" + d.IssueDate + "\x00" + amount
}
