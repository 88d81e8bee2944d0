package erp

import (
	"context"
	"errors"
	"fmt"
	"math"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/payables/books"
	"github.com/edigw/edigw/internal/payables/complete"
	"github.com/edigw/edigw/internal/payables/erp/adapter"
	"github.com/edigw/edigw/internal/payables/suppliers"
	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/projection"
	"github.com/edigw/edigw/internal/store/accounts"
)

const (
	supplierInterval = 15 * time.Minute
	supplierRetry    = time.Minute
	supplierTimeout  = 10 * time.Minute
	maxSkipped       = 20 // reported for one load
)

// SupplierLoad is the result of loading the supplier register from a destination.
type SupplierLoad struct {
	At      time.Time `json:"at"`
	Count   int       `json:"count"`
	Skipped []string  `json:"skipped,omitempty"` // the invalid entries, with the reason
	Failure string    `json:"failure,omitempty"` // if set, the register is unchanged
}

// RegisterLoad returns the result of the last load, or the zero value if the register is not loaded from d.
func (d *Destination) RegisterLoad() SupplierLoad {
	if d.Suppliers == nil || d.KeepRegister || len(d.Partners) > 0 {
		return SupplierLoad{}
	}
	return *d.Suppliers
}

// LoadSuppliers is a projection that replaces each organisation's supplier register with the vendors of its default
// destination, if the adapter can list them.
func (s *Store) LoadSuppliers(ctx context.Context) (more bool, err error) {
	return s.runIndependently(ctx, SuppliersJob, func([]string) (passes, error) {
		list, err := pgrows.All(ctx, s.Pool, scanDestination, `
			select `+destinationColumns+` from erp_destination
			where suppliers_due_at <= $1 and partners = '{}' and not keep_register`, s.Now())
		if err != nil {
			return nil, fmt.Errorf("find the supplier registers to load: %w", err)
		}
		due := passes{}
		for _, d := range list {
			due[d.Name] = func(ctx context.Context) (bool, error) { return false, s.loadRegister(ctx, d) }
		}
		return due, nil
	})
}

// loadRegister does nothing if the destination is paused, or another process has started the load.
func (s *Store) loadRegister(ctx context.Context, d *Destination) error {
	permit, err := s.admit(ctx, d, jobRegister)
	if permit == nil {
		return err
	}
	defer permit.Release(ctx)
	next := s.Now().Add(supplierInterval)
	claimed, err := s.Pool.Exec(ctx, `
		update erp_destination set suppliers_due_at = $4 where name = $1 and revision = $2 and suppliers_due_at <= $3`,
		d.Name, d.Revision, s.Now(), next)
	if err != nil || claimed.RowsAffected() == 0 {
		return err
	}
	a, failure := s.open(d)
	var result *SupplierLoad
	if lister, ok := a.(adapter.SupplierLister); ok {
		limited, cancel := context.WithTimeout(ctx, supplierTimeout)
		defer cancel()
		result = &SupplierLoad{At: s.Now().UTC()}
		listed, err := lister.Suppliers(limited)
		// The register counts as one subject, so that a missing right to read vendors does not stop the deliveries.
		if failure = errors.Join(err, s.reportHealth(ctx, permit, "register", err)); failure == nil {
			failure = s.replaceRegister(limited, d, listed, result)
		}
	}
	if failure != nil {
		result = &SupplierLoad{At: s.Now().UTC(), Failure: causeOf(failure)}
		next = s.Now().Add(supplierRetry)
	}
	_, err = s.Pool.Exec(ctx, `update erp_destination set suppliers = $2, suppliers_due_at = least(suppliers_due_at, $3) where name = $1`,
		d.Name, result, next)
	return errors.Join(failure, err)
}

func (s *Store) replaceRegister(ctx context.Context, d *Destination, listed []suppliers.Supplier, result *SupplierLoad) error {
	register := suppliers.Store{Pool: s.Pool}
	stored, err := register.List(ctx, d.Organisation, "", "", math.MaxInt32)
	if err != nil {
		return err
	}
	var partners []string
	for _, p := range s.Partners() {
		partners = append(partners, p.ID)
	}
	var entries []suppliers.Entry
	for i, x := range suppliers.Follow(s.place(d), stored, listed) {
		entries = append(entries, suppliers.Entry{Supplier: x, Line: i + 1})
	}
	entries, result.Skipped = usableVendors(entries, stored, partners)
	if len(entries) == 0 { // an empty register would switch the checks off
		return nil
	}
	load := suppliers.Load{Organisation: d.Organisation, Replace: true, DryRun: true}
	if load.Suppliers, err = suppliers.Check(entries, partners); err != nil {
		return err
	}
	result.Count = len(load.Suppliers)
	by := accounts.Identity{Person: reporter(d.Name)}
	effect, err := register.Apply(ctx, s.Accounts, by, load)
	if err != nil || effect.Added+effect.Changed+effect.Removed == 0 { // only a change is audited
		return err
	}
	if effect.Renumbered != nil { // first, so that a failure is repeated with the load
		if err := s.rereadBooks(ctx, d); err != nil {
			return err
		}
	}
	load.DryRun = false
	load.Also = func(ctx context.Context, tx pgx.Tx) error {
		return complete.MoveMappings(ctx, tx, d.Organisation, suppliers.Moves(stored, load.Suppliers))
	}
	_, err = register.Apply(ctx, s.Accounts, by, load)
	return err
}

// requestRegister makes the next load of the register due now. A block in the books has the vendor's current number, which the
// register may not know yet.
func (s *Store) requestRegister(ctx context.Context, d *Destination) error {
	if _, err := s.Pool.Exec(ctx, `update erp_destination set suppliers_due_at = least(suppliers_due_at, $2) where name = $1`,
		d.Name, s.Now()); err != nil {
		return fmt.Errorf("request a load of the supplier register: %w", err)
	}
	return nil
}

// rereadBooks makes the next read of the books a full one. A vendor's new number does not mark its records as changed.
func (s *Store) rereadBooks(ctx context.Context, d *Destination) error {
	return projection.Transact(ctx, s.Pool, func(tx pgx.Tx) error {
		return s.updateBooks(ctx, tx, d, func(u *books.Update) error {
			if !u.FullAt.IsZero() {
				u.FullAt = s.Now().UTC().Add(-fullReadInterval)
			}
			return nil
		})
	})
}

// usableVendors omits the invalid vendors, and those whose numbers the register cannot tell apart, such as 70 and 070.
// Merging those would trust the accounts of each for the other. Of these, a record that already had the number keeps it.
// It describes up to maxSkipped of the omitted vendors.
func usableVendors(entries []suppliers.Entry, stored []suppliers.Supplier, partners []string) (usable []suppliers.Entry, skipped []string) {
	holders := map[string]string{}
	for _, s := range stored {
		holders[suppliers.VendorKey(s.VendorNumber)] = suppliers.VendorKey(s.LastingNumber())
	}
	keys, faults := make([]string, len(entries)), make([]string, len(entries))
	numbers := map[string][]string{}
	for i, e := range entries {
		normalised, err := suppliers.Check([]suppliers.Entry{e}, partners)
		if found, invalid := errors.AsType[suppliers.Faults](err); invalid {
			faults[i] = found[0].Text
		}
		keys[i] = suppliers.VendorKey(normalised[0].VendorNumber)
		numbers[keys[i]] = append(numbers[keys[i]], e.VendorNumber)
	}
	for i, e := range entries {
		holds := e.Lineage.Record != "" && holders[keys[i]] == suppliers.VendorKey(e.LastingNumber())
		if same := numbers[keys[i]]; faults[i] == "" && len(same) > 1 && !holds {
			faults[i] = fmt.Sprintf("the vendor numbers %q and %q count as the same; change one in the ERP", same[0], same[1])
		}
		if faults[i] == "" {
			usable = append(usable, e)
		} else if len(skipped) < maxSkipped {
			skipped = append(skipped, oneLine(fmt.Sprintf("%s %s: %s", e.VendorNumber, e.Name, faults[i])))
		}
	}
	return usable, skipped
}
