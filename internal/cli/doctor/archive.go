package doctor

import (
	"context"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/internal/platform/display"
	"github.com/edigw/edigw/internal/projection/archive"
	"github.com/edigw/edigw/partners"
)

// archive reports where originals are kept, and the settings that delete them early. It uses the status that the
// gateways report, and does not connect to the store.
func (d *doctor) archive(ctx context.Context, pool *pgxpool.Pool) {
	s, err := (&archive.Archive{Pool: pool}).Status(ctx)
	var all *partners.Retentions
	if err == nil {
		all, err = d.partners(pool).Retentions(ctx)
	}
	switch {
	case err != nil:
		d.Fail("archive", "try again", "%v", err)
		return
	case s.Failure != "":
		d.Fail("archive", "fix the cause; archiving resumes automatically, and nothing unarchived is purged", "%s", display.Printable(s.Failure))
	case s.External():
		d.Pass("archive", "originals are archived in %s", s.Location)
	default:
		d.Pass("archive", "none is configured, so the originals stay in the database")
	}
	if s.Damaged > 0 {
		d.Fail("archive", "list them with `edigw archive verify`, and restore them", "%s with a missing or altered object",
			display.Plural(int(s.Damaged), "pack"))
	}
	// A warning does not fail the check, because the setting may be what the law requires.
	const listed = 10
	deletions := archive.Deletions(all)
	for _, deletion := range deletions[:min(len(deletions), listed)] {
		d.Pass("retention", "warning: %s", deletion)
	}
	if len(deletions) > listed {
		d.Pass("retention", "warning: `edigw archive status` lists %d more such partners", len(deletions)-listed)
	}
}
