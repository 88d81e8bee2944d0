//go:build integration

package segments_test

import (
	"context"
	"testing"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/format/segments"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/internal/testkit/pgtest"
)

// PostgreSQL parses the encoded lines, so the round trip needs a database.
func TestStoredShipmentsKeepTheirQuantities(t *testing.T) {
	t.Parallel()
	config, err := pgxpool.ParseConfig(pgtest.URL(t))
	if err != nil {
		t.Fatal(err)
	}
	config.AfterConnect = func(_ context.Context, conn *pgx.Conn) error { return documents.Register(conn) }
	pool, err := pgxpool.NewWithConfig(t.Context(), config)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(pool.Close)
	store := documents.Store{Pool: pool}

	segments.CheckRandomShipments(t, 4, func(t *testing.T, d *model.Document) *model.Document {
		d.ID = uuid.Must(uuid.NewV7())
		var b pgx.Batch
		if err := documents.QueueInParts(&b, []documents.Row{{Partner: "acme", Document: d, State: documents.StateLive, Revision: 1}}, func() error { return nil }); err != nil {
			t.Fatal(err)
		}
		if err := pool.SendBatch(t.Context(), &b).Close(); err != nil {
			t.Fatal(err)
		}
		stored, err := store.Get(t.Context(), "acme", d.ID)
		if err != nil {
			t.Fatal(err)
		}
		return &stored.Document
	})
}
