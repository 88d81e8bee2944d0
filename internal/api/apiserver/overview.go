package apiserver

import (
	"context"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/invoicequeue"
	"github.com/edigw/edigw/internal/api/queue"
	"github.com/edigw/edigw/internal/projection/reporting"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/store/journal"
	"github.com/edigw/edigw/internal/store/outbox"
)

var overviewRoutes = []Route{{
	Method: http.MethodGet, Path: "/overview", Role: accounts.Viewer, amounts: redactsAmounts,
	id: "showOverview", do: (*call).showOverview,
	summary: "Get an overview of outstanding work, traffic in the last 24 hours, and process health",
	response: ok[api.Overview]("The overview. Drift counts are current; other counts may be up " +
		"to ten seconds old"),
}}

const overviewNotice = 30 * 24 * time.Hour

// overviews keeps the last one, so that the work does not grow with those who watch.
type overviews struct {
	sync.Mutex
	last  api.Overview
	until time.Time
}

func (c *call) showOverview() error {
	o, err := c.sharedOverview()
	if err != nil {
		return err
	}
	if o.Drift, err = c.api.Alerts.DeskOf(c.ctx(), c.who.Person); err != nil {
		return err
	}
	if !c.who.Role.AtLeast(accounts.Approver) {
		o.Drift.ToApprove = 0
	}
	return c.reply(http.StatusOK, o)
}

// sharedOverview is good for ten times as long as it took, between one second and ten.
func (c *call) sharedOverview() (api.Overview, error) {
	a := c.api
	a.overviews.Lock()
	defer a.overviews.Unlock()
	began := time.Now()
	if began.Before(a.overviews.until) {
		return a.overviews.last, nil
	}
	ctx, cancel := context.WithTimeout(c.ctx(), time.Minute) // others wait behind it
	defer cancel()
	o := api.Overview{Version: a.Version, Certificates: []api.OverviewCertificate{}, Silent: []api.OverviewSilence{}, Checks: []api.OverviewCheck{}}
	now, err := a.readSystem(ctx, &o)
	if err == nil {
		err = a.readQueues(ctx, &o)
	}
	if err == nil {
		err = a.readPartners(ctx, &o, now)
	}
	if err == nil {
		err = a.readJournal(ctx, &o, now)
	}
	if err == nil {
		err = a.countFailures(ctx, &o)
	}
	if err == nil {
		a.overviews.last, a.overviews.until = o, time.Now().Add(min(max(10*time.Since(began), time.Second), 10*time.Second))
	}
	return o, err
}

// readSystem also gives the database's time.
func (a *Server) readSystem(ctx context.Context, o *api.Overview) (now time.Time, err error) {
	s, err := a.Purger.Standing(ctx)
	if err != nil {
		return now, err
	}
	switch o.Purge, o.Purged = s.Last, s.Success.UTC(); {
	case s.PausedAt != nil:
		o.Purge = "paused"
	case s.Refuses():
		o.Purge = "refused"
	case s.Last == "":
		o.Purge = "none"
	}
	failed, err := a.serviceChecks(ctx)
	if err != nil {
		return now, err
	}
	ctx, cancel := context.WithTimeout(ctx, checkTimeout)
	defer cancel()
	for i, err := range runAll(ctx, a.Checks) {
		o.Checks = append(o.Checks, api.OverviewCheck{Name: a.Checks[i].Name, Vital: !a.Checks[i].Only})
		if err != nil {
			o.Checks[i].Failure = err.Error()
		}
	}
	o.Checks = append(o.Checks, failed...)
	return s.Now, nil
}

// serviceChecks returns a failed check for each problem of a service that cannot be dismissed.
func (a *Server) serviceChecks(ctx context.Context) (checks []api.OverviewCheck, err error) {
	items, err := a.queue.Items(ctx, queue.Scope{Kinds: []string{queue.FeedStall, queue.Archive, invoicequeue.Destinations}})
	for _, item := range items {
		check := api.OverviewCheck{Name: "archive", Failure: item.Summary}
		switch {
		case item.Kind == api.QueueERP:
			check.Name = "erp"
		case item.Cause == queue.CauseLongTransaction:
			check.Name = "event feed"
		}
		if !item.Dismissible {
			checks = append(checks, check)
		}
	}
	return checks, err
}

// readQueues asks what the metrics ask: indexes that hold only what is unfinished.
func (a *Server) readQueues(ctx context.Context, o *api.Overview) (err error) {
	if o.DeadLetters, err = dedup.DeadKeys(ctx, a.Inbox.Pool); err != nil {
		return err
	}
	open, err := a.Effects.Open(ctx)
	if err != nil {
		return err
	}
	for _, s := range open {
		if s.Kind.IsReply() {
			o.Undelivered += s.Count
		}
		if s.State == outbox.GivenUp || s.State == outbox.Unknown {
			o.StuckEffects += s.Count
		}
	}
	if a.Submissions != nil {
		backlog, err := a.Submissions.Store.Backlog(ctx)
		if err != nil {
			return err
		}
		for _, b := range backlog {
			if b.NeedsAttention {
				o.OutboundAttention += b.Count
			} else {
				o.OutboundQueued += b.Count
			}
		}
	}
	health, err := a.Subscriptions.Health(ctx)
	o.SetAside, o.Failing = health.SetAside, health.Failing+health.Shut
	return err
}

func (a *Server) readPartners(ctx context.Context, o *api.Overview, now time.Time) error {
	standings, err := a.Habits.Standings(ctx)
	if err != nil {
		return err
	}
	for _, s := range standings {
		if o.Gaps += s.Gaps; s.Silent {
			o.Silent = append(o.Silent, api.OverviewSilence{Partner: s.Partner, ExpectedBy: s.ExpectedBy})
		}
	}
	slices.SortFunc(o.Silent, func(a, b api.OverviewSilence) int { return strings.Compare(a.Partner, b.Partner) })
	ends, err := a.Expiries(ctx, now)
	for _, e := range ends {
		if e.At.Sub(now) < overviewNotice {
			o.Certificates = append(o.Certificates, api.OverviewCertificate{Whose: e.Whose, Ours: e.Ours,
				Label: e.Label, At: e.At.UTC(), Ended: !e.At.After(now)})
		}
	}
	slices.SortStableFunc(o.Certificates, func(a, b api.OverviewCertificate) int { return a.At.Compare(b.At) })
	return err
}

func (a *Server) readJournal(ctx context.Context, o *api.Overview, now time.Time) error {
	ids, err := a.Partners.IDs(ctx)
	if err != nil {
		return err
	}
	if o.Partners, o.Received = len(ids), a.overviews.last.Received; !o.Received {
		latest, err := a.Journal.List(ctx, journal.Filter{Partners: ids, Limit: 1})
		if err != nil {
			return err
		}
		o.Received = len(latest) > 0
	}
	return a.readHours(ctx, o, now)
}

// readHours reads the stored counts of the last 24 hours.
func (a *Server) readHours(ctx context.Context, o *api.Overview, now time.Time) error {
	to := now.UTC().Truncate(time.Hour).Add(time.Hour)
	from := to.Add(-reporting.Day)
	for at := from; at.Before(to); at = at.Add(time.Hour) {
		o.Hours = append(o.Hours, journal.Hour{From: at, Outcomes: map[string]int{}})
	}
	figures, err := a.reports().Figures(ctx, from, to, false)
	if err != nil {
		return err
	}
	for _, f := range figures {
		h := &o.Hours[f.Start.Sub(from)/time.Hour]
		if f.Measure == reporting.Delivery || f.Measure == reporting.Duplicate {
			h.Outcomes[f.Label] += int(f.Count)
		}
		if f.Measure == reporting.Duplicate {
			h.Duplicates += int(f.Count)
		}
	}
	o.Complete, err = a.reports().Complete(ctx, reporting.Filter{From: from, To: to})
	return err
}

func (a *Server) countFailures(ctx context.Context, o *api.Overview) error {
	found, err := a.queue.Failures(ctx, accounts.Identity{}, "")
	o.Failures = found.Counts
	return err
}
