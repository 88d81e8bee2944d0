package outbound

import (
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/edi"
)

// A supplier's documents can be submitted for the supplier or for a hub that speaks for it, so every search for an earlier
// or later copy of a document spans both.

// sharingRecipients returns a partner, and the partners whose messages can reach the same recipient as its own.
func (s *Store) sharingRecipients(partner string) []string {
	ids := []string{partner}
	if p := s.Partner(partner); p != nil {
		ids = slices.Concat(ids, p.SpeaksFor, p.SendingHubs)
	}
	return ids
}

// queueLockHubs queues the locks that make a submission for a supplier wait for those for its hubs. The locks are shared,
// so suppliers do not wait for each other.
func (s *Store) queueLockHubs(b *pgx.Batch, supplier string) {
	if p := s.Partner(supplier); p != nil {
		for _, hub := range p.SendingHubs {
			b.Queue(shareQueue, hub)
		}
	}
}

// addressesAnother reports whether a message for hub, with the given recipient in its envelope, goes to another of the
// hub's suppliers than supplier.
func (s *Store) addressesAnother(hub string, recipient edi.Party, supplier string) bool {
	addressee := s.addressee(&Message{Partner: hub, Description: Description{Recipient: recipient}}).ID
	return hub != supplier && addressee != hub && addressee != supplier
}
