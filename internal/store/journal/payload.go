package journal

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgtype"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/postgres/pgbulk"
)

// ChunkSize is the size of a stored chunk of a payload, in bytes.
const ChunkSize = 1 << 20

// Execer is the transaction that WritePayload writes to.
type Execer interface {
	Exec(ctx context.Context, sql string, args ...any) (pgconn.CommandTag, error)
}

const insertChunk = `insert into payload (partner_id, payload_id, seq, purge_month, body) values ($1, $2, $3, $4, $5)`

// QueuePayload inserts a payload from memory, one statement per chunk.
func QueuePayload(b *pgx.Batch, partner string, payload uuid.UUID, month time.Time, body []byte) {
	for seq := 0; seq == 0 || len(body) > 0; seq++ {
		n := min(len(body), ChunkSize)
		b.Queue(insertChunk, partner, payload, seq, month, body[:n])
		body = body[n:]
	}
}

// Chunk is one stored row of a payload, of at most ChunkSize bytes.
type Chunk struct {
	Partner string
	ID      uuid.UUID
	Seq     int32
	Month   time.Time
	Body    []byte
}

// QueueChunks inserts chunks of any number of payloads in one statement.
func QueueChunks(b *pgx.Batch, chunks []Chunk) {
	if len(chunks) == 0 {
		return
	}
	var partner, id, seq, month, body pgbulk.Column
	for _, c := range chunks {
		partner.Text(c.Partner)
		id.UUID(c.ID)
		seq.Int4(c.Seq)
		month.Date(c.Month)
		body.Bytes(c.Body)
	}
	pgbulk.Queue(b, `
		insert into payload (partner_id, payload_id, seq, purge_month, body)
		select unnest($1::text[]), unnest($2::uuid[]), unnest($3::int4[]), unnest($4::date[]), unnest($5::bytea[])`,
		&partner, &id, &seq, &month, &body)
}

// WritePayload inserts length bytes of p, starting at offset, with one chunk in memory at a time.
func WritePayload(ctx context.Context, tx Execer, partner string, payload uuid.UUID, month time.Time, p *edi.Payload, offset, length int64) error {
	buf := make([]byte, min(length, ChunkSize))
	for seq, off := 0, offset; off < offset+length; seq++ {
		n := min(int64(ChunkSize), offset+length-off)
		if _, err := io.ReadFull(p.Reader(off, n), buf[:n]); err != nil {
			return fmt.Errorf("read spool: %w", err)
		}
		if _, err := tx.Exec(ctx, insertChunk, partner, payload, seq, month, buf[:n]); err != nil {
			return fmt.Errorf("store payload: %w", err)
		}
		off += n
	}
	return nil
}

// QueueRelease moves a payload and its evidence from the held partition to a monthly partition, and updates the
// journal rows of the deliveries that refer to the payload. Moving a chunk costs as much as writing it.
func QueueRelease(b *pgx.Batch, partner string, payload uuid.UUID, to time.Time, deliveries []uuid.UUID) {
	b.Queue(`update payload set purge_month = $4 where partner_id = $1 and payload_id = $2 and purge_month = $3`, partner, payload, Held, to)
	b.Queue(`update evidence set purge_month = $4 where partner_id = $1 and payload_id = $2 and purge_month = $3`, partner, payload, Held, to)
	b.Queue(`
		update delivery set payload_month = $4
		where partner_id = $1 and delivery_id = any($5) and payload_id = $2 and payload_month = $3`, partner, payload, Held, to, deliveries)
}

// ErrPurged means that the payload or acknowledgement has been purged.
var ErrPurged = errors.New("no longer kept: its retention period has expired")

// Rower is a pool, connection or transaction that can run a query.
type Rower interface {
	Query(ctx context.Context, sql string, args ...any) (pgx.Rows, error)
}

// ReadPayload returns length bytes of a stored payload, starting at offset. It looks in the partition of the given
// month first and then in the others, because a change of retention or a legal hold can move rows. It returns
// ErrPurged if the payload no longer exists.
func ReadPayload(ctx context.Context, q Rower, partner string, payload uuid.UUID, month time.Time, offset, length int64) ([]byte, error) {
	body, err := readPayload(ctx, q, partner, payload, month, offset, length)
	if !errors.Is(err, ErrPurged) {
		return body, err
	}
	now, err := monthOf(ctx, q, partner, payload)
	if err != nil {
		return nil, err
	}
	return readPayload(ctx, q, partner, payload, now, offset, length)
}

// Span is a range of a stored payload.
type Span struct {
	Partner        string
	Payload        uuid.UUID
	Offset, Length int64
}

// Spans reads ranges of stored payloads in one statement. An element is nil if its payload has been purged. The caller
// limits the total length.
func (r Reader) Spans(ctx context.Context, spans []Span) ([][]byte, error) {
	var partners []string
	var ids []uuid.UUID
	var starts, ends []int64
	for _, s := range spans {
		partners, ids = append(partners, s.Partner), append(ids, s.Payload)
		starts, ends = append(starts, s.Offset), append(ends, s.Offset+s.Length)
	}
	rows, err := r.Pool.Query(ctx, `
		select (
			select string_agg(substring(substring(body for least(k.stop - seq * $5::int8, $5)::int4)
				from greatest(k.start - seq * $5, 0)::int4 + 1), ''::bytea order by seq)
			from payload
			where partner_id = k.partner and payload_id = k.id and seq between k.start / $5 and (k.stop - 1) / $5)
		from unnest($1::text[], $2::uuid[], $3::int8[], $4::int8[]) with ordinality as k (partner, id, start, stop, n)
		order by k.n`, partners, ids, starts, ends, int64(ChunkSize))
	if err != nil {
		return nil, fmt.Errorf("read payloads: %w", err)
	}
	bodies, err := pgx.CollectRows(rows, pgx.RowTo[[]byte])
	if err != nil {
		return nil, fmt.Errorf("read payloads: %w", err)
	}
	for i, body := range bodies {
		if int64(len(body)) != spans[i].Length {
			bodies[i] = nil
		}
	}
	return bodies, nil
}

// monthOf searches all partitions for a payload. It returns ErrPurged if there is none.
func monthOf(ctx context.Context, q Rower, partner string, payload uuid.UUID) (time.Time, error) {
	rows, err := q.Query(ctx, `select purge_month from payload where partner_id = $1 and payload_id = $2 and seq = 0`, partner, payload)
	if err != nil {
		return time.Time{}, fmt.Errorf("look for a payload: %w", err)
	}
	found, err := pgx.CollectRows(rows, pgx.RowTo[time.Time])
	if err != nil {
		return time.Time{}, fmt.Errorf("look for a payload: %w", err)
	}
	if len(found) == 0 {
		return time.Time{}, ErrPurged
	}
	return found[0], nil
}

func readPayload(ctx context.Context, q Rower, partner string, payload uuid.UUID, month time.Time, offset, length int64) ([]byte, error) {
	first, last := offset/ChunkSize, (offset+max(length, 1)-1)/ChunkSize
	rows, err := q.Query(ctx, `
		select substring(substring(body for least($7::int8 - seq * $8::int8, $8)::int4) from greatest($6::int8 - seq * $8, 0)::int4 + 1)
		from payload
		where partner_id = $1 and payload_id = $2 and purge_month = $3 and seq between $4 and $5
		order by seq`, partner, payload, month, first, last, offset, offset+length, int64(ChunkSize))
	if err != nil {
		return nil, fmt.Errorf("read payload: %w", err)
	}
	body := make([]byte, 0, length)
	n := 0
	var part pgtype.DriverBytes
	_, err = pgx.ForEachRow(rows, []any{&part}, func() error {
		n++
		body = append(body, part...)
		return nil
	})
	if err != nil {
		return nil, fmt.Errorf("read payload: %w", err)
	}
	if n == 0 || int64(len(body)) < length {
		return nil, ErrPurged
	}
	return body, nil
}

// PayloadReader streams length bytes of a stored payload, starting at offset. It reads each chunk in a separate
// statement, so that memory use and statement duration do not grow with the payload. Read returns ErrPurged if a chunk
// is missing.
func PayloadReader(ctx context.Context, q Rower, partner string, payload uuid.UUID, month time.Time, offset, length int64) io.Reader {
	return &chunkReader{ctx: ctx, q: q, partner: partner, payload: payload, month: month, at: offset, left: length}
}

type chunkReader struct {
	ctx     context.Context // bounds the reads
	q       Rower
	partner string
	payload uuid.UUID
	month   time.Time
	at      int64 // offset of the next read
	left    int64
	chunk   []byte // fetched but not yet returned
}

func (r *chunkReader) Read(b []byte) (int, error) {
	if len(r.chunk) == 0 {
		if r.left <= 0 {
			return 0, io.EOF
		}
		n := min(r.left, ChunkSize-r.at%ChunkSize)
		body, err := ReadPayload(r.ctx, r.q, r.partner, r.payload, r.month, r.at, n)
		if err != nil {
			return 0, err
		}
		r.chunk, r.at, r.left = body, r.at+n, r.left-n
	}
	n := copy(b, r.chunk)
	r.chunk = r.chunk[n:]
	return n, nil
}

func createdConcurrently(err error) bool {
	var pg *pgconn.PgError
	// 42P07 (duplicate_table), 23505 on pg_class or pg_type, and 42P17 (overlap) mean that another process created the
	// partition. 23514 means that the default partition has rows of that month.
	return errors.As(err, &pg) && (pg.Code == "42P07" || pg.Code == "23505" || pg.Code == "42P17" || pg.Code == "23514")
}
