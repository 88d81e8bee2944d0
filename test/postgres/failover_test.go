//go:build integration && linux

package postgres_test

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/internal/postgres/embeddedpg"
	"github.com/edigw/edigw/internal/postgres/pgtx"
	"github.com/edigw/edigw/internal/server"
	"github.com/edigw/edigw/internal/testkit"
	"github.com/edigw/edigw/internal/testkit/pgtest"
	"github.com/edigw/edigw/internal/testkit/wait"
)

func startServer(t *testing.T, options embeddedpg.Options) *embeddedpg.Server {
	t.Helper()
	pg, err := embeddedpg.Start(t.Context(), options)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { pgtest.Stop(t, pg) })
	return pg
}

func configOf(t *testing.T, pg *embeddedpg.Server) *pgx.ConnConfig {
	t.Helper()
	config, err := pgx.ParseConfig(pg.URL())
	if err != nil {
		t.Fatal(err)
	}
	return config
}

// startPair starts a primary with a synchronous standby.
func startPair(t *testing.T) (primary, standby *embeddedpg.Server) {
	t.Helper()
	primary = startServer(t, embeddedpg.Options{DataDir: pgtest.Cluster(t), Settings: map[string]string{"synchronous_standby_names": "*"}})
	dir, config := pgtest.Cluster(t), configOf(t, primary) // both are copies of the same stopped cluster
	if err := os.WriteFile(filepath.Join(dir, "data", "standby.signal"), nil, 0o644); err != nil {
		t.Fatal(err)
	}
	return primary, startServer(t, embeddedpg.Options{DataDir: dir, Settings: map[string]string{
		"primary_conninfo": fmt.Sprintf("host=%s user=%s password=%s", config.Host, config.User, config.Password),
	}})
}

// relay forwards TCP connections to a server, like a load balancer that leaves established connections alone.
type relay struct {
	address string
	socket  atomic.Value // path of the server's socket
}

func startRelay(t *testing.T, pg *embeddedpg.Server) *relay {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { listener.Close() })
	r := &relay{address: listener.Addr().String()}
	r.routeTo(t, pg)
	go func() {
		for {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			go func() {
				defer client.Close()
				backend, err := net.Dial("unix", r.socket.Load().(string))
				if err != nil {
					return
				}
				go func() {
					_, _ = io.Copy(backend, client) // either side may fail
					backend.Close()
				}()
				_, _ = io.Copy(client, backend)
			}()
		}
	}()
	return r
}

func (r *relay) routeTo(t *testing.T, pg *embeddedpg.Server) {
	config := configOf(t, pg)
	_, socket := pgconn.NetworkAddress(config.Host, config.Port)
	r.socket.Store(socket)
}

// freeze stops every process of a server until the test ends.
func freeze(t *testing.T, pg *embeddedpg.Server) {
	t.Helper()
	stop := func(pid int) {
		if syscall.Kill(pid, syscall.SIGSTOP) == nil { // a backend may have exited
			t.Cleanup(func() { _ = syscall.Kill(pid, syscall.SIGCONT) })
		}
	}
	stop(pg.Pid())
	stats, err := filepath.Glob("/proc/[0-9]*/stat")
	if err != nil {
		t.Fatal(err)
	}
	for _, file := range stats {
		stat, _ := os.ReadFile(file) // the process may have exited
		afterName := strings.Fields(string(stat[strings.LastIndexByte(string(stat), ')')+1:]))
		if len(afterName) > 1 && afterName[1] == strconv.Itoa(pg.Pid()) {
			pid, _ := strconv.Atoi(filepath.Base(filepath.Dir(file))) // the pattern matches only digits
			stop(pid)
		}
	}
}

// The time that the failover takes is logged, not asserted; `make drill-cluster` measures it.
func TestReceivingResumesAfterAFrozenPrimaryIsReplaced(t *testing.T) {
	t.Parallel()
	// Both cases mostly wait for timeouts, so they share one of the test runner's parallel slots.
	var cases sync.WaitGroup
	cases.Go(func() { t.Run("multi-host URL", func(t *testing.T) { failOver(t, true) }) })
	cases.Go(func() { t.Run("load balancer", func(t *testing.T) { failOver(t, false) }) })
	cases.Wait()
}

func failOver(t *testing.T, multiHost bool) {
	primary, standby := startPair(t)
	front, config := startRelay(t, primary), configOf(t, primary)
	hosts := front.address
	if multiHost {
		hosts += "," + startRelay(t, standby).address
	}
	database := fmt.Sprintf("postgres://%s@%s/%s", url.UserPassword(config.User, config.Password), hosts, config.Database)
	g := newGateway(t, database).serve()
	g.deliver(invoice("BEFORE"), http.StatusCreated)

	// Without a deadline, only the loss of its connection can end a statement.
	var pool *pgxpool.Pool
	var conn *pgxpool.Conn
	wait.Until(t, "a connection succeeds within the default timeout", func() bool {
		var err error
		if pool == nil {
			pool, err = server.Connect(t.Context(), database, 4, nil, nil)
		}
		if err == nil {
			conn, err = pool.Acquire(t.Context())
		}
		return err == nil
	})
	defer pool.Close()

	freeze(t, primary)
	failed := make(chan error, 1)
	go func() {
		defer conn.Release()
		_, err := conn.Exec(t.Context(), "select")
		failed <- err
	}()
	// More deliveries than the gateway has connections wait for the frozen server.
	const senders = 12
	ctx, cancel := context.WithCancel(t.Context())
	var waiting sync.WaitGroup
	defer waiting.Wait()
	defer cancel()
	var accepted atomic.Int32
	for n := range senders {
		waiting.Go(func() {
			for ctx.Err() == nil && g.post(ctx, invoice(fmt.Sprint("RE", n)))/100 != 2 {
				time.Sleep(100 * time.Millisecond)
			}
			accepted.Add(1)
		})
	}

	promoted := pgtest.Pool(t, standby.URL())
	if !query[bool](t, promoted, `select pg_promote()`) {
		t.Fatal("the standby was not promoted")
	}
	if !multiHost {
		front.routeTo(t, standby)
	}
	start := time.Now()
	wait.Progress(t, "all deliveries are accepted", func() (string, bool) {
		n := accepted.Load()
		return fmt.Sprint(n, " are accepted"), n == senders
	})
	t.Logf("all deliveries were accepted %v after the promotion", time.Since(start).Round(100*time.Millisecond))
	if n := query[int](t, promoted, `select count(*) from document`); n != senders+1 {
		t.Errorf("%d documents, want %d", n, senders+1)
	}
	g.deliver(invoice("BEFORE"), http.StatusOK)
	if wait.Receive(t, "the waiting statement ends", failed) == nil {
		t.Error("the statement on the frozen server succeeded")
	}
	wait.Until(t, "a new process connects", func() bool { return g.command("database", "migrate", "--status").Run() == nil })
	g.stop()
}

func TestStandbyOpensForInspectionOnly(t *testing.T) {
	t.Parallel()
	_, standby := startPair(t)
	g := newGateway(t, standby.URL())
	g.run("database", "migrate", "--status")
	if out := g.doctor(); !strings.Contains(out, "ok    schema") {
		t.Errorf("doctor did not read the schema:\n%s", out)
	}
	g.fails("read only", "serve", "--listen", "127.0.0.1:0", "--ops-listen", "127.0.0.1:0")
}

// Restore detection runs when a connection is opened, so a connection must not carry on with another server.
func TestPooledConnectionEndsWithItsServer(t *testing.T) {
	t.Parallel()
	first, dir := pgtest.Server(t)
	pooled := startPgBouncer(t, first.URL(), "transaction")
	pool, err := server.Connect(t.Context(), pooled, 4, nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	pool.Close()
	conn, err := pgx.ConnectConfig(t.Context(), pool.Config().ConnConfig)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close(t.Context())
	pgtest.Stop(t, first)
	direct := pgtest.Pool(t, startServer(t, embeddedpg.Options{DataDir: dir}).URL())
	other := pgtest.Pool(t, pooled)
	wait.Until(t, "PgBouncer reconnects", func() bool { return other.Ping(t.Context()) == nil })

	if _, err := conn.Exec(t.Context(), `create table written ()`); !pgtx.IsMomentary(err) || !conn.IsClosed() {
		t.Errorf("got %v, closed: %t; want a transient error that ends the connection", err, conn.IsClosed())
	}
	if query[bool](t, direct, `select to_regclass('written') is not null`) {
		t.Error("the statement ran on the new server")
	}
}

func TestDeliveriesFollowTheDurabilitySettings(t *testing.T) {
	t.Parallel()
	dir := pgtest.Cluster(t)
	pg := startServer(t, embeddedpg.Options{DataDir: dir, Unsafe: true})
	direct, g := pgtest.Pool(t, pg.URL()), newGateway(t, pg.URL()).serve()
	if status := g.post(t.Context(), invoice("RE1")); status != http.StatusServiceUnavailable {
		t.Errorf("with fsync off: got %d, want 503", status)
	}
	if n := query[int](t, direct, `select count(*) from inbox`); n != 0 {
		t.Errorf("%d keys were stored", n)
	}
	testkit.WriteFile(t, filepath.Join(dir, "data", "postgresql.auto.conf"), []byte(server.AssumeDurable+" = on\n"))
	execute(t, direct, `select pg_reload_conf()`)
	g.deliver(invoice("RE1"), http.StatusCreated)
}
