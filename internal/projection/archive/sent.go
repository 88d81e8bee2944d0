package archive

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/outbound"
)

func (a *Archive) outbound() *outbound.Store { return &outbound.Store{Pool: a.Pool} }

func idsOf(list []outbound.Finished) []uuid.UUID {
	ids := make([]uuid.UUID, len(list))
	for i, f := range list {
		ids[i] = f.ID
	}
	return ids
}

// eachSent is like eachReceived for outbound messages. It omits those that were cancelled.
func (a *Archive) eachSent(ctx context.Context, ids []uuid.UUID, each func([]*record) error) error {
	var list []*outbound.Message
	for _, id := range slices.SortedFunc(slices.Values(ids), compareIDs) {
		m, err := a.outbound().Get(ctx, id)
		if errors.Is(err, outbound.ErrNotFound) {
			continue
		}
		if err != nil {
			return err
		}
		if !m.Purged() && m.Status != outbound.Cancelled {
			list = append(list, m)
		}
	}
	return eachBatch(list, func(m *outbound.Message) (time.Time, int64) { return m.Created, m.Size }, func(batch []*outbound.Message) (err error) {
		records := make([]*record, len(batch))
		for i, m := range batch {
			if records[i], err = a.recordOfSent(ctx, m); err != nil {
				return err
			}
		}
		return each(records)
	})
}

func (a *Archive) recordOfSent(ctx context.Context, m *outbound.Message) (*record, error) {
	store := a.outbound()
	r := &record{Version: manifestVersion, ID: m.ID, Partner: m.Partner, Direction: sent, At: m.Created.UTC(),
		Transport: m.Channel, Status: string(m.Status), TransportMessageID: m.TransportMessageID()}
	r.add("original", file{Role: roleOriginal, Bytes: m.Size, content: func() (io.Reader, error) { return store.Content(ctx, m), nil }})
	for from := 0; ; {
		page, err := store.Documents(ctx, m, from, PackSize)
		if err != nil {
			return nil, err
		}
		for _, d := range page {
			r.Documents, from = append(r.Documents, documentOf(uuid.Nil, &d.Header)), d.Index+1
		}
		if len(page) < PackSize {
			break
		}
	}
	entries, err := store.WithEvidence(ctx, m)
	if err != nil {
		return nil, err
	}
	for i, id := range entries {
		r.add(fmt.Sprintf("evidence/%d.mime", i+1), file{Role: roleEvidence, Of: id, content: func() (io.Reader, error) {
			evidence, err := store.Evidence(ctx, m, id)
			return bytes.NewReader(evidence), err
		}})
	}
	exhibits, err := store.Exhibits(ctx, m)
	if err != nil {
		return nil, err
	}
	for _, x := range exhibits {
		r.add("evidence/"+x.FileName, file{Role: roleEvidence, Name: x.Name, content: func() (io.Reader, error) {
			body, err := store.ReadExhibit(ctx, m, x)
			return bytes.NewReader(body), err
		}})
	}
	history, err := store.History(ctx, m)
	if err != nil {
		return nil, err
	}
	text, err := json.Marshal(history)
	r.add("history.json", file{Role: roleHistory, content: inMemory(text)})
	return r, err
}

// isCurrent reports whether a record has the status and all evidence of its message, which may have been resent or
// answered since.
func (a *Archive) isCurrent(ctx context.Context, r *record) (bool, error) {
	m, err := a.outbound().Get(ctx, r.ID)
	if err != nil {
		return false, err
	}
	entries, err := a.outbound().WithEvidence(ctx, m)
	return r.Status == string(m.Status) && !slices.ContainsFunc(entries, func(id uuid.UUID) bool { return r.find(roleEvidence, id) == nil }), err
}
