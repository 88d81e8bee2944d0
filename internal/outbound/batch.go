package outbound

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/store/outbox"
)

// Part is a submission that can share an interchange with others. Such an interchange is one message with several
// idempotency keys. It is complete after every submission, and its task is due at the end of send.batch.max_wait, so
// nothing has to close it.
type Part struct {
	Envelope        string // equal for submissions that may share an interchange
	Header, Trailer []byte // the first number in Trailer is the count of messages
	Original        []byte // the messages as submitted
	// Messages returns the messages, with references that continue after the given number of earlier ones.
	Messages func(earlier int) []byte
}

// batch is what a message needs to take further submissions. Its content only grows in front of the trailer.
type batch struct {
	Trailer []byte `json:"trailer"`
	Hash    []byte `json:"hash"`  // the state of SHA-256 before the trailer
	Chunk   int    `json:"chunk"` // the last chunk, which ends with the trailer
	Length  int    `json:"length"`
}

// batchChunkSize is the size from which a batch continues in a new chunk. Each submission rewrites the last one.
const batchChunkSize = 16 << 10

// collect adds the submission m, whose documents have been recorded, to the interchange that is collecting, or starts a
// new one. It returns the message as the submission's key shows it.
func (s *Store) collect(ctx context.Context, tx querier, b *pgx.Batch, in *Prepared, m *Message) (*Message, error) {
	envelope := hashOf(m.Partner, in.Part.Envelope)
	into, err := s.extendBatch(ctx, tx, b, in, m, envelope)
	if into == nil && err == nil {
		into, err = m, s.startBatch(ctx, tx, b, in, m)
	}
	if err != nil {
		return nil, err
	}
	b.Queue(`
		update outbound_document set outbound_id = $3, seq = seq + $4, message_reference = (seq + $4 + 1)::text,
			header = header || jsonb_build_object('`+submissionKeyField+`', $5::text)
		where partner_id = $1 and outbound_id = $2`, m.Partner, m.ID, into.ID, into.DocumentCount-in.DocumentCount, m.Key)
	b.Queue(`
		insert into outbound_submission (partner_id, idempotency_key, outbound_id, submitted_sha256, content_sha256, envelope)
		values ($1, $2, $3, $4, $5, $6)`, m.Partner, m.storedKey, into.ID, m.submittedSHA256, m.contentSHA256, envelope)
	into.Key, into.submittedSHA256 = m.Key, m.submittedSHA256
	return into, nil
}

// startBatch stores m as an interchange that waits for further submissions.
func (s *Store) startBatch(ctx context.Context, tx querier, b *pgx.Batch, in *Prepared, m *Message) error {
	part := in.Part
	messages := part.Messages(0)
	m.moveTrailer(int64(len(part.Header)), int64(len(messages)-len(part.Original)))
	if err := s.assignNumbers(ctx, tx, in.Partner, m); err != nil {
		return err
	}
	var text bytes.Buffer
	if _, err := text.ReadFrom(m.fillSlots(bytes.NewReader(slices.Concat(part.Header, messages, part.Trailer)))); err != nil {
		return err
	}
	// The numbers in the header and the trailer are the same, so each has grown by half.
	end := text.Len() - len(part.Trailer) - (text.Len()-len(part.Header)-len(messages)-len(part.Trailer))/2
	m.content, m.detail.Batch, m.Submissions = new(s.NewID()), &batch{}, 1
	if err := m.queueGrowth(b, text.Bytes()[:end], text.Bytes()[end:]); err != nil {
		return err
	}
	m.collectFor = in.Partner.Send.BatchWait
	if err := s.queueNumbered(b, in.Partner, m); err != nil {
		return err
	}
	s.queueInsert(b, m)
	return nil
}

// extendBatch appends the submission m to the latest interchange with its envelope. It returns nil if that has left, is
// full, or cannot take m without breaking the order of documents.
func (s *Store) extendBatch(ctx context.Context, tx querier, b *pgx.Batch, in *Prepared, m *Message, envelope int64) (*Message, error) {
	var id uuid.UUID
	err := tx.QueryRow(ctx, `
		select outbound_id from outbound_submission where envelope = $2 and partner_id || '' = $1
		order by outbound_id desc limit 1`, m.Partner, envelope).Scan(&id)
	if errors.Is(err, pgx.ErrNoRows) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("look up the interchange that is collecting: %w", err)
	}
	limit := in.Partner.Send.BatchDocuments
	into, err := s.change(ctx, tx, m.Partner, id, func(into *Message, grow *pgx.Batch) error {
		if into.Status != Queued || into.detail.Batch == nil {
			return errUnchanged
		}
		into.detail.Links = into.detail.Links.with(m.detail.Links)
		extended := into.DocumentCount+m.DocumentCount <= limit && into.detail.Links.size() <= maxLinks
		if extended {
			if extended, err = outbox.ExtendTask(ctx, tx, into.taskRef(), into.placement(in.Partner)); err != nil {
				return err
			}
		}
		if !extended {
			outbox.QueueStopCollecting(b, into.taskRef())
			return errUnchanged
		}
		earlier, size, old := into.DocumentCount, into.Size, into.detail.Batch.Trailer
		into.DocumentCount, into.Submissions = earlier+m.DocumentCount, into.Submissions+1
		trailer := strings.Replace(string(old), strconv.Itoa(earlier), strconv.Itoa(into.DocumentCount), 1)
		if err := into.queueGrowth(grow, in.Part.Messages(earlier), []byte(trailer)); err != nil {
			return err
		}
		into.moveTrailer(size-int64(len(old)), into.Size-size)
		if into.DocumentCount == limit {
			outbox.QueueStopCollecting(grow, into.taskRef())
		}
		announced := *into // tells the submitter which message has its documents
		announced.Key, announced.Number, announced.DocumentCount = m.Key, m.Number, m.DocumentCount
		return outbox.QueueEvents(grow, []outbox.Event{s.event(&announced, Queued)})
	})
	if errors.Is(err, errUnchanged) || errors.Is(err, ErrNotFound) {
		return nil, nil
	}
	return into, err
}

// moveTrailer shifts the slots from the given offset on.
func (m *Message) moveTrailer(from, by int64) {
	m.detail.Slots = slices.Clone(m.detail.Slots)
	for i := range m.detail.Slots {
		if slot := &m.detail.Slots[i]; slot.Offset >= from {
			slot.Offset += by
		}
	}
}

// queueGrowth queues the statements that replace the trailer of a batch with text and a new trailer.
func (m *Message) queueGrowth(b *pgx.Batch, text, trailer []byte) (err error) {
	state, hash := m.detail.Batch, sha256.New()
	if state.Hash == nil {
		m.Size = 0
	} else if err := hash.(encoding.BinaryUnmarshaler).UnmarshalBinary(state.Hash); err != nil {
		return fmt.Errorf("continue the digest of outbound message %s: %w", m.ID, err)
	}
	hash.Write(text)
	if state.Hash, err = hash.(encoding.BinaryMarshaler).MarshalBinary(); err != nil {
		return err
	}
	hash.Write(trailer)

	const replaceEnd = `
		insert into outbound_chunk as c (partner_id, content_id, seq, body) values ($1, $2, $3, $5)
		on conflict (partner_id, content_id, seq) do update set body = substring(c.body from 1 for $4) || excluded.body`
	if state.Length >= batchChunkSize {
		b.Queue(replaceEnd, m.Partner, m.content, state.Chunk, state.Length, []byte{})
		state.Chunk, state.Length = state.Chunk+1, 0
	}
	b.Queue(replaceEnd, m.Partner, m.content, state.Chunk, state.Length, slices.Concat(text, trailer))
	m.Size, m.SHA256 = m.Size+int64(len(text)+len(trailer)-len(state.Trailer)), hex.EncodeToString(hash.Sum(nil))
	state.Length, state.Trailer = state.Length+len(text), trailer
	return nil
}
