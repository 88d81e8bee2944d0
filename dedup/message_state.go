package dedup

import (
	"context"
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
)

// messagesInRow is the most message records that a variant's row holds. A larger variant stores them in message_state,
// in chunks of this size.
const messagesInRow = 10_000

// countRecord is the length of the messages column of such a variant, which then holds the big-endian count. It is not
// a multiple of the record length.
const countRecord = 4

// inRow encodes the messages column of v.
func (v *Variant) inRow() []byte {
	n := len(v.Messages)
	if v.Messages == nil {
		n = v.external
	}
	if n <= messagesInRow {
		return PackMessages(v.Messages)
	}
	return binary.BigEndian.AppendUint32(nil, uint32(n))
}

// fromRow decodes the messages column.
func (v *Variant) fromRow(b []byte) (err error) {
	if len(b) == countRecord {
		v.external = int(binary.BigEndian.Uint32(b))
		return nil
	}
	v.Messages, err = UnpackMessages(b)
	return err
}

// QueueMessages queues a query that reads the message_state records of any variants that were loaded without them. It
// reports whether there are any such variants. The Messages field of these variants is not valid until the batch has
// run.
func QueueMessages(b *pgx.Batch, keys map[Ref]*Key) (queued bool) {
	for _, k := range keys {
		for _, v := range k.Variants {
			if v.external == 0 || v.Messages != nil {
				continue
			}
			queued = true
			b.Queue(`
				select records from message_state
				where partner_id = $1 and message_id = $2 and payload_sha256 = $3
				order by seq`, k.Partner, k.ID, v.SHA256[:],
			).Query(func(rows pgx.Rows) error {
				ms := make([]MessageState, 0, v.external)
				var records []byte
				_, err := pgx.ForEachRow(rows, []any{&records}, func() error {
					piece, err := UnpackMessages(records)
					ms = append(ms, piece...)
					return err
				})
				if err == nil && len(ms) != v.external {
					err = fmt.Errorf("key %s for partner %s has %d message records; expected %d", k.ID, k.Partner, len(ms), v.external)
				}
				v.Messages = ms
				return err
			})
		}
	}
	return queued
}

// WriteMessages writes the message_state records of new and changed variants, one chunk at a time. The keys must be
// locked or claimed in tx.
func WriteMessages(ctx context.Context, tx Execer, keys map[Ref]*Key) error {
	for _, k := range keys {
		for _, v := range k.Variants {
			if !v.unwritten || len(v.Messages) <= messagesInRow {
				continue
			}
			seq := 0
			for piece := range slices.Chunk(v.Messages, messagesInRow) {
				_, err := tx.Exec(ctx, `
					insert into message_state (partner_id, message_id, payload_sha256, seq, records) values ($1, $2, $3, $4, $5)
					on conflict (partner_id, message_id, payload_sha256, seq) do update set records = excluded.records
					where message_state.records <> excluded.records`, k.Partner, k.ID, v.SHA256[:], seq, PackMessages(piece))
				if err != nil {
					return fmt.Errorf("save the message states for key %s: %w", k.ID, err)
				}
				seq++
			}
			v.unwritten, v.external = false, len(v.Messages)
		}
	}
	return nil
}

// Execer is the part of a transaction that WriteMessages uses.
type Execer interface {
	Exec(ctx context.Context, sql string, args ...any) (pgconn.CommandTag, error)
}
