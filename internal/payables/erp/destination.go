package erp

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/outbound"
	"github.com/edigw/edigw/internal/payables/books"
	"github.com/edigw/edigw/internal/payables/erp/adapter"
	"github.com/edigw/edigw/internal/payables/payment"
	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/partners"
)

// Destination is an ERP that receives the released invoices of an organisation, or of some of its partners.
type Destination struct {
	Name         string
	Organisation string
	Partners     []string // empty for the organisation's default destination; see also EntityPrefix
	Kind         string
	Settings     adapter.Settings
	KeepRegister bool  // do not load the supplier register from the ERP
	ThreeWay     *bool // for Put; nil keeps Books.ThreeWay, which is on for a new destination

	Revision    uuid.UUID
	CreatedAt   time.Time
	RecoveredAt time.Time // see Recovered
	Suppliers   *SupplierLoad
	Books       books.Books
}

const destinationColumns = `name, organisation_id, partners, kind, settings, keep_register, revision, created_at, recovered_at,
	suppliers, ` + books.Column

func scanDestination(row pgx.CollectableRow) (*Destination, error) {
	d := &Destination{}
	var recovered *time.Time
	err := row.Scan(&d.Name, &d.Organisation, &d.Partners, &d.Kind, &d.Settings, &d.KeepRegister, &d.Revision, &d.CreatedAt, &recovered,
		&d.Suppliers, &d.Books)
	if d.CreatedAt = d.CreatedAt.UTC(); recovered != nil {
		d.RecoveredAt = recovered.UTC()
	}
	return d, err
}

// Destinations returns all destinations, by name.
func (s *Store) Destinations(ctx context.Context) ([]*Destination, error) {
	return readDestinations(ctx, s.Pool)
}

func readDestinations(ctx context.Context, q pgrows.Querier) ([]*Destination, error) {
	list, err := pgrows.All(ctx, q, scanDestination, `select `+destinationColumns+` from erp_destination order by name`)
	if err != nil {
		return nil, fmt.Errorf("list ERP destinations: %w", err)
	}
	return list, nil
}

// Destination returns the named destination.
func (s *Store) Destination(ctx context.Context, name string) (*Destination, error) {
	return readDestination(ctx, s.Pool, name)
}

func readDestination(ctx context.Context, q pgrows.Querier, name string) (*Destination, error) {
	d, err := pgrows.One(ctx, q, scanDestination, `select `+destinationColumns+` from erp_destination where name = $1`, name)
	if errors.Is(err, pgx.ErrNoRows) {
		err = ErrNotFound
	}
	if err != nil {
		return nil, fmt.Errorf("ERP destination %q: %w", name, err)
	}
	return d, nil
}

// Served returns the partners that have a destination.
func (s *Store) Served(ctx context.Context) (map[string]bool, error) {
	list, err := s.Destinations(ctx)
	return s.servedBy(list...), err
}

func (s *Store) servedBy(list ...*Destination) map[string]bool {
	served := map[string]bool{}
	for _, d := range list {
		for _, p := range s.Partners() {
			if p.Organisation == d.Organisation && (len(d.Partners) == 0 || slices.Contains(d.Partners, p.ID)) {
				served[p.ID] = true
			}
		}
	}
	return served
}

// Kind returns the named kind, or nil.
func (s *Store) Kind(name string) *adapter.Kind {
	if i := slices.IndexFunc(s.Kinds, func(k adapter.Kind) bool { return k.Name == name }); i >= 0 {
		return &s.Kinds[i]
	}
	return nil
}

// Secrets returns the secrets that a completed destination refers to.
func (s *Store) Secrets(d *Destination) []outbox.SecretUse {
	if k := s.Kind(d.Kind); k != nil {
		return k.Secrets(d.Settings)
	}
	return nil
}

// SecretOwner returns the name under which a destination's secrets are stored.
func SecretOwner(destination string) string { return "erp/" + destination }

var destinationName = regexp.MustCompile(`^[a-z0-9][a-z0-9._-]{0,39}$`)

// Complete sets defaults and validates a destination. organisations lists the IDs of all organisations. The error is a
// *Refusal.
func (s *Store) Complete(d *Destination, organisations []string) error {
	if !destinationName.MatchString(d.Name) {
		return refuse("name", `must be a short name such as "erp" (up to 40 lower-case letters, digits, dots, hyphens and underscores)`)
	}
	if d.Organisation == "" && len(organisations) == 1 {
		d.Organisation = organisations[0]
	}
	if !slices.Contains(organisations, d.Organisation) {
		return refuse("organisation", "must be the ID of an organisation (%s)", strings.Join(organisations, ", "))
	}
	if !s.Organisation(d.Organisation).ChecksPayments() {
		return needsChecks(d.Organisation)
	}
	d.Partners = append([]string{}, slices.Compact(slices.Sorted(slices.Values(d.Partners)))...)
	for _, id := range d.Partners {
		if err := s.checkSelector(d.Organisation, id); err != nil {
			return err
		}
	}
	k := s.Kind(d.Kind)
	if k == nil {
		var names []string
		for _, k := range s.Kinds {
			names = append(names, k.Name)
		}
		return refuse("kind", "must be one of %s, not %q", strings.Join(names, ", "), d.Kind)
	}
	env := s.Env(d, nil)
	env.Secret = nil
	settings, err := k.Complete(d.Settings, env)
	if fault, ok := errors.AsType[*adapter.SettingError](err); ok {
		return refuse("settings."+fault.Field, "%s", fault.Text)
	}
	d.Settings = settings
	return err
}

// Put returns the change that creates or replaces a completed destination. It fails with a *Refusal if an invoice would
// have two destinations.
func (s *Store) Put(d *Destination) outbox.Change {
	return func(ctx context.Context, tx pgx.Tx) error {
		if err := requireChecks(ctx, tx, d.Organisation); err != nil {
			return err
		}
		if _, err := tx.Exec(ctx, `select pg_advisory_xact_lock(hashtext('edigw erp destinations'))`); err != nil {
			return fmt.Errorf("lock ERP destinations: %w", err)
		}
		all, err := readDestinations(ctx, tx)
		if err != nil {
			return err
		}
		for _, o := range all {
			shared := slices.IndexFunc(d.Partners, func(id string) bool { return slices.Contains(o.Partners, id) })
			switch {
			case o.Name == d.Name && o.Organisation != d.Organisation:
				return refuse("organisation", "destination %s belongs to organisation %s; choose another name", o.Name, o.Organisation)
			case o.Name == d.Name || o.Organisation != d.Organisation:
			case len(o.Partners) == 0 && len(d.Partners) == 0:
				return refuse("partners", "destination %s already receives the organisation's invoices; change it, or list the "+
					"partners whose invoices go to this one", o.Name)
			case shared >= 0:
				return refuse("partners", "destination %s already receives the invoices of %s", o.Name, d.Partners[shared])
			}
		}
		if _, err := tx.Exec(ctx, `
			insert into erp_destination (name, organisation_id, partners, kind, settings, keep_register, revision, created_at, suppliers_due_at)
			values ($1, $2, $3, $4, $5, $6, $7, $8, $8)
			on conflict (name) do update set partners = $3, kind = $4, keep_register = $6, revision = $7, suppliers_due_at = $8,
				settings = $5::jsonb || case when erp_destination.kind = $4 then erp_destination.settings - $9::text[] else '{}' end`,
			d.Name, d.Organisation, d.Partners, d.Kind, d.Settings, d.KeepRegister, s.NewID(), s.Now(), s.knownSettings(d)); err != nil {
			return fmt.Errorf("store ERP destination %s: %w", d.Name, err)
		}
		exists := slices.ContainsFunc(all, func(o *Destination) bool { return o.Name == d.Name })
		threeWay := d.ThreeWay
		if !exists && threeWay == nil {
			threeWay = new(true)
		}
		if err := s.configureBooks(ctx, tx, d, threeWay); err != nil {
			return err
		}
		if err := payment.RecheckRoutes(ctx, tx, d.Organisation, s.Partners()); err != nil {
			return err
		}
		if err := s.startAdvices(ctx, tx, d, all); err != nil {
			return err
		}
		served := s.servedBy(all...)
		for partner := range s.servedBy(d) {
			if !served[partner] {
				if err := listMissed(ctx, tx, partner, d.Name); err != nil {
					return err
				}
			}
		}
		if err := s.listEarlier(ctx, tx, d.Organisation); err != nil {
			return err
		}
		if exists {
			return nil
		}
		if err := s.adopt(ctx, tx, d); err != nil {
			return err
		}
		return s.Advices().adopt(ctx, tx, d)
	}
}

// listMissed puts the invoices that were released between a partner's former destination and its new one into the work
// queue. They may have been booked by hand in the meantime, so they are not sent.
func listMissed(ctx context.Context, tx pgx.Tx, partner, destination string) error {
	var last *time.Time
	if err := tx.QueryRow(ctx, `select max((progress ->> 'attempted')::timestamptz) from erp_handover where partner_id = $1`,
		partner).Scan(&last); err != nil {
		return fmt.Errorf("find the last hand-over of partner %s: %w", partner, err)
	}
	if last == nil {
		return nil
	}
	ids, keys, err := payment.ReleasedSince(ctx, tx, partner, "", *last)
	if err != nil {
		return err
	}
	if _, err := tx.Exec(ctx, `
		insert into erp_handover (partner_id, document_id, document_key, destination, progress)
		select $1, i.id, i.key, $2, $3 from unnest($4::uuid[], $5::uuid[]) as i (id, key)
		on conflict (partner_id, document_id) do update
		set destination = $2, progress = erp_handover.progress || $3, due_at = now() where erp_handover.state = 'not_sent'`,
		partner, destination, Progress{Unmanaged: true}, ids, keys); err != nil {
		return fmt.Errorf("list the invoices of partner %s that had no destination: %w", partner, err)
	}
	return nil
}

// adopt gives a new destination the documents that a removed one has delivered to the same ERP, so that their status is
// read again and they can be withdrawn.
func (s *Store) adopt(ctx context.Context, tx pgx.Tx, d *Destination) error {
	var ids []string
	for _, p := range s.Partners() {
		if p.Organisation == d.Organisation {
			ids = append(ids, p.ID)
		}
	}
	if _, err := tx.Exec(ctx, `
		update `+s.table()+` set destination = $1,
			poll_at = case when progress #>> '{entry,status}' is distinct from 'paid' then since end
		where partner_id = any ($2) and state = 'delivered' and progress ->> 'place' = $3
			and destination not in (select name from erp_destination where name <> $1)`, d.Name, ids, s.place(d)); err != nil {
		return fmt.Errorf("take over the invoices of a removed ERP destination: %w", err)
	}
	return nil
}

// Remove returns the change that deletes a destination. It fails with a *Refusal while documents wait for it. The finished
// hand-overs remain.
func (s *Store) Remove(name string) outbox.Change {
	return func(ctx context.Context, tx pgx.Tx) error {
		if err := s.removeBooks(ctx, tx, name); err != nil {
			return err
		}
		var found bool
		var open, advices int
		if err := tx.QueryRow(ctx, `
			with removed as (delete from erp_destination where name = $1 returning 1),
			unwatched as (update erp_handover set poll_at = null where destination = $1 and poll_at is not null),
			unwatched_advices as (update erp_advice set poll_at = null where destination = $1 and poll_at is not null)
			select exists (select from removed), count(*), (select count(*) from erp_advice where destination = $1 and `+isOpen+`)
			from erp_handover where destination = $1 and `+isOpen, name).Scan(&found, &open, &advices); err != nil {
			return fmt.Errorf("remove ERP destination %s: %w", name, err)
		}
		switch {
		case !found:
			return fmt.Errorf("ERP destination %q: %w", name, ErrNotFound)
		case open > 0:
			return refuse("", "%d of its invoices are unfinished; fix its settings so that they are delivered, or decide them", open)
		case advices > 0:
			return refuse("", "%d of its despatch advices are unfinished; wait until they are delivered, or decide them", advices)
		}
		return nil
	}
}

// Backfill returns the change that hands over the invoices that were released since the given time, while their partner
// had no destination, and those that were received since then while payment checks were off, if they pass the checks. It
// stores their number in n.
func (s *Store) Backfill(d *Destination, since time.Time, n *int) outbox.Change {
	return func(ctx context.Context, tx pgx.Tx) error {
		*n = 0
		all, err := readDestinations(ctx, tx)
		if err != nil {
			return err
		}
		companies := append([]partners.LegalEntity{{}}, s.Organisation(d.Organisation).LegalEntities...)
		for _, p := range s.Partners() {
			unchecked, err := s.backfillUnchecked(ctx, tx, all, d, p, since)
			if err != nil {
				return err
			}
			*n += unchecked
			for _, company := range companies {
				if to := route(all, p, company.ID); to == nil || to.Name != d.Name {
					continue
				}
				ids, keys, err := payment.ReleasedSince(ctx, tx, p.ID, company.ID, since)
				if err != nil {
					return err
				}
				tag, err := tx.Exec(ctx, `
					insert into erp_handover (partner_id, document_id, document_key, destination)
					select $1, i.id, i.key, $2 from unnest($3::uuid[], $4::uuid[]) as i (id, key)
					on conflict (partner_id, document_id) do update set due_at = now() where erp_handover.state = 'not_sent'`,
					p.ID, d.Name, ids, keys)
				if err != nil {
					return fmt.Errorf("queue the earlier invoices of partner %s: %w", p.ID, err)
				}
				*n += int(tag.RowsAffected())
			}
		}
		return s.listEarlier(ctx, tx, d.Organisation)
	}
}

// Recovered returns the change that records that the partners have resent everything that the last restore removed.
func (s *Store) Recovered(name string) outbox.Change {
	return func(ctx context.Context, tx pgx.Tx) error {
		_, err := tx.Exec(ctx, `update erp_destination set recovered_at = $2 where name = $1`, name, s.Now())
		return err
	}
}

// Recovering returns the time of the last restore while every received invoice may be a resent one, and otherwise nil.
func (s *Store) Recovering(ctx context.Context, d *Destination) (*time.Time, error) {
	restored, err := outbound.LastRestore(ctx, s.Pool)
	if err != nil || restored.IsZero() || !s.Now().Before(endOfRecovery(restored, d.RecoveredAt)) {
		return nil, err
	}
	return &restored, nil
}

// Refresh returns the change that makes the suppliers, the books and the statuses of unpaid invoices due to be read.
func (s *Store) Refresh(name string) outbox.Change {
	return func(ctx context.Context, tx pgx.Tx) error {
		var b pgx.Batch
		b.Queue(`update erp_destination set suppliers_due_at = $2, status_due_at = null, status_sweeps = null where name = $1`, name, s.Now())
		books.QueueRefresh(&b, name, s.Now())
		return tx.SendBatch(ctx, &b).Close()
	}
}

// Test checks a completed destination, which need not be stored, and describes what it found.
func (s *Store) Test(ctx context.Context, d *Destination, entered map[string]string) (string, error) {
	a, err := s.Kind(d.Kind).Open(d.Settings, s.Env(d, entered))
	if err != nil {
		return "", err
	}
	defer closeAdapter(a)
	tester, ok := a.(adapter.Tester)
	if !ok {
		return "The settings are valid. This kind of destination cannot be tested without sending an invoice.", nil
	}
	ctx, cancel := context.WithTimeout(ctx, testTimeout)
	defer cancel()
	found, err := tester.Test(ctx)
	if err != nil {
		return "", errors.New(causeOf(err))
	}
	return oneLine(found), nil
}

const testTimeout = 45 * time.Second

type openAdapter struct {
	adapter.Adapter
	revision uuid.UUID
}

// open returns the adapter for a revision of a destination.
func (s *Store) open(d *Destination) (adapter.Adapter, error) {
	name, forAdvices := s.channel(d.Name), s.forAdvices()
	s = s.shared()
	s.mu.Lock()
	defer s.mu.Unlock()
	old := s.adapters[name]
	if old != nil && old.revision == d.Revision {
		return old.Adapter, nil
	}
	k := s.Kind(d.Kind)
	if k == nil {
		return nil, fmt.Errorf("this gateway has no adapter %q", d.Kind)
	}
	open := k.Open
	if forAdvices {
		open = k.OpenAdvices
	}
	a, err := open(d.Settings, s.Env(d, nil))
	if err != nil {
		return nil, err
	}
	if old != nil {
		closeAdapter(old.Adapter)
	}
	if s.adapters == nil {
		s.adapters = map[string]*openAdapter{}
	}
	s.adapters[name] = &openAdapter{a, d.Revision}
	return a, nil
}

func closeAdapter(a adapter.Adapter) {
	if c, ok := a.(io.Closer); ok {
		_ = c.Close() // it holds only idle connections
	}
}

func (s *Store) place(d *Destination) string {
	if k := s.Kind(d.Kind); k != nil && s.forAdvices() {
		return k.Place(k.ForAdvices(d.Settings))
	} else if k != nil {
		return k.Place(d.Settings)
	}
	return d.Kind
}

// knownSettings returns the names of the settings that Put replaces. Any other belongs to a later release, and is kept.
func (s *Store) knownSettings(d *Destination) []string {
	names := slices.AppendSeq([]string{}, maps.Keys(d.Settings))
	if k := s.Kind(d.Kind); k != nil {
		for _, f := range k.Fields {
			names = append(names, f.Name)
		}
	}
	return names
}
