package erp

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/payables/buyer"
	"github.com/edigw/edigw/internal/payables/payment"
	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/internal/store/paymentchecks"
	"github.com/edigw/edigw/partners"
)

// An organisation whose payment checks are off has no destination. It may still have hand-overs, which rest.

// isChecked is the SQL condition that the partner of a row has payment checks on.
const isChecked = `partner_id <> all (` + paymentchecks.Off + `)`

// DestinationsOf returns the names of an organisation's destinations. None can be added while tx holds the lock on the
// configuration; see requireChecks.
func DestinationsOf(ctx context.Context, tx pgx.Tx, organisation string) ([]string, error) {
	names, err := pgrows.All(ctx, tx, pgx.RowTo[string], `select name from erp_destination where organisation_id = $1 order by name`, organisation)
	if err != nil {
		return nil, fmt.Errorf("list the ERP destinations of organisation %s: %w", organisation, err)
	}
	return names, nil
}

// requireChecks returns a *Refusal if an organisation has payment checks off. They cannot be switched until tx ends.
func requireChecks(ctx context.Context, tx pgx.Tx, organisation string) error {
	if _, err := partners.CounterLocked(ctx, tx); err != nil {
		return err
	}
	var off bool
	if err := tx.QueryRow(ctx, `select exists (select from organisation where organisation_id = $1 and spec ->> 'payment_checks' = 'off')`,
		organisation).Scan(&off); err != nil {
		return fmt.Errorf("read the settings of organisation %s: %w", organisation, err)
	}
	if off {
		return needsChecks(organisation)
	}
	return nil
}

func needsChecks(organisation string) error {
	return refuse("organisation", "an ERP destination needs payment checks, but %s", paymentchecks.Refusal(organisation))
}

// backfillUnchecked has the checks assess the invoices for d that a partner sent while they were off, and returns their
// number. Their release hands them over like any other.
func (s *Store) backfillUnchecked(ctx context.Context, tx pgx.Tx, all []*Destination, d *Destination, p *partners.Partner, since time.Time) (int, error) {
	if p.Organisation != d.Organisation {
		return 0, nil
	}
	o := s.Organisation(d.Organisation)
	return payment.CheckUnchecked(ctx, tx, p, since, func(invoice *documents.Stored) bool {
		entity, _ := buyer.Identify(o, &invoice.Document) // the checks block an unclear buyer
		to := route(all, p, entity.ID)
		return to != nil && to.Name == d.Name
	})
}
