package gateway

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/doc/lineage"
	"github.com/edigw/edigw/internal/inbound/doccheck"
	"github.com/edigw/edigw/internal/postgres/pgtx"
	"github.com/edigw/edigw/partners"
)

// MaxImportRows is the maximum number of rows imported in one transaction.
const MaxImportRows = 5000

// NotTheNextRow is the error returned when a batch does not start at the next row of its import. This happens when the
// import was advanced by another run, or by a request whose response was lost.
type NotTheNextRow struct {
	Rows     int64 // rows of the file already processed
	Finished bool
}

// Error reports the position of the import.
func (e *NotTheNextRow) Error() string {
	if e.Finished {
		return fmt.Sprintf("the import has already finished with %d rows", e.Rows)
	}
	return fmt.Sprintf("the import must continue at row %d", e.Rows+1)
}

func checkNextRow(im dedup.Import, first int64) error {
	if first != im.Rows+1 || !im.Finished.IsZero() {
		return &NotTheNextRow{im.Rows, !im.Finished.IsZero()}
	}
	return nil
}

// ImportRows is a batch of consecutive rows of a key file.
type ImportRows struct {
	First int64 // number of the first row, counted from 1
	Rows  []ImportRow
	Last  bool // the file ends with this batch
}

// Importer imports the keys and document numbers that a previous gateway has processed, so that resent messages are
// treated as duplicates.
type Importer struct {
	Partner func(id string) *partners.Partner
	Now     func() time.Time
	// IsOurs reports whether an interchange recipient belongs to the organisation. If it is nil, recipients are not checked.
	IsOurs func(organisation string, recipient edi.Party) bool
}

// ImportTx imports the next batch of an import. It locks the import, the inbox keys and the document keys, in that
// order. Existing keys are left unchanged. Invalid rows are reported and not stored, and empty rows are skipped.
//
// The error is a *NotTheNextRow if the batch is out of order, dedup.ErrNoImport if the import does not exist, and
// ErrBusy if a delivery keeps one of the keys locked for longer than the lock timeout.
func (i Importer) ImportTx(ctx context.Context, tx pgx.Tx, id uuid.UUID, rows ImportRows) (dedup.Import, []ImportFault, error) {
	im, err := dedup.LockImportTx(ctx, tx, id)
	if err != nil {
		return im, nil, err
	}
	if err := checkNextRow(im, rows.First); err != nil {
		return im, nil, err
	}
	c := importBatch{id: id, now: i.Now().UTC(), rows: make([]pendingRow, len(rows.Rows))}
	c.read(rowReader{i.Partner, i.IsOurs, c.now}, rows)
	if err := c.write(ctx, tx, im.DryRun); pgtx.IsLockTimeout(err) { // a delivery holds one of the keys
		return im, nil, ErrBusy
	} else if err != nil {
		return im, nil, fmt.Errorf("import the rows starting at row %d: %w", rows.First, err)
	}
	im.Rows += int64(len(rows.Rows))
	im.Counts.Add(c.counts())
	if rows.Last {
		im.Finished = c.now
	}
	return im, c.faults, im.ProgressTx(ctx, tx)
}

// rowResult is the result of importing one row.
type rowResult int

const (
	rowKnown rowResult = iota
	rowAdded
	rowDiffers
	rowFaulty
	rowExpired
	rowEmpty
)

// pendingRow is a row being imported.
type pendingRow struct {
	entry  importEntry
	key    *dedup.Key // the inbox key to claim; nil for a document
	result rowResult

	exists bool // a dry run found the key
}

// importBatch holds the rows of one transaction.
type importBatch struct {
	id     uuid.UUID
	now    time.Time
	rows   []pendingRow
	faults []ImportFault

	keys    []*dedup.Key              // distinct and sorted
	byRef   map[dedup.Ref]*pendingRow // the first row with each key
	guards  []*lineage.Lineage        // distinct and sorted
	firstAt []time.Time               // parallel to guards
	byGuard map[lineage.Ref]*pendingRow
}

// read parses the rows and collects the keys to claim.
func (c *importBatch) read(x rowReader, rows ImportRows) {
	c.byRef, c.byGuard = map[dedup.Ref]*pendingRow{}, map[lineage.Ref]*pendingRow{}
	type guard struct {
		*lineage.Lineage
		at time.Time
	}
	var guards []guard
	today := day(c.now)
	for i := range rows.Rows {
		r := &c.rows[i]
		if rows.Rows[i] == (ImportRow{}) {
			r.result = rowEmpty
			continue
		}
		var err error
		if r.entry, err = x.read(&rows.Rows[i]); err != nil {
			var f *errRow
			if !errors.As(err, &f) {
				f = &errRow{"", err.Error()}
			}
			r.result = rowFaulty
			c.faults = append(c.faults, ImportFault{rows.First + int64(i), f.column, f.text})
			continue
		}
		if r.entry.kind != 0 {
			k := c.key(r)
			if !k.PurgeOn.After(today) {
				r.result = rowExpired
				continue
			}
			r.key = k
			if c.byRef[k.Ref] == nil { // a key may be repeated within the batch
				c.byRef[k.Ref] = r
				c.keys = append(c.keys, k)
			}
			continue
		}
		// An imported number counts at any age. Only earlier releases purge it by this date.
		purge := doccheck.KeyPurgeDate(r.entry.at, r.entry.window)
		if !purge.After(today) {
			purge = doccheck.KeyPurgeDate(c.now, r.entry.window)
		}
		for n, g := range slices.Concat(r.entry.guards, r.entry.markers) {
			ref := lineage.Ref{Partner: rows.Rows[i].Partner, Key: g}
			if c.byGuard[ref] == nil {
				if c.byGuard[ref] = r; n >= len(r.entry.guards) { // a new marker does not make the row count as added
					c.byGuard[ref] = &pendingRow{}
				}
				guards = append(guards, guard{&lineage.Lineage{Ref: ref, Imported: true, PurgeOn: purge}, r.entry.at})
			}
		}
	}
	slices.SortFunc(c.keys, func(a, b *dedup.Key) int { return a.Compare(b.Ref) })
	slices.SortFunc(guards, func(a, b guard) int { return a.Ref.Compare(b.Ref) })
	for _, g := range guards {
		c.guards, c.firstAt = append(c.guards, g.Lineage), append(c.firstAt, g.at)
	}
}

// key returns the inbox row to insert. With a digest it counts as accepted. Without one, the first delivery supplies
// the digest.
func (c *importBatch) key(r *pendingRow) *dedup.Key {
	k := dedup.NewKey(r.entry.key, r.entry.kind, r.entry.at, purgeOn(r.entry.at, r.entry.window))
	v := &dedup.Variant{NoDigest: true, State: dedup.Imported, Answer: int16(ToldAccepted), DeliveryID: c.id}
	if d := r.entry.digest; d != nil {
		v.SHA256, v.NoDigest, v.State = *d, false, dedup.Accepted
	}
	k.Add(v)
	return k
}

// write claims the inbox keys, then the document keys. A dry run only looks them up.
func (c *importBatch) write(ctx context.Context, tx pgx.Tx, dry bool) error {
	var claim, look pgx.Batch
	if !dry && len(c.keys) > 0 {
		dedup.QueueImportedKeys(&claim, c.keys, func(r dedup.Ref) { c.byRef[r].result = rowAdded })
		if err := tx.SendBatch(ctx, &claim).Close(); err != nil {
			return err
		}
	}
	c.compareStoredKeys(&look)
	if dry {
		c.dropExistingDocumentKeys(&look)
	} else if len(c.guards) > 0 {
		dedup.QueueImportedGuards(&look, c.guards, c.firstAt, func(r lineage.Ref) { c.byGuard[r].result = rowAdded })
	}
	if look.Len() > 0 {
		if err := tx.SendBatch(ctx, &look).Close(); err != nil {
			return err
		}
	}
	if dry {
		c.wouldAdd()
	}
	return nil
}

// compareStoredKeys compares the keys that were not added with the stored ones.
func (c *importBatch) compareStoredKeys(b *pgx.Batch) {
	var asked []*dedup.Key
	var rows []*pendingRow
	for i := range c.rows {
		if r := &c.rows[i]; r.key != nil && r.result == rowKnown {
			asked, rows = append(asked, r.key), append(rows, r)
		}
	}
	if len(asked) == 0 {
		return
	}
	dedup.QueueKnown(b, asked, func(i int, differs bool) {
		rows[i].exists = true
		if differs {
			rows[i].result = rowDiffers
		}
	})
}

// dropExistingDocumentKeys removes the document keys that already exist from c.byGuard.
func (c *importBatch) dropExistingDocumentKeys(b *pgx.Batch) {
	if len(c.guards) > 0 {
		dedup.QueueKnownGuards(b, c.guards, func(r lineage.Ref) { delete(c.byGuard, r) })
	}
}

// wouldAdd sets the results that the rows of a dry run would have.
func (c *importBatch) wouldAdd() {
	for i := range c.rows {
		r := &c.rows[i]
		if r.key == nil || r.exists {
			continue
		}
		switch first := c.byRef[r.key.Ref]; {
		case first == r:
			r.result = rowAdded
		case r.entry.digest != nil && first.entry.digest != nil && *r.entry.digest != *first.entry.digest:
			r.result = rowDiffers
		}
	}
	for _, r := range c.byGuard {
		r.result = rowAdded
	}
}

func (c *importBatch) counts() (n dedup.ImportCounts) {
	for i := range c.rows {
		c.rows[i].result.count(&n)
	}
	return n
}

// count adds the result to n. An empty row is not counted.
func (r rowResult) count(n *dedup.ImportCounts) {
	switch r {
	case rowKnown:
		n.Known++
	case rowAdded:
		n.Added++
	case rowDiffers:
		n.Differs++
	case rowFaulty:
		n.Faulty++
	case rowExpired:
		n.Expired++
	}
}
