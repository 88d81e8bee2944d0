// Package expiry deletes the records that outlast messages and documents once retention.records has passed. The package
// that owns a table provides a [Func] for it, and package purge lists them.
package expiry

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/postgres/pgrows"
)

// A record's owner is a partner ID, an organisation ID with OrganisationPrefix, or Everyone.
const (
	OrganisationPrefix = "organisation/"
	Everyone           = ""
)

// Sweep selects the expired records.
type Sweep struct {
	// Before has the time before which each owner's records have expired. An owner whose records are kept is absent.
	Before map[string]time.Time
	// Organisations maps every partner to its organisation.
	Organisations map[string]string

	Limit   int  // records to delete in one transaction
	Preview bool // count all expired records, and change nothing
}

// Partners returns the partners that an owner stands for, in order.
func (s Sweep) Partners(owner string) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(s.Organisations)), func(id string) bool {
		return owner != Everyone && owner != id && owner != OrganisationPrefix+s.Organisations[id]
	})
}

// Count is the number and stored size of one owner's records.
type Count struct {
	Owner       string
	Rows, Bytes int64
}

// Func deletes about Limit expired records, or all if there are fewer. It is called until it deletes fewer than Limit.
type Func func(ctx context.Context, tx pgx.Tx, s Sweep) ([]Count, error)

// Rows describes the expiry of one table in SQL, in which t is the row and @before is Sweep.Before as JSON.
type Rows struct {
	Table string
	Owner string // t.partner_id if empty; an unknown owner counts as Everyone
	Time  string // when the period starts
	Where string // an optional further condition
	Set   string // if not empty, the rows are cleared by this assignment instead of being deleted, and must then fail Where
	Then  string // an optional statement that deletes the dependants of the rows in "expired"
	Args  pgx.NamedArgs
}

func (r Rows) owner() string {
	if r.Owner == "" {
		return "t.partner_id"
	}
	return r.Owner
}

// From returns the FROM and WHERE clauses that select the expired rows, and their arguments.
func (r Rows) From(s Sweep) (string, pgx.NamedArgs) {
	args := pgx.NamedArgs{"before": s.Before, "limit": s.Limit}
	maps.Copy(args, r.Args)
	sql := ` from ` + r.Table + ` t where ` + r.Time + ` < coalesce(@before::jsonb ->> (` + r.owner() + `), @before::jsonb ->> '')::timestamptz`
	if r.Where != "" {
		sql += ` and (` + r.Where + `)`
	}
	return sql, args
}

// Expire is a Func.
func (r Rows) Expire(ctx context.Context, tx pgx.Tx, s Sweep) ([]Count, error) {
	from, args := r.From(s)
	columns := `t.*, ` + r.owner() + ` as expired_owner, pg_column_size(t.*) as expired_bytes`
	sql := `with expired as (select ` + columns + from + `)`
	if !s.Preview {
		change := `delete from ` + r.Table + ` t`
		if r.Set != "" {
			change = `update ` + r.Table + ` t set ` + r.Set
		}
		// A row that is changed meanwhile gets a new ctid, and is left for the next run.
		sql = `with expired as (` + change + ` where ctid = any (array(select ctid` + from + ` limit @limit)) returning ` + columns + `)`
		if r.Then != "" {
			sql += `, dependants as (` + r.Then + `)`
		}
	}
	counts, err := pgrows.All(ctx, tx, pgx.RowToStructByPos[Count], sql+`
		select case when @before::jsonb ? expired_owner then expired_owner else '' end, count(*), sum(expired_bytes)::int8
		from expired group by 1`, args)
	if err != nil {
		return nil, fmt.Errorf("purge the expired rows of %s: %w", r.Table, err)
	}
	return counts, nil
}

// TimeOf returns SQL for the time in a UUIDv7, which is null for other versions.
func TimeOf(column string) string {
	return strings.ReplaceAll(`case when substr(ID::text, 15, 1) = '7'
		then to_timestamp(('x' || replace(left(ID::text, 13), '-', ''))::bit(48)::int8 / 1000.0) end`, "ID", column)
}

// LastVersionOf returns SQL for the time at which the period of a row of document_key starts: that of the last message
// about its document, or else of its import. Earlier releases recorded only the messages that they posted.
func LastVersionOf(row string) string {
	return strings.ReplaceAll(`case when cardinality(ROW.document_ids) = 1 and not ROW.imported then greatest(ROW.first_at, ROW.seen_at)
		else greatest(ROW.first_at, ROW.seen_at, (select max(`+TimeOf("version")+`) from unnest(ROW.document_ids) as version)) end`, "ROW", row)
}
