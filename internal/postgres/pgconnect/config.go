// Package pgconnect configures every connection to the gateway's database. It applies and verifies the session
// settings that the guarantees depend on, whatever the server's defaults are and whether or not a connection pooler is
// in between, and it abandons connections to a primary that has been replaced.
//
// All behaviour is attached to the pgx configuration, so it also applies to a dedicated connection that is opened from
// a copy of pool.Config().ConnConfig and passed to BeforeConnect.
package pgconnect

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"net"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgproto3"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/internal/postgres/pgtx"
	"github.com/edigw/edigw/internal/postgres/rollback"
)

// sessionSettings override the server's defaults and the URL. Names are in lower case.
var sessionSettings = map[string]string{
	rollback.LevelSetting:         strconv.Itoa(rollback.Level),
	"application_name":            "edigw",
	"timezone":                    "UTC",
	"datestyle":                   "ISO, MDY",
	"standard_conforming_strings": "on",
	// A message must be durable before it is acknowledged.
	"synchronous_commit": "on",
	// A cancelled wait for a synchronous standby is reported only as a warning.
	"client_min_messages":           "warning",
	"default_transaction_isolation": "read committed",
	// Plans are cached. One made while the inbox was nearly empty would scan the whole table for every key lookup.
	"enable_seqscan": "off",
	// With enable_seqscan off, an unavoidable scan of a one-row table looks expensive enough for JIT compilation,
	// which takes longer than the query.
	"jit":                                 "off",
	"lock_timeout":                        "2s",
	"statement_timeout":                   "60s",
	"idle_in_transaction_session_timeout": "120s",
}

// verifiedSettings are read back on each new connection, because a proxy may drop startup parameters silently.
var verifiedSettings = []string{"synchronous_commit", "client_min_messages", "datestyle", "timezone"}

// Default connection timeouts, per host. The URL's connect_timeout overrides them.
const (
	singleHostTimeout = 5 * time.Second
	multiHostTimeout  = 3 * time.Second  // leaves time to try the next host
	unixSocketTimeout = 30 * time.Second // there is no other server to fail over to
)

// Config is a pool configuration for one database. The caller may set the pool size, OnNotice and AfterConnect.
type Config struct {
	*pgxpool.Config
	// AllowStandby, if set before Detect, accepts a read-only server when no host is writable and the URL has no
	// target_session_attrs. It is for commands that may only read.
	AllowStandby bool
	// Pooled reports that a connection pooler is in between. Consecutive transactions on a connection may then run in
	// different server sessions, and a connection may outlive the server.
	Pooled bool
	// DefaultClientEncoding is the client encoding that results from the URL and the server's defaults alone.
	DefaultClientEncoding string

	watchdog      *watchdog
	credentials   *credentials
	defaultTarget bool // the URL has no target_session_attrs
}

// Parse reads a connection URL or keyword/value string. Call [Config.Detect] before opening a pool. log may be nil.
func Parse(url string, log *slog.Logger) (*Config, error) {
	pool, err := pgxpool.ParseConfig(url)
	if err != nil {
		return nil, err
	}
	conn := pool.ConnConfig
	params := map[string]string{}
	for name, value := range conn.RuntimeParams {
		params[strings.ToLower(name)] = value
	}
	maps.Copy(params, sessionSettings)
	conn.RuntimeParams = params
	useServerTypes(conn)
	if conn.ConnectTimeout == 0 {
		conn.ConnectTimeout = defaultConnectTimeout(&conn.Config)
	}
	dialer := &net.Dialer{Timeout: conn.ConnectTimeout}
	if err := applyLibpqParameters(&conn.Config, dialer); err != nil {
		return nil, err
	}
	log = cmp.Or(log, slog.New(slog.DiscardHandler))
	c := &Config{
		Config: pool, watchdog: newWatchdog(conn, dialer, log),
		credentials: &credentials{url: url, log: log, current: conn.Config.Copy()},
	}
	// pgx does not distinguish an explicit target_session_attrs=any from its default.
	if conn.ValidateConnect == nil && !strings.Contains(url, "target_session_attrs") && os.Getenv("PGTARGETSESSIONATTRS") == "" {
		conn.ValidateConnect, c.defaultTarget = pgconn.ValidateConnectTargetSessionAttrsReadWrite, true
	}
	pool.BeforeConnect = func(ctx context.Context, config *pgx.ConnConfig) error {
		c.credentials.apply(&config.Config)
		return c.watchdog.tryPrimaryFirst(ctx, config)
	}
	c.watchdog.beforeConnect = pool.BeforeConnect
	pool.PingTimeout = cmp.Or(pool.PingTimeout, conn.ConnectTimeout)
	// By default the pool pings only connections that were idle for a second. After a quick restart or failover, each
	// of the others would cause a 503.
	pool.ShouldPing = func(_ context.Context, p pgxpool.ShouldPingParams) bool {
		return p.IdleDuration > time.Second || mayBeClosed(p.Conn.PgConn().Conn())
	}
	return c, nil
}

// defaultCacheCapacity is pgx's default for both of its statement caches.
const defaultCacheCapacity = 512

// useServerTypes replaces the query modes in which pgx encodes parameters without asking the server for their types,
// because the gateway's statements fail in them. Like them, the replacement leaves no prepared statement in the session.
func useServerTypes(conn *pgx.ConnConfig) {
	mode := conn.DefaultQueryExecMode
	guessesTypes := mode == pgx.QueryExecModeExec || mode == pgx.QueryExecModeSimpleProtocol
	lacksCache := mode == pgx.QueryExecModeCacheStatement && conn.StatementCacheCapacity == 0
	if guessesTypes || lacksCache {
		conn.DefaultQueryExecMode = pgx.QueryExecModeCacheDescribe
	}
	conn.DescriptionCacheCapacity = cmp.Or(conn.DescriptionCacheCapacity, defaultCacheCapacity) // that mode needs it
}

func defaultConnectTimeout(c *pgconn.Config) time.Duration {
	// With sslmode=prefer, each host appears twice.
	if slices.ContainsFunc(c.Fallbacks, func(f *pgconn.FallbackConfig) bool { return f.Host != c.Host || f.Port != c.Port }) {
		return multiHostTimeout
	}
	if network, _ := pgconn.NetworkAddress(c.Host, c.Port); network == "unix" {
		return unixSocketTimeout
	}
	return singleHostTimeout
}

// ErrStatementPooling reports a pooler that does not allow transactions.
var ErrStatementPooling = errors.New("the connection pooler does not allow transactions: " +
	"set its pool_mode to transaction or session, or connect to PostgreSQL directly")

// Detect connects once to find out whether a pooler is in between and which encoding and settings to use, and completes
// the configuration accordingly. It must be called exactly once.
func (c *Config) Detect(ctx context.Context) error {
	config := c.ConnConfig.Copy()
	maps.DeleteFunc(config.RuntimeParams, func(name, _ string) bool { return !poolerAccepts(name) })
	conn, err := pgconn.ConnectConfig(ctx, &config.Config)
	if c.AllowStandby && c.defaultTarget && errors.Is(err, pgconn.ErrReadOnlyConnection) {
		config.ValidateConnect, c.ConnConfig.ValidateConnect = nil, nil
		conn, err = pgconn.ConnectConfig(ctx, &config.Config)
	}
	if err != nil {
		return err
	}
	defer func() { _ = conn.Close(ctx) }() // nothing was written
	c.watchdog.setPrimary(conn)
	if c.Pooled, err = pgtx.Pooled(ctx, conn); err != nil {
		return err
	}
	if c.Pooled {
		if err := conn.Exec(ctx, "begin").Close(); pgtx.HasState(err, "08P01") { // protocol_violation
			return fmt.Errorf("%w (%w)", ErrStatementPooling, err)
		} else if err != nil {
			return err
		}
		if err := conn.Exec(ctx, "rollback").Close(); err != nil {
			return err
		}
		c.usePooler()
	}
	// Migrations and the handling of a restore need long transactions. The other timeouts end any that is stuck.
	if err := pgtx.DisableTransactionTimeout(ctx, conn, c.ConnConfig.RuntimeParams); err != nil {
		return err
	}
	// In a database with another encoding, earlier releases stored UTF-8 bytes without conversion, unless the client
	// encoding was set. Only the same client encoding reads such text back intact, so it is left as it is.
	if params := c.ConnConfig.RuntimeParams; params["client_encoding"] == "" && conn.ParameterStatus("server_encoding") == "UTF8" {
		params["client_encoding"] = "UTF8"
	}
	c.DefaultClientEncoding = conn.ParameterStatus("client_encoding")
	target := c.ConnConfig.ValidateConnect
	c.ConnConfig.ValidateConnect = func(ctx context.Context, conn *pgconn.PgConn) error {
		if target != nil {
			if err := target(ctx, conn); err != nil {
				return err
			}
		}
		return c.verify(ctx, conn)
	}
	c.watchdog.probeConfig = c.ConnConfig.Copy()
	return nil
}

// usePooler makes connections independent of session state. Session pooling is treated like transaction pooling,
// because a client cannot tell them apart, and the pooler's mode can change while it runs.
func (c *Config) usePooler() {
	conn := c.ConnConfig
	// Named prepared statements work only with session pooling or a pooler that tracks them, so the URL must ask for them.
	if conn.DefaultQueryExecMode != pgx.QueryExecModeCacheStatement || !strings.Contains(c.ConnString(), "default_query_exec_mode") {
		conn.DefaultQueryExecMode = pgx.QueryExecModeCacheDescribe
	}
	conn.BuildFrontend = func(r io.Reader, w io.Writer) *pgproto3.Frontend {
		stream := newPooledStream(r, w)
		return pgproto3.NewFrontend(stream, stream)
	}
}

// verify checks the settings of a new connection and registers it with the watchdog.
func (c *Config) verify(ctx context.Context, conn *pgconn.PgConn) error {
	query := "select " + serverID + ", pg_is_in_recovery(), current_setting('lock_timeout')"
	for _, name := range verifiedSettings {
		query += ", current_setting(" + quoteLiteral(name) + ")"
	}
	results, err := conn.Exec(ctx, query).ReadAll()
	if err != nil {
		return err
	}
	if len(results) != 1 || len(results[0].Rows) != 1 {
		return errors.New("unexpected response while checking the session settings")
	}
	row := results[0].Rows[0]
	server, standby, lockTimeout, values := string(row[0]), string(row[1]) == "t", string(row[2]), row[3:]
	for i, name := range verifiedSettings {
		if got, want := string(values[i]), sessionSettings[name]; got != want {
			return fmt.Errorf("the session has %s=%q instead of %q, because a proxy dropped the setting: "+
				"restart edigw if a connection pooler was added, or connect to PostgreSQL directly", name, got, want)
		}
	}
	if c.Pooled {
		pgtx.SetLockTimeoutDefault(conn, lockTimeout)
	}
	if !standby {
		c.watchdog.register(conn, server)
	}
	return nil
}

// serverID is an SQL expression that changes when the server is restarted or replaced.
const serverID = "extract(epoch from pg_postmaster_start_time())::text"

// quoteLiteral returns s as an SQL string constant.
func quoteLiteral(s string) string {
	return "e'" + strings.NewReplacer(`\`, `\\`, `'`, `''`).Replace(s) + "'"
}
