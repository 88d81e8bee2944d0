package outbound

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/store/journal"
)

// Content returns the bytes of m that are sent. It reads one chunk at a time. Reading fails with journal.ErrPurged if
// the content has been purged.
func (s *Store) Content(ctx context.Context, m *Message) io.Reader { return contentOf(ctx, s.Pool, m) }

func contentOf(ctx context.Context, q querier, m *Message) io.Reader {
	r := &chunkReader{ctx: ctx, q: q, partner: m.Partner, content: m.content, left: m.Size}
	if b := m.detail.Batch; b != nil { // it may have grown since m was read
		return io.MultiReader(io.LimitReader(r, m.Size-int64(len(b.Trailer))), bytes.NewReader(b.Trailer))
	}
	return r
}

type chunkReader struct {
	ctx     context.Context // bounds the reads
	q       querier
	partner string
	content *uuid.UUID
	seq     int
	left    int64 // bytes not yet fetched
	chunk   []byte
}

func (r *chunkReader) Read(b []byte) (int, error) {
	for len(r.chunk) == 0 {
		if r.left <= 0 {
			return 0, io.EOF
		}
		err := r.q.QueryRow(r.ctx, `select body from outbound_chunk where partner_id = $1 and content_id = $2 and seq = $3`,
			r.partner, r.content, r.seq).Scan(&r.chunk)
		if errors.Is(err, pgx.ErrNoRows) {
			return 0, journal.ErrPurged
		}
		if err != nil {
			return 0, fmt.Errorf("read outbound content: %w", err)
		}
		r.seq, r.left = r.seq+1, r.left-int64(len(r.chunk))
	}
	n := copy(b, r.chunk)
	r.chunk = r.chunk[n:]
	return n, nil
}

// writeContent stores r as the new content of m. The last chunk is queued in b, so that a small message needs no round
// trip of its own.
func (s *Store) writeContent(ctx context.Context, tx querier, b *pgx.Batch, m *Message, r io.Reader) error {
	const insert = `insert into outbound_chunk (partner_id, content_id, seq, body) values ($1, $2, $3, $4)`
	id, hash := s.NewID(), sha256.New()
	var chunk bytes.Buffer
	m.content, m.Size = &id, 0
	for seq := 0; ; seq++ {
		chunk.Reset()
		n, err := chunk.ReadFrom(io.LimitReader(r, journal.ChunkSize))
		if err != nil {
			return fmt.Errorf("read the submission: %w", err)
		}
		hash.Write(chunk.Bytes())
		if m.Size += n; n < journal.ChunkSize {
			if n > 0 {
				b.Queue(insert, m.Partner, id, seq, chunk.Bytes())
			}
			m.SHA256 = hex.EncodeToString(hash.Sum(nil))
			return nil
		}
		if _, err := tx.Exec(ctx, insert, m.Partner, id, seq, chunk.Bytes()); err != nil {
			return fmt.Errorf("store outbound content: %w", err)
		}
	}
}
