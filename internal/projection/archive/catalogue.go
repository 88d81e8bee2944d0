package archive

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/outbound"
	"github.com/edigw/edigw/internal/postgres/pgpartition"
	"github.com/edigw/edigw/internal/postgres/pgrows"
)

// entry is the row of a pack.
type entry struct {
	Partner, Name, Location string
	SHA256                  []byte
	Bytes                   int64
	Newest                  time.Time
	LockedUntil             *time.Time
	Held                    bool
	Problem                 string
	Items                   []uuid.UUID // fewer than in the manifest, once some have been written to another pack
}

func (a *Archive) entries(ctx context.Context, condition string, args ...any) ([]entry, error) {
	list, err := pgrows.All(ctx, a.Pool, pgx.RowToStructByPos[entry], `
		select partner_id, name, location, sha256, bytes, newest_at, locked_until, held, problem, items
		from archive_pack where `+condition, args...)
	if err != nil {
		return nil, fmt.Errorf("read the archive's catalogue: %w", err)
	}
	return list, nil
}

// containing returns the packs with any of the given originals, the intact ones first.
func (a *Archive) containing(ctx context.Context, partner string, ids []uuid.UUID) ([]entry, error) {
	if len(ids) == 0 {
		return nil, nil
	}
	list, err := a.entries(ctx, `partner_id = $1 and last_id >= $2 and first_id <= $3 and not expired order by problem <> '', name`,
		partner, slices.MinFunc(ids, compareIDs), slices.MaxFunc(ids, compareIDs))
	wanted := setOf(ids)
	return slices.DeleteFunc(list, func(e entry) bool {
		return !slices.ContainsFunc(e.Items, func(id uuid.UUID) bool { return wanted[id] })
	}), err
}

// missing returns the IDs that are in no pack.
func (a *Archive) missing(ctx context.Context, partner string, ids []uuid.UUID) ([]uuid.UUID, error) {
	list, err := a.containing(ctx, partner, ids)
	return without(ids, list), err
}

func without(ids []uuid.UUID, packs []entry) []uuid.UUID {
	have := map[uuid.UUID]bool{}
	for _, e := range packs {
		for _, id := range e.Items {
			have[id] = true
		}
	}
	return slices.DeleteFunc(slices.Clone(ids), func(id uuid.UUID) bool { return have[id] })
}

func setOf[T comparable](list []T) map[T]bool {
	set := make(map[T]bool, len(list))
	for _, v := range list {
		set[v] = true
	}
	return set
}

// withKey returns the packs that may contain a message or acknowledgement.
func (a *Archive) withKey(ctx context.Context, partner, id string) ([]entry, error) {
	list, err := a.entries(ctx, `keys @> array[$1::bigint] and not expired order by newest_at`, keyOf(partner, id))
	return slices.DeleteFunc(list, func(e entry) bool { return e.Partner != partner }), err
}

// HasMessage reports whether the archive has an original of a message.
func HasMessage(ctx context.Context, q pgpartition.Querier, partner, messageID string) (found bool, err error) {
	if err := q.QueryRow(ctx, `select count(*) > 0 from archive_pack where keys @> array[$1::bigint] and not expired`,
		keyOf(partner, messageID)).Scan(&found); err != nil {
		return false, fmt.Errorf("look for message %s in the archive: %w", messageID, err)
	}
	return found, nil
}

// Partners returns the partners that have packs. It reads one index entry for each.
func Partners(ctx context.Context, q pgpartition.Querier) ([]string, error) {
	list, err := pgrows.All(ctx, q, pgx.RowTo[string], `
		with recursive p (id) as (
			select min(partner_id) from archive_pack
			union all
			select (select min(partner_id) from archive_pack where partner_id > p.id) from p where p.id is not null)
		select id from p where id is not null`)
	if err != nil {
		return nil, fmt.Errorf("list the partners in the archive: %w", err)
	}
	return list, nil
}

func (p *pack) newest() time.Time {
	return slices.MaxFunc(p.records, func(a, b *record) int { return a.At.Compare(b.At) }).At
}

// enter adds a verified pack to the catalogue. If replace is set, it removes the pack's originals from the entries of
// older copies, and an entry that is left empty expires.
func (a *Archive) enter(ctx context.Context, p *pack, lockedUntil *time.Time, held, replace bool) error {
	items, keys := []uuid.UUID{}, []int64{}
	for _, r := range p.records {
		items, keys = append(items, r.ID), append(keys, r.keys()...)
	}
	slices.Sort(keys)
	var b pgx.Batch
	partner, first, last := partnerOf(p.name), items[0], items[len(items)-1]
	b.Queue(`
		insert into archive_pack as p (partner_id, name, location, sha256, bytes, first_id, last_id, newest_at, locked_until, held, items, keys)
		values ($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12)
		on conflict (partner_id, name) do update set location = excluded.location, items = excluded.items, keys = excluded.keys,
			sha256 = excluded.sha256, bytes = excluded.bytes,
			locked_until = greatest(p.locked_until, excluded.locked_until), held = p.held or excluded.held, problem = '', expired = false`,
		partner, p.name, a.location(), p.sha256, p.bytes, first, last, p.newest(), lockedUntil, held, items, slices.Compact(keys))
	if replace {
		b.Queue(`
			update archive_pack set items = array(select unnest(items) except select unnest($5::uuid[]) order by 1), expired = items <@ $5
			where partner_id = $1 and last_id >= $3 and first_id <= $4 and name <> $2 and items && $5 and not expired`,
			partner, p.name, first, last, items)
	}
	if err := a.Pool.SendBatch(ctx, &b).Close(); err != nil {
		return fmt.Errorf("record pack %s: %w", p.name, err)
	}
	return nil
}

// setProblem records the result of reading a pack, which is nil or a *Damage. The objects of a repaired pack may be new
// versions without a lock, so it is left for the Worker to lock again.
func (a *Archive) setProblem(ctx context.Context, e entry, damage error) error {
	problem := ""
	if damage != nil {
		problem = damage.Error()
	}
	if problem == e.Problem {
		return nil
	}
	if _, err := a.Pool.Exec(ctx, `
		update archive_pack set problem = $3, locked_until = case when $3 <> '' then locked_until end
		where partner_id = $1 and name = $2`, e.Partner, e.Name, problem); err != nil {
		return fmt.Errorf("record the state of pack %s: %w", e.Name, err)
	}
	return nil
}

// The names of a partner's cursors. Only cursorSwept is far enough behind to have missed no slow transaction.
const (
	cursorReceived = "received"
	cursorSent     = "sent"
	cursorSwept    = "swept"
)

func (a *Archive) cursor(ctx context.Context, partner, name string) (outbound.Finished, error) {
	at, err := pgrows.One(ctx, a.Pool, pgx.RowToStructByPos[outbound.Finished],
		`select after_at, after_id from archive_cursor where partner_id = $1 and name = $2`, partner, name)
	if err != nil && !errors.Is(err, pgx.ErrNoRows) {
		return at, fmt.Errorf("read the archive's cursor for %s: %w", partner, err)
	}
	return at, nil
}

func (a *Archive) setCursor(ctx context.Context, partner, name string, at outbound.Finished) error {
	if _, err := a.Pool.Exec(ctx, `
		insert into archive_cursor (partner_id, name, after_at, after_id) values ($1, $2, $3, $4)
		on conflict (partner_id, name) do update set after_at = excluded.after_at, after_id = excluded.after_id`,
		partner, name, at.At, at.ID); err != nil {
		return fmt.Errorf("save the archive's cursor for %s: %w", partner, err)
	}
	return nil
}
