package migrations_test

import (
	"testing"

	"github.com/edigw/edigw/internal/testkit/pgtest"
)

func TestUpgradeMarksOnlyRowsThatWereNotRestored(t *testing.T) {
	t.Parallel()
	pool := pgtest.Pool(t, pgtest.EmptyURL(t))
	migrateBefore(t, pool, "00243")
	mustExec(t, pool, `
		insert into outgoing (database_oid, table_oid, row_xid) values (1, 'outgoing'::regclass, pg_current_xact_id()::xid);
		insert into erp_advice_cursor values
			('written', '5', gen_random_uuid(), pg_current_xact_id()::xid), ('restored', '5', gen_random_uuid(), '5')`)
	migrateBefore(t, pool, "1")
	if !holds(t, pool, `(select row_xid = xmin from outgoing) and (
		select bool_and((written_xid = xmin) = (partner_id = 'written')
			and coalesce(marker_id = restore_marker_id(), false) = (partner_id = 'written')) from erp_advice_cursor)`) {
		t.Error("the wrong rows are marked")
	}
}
