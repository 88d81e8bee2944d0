package complete

import (
	"context"
	"sync"

	"github.com/edigw/edigw/internal/doc/roles"
	"github.com/edigw/edigw/partners"
)

// sender is the part of a partner's configuration that completion needs. Invoices share it, so it must not be changed.
type sender struct {
	partner      Partner
	organisation partners.OrganisationSpec
	roles        *roles.Set
}

// senderCache keeps senders until the configuration changes, or a batch from many partners would decode one partner
// for each invoice. The gateway's partner directory would not do: it can be older than the result of [Store.Revision].
type senderCache struct {
	mu       sync.Mutex
	revision int64
	byID     map[string]sender
}

// get returns the sender for each ID, in order.
func (c *senderCache) get(ctx context.Context, store *partners.Store, ids []string) ([]sender, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	revision, err := store.Number(ctx)
	if err != nil {
		return nil, err
	}
	if c.byID == nil || revision != c.revision {
		c.byID = map[string]sender{}
		c.revision = revision
	}
	var missing []string
	for _, id := range ids {
		if _, cached := c.byID[id]; !cached {
			missing = append(missing, id)
		}
	}
	if len(missing) > 0 {
		loaded, organisations, err := store.WithOrganisations(ctx, missing)
		if err != nil {
			return nil, err
		}
		for id, p := range loaded {
			s := sender{Partner{ID: p.ID, Name: p.Name}, organisations[p.Organisation], p.Policy.Roles}
			for _, address := range p.Identifiers {
				s.partner.Identifiers = append(s.partner.Identifiers, address.ID)
			}
			c.byID[id] = s
		}
	}
	senders := make([]sender, len(ids))
	for i, id := range ids {
		senders[i] = c.byID[id]
	}
	return senders, nil
}
