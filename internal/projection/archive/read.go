package archive

import (
	"cmp"
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/outbound"
	"github.com/edigw/edigw/internal/store/journal"
)

// original returns the archived copy of a payload or outbound message. The error is journal.ErrPurged if there is none.
func (a *Archive) original(ctx context.Context, partner string, id uuid.UUID) (*pack, *record, error) {
	if p, ok := ctx.Value(openPackKey{}).(*pack); ok && p.record(id) != nil {
		return p, p.record(id), nil
	}
	packs, err := a.containing(ctx, partner, []uuid.UUID{id})
	if err != nil {
		return nil, nil, err
	}
	for _, e := range packs {
		p, failure := a.cached(ctx, e)
		if failure != nil {
			err = failure
		} else if r := p.record(id); r != nil {
			return p, r, nil
		}
	}
	return nil, nil, cmp.Or(err, journal.ErrPurged)
}

// Payload is like journal.ReadPayload, but reads a purged payload from the archive.
func (a *Archive) Payload(ctx context.Context, partner string, id uuid.UUID, month time.Time, offset, length int64) ([]byte, error) {
	body, err := journal.ReadPayload(ctx, a.Pool, partner, id, month, offset, length)
	if !errors.Is(err, journal.ErrPurged) {
		return body, err
	}
	r, err := a.Original(ctx, partner, id, offset, length)
	if err != nil {
		return nil, err
	}
	body = make([]byte, length)
	if _, err := io.ReadFull(r, body); err != nil {
		return nil, fmt.Errorf("read payload %s from the archive: %w", id, err)
	}
	return body, nil
}

// Original streams a range of an archived payload or outbound message. The error is journal.ErrPurged if the archive
// does not have it.
func (a *Archive) Original(ctx context.Context, partner string, id uuid.UUID, offset, length int64) (io.Reader, error) {
	p, r, err := a.original(ctx, partner, id)
	if err != nil {
		return nil, err
	}
	var parts []io.Reader
	var start int64 // of the file in the payload
	for _, role := range []string{roleOriginal, roleDecoded} {
		f := r.find(role, uuid.Nil)
		if f == nil {
			continue
		}
		if from, to := max(offset-start, 0), min(offset+length-start, f.Bytes); from < to {
			part, err := p.openRange(f, from, to-from)
			if err != nil {
				return nil, err
			}
			parts = append(parts, part)
		}
		start += f.Bytes
	}
	if offset < 0 || offset+length > start {
		return nil, fmt.Errorf("archived original %s has %d bytes, but %d are wanted from offset %d", id, start, length, offset)
	}
	return io.MultiReader(parts...), nil
}

// Evidence is like journal.ReadEvidence, but reads the evidence of a purged payload from the archive.
func (a *Archive) Evidence(ctx context.Context, partner string, id uuid.UUID, month time.Time) ([]journal.ExhibitReader, error) {
	// The purge drops a month's payloads before its evidence, which refers to ranges of them.
	sizes, err := a.journal().PayloadSizes(ctx, partner, []uuid.UUID{id})
	if err != nil {
		return nil, err
	}
	if len(sizes) > 0 {
		return journal.ReadEvidence(ctx, a.Pool, partner, id, month)
	}
	p, r, err := a.original(ctx, partner, id)
	if errors.Is(err, journal.ErrPurged) {
		return journal.ReadEvidence(ctx, a.Pool, partner, id, month)
	}
	if err != nil {
		return nil, err
	}
	var list []journal.ExhibitReader
	for _, f := range r.Files {
		if f.Role == roleEvidence {
			content, err := p.open(f)
			if err != nil {
				return nil, err
			}
			list = append(list, journal.ExhibitReader{Name: f.Name, MediaType: f.MediaType, Reader: content})
		}
	}
	return list, nil
}

// SentEntries returns the history entries of m whose evidence is archived. The error is journal.ErrPurged if the message
// is not in the archive.
func (a *Archive) SentEntries(ctx context.Context, m *outbound.Message) (entries []uuid.UUID, err error) {
	_, r, err := a.original(ctx, m.Partner, m.ID)
	if err != nil {
		return nil, err
	}
	for _, f := range r.Files {
		if f.Role == roleEvidence {
			entries = append(entries, f.Of)
		}
	}
	return entries, nil
}

// SentEvidence returns the archived evidence of a history entry. The error is journal.ErrPurged if the message is not
// in the archive, and outbound.ErrNotFound if the entry has no evidence.
func (a *Archive) SentEvidence(ctx context.Context, m *outbound.Message, entry uuid.UUID) ([]byte, error) {
	p, r, err := a.original(ctx, m.Partner, m.ID)
	if err != nil {
		return nil, err
	}
	f := r.find(roleEvidence, entry)
	if f == nil {
		return nil, outbound.ErrNotFound
	}
	return p.readAll(f)
}

// eachWithKey calls each with the records of the packs that may contain a message or acknowledgement.
func (a *Archive) eachWithKey(ctx context.Context, partner, id string, each func(*pack, *record) error) error {
	packs, err := a.withKey(ctx, partner, id)
	if err != nil {
		return err
	}
	for _, e := range packs {
		p, err := a.cached(ctx, e)
		if err != nil {
			return err
		}
		items := setOf(e.Items)
		for _, r := range p.records {
			if items[r.ID] {
				if err := each(p, r); err != nil {
					return err
				}
			}
		}
	}
	return nil
}

// Acknowledgements is like journal.ReadAcknowledgements, but reads purged acknowledgements from the archive.
func (a *Archive) Acknowledgements(ctx context.Context, refs []journal.AckRef) (map[uuid.UUID]*journal.Acknowledgement, error) {
	acks, err := journal.ReadAcknowledgements(ctx, a.Pool, refs)
	if err != nil {
		return nil, err
	}
	for _, ref := range refs {
		if acks[ref.ID] != nil {
			continue
		}
		if err := a.eachWithKey(ctx, ref.Partner, ref.ID.String(), func(p *pack, r *record) error {
			ack, err := p.acknowledgement(r, ref.ID)
			if ack != nil {
				ack.Month = ref.Month
				acks[ack.ID] = ack
			}
			return err
		}); err != nil {
			return acks, err
		}
	}
	return acks, nil
}

// Key rebuilds a deduplication key from the archive, with the variants as they were when they were archived. It
// returns nil if the archive has none. The key serves only to find originals.
func (a *Archive) Key(ctx context.Context, ref dedup.Ref) (k *dedup.Key, err error) {
	err = a.eachWithKey(ctx, ref.Partner, ref.ID, func(_ *pack, r *record) error {
		for _, m := range r.Messages {
			if m.ID != ref.ID || m.SHA256 == "" {
				continue
			}
			month := journal.Month(r.At, 0)
			v := &dedup.Variant{State: dedup.State(m.State), Epoch: m.Epoch, Answer: m.Answer, Offset: m.Offset, Length: m.Length,
				Payload: dedup.Stored{ID: r.ID, Month: month}, Ack: dedup.Stored{ID: m.Ack, Month: month}}
			digest, err := hex.DecodeString(m.SHA256)
			if copy(v.SHA256[:], digest); err == nil {
				v.Messages, err = dedup.UnpackMessages(m.States)
			}
			if err != nil {
				return fmt.Errorf("read message %s from the archive: %w", ref.ID, err)
			}
			if k == nil {
				k = &dedup.Key{Ref: ref, Kind: dedup.Interchange, FirstAt: r.At, LastAt: r.At, PurgeOn: r.At}
				if m.Transport {
					k.Kind = dedup.Transport
				}
			}
			if k.Find(v.SHA256) == nil {
				k.Variants = append(k.Variants, v)
			}
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	return k, nil
}

// AcknowledgementsOf lists the archived acknowledgements of the deliveries that brought a message. They include the
// receipts, which the message's key does not refer to.
func (a *Archive) AcknowledgementsOf(ctx context.Context, ref dedup.Ref) (refs []journal.AckRef, err error) {
	err = a.eachWithKey(ctx, ref.Partner, ref.ID, func(_ *pack, r *record) error {
		if r.hasMessage([]string{ref.ID}) {
			for _, k := range r.Acknowledgements {
				refs = append(refs, journal.AckRef{Partner: r.Partner, ID: k.ID, Month: journal.Month(r.At, 0)})
			}
		}
		return nil
	})
	return refs, err
}
