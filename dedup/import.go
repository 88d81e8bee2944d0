package dedup

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/doc/lineage"
	"github.com/edigw/edigw/internal/postgres/pgbulk"
)

// Import is a row of key_import: a file of keys or a folder of payloads from a former gateway, and the progress of
// importing it. Each file of a folder counts as one row.
type Import struct {
	ID         uuid.UUID
	FileSHA256 [32]byte
	Name       string // name of the file
	Person     string // who started the import
	DryRun     bool   // only the key_import row is written; no keys are imported
	Started    time.Time
	Finished   time.Time // zero while unfinished
	Rows       int64     // rows of the file processed so far
	Counts     ImportCounts
}

// ImportCounts counts the processed rows by result.
type ImportCounts struct {
	Added   int64 `json:"added"`
	Known   int64 `json:"known"`   // the key already exists
	Differs int64 `json:"differs"` // the key exists with a different digest
	Faulty  int64 `json:"faulty"`
	Expired int64 `json:"expired"` // older than the deduplication window
}

// Add adds o to c.
func (c *ImportCounts) Add(o ImportCounts) {
	c.Added += o.Added
	c.Known += o.Known
	c.Differs += o.Differs
	c.Faulty += o.Faulty
	c.Expired += o.Expired
}

// ErrNoImport is returned for an unknown import ID.
var ErrNoImport = errors.New("import not found")

// BeginImportTx registers a file for import, or returns the existing import of the same file. If again is set, a
// finished import is reset to its first row, with zero counts. A dry run always creates a new import. The boolean
// result reports whether the import starts at the first row.
func BeginImportTx(ctx context.Context, tx pgx.Tx, im Import, again bool) (_ Import, opened bool, err error) {
	tag, err := tx.Exec(ctx, `
		insert into key_import (import_id, file_sha256, name, person, dry_run, started_at)
		values ($1, $2, $3, $4, $5, $6)
		on conflict do nothing`, im.ID, im.FileSHA256[:], im.Name, im.Person, im.DryRun, im.Started)
	if err != nil {
		return im, false, fmt.Errorf("begin import of %s: %w", im.Name, err)
	}
	if tag.RowsAffected() == 1 {
		return im, true, nil
	}
	old, err := scanImport(tx.QueryRow(ctx, selectImport+` where file_sha256 = $1 and not dry_run for update`, im.FileSHA256[:]))
	if err != nil || !again || old.Finished.IsZero() {
		return old, false, err
	}
	old.Name, old.Person, old.Started, old.Finished, old.Rows, old.Counts = im.Name, im.Person, im.Started, time.Time{}, 0, ImportCounts{}
	_, err = tx.Exec(ctx, `
		update key_import set name = $2, person = $3, started_at = $4, finished_at = null, rows_done = 0,
			added = 0, known = 0, differs = 0, faulty = 0, expired = 0
		where import_id = $1`, old.ID, old.Name, old.Person, old.Started)
	if err != nil {
		return old, false, fmt.Errorf("restart import of %s: %w", im.Name, err)
	}
	return old, true, nil
}

// LockImportTx locks an import and returns it. The lock ensures that the import's batches run one at a time.
func LockImportTx(ctx context.Context, tx pgx.Tx, id uuid.UUID) (Import, error) {
	return scanImport(tx.QueryRow(ctx, selectImport+` where import_id = $1 for update`, id))
}

// ProgressTx saves the progress of a locked import.
func (im *Import) ProgressTx(ctx context.Context, tx pgx.Tx) error {
	c := im.Counts
	_, err := tx.Exec(ctx, `
		update key_import set rows_done = $2, added = $3, known = $4, differs = $5, faulty = $6, expired = $7, finished_at = $8
		where import_id = $1`, im.ID, im.Rows, c.Added, c.Known, c.Differs, c.Faulty, c.Expired, timeOrNil(im.Finished))
	if err != nil {
		return fmt.Errorf("save the progress of import %s: %w", im.ID, err)
	}
	return nil
}

func timeOrNil(t time.Time) *time.Time {
	if t.IsZero() {
		return nil
	}
	return &t
}

const selectImport = `
	select import_id, file_sha256, name, person, dry_run, started_at, finished_at, rows_done, added, known, differs, faulty, expired
	from key_import`

func scanImport(row pgx.Row) (im Import, err error) {
	var sha []byte
	var finished *time.Time
	c := &im.Counts
	err = row.Scan(&im.ID, &sha, &im.Name, &im.Person, &im.DryRun, &im.Started, &finished, &im.Rows, &c.Added, &c.Known, &c.Differs, &c.Faulty, &c.Expired)
	if errors.Is(err, pgx.ErrNoRows) {
		return im, ErrNoImport
	}
	if err != nil {
		return im, fmt.Errorf("read import: %w", err)
	}
	im.FileSHA256, im.Started = [32]byte(sha), im.Started.UTC()
	if finished != nil {
		im.Finished = finished.UTC()
	}
	return im, nil
}

// ImportFilter selects imports. Empty fields match everything.
type ImportFilter struct {
	Person     string // who started it
	State      string // "unfinished" or "finished"
	FileSHA256 []byte
	Before     uuid.UUID // cursor: imports started before this one
	Limit      int
}

// Imports returns the matching imports, newest first.
func (s Inbox) Imports(ctx context.Context, f ImportFilter) ([]Import, error) {
	rows, err := s.Pool.Query(ctx, selectImport+`
		where ($1 = '00000000-0000-0000-0000-000000000000'::uuid or import_id < $1)
			and ($2 = '' or person = $2) and ($3 = '' or ($3 = 'finished') = (finished_at is not null)) and ($4::bytea is null or file_sha256 = $4)
		order by import_id desc limit $5`, f.Before, f.Person, f.State, f.FileSHA256, f.Limit)
	if err != nil {
		return nil, fmt.Errorf("list imports: %w", err)
	}
	list, err := pgx.CollectRows(rows, func(row pgx.CollectableRow) (Import, error) { return scanImport(row) })
	if err != nil {
		return nil, fmt.Errorf("list imports: %w", err)
	}
	return list, nil
}

// GetImport returns an import, or ErrNoImport.
func (s Inbox) GetImport(ctx context.Context, id uuid.UUID) (Import, error) {
	return scanImport(s.Pool.QueryRow(ctx, selectImport+` where import_id = $1`, id))
}

// QueueImportedKeys is like QueueClaim, but for keys from a former gateway. It also stores FirstAt and LastAt, from
// which the keys' retention period is counted.
func QueueImportedKeys(b *pgx.Batch, keys []*Key, inserted func(Ref)) {
	var c rowColumns
	var firstAt, lastAt pgbulk.Column
	for _, k := range keys {
		c.key(k)
		firstAt.Time(k.FirstAt)
		lastAt.Time(k.LastAt)
	}
	pgbulk.Queue(b, `
		insert into inbox (partner_id, message_id, kind, epoch, hold, purge_on, payload_sha256, state, variant_epoch, answer, messages,
			delivery_id, first_at, last_at, content_sha256, content_version)
		select unnest($1::text[]), unnest($2::text[]), unnest($3::int2[]), unnest($4::int4[]), unnest($5::int2[]), unnest($6::date[]),
			unnest($7::bytea[]), unnest($8::int2[]), unnest($9::int4[]), unnest($10::int2[]), unnest($11::bytea[]), unnest($12::uuid[]),
			unnest($13::timestamptz[]), unnest($14::timestamptz[]), unnest($15::bytea[]), unnest($16::int2[])
		on conflict do nothing
		returning partner_id, message_id`,
		&c.partner, &c.id, &c.kind, &c.epoch, &c.hold, &c.purgeOn, &c.sha, &c.state, &c.variantEpoch, &c.answer, &c.messages,
		&c.delivery, &firstAt, &lastAt, &c.content, &c.version,
	).Query(func(rows pgx.Rows) error {
		var r Ref
		_, err := pgx.ForEachRow(rows, []any{&r.Partner, &r.ID}, func() error {
			inserted(r)
			return nil
		})
		return err
	})
}

// QueueImportedVariants adds the first variant of each of the given keys to the stored key with the same Ref, which must
// be locked and must not have that digest. The stored key is then kept at least as long as the given one. Its current
// variant does not change.
func QueueImportedVariants(b *pgx.Batch, keys []*Key) {
	var c rowColumns
	var lastAt pgbulk.Column
	for _, k := range keys {
		c.key(k)
		lastAt.Time(k.LastAt)
	}
	pgbulk.Queue(b, `
		with added as (
			insert into variant (partner_id, message_id, payload_sha256, content_sha256, content_version, state, answer, messages,
				delivery_id)
			select unnest($1::text[]), unnest($2::text[]), unnest($3::bytea[]), unnest($4::bytea[]), unnest($5::int2[]),
				unnest($6::int2[]), unnest($7::int2[]), unnest($8::bytea[]), unnest($9::uuid[]))
		update inbox i set last_at = greatest(i.last_at, k.last_at), purge_on = greatest(i.purge_on, k.purge_on)
		from (
			select partner_id, message_id, max(last_at) as last_at, max(purge_on) as purge_on
			from unnest($1::text[], $2::text[], $10::timestamptz[], $11::date[]) as u (partner_id, message_id, last_at, purge_on)
			group by partner_id, message_id) as k
		where i.partner_id = k.partner_id collate "C" and i.message_id = k.message_id collate "C"`,
		&c.partner, &c.id, &c.sha, &c.content, &c.version, &c.state, &c.answer, &c.messages, &c.delivery, &lastAt, &c.purgeOn)
}

// QueueKnown calls the "found" callback with the index of each key that exists. The callback's differs argument is true
// if both the given key and the stored key have digests, and no stored variant has the digest of the given key's first
// variant.
func QueueKnown(b *pgx.Batch, keys []*Key, found func(i int, differs bool)) {
	var partner, id, sha pgbulk.Column
	for _, k := range keys {
		v := k.Variants[0]
		partner.Text(k.Partner)
		id.Text(k.ID)
		sha.Bytes(digest(v.SHA256, v.NoDigest))
	}
	pgbulk.Queue(b, `
		select k.place,
			k.sha is not null and i.payload_sha256 is not null and i.payload_sha256 <> k.sha and not exists (
				select from variant v
				where v.partner_id = i.partner_id and v.message_id = i.message_id and v.payload_sha256 = k.sha)
		from inbox i join unnest($1::text[], $2::text[], $3::bytea[]) with ordinality as k (partner_id, message_id, sha, place)
			on i.partner_id = k.partner_id collate "C" and i.message_id = k.message_id collate "C"`, &partner, &id, &sha,
	).Query(func(rows pgx.Rows) error {
		var place int
		var differs bool
		_, err := pgx.ForEachRow(rows, []any{&place, &differs}, func() error {
			found(place-1, differs)
			return nil
		})
		return err
	})
}

// QueueImportedGuards inserts document keys from a former gateway. The keys must be sorted and distinct, and firstAt
// must have one entry for each of them. The "inserted" callback is called for each key that did not already exist.
func QueueImportedGuards(b *pgx.Batch, guards []*lineage.Lineage, firstAt []time.Time, inserted func(lineage.Ref)) {
	for from := 0; from < len(guards); from += guardBatch {
		var partner, key, purgeOn, at pgbulk.Column
		for i := from; i < min(from+guardBatch, len(guards)); i++ {
			partner.Text(guards[i].Partner)
			key.Bytes(guards[i].Key[:])
			purgeOn.Date(guards[i].PurgeOn)
			at.Time(firstAt[i])
		}
		pgbulk.Queue(b, `
			insert into document_key (partner_id, document_key, contents, document_ids, imported, purge_on, first_at)
			select unnest($1::text[]), unnest($2::bytea[]), '', '{}', true, unnest($3::date[]), unnest($4::timestamptz[])
			on conflict do nothing
			returning partner_id, document_key`, &partner, &key, &purgeOn, &at,
		).Query(guardRefs(inserted))
	}
}

// QueueKnownGuards calls the "found" callback for each document key that exists.
func QueueKnownGuards(b *pgx.Batch, guards []*lineage.Lineage, found func(lineage.Ref)) {
	for from := 0; from < len(guards); from += guardBatch {
		var partner, key pgbulk.Column
		for _, g := range guards[from:min(from+guardBatch, len(guards))] {
			partner.Text(g.Partner)
			key.Bytes(g.Key[:])
		}
		pgbulk.Queue(b, `
			select g.partner_id, g.document_key
			from document_key g join unnest($1::text[], $2::bytea[]) as k (partner_id, document_key)
				on g.partner_id = k.partner_id collate "C" and g.document_key = k.document_key`, &partner, &key,
		).Query(guardRefs(found))
	}
}

func guardRefs(each func(lineage.Ref)) func(rows pgx.Rows) error {
	return func(rows pgx.Rows) error {
		var r lineage.Ref
		var key []byte
		_, err := pgx.ForEachRow(rows, []any{&r.Partner, &key}, func() error {
			r.Key = [32]byte(key)
			each(r)
			return nil
		})
		return err
	}
}
