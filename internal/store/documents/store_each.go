package documents

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
)

// What Each holds in memory at a time, and looks at in one statement.
const (
	eachDocuments = 100
	eachWeight    = 5_000 // lines, packages, and each 256 bytes of what is stored as jsonb
	eachLook      = 20_000
)

// weightSQL is the share of eachWeight that a row of the table document takes.
const weightSQL = `line_count + package_count + (coalesce(pg_column_size(detail), 0) + coalesce(pg_column_size(segments), 0)) / 256`

// Each calls visit with the documents that f selects, in small batches, oldest first. If whole is true, the documents
// include their detail, lines and packages; otherwise the detail has only allowances, charges and foreign totals.
// No connection is held while visit runs, and visit may receive an empty batch during a long scan. f.After is the ID to
// continue from, and f.Limit is ignored.
//
// Each document that existed when the scan began is visited once, if it matches f when the scan reaches it. Documents
// received later are not visited. A document that is replaced or cancelled by one of those later documents still counts
// as live, since otherwise neither version would be visited.
func (s Store) Each(ctx context.Context, f Filter, whole bool, visit func([]Stored) error) error {
	part := WithAdjustments
	if whole {
		part = WithRows
	}
	return s.EachBatch(ctx, f, func(ids []uuid.UUID) error {
		if len(ids) == 0 {
			return visit(nil)
		}
		list, err := s.GetParts(ctx, f.Partner, ids, part)
		if err != nil {
			return err
		}
		return visit(list)
	})
}

// EachBatch is like Each, but passes the IDs of the documents and leaves it to visit to read them.
func (s Store) EachBatch(ctx context.Context, f Filter, visit func([]uuid.UUID) error) error {
	e := &each{s: s, f: f}
	if f.After != "" {
		id, err := uuid.Parse(f.After)
		if err != nil {
			return fmt.Errorf("list documents for partner %s: invalid cursor %q", f.Partner, f.After)
		}
		e.after = id
	}
	if err := e.begin(ctx); err != nil {
		return fmt.Errorf("documents of %s: %w", f.Partner, err)
	}
	for e.after != e.last {
		ids, err := e.next(ctx)
		if err != nil {
			return fmt.Errorf("documents of %s after %s: %w", f.Partner, e.after, err)
		}
		if err := visit(ids); err != nil {
			return err
		}
	}
	return nil
}

// each is where a run through a partner's documents stands.
type each struct {
	s     Store
	f     Filter
	after uuid.UUID // the last document that was looked at
	until uuid.UUID // the last one that this statement looks at
	last  uuid.UUID // the last one that there was when it began

	issued []uuid.UUID // with a range of issue dates: the documents in that range, from after to until
}

// begin finds the partner's last document.
func (e *each) begin(ctx context.Context) error {
	e.until = e.after
	err := e.s.Pool.QueryRow(ctx, `
select document_id from document where partner_id = $1 order by document_id desc limit 1`, e.f.Partner).Scan(&e.last)
	if errors.Is(err, pgx.ErrNoRows) {
		e.last = e.after
		return nil
	}
	e.f.known = e.last
	return err
}

// next gives the next few documents, and moves after behind them. None: of those that
// were looked at none was selected.
func (e *each) next(ctx context.Context) (ids []uuid.UUID, err error) {
	if e.after == e.until {
		if err := e.reach(ctx); err != nil {
			return nil, err
		}
	}
	until := e.until
	var candidates []uuid.UUID
	if e.f.byIssueDate() {
		for len(e.issued) > 0 && laterID(e.after, e.issued[0]) == e.after {
			e.issued = e.issued[1:]
		}
		if candidates = e.issued[:min(len(e.issued), eachDocuments)]; len(candidates) == 0 {
			e.after = e.until
			return nil, nil
		}
		until = candidates[len(candidates)-1]
	}
	e.f.first, e.f.last = e.after, until
	c := e.f.conditions()
	if candidates != nil {
		c.add("d.document_id = any(?)", candidates)
	} else {
		c.add("d.document_id > ? and d.document_id <= ?", e.after, until)
	}
	rows, err := e.s.Pool.Query(ctx, `select d.document_id, `+weightSQL+`
from document d
where `+c.String()+`
order by d.document_id
limit $`+strconv.Itoa(len(c.args)+1), append(c.args, eachDocuments)...)
	if err != nil {
		return nil, err
	}
	weight, full := 0, false
	var id uuid.UUID
	var w int
	found := 0
	_, err = pgx.ForEachRow(rows, []any{&id, &w}, func() error {
		found++
		if full = full || len(ids) > 0 && weight+w > eachWeight; !full {
			weight, ids = weight+w, append(ids, id)
		}
		return nil
	})
	switch {
	case err != nil:
		return nil, err
	case full || found == eachDocuments:
		e.after = ids[len(ids)-1]
	default:
		e.after = until
	}
	return ids, nil
}

// reach finds how far the following statements look.
func (e *each) reach(ctx context.Context) error {
	e.until = e.last
	if e.f.byIssueDate() {
		ids, err := e.s.issued(ctx, &e.f, e.after, uuid.Max, false, eachLook)
		e.issued = slices.DeleteFunc(ids, func(id uuid.UUID) bool { return laterID(e.last, id) != e.last })
		if len(e.issued) == eachLook {
			e.until = e.issued[eachLook-1]
		}
		return err
	}
	c := e.f.window()
	c.add("d.document_id > ? and d.document_id <= ?", e.after, e.last)
	// The key alone is read.
	err := e.s.Pool.QueryRow(ctx, `select d.document_id from document d
where `+c.String()+`
order by d.document_id
offset $`+strconv.Itoa(len(c.args)+1)+` limit 1`, append(c.args, eachLook-1)...).Scan(&e.until)
	if errors.Is(err, pgx.ErrNoRows) {
		return nil
	}
	return err
}
