package queue

import (
	"context"
	"fmt"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/locale"
	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/projection/baselines"
	"github.com/edigw/edigw/internal/store/approval"
	"github.com/edigw/edigw/internal/store/stableid"
)

// certificateNotice is how long before its expiry a certificate enters the queue.
const certificateNotice = 30 * 24 * time.Hour

// riskOfExpiry returns the risk of a certificate that is valid for the given further time.
func riskOfExpiry(left time.Duration) string {
	switch {
	case left < 3*24*time.Hour:
		return "high"
	case left < 14*24*time.Hour:
		return "medium"
	}
	return "low"
}

func findGoLiveRequests(ctx context.Context, s *Search) error {
	requests, err := s.Partners.GoLiveRequests(ctx)
	for partner, r := range requests {
		item := Item{QueueItem: api.QueueItem{ID: api.GoLiveID(partner).String(), Kind: api.QueueWarning, Cause: approval.GoLive,
			Risk: "medium", Partner: partner, Since: r.At, Summary: locale.Say("queue.go_live"), Page: api.Path("partners", partner, "go-live")}}
		item.Propose(approval.GoLive, dedup.Proposed{Decision: approval.GoLive, By: r.By.Name, At: r.At, Reason: "other", Note: r.Reason})
		s.Add(item)
	}
	return err
}

func findCertificates(ctx context.Context, s *Search) error {
	if s.Expiries == nil {
		return nil
	}
	expiries, err := s.Expiries(ctx, s.Now)
	for _, e := range expiries {
		if e.At.Sub(s.Now) >= certificateNotice {
			continue
		}
		day, expired := e.At.UTC().Format(time.DateOnly), !e.At.After(s.Now)
		risk := riskOfExpiry(e.At.Sub(s.Now))
		identity := []any{"certificate", e.Whose, e.Ours, e.Label, day, expired}
		if risk != "low" && !expired {
			identity = append(identity, risk)
		}
		item := Item{QueueItem: api.QueueItem{ID: stableid.ItemID(identity...), Kind: api.QueueWarning,
			Cause: "certificate", Risk: risk, Summary: locale.Say("queue.certificate.expires", e.Label, day)}}
		item.Reason = fmt.Sprint(e.Whose, e.Ours, e.Label, day) // a higher risk or the expiry is the same problem, but ends a dismissal
		if expired {
			item.Since = e.At
			item.Summary = locale.Say("queue.certificate.expired", e.Label, day)
		}
		if e.Ours {
			item.Supplier = e.Whose
			item.Page = "/organisation"
		} else {
			item.Partner = e.Whose
			item.Page = api.Path("partners", e.Whose, "certificates")
		}
		s.Add(item)
	}
	return err
}

func findSilentPartners(ctx context.Context, s *Search) error {
	var partner string
	var expected *time.Time
	if err := pgrows.Each(ctx, s.Habits.Pool, []any{&partner, &expected}, func() {
		since := orZero(expected)
		s.Add(Item{QueueItem: api.QueueItem{ID: stableid.ItemID("silent", partner, since.Unix()), Kind: api.QueueWarning, Cause: "silent_partner",
			Risk: "low", Partner: partner, Since: since, Summary: locale.Say("queue.silent"), Page: api.Path("partners", partner)}})
	}, `select partner_id, expected_by from habit where silent_since is not null`); err != nil {
		return fmt.Errorf("list the silent partners: %w", err)
	}
	return nil
}

func findGaps(ctx context.Context, s *Search) (err error) {
	for g := range Records(&err, func(last *baselines.Gap) ([]*baselines.Gap, error) {
		filter := baselines.GapFilter{State: "open", Limit: PageSize}
		if last.ID != uuid.Nil {
			filter.Before = &baselines.GapRef{Partner: last.Partner, ID: last.ID}
		}
		return s.Habits.Gaps(ctx, filter)
	}) {
		if page := api.WithQuery("/gaps", "partner", g.Partner); !g.Test {
			s.Add(Item{list: page, QueueItem: api.QueueItem{ID: g.ID.String(), Kind: api.QueueWarning, Cause: "gap", Risk: "low",
				Partner: g.Partner, Since: g.Opened, Summary: locale.Count("queue.gap", len(g.Missing), g.Before, g.After), Page: page}})
		}
	}
	return err
}
