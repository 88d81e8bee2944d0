package pgtest

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgproto3"
	"github.com/jackc/pgx/v5/pgxpool"
)

// Copying a database and filling the catalog caches of its first backend cost more than most tests do. New therefore
// passes a database and one of its backends from one test to the next, provided that the test changed only rows.

// maxUses limits the dead rows that truncation leaves in pg_class.
const maxUses = 50

// reusable is a database in its migrated state.
type reusable struct {
	name    string
	conn    *pgx.Conn // the only connection to it; nil while a test runs
	catalog string    // the result of catalogSQL
	uses    int
}

// spares are the databases that no test is using.
var spares = make(chan *reusable, 8)

// reusedPool returns a pool on a spare database, or on a new one if there is none.
func (s server) reusedPool(t testing.TB) *pgxpool.Pool {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	var db *reusable
	select {
	case db = <-spares:
	default:
		db = &reusable{name: s.create(t, s.template)}
	}
	url := s.urlOf(t, db.name)
	initial, err := s.initial()
	if err != nil {
		t.Fatalf("pgtest: read the migrated database: %v", err)
	}

	// Each test has its own pool, so that a goroutine that outlives its test cannot reach the next one.
	config := poolConfig(t, url)
	resumed := make(chan net.Conn, 1)
	if db.conn == nil {
		db.catalog = initial.catalog
	} else {
		session, err := resume(ctx, db.conn)
		if err != nil {
			t.Fatalf("pgtest: reuse a connection: %v", err)
		}
		resumed <- session
		db.conn = nil
	}
	dial := config.ConnConfig.DialFunc
	config.ConnConfig.DialFunc = func(ctx context.Context, network, address string) (net.Conn, error) {
		select {
		case session := <-resumed:
			return session, nil
		default:
			return dial(ctx, network, address)
		}
	}
	pool, err := pgxpool.NewWithConfig(context.Background(), config)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { s.release(t, db, pool, initial) })
	// Connect now, so that no copy of the pool's configuration receives the session.
	if err := pool.Ping(ctx); err != nil {
		t.Fatalf("pgtest: %v", err)
	}
	return pool
}

// release closes the pool and either keeps its database as a spare or drops it.
func (s server) release(t testing.TB, db *reusable, pool *pgxpool.Pool, initial snapshot) {
	for _, c := range pool.AcquireAllIdle(context.Background()) {
		if db.conn == nil {
			db.conn = c.Hijack()
		} else {
			c.Release()
		}
	}
	pool.Close()
	if db.conn != nil {
		ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
		defer cancel()
		// A database that cannot be reset, for whatever reason, is dropped.
		if db.uses++; db.uses < maxUses && !t.Failed() && db.reset(ctx, initial) == nil {
			select {
			case spares <- db:
				return
			default:
			}
		}
		_ = db.conn.Close(ctx) // the drop ends the backend in any case
	}
	s.drop(t, db.name)
}

// catalogSQL summarises everything in a database except the rows of its tables. 16384 is the first OID that is not
// built in.
const catalogSQL = `
	select string_agg(part, ' ') from (
		select concat_ws('/', count(*), sum(xmin::text::bigint), sum(reltuples::float8)) from pg_class where oid >= 16384
		union all select concat_ws('/', count(*), sum(xmin::text::bigint)) from (
			select xmin from pg_attribute where attrelid >= 16384
			union all select xmin from pg_proc where oid >= 16384
			union all select xmin from pg_type where oid >= 16384
			union all select xmin from pg_depend where objid >= 16384
			union all select xmin from pg_constraint
			union all select xmin from pg_index
			union all select xmin from pg_namespace
			union all select xmin from pg_trigger) as objects
		union all select concat(pg_sequence_last_value(seqrelid)) from pg_sequence
		union all select concat_ws('/', datallowconn, datconnlimit, datacl) from pg_database where datname = current_database()
		union all select setconfig::text from pg_db_role_setting s join pg_database d on d.oid = s.setdatabase
			where datname = current_database()) as parts (part)`

// reset returns the session and the database to their initial state. It fails if the test changed more than rows or
// left another connection open.
func (db *reusable) reset(ctx context.Context, initial snapshot) error {
	if _, err := value(ctx, db.conn, `discard all`); err != nil {
		return err
	}
	if catalog, err := value(ctx, db.conn, catalogSQL); err != nil || catalog != db.catalog {
		return errors.Join(err, errors.New("the catalog has changed"))
	}
	if err := awaitAlone(ctx, db.conn); err != nil {
		return err
	}
	changed, err := value(ctx, db.conn, initial.changedSQL)
	if err != nil || changed == "" {
		return err
	}
	// Unlike delete, truncate restores the physical row order and the planner's estimates. The replication role
	// disables triggers and foreign keys.
	db.catalog, err = value(ctx, db.conn, `set local session_replication_role = replica; truncate `+changed+` cascade;`+
		initial.refillSQL+`select pg_stat_force_next_flush();`+catalogSQL)
	return err
}

// awaitAlone gives the backends of closed connections a moment to exit.
func awaitAlone(ctx context.Context, conn *pgx.Conn) error {
	const others = `select pid from pg_stat_activity where datname = current_database() and pid <> pg_backend_pid()`
	for range 10 {
		if pid, err := value(ctx, conn, others); err != nil || pid == "" {
			return err
		}
		time.Sleep(20 * time.Millisecond)
	}
	return errors.New("another connection is open")
}

// snapshot describes the migrated database.
type snapshot struct {
	catalog    string // the result of catalogSQL
	changedSQL string // lists the tables whose contents differ
	refillSQL  string // inserts the rows that the migrations wrote into the tables that are empty
}

// snapshotOnce returns a function that reads a copy of the template. A connection to the template itself would make
// concurrent copies wait.
func (s server) snapshotOnce() func() (snapshot, error) {
	return sync.OnceValues(func() (initial snapshot, err error) {
		ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
		defer cancel()
		err = s.derive("snapshot", func(url string) error {
			conn, err := pgx.Connect(ctx, url)
			if err != nil {
				return err
			}
			initial, err = readSnapshot(ctx, conn)
			return errors.Join(err, conn.Close(ctx))
		})
		return initial, err
	})
}

func readSnapshot(ctx context.Context, conn *pgx.Conn) (initial snapshot, err error) {
	if initial.catalog, err = value(ctx, conn, catalogSQL); err != nil {
		return initial, err
	}
	const tables = `select oid::regclass::text from pg_class where relkind = 'r' and oid >= 16384 and pg_relation_size(oid) > 0`
	rows, err := conn.Query(ctx, tables)
	if err != nil {
		return initial, err
	}
	filled, err := pgx.CollectRows(rows, pgx.RowTo[string])
	if err != nil {
		return initial, err
	}
	var unchanged, refill strings.Builder
	for _, table := range filled {
		contents := fmt.Sprintf(`select quote_literal(coalesce(array_agg(t), '{}')) from %s t`, table)
		literal, err := value(ctx, conn, contents)
		if err != nil {
			return initial, err
		}
		if literal == `'{}'` {
			continue
		}
		fmt.Fprintf(&unchanged, ` except select '%s' where (select array_agg(t)::text from %[1]s t) = %s`, table, literal)
		fmt.Fprintf(&refill, `insert into %s overriding system value select * from unnest(%s::%[1]s[])
			where not exists (select from %[1]s);`, table, literal)
	}
	initial.changedSQL = `select string_agg(name, ', ') from (` + tables +
		` union select unnest('{` + strings.Join(filled, ",") + `}'::text[])` + unchanged.String() + `) as changed (name)`
	initial.refillSQL = refill.String()
	return initial, nil
}

// value runs statements in one transaction and returns the first value of the last result, or "" if there is none.
func value(ctx context.Context, conn *pgx.Conn, sql string) (string, error) {
	results, err := conn.PgConn().Exec(ctx, sql).ReadAll()
	if err != nil {
		return "", err
	}
	if rows := results[len(results)-1].Rows; len(rows) > 0 {
		return string(rows[0][0]), nil
	}
	return "", nil
}

// session is an established connection that looks like a new one: it discards the client's startup message and
// repeats the server's original response.
type session struct {
	net.Conn
	started  sync.Once
	greeting bytes.Buffer
}

func resume(ctx context.Context, conn *pgx.Conn) (*session, error) {
	if err := conn.PgConn().SyncConn(ctx); err != nil {
		return nil, err
	}
	hijacked, err := conn.PgConn().Hijack()
	if err != nil {
		return nil, err
	}
	s := &session{Conn: hijacked.Conn}
	server := pgproto3.NewBackend(nil, &s.greeting)
	server.Send(&pgproto3.AuthenticationOk{})
	for name, value := range hijacked.ParameterStatuses {
		server.Send(&pgproto3.ParameterStatus{Name: name, Value: value})
	}
	server.Send(&pgproto3.BackendKeyData{ProcessID: hijacked.PID, SecretKey: hijacked.SecretKey})
	server.Send(&pgproto3.ReadyForQuery{TxStatus: hijacked.TxStatus})
	return s, server.Flush()
}

func (s *session) Read(p []byte) (int, error) {
	if s.greeting.Len() > 0 {
		return s.greeting.Read(p)
	}
	return s.Conn.Read(p)
}

func (s *session) Write(p []byte) (int, error) {
	startup := false
	s.started.Do(func() { startup = true })
	if startup {
		return len(p), nil
	}
	return s.Conn.Write(p)
}
