package status

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/edigw/edigw/accounts"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/locale"
)

// RestoreProblems returns the items for the messages that a restore has removed, for the IDs that change when they return,
// and for the originals that are withheld.
func (r Reader) RestoreProblems(ctx context.Context) ([]Work, error) {
	lost, err := r.lostMessages(ctx)
	if err != nil {
		return nil, err
	}
	changed, err := r.changedIDs(ctx)
	if err != nil {
		return nil, err
	}
	uncertain, err := r.uncertainOriginals(ctx)
	return slices.Concat(lost, changed, uncertain), err
}

func (s *problemSearch) restores(ctx context.Context) error {
	items, err := s.RestoreProblems(ctx)
	for _, w := range items {
		s.queue(w)
	}
	return err
}

func (s *problemSearch) uncertainVersions(ctx context.Context) error {
	if s.Restores == nil {
		return nil
	}
	versions, err := s.Restores.UncertainVersions(ctx, DismissalAction)
	for _, v := range versions {
		summary := locale.Say("restore.version", v.Number)
		if v.Number == "" {
			summary = locale.Say("restore.unnumbered")
		}
		s.queue(Work{QueueItem: api.QueueItem{ID: v.Item, Kind: api.QueueFailure, Cause: api.CauseUncertainVersion, Risk: "high",
			Partner: v.Partner, Since: v.ReceivedAt, Summary: summary,
			Page: api.Path("documents", v.Document), Dismissible: true}})
	}
	return err
}

func (r Reader) lostMessages(ctx context.Context) (items []Work, err error) {
	if r.Restores == nil {
		return nil, nil
	}
	losses, err := r.Restores.Losses(ctx)
	if err != nil {
		return nil, err
	}
	for _, l := range losses {
		item := api.QueueItem{ID: itemID(api.CauseLostMessages, l.Partner, l.RestoredAt.UnixMicro()), Kind: api.QueueFailure,
			Cause: api.CauseLostMessages, Risk: "high", Partner: l.Partner, Since: l.RestoredAt,
			Summary: locale.Say("restore.lost", l.Partner), Page: api.Path("partners", l.Partner)}
		if l.Partner == "" {
			item.Supplier = locale.Say("restore.all_partners")
			item.Summary = locale.Say("restore.unlogged")
			item.Request = locale.Say("restore.unlogged_request", l.Since.Add(-time.Minute).UTC().Format(time.DateTime),
				l.RestoredAt.UTC().Format(time.DateTime))
			item.Page = "/partners"
			item.Dismissible = true
		}
		items = append(items, Work{QueueItem: item})
	}
	return r.undismissed(ctx, items)
}

func (r Reader) changedIDs(ctx context.Context) (items []Work, err error) {
	if r.Restores == nil {
		return nil, nil
	}
	changes, err := r.Restores.ChangedIDs(ctx)
	if err != nil {
		return nil, err
	}
	for _, c := range changes {
		summary := locale.Say("restore.new_event_ids")
		if c.Cause == api.CauseNewDocumentIDs {
			summary = locale.Say("restore.new_document_ids")
		}
		items = append(items, Work{QueueItem: api.QueueItem{ID: itemID(c.Cause, c.RestoredAt.UnixMicro()), Kind: api.QueueFailure,
			Cause: c.Cause, Risk: "high", Since: c.RestoredAt, Subject: api.Subject{Supplier: locale.Say("restore.all_partners")},
			Summary: summary, Page: "/partners", Dismissible: true}})
	}
	return r.undismissed(ctx, items)
}

// undismissed omits the items that were ever dismissed. Nothing else shows that their work is done, so a dismissal does not expire.
func (r Reader) undismissed(ctx context.Context, items []Work) (open []Work, err error) {
	for _, w := range items {
		if w.Dismissible {
			dismissals, err := r.Accounts.ListAudit(ctx, accounts.AuditFilter{Action: DismissalAction, Subject: w.ID, Limit: 1})
			if err != nil {
				return nil, err
			}
			if len(dismissals) > 0 {
				continue
			}
		}
		open = append(open, w)
	}
	return open, nil
}

// AddResendRequests completes the items about a partner's lost messages. It looks up each message, so call it only for the
// items that are shown.
func (r Reader) AddResendRequests(ctx context.Context, items []Work) (err error) {
	for i, w := range items {
		if w.Cause != api.CauseLostMessages || w.Partner == "" {
			continue
		}
		if items[i].Request, err = r.Restores.RequestFor(ctx, w.Partner); err != nil {
			return err
		}
	}
	return nil
}

// uncertainOriginals returns at most one item, for all partners and subscriptions.
func (r Reader) uncertainOriginals(ctx context.Context) ([]Work, error) {
	streams, err := r.Subscriptions.Uncertain(ctx)
	if err != nil || len(streams) == 0 {
		return nil, err
	}
	files := 0
	var names []string
	for _, t := range streams {
		files += t.Count
		if !slices.Contains(names, t.Subscription) {
			names = append(names, t.Subscription)
		}
	}
	translators := strings.Join(names, ", ")
	return []Work{{QueueItem: api.QueueItem{
		ID: itemID(api.CauseUncertainOriginals), Kind: api.QueueFailure, Cause: api.CauseUncertainOriginals, Risk: "high",
		Since: streams[0].Since, Subject: api.Subject{Supplier: translators},
		Summary: locale.Count("restore.uncertain", files, translators), Page: api.Path("outbox", "subscriptions", names[0]),
	}}}, nil
}
