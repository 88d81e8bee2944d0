package doctor

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/internal/platform/display"
	"github.com/edigw/edigw/internal/retention/inventory"
	"github.com/edigw/edigw/internal/server"
)

// overdue warns of the data that the latest purge kept beyond its period. The check does not fail, because a legal hold
// is deliberate and the work queue reports open work.
func (d *doctor) overdue(ctx context.Context, pool *pgxpool.Pool) {
	list, err := inventory.RecordedOverdue(ctx, pool, "")
	if err != nil {
		d.Fail("retention", "try again", "%v", err)
		return
	}
	for _, o := range list {
		d.Checks = append(d.Checks, Check{Name: "retention", OK: true, Remedy: o.Advice(), Text: fmt.Sprintf(
			"warning: %s kept beyond their period (%s): %d of %s; the oldest is from %s (`edigw retention inventory %s`)",
			o.Kind, o.Reason, o.Count, display.Plural(o.Partners, "partner"), o.Oldest.Format(time.DateOnly), o.Partner)})
	}
}

// setAsideDatabases warns of the embedded databases that a restore has replaced, because no purge reaches them.
func (d *doctor) setAsideDatabases() {
	entries, _ := os.ReadDir(d.DataDir) // dataDir reports a missing or inaccessible directory
	for _, entry := range entries {
		path := filepath.Join(d.DataDir, entry.Name())
		if strings.HasPrefix(path, server.EmbeddedDir(d.DataDir)+".before-") {
			d.Checks = append(d.Checks, Check{Name: "retention", OK: true,
				Text:   "warning: " + path + " is a whole database from before a restore, and is never purged",
				Remedy: "delete the directory once you have checked the restored database"})
		}
	}
}
