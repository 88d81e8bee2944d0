package erp

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/payables/buyer"
	"github.com/edigw/edigw/internal/payables/erp/adapter"
	"github.com/edigw/edigw/internal/payables/payment"
	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/partners"
)

// EntityPrefix marks an item of Destination.Partners that is the ID of a legal entity. No partner's ID has a colon.
const EntityPrefix = "entity:"

// selector returns the item of Destination.Partners that selects an invoice.
func selector(partner, legalEntity string) string {
	if legalEntity != "" {
		return EntityPrefix + legalEntity
	}
	return partner
}

// destinationFor selects the destination for selector $1 in organisation $2, as route does.
const destinationFor = `
	select name from erp_destination
	where organisation_id = $2 and ($1 = any (partners) or partners = '{}' and not starts_with($1, '` + EntityPrefix + `'))
	order by partners = '{}' limit 1`

// route returns the destination of a partner's document, or nil. That of a legal entity never goes to the default
// destination, which keeps another company's books.
func route(all []*Destination, p *partners.Partner, legalEntity string) (found *Destination) {
	for _, d := range all {
		switch {
		case d.Organisation != p.Organisation:
		case slices.Contains(d.Partners, selector(p.ID, legalEntity)):
			return d
		case len(d.Partners) == 0 && legalEntity == "":
			found = d
		}
	}
	return found
}

// Router implements payment.Store.Router.
func (s *Store) Router(ctx context.Context, q pgrows.Querier) (payment.Router, error) {
	all, err := readDestinations(ctx, q)
	return func(p *partners.Partner, legalEntity string) payment.Route {
		d := route(all, p, legalEntity)
		if d == nil {
			connected := slices.ContainsFunc(all, func(d *Destination) bool { return d.Organisation == p.Organisation })
			return payment.Route{Missing: connected && legalEntity != ""}
		}
		a, err := s.open(d) // the hand-over reports a failure
		return payment.Route{Destination: d.Name, WithholdsTransfer: err == nil && d.withholdsTransfer(a)}
	}, err
}

// withholdsTransfer reports whether the destination's adapter, or else its ERP, keeps an invoice that is paid in another
// way out of the payment run.
func (d *Destination) withholdsTransfer(a adapter.Adapter) bool {
	return adapter.Can(a, adapter.WithholdTransfer) || d.respectsPaymentMeans()
}

func (d *Destination) respectsPaymentMeans() bool {
	return d.Settings[adapter.PaymentMeansField.Name] == "on"
}

// checkSelector returns a *Refusal unless an item of Destination.Partners belongs to the organisation.
func (s *Store) checkSelector(organisation, item string) error {
	if id, isEntity := strings.CutPrefix(item, EntityPrefix); isEntity {
		if !slices.ContainsFunc(s.Organisation(organisation).LegalEntities, func(e partners.LegalEntity) bool { return e.ID == id }) {
			return refuse("partners", "organisation %s has no legal entity %q; add it to legal_entities first", organisation, id)
		}
	} else if p, err := s.partner(item); err != nil || p.Organisation != organisation {
		return refuse("partners", "organisation %s has no partner %q", organisation, item)
	}
	return nil
}

func (d *Destination) hasLegalEntity() bool {
	return slices.ContainsFunc(d.Partners, func(item string) bool { return strings.HasPrefix(item, EntityPrefix) })
}

// sendersTo is like servedBy, and adds the partners whose documents can reach a destination through a legal entity.
func (s *Store) sendersTo(list ...*Destination) map[string]bool {
	senders := s.servedBy(list...)
	for _, d := range list {
		if d.hasLegalEntity() {
			maps.Copy(senders, s.servedBy(&Destination{Organisation: d.Organisation}))
		}
	}
	return senders
}

// adviceSelector returns the selector of a despatch advice.
func (s *Store) adviceSelector(ctx context.Context, tx pgx.Tx, p *partners.Partner, id uuid.UUID) (string, error) {
	o := s.shared().Organisation(p.Organisation)
	if len(o.LegalEntities) == 0 {
		return p.ID, nil
	}
	headers, err := documents.LoadHeaders(ctx, tx, p.ID, []uuid.UUID{id})
	if err != nil || len(headers) == 0 {
		return p.ID, err
	}
	entity, _ := buyer.Identify(o, &headers[0].Document) // without a clear buyer, it is the organisation's
	return selector(p.ID, entity.ID), nil
}

// wouldTransferUnseen reports whether the ERP would transfer the amount of an invoice that no operator has seen. The
// destination may have changed since the release.
func (c *change) wouldTransferUnseen() bool {
	a, err := c.store.open(c.destination) // the job reports a failure
	transfers := err == nil && !c.destination.withholdsTransfer(a)
	return transfers && !c.payment.MeansWereSeen() && c.payment.Amount.Sign() > 0
}
