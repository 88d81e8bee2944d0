package console

import (
	"net/http"
	"slices"
	"strings"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/api"
)

// driftMaxSeveral are decided at once, each in a transaction of its own.
const driftMaxSeveral = 100

// driftSeveralView is one decision on drifts of one kind and class.
type driftSeveralView struct {
	Items []driftPicked
	Form  driftForm
	Rule  *driftRule

	Confirm bool
	Effect  []string
	Taken   int // of the items, those on which it can be, or was
	Waiting int // of these, for a second person
	Done    string
}

// driftPicked is one of them.
type driftPicked struct {
	driftItem
	Picked   string // as it was when it was picked
	Selected bool
	Obstacle string
	Basis    string // of its preview
}

// driftsLike returns the partner's decidable drifts that have the same kind, class, severity and changes.
func (v *visit) driftsLike(a driftItem) ([]driftItem, error) {
	list, err := get[api.Page[api.AlertItem]](v, link("/drift", "state", dedup.Undecided, "partner", a.Partner, "kind", a.Kind, "class", a.Class, "severity", a.Severity, "limit", api.MaxLimit))
	alike := slices.DeleteFunc(v.driftItems(list.Items), func(d driftItem) bool { return !d.Pickable() || !slices.Equal(d.Changes, a.Changes) })
	return alike[:min(len(alike), driftMaxSeveral)], err
}

// driftPicks reads which drifts are meant: those that are like one, or those that were ticked.
func (v *visit) driftPicks() (items []driftPicked, err error) {
	if like := v.field("like"); like != "" && v.r.Method == http.MethodGet {
		a, err := v.driftAlert(like)
		if err != nil {
			return nil, err
		}
		alike, err := v.driftsLike(a)
		for _, d := range alike {
			items = append(items, driftPicked{driftItem: d, Picked: d.Pick(), Selected: !d.PaymentChange})
		}
		return items, err
	}
	picks := v.r.Form["pick"]
	if v.field("step") == "change" { // another decision may apply to those that this one left out
		picks = slices.Concat(picks, v.r.Form["left"])
	}
	picks = slices.Compact(slices.Sorted(slices.Values(picks)))
	if len(picks) > driftMaxSeveral {
		return nil, objection(http.StatusUnprocessableEntity, "drift.error.many", driftMaxSeveral)
	}
	for _, pick := range slices.Backward(picks) {
		id, _, _ := strings.Cut(pick, ".")
		d, err := v.driftAlert(id)
		if err != nil {
			return nil, err
		}
		items = append(items, driftPicked{driftItem: d, Picked: pick, Selected: true})
	}
	return items, nil
}

func (v *visit) driftSeveral() (err error) {
	var s driftSeveralView
	if s.Items, err = v.driftPicks(); err != nil {
		return err
	}
	if len(s.Items) > 0 {
		s.Form = driftFormOf(s.Items[0].AlertItem)
	}
	return v.show("drift_several", s)
}

// Unselected reports whether a drift was left unselected because it may redirect a payment.
func (s driftSeveralView) Unselected() bool {
	return slices.ContainsFunc(s.Items, func(d driftPicked) bool { return !d.Selected })
}

// Unlike reports whether the alerts differ in kind or class.
func (s driftSeveralView) Unlike() bool {
	sorts := map[[2]string]bool{}
	for _, d := range s.Items {
		if d.Picked == d.Pick() { // else it is left out
			sorts[[2]string{d.Kind, d.Class}] = true
		}
	}
	return len(sorts) > 1
}

// driftDecideSeveral counts what a decision would do to all of them, and takes it when that
// is confirmed. One that is refused does not keep the others.
func (v *visit) driftDecideSeveral() (err error) {
	s := driftSeveralView{Confirm: v.field("step") != "confirm"}
	if s.Items, err = v.driftPicks(); err != nil {
		return err
	}
	if v.field("step") == "change" || len(s.Items) == 0 || s.Unlike() {
		return v.driftSeveral()
	}
	if err := v.driftFilled(); err != nil {
		return err
	}
	left := s.decide(v)
	first := s.Items[max(0, slices.IndexFunc(s.Items, func(d driftPicked) bool { return d.Obstacle == "" }))].driftItem
	if s.Confirm {
		if !slices.ContainsFunc(s.Items, func(d driftPicked) bool { return d.Partner != first.Partner }) {
			p, err := get[api.PartnerDetail](v, at("partners", first.Partner))
			if err != nil {
				return err
			}
			s.Rule = driftRuleOf(first.AlertItem, v.field("decision"), p)
		}
		return v.show("drift_several", s)
	}
	s.Done = sayCount("drift.several.done", s.Taken-s.Waiting)
	if s.Waiting > 0 {
		s.Done += " " + sayCount("drift.several.proposed", s.Waiting)
	}
	s.Done += " " + v.driftAbsorbToo(first) + caution + left
	if s.Items = slices.DeleteFunc(s.Items, func(d driftPicked) bool { return d.Obstacle == "" }); len(s.Items) > 0 {
		s.Done = strings.ReplaceAll(s.Done, caution, " ") // the whole text is shown as a warning
		return v.show("drift_several", s)
	}
	return v.done("/drift", s.Done)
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
		r, err := v.driftDecision(id, digest, v.field("basis."+d.ID.String()))
		if err != nil {
			d.Obstacle = v.driftWhy(err)
			continue
		}
		d.Basis = r.Basis
		if r.Notices > 0 && r.Advices == 0 && !slices.Contains(untold, d.Partner) {
			untold = append(untold, d.Partner)
		}
		if s.Taken++; r.State == "awaiting_approval" {
			s.Waiting++
		} else if r.State != "resolved" {
			stay++
		}
		sum.Posted, sum.Replaced, sum.Cancelled = sum.Posted+r.Posted, sum.Replaced+r.Replaced, sum.Cancelled+r.Cancelled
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
