package web

import (
	"context"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/edigw/edigw/accounts"
	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/journal"
	"github.com/edigw/edigw/outbox"
)

// overview is what waits for people, what arrived, and how the gateway stands.
type overview struct {
	Drift        dedup.Desk `json:"drift"` // of who asks; the rest is the same for all
	DeadLetters  int        `json:"dead_letters"`
	Undelivered  int        `json:"undelivered_acknowledgements"`
	StuckEffects int        `json:"stuck_effects"`
	SetAside     int        `json:"events_set_aside"`
	Failing      int        `json:"failing_streams"`
	Gaps         int        `json:"gaps"`

	Failures map[string]int `json:"failures"` // by kind; see failureKinds

	Certificates []overviewEnd     `json:"certificates"`
	Silent       []overviewSilence `json:"silent_partners"`

	Partners int            `json:"partners"`
	Received bool           `json:"received"` // anything of theirs stands in the journal
	Hours    []journal.Hour `json:"hours"`
	Complete bool           `json:"hours_complete"`

	Checks  []overviewCheck `json:"checks"`
	Purge   string          `json:"purge"`
	Purged  time.Time       `json:"purged_at,omitzero"`
	Version string          `json:"version"`
}

// overviewEnd is a certificate that ends within overviewNotice, and that none follows.
type overviewEnd struct {
	Whose string    `json:"whose"`
	Ours  bool      `json:"ours"`
	Label string    `json:"label"`
	At    time.Time `json:"ends_at"`
	Ended bool      `json:"ended"`
}

const overviewNotice = 30 * 24 * time.Hour

type overviewSilence struct {
	Partner    string     `json:"partner"`
	ExpectedBy *time.Time `json:"expected_by,omitempty"`
}

type overviewCheck struct {
	Name    string `json:"name"`
	Failure string `json:"failure,omitempty"`
	Vital   bool   `json:"vital"` // the process is not ready while it fails
}

// overviews keeps the last one, so that the work does not grow with those who watch.
type overviews struct {
	sync.Mutex
	last  overview
	until time.Time
	tally journal.Tally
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
func (c *call) sharedOverview() (overview, error) {
	a := c.api
	a.overviews.Lock()
	defer a.overviews.Unlock()
	began := time.Now()
	if began.Before(a.overviews.until) {
		return a.overviews.last, nil
	}
	ctx, cancel := context.WithTimeout(c.ctx(), time.Minute) // others wait behind it
	defer cancel()
	o := overview{Version: a.Version, Certificates: []overviewEnd{}, Silent: []overviewSilence{}, Checks: []overviewCheck{}}
	now, err := o.readSystem(ctx, a)
	if err == nil {
		err = o.readQueues(ctx, a)
	}
	if err == nil {
		err = o.readPartners(ctx, a, now)
	}
	if err == nil {
		err = o.readJournal(ctx, a, now)
	}
	if err == nil {
		err = o.countFailures(&call{api: a, r: c.r.WithContext(ctx)})
	}
	if err == nil {
		a.overviews.last, a.overviews.until = o, time.Now().Add(min(max(10*time.Since(began), time.Second), 10*time.Second))
	}
	return o, err
}

// readSystem also gives the database's time.
func (o *overview) readSystem(ctx context.Context, a *API) (now time.Time, err error) {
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
	ctx, cancel := context.WithTimeout(ctx, checkTimeout)
	defer cancel()
	for i, err := range runAll(ctx, a.Checks) {
		o.Checks = append(o.Checks, overviewCheck{Name: a.Checks[i].Name, Vital: !a.Checks[i].Only})
		if err != nil {
			o.Checks[i].Failure = err.Error()
		}
	}
	return s.Now, nil
}

// readQueues asks what the metrics ask: indexes that hold only what is unfinished.
func (o *overview) readQueues(ctx context.Context, a *API) (err error) {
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
	health, err := a.Subscriptions.Health(ctx)
	o.SetAside, o.Failing = health.SetAside, health.Failing+health.Shut
	return err
}

func (o *overview) readPartners(ctx context.Context, a *API, now time.Time) error {
	standings, err := a.Habits.Standings(ctx)
	if err != nil {
		return err
	}
	for _, s := range standings {
		if o.Gaps += s.Gaps; s.Silent {
			o.Silent = append(o.Silent, overviewSilence{s.Partner, s.ExpectedBy})
		}
	}
	slices.SortFunc(o.Silent, func(a, b overviewSilence) int { return strings.Compare(a.Partner, b.Partner) })
	ends, err := a.Expiries(ctx, now)
	for _, e := range ends {
		if e.At.Sub(now) < overviewNotice {
			o.Certificates = append(o.Certificates, overviewEnd{e.Whose, e.Ours, e.Label, e.At.UTC(), !e.At.After(now)})
		}
	}
	slices.SortStableFunc(o.Certificates, func(a, b overviewEnd) int { return a.At.Compare(b.At) })
	return err
}

func (o *overview) readJournal(ctx context.Context, a *API, now time.Time) error {
	list, err := a.Partners.List(ctx)
	if err != nil {
		return err
	}
	var ids []string
	for _, p := range list {
		ids = append(ids, p.ID)
	}
	if o.Partners, o.Received = len(ids), a.overviews.last.Received; !o.Received {
		latest, err := a.Journal.List(ctx, journal.Filter{Partners: ids, Limit: 1})
		if err != nil {
			return err
		}
		o.Received = len(latest) > 0
	}
	o.Hours, o.Complete, err = a.overviews.tally.Day(ctx, a.Journal, ids, now, time.Second)
	return err
}

// countFailures must follow readJournal, whose totals are not limited to the length of a list.
func (o *overview) countFailures(c *call) error {
	found, err := c.failures("")
	if err != nil {
		return err
	}
	o.Failures = found.Counts
	rejected := 0
	for _, h := range o.Hours {
		rejected += h.Outcomes["refused"] + h.Outcomes["rejected"] + h.Outcomes["partly"]
	}
	o.Failures["rejection"] = max(o.Failures["rejection"], rejected)
	return nil
}
