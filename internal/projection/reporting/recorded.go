package reporting

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"

	"github.com/shopspring/decimal"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/doc/identity"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/doc/posting"
	"github.com/edigw/edigw/internal/store/documents"
)

// eachDecision passes the recorded decisions on the variant's messages to visit, in order.
func (x *examination) eachDecision(ctx context.Context, visit func(*dedup.DocumentDecision) error) error {
	for from := 0; ; {
		page, err := dedup.DocumentDecisions(ctx, x.Pool, x.key.Ref, x.variant.SHA256, from, invoicesPerLookup)
		if err != nil {
			return err
		}
		for i := range page {
			if err := visit(&page[i]); err != nil {
				return err
			}
		}
		if len(page) < invoicesPerLookup {
			return nil
		}
		from = page[len(page)-1].Message + 1
	}
}

// countAbsorbed stores the entries for the variant's duplicate invoices. It needs a description only for messages without
// a recorded decision: those of earlier releases, and those of an interchange that is repeated as a whole.
func (x *examination) countAbsorbed(ctx context.Context) error {
	wanted := x.absorbedMessages()
	if wanted == nil {
		return nil
	}
	recorded := make([]bool, len(x.variant.Messages))
	if err := x.eachDecision(ctx, func(d *dedup.DocumentDecision) error {
		if !wanted(d.Message) || d.Action != posting.Absorb.String() {
			return nil
		}
		recorded[d.Message] = true
		return x.countRecorded(ctx, d)
	}); err != nil {
		return err
	}
	unrecorded := func(i int) bool { return wanted(i) && !recorded[i] }
	for i := range recorded {
		if unrecorded(i) {
			return x.run(ctx, unrecorded, x.absorbed)
		}
	}
	return nil
}

func (x *examination) countRecorded(ctx context.Context, d *dedup.DocumentDecision) (err error) {
	if d.Test || d.Cancellation || d.Rule == posting.SettledRule || d.Class != model.ClassInvoice {
		return nil
	}
	facts := &identity.Facts{Number: d.Number, TypeCode: d.TypeCode, Format: model.Format(d.Format)}
	s := &stopped{index: d.Message, facts: facts,
		function: d.Function, supplier: d.Supplier, currency: d.Currency, storedKey: d.StoredKey}
	if d.Amount != "" {
		if s.due, err = decimal.NewFromString(d.Amount); err != nil {
			return fmt.Errorf("read the recorded amount of message %d: %w", d.Message, err)
		}
	}
	if d.Original != nil {
		if s.matches, err = x.revisions(ctx, d.Original); err != nil {
			return err
		}
	}
	if len(s.matches) > 0 {
		s.original = s.matches[0]
	}
	e, err := x.absorbed(ctx, s)
	if err != nil || e == nil {
		return err
	}
	return record(ctx, x.Pool, []*Entry{e})
}

// revisions returns a document and those that it has replaced, latest first, as far as they are still stored.
func (x *examination) revisions(ctx context.Context, latest *dedup.Earlier) (list []*documents.Candidate, err error) {
	store := documents.Store{Pool: x.Pool}
	for id := &latest.ID; id != nil; {
		d, err := store.GetPart(ctx, latest.Partner, *id, documents.Columns)
		if errors.Is(err, documents.ErrNotFound) {
			break
		}
		if err != nil {
			return nil, err
		}
		c := &documents.Candidate{Document: d.Document, Partner: d.Partner, MessageID: d.MessageID,
			MessageIndex: d.MessageIndex, Key: d.Key}
		if _, err := hex.Decode(c.MessageSHA256[:], []byte(d.MessageSHA256)); err != nil {
			return nil, fmt.Errorf("read the digest of document %s: %w", d.ID, err)
		}
		list = append(list, c)
		id = d.Supersedes
	}
	return list, nil
}

// countRefused stores the entries for the held invoices that an operator has refused. The record names their originals,
// and the description shows what they would have changed.
func (x *examination) countRefused(ctx context.Context) error {
	x.originals = map[int]*dedup.Earlier{}
	defer clear(x.originals)
	if err := x.eachDecision(ctx, func(d *dedup.DocumentDecision) error {
		x.originals[d.Message] = d.Original
		return nil
	}); err != nil {
		return err
	}
	return x.run(ctx, x.messagesThat(func(m dedup.MessageState) bool { return m.Fate == dedup.HeldClosed }), x.refused)
}
