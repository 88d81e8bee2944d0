package server

import (
	"context"
	"errors"
	"log/slog"
	"os"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/edigw/edigw/internal/api/backend"
	"github.com/edigw/edigw/internal/testkit"
	"github.com/edigw/edigw/partners"
	"github.com/edigw/edigw/partners/keys"
)

// gathered gives the values of a collector with one label, by it.
func gathered(t *testing.T, c prometheus.Collector) map[string]float64 {
	t.Helper()
	r := prometheus.NewRegistry()
	r.MustRegister(c)
	found, err := r.Gather()
	if err != nil {
		t.Fatal(err)
	}
	values := map[string]float64{}
	for _, f := range found {
		for _, m := range f.Metric {
			values[m.Label[0].GetValue()] = m.GetGauge().GetValue()
		}
	}
	return values
}

func TestReadinessIsMeasured(t *testing.T) {
	t.Parallel()
	says := func(err error) func(context.Context) error { return func(context.Context) error { return err } }
	got := gathered(t, readyCollector{[]backend.Check{
		{Name: "database", Run: says(nil)},
		{Name: "schema", Run: says(errors.New("version 3, this program needs 4"))},
		{Name: "outgoing", Run: says(errors.New("nothing leaves")), Only: true},
	}})
	if diff := cmp.Diff(map[string]float64{"database": 1, "schema": 0}, got); diff != "" {
		t.Error(diff)
	}
}

func TestFailedReloadIsMeasured(t *testing.T) {
	t.Parallel()
	certFile, keyFile := testkit.SelfSigned(t, t.TempDir(), "first")
	c, err := loadCertificate(certFile, keyFile, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	now := time.Now()
	c.now = func() time.Time { return now }
	s := &Server{ingress: &listener{pair: c}, Admin: &Admin{directory: &partners.Directory{}, ring: &keys.Ring{}}}
	is := func(what string, want float64) {
		t.Helper()
		now = now.Add(2 * certificateCheckInterval)
		if diff := cmp.Diff(map[string]float64{"partners": 0, "private_keys": 0, "tls_certificates": want}, gathered(t, staleCollector{s})); diff != "" {
			t.Errorf("%s:\n%s", what, diff)
		}
	}
	is("as it was read", 0)
	good, err := os.ReadFile(keyFile)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(keyFile, []byte("half a key"), 0o600); err != nil {
		t.Fatal(err)
	}
	is("the key is half written", 1)
	is("and still is", 1)
	if err := os.WriteFile(keyFile, good, 0o600); err != nil {
		t.Fatal(err)
	}
	is("the key is whole again", 0)
}

func TestAFullQuarantineIsMeasured(t *testing.T) {
	t.Parallel()
	got := gathered(t, quarantineCollector{
		partners: func() []*partners.Partner { return []*partners.Partner{{ID: "acme"}, {ID: "bolt"}} },
		full:     func(partner string) bool { return partner == "acme" },
	})
	if diff := cmp.Diff(map[string]float64{"acme": 1, "bolt": 0}, got); diff != "" {
		t.Error(diff)
	}
}
