package documents_test

import (
	"slices"
	"testing"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/internal/testkit/pgtest"
)

func TestRegisteredConnectionRoundTripsUUIDs(t *testing.T) {
	t.Parallel()
	conn, err := pgtest.New(t).Acquire(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Release()
	if err := documents.Register(conn.Conn()); err != nil {
		t.Fatal(err)
	}
	id := uuid.MustParse("0190a5f2-7b1c-7000-8000-000000000001")
	var text string
	var same, null uuid.UUID
	var present, absent *uuid.UUID
	var list []uuid.UUID
	err = conn.QueryRow(t.Context(), `select $1::uuid::text, $1, $2::uuid, $1, $2, $3::uuid[]`, id, absent, []uuid.UUID{uuid.Nil, id}).
		Scan(&text, &same, &null, &present, &absent, &list)
	if err != nil {
		t.Fatal(err)
	}
	if text != id.String() || same != id || null != uuid.Nil || *present != id || absent != nil || !slices.Equal(list, []uuid.UUID{uuid.Nil, id}) {
		t.Errorf("got %s, %s, %s, %v, %v and %v", text, same, null, present, absent, list)
	}
}
