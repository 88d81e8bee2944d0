package complete

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/payables/suppliers"
	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/partners"
)

const mappingColumns = `kind, vendor_number, partner, code, target`

func scanMapping(row pgx.CollectableRow) (m Mapping, err error) {
	err = row.Scan(&m.Kind, &m.VendorNumber, &m.Partner, &m.Code, &m.Target)
	return m, err
}

// Cursor returns the position of a mapping in the list.
func (m Mapping) Cursor() string {
	k := m.key()
	cursor, _ := json.Marshal([]string{k.kind, k.vendor, k.partner, k.code}) // strings always encode
	return string(cursor)
}

// Mappings returns up to limit mappings that follow a [Mapping.Cursor]. kind may be empty. If search is not empty, they
// must have it as their vendor number or partner, or as part of their code or target.
func (s *Store) Mappings(ctx context.Context, organisation string, kind Kind, search, after string, limit int) ([]Mapping, error) {
	var k [4]string
	if json.Unmarshal([]byte(after), &k) != nil || strings.ContainsRune(strings.Join(k[:], ""), 0) {
		k = [4]string{}
	}
	list, err := pgrows.All(ctx, s.Pool, scanMapping, `
		select `+mappingColumns+` from erp_mapping
		where organisation_id = $1 and (kind, vendor_key, partner, code_key) > ($2, $3, $4, $5) and $6 in ('', kind)
		  and ($7 = '' or vendor_key = $8 or partner = lower($7) or strpos(lower(code), lower($7)) > 0 or strpos(lower(target), lower($7)) > 0)
		order by kind, vendor_key, partner, code_key limit $9`,
		organisation, k[0], k[1], k[2], k[3], string(kind), search, suppliers.VendorKey(search), limit)
	if err != nil {
		return nil, fmt.Errorf("list mappings: %w", err)
	}
	return list, nil
}

// Load is a change to an organisation's mappings.
type Load struct {
	Organisation string
	Entries      []Entry   // each replaces the mapping with its kind, scope and code
	Remove       []Mapping // their targets are ignored
	Replace      bool      // remove every mapping that is not in Entries
	DryRun       bool
}

// Effect describes what a load changes.
type Effect struct{ Added, Changed, Removed, Unchanged int }

// ErrNoMapping is the error for removing a mapping that does not exist.
var ErrNoMapping = errors.New("no such mapping")

// change is one changed mapping, as the audit log records it.
type change struct {
	Kind         Kind   `json:"kind"`
	VendorNumber string `json:"vendor_number,omitempty"`
	Partner      string `json:"partner,omitempty"`
	Code         string `json:"code"`
	Before       string `json:"before,omitempty"` // the target; empty for a new mapping
	After        string `json:"after,omitempty"`  // empty for a removed one
}

func (c change) key() storedKey { return Mapping{c.Kind, c.VendorNumber, c.Partner, c.Code, ""}.key() }

// changesPerEntry is the number of changes in one entry of the audit log.
const changesPerEntry = 200

// Apply validates a load and carries it out in one transaction with its audit entries. If it is invalid, the error is
// of type [suppliers.Faults] and nothing is changed.
func (s *Store) Apply(ctx context.Context, log *accounts.Store, by accounts.Identity, l Load) (effect Effect, err error) {
	vendors, errVendors := suppliers.VendorNumbers(ctx, s.Pool, l.Organisation)
	ids, errPartners := (&partners.Store{Pool: s.Pool}).IDs(ctx)
	if err := errors.Join(errVendors, errPartners); err != nil {
		return effect, err
	}
	mappings, err := check(l.Entries, vendors, ids)
	if err != nil {
		return effect, err
	}
	err = pgx.BeginFunc(ctx, s.Pool, func(tx pgx.Tx) error {
		if !l.DryRun {
			if _, err := tx.Exec(ctx, `
				insert into erp_mapping_set (organisation_id, revision) values ($1, 0)
				on conflict (organisation_id) do update set revision = erp_mapping_set.revision`, l.Organisation); err != nil {
				return fmt.Errorf("lock the mappings: %w", err)
			}
		}
		stored, err := pgrows.All(ctx, tx, scanMapping, `
			select `+mappingColumns+` from erp_mapping where organisation_id = $1 order by kind, vendor_key, partner, code_key`, l.Organisation)
		if err != nil {
			return fmt.Errorf("read the mappings: %w", err)
		}
		var changes []change
		if changes, effect, err = l.plan(stored, mappings); err != nil || l.DryRun || len(changes) == 0 {
			return err
		}
		if err := writeChanges(ctx, tx, l.Organisation, changes); err != nil {
			return fmt.Errorf("store mappings: %w", err)
		}
		for part := range slices.Chunk(changes, changesPerEntry) {
			detail, err := json.Marshal(map[string]any{"changes": part})
			if err == nil {
				err = log.Audit(ctx, tx, accounts.Entry{Who: by.Person, Role: by.Role, Action: "mappings.changed", Subject: l.Organisation, Detail: detail})
			}
			if err != nil {
				return err
			}
		}
		return nil
	})
	return effect, err
}

func (l Load) plan(stored, mappings []Mapping) (changes []change, e Effect, err error) {
	left := map[storedKey]string{}
	for _, m := range stored {
		left[m.key()] = m.Target
	}
	for _, m := range mappings {
		before := left[m.key()]
		delete(left, m.key())
		switch before {
		case m.Target:
			e.Unchanged++
			continue
		case "":
			e.Added++
		default:
			e.Changed++
		}
		changes = append(changes, change{m.Kind, m.VendorNumber, m.Partner, m.Code, before, m.Target})
	}
	named := map[storedKey]bool{}
	for _, m := range l.Remove {
		if named[m.key()] = true; left[m.key()] == "" {
			return nil, Effect{}, fmt.Errorf("%.20s %.100q: %w for that supplier, partner or organisation, or it is also being loaded", m.Kind, m.Code, ErrNoMapping)
		}
	}
	for _, m := range stored {
		if left[m.key()] != "" && (l.Replace || named[m.key()]) {
			changes = append(changes, change{m.Kind, m.VendorNumber, m.Partner, m.Code, m.Target, ""})
			e.Removed++
		}
	}
	return changes, e, nil
}

func writeChanges(ctx context.Context, tx pgx.Tx, organisation string, changes []change) error {
	var kinds, vendors, partners, codes []string
	var rows [][]any
	for _, c := range changes {
		k := c.key()
		if c.Before != "" {
			kinds, vendors, partners, codes = append(kinds, k.kind), append(vendors, k.vendor), append(partners, k.partner), append(codes, k.code)
		}
		if c.After != "" {
			rows = append(rows, []any{organisation, k.vendor, k.code, k.kind, c.VendorNumber, k.partner, c.Code, c.After})
		}
	}
	if _, err := tx.Exec(ctx, `
		with counted as (update erp_mapping_set set revision = revision + 1 where organisation_id = $1)
		delete from erp_mapping where organisation_id = $1
		  and (kind, vendor_key, partner, code_key) in (select * from unnest($2::text[], $3::text[], $4::text[], $5::text[]))`,
		organisation, kinds, vendors, partners, codes); err != nil {
		return err
	}
	_, err := tx.CopyFrom(ctx, pgx.Identifier{"erp_mapping"}, strings.Split("organisation_id, vendor_key, code_key, "+mappingColumns, ", "),
		pgx.CopyFromRows(rows))
	return err
}

// MoveMappings gives the mappings of vendor numbers to other numbers, all at once, so that two vendors can exchange
// theirs. A moved mapping replaces one with its kind and code.
func MoveMappings(ctx context.Context, tx pgx.Tx, organisation string, moves []suppliers.Renumbering) error {
	targets := map[string]string{}
	var keys []string
	for _, m := range moves {
		targets[suppliers.VendorKey(m.From)] = m.To
		keys = append(keys, suppliers.VendorKey(m.From), suppliers.VendorKey(m.To))
	}
	if _, err := tx.Exec(ctx, `select from erp_mapping_set where organisation_id = $1 for update`, organisation); err != nil {
		return fmt.Errorf("lock the mappings: %w", err)
	}
	stored, err := pgrows.All(ctx, tx, scanMapping, `
		select `+mappingColumns+` from erp_mapping where organisation_id = $1 and vendor_key = any ($2)`, organisation, keys)
	if err != nil {
		return fmt.Errorf("read the mappings: %w", err)
	}
	var moved []Mapping
	l := Load{}
	for _, m := range stored {
		if to, found := targets[suppliers.VendorKey(m.VendorNumber)]; found {
			l.Remove = append(l.Remove, m)
			m.VendorNumber = to
			moved = append(moved, m)
		}
	}
	filled := map[storedKey]bool{}
	for _, m := range moved {
		filled[m.key()] = true
	}
	l.Remove = slices.DeleteFunc(l.Remove, func(m Mapping) bool { return filled[m.key()] })
	changes, _, err := l.plan(stored, moved)
	if err != nil || len(changes) == 0 {
		return err
	}
	if err := writeChanges(ctx, tx, organisation, changes); err != nil {
		return fmt.Errorf("move mappings: %w", err)
	}
	return nil
}
