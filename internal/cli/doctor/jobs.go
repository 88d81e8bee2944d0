package doctor

import (
	"context"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/internal/api/queue"
	"github.com/edigw/edigw/internal/payables/payment"
	"github.com/edigw/edigw/internal/platform/display"
)

// maxSetAsideShown limits the documents that are named; the work queue lists the others.
const maxSetAsideShown = 10

// setAsideDocuments names the documents that background jobs have set aside.
func (d *doctor) setAsideDocuments(ctx context.Context, pool *pgxpool.Pool) {
	const check = "background jobs"
	list, err := payment.OpenSetAside(ctx, pool)
	if err != nil {
		d.Fail(check, "try again", "%v", err)
		return
	}
	if len(list) == 0 {
		d.Pass(check, "no document is set aside")
	}
	for _, s := range list[:min(len(list), maxSetAsideShown)] {
		remedy := "fix the cause, and then run `edigw queue retry " + queue.SetAsideItemID(s) + "`"
		d.Fail(check, remedy, "%s set aside %s at %s: %s", s.Job, s.Document, display.Time(s.Since), display.Printable(s.Error))
	}
	if more := len(list) - maxSetAsideShown; more > 0 {
		d.Fail(check, "list them with `edigw queue --kind failure`", "%d more documents are set aside", more)
	}
}
