package doctor

import (
	"context"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/internal/store/outbox"
)

const selectionCheck = "subscribed partners"

// subscribedPartners finds the subscriptions that select fewer partners than their settings suggest.
func (d *doctor) subscribedPartners(ctx context.Context, pool *pgxpool.Pool) {
	subscriptions, err := outbox.Subscriptions{Pool: pool}.List(ctx)
	if err != nil {
		d.Fail(selectionCheck, "try again", "%v", err)
	}
	for _, s := range subscriptions {
		d.checkSelection(s)
	}
}

func (d *doctor) checkSelection(s *outbox.Subscription) {
	if len(s.UnknownPartners) > 0 {
		d.Fail(selectionCheck, "correct or remove the IDs, and run `edigw subscriptions apply`",
			"subscription %s lists unknown partners: %s", s.Name, strings.Join(s.UnknownPartners, ", "))
	}
	if len(s.UndecidedOrganisations) == 0 {
		return
	}
	const remedy = "set include_partners: true to get them, or false to keep it so, and run `edigw subscriptions apply`"
	text := "subscription " + s.Name + " gets no events for the partners of " + strings.Join(s.UndecidedOrganisations, ", ")
	listsNoPartner := len(s.UndecidedOrganisations) == len(s.Partners)
	if listsNoPartner && slices.Contains(s.BackfillTypes(), outbox.DocumentCreated) {
		d.Fail(selectionCheck, remedy, "%s", text)
		return
	}
	d.Checks = append(d.Checks, Check{Name: selectionCheck, OK: true, Remedy: remedy, Text: "warning: " + text + ", unless it lists them"})
}
