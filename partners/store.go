package partners

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/internal/doc/guideset"
	"github.com/edigw/edigw/internal/store/approval"
	"github.com/edigw/edigw/internal/store/paymentchecks"
)

// ErrUnknown indicates that a partner or token does not exist.
var ErrUnknown = errors.New("not found")

// Store keeps the configuration in PostgreSQL. It decodes the whole configuration once for each change, so reuse a Store.
type Store struct {
	Pool *pgxpool.Pool
	By   string           // the user recorded in revisions; may be empty
	Now  func() time.Time // clock for tokens and expiry; nil means time.Now. Revisions use database time
	// Refuses, if not nil, checks a configured URL against the egress policy.
	Refuses func(address string) error
	// RefusesServer is like Refuses, for an address of the form host:port.
	RefusesServer func(address string) error
	// CheckGuide, if not nil, finds the mistakes in a new or changed guide.
	CheckGuide guideset.Checker
	NewID      func() uuid.UUID // nil means UUIDv7
	// ReviewSwitch, if not nil, is called for each change of an organisation's payment_checks.
	ReviewSwitch SwitchReviewer
	// CheckKey, if not nil, checks a new or changed route.key.
	CheckKey KeyChecker
	// IsOwnCertificate, if not nil, reports whether a certificate in DER is for one of the organisation's private keys.
	IsOwnCertificate func(ctx context.Context, tx pgx.Tx, organisation string, der []byte) (bool, error)
	// Subscribers, if not nil, returns the names of the subscriptions that list the ID of a partner or organisation.
	Subscribers func(ctx context.Context, tx pgx.Tx, id string) ([]string, error)
	// HasDocuments, if not nil, reports whether the duplicate check knows a document that a partner received in the periods.
	HasDocuments func(ctx context.Context, tx pgx.Tx, partner string, periods Periods) (bool, error)
	// BeforeMove, if not nil, is called before a partner is stored with another organisation.
	BeforeMove func(ctx context.Context, tx pgx.Tx, partner, organisation string) error

	requester *approval.Person // see AsRequester
	shared    *cache           // see Store.cache
}

// As returns a store that records person as the author of its changes.
func (s *Store) As(person string) *Store {
	s.cache() // so that the copy shares it
	as := *s
	as.By = person
	return &as
}

func (s *Store) now() time.Time {
	if s.Now != nil {
		return s.Now().UTC()
	}
	return time.Now().UTC()
}

func (s *Store) newID() (uuid.UUID, error) {
	if s.NewID != nil {
		return s.NewID(), nil
	}
	return uuid.NewV7()
}

// List returns all partners, ordered by ID.
func (s *Store) List(ctx context.Context) ([]*Partner, error) {
	c, err := s.snapshot(ctx)
	if err != nil {
		return nil, fmt.Errorf("list partners: %w", err)
	}
	now := s.now()
	var list []*Partner
	for _, id := range slices.Sorted(maps.Keys(c.partners)) {
		list = append(list, c.partner(id, now))
	}
	return list, nil
}

// IDs returns the IDs of all partners without reading their configuration.
func (s *Store) IDs(ctx context.Context) (ids []string, err error) {
	if err := s.Pool.QueryRow(ctx, `select array(select partner_id from partner order by partner_id)`).Scan(&ids); err != nil {
		return nil, fmt.Errorf("list partners: %w", err)
	}
	return ids, nil
}

// Speakers maps each partner to the other partners that may deliver its interchanges.
func (s *Store) Speakers(ctx context.Context) (of map[string][]string, err error) {
	d, err := s.decoded(ctx)
	if err != nil {
		return nil, fmt.Errorf("read speaks_for: %w", err)
	}
	of = map[string][]string{}
	for _, p := range d.summaries {
		for _, owner := range p.SpeaksFor {
			of[owner] = append(of[owner], p.ID)
		}
	}
	return of, nil
}

// Get returns one partner. The error wraps ErrUnknown if it does not exist.
func (s *Store) Get(ctx context.Context, id string) (*Partner, error) {
	c, err := s.snapshotOf(ctx, id)
	if err != nil {
		return nil, err
	}
	return c.partner(id, s.now()), nil
}

// WithOrganisations is like Get for several partners, and also returns their organisations. Both maps are keyed by ID.
func (s *Store) WithOrganisations(ctx context.Context, ids []string) (map[string]*Partner, map[string]OrganisationSpec, error) {
	c, err := s.snapshotOf(ctx, ids...)
	if err != nil {
		return nil, nil, err
	}
	found := map[string]*Partner{}
	for id := range c.partners {
		found[id] = c.partner(id, s.now())
	}
	organisations := map[string]OrganisationSpec{}
	for id, o := range c.organisations {
		organisations[id] = *o
	}
	return found, organisations, nil
}

// Organisations returns all organisations, ordered by ID.
func (s *Store) Organisations(ctx context.Context) ([]OrganisationSpec, error) {
	d, err := s.decoded(ctx)
	if err != nil {
		return nil, fmt.Errorf("list organisations: %w", err)
	}
	var list []OrganisationSpec
	for _, o := range sorted(d.organisations) {
		list = append(list, *o)
	}
	return deepCopy(&list)
}

// Export returns YAML that can be applied again without change: the whole configuration, or the partners in ids with
// their organisations. Issued tokens are not part of the configuration and are omitted.
func (s *Store) Export(ctx context.Context, ids ...string) ([]byte, error) {
	if len(ids) > 0 {
		c, err := s.snapshotOf(ctx, ids...)
		if err != nil {
			return nil, err
		}
		return c.export(ids)
	}
	c, err := s.snapshot(ctx)
	if err != nil {
		return nil, fmt.Errorf("export partners: %w", err)
	}
	return c.export(slices.Sorted(maps.Keys(c.partners)))
}

// export returns YAML for all loaded organisations, followed by the given partners. Each document starts with a comment
// that identifies its revision.
func (c *configuration) export(ids []string) ([]byte, error) {
	var out bytes.Buffer
	write := func(s Spec, revision int32, applied time.Time) error {
		text, err := Write([]Spec{s})
		if err != nil {
			return err
		}
		if out.Len() > 0 {
			out.WriteString("---\n")
		}
		kind, id := s.name()
		out.WriteString(heading(kind, id, revision, applied))
		out.Write(text)
		return nil
	}
	for _, id := range slices.Sorted(maps.Keys(c.organisations)) {
		if err := write(Spec{Organisation: c.organisations[id]}, c.revisions[id], c.applied[id]); err != nil {
			return nil, err
		}
	}
	for _, id := range ids {
		if err := write(Spec{Partner: &c.partners[id].spec}, c.partners[id].revision, c.partners[id].applied); err != nil {
			return nil, err
		}
	}
	return out.Bytes(), nil
}

// configuration is a snapshot of the configuration tables.
type configuration struct {
	counter       int64
	organisations map[string]*OrganisationSpec
	revisions     map[string]int32     // of organisations
	applied       map[string]time.Time // of organisations
	partners      map[string]*stored
	hubs          map[string]*stored // the hubs named in route.via; set only in a partial snapshot
	tokens        []Token
}

// stored is one row of partner.
type stored struct {
	spec                  PartnerSpec
	revision              int32
	applied               time.Time
	connected             time.Time
	testedFrom, liveSince time.Time
	checkedSince          pgtype.Timestamptz // see paymentchecks.Since
	earlier               []KeySettings      // newest first, Before unused
	migratedOriginals     Days               // see keepMigratedOriginals; 0 once originals or payloads has been changed
}

func (p *stored) value(now time.Time) *Partner {
	v := p.spec.partner(p.revision, p.connected, p.earlier, now)
	v.TestedFrom, v.LiveSince = p.testedFrom, p.liveSince
	v.PaymentChecksOff = p.checkedSince.InfinityModifier == pgtype.Infinity
	v.PaymentChecksSince = p.checkedSince.Time.UTC()
	return v
}

// selectPartners selects the columns that takePartners reads. A testing stage begins with the partner's first revision.
var selectPartners = `
	select spec, revision, applied_at, connected_on, earlier_keys,
		case when live_since is not null then (
			select r.applied_at from partner_revision r where r.partner_id = p.partner_id and r.revision = 1) end,
		live_since, migrated_originals, ` + paymentchecks.Since("p.partner_id") + `
	from partner p`

// snapshotOf reads a consistent snapshot of the given partners and their organisations and hubs, without the counter or
// tokens. The error wraps ErrUnknown if a partner does not exist.
func (s *Store) snapshotOf(ctx context.Context, ids ...string) (*configuration, error) {
	c := &configuration{organisations: map[string]*OrganisationSpec{}, revisions: map[string]int32{}, applied: map[string]time.Time{}, partners: map[string]*stored{}}
	err := s.atOnce(ctx, func(tx pgx.Tx) error {
		rows, err := tx.Query(ctx, selectPartners+` where partner_id = any($1)`, ids)
		if err := c.takePartners(rows, err); err != nil {
			return fmt.Errorf("read partners: %w", err)
		}
		if err := c.readHubs(ctx, tx); err != nil {
			return fmt.Errorf("read hubs: %w", err)
		}
		var organisations []string
		for _, id := range ids {
			p := c.partners[id]
			if p == nil {
				return fmt.Errorf("partner %s: %w", id, ErrUnknown)
			}
			organisations = append(organisations, p.spec.Organisation)
		}
		rows, err = tx.Query(ctx, `select spec, revision, applied_at from organisation where organisation_id = any($1)`, organisations)
		if err := c.takeOrganisations(rows, err); err != nil {
			return fmt.Errorf("read organisations: %w", err)
		}
		return nil
	})
	return c, err
}

// atOnce runs do in a read-only REPEATABLE READ transaction, so that all its queries see the same snapshot.
func (s *Store) atOnce(ctx context.Context, do func(tx pgx.Tx) error) error {
	return pgx.BeginTxFunc(ctx, s.Pool, pgx.TxOptions{IsoLevel: pgx.RepeatableRead, AccessMode: pgx.ReadOnly}, do)
}

// read loads the whole configuration in tx.
func read(ctx context.Context, tx pgx.Tx) (*configuration, error) {
	c := &configuration{organisations: map[string]*OrganisationSpec{}, revisions: map[string]int32{}, applied: map[string]time.Time{}, partners: map[string]*stored{}}
	if err := tx.QueryRow(ctx, `select counter from configuration`).Scan(&c.counter); err != nil {
		return nil, fmt.Errorf("read configuration counter: %w", err)
	}
	rows, err := tx.Query(ctx, `select spec, revision, applied_at from organisation`)
	if err := c.takeOrganisations(rows, err); err != nil {
		return nil, fmt.Errorf("read organisations: %w", err)
	}
	rows, err = tx.Query(ctx, selectPartners)
	if err := c.takePartners(rows, err); err != nil {
		return nil, fmt.Errorf("read partners: %w", err)
	}
	rows, err = tx.Query(ctx, `
		select partner_id, token_id, label, sha256, declared, created_at, expires_at, revoked_at
		from partner_token order by partner_id, created_at, token_id`)
	c.tokens, err = takeTokens(rows, err)
	return c, err
}

// takeOrganisations scans organisation rows into c. Its arguments are the results of Query.
func (c *configuration) takeOrganisations(rows pgx.Rows, err error) error {
	if err != nil {
		return err
	}
	var spec []byte
	var revision int32
	var applied time.Time
	_, err = pgx.ForEachRow(rows, []any{&spec, &revision, &applied}, func() error {
		o := &OrganisationSpec{}
		if err := json.Unmarshal(spec, o); err != nil {
			return err
		}
		o.normalise()
		c.organisations[o.ID], c.revisions[o.ID], c.applied[o.ID] = o, revision, applied
		return nil
	})
	return err
}

// takePartners scans the rows of selectPartners into c. Its arguments are the results of Query.
func (c *configuration) takePartners(rows pgx.Rows, err error) error {
	if err != nil {
		return err
	}
	var spec, earlier []byte
	var row stored
	var testedFrom, liveSince, checkedSince pgtype.Timestamptz
	var originals int
	columns := []any{&spec, &row.revision, &row.applied, &row.connected, &earlier, &testedFrom, &liveSince, &originals, &checkedSince}
	_, err = pgx.ForEachRow(rows, columns, func() (err error) {
		p := &stored{revision: row.revision, applied: row.applied, connected: row.connected.UTC(),
			testedFrom: testedFrom.Time.UTC(), liveSince: liveSince.Time.UTC(), migratedOriginals: Days(originals),
			checkedSince: checkedSince}
		if p.spec, err = partnerSpec(spec); err != nil {
			return err
		}
		c.partners[p.spec.ID] = p
		return json.Unmarshal(earlier, &p.earlier)
	})
	return err
}
