package outbox_test

import (
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/internal/store/undelivered"
)

// addPartners adds an organisation and its partners, unless they exist.
func (p *streamRig) addPartners(organisation string, ids ...string) {
	p.t.Helper()
	p.exec(`insert into organisation (organisation_id, spec, revision, applied_at) values ($1, '{}', 1, now()) on conflict do nothing`,
		organisation)
	p.exec(`
		insert into partner (partner_id, organisation_id, revision, connected_on, spec, earlier_keys, applied_at)
		select unnest($2::text[]), $1, 1, now(), '{}', '[]', now() on conflict do nothing`, organisation, ids)
}

// reopen runs the subscription with its stored settings from now on, and returns them.
func (p *streamRig) reopen() *outbox.Subscription {
	p.t.Helper()
	s, err := outbox.Subscriptions{Pool: p.pool}.Get(p.t.Context(), "erp")
	if err != nil {
		p.t.Fatal(err)
	}
	p.streams = p.open(s.Spec)
	p.streams.Partners = func() []string { return []string{"acme", "bolt", "cord", "dune", "north", "south"} }
	return s
}

func (p *streamRig) wantSet(want ...string) {
	p.t.Helper()
	if got := slices.Sorted(slices.Values(p.receiver.list())); !slices.Equal(got, want) {
		p.t.Fatalf("delivered %q, want %q", got, want)
	}
}

func listing(ids ...string) outbox.Spec {
	return webhookSpec(func(s *outbox.Spec) { s.Partners = ids })
}

func TestAnOrganisationStandsForItsPresentAndLaterPartners(t *testing.T) {
	p := newStreamRig(t, listing("north"))
	p.addPartners("south", "cord")
	p.reopen()
	p.write("acme", "1")
	p.write("cord", "2")
	p.write("north", "3")
	p.run()
	p.addPartners("north", "dune")
	p.write("dune", "4")

	var kept []string
	if err := p.pool.QueryRow(t.Context(), `select array(select partner_id from (`+undelivered.Events("$1::text[]")+`) as e)`,
		[]string{"acme", "cord", "dune"}).Scan(&kept); err != nil || !slices.Equal(kept, []string{"dune"}) {
		t.Errorf("the purge keeps events of %v, want dune: %v", kept, err)
	}
	waiting, err := outbox.Outgoing{Pool: p.pool}.Waiting(t.Context(), p.streams.Partners())
	if err != nil || len(waiting) != 1 || waiting[0].Count != 1 {
		t.Errorf("backlog: %+v, %v", waiting, err)
	}
	p.run()
	p.wantSet("acme 1", "dune 4", "north 3")
}

func TestBackfillSendsTheDocumentsOfAnOrganisationsPartners(t *testing.T) {
	p := newStreamRig(t, listing("north"))
	p.addPartners("south", "cord")
	p.reopen()
	p.write("acme", "1")
	p.write("cord", "2")
	p.startNow()
	p.backfill(time.Time{}, 1)
	p.run()
	p.wantSet("acme 1")
}

func TestAnExistingSubscriptionGainsPartnersOnlyOnRequest(t *testing.T) {
	spec := listing("acme", "north")
	p := newStreamRig(t, spec)
	p.exec(`update subscription set spec = spec - 'include_partners'`) // as release 0.9 stores it
	p.write("acme", "1")
	p.write("bolt", "2")
	p.write("north", "3")
	apply := func(include *bool, undecided []string, delivered ...string) {
		t.Helper()
		spec.IncludePartners = include
		p.put(spec)
		if got := p.reopen().UndecidedOrganisations; !slices.Equal(got, undecided) {
			t.Errorf("undecided organisations: %v, want %v", got, undecided)
		}
		p.run()
		p.wantSet(delivered...)
	}
	apply(nil, []string{"north"}, "acme 1", "north 3")
	apply(new(false), nil, "acme 1", "north 3")
	apply(nil, nil, "acme 1", "north 3")
	apply(new(true), nil, "acme 1", "bolt 2", "north 3")
	p.write("bolt", "4")
	apply(nil, nil, "acme 1", "bolt 2", "bolt 4", "north 3")
}

func TestAnUnknownOrAmbiguousIDIsRefused(t *testing.T) {
	p := newStreamRig(t, listing("acme"))
	p.addPartners("south", "north") // one company of the group supplies another
	originals := listing("nroth")
	originals.Name = "files"
	originals.Types = nil
	originals.Originals = true
	ambiguous := originals
	ambiguous.Partners = []string{"north"}
	for _, spec := range []outbox.Spec{listing("acme", "nroth"), originals, listing("north"), ambiguous} {
		err := p.tx(func(tx pgx.Tx) error { return outbox.Put(spec, new(bool))(t.Context(), tx) })
		if fault, ok := errors.AsType[*outbox.SpecFault](err); !ok || fault.Key != "partners" {
			t.Errorf("%v: %v", spec.Partners, err)
		}
	}
	p.exec(`update subscription set spec = jsonb_set(spec, '{partners}', '["acme", "nroth", "south"]')`)
	if got := p.reopen().UnknownPartners; !slices.Equal(got, []string{"nroth"}) {
		t.Errorf("unknown partners of a stored subscription: %v", got)
	}
}

func TestEachEventOfAMovedPartnerReachesOneOrganisation(t *testing.T) {
	north := newStreamRig(t, listing("north"))
	north.addPartners("south", "cord")
	spec := listing("south")
	spec.Name = "south"
	north.put(spec)
	south := &streamRig{t: t, pool: north.pool, receiver: &receiver{}}
	spec.IncludePartners = new(true)
	south.streams = south.open(spec)
	north.reopen()
	move := func(to string) {
		north.must(func(tx pgx.Tx) error { return outbox.FollowMove(t.Context(), tx, "acme", to) })
		north.exec(`update partner set organisation_id = $1 where partner_id = 'acme'`, to)
	}
	run := func() {
		north.run()
		south.run()
	}
	north.write("acme", "1")
	run()
	north.write("acme", "2")
	move("south")
	north.write("acme", "3")
	run()
	move("north")
	north.write("acme", "4")
	run()
	north.wantSet("acme 1", "acme 4")
	south.wantSet("acme 2", "acme 3")
}

func TestAStoredIDOfAPartnerAndAnOrganisationKeepsItsMeaning(t *testing.T) {
	for name, organisation := range map[string]string{"its own": "north", "another": "south"} {
		t.Run("a partner of "+name+" organisation", func(t *testing.T) {
			spec := listing("north")
			p := newStreamRig(t, spec)
			p.exec(`update subscription set spec = spec - 'include_partners'`) // as release 0.9 stores it
			p.addPartners("south", "cord")
			p.addPartners(organisation, "north")
			p.write("acme", "1")
			p.write("north", "2")
			spec.IncludePartners = nil
			p.put(spec)
			if got := p.reopen().UndecidedOrganisations; len(got) > 0 {
				t.Errorf("undecided organisations: %v", got)
			}
			p.run()
			p.wantSet("north 2")

			p.put(listing("north", "south")) // include_partners would now add the partners of both
			if got := p.reopen().UndecidedOrganisations; !slices.Equal(got, []string{"north", "south"}) {
				t.Errorf("undecided organisations: %v", got)
			}
			spec.Name = "new"
			err := p.tx(func(tx pgx.Tx) error { return outbox.Put(spec, new(bool))(t.Context(), tx) })
			if fault, ok := errors.AsType[*outbox.SpecFault](err); !ok || fault.Key != "partners" {
				t.Errorf("a new subscription: %v", err)
			}
		})
	}
}
