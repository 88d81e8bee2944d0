package recovery

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/projection/lost"
	"github.com/edigw/edigw/internal/store/accounts"
)

// The receipt log does not have the rows of an import, so invoices wait until it has been repeated.

const (
	booksLoaded  = "erp_destination.books_loaded"
	keysImported = "import.finished"
)

// importOf returns a description that is the same when an import is repeated, or "" for a dry run.
func importOf(e accounts.Entry) string {
	var detail map[string]any
	if json.Unmarshal(e.Detail, &detail) != nil || detail["dry_run"] == true {
		return ""
	}
	if e.Action == keysImported {
		return fmt.Sprintf("the numbers in the file with digest %.12s", detail["file_sha256"])
	}
	delete(detail, "effect")
	return fmt.Sprintf("%v for ERP destination %s", slices.Sorted(maps.Keys(detail)), e.Subject)
}

// importLoss returns the loss that blocks invoices while the import d is missing.
func importLoss(d *decision, destinations []lost.Destination) lost.Loss {
	r := lost.Loss{Kind: lost.Numbers, At: d.At, Number: d.Import}
	if d.Action == booksLoaded {
		r.Kind = lost.Books
	}
	if i := slices.IndexFunc(destinations, func(x lost.Destination) bool { return x.Name == d.Subject }); i >= 0 {
		r.Organisation = destinations[i].Organisation
	}
	return r
}

// followImport ends the wait for a lost import once it has been repeated, or an administrator has given it up.
func (k *Keeper) followImport(ctx context.Context, d *decision) error {
	entries, err := accounts.AuditSince(ctx, k.Pool, d.At, d.Action+"|erp_destination.recovered|"+ImportsClosed, nil)
	if err != nil {
		return err
	}
	outcome := applied
	if !slices.ContainsFunc(entries, func(e accounts.Entry) bool { return e.Action == d.Action && importOf(e) == d.Import }) {
		outcome = listed
		if !slices.ContainsFunc(entries, func(e accounts.Entry) bool {
			concernsImport := e.Action == ImportsClosed || e.Subject == d.Subject || d.Action == keysImported
			return e.Action != d.Action && concernsImport
		}) {
			return nil
		}
	}
	if err := k.CatchUp(ctx); err != nil {
		return err
	}
	return k.Invoices.Settle(ctx, importLoss(d, nil), func(tx pgx.Tx) (bool, error) {
		return true, finish(ctx, tx, outcome, d.ID)
	})
}
