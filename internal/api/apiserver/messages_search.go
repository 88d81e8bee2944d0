package apiserver

import (
	"slices"
	"strings"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/internal/store/journal"
	"github.com/edigw/edigw/internal/store/stagekey"
)

// searchByKey narrows f to what came under a key, or names it. The journal is indexed
// by interchange keys: which came under a transport key is known to that key.
func (c *call) searchByKey(f *journal.Filter, id string) error {
	kind, _, _ := strings.Cut(strings.TrimPrefix(id, stagekey.Prefix), ":")
	if kind == "unb" || kind == "isa" {
		f.MessageIDs = []string{id}
		return nil
	}
	senders, err := c.searchSenders(f)
	if err != nil {
		return err
	}
	refs := make([]dedup.Ref, len(senders))
	for i, partner := range senders {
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
	if slices.Contains(Transports, kind) {
		f.Under = id
		for _, r := range refs { // of what failed verification the inbox knows nothing
			f.Keys = append(f.Keys, journal.Key(r))
		}
	}
	return nil
}

// searchSenders gives f's partners and those who speak for them. A transport key and its
// MDN are of who delivered; the line of an interchange is its owner's.
func (c *call) searchSenders(f *journal.Filter) ([]string, error) {
	speakers, err := c.api.Partners.Speakers(c.ctx())
	senders := slices.Clone(f.Partners)
	for _, p := range f.Partners {
		senders = append(senders, speakers[p]...)
	}
	slices.Sort(senders)
	return slices.Compact(senders), err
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
	brought, err := c.api.Documents.Bringers(c.ctx(), f.Partners, number, api.MaxLimit)
	if err != nil {
		return err
	}
	unaccepted, err := c.unacceptedKeys(f.Partners, number)
	keys := append([]journal.Key{}, unaccepted...)
	for _, b := range brought {
		keys = append(keys, journal.Key{Partner: b.Partner, ID: b.MessageID})
	}
	if err == nil && c.text["match"] == "prefix" {
		var others []journal.Key
		others, err = c.keysInAnyCase(f.Partners, number)
		keys = append(keys, others...)
	}
	searchWithin(f, keys)
	return err
}

// keysInAnyCase returns the keys that brought documents with a number in any letter case.
func (c *call) keysInAnyCase(partners []string, number string) (keys []journal.Key, err error) {
	refs, err := c.api.Documents.Numbered(c.ctx(), partners, number, documents.MatchFolded, api.MaxLimit)
	if err != nil {
		return nil, err
	}
	found, err := c.api.Documents.Among(c.ctx(), refs, documents.Filter{})
	for _, d := range found {
		if strings.EqualFold(d.Number, number) { // the others cite an order with that number
			keys = append(keys, journal.Key{Partner: d.Partner, ID: d.MessageID})
		}
	}
	return keys, err
}

// maxOutstanding bounds the acknowledgements that a search holds the journal against.
const maxOutstanding = 10_000

// searchByAcknowledgement narrows f by how far a line's acknowledgements are; of several
// the worst counts. The journal does not know: it is held against the few that are outstanding.
func (c *call) searchByAcknowledgement(f *journal.Filter, state string) error {
	senders, err := c.searchSenders(f)
	if err != nil {
		return err
	}
	list, err := c.api.Acknowledgements.Outstanding(c.ctx(), senders, state != "failed", maxOutstanding+1)
	if err != nil {
		return err
	}
	if len(list) > maxOutstanding {
		return unfitParameter("more than %d acknowledgements are undelivered, which is too many for a message search: choose "+
			"one partner, or list the acknowledgements instead", maxOutstanding)
	}
	var receipts []dedup.Ref
	for _, a := range list {
		if a.Receipt {
			receipts = append(receipts, dedup.Ref{Partner: a.Partner, ID: a.MessageID})
		}
	}
	known, err := c.api.Inbox.GetAll(c.ctx(), receipts)
	if err != nil {
		return err
	}
	keys := []journal.Key{}
	for _, a := range list {
		subjects := []journal.Subject{{Partner: a.Partner, ID: a.MessageID, SHA256: a.SHA256}}
		under := []journal.Key{{Partner: a.Partner, ID: a.MessageID}}
		if k := known[dedup.Ref(under[0])]; k != nil {
			under = searchKeysOf(k)
			for _, carried := range k.Carried {
				if carried.Partner != k.Partner {
					subjects = append(subjects, journal.Subject{Partner: carried.Partner, ID: k.ID, Carried: carried.ID})
				}
			}
		}
		if state == "delivered" || state == "pending" && a.Failed {
			f.NotOf = append(f.NotOf, subjects...)
		} else {
			f.Of, keys = append(f.Of, subjects...), append(keys, under...)
		}
	}
	if state != "delivered" {
		searchWithin(f, keys)
	}
	return nil
}

// searchWithin leaves of f's keys those that are among keys, which is not nil.
func searchWithin(f *journal.Filter, keys []journal.Key) {
	if f.Keys != nil {
		allowed := memberOf(f.Keys)
		keys = slices.DeleteFunc(keys, func(k journal.Key) bool { return !allowed(k) })
	}
	f.Keys = keys
}
