package partners

import (
	"cmp"
	"context"
	"crypto/sha256"
	"crypto/subtle"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/platform/periodic"
)

// Directory is an in-memory snapshot of the partners that is used when receiving messages. It is read without locks
// and replaced atomically, and is empty before the first Load.
//
// Lookups also return paused partners, so that the response can report the pause. Callers that authenticate must check
// Partner.Active.
type Directory struct {
	Store *Store
	Every time.Duration // polling interval of Watch; 0 means a second
	Log   *slog.Logger  // nil means slog.Default
	// Prepare, if not nil, is called with the newly loaded partners before their settings take effect.
	Prepare func(context.Context, []*Partner)
	// Changes, if not nil, suspends the polling of Watch while nothing changes.
	Changes periodic.Changes

	loading sync.Mutex // serialises loads, so that an older snapshot never replaces a newer one
	current atomic.Pointer[view]
	failing atomic.Bool // whether the latest check by Watch failed
}

// Stale reports whether the latest check for changes failed, so that the snapshot may be out of date.
func (d *Directory) Stale() bool { return d.failing.Load() }

// view is a snapshot of the configuration. It is immutable once published.
type view struct {
	counter       int64
	until         time.Time // when a grace period ends and a reload is due; zero if none is running
	partners      map[string]*Partner
	ordered       []*Partner                // by ID
	bySender      map[Identifier][]*Partner // by identifier, and by its caseless form; ordered by ID
	unaddressed   map[string][]*Partner     // the partners without identifiers, by name
	byAS2         map[as2Pair]*Partner
	byAS4         map[as4Pair]*Partner
	tokens        map[[32]byte]Token
	organisations map[string]map[Identifier]bool
	addresses     map[string][]Identifier // of each organisation, as configured
	specs         map[string]*OrganisationSpec
	own           ownAddresses
}

// Load reads the configuration from the database, even if its counter is unchanged, and replaces the snapshot.
func (d *Directory) Load(ctx context.Context) error {
	d.Store.cache().configuration.forget()
	d.Store.cache().retentions.forget()
	return d.load(ctx)
}

func (d *Directory) load(ctx context.Context) error {
	d.loading.Lock()
	defer d.loading.Unlock()
	c, err := d.Store.snapshot(ctx)
	if err != nil {
		return fmt.Errorf("load partners: %w", err)
	}
	v := &view{
		counter:       c.counter,
		partners:      map[string]*Partner{},
		bySender:      map[Identifier][]*Partner{},
		unaddressed:   map[string][]*Partner{},
		byAS2:         map[as2Pair]*Partner{},
		byAS4:         map[as4Pair]*Partner{},
		tokens:        map[[32]byte]Token{},
		organisations: map[string]map[Identifier]bool{},
		addresses:     map[string][]Identifier{},
		specs:         c.organisations,
		own:           indexOwnAddresses(c.organisations),
	}
	now := d.Store.now()
	for id, p := range sorted(c.partners) {
		v.partners[id] = p.value(now)
		v.ordered = append(v.ordered, v.partners[id])
		if old := d.Partner(id); old != nil && old.Policy.Guides.Equal(v.partners[id].Policy.Guides) {
			v.partners[id].Policy.Guides = old.Policy.Guides // they may have been compiled
		}
		if name := v.partners[id].Name; len(p.spec.Identifiers) == 0 {
			v.unaddressed[name] = append(v.unaddressed[name], v.partners[id])
		}
		for _, address := range p.spec.Identifiers {
			v.bySender[address] = addForOrganisation(v.bySender[address], v.partners[id])
			if folded, ok := address.caseless(); ok {
				v.bySender[folded] = addForOrganisation(v.bySender[folded], v.partners[id])
			}
		}
		if o := c.organisations[p.spec.Organisation]; o != nil {
			v.partners[id].AS2 = p.spec.AS2.over(o.AS2.Names)
			for _, from := range p.spec.AS2.Names {
				for _, to := range o.AS2.Names {
					v.byAS2[as2Pair{from, to}] = v.partners[id]
				}
			}
		}
		if p.spec.AS4.Profile != AS4None {
			v.byAS4[p.spec.AS4.pair()] = v.partners[id]
		}
	}
	for _, p := range v.partners {
		p.linkHub(v.partners[p.Routing.hub()])
	}
	markSuppliersOfSendingHubs(v.partners)
	v.markOpenConnections()
	if err := d.Store.loadPredecessors(ctx, v.partners); err != nil {
		return fmt.Errorf("load partners: %w", err)
	}
	if err := d.inForce(ctx, v); err != nil {
		return fmt.Errorf("load partners: %w", err)
	}
	for _, t := range c.tokens {
		if t.Revoked == nil {
			v.tokens[t.SHA256] = t
		}
	}
	for id, o := range c.organisations {
		v.organisations[id], v.addresses[id] = map[Identifier]bool{}, o.Identifiers
		for _, address := range o.recipients() {
			folded, _ := address.caseless()
			v.organisations[id][folded] = true
		}
	}
	if d.Prepare != nil {
		d.Prepare(ctx, slices.Clone(v.ordered))
	}
	d.current.Store(v)
	return nil
}

// inForce gives each partner the retention periods that are in force now. If rows were written with periods still
// awaiting the end of their grace period, their monthly partitions would be dropped too early. An unknown retention
// setting from a newer release is ignored here: it stops the purge, but must not stop messages from being received.
func (d *Directory) inForce(ctx context.Context, v *view) error {
	all, err := d.Store.Retentions(ctx)
	if errors.Is(err, ErrUnknownRetention) {
		return nil
	}
	if err != nil {
		return err
	}
	for id, p := range v.partners {
		r := all.Partners[id]
		if r == nil {
			continue
		}
		held := p.Retention.LegalHold // writes follow the configured hold; the purge honours the one in force
		p.Retention, p.KnownSince = r.InForce, r.KnownSince()
		p.Retention.LegalHold = held
		if !r.From.IsZero() && (v.until.IsZero() || r.From.Before(v.until)) {
			v.until = r.From
		}
	}
	return nil
}

// Reload loads the configuration immediately, without waiting for Watch. Call it after applying a change.
func (d *Directory) Reload(ctx context.Context) error { return d.Load(ctx) }

// Watch reloads the configuration whenever it changes, until ctx ends. While the database is unreachable, Watch keeps
// the last snapshot. It logs one message when the outage starts and another when it ends.
func (d *Directory) Watch(ctx context.Context) {
	periodic.Follow(ctx, cmp.Or(d.Every, time.Second), d.Changes, nil, func(bool) (again bool) {
		err := d.look(ctx)
		if ctx.Err() != nil {
			return false
		}
		log := d.Log
		if log == nil {
			log = slog.Default()
		}
		switch {
		case err != nil && !d.failing.Load():
			log.Error("the cached partner configuration may be out of date", "error", err)
		case err == nil && d.failing.Load():
			log.Info("the cached partner configuration is up to date again")
		}
		d.failing.Store(err != nil)
		return err != nil
	})
}

// look reloads if the counter has changed or a grace period has ended. Its timeout keeps polling from stalling.
func (d *Directory) look(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	var counter int64
	var now time.Time
	if err := d.Store.Pool.QueryRow(ctx, `select counter, now() from configuration`).Scan(&counter, &now); err != nil {
		return fmt.Errorf("read configuration counter: %w", err)
	}
	if v := d.current.Load(); v != nil && v.counter == counter && (v.until.IsZero() || now.Before(v.until)) {
		return nil
	}
	return d.load(ctx)
}

// Partner returns the partner with the given ID, or nil.
func (d *Directory) Partner(id string) *Partner {
	if v := d.current.Load(); v != nil {
		return v.partners[id]
	}
	return nil
}

// Partners returns all partners, ordered by ID.
func (d *Directory) Partners() []*Partner {
	v := d.current.Load()
	if v == nil {
		return nil
	}
	return slices.Clone(v.ordered)
}

// ByToken returns the owner of a token. ok is false if the token is unknown, expired or revoked.
func (d *Directory) ByToken(plain string) (p *Partner, ok bool) {
	v := d.current.Load()
	if v == nil {
		return nil, false
	}
	// The map is keyed by digest, so lookup timing reveals nothing about a token. The final comparison is constant-time.
	sum := sha256.Sum256([]byte(plain))
	t, found := v.tokens[sum]
	equal := subtle.ConstantTimeCompare(sum[:], t.SHA256[:]) == 1
	if !found || !equal || (t.Expires != nil && !d.Store.now().Before(*t.Expires)) {
		return nil, false
	}
	return v.partners[t.Partner], true
}

// BySender returns the partners with the given interchange address: at most one of each organisation.
//
// The qualifier (0007, ISA05) is part of the address, so the same ID with the qualifiers 14 and ZZZ forms two
// different addresses. Some partners use different qualifiers for test and production, or for X12 and EDIFACT, but the
// gateway does not guess: a partner must list every address that it uses.
func (d *Directory) BySender(p edi.Party) []*Partner {
	v := d.current.Load()
	if v == nil {
		return nil
	}
	address := Identifier{Qualifier: p.Qualifier, ID: p.ID}
	found := slices.Clone(v.bySender[address])
	if folded, ok := address.caseless(); ok {
		for _, other := range v.bySender[folded] {
			found = addForOrganisation(found, other)
		}
	}
	return found
}

// addForOrganisation appends p to list, unless list has a partner of its organisation.
func addForOrganisation(list []*Partner, p *Partner) []*Partner {
	if slices.ContainsFunc(list, func(q *Partner) bool { return q.Organisation == p.Organisation }) {
		return list
	}
	return append(list, p)
}

// IsOurs reports whether p is an address of the organisation. An organisation without identifiers accepts every
// recipient except the other organisations, and an unknown organisation accepts none.
func (d *Directory) IsOurs(organisation string, p edi.Party) bool {
	v := d.current.Load()
	if v == nil {
		return false
	}
	ids, known := v.organisations[organisation]
	if known && len(ids) == 0 {
		owners := d.Addressed(p)
		return len(owners) == 0 || slices.Contains(owners, organisation)
	}
	folded, _ := Identifier{Qualifier: p.Qualifier, ID: p.ID}.caseless()
	return ids[folded]
}

// Addresses returns the identifiers of an organisation, in the configured order.
func (d *Directory) Addresses(organisation string) []Identifier {
	if v := d.current.Load(); v != nil {
		return v.addresses[organisation]
	}
	return nil
}

// Organisation returns the settings of an organisation, which the caller must not change. They are empty if it is unknown.
func (d *Directory) Organisation(id string) *OrganisationSpec {
	if v := d.current.Load(); v != nil && v.specs[id] != nil {
		return v.specs[id]
	}
	return &OrganisationSpec{ID: id}
}

// MaySpeakFor reports whether one partner may deliver interchanges on behalf of another. The transport argument is the
// authenticated partner, and owner is the sender of the interchanges. Delivery is allowed if they are the same
// partner, or if the authenticated partner lists the sender in its speaks_for setting. The result is false if a pause
// stops the owner's interchanges; see Partner.Carries.
func (d *Directory) MaySpeakFor(transport, owner *Partner) bool {
	if transport == nil || owner == nil || !transport.Carries(owner.ID) || !owner.Active {
		return false
	}
	return transport.ID == owner.ID || slices.Contains(transport.SpeaksFor, owner.ID)
}

// caseless returns the lookup key of a Peppol participant identifier, which ignores case (Peppol Policy for use of
// Identifiers, policy 2). Its qualifier is an ISO 6523 code. Any other identifier is returned unchanged, with false.
func (id Identifier) caseless() (Identifier, bool) {
	if len(id.Qualifier) != 4 || strings.Trim(id.Qualifier, "0123456789") != "" {
		return id, false
	}
	return Identifier{Qualifier: "iso6523:" + id.Qualifier, ID: strings.ToLower(id.ID)}, true
}
