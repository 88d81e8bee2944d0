package backend

import (
	"context"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/api"
)

// Restores reports the acknowledged messages that restores of the database have removed.
type Restores interface {
	// Losses returns one loss for each partner that must resend, one for the period of a restore that no receipt log covers,
	// and one for the period that no data directory has witnessed.
	Losses(context.Context) ([]Loss, error)
	// RequestFor returns the text that asks a partner to resend, or "".
	RequestFor(ctx context.Context, partner string) (string, error)
	// UncertainVersions returns the latest such version of each document number, unless its item is the subject of an audit
	// entry with the action dismissal.
	UncertainVersions(ctx context.Context, dismissal string) ([]Version, error)
	// ChangedIDs returns the reasons why consumers may not recognise the documents that return.
	ChangedIDs(context.Context) ([]IDChange, error)
}

// IDChange is a kind of ID that changes when documents return after a restore.
type IDChange struct {
	Cause      string // of its queue item
	RestoredAt time.Time
}

// Version is a document about which consumers may disagree with the database after a restore.
type Version struct {
	Item, Partner string
	Document      uuid.UUID
	Number        string
	ReceivedAt    time.Time
}

// Loss is a period from which messages are missing.
type Loss struct {
	Partner    string // empty if any partner may be affected
	RestoredAt time.Time
	Since      time.Time
	// Unwitnessed is set if no restore is known, but one would have left no trace. RestoredAt is the end of that period.
	Unwitnessed bool
}

// ItemID returns the ID of the loss's queue item.
func (l Loss) ItemID() string {
	return api.ItemID(api.CauseLostMessages, l.Partner, l.RestoredAt.UnixMicro())
}
