// Package lost connects the recovery after a restore with a layer that decides about invoices, so that neither imports
// the other. The recovery finds out what the database has lost, and the layer blocks the invoices that this may concern.
package lost

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/store/accounts"
)

// Kind says what has been lost. The values are stored.
type Kind string

// The kinds of losses.
const (
	Refusal  Kind = "refused"  // an operator's refusal of a payload
	Order    Kind = "order"    // a sent order; without a number, a change of some order
	Messages Kind = "missing"  // messages that the partner has to resend
	Message  Kind = "payload"  // one of those messages, whose invoices may have been booked
	Books    Kind = "books"    // an import of ERP records, which Number describes
	Numbers  Kind = "numbers"  // likewise, of the numbers of a previous gateway
	Setting  Kind = "setting"  // a restrictive change of a partner or organisation, which Number describes
	Unlogged Kind = "unlogged" // anything up to the day in Number, because the receipt log is incomplete
)

// AwaitsRepeat returns an SQL condition that holds if the kind in a column is settled only when a partner or an operator
// repeats something.
func AwaitsRepeat(column string) string {
	return fmt.Sprintf("(%s) in ('%s', '%s', '%s', '%s', '%s')", column, Messages, Books, Numbers, Setting, Unlogged)
}

// Loss is evidence that the database lacks. Without a partner or an organisation, it concerns all of them.
type Loss struct {
	Kind                  Kind
	At                    time.Time
	Until                 time.Time // unless zero, it does not concern invoices that are received later
	Partner, Organisation string
	Number                string
	MessageID, SHA256, By string // of a refusal or a message
	Resends               string // the ID of the lost message whose content this message has brought again
}

// Concerns reports whether the loss may concern a partner of an organisation.
func (l Loss) Concerns(partner, organisation string) bool {
	if l.Partner != "" {
		return l.Partner == partner
	}
	return l.Organisation == "" || l.Organisation == organisation
}

// Destination is a system that receives invoices.
type Destination struct {
	Name, Organisation string
	Route              string // a digest of the settings that decide which invoices it sends where
	ThreeWay           bool
}

// Layer is the layer's part in the recovery. Its records are JSON that only the layer interprets.
type Layer interface {
	// InUse reports whether the layer applies to any organisation.
	InUse() bool
	Destinations(ctx context.Context) ([]Destination, error)

	// InvoiceRecord returns the record that keeps an audited decision on an invoice in force, or nil.
	InvoiceRecord(ctx context.Context, e accounts.Entry) (json.RawMessage, error)
	// ReplayInvoices makes lost records count again. It can be repeated, and the records may come in any order.
	ReplayInvoices(ctx context.Context, records []json.RawMessage) error
	// RevokeAgain repeats the revocation of a standing release, unless that has been granted again after the given time.
	RevokeAgain(ctx context.Context, id uuid.UUID, at time.Time) error
	// RegisterRecord returns the changes of a supplier register after a revision, and its current revision.
	RegisterRecord(ctx context.Context, organisation string, after int64, withRemovals bool) (json.RawMessage, int64, error)
	// ReplayRegister repeats the restrictions in lost records, which are in order.
	ReplayRegister(ctx context.Context, organisation string, records []json.RawMessage) error

	// Block blocks the invoices that the losses may concern. It can be repeated.
	Block(ctx context.Context, losses ...Loss) error
	// Settle lifts a block if done, which runs in the same transaction, returns true.
	Settle(ctx context.Context, l Loss, done func(pgx.Tx) (bool, error)) error
	// Released returns those of the invoices that have an operator's release.
	Released(ctx context.Context, invoices []uuid.UUID) ([]uuid.UUID, error)
	// Recovered reports that only the awaited partners have messages to resend from the period between since and a restore.
	Recovered(ctx context.Context, awaited []string, since, restored time.Time) error
	// HasRead reports whether the layer has seen the partner's documents from the transactions before xid.
	HasRead(ctx context.Context, partner string, xid uint64) (bool, error)
	// AnyReleaseDue reports whether a released invoice waits to be assessed again.
	AnyReleaseDue(ctx context.Context) (bool, error)
}
