package pgtest

import (
	"context"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5/pgxpool"
)

// Clock is a database whose time the test controls. The SQL functions now() and clock_timestamp() return that time on
// every connection, including in column defaults. Other time sources, such as current_date and 'now', are not
// affected.
type Clock struct {
	Pool *pgxpool.Pool
	URL  string

	t  testing.TB
	mu sync.Mutex
	at time.Time
	n  uint32 // orders IDs within a millisecond
}

// NewClock creates a migrated database for t with its clock stopped at the given time.
func NewClock(t testing.TB, at time.Time) *Clock {
	t.Helper()
	return openClock(t, withClock(t), at)
}

var withClock = Prepared(installClock)

// ClockOn stops the clock of an existing migrated database at the given time.
func ClockOn(t testing.TB, url string, at time.Time) *Clock {
	t.Helper()
	pool := Pool(t, url)
	defer pool.Close()
	if err := installClock(context.Background(), pool); err != nil {
		t.Fatalf("pgtest: %v", err)
	}
	return openClock(t, url, at)
}

// PreparedClock returns a function that works like NewClock, except that prepare has set up each database at some time
// in the same calendar month (UTC). As with Prepared, it runs on a template, once for each month.
func PreparedClock(prepare func(context.Context, *pgxpool.Pool) error) func(testing.TB, time.Time) *Clock {
	var templates sync.Map
	return func(t testing.TB, at time.Time) *Clock {
		t.Helper()
		template, _ := templates.LoadOrStore(at.UTC().Format("2006-01"), Prepared(func(ctx context.Context, pool *pgxpool.Pool) error {
			if err := installClock(ctx, pool); err != nil {
				return err
			}
			if _, err := pool.Exec(ctx, useClockSQL); err != nil {
				return err
			}
			pool.Reset() // the search path applies to new sessions
			if _, err := pool.Exec(ctx, `update clock.at set t = $1`, at); err != nil {
				return err
			}
			return prepare(ctx, pool)
		}))
		return openClock(t, template.(func(testing.TB) string)(t), at)
	}
}

// useClockSQL makes later sessions find the clock's functions. A copy of a database does not inherit the setting. The
// schema public comes first, so that a program that migrates finds its tables there.
const useClockSQL = `do $$ begin
	execute format('alter database %I set search_path = public, clock, pg_catalog', current_database()); end $$`

// openClock sets the clock of a database that installClock has prepared.
func openClock(t testing.TB, url string, at time.Time) *Clock {
	t.Helper()
	c := &Clock{t: t, URL: url, Pool: Pool(t, url)}
	if _, err := c.Pool.Exec(context.Background(), useClockSQL); err != nil {
		t.Fatalf("pgtest: %v", err)
	}
	c.Pool.Reset()
	c.Set(at)
	return c
}

func installClock(ctx context.Context, pool *pgxpool.Pool) error {
	for _, sql := range []string{
		`create schema clock`,
		`create table clock.at (t timestamptz not null)`,
		`insert into clock.at values (clock_timestamp())`,
		`create function clock.now() returns timestamptz language sql stable as 'select t from clock.at'`,
		`create function clock.clock_timestamp() returns timestamptz language sql volatile as 'select t from clock.at'`,
		// A default is bound to its function when it is defined, and existing partitions do not inherit a change.
		`do $$ declare c record; begin
			for c in select d.adrelid::regclass as tab, a.attname, pg_get_expr(d.adbin, d.adrelid) as was
				from pg_attrdef d join pg_attribute a on a.attrelid = d.adrelid and a.attnum = d.adnum
				where pg_get_expr(d.adbin, d.adrelid) in ('now()', 'clock_timestamp()') loop
				execute format('alter table %s alter column %I set default clock.now()', c.tab, c.attname);
			end loop; end $$`,
	} {
		if _, err := pool.Exec(ctx, sql); err != nil {
			return fmt.Errorf("create the clock: %w\n%s", err, sql)
		}
	}
	return nil
}

// Set moves the clock, forward or back.
func (c *Clock) Set(at time.Time) {
	c.t.Helper()
	c.mu.Lock()
	defer c.mu.Unlock()
	if _, err := c.Pool.Exec(context.Background(), `update clock.at set t = $1`, at); err != nil {
		c.t.Fatal(err)
	}
	c.at = at
}

// Advance moves the clock forward by d.
func (c *Clock) Advance(d time.Duration) {
	c.t.Helper()
	c.Set(c.Now().Add(d))
}

// Now returns the clock's time.
func (c *Clock) Now() time.Time {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.at
}

// NewID returns a UUIDv7 with the clock's time. IDs created in the same millisecond sort in creation order.
func (c *Clock) NewID() uuid.UUID {
	c.mu.Lock()
	defer c.mu.Unlock()
	id := uuid.New() // its last bytes are random
	for i, ms := 5, c.at.UnixMilli(); i >= 0; i, ms = i-1, ms>>8 {
		id[i] = byte(ms)
	}
	c.n++
	id[6], id[7], id[8], id[9] = 0x70|byte(c.n>>20)&0x0f, byte(c.n>>12), 0x80|byte(c.n>>6)&0x3f, byte(c.n)<<2
	return id
}

// String formats the clock's time.
func (c *Clock) String() string { return fmt.Sprint(c.Now().Format(time.DateTime)) }
