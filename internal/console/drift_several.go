package console

import (
	"errors"
	"net/http"
	"slices"
	"strings"

	"github.com/google/uuid"

	"github.com/edigw/edigw/compare"
	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/documents"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/api"
)

// driftMaxSeveral are decided at once, each in a transaction of its own.
const driftMaxSeveral = 100

// driftSeveralView is one decision on similar drifts.
type driftSeveralView struct {
	Group    string // what changed, if the drifts are a group of the queue
	Items    []driftPicked
	Excluded []driftPicked // payment changes that the user has not selected
	Form     decisionForm

	Confirm     bool
	Effect      []string
	Differences []documents.Money
	Taken       int // of the items, those on which it can be, or was
	Waiting     int // of these, for a second person
	Done        string
}

// driftPicked is one of them.
type driftPicked struct {
	driftItem
	Picked   string // as it was when it was picked
	Obstacle string
	Basis    string // of its preview
}

// inGroup reports whether an alert belongs on the page for a group of the queue; "" is every group. An alert in which
// only the payment details changed is on every page, so that the user sees that it is left out.
func inGroup(a api.AlertItem, change string) bool {
	return change == "" || a.Change == change || a.Change == api.PaymentChange || a.PaymentChange && change == api.PaymentChange
}

// driftsIn returns the drifts of a list that belong to a group and can be decided together.
func (v *visit) driftsIn(route, change string) ([]driftItem, error) {
	list, err := getAll[api.AlertItem](v, link(route, "state", dedup.Undecided))
	return slices.DeleteFunc(v.driftItems(list), func(d driftItem) bool { return !d.Pickable() || !inGroup(d.AlertItem, change) }), err
}

// driftsLike returns the partner's drifts of the same kind, class, severity and group. Only other payment changes are
// like a payment change.
func (v *visit) driftsLike(a driftItem, route string) ([]driftItem, error) {
	change := a.Change
	if a.PaymentChange {
		change = api.PaymentChange
	}
	return v.driftsIn(link(route, "partner", a.Partner, "kind", a.Kind, "class", a.Class, "severity", a.Severity), change)
}

// preselect selects the drifts, except for payment changes.
func (s *driftSeveralView) preselect(drifts []driftItem) {
	for _, d := range drifts {
		list := &s.Items
		if d.PaymentChange {
			list = &s.Excluded
		}
		if len(*list) < driftMaxSeveral {
			*list = append(*list, driftPicked{driftItem: d, Picked: d.Pick()})
		}
	}
}

// driftPicks reads which drifts are meant: a group of the queue, those that are like one, or those that were ticked.
func (v *visit) driftPicks() (s driftSeveralView, err error) {
	const withSubjects = "/drift?subjects=true"
	var alike []driftItem
	like, change := v.field("like"), v.field("change")
	if change != "" {
		s.Group = changeLabel(change)
	}
	switch {
	case v.r.Method == http.MethodGet && like != "":
		var a driftItem
		if a, err = v.driftAlert(like); err == nil {
			alike, err = v.driftsLike(a, withSubjects)
		}
	case v.r.Method == http.MethodGet && change != "":
		alike, err = v.driftsIn(link(withSubjects, "partner", v.field("partner")), change)
		if supplier := v.field("supplier"); supplier != "" {
			alike = slices.DeleteFunc(alike, func(d driftItem) bool { return strings.TrimSpace(d.Subject.Supplier) != supplier })
		}
	case v.r.Method == http.MethodGet && v.field("item") != "":
		alike, err = v.driftsAmong(v.r.Form["item"])
	default:
		picks := v.r.Form["pick"]
		if v.field("step") == "change" { // another decision may apply to those that this one left out
			picks = slices.Concat(picks, v.r.Form["left"])
		}
		if s.Items, err = v.driftsPicked(picks); err == nil {
			s.Excluded, err = v.driftsPicked(slices.DeleteFunc(slices.Clone(v.r.PostForm["excluded"]),
				func(pick string) bool { return slices.Contains(picks, pick) }))
		}
	}
	s.preselect(alike)
	return s, err
}

// driftsAmong returns those of some queue items that are drifts without a proposal.
func (v *visit) driftsAmong(items []string) (drifts []driftItem, err error) {
	if len(items) > driftMaxSeveral {
		return nil, objection(http.StatusUnprocessableEntity, "drift.error.many", driftMaxSeveral)
	}
	for _, id := range items {
		if uuid.Validate(id) != nil {
			continue
		}
		switch d, err := v.driftSubject(id); {
		case errors.Is(err, dedup.ErrNoAlert):
		case err != nil:
			return nil, err
		case d.Decidable():
			drifts = append(drifts, d)
		}
	}
	return drifts, nil
}

// driftsPicked reads the drifts that values of driftItem.Pick name, newest first.
func (v *visit) driftsPicked(picks []string) (items []driftPicked, err error) {
	picks = slices.Compact(slices.Sorted(slices.Values(picks)))
	if len(picks) > driftMaxSeveral {
		return nil, objection(http.StatusUnprocessableEntity, "drift.error.many", driftMaxSeveral)
	}
	for _, pick := range slices.Backward(picks) {
		id, _, _ := strings.Cut(pick, ".")
		d, err := v.driftSubject(id)
		if err != nil {
			return nil, err
		}
		items = append(items, driftPicked{driftItem: d, Picked: pick})
	}
	return items, nil
}

func (v *visit) driftSeveral() error {
	s, err := v.driftPicks()
	if err != nil {
		return err
	}
	all := s.Items
	if len(all) == 0 {
		all = s.Excluded
	}
	for i, d := range all { // offer the decisions that apply to all of them
		form := driftFormOf(d.AlertItem)
		if i == 0 {
			s.Form = form
		}
		s.Form.Choices = slices.DeleteFunc(s.Form.Choices, func(c decisionChoice) bool {
			cancelsUnrelated := c.Value == string(gateway.Replace) && d.Class == string(compare.DifferentDocument)
			return cancelsUnrelated || !slices.ContainsFunc(form.Choices, func(other decisionChoice) bool { return other.Value == c.Value })
		})
	}
	return v.show("drift_several", s)
}

// Unlike reports whether the alerts differ in class, or only some of them are about a transport ID.
func (s driftSeveralView) Unlike() bool {
	sorts := map[[2]any]bool{}
	for _, d := range s.Items {
		if d.Picked == d.Pick() { // else it is left out
			sorts[[2]any{d.Kind == dedup.KindTransport, d.Class}] = true
		}
	}
	return len(sorts) > 1
}

// driftDecideSeveral counts what a decision would do to all of them, and takes it when that
// is confirmed. One that is refused does not keep the others.
func (v *visit) driftDecideSeveral() error {
	s, err := v.driftPicks()
	if err != nil {
		return err
	}
	s.Confirm = v.field("step") != "confirm"
	if v.field("step") == "change" || len(s.Items) == 0 || s.Unlike() {
		return v.driftSeveral()
	}
	if err := v.checkDriftForm(); err != nil {
		return err
	}
	left := s.decide(v)
	if s.Confirm {
		return v.show("drift_several", s)
	}
	if s.Taken > s.Waiting || s.Taken == 0 {
		s.Done = sayCount("drift.several.done", s.Taken-s.Waiting)
	}
	if s.Waiting > 0 {
		s.Done += " " + sayCount("drift.several.proposed", s.Waiting)
	}
	s.Done += caution + left
	if s.Items = slices.DeleteFunc(s.Items, func(d driftPicked) bool { return d.Obstacle == "" }); len(s.Items) > 0 {
		s.Done = strings.ReplaceAll(s.Done, caution, " ") // the whole text is shown as a warning
		return v.show("drift_several", s)
	}
	return v.done("/queue", s.Done)
}

// decide also says which partners are left to be told of a refusal, if any.
func (s *driftSeveralView) decide(v *visit) (left string) {
	var sum gateway.Ruling
	var untold []string
	stay := 0
	for i := range s.Items {
		d := &s.Items[i]
		if d.Picked != d.Pick() {
			d.Obstacle = say("drift.several.further")
			continue
		}
		if d.Seen > 1 {
			d.Obstacle = say("drift.several.alone")
			continue
		}
		id, digest, _ := strings.Cut(d.Picked, ".")
		r, err := v.driftDecision(id, digest, v.field("basis."+d.ID.String()), !s.Confirm)
		if err != nil {
			d.Obstacle = v.driftWhy(err)
			continue
		}
		d.Basis = r.Basis
		for _, m := range r.Differences {
			s.Differences = documents.AddMoney(s.Differences, m)
		}
		if r.Notices > 0 && r.Advices == 0 && !slices.Contains(untold, d.Partner) {
			untold = append(untold, d.Partner)
		}
		if s.Taken++; r.State == "awaiting_approval" {
			s.Waiting++
		} else if r.State != "resolved" {
			stay++
		}
		sum.Reversals += r.Reversals
		sum.Posted, sum.Replaced, sum.Cancelled = sum.Posted+r.Posted, sum.Replaced+r.Replaced, sum.Cancelled+r.Cancelled
		sum.Held += r.Held
		sum.OnlyCopies += r.OnlyCopies
		for _, m := range r.OnlyCopyAmounts {
			sum.OnlyCopyAmounts = documents.AddMoney(sum.OnlyCopyAmounts, m)
		}
		sum.Absorbed, sum.Notices, sum.Advices = sum.Absorbed+r.Absorbed, sum.Notices+r.Notices, sum.Advices+r.Advices
	}
	if s.Effect = v.driftEffect(&sum, ""); s.Waiting > 0 {
		s.Effect = append(s.Effect, sayCount("drift.several.waits", s.Waiting))
	}
	if closed := s.Taken - s.Waiting - stay; closed > 0 {
		s.Effect = append(s.Effect, sayCount("drift.several.closes", closed))
	}
	if stay > 0 {
		s.Effect = append(s.Effect, sayCount("drift.several.stays", stay))
	}
	if untold != nil {
		left = say("drift.several.untold", strings.Join(untold, ", "))
		s.Effect = append(s.Effect, left)
	}
	return left
}
