package dedup

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/doc/lineage"
	"github.com/edigw/edigw/internal/postgres/pgpartition"
	"github.com/edigw/edigw/internal/store/expiry"
)

// Due is a key whose purge date has passed. The caller decides whether to delete it, based on the current retention
// settings.
type Due struct {
	Ref
	Kind    Kind
	LastAt  time.Time
	PurgeOn time.Time
	Hold    int16 // the hold bits
	Legal   bool  // the key is under legal hold
	Alert   bool  // the key has an undecided alert that is not reflected in Hold
	Carried []Last
	Lost    bool // an interchange delivered under this transport key has been purged
}

// Last records when an interchange associated with a transport key was last delivered.
type Last struct {
	Partner string
	At      time.Time
}

// dueDay is the date before which keys are due, for queries that are not given one. It is yesterday, because
// QueueLastDelivery extends a key only once in 24 hours.
const dueDay = `((now() at time zone 'utc')::date - 1)`

// dueColumns are the columns that Due.scan reads. The interchanges of a transport key are stored as lines of partner,
// key and digest.
const dueColumns = `
	i.partner_id, i.message_id, i.kind, i.last_at, i.purge_on, i.hold,
	exists (select from legal_hold h where h.partner_id = i.partner_id and h.message_id = i.message_id),
	exists (select from drift_alert a where a.partner_id = i.partner_id and a.message_id = i.message_id and a.state in ('open', 'in_review', 'awaiting_approval')),
	(select coalesce(array_agg(c.partner_id), '{}') from unnest(i.carried) as l join inbox c
		on c.partner_id = split_part(l, e'\t', 1) collate "C" and c.message_id = split_part(l, e'\t', 2) collate "C"),
	(select coalesce(array_agg(c.last_at), '{}') from unnest(i.carried) as l join inbox c
		on c.partner_id = split_part(l, e'\t', 1) collate "C" and c.message_id = split_part(l, e'\t', 2) collate "C"),
	coalesce(cardinality(i.carried), 0)`

func (d *Due) scan(row interface{ Scan(...any) error }) error {
	var partners []string
	var at []time.Time
	var carried int
	*d = Due{}
	if err := row.Scan(&d.Partner, &d.ID, &d.Kind, &d.LastAt, &d.PurgeOn, &d.Hold, &d.Legal, &d.Alert, &partners, &at, &carried); err != nil {
		return err
	}
	for i, p := range partners {
		d.Carried = append(d.Carried, Last{p, at[i]})
	}
	d.Lost = carried > len(partners)
	return nil
}

func collectDue(rows pgx.Rows, err error, what string) ([]Due, error) {
	if err == nil {
		var list []Due
		list, err = pgx.CollectRows(rows, func(row pgx.CollectableRow) (d Due, err error) { return d, d.scan(row) })
		if err == nil {
			return list, nil
		}
	}
	return nil, fmt.Errorf("%s: %w", what, err)
}

// TakeDue locks and returns keys that are due for purging and have no hold, except those of the given partners. It
// skips locked rows, so the order in which it acquires locks does not matter. The keys are read in a second statement,
// which sees any holds and alerts that were committed while the locks were being acquired. The today argument must be
// the same date that the caller uses to decide whether to delete a key; otherwise the same keys are returned forever.
func TakeDue(ctx context.Context, tx pgx.Tx, today time.Time, except []string, limit int) ([]Due, error) {
	rows, err := tx.Query(ctx, `
		select i.partner_id, i.message_id
		from inbox i
		where i.hold = 0 and i.purge_on < $2::date - 1 and i.partner_id <> all($3)
		order by i.purge_on limit $1
		for update of i skip locked`, limit, today, append([]string{}, except...))
	return locked(ctx, tx, rows, err)
}

// locked reads the keys that rows has locked.
func locked(ctx context.Context, tx pgx.Tx, rows pgx.Rows, err error) ([]Due, error) {
	if err != nil {
		return nil, fmt.Errorf("lock the keys that are due for purging: %w", err)
	}
	refs, err := pgx.CollectRows(rows, func(row pgx.CollectableRow) (r Ref, err error) { return r, row.Scan(&r.Partner, &r.ID) })
	if err != nil {
		return nil, fmt.Errorf("lock the keys that are due for purging: %w", err)
	}
	if len(refs) == 0 {
		return nil, nil
	}
	partners, ids := split(refs)
	rows, err = tx.Query(ctx, `
		select `+dueColumns+`
		from unnest($1::text[], $2::text[]) with ordinality as k (partner_id, message_id, n)
			join inbox i on i.partner_id = k.partner_id collate "C" and i.message_id = k.message_id collate "C"
		order by k.n`, partners, ids)
	return collectDue(rows, err, "read the keys that are due for purging")
}

// PagesDue passes all keys that are due for purging, with or without holds, to the callback, one page at a time. All
// pages come from one snapshot.
func PagesDue(ctx context.Context, tx pgx.Tx, today time.Time, page int, each func([]Due) error) error {
	return pgpartition.Pages(ctx, tx, `select `+dueColumns+` from inbox i where i.purge_on < $1::date - 1`, []any{today}, page, scanKey, each)
}

// PagesOf is like PagesDue, but reads all keys of one partner.
func PagesOf(ctx context.Context, tx pgx.Tx, partner string, page int, each func([]Due) error) error {
	return pgpartition.Pages(ctx, tx, `select `+dueColumns+` from inbox i where i.partner_id = $1`, []any{partner}, page, scanKey, each)
}

func scanKey(row pgx.CollectableRow) (d Due, err error) { return d, d.scan(row) }

// PageOf locks and returns a partner's keys in order, starting after the given key, so that their purge dates can be
// recomputed. It skips locked rows.
func PageOf(ctx context.Context, tx pgx.Tx, partner, after string, limit int) ([]Due, error) {
	rows, err := tx.Query(ctx, `
		select i.partner_id, i.message_id
		from inbox i
		where i.partner_id = $1 and i.message_id > $2
		order by i.message_id limit $3
		for update of i skip locked`, partner, after, limit)
	return locked(ctx, tx, rows, err)
}

// PurgeOn sets the purge dates of locked keys.
func PurgeOn(ctx context.Context, tx pgx.Tx, refs []Ref, days []time.Time) error {
	if len(refs) == 0 {
		return nil
	}
	partners, ids := split(refs)
	_, err := tx.Exec(ctx, `
		update inbox i set purge_on = k.day
		from unnest($1::text[], $2::text[], $3::date[]) as k (partner_id, message_id, day)
		where i.partner_id = k.partner_id collate "C" and i.message_id = k.message_id collate "C" and i.purge_on <> k.day`, partners, ids, days)
	if err != nil {
		return fmt.Errorf("update the purge dates of keys: %w", err)
	}
	return nil
}

// dependents are the tables whose rows are deleted with a key. An undecided alert prevents that.
var dependents = []struct{ kind, table string }{
	{"variants", "variant"},
	{"message_states", "message_state"},
	{"document_decisions", "document_decision"},
	{"alerts", "drift_alert"},
}

// CountKeys returns the number of rows and bytes that DeleteKeys would delete, by partner and kind.
func CountKeys(ctx context.Context, q pgpartition.Querier, refs []Ref) (map[string]map[string]pgpartition.Has, error) {
	has := map[string]map[string]pgpartition.Has{}
	partners, ids := split(refs)
	for _, h := range append(slices.Clone(dependents), struct{ kind, table string }{"keys", "inbox"}) {
		rows, err := q.Query(ctx, `
			select t.partner_id, count(*), sum(pg_column_size(t.*))::bigint
			from `+h.table+` t join unnest($1::text[], $2::text[]) as k (partner_id, message_id)
				on t.partner_id = k.partner_id collate "C" and t.message_id = k.message_id collate "C"
			group by 1`, partners, ids)
		if err := add(has, h.kind, rows, err); err != nil {
			return nil, err
		}
	}
	return has, nil
}

// DeleteKeys deletes locked keys and their dependent rows, and returns the number of rows and bytes deleted, by partner
// and kind.
func DeleteKeys(ctx context.Context, tx pgx.Tx, refs []Ref) (map[string]map[string]pgpartition.Has, error) {
	has := map[string]map[string]pgpartition.Has{}
	partners, ids := split(refs)
	for _, h := range append(slices.Clone(dependents), struct{ kind, table string }{"keys", "inbox"}) {
		rows, err := tx.Query(ctx, `
			with gone as (
				delete from `+h.table+` t using unnest($1::text[], $2::text[]) as k (partner_id, message_id)
				where t.partner_id = k.partner_id collate "C" and t.message_id = k.message_id collate "C"
				returning t.partner_id, pg_column_size(t.*) as bytes)
			select partner_id, count(*), sum(bytes)::bigint from gone group by 1`, partners, ids)
		if err := add(has, h.kind, rows, err); err != nil {
			return nil, err
		}
	}
	return has, nil
}

// add adds the per-partner totals in rows to has, under kind.
func add(has map[string]map[string]pgpartition.Has, kind string, rows pgx.Rows, err error) error {
	if err != nil {
		return fmt.Errorf("purge %s: %w", kind, err)
	}
	var partner string
	var n pgpartition.Has
	if _, err := pgx.ForEachRow(rows, []any{&partner, &n.Rows, &n.Bytes}, func() error {
		if has[partner] == nil {
			has[partner] = map[string]pgpartition.Has{}
		}
		was := has[partner][kind]
		has[partner][kind] = pgpartition.Has{Rows: was.Rows + n.Rows, Bytes: was.Bytes + n.Bytes}
		return nil
	}); err != nil {
		return fmt.Errorf("purge %s: %w", kind, err)
	}
	return nil
}

// DueGuard is a document key whose purge date has passed.
type DueGuard struct {
	lineage.Ref
	First time.Time
	Bytes int64
	Legal bool        // its interchange is under legal hold
	IDs   []uuid.UUID // IDs of its documents
	Key   *Due        // the interchange that first contained the document; nil if purged
}

const guardColumns = `
	g.partner_id, g.document_key, greatest(g.first_at, g.seen_at), pg_column_size(g.*), g.document_ids,
	exists (select from legal_hold h where h.partner_id = g.partner_id and h.message_id = g.message_id),
	i.kind, i.last_at, i.purge_on, i.hold,
	exists (select from drift_alert a where a.partner_id = i.partner_id and a.message_id = i.message_id and a.state in ('open', 'in_review', 'awaiting_approval')),
	i.message_id`

// guardKey joins the interchange that first contained the document.
const guardKey = `
	left join inbox i on i.partner_id = g.partner_id and i.message_id = g.message_id
-- If the control reference has been reused since, the document came from an earlier epoch.
		and not (i.epoch > 0 and exists (
			select from variant v where v.partner_id = i.partner_id and v.message_id = i.message_id and v.variant_epoch = i.epoch and v.first_at > g.first_at))`

func (g *DueGuard) scan(row interface{ Scan(...any) error }) error {
	*g = DueGuard{}
	var key []byte
	var kind, hold *int16
	var last, on *time.Time
	var id *string
	var k Due
	if err := row.Scan(&g.Partner, &key, &g.First, &g.Bytes, &g.IDs, &g.Legal, &kind, &last, &on, &hold, &k.Alert, &id); err != nil {
		return err
	}
	copy(g.Key32(), key)
	if id != nil {
		k.Ref, k.Kind, k.LastAt, k.PurgeOn, k.Hold, k.Legal = Ref{g.Partner, *id}, Kind(*kind), *last, *on, *hold, g.Legal
		g.Key = &k
	}
	return nil
}

// Key32 returns the bytes of the document key. The slice shares memory with g.
func (g *DueGuard) Key32() []byte { return g.Ref.Key[:] }

// TakeGuards locks and returns document keys that are due for purging, skipping locked rows. Like TakeDue, it reads
// them in a second statement. An imported key is never due; see ExpireImportedNumbers.
func TakeGuards(ctx context.Context, tx pgx.Tx, today time.Time, limit int) ([]DueGuard, error) {
	rows, err := tx.Query(ctx, `
		select g.partner_id, g.document_key from document_key g
		where g.purge_on < $1::date and not g.imported
		order by g.purge_on limit $2 for update of g skip locked`, today, limit)
	if err != nil {
		return nil, fmt.Errorf("lock the document keys that are due for purging: %w", err)
	}
	var partners []string
	var keys [][]byte
	var partner string
	var key []byte
	if _, err := pgx.ForEachRow(rows, []any{&partner, &key}, func() error {
		partners, keys = append(partners, partner), append(keys, bytes.Clone(key))
		return nil
	}); err != nil {
		return nil, fmt.Errorf("lock the document keys that are due for purging: %w", err)
	}
	if len(keys) == 0 {
		return nil, nil
	}
	rows, err = tx.Query(ctx, `
		select `+guardColumns+`
		from unnest($1::text[], $2::bytea[]) as k (partner_id, document_key)
			join document_key g on g.partner_id = k.partner_id collate "C" and g.document_key = k.document_key`+guardKey, partners, keys)
	if err != nil {
		return nil, fmt.Errorf("read the document keys that are due for purging: %w", err)
	}
	list, err := pgx.CollectRows(rows, func(row pgx.CollectableRow) (g DueGuard, err error) { return g, g.scan(row) })
	if err != nil {
		return nil, fmt.Errorf("read the document keys that are due for purging: %w", err)
	}
	return list, nil
}

// PagesOfGuards passes all document keys that are due for purging to the callback, one page at a time. All pages come
// from one snapshot.
func PagesOfGuards(ctx context.Context, tx pgx.Tx, today time.Time, page int, each func([]DueGuard) error) error {
	return pgpartition.Pages(ctx, tx, `select `+guardColumns+` from document_key g`+guardKey+` where g.purge_on < $1::date and not g.imported`, []any{today}, page, func(row pgx.CollectableRow) (g DueGuard, err error) { return g, g.scan(row) }, each)
}

// PagesOfShortenedGuards is PagesOfGuards for those of a partner's document keys that ShortenGuards would make due.
func PagesOfShortenedGuards(ctx context.Context, tx pgx.Tx, partner string, period time.Duration, today time.Time, page int, each func([]DueGuard) error) error {
	return pgpartition.Pages(ctx, tx, `select `+guardColumns+` from document_key g`+guardKey+`
		where g.partner_id = $1 and `+expiry.LastVersionOf("g")+` < $2 and g.purge_on >= $3::date and not g.imported`,
		[]any{partner, today.Add(-period), today}, page,
		func(row pgx.CollectableRow) (g DueGuard, err error) { return g, g.scan(row) }, each)
}

// ShortenGuards brings the purge dates of up to limit of a partner's document keys forward to the end of a period, which
// starts with a key's last version. It continues after the given key, and returns the last one that it has examined, or
// nil if none is left.
func ShortenGuards(ctx context.Context, tx pgx.Tx, partner string, period time.Duration, after []byte, limit int) (last []byte, err error) {
	if err := tx.QueryRow(ctx, `
		with page as (
			select document_key from document_key
			where partner_id = $1 and document_key > coalesce($3, ''::bytea) order by document_key limit $4),
		late as (
			select document_key, day from document_key k,
				lateral (select ((`+expiry.LastVersionOf("k")+` at time zone 'UTC') + $2::interval)::date) as d (day)
			where partner_id = $1 and document_key = any(array(select document_key from page)) and purge_on > day and not imported
			order by document_key for update of k),
		shortened as (
			update document_key g set purge_on = late.day from late where g.partner_id = $1 and g.document_key = late.document_key)
		select (select document_key from page order by 1 desc limit 1)`, partner, period, after, limit).Scan(&last); err != nil {
		return nil, fmt.Errorf("update the purge dates of document keys: %w", err)
	}
	return last, nil
}

// DeleteGuards deletes locked document keys.
func DeleteGuards(ctx context.Context, tx pgx.Tx, refs []lineage.Ref) error {
	partners, keys := splitGuards(refs)
	if _, err := tx.Exec(ctx, `
		delete from document_key g using unnest($1::text[], $2::bytea[]) as k (partner_id, document_key)
		where g.partner_id = k.partner_id collate "C" and g.document_key = k.document_key`, partners, keys); err != nil {
		return fmt.Errorf("purge document keys: %w", err)
	}
	return nil
}

// GuardsOn sets the purge dates of locked document keys.
func GuardsOn(ctx context.Context, tx pgx.Tx, refs []lineage.Ref, days []time.Time) error {
	if len(refs) == 0 {
		return nil
	}
	partners, keys := splitGuards(refs)
	if _, err := tx.Exec(ctx, `
		update document_key g set purge_on = k.day
		from unnest($1::text[], $2::bytea[], $3::date[]) as k (partner_id, document_key, day)
		where g.partner_id = k.partner_id collate "C" and g.document_key = k.document_key`, partners, keys, days); err != nil {
		return fmt.Errorf("update the purge dates of document keys: %w", err)
	}
	return nil
}

// copyKept is how long the content of a drift takes part in copy detection.
const copyKept = `interval '90 days'`

// ForgetCopies deletes expired rows from the drift_copy table, up to the given limit.
func ForgetCopies(ctx context.Context, q pgpartition.Querier, limit int) (map[string]map[string]pgpartition.Has, error) {
	has := map[string]map[string]pgpartition.Has{}
	rows, err := q.Query(ctx, `
		with gone as (
			delete from drift_copy t
			where ctid = any(array(select ctid from drift_copy where opened_at < now() - `+copyKept+` order by opened_at limit $1))
			returning partner_id, pg_column_size(t.*) as bytes)
		select partner_id, count(*), sum(bytes)::bigint from gone group by 1`, limit)
	return has, add(has, "drift_copies", rows, err)
}

// ExpireCopies deletes the rows of drift_copy from before the sweep's cutoff that ForgetCopies would keep.
func ExpireCopies(ctx context.Context, tx pgx.Tx, s expiry.Sweep) ([]expiry.Count, error) {
	return expiry.Rows{Table: "drift_copy", Time: "t.opened_at", Where: `t.opened_at >= now() - ` + copyKept}.Expire(ctx, tx, s)
}

// CountCopies counts the rows that ForgetCopies would delete if it had no limit.
func CountCopies(ctx context.Context, q pgpartition.Querier) (map[string]map[string]pgpartition.Has, error) {
	has := map[string]map[string]pgpartition.Has{}
	rows, err := q.Query(ctx, `
		select partner_id, count(*), sum(pg_column_size(t.*))::bigint from drift_copy t where opened_at < now() - `+copyKept+` group by 1`)
	return has, add(has, "drift_copies", rows, err)
}

// LockKey locks a key. It returns false if the key does not exist.
func LockKey(ctx context.Context, tx pgx.Tx, r Ref) (bool, error) {
	tag, err := tx.Exec(ctx, `select from inbox where partner_id = $1 and message_id = $2 for update`, r.Partner, r.ID)
	if err != nil {
		return false, fmt.Errorf("lock %s of %s: %w", r.ID, r.Partner, err)
	}
	return tag.RowsAffected() == 1, nil
}

// HeldFor returns the names of the hold bits, joined by "+".
func HeldFor(hold int16) string {
	var words []string
	for _, h := range []struct {
		bit  int16
		word string
	}{{HoldDrift, "open_drift"}, {HoldMessage, "held_message"}, {HoldPending, "pending"}, {HoldDead, "dead_message"}} {
		if hold&h.bit != 0 {
			words = append(words, h.word)
		}
	}
	return strings.Join(words, "+")
}

// HeldRows is the number of a partner's keys that are due for purging and have a given combination of hold bits.
type HeldRows struct {
	Partner string
	Hold    int16
	Rows    int64
}

// HeldDue counts the keys that are due for purging but have a hold.
func HeldDue(ctx context.Context, q pgpartition.Querier, today time.Time) ([]HeldRows, error) {
	rows, err := q.Query(ctx, `
		select partner_id, hold, count(*) from inbox
		where hold <> 0 and purge_on < $1::date - 1 group by 1, 2`, today)
	if err != nil {
		return nil, fmt.Errorf("count the keys that are on hold: %w", err)
	}
	list, err := pgx.CollectRows(rows, func(row pgx.CollectableRow) (h HeldRows, err error) {
		return h, row.Scan(&h.Partner, &h.Hold, &h.Rows)
	})
	if err != nil {
		return nil, fmt.Errorf("count the keys that are on hold: %w", err)
	}
	return list, nil
}

// OldestDue returns the earliest purge date among the keys that are due for purging and have no hold. It returns nil if
// there are no such keys.
func OldestDue(ctx context.Context, q pgpartition.Querier) (day *time.Time, err error) {
	if err := q.QueryRow(ctx, `
		select min(purge_on) from inbox where hold = 0 and purge_on < `+dueDay).Scan(&day); err != nil {
		return nil, fmt.Errorf("find the oldest key due for purging: %w", err)
	}
	return day, nil
}

// Kept is the reason why a key's dependent data must be kept.
type Kept struct {
	Hold  int16
	Legal bool // the key is under legal hold
}

// KeptOf returns the keys in refs that have a hold bit or a legal hold.
func KeptOf(ctx context.Context, q pgpartition.Querier, refs []Ref) (map[Ref]Kept, error) {
	partners, ids := split(refs)
	rows, err := q.Query(ctx, `
		select * from (
			select k.partner_id, k.message_id,
				coalesce((select i.hold from inbox i where i.partner_id = k.partner_id collate "C" and i.message_id = k.message_id collate "C"), 0) as hold,
				exists (select from legal_hold h where h.partner_id = k.partner_id collate "C" and h.message_id = k.message_id collate "C") as legal
			from unnest($1::text[], $2::text[]) as k (partner_id, message_id)) as kept
		where hold <> 0 or legal`, partners, ids)
	if err != nil {
		return nil, fmt.Errorf("read the holds on keys: %w", err)
	}
	kept := map[Ref]Kept{}
	var r Ref
	var k Kept
	if _, err := pgx.ForEachRow(rows, []any{&r.Partner, &r.ID, &k.Hold, &k.Legal}, func() error {
		kept[r] = k
		return nil
	}); err != nil {
		return nil, fmt.Errorf("read the holds on keys: %w", err)
	}
	return kept, nil
}

// Known returns the elements of refs for which a key or a legal hold exists.
func Known(ctx context.Context, q pgpartition.Querier, refs []Ref) (map[Ref]bool, error) {
	partners, ids := split(refs)
	rows, err := q.Query(ctx, `
		select k.partner_id, k.message_id
		from unnest($1::text[], $2::text[]) as k (partner_id, message_id)
		where exists (select from inbox i where i.partner_id = k.partner_id collate "C" and i.message_id = k.message_id collate "C")
			or exists (select from legal_hold h where h.partner_id = k.partner_id collate "C" and h.message_id = k.message_id collate "C")`, partners, ids)
	if err != nil {
		return nil, fmt.Errorf("check whether keys exist: %w", err)
	}
	known := map[Ref]bool{}
	var r Ref
	if _, err := pgx.ForEachRow(rows, []any{&r.Partner, &r.ID}, func() error {
		known[r] = true
		return nil
	}); err != nil {
		return nil, fmt.Errorf("check whether keys exist: %w", err)
	}
	return known, nil
}

// NamedAtMost is the maximum number of document numbers that an alert lists.
const NamedAtMost = 1000

// Reviewed is the set of a partner's document numbers that appear in undecided alerts. Posted documents with these
// numbers must be kept, so that they can be compared with the held ones.
type Reviewed struct {
	Numbers map[string]bool
	All     bool // an alert holds more documents than it lists
}

// Has reports whether the number may be under review.
func (r Reviewed) Has(number string) bool { return r.All || r.Numbers[number] }

// None reports whether the set is empty.
func (r Reviewed) None() bool { return !r.All && len(r.Numbers) == 0 }

// InReview returns the partner's document numbers that are under review.
func InReview(ctx context.Context, q pgpartition.Querier, partner string) (r Reviewed, err error) {
	rows, err := q.Query(ctx, `
		select documents from drift_alert
		where partner_id = $1 and kind = 'document' and state in ('open', 'in_review', 'awaiting_approval')`, partner)
	if err != nil {
		return r, fmt.Errorf("list the documents that are under review for partner %s: %w", partner, err)
	}
	r.Numbers = map[string]bool{}
	var numbers []string
	if _, err := pgx.ForEachRow(rows, []any{&numbers}, func() error {
		r.All = r.All || len(numbers) >= NamedAtMost
		for _, n := range numbers {
			r.Numbers[n] = true
		}
		return nil
	}); err != nil {
		return r, fmt.Errorf("list the documents that are under review for partner %s: %w", partner, err)
	}
	return r, nil
}

// LegallyHeld returns the partner's keys that are under legal hold.
func LegallyHeld(ctx context.Context, q pgpartition.Querier, partner string) ([]string, error) {
	rows, err := q.Query(ctx, `select message_id from legal_hold where partner_id = $1`, partner)
	if err == nil {
		var ids []string
		if ids, err = pgx.CollectRows(rows, pgx.RowTo[string]); err == nil {
			return ids, nil
		}
	}
	return nil, fmt.Errorf("list the legal holds for partner %s: %w", partner, err)
}

// PointedAt reports which of the given payloads are in the held partition, according to at least one of the partner's
// keys. Such a payload is released when that key is released.
func PointedAt(ctx context.Context, q pgpartition.Querier, partner string, ids []uuid.UUID) (map[uuid.UUID]bool, error) {
	rows, err := q.Query(ctx, `
		select payload_id from inbox where partner_id = $1 and payload_id = any($2) and payload_month = '9999-01-01'
		union
		select payload_id from variant where partner_id = $1 and payload_id = any($2) and payload_month = '9999-01-01'`, partner, ids)
	if err != nil {
		return nil, fmt.Errorf("read the held payloads for partner %s: %w", partner, err)
	}
	found := map[uuid.UUID]bool{}
	var id uuid.UUID
	if _, err := pgx.ForEachRow(rows, []any{&id}, func() error {
		found[id] = true
		return nil
	}); err != nil {
		return nil, fmt.Errorf("read the held payloads for partner %s: %w", partner, err)
	}
	return found, nil
}
