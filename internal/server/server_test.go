package server

import (
	"errors"
	"log/slog"
	"os"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/platform/usage"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/testkit/apicheck"
	"github.com/edigw/edigw/internal/testkit/pgtest"
	"github.com/edigw/edigw/internal/transport/client"
	"github.com/edigw/edigw/partners"
)

// startServer runs a gateway in this process, on its own database, until the test ends.
func startServer(t *testing.T) *Server {
	t.Helper()
	s, err := Start(t.Context(), testConfig(t))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := s.Stop(time.Minute); err != nil {
			t.Error(err)
		}
	})
	return s
}

func testConfig(t *testing.T) Config {
	apicheck.Watch(t)
	return Config{
		ListenConfig:       ListenConfig{Listen: "127.0.0.1:0", OpsListen: "127.0.0.1:0"},
		DatabaseConfig:     DatabaseConfig{DatabaseURL: pgtest.URL(t)},
		IntakeConfig:       IntakeConfig{MaxBody: 1 << 20, SpoolCap: 1 << 20, DiskLow: 1},
		WorkerConfig:       WorkerConfig{Workers: 1},
		SubscriptionConfig: SubscriptionConfig{EventWorkers: 1},
		ReceiptLogConfig:   ReceiptLogConfig{ReceiptLogDays: 1, ReceiptLogCap: 1 << 20},
		DataDir:            t.TempDir(),
		Log:                slog.New(slog.DiscardHandler),
	}
}

func TestServerDeduplicatesADelivery(t *testing.T) {
	t.Parallel()
	s := startServer(t)
	config, err := os.ReadFile("../cli/testdata/partners.yaml")
	if err != nil {
		t.Fatal(err)
	}
	invoice, err := os.ReadFile("../cli/testdata/invoice.edi")
	if err != nil {
		t.Fatal(err)
	}
	admin := accounts.Identity{Person: "test", Role: accounts.Admin}
	if _, err := s.Admin.Apply(t.Context(), admin, config, nil, partners.ByFile); err != nil {
		t.Fatal(err)
	}
	in, err := client.OpenIngress(t.Context(), client.IngressOptions{Partner: "acme", API: client.Endpoint{DataDir: s.config.DataDir}})
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range []client.Result{{Status: 201, Verdict: "first"}, {Status: 200, Verdict: "duplicate"}} {
		got := client.Result{File: "invoice.edi"}
		if _, err := in.Post(t.Context(), edi.Bytes(invoice), "", &got); err != nil || got.Status != want.Status || got.Verdict != want.Verdict {
			t.Errorf("got %d %s (%v), want %d %s", got.Status, got.Verdict, err, want.Status, want.Verdict)
		}
	}
	if err := in.Close(); err != nil {
		t.Error(err)
	}
}

func TestStopLeavesNoGoroutines(t *testing.T) {
	config := testConfig(t)
	before := goleak.IgnoreCurrent()
	s, err := Start(t.Context(), config)
	if err != nil {
		t.Fatal(err)
	}
	if err := s.Stop(time.Minute); err != nil {
		t.Error(err)
	}
	goleak.VerifyNone(t, before)
}

func TestInvalidSettingIsAUsageError(t *testing.T) {
	t.Parallel()
	config := testConfig(t)
	config.Workers = -1 // detected after the database and the journal have started
	_, err := Start(t.Context(), config)
	if _, ok := errors.AsType[*usage.Error](err); !ok {
		t.Errorf("got %v, want a usage error", err)
	}
}
