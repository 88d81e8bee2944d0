package release

import (
	"bytes"
	"fmt"
	"os/exec"
	"path/filepath"
	"regexp"

	"github.com/edigw/edigw/internal/postgres/embeddedpg"
	"github.com/edigw/edigw/internal/testkit/pgtest"
	"github.com/edigw/edigw/internal/testkit/wait"
)

// ClockSetting makes the sessions of a loaded database use its clock. A copy of that database needs the setting too.
const ClockSetting = "search_path = public, clock, pg_catalog"

// clockSQL makes the database's clock, which the gateway follows, run on from the time of the recording. Partitions,
// retention periods, dedup windows, leases and tokens therefore do not age.
const clockSQL = `
	create schema clock;
	create table clock.lag as select make_interval(secs => extract(epoch from now() - '%s'::timestamptz)) as behind;
	create function clock.now() returns timestamptz language sql stable
		as 'select pg_catalog.now() - behind from clock.lag';
	create function clock.clock_timestamp() returns timestamptz language sql volatile
		as 'select pg_catalog.clock_timestamp() - behind from clock.lag';
	do $$ begin execute format('alter database %%I set ` + ClockSetting + `', current_database()); end $$;
	set search_path = clock, pg_catalog; -- binds the column defaults in the dump to the clock
`

// passXIDSQL uses up transaction IDs until new events sort after the stored events and cursors.
const passXIDSQL = `
	set synchronous_commit = off;
	do $$ begin while pg_current_xact_id() < '%d' loop commit; end loop; end $$;
`

// inPlaceSQL rewrites the values by which the gateway recognises a restored dump, so that it sees an upgrade in place.
// Otherwise it would pause outbound delivery and discard its cursors. The checkpoints in the table node need no change,
// because a gateway with a new data directory has none.
const inPlaceSQL = `
	update public.outgoing set
		system_identifier = (select system_identifier from pg_control_system()),
		database_oid = (select oid from pg_database where datname = current_database()),
		table_oid = tableoid,
		row_xid = pg_current_xact_id()::xid;
	do $$ declare cursors regclass; begin
		for cursors in select attrelid from pg_attribute where attname = 'written_xid' loop
			execute format('update %s set written_xid = pg_current_xact_id()::xid', cursors);
		end loop;
	end $$;
`

// unportable matches the lines of a dump that name its server, that only some versions of PostgreSQL understand, or that
// would override the search path of clockSQL.
var unportable = regexp.MustCompile(
	`(?m)^(-- Dumped .*|\\(un)?restrict .*|SET transaction_timeout .*|SELECT pg_catalog.set_config\('search_path'.*)\n`)

// hostName matches the name of the recording machine in the label of a local token and in the record of a purge.
var hostName = regexp.MustCompile(`(command line of )[^,\t\n]+(, [0-9a-f]{16})|[\w.-]+(, process \d+)`)

// dump stores the database in the fixture. The text is not converted from the database's encoding.
func (s *Session) dump(url string) {
	s.t.Helper()
	dump := s.client(nil, "pg_dump", "--no-owner", "--no-privileges", "--encoding=SQL_ASCII", url)
	dump = unportable.ReplaceAll(dump, nil)
	dump = hostName.ReplaceAll(dump, []byte("${1}localhost${2}${3}"))
	for placeholder, value := range s.variables {
		dump = bytes.ReplaceAll(dump, []byte(value), []byte(placeholder))
	}
	s.fixture.dump = dump

	pool := pgtest.Pool(s.t, url)
	defer pool.Close()
	var version int
	s.check(pool.QueryRow(s.t.Context(), `select now(), pg_current_xact_id(), current_setting('server_version_num')::int / 10000`).
		Scan(&s.fixture.Time, &s.fixture.NextXID, &version))
	s.fixture.Time = s.fixture.Time.UTC()
	if version != oldestPostgreSQL {
		s.t.Fatalf("a dump of PostgreSQL %d may not load into version %d: set EDIGW_PG_BIN to the programs of that version",
			version, oldestPostgreSQL)
	}
}

// oldestPostgreSQL is the oldest supported major version. Later versions load its dumps.
const oldestPostgreSQL = 15

// load fills an empty database from the fixture.
func (s *Session) load(url string) {
	s.t.Helper()
	dump := s.fixture.dump
	if len(dump) == 0 {
		s.outdated("it has no database")
	}
	for placeholder, value := range s.variables {
		dump = bytes.ReplaceAll(dump, []byte(placeholder), []byte(value))
	}
	script := fmt.Appendf(nil, passXIDSQL, s.fixture.NextXID)
	script = fmt.Appendf(script, clockSQL, s.fixture.Time.Format("2006-01-02 15:04:05.999999Z07"))
	script = append(append(script, dump...), inPlaceSQL...)
	s.client(script, "psql", "--quiet", "--no-psqlrc", "--set=ON_ERROR_STOP=1", "--file=-", url)

	// Readers of events stay below the oldest open transaction of the cluster, which may belong to another test.
	pool := pgtest.Pool(s.t, url)
	defer pool.Close()
	wait.Until(s.t, "the stored events are readable", func() (readable bool) {
		const sql = `select pg_snapshot_xmin(pg_current_snapshot()) >= $1`
		s.check(pool.QueryRow(s.t.Context(), sql, s.fixture.NextXID).Scan(&readable))
		return readable
	})
}

// client runs a client program of PostgreSQL and returns its output.
func (s *Session) client(stdin []byte, name string, args ...string) []byte {
	s.t.Helper()
	bin, err := embeddedpg.Bin()
	s.check(err)
	var stderr bytes.Buffer
	cmd := exec.CommandContext(s.t.Context(), filepath.Join(bin, name), args...)
	cmd.Stdin, cmd.Stderr = bytes.NewReader(stdin), &stderr
	out, err := cmd.Output()
	if err != nil {
		s.check(fmt.Errorf("%s: %w\n%s", name, err, &stderr))
	}
	return out
}
