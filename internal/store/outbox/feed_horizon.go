package outbox

import "github.com/edigw/edigw/internal/store/paymentchecks"

// serverHorizon is the lowest ID of an open transaction in any database of the server. It never decreases, which the
// projections rely on when they compare several readings.
const serverHorizon = `pg_snapshot_xmin(pg_current_snapshot())`

// horizon is a transaction ID below which the statement sees every event that will ever exist. A transaction cannot
// leave its database, so it is ignored if the server shows it in another. One that the server does not show, because it is
// prepared or has ended since the snapshot, still counts; the horizon can therefore decrease for a moment.
//
// The snapshot's list omits the statement's own transaction, and is empty on a standby, so serverHorizon is added to it.
const horizon = `(
	select coalesce(min(open), pg_snapshot_xmax(pg_current_snapshot()))
	from (select pg_snapshot_xip(pg_current_snapshot()) union all select ` + serverHorizon + `) as running (open)
	where open::xid not in (
		select backend_xid from pg_stat_activity where datname <> current_database() and backend_xid is not null))`

// slowestHorizon is serverHorizon if any partner has payment checks, which are a projection, and otherwise horizon.
const slowestHorizon = `(
	select case when exists (select from partner where partner_id <> all (` + paymentchecks.Off + `))
		then ` + serverHorizon + ` else ` + horizon + ` end)`
