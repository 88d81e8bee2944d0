package suppliers

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/internal/doc/identity"
	"github.com/edigw/edigw/internal/postgres/pgrows"
)

// Store reads and changes the register.
type Store struct{ Pool *pgxpool.Pool }

const supplierColumns = `vendor_number, name, identifiers, partners, accounts, currency, payment_days, country, ` +
	`blocked, account_terms, account_authors, lineage`

func scan(row pgx.CollectableRow) (Supplier, error) { return scanWith(row) }

// scanWith reads supplierColumns, and the columns that follow them into more.
func scanWith(row pgx.CollectableRow, more ...any) (s Supplier, err error) {
	fields := []any{&s.VendorNumber, &s.Name, &s.Identifiers, &s.Partners, &s.Accounts, &s.Currency, &s.PaymentDays, &s.Country,
		&s.Blocked, &s.Terms, &s.Authors, &s.Lineage}
	err = row.Scan(append(fields, more...)...)
	for _, list := range []*[]string{&s.Identifiers, &s.Partners, &s.Accounts} {
		if len(*list) == 0 {
			*list = nil
		}
	}
	return s, err
}

// List returns up to limit suppliers that follow the given vendor number. If search is not empty, they must have it as
// their vendor number, identifier, partner or account, or as part of their name.
func (s Store) List(ctx context.Context, organisation, search, after string, limit int) ([]Supplier, error) {
	list, err := pgrows.All(ctx, s.Pool, scan, `
		select `+supplierColumns+` from supplier
		where organisation_id = $1 and vendor_key > $2
		  and ($3 = '' or vendor_key = $4 or strpos(lower(name), lower($3)) > 0 or lower($3) = any (partners)
		       or search_keys && $5 or $6 = any (accounts))
		order by vendor_key limit $7`,
		organisation, VendorKey(after), search, VendorKey(search), searchKeys([]string{search}), identity.NormalAccount(search), limit)
	if err != nil {
		return nil, fmt.Errorf("list suppliers: %w", err)
	}
	return list, nil
}

// Revisions returns a number for each organisation whose register has ever been loaded. Every change increases it.
func Revisions(ctx context.Context, q pgrows.Querier) (map[string]int64, error) {
	revisions := map[string]int64{}
	var organisation string
	var revision int64
	err := pgrows.Each(ctx, q, []any{&organisation, &revision}, func() { revisions[organisation] = revision },
		`select organisation_id, revision from supplier_register`)
	if err != nil {
		return nil, fmt.Errorf("read the revisions of the supplier register: %w", err)
	}
	return revisions, nil
}

// ChangedSince returns those of the vendor numbers whose entries have been changed or removed after a revision.
func ChangedSince(ctx context.Context, q pgrows.Querier, organisation string, revision int64, numbers []string) ([]string, error) {
	keys := make([]string, len(numbers))
	for i, n := range numbers {
		keys[i] = VendorKey(n)
	}
	changed, err := pgrows.All(ctx, q, pgx.RowTo[string], `
		select number from unnest($3::text[], $4::text[]) as v (number, key)
		where not exists (select from supplier where organisation_id = $1 and vendor_key = key and revision <= $2)`,
		organisation, revision, numbers, keys)
	if err != nil {
		return nil, fmt.Errorf("find the changed suppliers: %w", err)
	}
	return changed, nil
}

// BlockedAmong returns those of the vendor numbers whose suppliers are blocked.
func BlockedAmong(ctx context.Context, q pgrows.Querier, organisation string, numbers []string) ([]string, error) {
	keys := make([]string, len(numbers))
	for i, n := range numbers {
		keys[i] = VendorKey(n)
	}
	blocked, err := pgrows.All(ctx, q, pgx.RowTo[string], `
		select number from unnest($2::text[], $3::text[]) as v (number, key)
		where exists (select from supplier where organisation_id = $1 and vendor_key = key and blocked)`,
		organisation, numbers, keys)
	if err != nil {
		return nil, fmt.Errorf("find the blocked suppliers: %w", err)
	}
	return blocked, nil
}

// VendorNumbers returns the vendor numbers of an organisation by their [VendorKey].
func VendorNumbers(ctx context.Context, q pgrows.Querier, organisation string) (map[string]string, error) {
	numbers := map[string]string{}
	var key, number string
	err := pgrows.Each(ctx, q, []any{&key, &number}, func() { numbers[key] = number },
		`select vendor_key, vendor_number from supplier where organisation_id = $1`, organisation)
	if err != nil {
		return nil, fmt.Errorf("read the vendor numbers: %w", err)
	}
	return numbers, nil
}

// Load is a change to an organisation's register.
type Load struct {
	Organisation string
	Suppliers    []Supplier // checked by [Check]; each replaces the entry with its vendor number
	Remove       []string   // vendor numbers
	Replace      bool       // remove every entry that is not in Suppliers
	DryRun       bool

	// Also, if not nil, runs in the transaction of a load that changes the register.
	Also func(context.Context, pgx.Tx) error

	user string // empty for a load from an ERP
}

// Result describes the effect of a load.
type Result struct {
	Added, Changed, Removed, Unchanged int
	Accounts                           []AccountChange
	Restricted                         []Supplier // those whose block or account terms have changed
	Renumbered                         []Renumbering
}

// Renumbering is a change of a vendor number.
type Renumbering struct{ From, To string }

// AccountChange lists the bank accounts that a load adds to or removes from one supplier.
type AccountChange struct {
	VendorNumber, Name string
	Added, Removed     []string
	Partners           []string
}

// ErrNotRegistered is the error for removing a vendor number that is not in the register.
var ErrNotRegistered = errors.New("not in the supplier register")

// apply carries out a load in tx. Concurrent loads of one organisation wait for each other.
func (l Load) apply(ctx context.Context, tx pgx.Tx) (r Result, err error) {
	if !l.DryRun {
		if _, err := tx.Exec(ctx, `
			insert into supplier_register (organisation_id, revision) values ($1, 0)
			on conflict (organisation_id) do update set revision = supplier_register.revision`, l.Organisation); err != nil {
			return r, fmt.Errorf("lock the supplier register: %w", err)
		}
	}
	stored, err := pgrows.All(ctx, tx, scan, `select `+supplierColumns+` from supplier where organisation_id = $1 order by vendor_key`, l.Organisation)
	if err != nil {
		return r, fmt.Errorf("read the supplier register: %w", err)
	}
	write, remove, r, err := l.plan(stored)
	if err != nil || l.DryRun || len(write)+len(remove) == 0 {
		return r, err
	}
	for _, s := range write {
		remove = append(remove, VendorKey(s.VendorNumber))
	}
	var revision int64
	if err := tx.QueryRow(ctx, `
		with removed as (delete from supplier where organisation_id = $1 and vendor_key = any ($2))
		update supplier_register set revision = revision + 1 where organisation_id = $1 returning revision`,
		l.Organisation, remove).Scan(&revision); err != nil {
		return r, fmt.Errorf("remove suppliers: %w", err)
	}
	_, err = tx.CopyFrom(ctx, pgx.Identifier{"supplier"},
		strings.Split("organisation_id, revision, vendor_key, name_key, search_keys, "+supplierColumns, ", "),
		pgx.CopyFromSlice(len(write), func(i int) ([]any, error) {
			s := &write[i]
			array := func(list []string) []string { return append([]string{}, list...) } // nil would be null
			return []any{l.Organisation, revision, VendorKey(s.VendorNumber), identity.NormalName(s.Name), s.indexKeys(),
				s.VendorNumber, s.Name, array(s.Identifiers), array(s.Partners), array(s.Accounts), s.Currency, s.PaymentDays, s.Country,
				s.Blocked, s.Terms, s.Authors, s.Lineage}, nil
		}))
	if err != nil {
		return r, fmt.Errorf("store suppliers: %w", err)
	}
	if l.Also != nil {
		return r, l.Also(ctx, tx)
	}
	return r, nil
}

// plan returns the suppliers to write and the keys of those to remove.
func (l Load) plan(stored []Supplier) (write []Supplier, remove []string, r Result, err error) {
	left := map[string]Supplier{}
	byLasting := map[string]string{}
	for _, s := range stored {
		left[VendorKey(s.VendorNumber)] = s
		byLasting[VendorKey(s.LastingNumber())] = VendorKey(s.VendorNumber)
	}
	taken := map[string]bool{}
	for _, s := range l.Suppliers {
		taken[VendorKey(s.VendorNumber)] = true
	}
	compareAccounts := func(s Supplier, before, after []string) {
		missing := func(list, from []string) []string {
			return slices.DeleteFunc(slices.Clone(list), func(account string) bool { return slices.Contains(from, account) })
		}
		if !slices.Equal(before, after) {
			r.Accounts = append(r.Accounts, AccountChange{s.VendorNumber, s.Name, missing(after, before), missing(before, after), s.Partners})
		}
	}
	for _, s := range l.Suppliers {
		key := VendorKey(s.VendorNumber)
		if s.Lineage.Record != "" {
			key = byLasting[VendorKey(s.LastingNumber())]
		} else {
			s.Lineage = left[key].Lineage
		}
		before, known := left[key]
		delete(left, key)
		if known && key != VendorKey(s.VendorNumber) {
			remove = append(remove, key)
			r.Renumbered = append(r.Renumbered, Renumbering{before.VendorNumber, s.VendorNumber})
		}
		s.Authors = before.authorsAfter(l.user, &s)
		switch {
		case !known:
			r.Added++
		case reflect.DeepEqual(before, s):
			r.Unchanged++
			continue
		default:
			r.Changed++
		}
		if s.Blocked != before.Blocked || !slices.Equal(s.Terms, before.Terms) {
			r.Restricted = append(r.Restricted, s)
		}
		write = append(write, s)
		compareAccounts(s, before.Accounts, s.Accounts)
	}
	named := map[string]bool{}
	for _, number := range l.Remove {
		if _, known := left[VendorKey(number)]; !known {
			return nil, nil, Result{}, fmt.Errorf("vendor number %q is %w, or is also being loaded", number, ErrNotRegistered)
		}
		named[VendorKey(number)] = true
	}
	for _, s := range stored {
		key := VendorKey(s.VendorNumber)
		if _, unlisted := left[key]; unlisted && (l.Replace || named[key] || taken[key]) {
			remove = append(remove, key)
			r.Removed++
			compareAccounts(s, s.Accounts, nil)
		}
	}
	return write, remove, r, nil
}
