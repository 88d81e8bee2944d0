package source

import (
	"context"
	"errors"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/format/unwrap"
)

// Source is a configured source with its status across all gateways.
type Source struct {
	Spec
	Revision int        `json:"revision"` // incremented when the spec changes
	Paused   *time.Time `json:"paused_at,omitempty"`
	PausedBy string     `json:"paused_by,omitempty"`
	Reason   string     `json:"reason,omitempty"` // of the pause
	Created  time.Time  `json:"created_at"`
	Changed  time.Time  `json:"changed_at"`

	State       string     `json:"state"`
	Gateways    int        `json:"gateways"`                    // processes that run it
	Lag         *int64     `json:"lag,omitempty"`               // records or files waiting
	Retention   *int64     `json:"retention_seconds,omitempty"` // see Env.SetRetention
	Stalled     bool       `json:"stalled,omitempty"`           // no gateway has consumed the backlog for 15 minutes
	LastError   string     `json:"last_error,omitempty"`
	LastErrorAt *time.Time `json:"last_error_at,omitempty"`
	Risks       []string   `json:"risks,omitempty"` // settings of the broker that can lose messages
	Gaps        []Gap      `json:"gaps,omitempty"`  // the latest ones, newest first

	// FailingSince is the start of the latest failure, if that is recent. Gateways of release 0.8 do not report it.
	FailingSince *time.Time `json:"-"`

	// UnresolvedMail counts the emails that wait for an operator, the oldest of them since UnresolvedSince.
	UnresolvedMail  int        `json:"unresolved_mail,omitempty"`
	UnresolvedSince *time.Time `json:"unresolved_since,omitempty"`
}

// The values of Source.State.
const (
	StateActive  = "active"
	StateFailing = "failing" // a gateway is retrying after LastError
	StatePaused  = "paused"
	StateWaiting = "waiting" // no gateway has connected yet
)

// Rejected is a broker record or email that is stored outside the journal, because it has no partner or could not be
// processed completely.
type Rejected struct {
	ID       uuid.UUID `json:"record_id"`
	Source   string    `json:"source"`
	Origin   string    `json:"origin"`
	Reason   string    `json:"reason"`
	Detail   string    `json:"detail"`
	Bytes    int64     `json:"bytes"`
	Received time.Time `json:"received_at"`
	Payload  []byte    `json:"-"`

	Mail    *MailHeader `json:"mail,omitempty"`
	Partner string      `json:"partner,omitempty"` // of an email that is authenticated or assigned
	// Parts has the outcome of each part of an email. It is absent until the sender is authenticated or the email assigned.
	Parts []unwrap.File `json:"parts,omitempty"`
	// Unread identifies the attachments and warnings for which an accepted email is listed. Once an operator has dismissed them,
	// such as a partner's terms of business, they are not listed again for that partner.
	Unread []byte `json:"-"`

	Proposal *MailProposal `json:"proposal,omitempty"`

	Resolved   *time.Time `json:"resolved_at,omitempty"`
	Resolution string     `json:"resolution,omitempty"`
	ResolvedBy string     `json:"resolved_by,omitempty"`
	Note       string     `json:"note,omitempty"` // the reason for a dismissal
}

// The values of Rejected.Resolution.
const (
	Assigned  = "assigned"
	Dismissed = "dismissed"
	Received  = "received" // the source fetched the email again, and accepted it
)

// Errors of a Store.
var (
	ErrNotFound = errors.New("no such source")
	ErrNoRecord = errors.New("the rejected record does not exist or has been deleted")
	// ErrRecordState is wrapped by the error for an action that the rejected record does not allow.
	ErrRecordState = errors.New("the record was not changed")
)

// Store is the part of package store that running sources need.
type Store interface {
	List(ctx context.Context) ([]*Source, error)
	Get(ctx context.Context, name string) (*Source, error)
	Report(ctx context.Context, of *Source, process uuid.UUID, h Health, term time.Duration) error
	Lease(ctx context.Context, name string, holder uuid.UUID, term time.Duration) (bool, error)
}
