package held

import (
	"context"
	"encoding/json"
	"fmt"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/postgres/pgrows"
)

const (
	// payloadPosition is the position of the row that describes the payload itself.
	payloadPosition = -1
	// maxDetail is the size in bytes of the largest detail that is stored.
	maxDetail = 32 << 10
	// pageSize is the number of messages that are written or read at once.
	pageSize = 200
)

// Writer stores the description of one payload, which readers see only after Finish. Several writers may describe the
// same payload, also after one has failed.
type Writer struct {
	Pool    *pgxpool.Pool
	Payload Payload
	Stored  uuid.UUID // the ID of the stored payload

	// The rows that have not been written.
	positions             []int
	descriptions, details [][]byte
}

// Add describes a message. Its Document, if any, must be a whole one.
func (w *Writer) Add(ctx context.Context, m Message) error {
	detail, err := detailOf(m.Document)
	if err != nil {
		return err
	}
	if err := w.queue(m.Position, recordOf(m), detail); err != nil {
		return err
	}
	w.Payload.Messages++
	if len(w.positions) < pageSize {
		return nil
	}
	return w.flush(ctx)
}

// Finish completes the description.
func (w *Writer) Finish(ctx context.Context) error {
	if err := w.queue(payloadPosition, w.Payload, nil); err != nil {
		return err
	}
	return w.flush(ctx)
}

func (w *Writer) queue(position int, description any, detail []byte) error {
	text, err := json.Marshal(description)
	if err != nil {
		return fmt.Errorf("encode the description of message %d: %w", position, err)
	}
	w.positions = append(w.positions, position)
	w.descriptions = append(w.descriptions, text)
	w.details = append(w.details, detail)
	return nil
}

func (w *Writer) flush(ctx context.Context) error {
	p := &w.Payload
	_, err := w.Pool.Exec(ctx, `
		insert into held_message (partner_id, message_id, payload_sha256, reader, revision, payload_id, position, description, detail)
		select $1, $2, $3, $4, $5, $6, * from unnest($7::integer[], $8::bytea[], $9::bytea[]) on conflict do nothing`,
		p.Partner, p.ID, p.SHA256[:], p.Reader, p.Revision, w.Stored, w.positions, w.descriptions, w.details)
	w.positions, w.descriptions, w.details = nil, nil, nil
	if err != nil {
		return fmt.Errorf("store the description of %s: %w", w.Payload.ID, err)
	}
	return nil
}

// detailOf returns the part of an invoice's detail that identity.Summarise reads. If that is too large, it keeps only
// the parties, or nothing.
func detailOf(d *model.Document) ([]byte, error) {
	if d == nil || !msgtype.ClassOf(d.Class).Payable {
		return nil, nil
	}
	all := &d.Detail
	for _, part := range []model.Detail{
		{Parties: all.Parties, References: all.References, Dates: all.Dates, Transport: all.Transport},
		{Parties: all.Parties},
	} {
		text, err := json.Marshal(part)
		if err != nil {
			return nil, fmt.Errorf("encode the detail of invoice %s: %w", d.Number, err)
		}
		if len(text) <= maxDetail {
			return text, nil
		}
	}
	return nil, nil
}

// isObsolete is the condition that the payload or key of description h has been purged, or that this program has replaced it.
// It spares a description that another build may still be writing. $1 is payloadPosition, and $2 is ThisReader.
const isObsolete = `
	not exists (select from payload p where p.partner_id = h.partner_id and p.payload_id = h.payload_id offset 0)
	or not exists (select from inbox i where i.partner_id = h.partner_id and i.message_id = h.message_id offset 0)
	or exists (` + finished + ` and l.reader = $2 and l.revision > h.revision offset 0)
	or h.reader <> $2 and exists (` + finished + ` and l.reader = $2 and l.revision = h.revision offset 0)
		and exists (` + finished + ` and l.reader = h.reader and l.revision = h.revision offset 0)`

const finished = `select from held_message l where l.partner_id = h.partner_id and l.message_id = h.message_id
	and l.payload_sha256 = h.payload_sha256 and l.position = $1`

// WithObsolete returns the partners for which Forget has work.
func WithObsolete(ctx context.Context, q pgrows.Querier) ([]string, error) {
	list, err := pgrows.All(ctx, q, pgx.RowTo[string], `select distinct partner_id from held_message h where `+isObsolete,
		payloadPosition, ThisReader())
	if err != nil {
		return nil, fmt.Errorf("find the obsolete descriptions of held messages: %w", err)
	}
	return list, nil
}

// Forget deletes a partner's obsolete descriptions.
func Forget(ctx context.Context, pool *pgxpool.Pool, partner string) error {
	if _, err := pool.Exec(ctx, `delete from held_message h where partner_id = $3 and (`+isObsolete+`)`,
		payloadPosition, ThisReader(), partner); err != nil {
		return fmt.Errorf("purge the descriptions of the messages of partner %s: %w", partner, err)
	}
	return nil
}
