package apiserver

import (
	"cmp"
	"slices"

	"github.com/google/uuid"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/api/queue"
	"github.com/edigw/edigw/internal/inbound/held"
	"github.com/edigw/edigw/internal/store/documents"
)

const (
	// itemsPerLoad is the number of queue items whose sources are in memory at once.
	itemsPerLoad = 100
	// messagesPerRequest bounds the descriptions that one request reads of payloads with many messages.
	messagesPerRequest = 100_000

	// briefCacheBytes bounds the cache of those descriptions, and briefSize estimates one without its texts.
	briefCacheBytes = 8 << 20
	briefSize       = 200
)

// subjectReader reads the subjects for one request.
type subjectReader struct {
	describer
	sentRead     int // outbound messages
	messagesRead int

	// The sources of the items of the last call of load.
	keys         map[dedup.Ref]*dedup.Key
	descriptions map[dedup.Asked]*held.Found
	originals    map[uuid.UUID]*documents.Stored
}

// truncated reports whether a limit may have left an item without its subject.
func (r *subjectReader) truncated() bool {
	return r.exhausted() || r.sentRead >= subjectsPerRequest || r.messagesRead >= messagesPerRequest
}

func keyOfAlert(a *dedup.Alert) dedup.Ref { return dedup.Ref{Partner: a.Partner, ID: a.MessageID} }

// load reads the keys, descriptions and originals of some items, with a few statements for all of them.
func (r *subjectReader) load(items []queue.Item) (err error) {
	var refs []dedup.Ref
	listed := map[dedup.Ref]bool{}
	var variants, payloads []dedup.Asked
	add := func(list *[]dedup.Asked, key dedup.Ref, digest []byte) {
		if len(digest) != 32 {
			return
		}
		*list = append(*list, dedup.Asked{Ref: key, SHA256: [32]byte(digest)})
		if !listed[key] {
			listed[key] = true
			refs = append(refs, key)
		}
	}
	for i := range items {
		switch w := &items[i]; {
		case w.Rejected != nil:
			add(&variants, w.Rejected.Ref, w.Rejected.SHA256[:])
			add(&payloads, w.Rejected.Ref, w.Rejected.SHA256[:])
		case w.Alert != nil:
			for _, digest := range w.Alert.Digests {
				add(&variants, keyOfAlert(w.Alert), digest)
			}
		}
	}
	if r.keys, err = r.api.Inbox.Several(r.ctx(), refs, variants); err != nil {
		return err
	}
	for i := range items {
		if a := items[i].Alert; a != nil && len(a.Digests) > 0 && r.keys[keyOfAlert(a)] != nil {
			add(&payloads, keyOfAlert(a), atIssue(a, r.keys[keyOfAlert(a)]))
			if a.Kind != dedup.KindDocument {
				add(&payloads, keyOfAlert(a), a.Original)
			}
		}
	}
	if r.descriptions, err = r.describe(payloads); err != nil {
		return err
	}
	return r.loadOriginals(items)
}

// loadOriginals reads the documents that the held ones would change, as far as the loaded descriptions name them.
func (r *subjectReader) loadOriginals(items []queue.Item) error {
	wanted := map[string][]uuid.UUID{}
	for i := range items {
		a := items[i].Alert
		if a == nil || a.Kind != dedup.KindDocument || !a.Undecided() || len(a.Digests) == 0 {
			continue
		}
		key := keyOfAlert(a)
		p := r.descriptions[dedup.Asked{Ref: key, SHA256: [32]byte(atIssue(a, r.keys[key]))}]
		if p == nil {
			continue
		}
		for _, m := range p.Loaded() {
			if id, known := a.HeldOriginal(m.Index); known {
				wanted[a.Partner] = append(wanted[a.Partner], id)
			}
		}
	}
	r.originals = map[uuid.UUID]*documents.Stored{}
	for partner, ids := range wanted {
		list, err := r.api.Documents.GetParts(r.ctx(), partner, ids, documents.Columns)
		if err != nil {
			return err
		}
		for i := range list {
			r.originals[list[i].ID] = &list[i]
		}
	}
	return nil
}

// originalOf returns a partner's document, or nil if it is not stored.
func (r *subjectReader) originalOf(partner string, id uuid.UUID) (*documents.Stored, error) {
	if d := r.originals[id]; d != nil {
		return d, nil
	}
	list, err := r.api.Documents.GetParts(r.ctx(), partner, []uuid.UUID{id}, documents.Columns)
	if err != nil || len(list) == 0 {
		return nil, err
	}
	return &list[0], nil
}

// messagesIn returns the messages of a loaded payload, or none if it has no description or is unreadable.
func (r *subjectReader) messagesIn(k *dedup.Key, digest [32]byte) (docs []documentBrief, err error) {
	p := r.descriptions[dedup.Asked{Ref: k.Ref, SHA256: digest}]
	if p == nil || !p.Readable { // a sum of some of the documents would mislead
		return nil, nil
	}
	if cached, found := r.api.briefs.Get(p.Payload); found {
		return slices.Clone(cached), nil
	}
	if p.Loaded() == nil {
		if r.messagesRead >= messagesPerRequest {
			return nil, nil
		}
		r.messagesRead += p.Messages
	}
	size := 0
	err = p.Each(r.ctx(), r.api.Gateway.Pool, func(m *held.Message) error {
		d := documentBrief{number: cmp.Or(m.Numbers...), unmapped: true}
		if m.Document != nil {
			d = briefOf(m.Document)
		}
		d.index, d.amount = m.Index, m.Owed
		docs = append(docs, d)
		size += briefSize + len(d.number) + len(d.supplier)
		return nil
	})
	if err == nil && p.Loaded() == nil {
		r.api.briefs.Put(p.Payload, slices.Clone(docs), size, briefCacheBytes)
	}
	return docs, err
}

// describedIn is messagesIn without the messages that could not be mapped.
func (r *subjectReader) describedIn(k *dedup.Key, digest [32]byte) ([]documentBrief, error) {
	docs, err := r.messagesIn(k, digest)
	return slices.DeleteFunc(docs, func(d documentBrief) bool { return d.unmapped }), err
}
