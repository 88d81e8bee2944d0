package recovery

import (
	"context"
	"fmt"
	"slices"
	"strconv"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/projection/lost"
	"github.com/edigw/edigw/partners"
)

// describeDestination adds a destination's route to d, and three_way_match as a change of its organisation, which counts
// only if a restore turns it off.
func (k *Keeper) describeDestination(ctx context.Context, d *decision) error {
	list, err := k.Invoices.Destinations(ctx)
	for _, x := range list {
		if x.Name == d.Subject {
			f := partners.FieldChange{Key: threeWay + "." + x.Name, After: strconv.FormatBool(x.ThreeWay)}
			d.Changes = partners.Changes{{Kind: "Organisation", ID: x.Organisation, Fields: []partners.FieldChange{f}}}
			d.Route = x.Route
		}
	}
	return err
}

// checkDestinations fails while a destination is as it was before a lost change or deletion, because it could book invoices
// that its successor has booked. Deleting it automatically would also delete the books that block invoices.
func (k *Keeper) checkDestinations(ctx context.Context) error {
	changes, err := pgrows.All(ctx, k.Pool, pgx.RowToAddrOf[decision], `
		select distinct on (decision ->> 'subject') decision from recovery_decision
		where decision ->> 'action' in ($1, 'erp_destination.deleted') order by decision ->> 'subject', at desc`, destinationApplied)
	if err != nil {
		return fmt.Errorf("read the lost changes of ERP destinations: %w", err)
	}
	list, err := k.Invoices.Destinations(ctx)
	if err != nil {
		return err
	}
	for _, d := range changes {
		if !slices.ContainsFunc(list, func(x lost.Destination) bool { return x.Name == d.Subject && x.Route != d.Route }) {
			continue
		}
		saved, err := k.auditedAfter(ctx, d, destinationApplied)
		if err != nil {
			return err
		}
		if !saved {
			return notYet("ERP destination " + d.Subject + " was changed or deleted after the backup; first repeat that, " +
				"or save the destination again to keep it as it is")
		}
	}
	return nil
}
