package doctor

import (
	"cmp"
	"context"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/api/backend"
	"github.com/edigw/edigw/internal/api/queue"
	"github.com/edigw/edigw/internal/platform/display"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/internal/store/journal"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/internal/transport/source/store"
	"github.com/edigw/edigw/partners"
)

// workQueue returns a queue that can search the kinds about missing documents.
func workQueue(ctx context.Context, pool *pgxpool.Pool) (*queue.Queue, error) {
	directory := &partners.Directory{Store: &partners.Store{Pool: pool}} // only a directory knows which connections a pause leaves open
	if err := directory.Load(ctx); err != nil {
		return nil, err
	}
	return queue.New(&backend.Services{
		Accounts: &accounts.Store{Pool: pool}, Partners: directory.Store, Directory: directory, Journal: journal.Reader{Pool: pool},
		Inbox: dedup.Inbox{Pool: pool}, Documents: documents.Store{Pool: pool}, Acknowledgements: outbox.Acknowledgements{Pool: pool},
		Sources: store.Store{Pool: pool}, Feed: outbox.Feed{Pool: pool}, Subscriptions: outbox.Subscriptions{Pool: pool},
	}), nil
}

// missingDocuments fails for each row of the work queue that has counted missing documents for more than a week.
func (d *doctor) missingDocuments(ctx context.Context, pool *pgxpool.Pool) {
	const check = "missing documents"
	work, err := workQueue(ctx, pool)
	if err != nil {
		d.Fail(check, "try again", "%v", err)
		return
	}
	rows, err := work.Overdue(ctx)
	if err != nil {
		d.Fail(check, "try again", "%v", err)
	}
	for _, row := range rows {
		d.Fail(check, "have them resent or give them up; see `edigw queue --problem "+row.ID+"`", "%s, since %s: %s",
			cmp.Or(row.Partner, row.Cause), row.Since.Format(time.DateOnly), display.Printable(row.Summary))
	}
}
