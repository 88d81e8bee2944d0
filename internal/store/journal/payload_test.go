package journal_test

import (
	"bytes"
	"errors"
	"testing"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/store/journal"
	"github.com/edigw/edigw/internal/testkit/pgtest"
)

func TestSpansAreReadAcrossChunks(t *testing.T) {
	t.Parallel()
	pool, id := pgtest.New(t), uuid.New()
	body := bytes.Repeat([]byte("0123456"), journal.ChunkSize/3)
	var b pgx.Batch
	journal.QueuePayload(&b, "acme", id, journal.Held, body)
	if err := pool.SendBatch(t.Context(), &b).Close(); err != nil {
		t.Fatal(err)
	}
	size := int64(len(body))
	var spans []journal.Span
	var want [][]byte
	for _, r := range [][2]int64{{3, 20}, {journal.ChunkSize - 5, journal.ChunkSize + 5}, {journal.ChunkSize, journal.ChunkSize + 1}, {0, size}} {
		spans = append(spans, journal.Span{Partner: "acme", Payload: id, Offset: r[0], Length: r[1] - r[0]})
		want = append(want, body[r[0]:r[1]])
	}
	spans = append(spans, journal.Span{Partner: "bolt", Payload: id, Length: 5}, journal.Span{Partner: "acme", Payload: id, Offset: size - 1, Length: 2})
	want = append(want, nil, nil)
	got, err := journal.Reader{Pool: pool}.Spans(t.Context(), spans)
	if err != nil || len(got) != len(want) {
		t.Fatal(len(got), err)
	}
	for i := range want {
		if !bytes.Equal(got[i], want[i]) {
			t.Errorf("%+v: got %d bytes that start with %.20q", spans[i], len(got[i]), got[i])
		}
		s := spans[i]
		alone, err := journal.ReadPayload(t.Context(), pool, s.Partner, s.Payload, journal.Held, s.Offset, s.Length)
		if !bytes.Equal(alone, want[i]) || errors.Is(err, journal.ErrPurged) != (want[i] == nil) {
			t.Errorf("%+v: ReadPayload returned %d bytes and error %v", s, len(alone), err)
		}
	}
}
