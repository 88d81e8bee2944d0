package pgconnect

import (
	"crypto/tls"
	"io"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgproto3"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/internal/postgres/pgtx"
	"github.com/edigw/edigw/internal/testkit/pgtest"
)

// databaseWith returns the URL of an empty database with the given default settings.
func databaseWith(t *testing.T, settings ...string) string {
	t.Helper()
	url := pgtest.EmptyURL(t)
	pool := pgtest.Pool(t, url)
	for _, setting := range settings {
		exec(t, pool, "alter database "+pgx.Identifier{pool.Config().ConnConfig.Database}.Sanitize()+" set "+setting)
	}
	return url
}

func exec(t *testing.T, pool *pgxpool.Pool, sql string, args ...any) {
	t.Helper()
	if _, err := pool.Exec(t.Context(), sql, args...); err != nil {
		t.Fatalf("%s: %v", sql, err)
	}
}

// open returns a pool of one connection. With pooled, it behaves as it would behind a pooler; test/postgres has the
// tests with a real one.
func open(t *testing.T, url string, pooled bool, adjust ...func(*Config)) *pgxpool.Pool {
	t.Helper()
	c, err := Parse(url, nil)
	if err != nil {
		t.Fatal(err)
	}
	if err := c.Detect(t.Context()); err != nil || c.Pooled {
		t.Fatalf("pooled: %t, %v", c.Pooled, err)
	}
	if c.MaxConns, c.Pooled = 1, pooled; pooled {
		c.usePooler()
	}
	for _, f := range adjust {
		f(c)
	}
	pool, err := pgxpool.NewWithConfig(t.Context(), c.Config)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(pool.Close)
	return pool
}

func TestSettingsOverrideDefaultsAndTheURL(t *testing.T) {
	t.Parallel()
	url := databaseWith(t, "synchronous_commit = off", "client_min_messages = error", "datestyle = 'SQL, DMY'",
		"timezone = 'Asia/Tokyo'", "client_encoding = 'LATIN1'", "default_transaction_isolation = serializable")
	url = pgtest.WithParameters(url, "DateStyle=German&Synchronous_Commit=local&edigw.quoted=a%27b%5Cc")
	const settings = `concat_ws('|', current_setting('synchronous_commit'), current_setting('client_min_messages'),
		date '2026-11-27', current_setting('timezone'), length('ü'), current_setting('transaction_isolation'),
		current_setting('lock_timeout'), current_setting('edigw.quoted'))`
	const want = `on|warning|2026-11-27|UTC|1|read committed|2s|a'b\c`

	for name, pooled := range map[string]bool{"direct": false, "pooled": true} {
		t.Run(name, func(t *testing.T) {
			ctx, pool := t.Context(), open(t, url, pooled)
			check := func(how string, row pgx.Row, want string) {
				t.Helper()
				var got string
				if err := row.Scan(&got); err != nil || got != want {
					t.Errorf("%s: got %q (%v), want %q", how, got, err, want)
				}
			}
			check("extended query", pool.QueryRow(ctx, "select "+settings), want)
			check("simple query", pool.QueryRow(ctx, "select "+settings, pgx.QueryExecModeSimpleProtocol), want)
			for _, level := range []pgx.TxIsoLevel{"", pgx.ReadCommitted, pgx.RepeatableRead} {
				if err := pgx.BeginTxFunc(ctx, pool, pgx.TxOptions{IsoLevel: level}, func(tx pgx.Tx) error {
					want := want
					if level != "" {
						want = strings.Replace(want, "read committed", string(level), 1)
					}
					check("transaction "+string(level), tx.QueryRow(ctx, "select "+settings), want)
					return nil
				}); err != nil {
					t.Error(err)
				}
			}

			tx, err := pgtx.Begin(ctx, pool, nil, nil)
			if err != nil {
				t.Fatal(err)
			}
			defer tx.End()
			tx.Batch.Queue("set local lock_timeout = '20ms'")
			tx.QueueResetLockTimeout()
			tx.Batch.Queue("select " + settings).QueryRow(func(row pgx.Row) error {
				check("pipelined transaction", row, want)
				return nil
			})
			if err := tx.Commit(ctx); err != nil {
				t.Error(err)
			}
		})
	}
}

func TestPooledConnectionPassesResultsAndErrorsThrough(t *testing.T) {
	t.Parallel()
	ctx, pool := t.Context(), open(t, pgtest.EmptyURL(t), true)
	exec(t, pool, `create table t (n int primary key); select 1`)
	exec(t, pool, "-- cannot follow a prologue\nCREATE UNIQUE INDEX CONCURRENTLY i on t (n)")
	exec(t, pool, `reindex index concurrently i`)
	exec(t, pool, `drop index concurrently i`)
	if n, err := pool.CopyFrom(ctx, pgx.Identifier{"t"}, []string{"n"}, pgx.CopyFromRows([][]any{{1}, {2}})); err != nil || n != 2 {
		t.Errorf("copied %d rows, %v", n, err)
	}
	if tag, err := pool.Exec(ctx, `update t set n = n + 10`); err != nil || tag.String() != "UPDATE 2" {
		t.Errorf("got %q, %v", tag, err)
	}
	for sql, want := range map[string]string{`selec`: "42601", `select 1 / 0`: "22012", `insert into t values (11)`: "23505"} {
		if _, err := pool.Exec(ctx, sql); pgtx.SQLState(err) != want {
			t.Errorf("simple %s: got %v, want %s", sql, err, want)
		}
		if err := pool.QueryRow(ctx, sql).Scan(nil); pgtx.SQLState(err) != want {
			t.Errorf("extended %s: got %v, want %s", sql, err, want)
		}
	}
	var large string
	if err := pool.QueryRow(ctx, `select $1::text`, strings.Repeat("Z", 1<<20)).Scan(&large); err != nil || len(large) != 1<<20 {
		t.Errorf("got %d bytes, %v", len(large), err)
	}
	if err := pool.Ping(ctx); err != nil {
		t.Error(err)
	}
	if n := pool.Stat().NewConnsCount(); n != 1 {
		t.Errorf("%d connections were opened, want 1", n)
	}
}

func TestDroppedSettingsAreDetected(t *testing.T) {
	t.Parallel()
	pool := open(t, databaseWith(t, "synchronous_commit = off"), false, func(c *Config) {
		delete(c.ConnConfig.RuntimeParams, "synchronous_commit") // as a proxy might
	})
	if err := pool.Ping(t.Context()); err == nil || !strings.Contains(err.Error(), "synchronous_commit") {
		t.Errorf("got %v", err)
	}
}

// recorder keeps what a connection sends.
type recorder struct {
	io.Writer
	writes *[]string
}

func (r recorder) Write(p []byte) (int, error) {
	*r.writes = append(*r.writes, string(p))
	return r.Writer.Write(p)
}

func TestDirectConnectionSendsNothingExtra(t *testing.T) {
	t.Parallel()
	var writes []string
	pool := open(t, pgtest.EmptyURL(t), false, func(c *Config) {
		build := c.ConnConfig.BuildFrontend
		c.ConnConfig.BuildFrontend = func(r io.Reader, w io.Writer) *pgproto3.Frontend { return build(r, recorder{w, &writes}) }
	})
	conn, err := pool.Acquire(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Release()
	writes = nil
	if _, err := conn.Exec(t.Context(), "select 1"); err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff([]string{"Q\x00\x00\x00\x0dselect 1\x00"}, writes); diff != "" {
		t.Error(diff)
	}
}

func TestReadOnlyServerIsSkippedUnlessTheURLAllowsIt(t *testing.T) {
	t.Parallel()
	url := databaseWith(t, "default_transaction_read_only = on")
	c, err := Parse(url, nil)
	if err != nil {
		t.Fatal(err)
	}
	if err := c.Detect(t.Context()); err == nil || !strings.Contains(err.Error(), pgconn.ErrReadOnlyConnection.Error()) {
		t.Errorf("got %v", err)
	}
	exec(t, open(t, pgtest.WithParameters(url, "target_session_attrs=any"), false), "select")

	for url, want := range map[string]bool{url: true, pgtest.WithParameters(url, "target_session_attrs=read-write"): false} {
		if c, err = Parse(url, nil); err != nil {
			t.Fatal(err)
		}
		c.AllowStandby = true
		if err := c.Detect(t.Context()); (err == nil) != want {
			t.Errorf("%s with AllowStandby: got %v", url, err)
		}
	}
}

func TestTimeoutsHaveDefaults(t *testing.T) {
	t.Parallel()
	for url, want := range map[string]time.Duration{
		"postgres://db/edigw":                        singleHostTimeout,
		"postgres://db1,db2/edigw":                   multiHostTimeout,
		"host=db,db port=5432,5433":                  multiHostTimeout,
		"postgres:///edigw?host=/run/postgresql":     unixSocketTimeout,
		"postgres://db1,db2/edigw?connect_timeout=9": 9 * time.Second,
	} {
		c, err := Parse(url, nil)
		if err != nil {
			t.Fatal(err)
		}
		if c.ConnConfig.ConnectTimeout != want || c.PingTimeout != want {
			t.Errorf("%s: connect %v, ping %v, want %v", url, c.ConnConfig.ConnectTimeout, c.PingTimeout, want)
		}
	}
}

func TestLibpqParameters(t *testing.T) {
	t.Parallel()
	const parameters = "keepalives=1&keepalives_idle=30&keepalives_interval=5&keepalives_count=4&gssencmode=disable&" +
		"load_balance_hosts=random&ssl_min_protocol_version=TLSv1.3&fallback_application_name=x&sslcompression=0"
	exec(t, open(t, pgtest.WithParameters(pgtest.EmptyURL(t), parameters), false), "select")

	c, err := Parse("postgres://db1,db2/edigw?sslmode=verify-full&hostaddr=127.0.0.1,127.0.0.2&"+parameters, nil)
	if err != nil {
		t.Fatal(err)
	}
	if got, want := c.watchdog.dialer.KeepAliveConfig, (net.KeepAliveConfig{Enable: true, Idle: 30 * time.Second, Interval: 5 * time.Second, Count: 4}); got != want {
		t.Errorf("keepalive: got %+v, want %+v", got, want)
	}
	second := c.ConnConfig.Fallbacks[0]
	addresses, err := c.ConnConfig.LookupFunc(t.Context(), second.Host)
	if err != nil || !cmp.Equal(addresses, []string{"127.0.0.2"}) || second.TLSConfig.ServerName != "db2" || second.TLSConfig.MinVersion != tls.VersionTLS13 {
		t.Errorf("second host: %v (%v), name %s, TLS version %x", addresses, err, second.TLSConfig.ServerName, second.TLSConfig.MinVersion)
	}

	for _, bad := range []string{
		"sslcrl=revoked.pem", "gssencmode=require", "keepalives_idle=soon", "ssl_min_protocol_version=SSLv3",
		"hostaddr=db", "hostaddr=127.0.0.1,127.0.0.2", "replication=database",
	} {
		name, _, _ := strings.Cut(bad, "=")
		if _, err := Parse("postgres://db/edigw?"+bad, nil); err == nil || !strings.Contains(err.Error(), name) {
			t.Errorf("%s: got %v", bad, err)
		}
	}
}

func TestEveryQueryModeUsesTheServersTypes(t *testing.T) {
	t.Parallel()
	url := pgtest.EmptyURL(t)
	for parameters, want := range map[string]pgx.QueryExecMode{
		"cache_statement": pgx.QueryExecModeCacheStatement,
		"cache_describe":  pgx.QueryExecModeCacheDescribe,
		"describe_exec":   pgx.QueryExecModeDescribeExec,
		"exec":            pgx.QueryExecModeCacheDescribe,
		"simple_protocol": pgx.QueryExecModeCacheDescribe,

		"exec&description_cache_capacity=0":          pgx.QueryExecModeCacheDescribe,
		"cache_statement&statement_cache_capacity=0": pgx.QueryExecModeCacheDescribe,
	} {
		pool := open(t, pgtest.WithParameters(url, "default_query_exec_mode="+parameters), false)
		var n int // a map cannot be encoded without the type of the parameter
		err := pool.QueryRow(t.Context(), `select ($1::jsonb ->> 'n')::int`, map[string]int{"n": 7}).Scan(&n)
		if got := pool.Config().ConnConfig.DefaultQueryExecMode; err != nil || n != 7 || got != want {
			t.Errorf("%s: got %d (%v) in mode %v, want 7 in mode %v", parameters, n, err, got, want)
		}
	}
}
