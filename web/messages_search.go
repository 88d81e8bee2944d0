package web

import (
	"slices"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/journal"
)

// searchByKey narrows f to what came under a key, or names it. The journal is indexed
// by interchange keys: which came under a transport key is known to that key.
func (c *call) searchByKey(f *journal.Filter, id string) error {
	refs := make([]dedup.Ref, len(f.Partners))
	for i, partner := range f.Partners {
		refs[i] = dedup.Ref{Partner: partner, ID: id}
	}
	known, err := c.api.Inbox.GetAll(c.ctx(), refs)
	if err != nil {
		return err
	}
	ids := []string{id}
	for _, k := range known { // two partners may have chosen the same
		if k != nil && k.Kind == dedup.Transport {
			underKey(f, k)
			ids, f.Keys = append(ids, f.MessageIDs...), append(f.Keys, searchKeysOf(k)...)
		}
	}
	f.MessageIDs = ids
	return nil
}

// searchKeysOf says where the journal has what came under a transport key.
func searchKeysOf(k *dedup.Key) []journal.Key {
	keys := []journal.Key{{Partner: k.Partner}, {Partner: k.Partner, ID: k.ID}}
	for _, carried := range k.Carried {
		keys = append(keys, journal.Key(carried.Ref))
	}
	return keys
}

// searchByDocument narrows f to the interchanges that brought documents of that number.
func (c *call) searchByDocument(f *journal.Filter, number string) error {
	brought, err := c.api.Documents.Bringers(c.ctx(), f.Partners, number, maxLimit)
	keys := make([]journal.Key, len(brought))
	for i, b := range brought {
		keys[i] = journal.Key{Partner: b.Partner, ID: b.MessageID}
	}
	searchWithin(f, keys)
	return err
}

// maxOutstanding bounds the acknowledgements that a search holds the journal against.
const maxOutstanding = 10_000

// searchByAcknowledgement narrows f by how far a line's acknowledgements are; of several
// the worst counts. The journal does not know: it is held against the few that are outstanding.
func (c *call) searchByAcknowledgement(f *journal.Filter, state string) error {
	list, err := c.api.Acknowledgements.Outstanding(c.ctx(), f.Partners, state != "failed", maxOutstanding+1)
	if err != nil {
		return err
	}
	if len(list) > maxOutstanding {
		return unfitParameter("more than %d acknowledgements are not delivered, too many to search messages by: name one partner, or list the acknowledgements themselves", maxOutstanding)
	}
	keys := []journal.Key{}
	var receipts []dedup.Ref
	for _, a := range list {
		subject := journal.Subject{Partner: a.Partner, ID: a.MessageID, SHA256: a.SHA256}
		if state == "delivered" || state == "pending" && a.Failed {
			f.NotOf = append(f.NotOf, subject)
			continue
		}
		f.Of, keys = append(f.Of, subject), append(keys, journal.Key{Partner: a.Partner, ID: a.MessageID})
		if a.Receipt {
			receipts = append(receipts, dedup.Ref{Partner: a.Partner, ID: a.MessageID})
		}
	}
	if state == "delivered" {
		return nil
	}
	known, err := c.api.Inbox.GetAll(c.ctx(), receipts)
	for _, k := range known {
		if k != nil {
			keys = append(keys, searchKeysOf(k)...)
		}
	}
	searchWithin(f, keys)
	return err
}

// searchWithin leaves of f's keys those that are among keys, which is not nil.
func searchWithin(f *journal.Filter, keys []journal.Key) {
	if f.Keys != nil {
		keys = slices.DeleteFunc(keys, func(k journal.Key) bool { return !slices.Contains(f.Keys, k) })
	}
	f.Keys = keys
}
