package projection

import (
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/edigw/edigw/internal/store/outbox"
)

// The limits of one step, and so of one transaction.
const (
	PageEvents   = 1000
	PagePartners = 125
)

// Follower finds the partners for which a projection of the event feed has work, so that a pass does not visit the
// others. It stores nothing: after a start or a restore, it visits every partner once. The zero value is ready to use.
// It is not safe for concurrent use.
type Follower struct {
	// Prepare, if not nil, is called before the steps of a pass, with the partners that it will visit. It has no time limit.
	Prepare func(ctx context.Context, partners []string) error

	watch   outbox.FeedWatch
	pending map[string]bool
	suspect map[string]int // after a failure, how many of a partner's documents are still to be handled one at a time
}

// Outcome is the result of a step.
type Outcome struct {
	Unfinished []string // the partners to visit again, even if they get no new event
	Advanced   bool     // this or another gateway is making progress in the feed
	More       bool     // the step has made progress, and more work can be done at once
	Waiting    bool     // overdue work waits for another projection
}

// Step handles one page for some partners. It calls [Attempt.Narrow], and writes with [Transact]. If it fails, it must be
// safe to repeat. It shares state with other steps only through [Attempt.Exclusive].
type Step func(ctx context.Context, partners []string, a *Attempt) (Outcome, error)

// Add makes the next pass visit the partners.
func (f *Follower) Add(ids ...string) {
	if f.pending == nil {
		f.pending = map[string]bool{}
	}
	for _, id := range ids {
		f.pending[id] = true
	}
}

// Pass calls step for the partners that have new events of the given types or unfinished work. A partner waits until it is
// known. Failures are handled as [Guard] describes. The results are those of [Projection.Pass]; the error is
// [ErrWaiting] if an open transaction holds back all unread events.
func (f *Follower) Pass(ctx context.Context, g *Guard, types []string, known func(partner string) bool, step Step) (more bool, err error) {
	latest, withheld, err := f.watch.Poll(ctx, outbox.Feed{Pool: g.pool}, types)
	if err != nil {
		return false, err
	}
	if latest == nil {
		return false, ErrWaiting
	}
	f.Add(slices.Collect(maps.Keys(latest))...)
	for _, d := range g.due {
		f.Add(d.Partner)
	}
	ids := slices.DeleteFunc(slices.Sorted(maps.Keys(f.pending)), func(id string) bool { return !known(id) })
	if f.Prepare != nil {
		if err := f.Prepare(ctx, ids); err != nil {
			return false, err
		}
	}
	var total Outcome
	err = f.visitAll(ctx, g, ids, step, &total)
	for _, d := range g.due {
		if known(d.Partner) && !g.hasBacklogAside(d.Partner) && !IsEnvironmental(err) {
			err = errors.Join(err, f.retry(ctx, g, d, step))
		}
	}
	// Under load, the latest events are always too new to read.
	if err == nil && !total.More && (total.Waiting || withheld && !total.Advanced) {
		return false, ErrWaiting
	}
	return total.More, err
}

// Visit is like Pass, but calls step for the given partners.
func (f *Follower) Visit(ctx context.Context, g *Guard, ids []string, step Step) error {
	return f.visitAll(ctx, g, ids, step, &Outcome{})
}

// visitAll visits the partners together, and then those that have been part of a failure one by one. A partner whose
// backlog is set aside waits for its retry.
func (f *Follower) visitAll(ctx context.Context, g *Guard, ids []string, step Step, total *Outcome) (failures error) {
	if f.suspect == nil {
		f.suspect = map[string]int{}
	}
	var ready, together []string
	for _, id := range ids {
		if g.hasBacklogAside(id) {
			if !slices.Contains(g.due, backlogOf(id)) {
				total.Waiting = true
				continue
			}
			f.suspect[id] = max(f.suspect[id], 1)
		}
		ready = append(ready, id)
		if f.suspect[id] == 0 {
			together = append(together, id)
		}
	}
	for chunk := range slices.Chunk(together, PagePartners) {
		a := &Attempt{guard: g}
		o, err := a.run(ctx, chunk, step)
		if IsEnvironmental(err) {
			return err
		}
		if err == nil {
			f.record(ctx, chunk, o, total)
			continue
		}
		_, count := a.handled()
		for _, id := range chunk {
			f.suspect[id] = max(count[id], 1)
		}
	}
	for _, id := range ready {
		if f.suspect[id] > 0 && !IsEnvironmental(failures) {
			failures = errors.Join(failures, f.visitAlone(ctx, g, id, step, total))
		}
	}
	return failures
}

// visitAlone handles one document of a partner, and sets it aside if that fails. If the step fails before it has a
// document, the partner's backlog is set aside. Nothing can pass that, so its automatic retries never end.
func (f *Follower) visitAlone(ctx context.Context, g *Guard, id string, step Step, total *Outcome) error {
	a := &Attempt{guard: g, single: true}
	o, err := a.run(ctx, []string{id}, step)
	docs, count := a.handledIfSingle()
	if err != nil && len(docs) == 0 {
		return g.settle(ctx, backlogOf(id), Transient(err))
	}
	if g.hasBacklogAside(id) {
		if err := g.settle(ctx, backlogOf(id), nil); err != nil {
			return err
		}
	}
	if err != nil {
		err = a.settle(ctx, docs[0], err)
		total.More = total.More || !IsEnvironmental(err)
		return err
	}
	// A step that could not claim its page is unfinished, and has no more to do at once.
	switch unclaimed := len(o.Unfinished) > 0 && !o.More; {
	case unclaimed:
	case count == 0:
		delete(f.suspect, id)
	default:
		f.suspect[id]--
		o.More = true
		o.Unfinished = []string{id}
	}
	f.record(ctx, []string{id}, o, total)
	return nil
}

func (f *Follower) retry(ctx context.Context, g *Guard, d Document, step Step) error {
	a := &Attempt{guard: g, single: true, Retry: &d}
	o, err := a.run(ctx, []string{d.Partner}, step)
	f.Add(d.Partner) // the retry may have caused further work
	docs, _ := a.handled()
	if handled := slices.Contains(docs, d) && len(o.Unfinished) == 0; err == nil && !handled {
		return nil
	}
	return a.settle(ctx, d, err)
}

func (f *Follower) record(ctx context.Context, ids []string, o Outcome, total *Outcome) {
	for _, id := range ids {
		delete(f.pending, id)
	}
	f.Add(o.Unfinished...)
	if len(o.Unfinished) > 0 {
		Repeat(ctx)
	}
	total.Advanced = total.Advanced || o.Advanced
	total.More = total.More || o.More
	total.Waiting = total.Waiting || o.Waiting
}

func (a *Attempt) run(ctx context.Context, ids []string, step Step) (Outcome, error) {
	defer a.end()
	a.count = map[string]int{}
	a.identify = faultsOf(ctx).Inject != nil
	var o Outcome
	if err := a.guard.attempt(context.WithValue(ctx, attemptKey{}, a), func(ctx context.Context) (err error) {
		o, err = step(ctx, slices.Clone(ids), a)
		return err
	}); err != nil {
		return Outcome{}, err // an abandoned step may still write o
	}
	return o, nil
}
