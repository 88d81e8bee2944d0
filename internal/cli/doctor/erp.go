package doctor

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/internal/payables/erp"
	"github.com/edigw/edigw/internal/platform/display"
)

// erpDestinations reports the health that the gateways have recorded. It does not log in, because that could lock the
// ERP's user.
func (d *doctor) erpDestinations(ctx context.Context, pool *pgxpool.Pool) {
	store := &erp.Store{Pool: pool, Now: time.Now}
	list, err := store.Destinations(ctx)
	if err != nil {
		d.Fail("erp", "try again", "%v", err)
		return
	}
	states, err := store.Health(ctx, list...)
	if err != nil {
		d.Fail("erp", "try again", "%v", err)
		return
	}
	for _, x := range list {
		unconfirmed, err := store.Unconfirmed(ctx, x)
		expired, _ := x.Books.Expired(store.Now())
		switch state, load := states[x.Name], x.RegisterLoad(); {
		case err != nil:
			d.Fail("erp", "try again", "%v", err)
		case state != nil && state.Paused:
			d.Fail("erp", "fix the cause; `edigw erp test "+x.Name+"` then resumes it at once",
				"destination %s is paused, and has been failing since %s: %s",
				x.Name, display.Time(state.Since), display.Printable(state.Failure))
		case unconfirmed.Overdue > 0:
			d.Fail("erp", "check the ERP's import and its error folder; see `edigw erp invoices --unconfirmed`",
				"destination %s has not confirmed %s in time", x.Name, display.Plural(unconfirmed.Overdue, "invoice"))
		case expired != "":
			d.Fail("erp", "load them, or change books_max_age; new invoices stay pending meanwhile",
				"the %s of destination %s have not been loaded in time", expired, x.Name)
		case state != nil:
			d.Pass("erp", "warning: destination %s is being retried: %s", x.Name, display.Printable(state.Failure))
		case x.Books.Failure != "":
			d.Fail("erp", "fix the cause; new invoices stay pending meanwhile",
				"the books of destination %s cannot be read: %s", x.Name, display.Printable(x.Books.Failure))
		case load.Failure != "":
			d.Fail("erp", "fix the cause; the load is retried every minute",
				"the supplier register cannot be loaded from destination %s: %s", x.Name, display.Printable(load.Failure))
		default:
			d.Pass("erp", "destination %s has no connection failure or overdue confirmation", x.Name)
		}
	}
}
