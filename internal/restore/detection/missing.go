package detection

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/store/receiptlog"
)

// findMissing returns the messages in batch that the database does not have with the same content. hasOutcome is
// as in Recovery.
func findMissing(ctx context.Context, q dedup.Querier, batch []*receiptlog.Entry,
	hasOutcome func(*dedup.Variant, string) bool) (list []Message, err error) {
	wanted := map[dedup.Ref]bool{}
	for _, e := range batch {
		for _, i := range keysOf(e) {
			wanted[dedup.Ref{Partner: i.Partner, ID: i.MessageID}] = true
		}
	}
	found, err := dedup.Load(ctx, q, slices.SortedFunc(maps.Keys(wanted), dedup.Ref.Compare))
	if err != nil {
		return nil, err
	}
	for _, e := range batch {
		m := Message{At: cmp.Or(e.Arrived, e.At), Delivery: e.Delivery, MessageID: e.MessageID, SHA256: e.SHA256,
			Outcome: e.Outcome, entry: e}
		for _, i := range keysOf(e) {
			k := found[dedup.Ref{Partner: i.Partner, ID: i.MessageID}]
			var v *dedup.Variant
			if k != nil {
				v = k.Find(i.SHA256)
			}
			if v != nil && (hasOutcome == nil || hasOutcome(v, e.Outcome)) {
				continue
			}
			m.Replaced = m.Replaced || k != nil && v == nil && !k.Current().NoDigest
			m.Interchanges = append(m.Interchanges, i)
		}
		if len(m.Interchanges) > 0 {
			list = append(list, m)
		}
	}
	return list, nil
}

// keysOf returns the deduplication keys that identify a message. These are its interchange keys, which stay the same if
// it is resent under another transport ID, or else its transport key.
func keysOf(e *receiptlog.Entry) []receiptlog.Interchange {
	if len(e.Interchanges) > 0 {
		return e.Interchanges
	}
	return []receiptlog.Interchange{{Partner: e.Partner, MessageID: e.MessageID, SHA256: e.SHA256}}
}
