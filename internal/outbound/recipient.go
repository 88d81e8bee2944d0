package outbound

import (
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/partners"
)

// A supplier's documents can be submitted for the supplier or for a hub that speaks for it, so every search for an earlier
// or later copy of a document spans both.

// sharingRecipients returns a partner, and the partners whose messages can reach the same recipient as its own.
func (s *Store) sharingRecipients(partner string) []string {
	p := s.Partner(partner)
	if p == nil {
		return []string{partner}
	}
	others := slices.DeleteFunc(slices.Concat(p.SpeaksFor, p.SendingHubs), func(id string) bool {
		other := s.Partner(id)
		return other != nil && isSupplierOfTwoOrganisations(p, other)
	})
	return append([]string{partner}, others...)
}

// isSupplierOfTwoOrganisations reports whether two partners are one supplier, to which each organisation sends its own documents.
func isSupplierOfTwoOrganisations(a, b *partners.Partner) bool {
	hasAddress := func(address partners.Identifier) bool { return slices.Contains(b.Identifiers, address) }
	return a.Organisation != b.Organisation && slices.ContainsFunc(a.Identifiers, hasAddress)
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
