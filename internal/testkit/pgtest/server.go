package pgtest

import (
	"context"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/postgres/embeddedpg"
)

// server is where this process creates its databases.
type server struct {
	url      string // of the database for administrative statements
	template string // a migrated database that nobody connects to
	strategy string // of create database: file_copy is twice as fast without fsync

	idle chan *pgx.Conn // administrative connections; nil keeps none

	// initial describes the template. It is nil on an external server, where a spare database would be left behind.
	initial func() (snapshot, error)
}

// shared is this process's server. The kernel stops it when the process exits, and removeAfterUs removes its files.
var shared = sync.OnceValues(func() (server, error) {
	ctx, cancel := context.WithTimeout(context.Background(), 3*time.Minute)
	defer cancel()
	if given := os.Getenv("EDIGW_TEST_DATABASE_URL"); given != "" {
		return onExisting(ctx, given)
	}
	dir, err := newMigratedCluster(ctx)
	if err != nil {
		return server{}, fmt.Errorf("pgtest: %w", err)
	}
	// Only this user and the server's can open the socket, and SCRAM would cost every connection several milliseconds.
	const trust = "local all all trust\nlocal replication all trust\n"
	if err := os.WriteFile(filepath.Join(dir, "data", "pg_hba.conf"), []byte(trust), 0o600); err != nil {
		return server{}, fmt.Errorf("pgtest: %w", err)
	}
	// Without this setting, a gateway refuses deliveries on a server that has fsync off.
	settings := map[string]string{"edigw.assume_durable": "on"}
	pg, err := embeddedpg.Start(ctx, embeddedpg.Options{DataDir: dir, Unsafe: true, Settings: settings})
	if err != nil {
		return server{}, fmt.Errorf("pgtest: %w", err)
	}
	url, err := withDatabase(pg.URL(), "template1")
	srv := server{url: url, template: embeddedpg.Database, strategy: "file_copy", idle: make(chan *pgx.Conn, 4)}
	srv.initial = srv.snapshotOnce()
	return srv, err
})

// Server starts a dedicated, migrated server with production settings, and returns it with its directory. The test may
// stop, kill and restart the server. Its files are in memory, so it is unsuitable for measuring disk performance.
func Server(t testing.TB) (pg *embeddedpg.Server, dir string) {
	t.Helper()
	dir = Cluster(t)
	return startServer(t, dir), dir
}

// startServer runs the cluster in dir until t ends.
func startServer(t testing.TB, dir string) *embeddedpg.Server {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	pg, err := embeddedpg.Start(ctx, embeddedpg.Options{DataDir: dir})
	if err != nil {
		t.Fatalf("pgtest: %v", err)
	}
	t.Cleanup(func() { Stop(t, pg) })
	return pg
}

// Cluster returns a directory that contains a migrated PostgreSQL cluster. The cluster is stopped; the test must start
// it.
func Cluster(t testing.TB) (dir string) {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), 3*time.Minute)
	defer cancel()
	dir, err := newMigratedCluster(ctx)
	if err != nil {
		t.Fatalf("pgtest: %v", err)
	}
	t.Cleanup(func() { remove(t, dir) })
	return dir
}

// Stop stops a server within ten seconds. The server may already have exited.
func Stop(t testing.TB, pg *embeddedpg.Server) {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
	defer cancel()
	if err := pg.Stop(ctx); err != nil {
		t.Errorf("stop PostgreSQL: %v", err)
	}
}

// Dir creates a temporary directory that the server's user can traverse. When tests run as root, that user cannot
// access t.TempDir.
func Dir(t testing.TB) string {
	t.Helper()
	dir, err := freshDir()
	if err != nil {
		t.Fatalf("pgtest: %v", err)
	}
	t.Cleanup(func() { remove(t, dir) })
	return dir
}

func remove(t testing.TB, dir string) {
	t.Helper()
	if err := os.RemoveAll(dir); err != nil {
		t.Errorf("pgtest: %v", err)
	}
}

func withDatabase(server, name string) (string, error) {
	u, err := url.Parse(server)
	if err != nil {
		return "", err
	}
	u.Path = "/" + name
	return u.String(), nil
}
