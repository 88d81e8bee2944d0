package gateway_test

import (
	"context"
	"crypto/sha256"
	"fmt"
	"log/slog"
	"os"
	"strings"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/format/formats"
	"github.com/edigw/edigw/internal/format/readers"
	"github.com/edigw/edigw/internal/postgres/embeddedpg"
	"github.com/edigw/edigw/internal/store/journal"
	"github.com/edigw/edigw/migrations"
	"github.com/edigw/edigw/partners"
)

// A partner sends an invoice, repeats it, and then reuses its control reference for a different amount. The invoice is
// posted once, the repeat gets the stored receipt, and the changed invoice is held for review.
func Example() {
	ctx, log := context.Background(), slog.New(slog.DiscardHandler)
	pool, stop := startDatabase(ctx, log)
	defer stop()

	// A server takes its partners from a partners.Directory.
	const year = 365 * 24 * time.Hour
	acme := &partners.Partner{
		ID: "acme", Active: true, Types: []string{"INVOIC"},
		Policy:    partners.Policy{Acceptance: "interchange", OnDrift: "reject", Attempts: 5},
		Retention: partners.Retention{DedupWindow: year, Payloads: year, Acknowledgements: year, Deliveries: year},
	}
	duplicates := &journal.Batch{Pool: pool, Log: log, Also: gateway.LastDeliveries}
	duplicates.Start()
	defer duplicates.Stop()
	g := &gateway.Gateway{
		Pool: pool, Log: log, Formats: formats.All(nil), Handlers: readers.Handlers(),
		Numbers: &journal.Numbers{Pool: pool}, Later: duplicates,
		Senders:        func(edi.Party) []*partners.Partner { return []*partners.Partner{acme} },
		MaySpeakFor:    func(sender, owner *partners.Partner) bool { return sender == owner },
		IsOurs:         func(_ string, recipient edi.Party) bool { return recipient.ID == "BUYER" },
		ConfigRevision: func() int32 { return 1 },
		Now:            time.Now,
		NewID:          func() uuid.UUID { return uuid.Must(uuid.NewV7()) },
	}

	invoice := "UNB+UNOC:3+ACME+BUYER+" + time.Now().Format("060102:1504") + "+REF1'" +
		"UNH+1+INVOIC:D:96A:UN'BGM+380+INV-1+9'DTM+137:20261127:102'NAD+SU+ACME::92'NAD+BY+BUYER::92'CUX+2:EUR:4'" +
		"UNS+S'MOA+77:100.00'UNT+9+1'UNZ+1+REF1'"
	for _, text := range []string{invoice, invoice, strings.Replace(invoice, "100.00", "900.00", 1)} {
		// A transport authenticates the partner, builds a Delivery, and sends the rendered receipt as its response.
		receipt, err := g.Receive(ctx, &gateway.Delivery{
			Transport: "http", Partner: acme, Received: time.Now(),
			Payload: edi.Bytes([]byte(text)), SHA256: sha256.Sum256([]byte(text)),
			Render: func(r *gateway.Receipt) (gateway.Rendered, error) {
				return gateway.Rendered{Status: r.Answer.Told().HTTP, ContentType: "application/json", Body: r.Items[0].JSON}, nil
			},
		})
		panicOn(err)
		fmt.Printf("%s: status %d, %d posted\n", receipt.Verdict, receipt.Rendered.Status, receipt.Posted)
	}
	// Output:
	// first: status 201, 1 posted
	// duplicate: status 201, 0 posted
	// drift: status 422, 0 posted
}

// startDatabase runs PostgreSQL in a temporary directory and creates the schema.
func startDatabase(ctx context.Context, log *slog.Logger) (pool *pgxpool.Pool, stop func()) {
	dir, err := os.MkdirTemp("", "edigw-example")
	panicOn(err)
	panicOn(os.Chmod(dir, 0o755)) // under root, PostgreSQL runs as another user
	server, err := embeddedpg.Start(ctx, embeddedpg.Options{DataDir: dir, Unsafe: true})
	panicOn(err)
	pool, err = pgxpool.New(ctx, server.URL())
	panicOn(err)
	panicOn(migrations.Up(ctx, pool, log))
	return pool, func() {
		pool.Close()
		panicOn(server.Stop(ctx))
		panicOn(os.RemoveAll(dir))
	}
}

func panicOn(err error) {
	if err != nil {
		panic(err)
	}
}
