package invoicequeue

import (
	"context"
	"strings"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/locale"
	"github.com/edigw/edigw/internal/api/queue"
	"github.com/edigw/edigw/internal/store/approval"
	"github.com/edigw/edigw/partners"
)

// switchRequests adds the requests to switch an organisation's payment checks, with the effects that they would have now.
func switchRequests(ctx context.Context, s *queue.Search) error {
	requests, err := s.Partners.SwitchRequests(ctx)
	for organisation, r := range requests {
		var effects string
		switch preview, err := s.Partners.PreviewSwitch(ctx, organisation, r.To); {
		case partners.IsFault(err):
			effects = err.Error()
		case err != nil:
			return err
		default:
			effects = strings.Join(preview.Effects, " ")
		}
		w := queue.Item{QueueItem: api.QueueItem{ID: api.SwitchID(organisation).String(), Kind: api.QueueWarning, Cause: approval.PaymentChecks,
			Risk: "high", Since: r.At, Summary: locale.Say("queue.payment_checks", organisation, r.To),
			Subject: api.Subject{Supplier: organisation}}}
		w.Propose(approval.PaymentChecks, dedup.Proposed{Decision: approval.PaymentChecks, By: r.By.Name, At: r.At, Reason: "other", Note: effects})
		s.Add(w)
	}
	return err
}
