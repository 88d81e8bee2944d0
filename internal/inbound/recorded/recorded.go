// Package recorded describes a past delivery with its outcomes, so that the gateway can receive it again after the
// database has lost it.
package recorded

import (
	"errors"
	"io"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/protocol/header"
	"github.com/edigw/edigw/internal/store/journal"
)

// ErrDiverges means that receiving a delivery again would not have its recorded outcome, so nothing was stored. It may
// succeed once the configuration and the earlier messages are as they were.
var ErrDiverges = errors.New("the outcome would differ from the recorded one")

// Delivery is a payload as one partner stored it. For an interchange that came through a hub, that is the owner's copy.
type Delivery struct {
	Payload uuid.UUID
	Partner string
	At      time.Time

	Transport, Filename, Signer string
	DeliveredBy                 string // the hub, if that is known
	AS4                         *header.Correlation
	Charset                     string // that the transport declared

	Documents []uuid.UUID // those that its interchanges had posted
	Classes   []string    // of those documents

	Keys     []Key
	Body     File
	Evidence []File
}

// File is the received bytes or an exhibit.
type File struct {
	Name, MediaType string
	Size            int64
	Open            func() (io.Reader, error)
}

// Key is the variant of a deduplication key that the delivery stored.
type Key struct {
	ID        string
	Transport bool
	SHA256    [32]byte
	State     dedup.State
	Answer    int16
	Messages  []dedup.MessageState
	Ack       *journal.Acknowledgement // nil if none was recorded

	// Outcome is Accepted or Partly if a receipt log has acknowledged that. It may be later than the other fields, because a
	// rejected or dead message can be accepted after it has been archived.
	Outcome string
}

// The values of Key.Outcome, as in the receipt log.
const (
	Accepted = "accepted"
	Partly   = "partly"
)

// HasEffect reports whether k was posted in whole or in part, or was going to be.
func (k *Key) HasEffect() bool {
	return !slices.Contains([]dedup.State{dedup.Rejected, dedup.Dead, dedup.Quarantined, dedup.Refused}, k.State) ||
		slices.ContainsFunc(k.Messages, func(m dedup.MessageState) bool { return m.Fate == dedup.Posted })
}

// Find returns the variant of a key with a digest, or nil. d may be nil.
func (d *Delivery) Find(id string, digest [32]byte) *Key {
	if d == nil {
		return nil
	}
	for i := range d.Keys {
		if k := &d.Keys[i]; k.ID == id && k.SHA256 == digest {
			return k
		}
	}
	return nil
}

// PostedAll reports whether d.Documents has exactly the documents of all messages of k. Both may be nil.
func (d *Delivery) PostedAll(k *Key) bool {
	return k != nil && len(k.Messages) > 0 && len(k.Messages) == len(d.Documents) &&
		!slices.ContainsFunc(k.Messages, func(m dedup.MessageState) bool { return m.Fate != dedup.Posted })
}

// Fate returns the recorded status of message i, or zero if there is none. k may be nil.
func (k *Key) Fate(i int) dedup.Fate {
	if k == nil || i >= len(k.Messages) {
		return 0
	}
	return k.Messages[i].Fate
}
