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

	"github.com/jackc/pgx/v5"
)

func (s RetentionSpec) windows() Retention { return s.Limited().durations() }

func (s RetentionSpec) durations() Retention {
	return Retention{
		AtMost:           s.AtMost.Duration(),
		DedupWindow:      s.DedupWindow.Duration(),
		RetryWindow:      s.RetryWindow.Duration(),
		Payloads:         s.Payloads.Duration(),
		Acknowledgements: s.Acknowledgements.Duration(),
		Quarantine:       s.Quarantine.Duration(),
		Deliveries:       s.Deliveries.Duration(),
		Originals:        s.Originals.Duration(),
		Records:          s.Records.Duration(),
		Invoices:         s.Documents.Invoice.Duration(),
		Despatches:       s.Documents.Despatch.Duration(),
		OtherDocuments:   s.Documents.Other.Duration(),
		LegalHold:        s.LegalHold,
	}
}

// Retained holds a partner's configured and effective retention periods.
type Retained struct {
	Set     Retention // as currently configured
	InForce Retention // for each period, the longest value still within its grace period
	From    time.Time // when Set takes full effect; zero if it is already in effect

	// Grace is how long a reduced period keeps its old value, so that a mistake can be undone before data is purged.
	Grace time.Duration

	Organisation string // the partner's current one

	history []dated          // oldest first
	spec    RetentionSpec    // as currently configured
	of      []RetentionClass // the classes from which spec inherits, in order of precedence
	names   []string         // the names of those classes, as Origins reports them
}

type dated struct {
	from  time.Time
	grace time.Duration
	Retention
}

// KnownSince returns the time from which duplicate detection is reliable for the whole deduplication window. Extending
// the window does not restore purged keys, so a message from before that time may be a duplicate whose key has been
// purged.
func (r *Retained) KnownSince() (since time.Time) {
	for i := 1; i < len(r.history); i++ {
		before := Retained{history: r.history[:i]}
		before.settle(r.history[i].from)
		if kept := before.InForce.DedupWindow; kept < r.history[i].DedupWindow {
			if from := r.history[i].from.Add(-kept); from.After(since) {
				since = from
			}
		}
	}
	return since
}

// Ever returns each distinct set of periods that has ever been in force for the partner, including during grace
// periods. Every stored row was assigned its purge date according to one of these sets.
func (r *Retained) Ever() []Retention {
	list := []Retention{r.InForce}
	for _, d := range r.history {
		if !slices.Contains(list, d.Retention) {
			list = append(list, d.Retention)
		}
	}
	return list
}

// With returns the retention that would be in force if the given periods were configured and their grace period had
// ended.
func (r *Retained) With(set Retention) *Retained {
	return &Retained{Set: set, InForce: set, Organisation: r.Organisation, history: r.history}
}

// longer extends each period of r to at least its value in o. For documents and records, zero means permanent retention
// and takes precedence.
func (r *Retention) longer(o Retention) {
	if o.OriginalsPeriod() > r.OriginalsPeriod() {
		r.Originals = o.OriginalsPeriod()
	}
	for _, w := range []struct{ mine, other *time.Duration }{
		{&r.DedupWindow, &o.DedupWindow}, {&r.RetryWindow, &o.RetryWindow}, {&r.Payloads, &o.Payloads},
		{&r.Acknowledgements, &o.Acknowledgements}, {&r.Quarantine, &o.Quarantine}, {&r.Deliveries, &o.Deliveries},
	} {
		*w.mine = max(*w.mine, *w.other)
	}
	for _, w := range []struct{ mine, other *time.Duration }{
		{&r.Invoices, &o.Invoices}, {&r.Despatches, &o.Despatches}, {&r.OtherDocuments, &o.OtherDocuments},
		{&r.Records, &o.Records}, {&r.AtMost, &o.AtMost},
	} {
		if *w.mine != 0 && *w.other != 0 {
			*w.mine = max(*w.mine, *w.other)
		} else {
			*w.mine = 0
		}
	}
}

// Retentions is a snapshot of the retention periods of all partners, including the last periods of removed ones.
type Retentions struct {
	Now      time.Time // database time
	Counter  int64     // configuration change counter
	Partners map[string]*Retained
}

// ErrUnknownRetention reports a stored retention setting that this version does not understand, such as one written by
// a newer version. Nothing can be purged safely in that case.
var ErrUnknownRetention = errors.New("this version of edigw does not recognise a stored retention setting")

// Retentions reads the retention periods. The error wraps ErrUnknownRetention if the stored configuration contains an
// unknown setting.
func (s *Store) Retentions(ctx context.Context) (*Retentions, error) {
	all, err := s.cache().retentions.get(ctx, s, readRetentions)
	if err != nil {
		return nil, fmt.Errorf("read retentions: %w", err)
	}
	r := &Retentions{Now: all.now, Counter: all.version.counter, Partners: make(map[string]*Retained, len(all.value))}
	for id, p := range all.value {
		r.Partners[id] = p.at(r.Now)
	}
	return r, nil
}

// RetentionOf is like Retentions for one partner. The result is nil if the partner has never existed.
func (s *Store) RetentionOf(ctx context.Context, partner string) (*Retained, error) {
	all, err := s.cache().retentions.get(ctx, s, readRetentions)
	if err != nil {
		return nil, fmt.Errorf("read retentions: %w", err)
	}
	if p := all.value[partner]; p != nil {
		return p.at(all.now), nil
	}
	return nil, nil
}

// at returns a copy of p that is settled at the given time. It shares only unexported data, which never changes.
func (p *Retained) at(now time.Time) *Retained {
	settled := *p
	settled.settle(now)
	return &settled
}

// readRetentions decodes every partner's history of retention periods from its revisions.
func readRetentions(ctx context.Context, tx pgx.Tx) (map[string]*Retained, error) {
	r := &Retentions{Partners: map[string]*Retained{}}
	organisations, err := organisationRetentions(ctx, tx)
	if err != nil {
		return nil, err
	}
	rows, err := tx.Query(ctx, `
		select partner_id, applied_at, coalesce(spec->>'organisation', ''), spec->'retention'
		from partner_revision order by partner_id, revision`)
	if err := r.take(organisations, rows, err); err != nil {
		return nil, err
	}
	// Partners that predate revisions have no row in partner_revision.
	rows, err = tx.Query(ctx, `
		select p.partner_id, p.applied_at, coalesce(p.spec->>'organisation', ''), p.spec->'retention'
		from partner p
		where not exists (select from partner_revision r where r.partner_id = p.partner_id)`)
	return r.Partners, r.take(organisations, rows, err)
}

// organisationRetentions reads the retention defaults and retention classes of every organisation.
func organisationRetentions(ctx context.Context, tx pgx.Tx) (map[string]*OrganisationSpec, error) {
	organisations := map[string]*OrganisationSpec{}
	rows, err := tx.Query(ctx, `select organisation_id, spec->'retention', spec->'retention_classes' from organisation`)
	if err != nil {
		return nil, err
	}
	var id string
	var everybody, classes []byte
	_, err = pgx.ForEachRow(rows, []any{&id, &everybody, &classes}, func() error {
		o := &OrganisationSpec{}
		if err := errors.Join(known(everybody, &o.Retention), known(classes, &o.RetentionClasses)); err != nil {
			return fmt.Errorf("%w: organisation %s: %w", ErrUnknownRetention, id, err)
		}
		list := slices.Collect(maps.Values(o.RetentionClasses))
		if o.Retention != nil {
			list = append(list, *o.Retention)
		}
		for _, c := range list {
			for _, windows := range []map[string]Days{c.Windows, c.AtLeast} {
				if err := knownWindows(slices.Collect(maps.Keys(windows))); err != nil {
					return fmt.Errorf("%w: organisation %s: %w", ErrUnknownRetention, id, err)
				}
			}
		}
		organisations[id] = o
		return nil
	})
	return organisations, err
}

// known decodes stored JSON, unless it is nil, and rejects fields that this release does not recognise.
func known(stored []byte, into any) error {
	if stored == nil {
		return nil
	}
	d := json.NewDecoder(bytes.NewReader(stored))
	d.DisallowUnknownFields()
	return d.Decode(into)
}

func knownWindows(keys []string) error {
	for _, key := range keys {
		if !slices.Contains(classWindows, key) {
			return fmt.Errorf("unknown retention period %q", key)
		}
	}
	return nil
}

func (r *Retentions) take(organisations map[string]*OrganisationSpec, rows pgx.Rows, err error) error {
	if err != nil {
		return err
	}
	var partner, organisation string
	var from time.Time
	var stored []byte
	_, err = pgx.ForEachRow(rows, []any{&partner, &from, &organisation, &stored}, func() error {
		spec := Defaults().Retention
		if err := known(stored, &spec); err != nil {
			return fmt.Errorf("%w: partner %s: %w", ErrUnknownRetention, partner, err)
		}
		if err := knownWindows(spec.Own); err != nil {
			return fmt.Errorf("%w: partner %s: %w", ErrUnknownRetention, partner, err)
		}
		p := r.Partners[partner]
		if p == nil {
			p = &Retained{}
			r.Partners[partner] = p
		}
		p.Organisation = organisation
		p.inherited(spec, organisations[organisation])
		is := dated{from, spec.value("grace").Duration(), spec.windows()}
		if n := len(p.history); n == 0 || p.history[n-1].Retention != is.Retention || p.history[n-1].grace != is.grace {
			p.history = append(p.history, is)
		}
		return nil
	})
	return err
}

// inherited records the current spec, and the class and organisation defaults from which it inherits.
func (p *Retained) inherited(spec RetentionSpec, o *OrganisationSpec) {
	p.spec, p.of, p.names = spec, nil, nil
	if o == nil {
		return
	}
	if class, ok := o.RetentionClasses[spec.Class]; ok {
		p.of, p.names = append(p.of, class), append(p.names, "class "+spec.Class)
	}
	if o.Retention != nil {
		p.of, p.names = append(p.of, *o.Retention), append(p.names, "organisation")
	}
}

// settle computes the retention in force at the given time. Each period is the longest of its current value and the
// former values that are still within their grace period. A legal hold in any of those settings also applies.
func (p *Retained) settle(now time.Time) {
	last := p.history[len(p.history)-1]
	p.Set, p.InForce = last.Retention, last.Retention
	p.Grace = p.graceAt(len(p.history)-1, now)
	for i, d := range p.history[:len(p.history)-1] {
		ended := p.history[i+1].from
		if until := ended.Add(max(p.history[i+1].grace, p.graceAt(i, ended))); until.After(now) {
			before := p.InForce
			p.InForce.longer(d.Retention)
			p.InForce.LegalHold = p.InForce.LegalHold || d.LegalHold // in case it was lifted by mistake
			if (p.InForce != before || p.InForce != p.Set) && until.After(p.From) {
				p.From = until
			}
		}
	}
	if p.InForce == p.Set {
		p.From = time.Time{}
	}
}

// graceAt returns the grace period in force at a time when history[i] was current. After a grace period is shortened,
// the old value continues to apply for its own length.
func (p *Retained) graceAt(i int, at time.Time) time.Duration {
	grace := p.history[i].grace
	for j, d := range p.history[:i] {
		if p.history[j+1].from.Add(d.grace).After(at) {
			grace = max(grace, d.grace)
		}
	}
	return grace
}

// Counter returns the value of a counter that is incremented by every configuration change.
func Counter(ctx context.Context, q rowQuerier) (n int64, err error) {
	if err := q.QueryRow(ctx, `select counter from configuration`).Scan(&n); err != nil {
		return 0, fmt.Errorf("read configuration counter: %w", err)
	}
	return n, nil
}

// CounterLocked is like Counter, but also blocks configuration changes until tx ends.
func CounterLocked(ctx context.Context, tx pgx.Tx) (n int64, err error) {
	if err := tx.QueryRow(ctx, `select counter from configuration for share`).Scan(&n); err != nil {
		return 0, fmt.Errorf("read configuration counter: %w", err)
	}
	return n, nil
}

// First returns the retention periods that were in force when the partner's data was first stored.
func (r *Retained) First() Retention { return r.history[0].Retention }

// Spec returns the periods in configuration form.
func (r Retention) Spec() RetentionSpec {
	days := func(d time.Duration) Days { return Days(d / (24 * time.Hour)) }
	return RetentionSpec{DedupWindow: days(r.DedupWindow), RetryWindow: days(r.RetryWindow), Payloads: days(r.Payloads), Acknowledgements: days(r.Acknowledgements),
		Quarantine: days(r.Quarantine), Deliveries: days(r.Deliveries), Originals: days(r.Originals), LegalHold: r.LegalHold, AtMost: days(r.AtMost),
		Records: days(r.Records), Documents: DocumentsRetention{Invoice: days(r.Invoices), Despatch: days(r.Despatches), Other: days(r.OtherDocuments)}}
}

// Origins returns the source of each period: "partner", "class NAME", "organisation" or "default".
func (r *Retained) Origins() map[string]string {
	origins := map[string]string{"legal_hold": "default"}
	if r.Set.LegalHold {
		origins["legal_hold"] = "partner"
	}
	for _, key := range classWindows {
		if !r.spec.inherits(key) {
			origins[key] = "partner"
			continue
		}
		origins[key] = "default"
		if r.spec.Own == nil {
			continue
		}
		if i := slices.IndexFunc(r.of, func(c RetentionClass) bool { _, says := c.Windows[key]; return says }); i >= 0 {
			origins[key] = r.names[i]
		}
	}
	return origins
}

// Specs returns the configured and the effective periods in configuration form, with the grace period. Only the
// effective ones are cut to at_most.
func (r *Retained) Specs() (set, inForce RetentionSpec) {
	set, inForce = r.Set.Spec(), r.InForce.Spec()
	if r.spec.AtMost > 0 {
		set = r.spec.durations().Spec()
	}
	set.Grace, inForce.Grace = r.spec.value("grace"), Days(r.Grace/(24*time.Hour))
	return set, inForce
}

// Class returns the partner's retention class, or "".
func (r *Retained) Class() string { return r.spec.Class }

// RetentionWith validates a merge patch of a partner's retention setting and returns the resulting periods, without
// changing anything. The error wraps ErrUnknown if the partner does not exist, and is of type Faults if the patch is
// invalid.
func (s *Store) RetentionWith(ctx context.Context, partner string, patch []byte) (Retention, error) {
	c, err := s.snapshotOf(ctx, partner)
	if err != nil {
		return Retention{}, err
	}
	if !json.Valid(patch) {
		return Retention{}, Faults{{Key: "retention", Text: "must be a JSON object of retention periods, like {\"payloads\": \"60d\"}"}}
	}
	spec, err := c.partners[partner].spec.patched(append(append([]byte(`{"retention":`), patch...), '}'))
	if err != nil {
		return Retention{}, err
	}
	c.partners[partner].spec = *spec
	if faults := c.inherit([]Spec{{Partner: spec}}); len(faults) > 0 {
		return Retention{}, faults
	}
	return c.partners[partner].spec.Retention.windows(), nil
}

// RetentionChange describes how a configuration change would affect a partner's retention periods.
type RetentionChange struct {
	Partner string
	Class   string        // the resulting class, or ""
	Fields  []FieldChange // the retention settings that would change
	Spec    RetentionSpec // the resulting settings
	Set     Retention
}

// RetentionsWith returns the partners whose own or inherited retention periods would change if specs were applied. It
// changes nothing, and omits new partners, which have no data. If the specs are invalid, the error is of type Faults.
func (s *Store) RetentionsWith(ctx context.Context, specs []Spec) ([]RetentionChange, error) {
	before, err := s.snapshot(ctx)
	if err != nil {
		return nil, fmt.Errorf("preview retention changes: %w", err)
	}
	after, faults := before.with(specs)
	if len(faults) > 0 {
		return nil, faults
	}
	var list []RetentionChange
	for id, p := range sorted(after.partners) {
		old, is := before.partners[id], p.spec.Retention
		if old == nil || is.windows() == old.spec.Retention.windows() && is.value("grace") == old.spec.Retention.value("grace") {
			continue
		}
		was := old.spec.Retention
		was.Own, was.Grace = nil, was.value("grace")
		ch := RetentionChange{Partner: id, Class: is.Class, Set: is.windows()}
		is.Own, is.Grace = nil, is.value("grace")
		ch.Fields, ch.Spec = fieldsBetween(was, is), is
		list = append(list, ch)
	}
	return list, nil
}
