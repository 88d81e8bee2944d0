package backend

import (
	"context"
	"time"
)

// Restores reports the acknowledged messages that restores of the database have removed.
type Restores interface {
	// Losses returns one loss for each partner that must resend, and one for the period that no receipt log covers.
	Losses(context.Context) ([]Loss, error)
	// RequestFor returns the text that asks a partner to resend, or "".
	RequestFor(ctx context.Context, partner string) (string, error)
}

// Loss is a period from which messages are missing.
type Loss struct {
	Partner    string // empty if any partner may be affected
	RestoredAt time.Time
	Since      time.Time
}
