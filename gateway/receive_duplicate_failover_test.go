package gateway_test

import (
	"errors"
	"testing"
	"time"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/postgres/pgtx"
	"github.com/edigw/edigw/internal/testkit/pgtest"
)

func TestDuplicateIsNotAcknowledgedIfAFailoverLostTheOriginal(t *testing.T) {
	t.Parallel()
	// The clock's schema precedes pg_catalog, so a function in it replaces the built-in one.
	pool := pgtest.NewClock(t, time.Now()).Pool
	r := newRigOn(t, pool)
	r.exec(`create table clock.lost (partner_id text)`)
	r.exec(`
		create function clock.current_setting(text) returns text language sql as $$
			delete from inbox where $1 = 'synchronous_standby_names' and partner_id in (select * from clock.lost);
			select case $1 when 'synchronous_standby_names' then 'standby' else pg_catalog.current_setting($1) end $$`)
	invoice := interchange("REF1", message{number: "R-1"})
	r.must("", invoice, gateway.First, gateway.ToldAccepted, "I1b")
	newRigOn(t, pool).must("", invoice, gateway.Duplicate, gateway.ToldAccepted, "I2") // a new gateway has no cached response

	// The key now disappears after it has been read, and before the wait for the standby.
	r.exec(`insert into clock.lost values ('acme')`)
	if rec, err := newRigOn(t, pool).deliver("acme", "", invoice); !errors.Is(err, pgtx.ErrNotDurable) {
		t.Errorf("got %+v, %v; want ErrNotDurable", rec, err)
	}
}
