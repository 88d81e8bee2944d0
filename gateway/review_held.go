package gateway

import (
	"slices"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/inbound/doccheck"
)

// decisionRule is the rule under which an operator's decision posts. It is not in the outcome table.
var decisionRule = Row{Name: "decision", Effect: None}

// resolveHeld applies a decision on a document alert: it posts the held messages or closes them permanently.
func (x *decisionTask) resolveHeld() error {
	if x.held = x.heldMessages(); len(x.held) == 0 {
		return alreadyDecided(x.alert)
	}
	x.key.Touch(x.v)
	if !x.row.Posts {
		for _, i := range x.held {
			x.v.Messages[i].Fate = dedup.HeldClosed
		}
		return nil
	}
	if err := x.checkMessageCount(DoesNotPost); err != nil {
		return err
	}
	r, posted, refused := x.addResult(&decisionRule, First), x.documentsByMessage(), doesNotPost()
	x.pl.ruling = &doccheck.Ruling{Replace: x.row.Choice == Replace, Alert: x.alert}
	for i := range x.v.Messages {
		switch _, held := slices.BinarySearch(x.held, i); {
		case !held:
			if d, ok := posted[x.v.Messages[i].SHA256]; ok {
				r.link(i, d)
			}
		case r.p.results[i].status != dedup.Posted:
			refused.quoting(errorTexts(r.p.ic.MessageErrors[i], r.p.errs[i]), "message %d is no longer valid", i+1)
		default:
			x.v.Messages[i].Fate, r.posts = dedup.Posted, append(r.posts, int32(i))
		}
	}
	return refused.orNil()
}

// heldMessages returns the sorted indexes of the messages that the alert covers. An interchange has one alert per
// document class, so if it has several, these are the held messages of the alert's class.
func (x *decisionTask) heldMessages() []int {
	all, p := messagesWith(x.v, dedup.Held), x.in.parts[0]
	var otherClasses []string
	for _, a := range x.in.alerts[x.ref] {
		if a.ID != x.alert.ID && a.Undecided() && isAbout(a, x.v) {
			otherClasses = append(otherClasses, a.HeldClass())
		}
	}
	if len(otherClasses) == 0 || len(p.results) != len(x.v.Messages) {
		return all
	}
	if own := slices.DeleteFunc(slices.Clone(all), func(i int) bool { return p.class(i).Name != x.alert.HeldClass() }); len(own) > 0 {
		return own
	}
	// Under the partner's current settings, no message maps to the alert's class.
	return slices.DeleteFunc(all, func(i int) bool { return slices.Contains(otherClasses, p.class(i).Name) })
}
