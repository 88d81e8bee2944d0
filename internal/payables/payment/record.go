package payment

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/doc/billing"
	"github.com/edigw/edigw/internal/doc/identity"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/projection/lost"
	"github.com/edigw/edigw/internal/store/documents"
)

// Kind says what a Record describes. The values are stored.
type Kind string

// The kinds of records.
const (
	KindStatus   Kind = "status"   // an invoice and its status
	KindBooked   Kind = "booked"   // an invoice that an operator has booked by hand, or sent to the ERP a second time
	KindArchived Kind = "archived" // an invoice of which only the archive knows

	KindRefused  = Kind(lost.Refusal)
	KindOrder    = Kind(lost.Order)
	KindMissing  = Kind(lost.Messages)
	KindPayload  = Kind(lost.Message) // stored only while payment checks are off
	KindBooks    = Kind(lost.Books)
	KindNumbers  = Kind(lost.Numbers)
	KindSetting  = Kind(lost.Setting)
	KindUnlogged = Kind(lost.Unlogged)

	kindMessage Kind = "message" // a message ID that was in use
	kindHistory Kind = "history" // the partner has sent invoices whose accounts are unknown
)

// Record is evidence that is kept outside the database. If the database loses it, [Store.Recover] makes it count again.
type Record struct {
	Kind      Kind      `json:"kind"`
	At        time.Time `json:"at"`
	Partner   string    `json:"partner"`
	Document  uuid.UUID `json:"document_id,omitzero"`
	MessageID string    `json:"message_id,omitempty"`
	SHA256    string    `json:"sha256,omitempty"` // of the invoice's message, or of a refused payload
	By        string    `json:"by,omitempty"`
	Until     time.Time `json:"until,omitzero"` // it does not concern invoices that are received later

	Number string       `json:"number,omitempty"`
	Date   string       `json:"issue_date,omitempty"`
	Amount model.Number `json:"amount,omitzero"`

	Organisation string    `json:"organisation,omitempty"`
	LegalEntity  *string   `json:"legal_entity,omitempty"` // earlier releases recorded none
	Key          uuid.UUID `json:"document_key,omitzero"`
	Content      int64     `json:"content,omitempty"` // recognises the invoice in another envelope
	Aliases      []string  `json:"aliases,omitempty"`
	Bill         []byte    `json:"bill,omitempty"`
	Orders       []string  `json:"orders,omitempty"`

	Status      Status         `json:"status,omitempty"`
	Reasons     []Reason       `json:"reasons,omitempty"`
	WasReleased bool           `json:"was_released,omitempty"`
	Rejection   *Decision      `json:"rejection,omitempty"`
	Release     *Decision      `json:"release,omitempty"`
	Trust       []trustedValue `json:"trust,omitempty"`
}

// trustedValue is a row of the table payment_trust.
type trustedValue struct {
	Digest    int64  `json:"digest"`
	Permanent bool   `json:"permanent,omitempty"` // rejecting the invoice does not remove it
	From      string `json:"valid_from,omitempty"`
	Factor    string `json:"factor,omitempty"`
}

func (p *Payment) changedAt() time.Time {
	if p.Decision != nil && p.Decision.At.After(p.Since) {
		return p.Decision.At
	}
	return p.Since
}

// recordOf describes an invoice, which needs its detail.
func recordOf(x *Payment, d *documents.Stored, f *identity.Facts, b *storedBill) *Record {
	r := &Record{Kind: KindStatus, At: x.changedAt(), Partner: x.Partner, Document: d.ID, MessageID: d.MessageID,
		SHA256: d.MessageSHA256, Number: d.Number, Date: d.IssueDate, Amount: x.Amount, Key: d.Key,
		Status: x.Status, Reasons: x.Reasons, WasReleased: x.WasReleased, LegalEntity: new(x.LegalEntity)}
	if b != nil { // an earlier release stores none
		r.Organisation = b.organisation
		r.Aliases = b.aliases
		r.Bill = b.Encode()
	}
	r.Content = digestOf(append([]string{string(r.Bill), d.Document.Revision().String(), f.ThirdPartyPayee()}, f.Accounts()...)...)
	if x.rejectedByOperator() {
		r.Rejection = x.Decision
	} else if x.Decision != nil && x.Decision.Action == Release {
		r.Release = x.Decision
	}
	return r
}

// logStatus records the result of update before it commits, and therefore before any ERP has the invoice. If the
// transaction fails, the next assessment supersedes the record.
func (b *batch) logStatus(a *assessment, x *Payment, learned []int64) {
	d := a.invoices[x.Document]
	if b.Log == nil || d == nil || !x.Since.Equal(a.now) && !x.Has(AwaitingReceipt) && len(learned) == 0 {
		return
	}
	r := recordOf(x, d, a.facts[d.ID], a.stored[d.ID])
	r.Orders = a.verdicts[d.ID].Orders
	c := a.claims[d.ID]
	for _, digest := range c.assignments {
		for _, to := range a.trust.assignments[digest] {
			if to.document == d.ID {
				r.Trust = append(r.Trust, trustedValue{Digest: digest, From: to.from, Factor: to.factor})
			}
		}
	}
	for _, digest := range learned {
		permanent := slices.Contains(holders(slices.Concat(c.accounts, c.banks(), c.remitTo)), digest)
		if permanent || x.Decision == nil || x.Decision.StandingReleases != nil { // a person's confirmation applies again only with the release
			r.Trust = append(r.Trust, trustedValue{Digest: digest, Permanent: permanent})
		}
	}
	b.Log(r)
}

// RecordOf returns the record of an invoice after an operator's decision, or nil if it has no status. Of the trust that a
// release confirms, it includes only an assignment, which restricts the supplier's other invoices.
func (s *Store) RecordOf(ctx context.Context, id uuid.UUID) (*Record, error) {
	list, err := readPayments(ctx, s.Pool, []uuid.UUID{id})
	if len(list) == 0 {
		return nil, err
	}
	invoices, err := refsOf(list).Load(ctx, s.Pool, documents.WithDetail)
	if err != nil || len(invoices) == 0 {
		return nil, err
	}
	d := &invoices[0]
	bills, err := pgrows.All(ctx, s.Pool, scanBill, `select `+billColumns+` from payment_bill where document_id = $1`, id)
	if err != nil {
		return nil, fmt.Errorf("read the bill of invoice %s: %w", id, err)
	}
	r := recordOf(list[0], d, factsOf(&d.Document), append(bills, nil)[0])
	r.Trust, err = pgrows.All(ctx, s.Pool, pgx.RowToStructByPos[trustedValue], `
		select digest, false, valid_from, coalesce(factor, '') from payment_trust
		where partner_id = $1 and document_id = $2 and valid_from is not null`, d.Partner, id)
	if err != nil {
		return nil, fmt.Errorf("read the assignment of invoice %s: %w", id, err)
	}
	return r, nil
}

// id is the same for the records that supersede each other.
func (r *Record) id() uuid.UUID {
	if r.Kind == KindStatus || r.Kind == KindArchived {
		return r.Document
	}
	return uuid.NewSHA1(r.Document, fmt.Appendln(nil, r.Kind, r.Partner, r.MessageID, r.SHA256, r.Number))
}

// partnerKey finds the records that concern all invoices of a partner. There are few, so they share it.
const partnerKey = 0

// settingKey finds the lost settings of either an organisation or a partner.
func settingKey(organisation, partner string) int64 {
	return digestOf("setting", organisation+"/"+partner)
}

func orderKeys(numbers ...string) (keys []int64) {
	for _, number := range numbers {
		if number != "" {
			keys = append(keys, digestOf("order", normalNumber(number)))
		}
	}
	return keys
}

func (r *Record) messageKey() int64 { return digestOf("message", r.Partner, r.MessageID) }

func (r *Record) headerKeys() []int64 {
	keys := []int64{digestOf("number", normalNumber(r.Number))}
	if r.Amount.Sign() != 0 {
		keys = append(keys, digestOf("total", r.Partner, r.Date, r.Amount.Decimal().Abs().String()))
	}
	return keys
}

// keys returns the values by which invoices find the record; see assessment.lostProbes.
func (r *Record) keys() []int64 {
	switch {
	case r.Kind == KindArchived:
		return r.headerKeys()
	case r.Kind == KindRefused || r.Kind == KindPayload || r.Kind == kindMessage:
		return []int64{r.messageKey(), digestOf("payload", r.SHA256)}
	case r.Kind == KindOrder && r.Number != "":
		return orderKeys(r.Number)
	case r.Kind == KindSetting:
		return []int64{settingKey(r.Organisation, r.Partner)}
	case r.Document == uuid.Nil:
		return []int64{partnerKey}
	}
	keys := append(orderKeys(r.Orders...), digestOf(r.Key.String()), digestOf(r.SHA256))
	if b := r.bill(); b != nil {
		keys = append(keys, b.Keys("", r.Aliases...)...)
	}
	return keys
}

// bill returns nil if the record has no readable bill. The invoice is then recognised only by its key.
func (r *Record) bill() *billing.Bill {
	if b, err := billing.Decode(r.Bill); err == nil {
		return b
	}
	return nil
}
