package gateway

import (
	"fmt"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/documents"
)

// applyDecision decides a message that an operator's decision posts and that matches a posted document. Like apply,
// it returns the key under which the message is posted, or nil.
func (pl *plan) applyDecision(x *message, m match) *dedup.Guard {
	u, p := pl.ruling, x.post
	ofHeld := u.row.Kind == dedup.KindDocument
	foreign := m.guard == nil || m.guard.Partner != m.own.Partner
	sameContent := false
	if m.guard != nil {
		_, sameContent = m.guard.Find(x.content)
	}
	switch {
	case foreign && !ofHeld:
		u.why[p.i] = fmt.Sprintf("document %s may already have been posted, by a former gateway or under another partner: "+
			"ask the partner to send it under a new control reference, and review it then", x.Number)
		return nil
	case ofHeld && u.row.Choice != Replace && m.guard != m.own && !(sameContent && m.kind == matchKey):
		// The operator has declared it a separate document, so it gets its own key.
		if m.guard != nil {
			u.touch(m.guard)
		}
		u.further++
	case foreign && m.guard != nil:
		u.touch(m.guard)
		if old, live := m.guard.Standing(); live {
			pl.replace(p, m.guard, old, documents.StampOfDecision)
		}
	case foreign: // an imported number has no document to replace
	case u.pass(pl, p, x.content, m.guard):
		return m.guard
	default:
		return nil
	}
	p.post(m.own, x.content)
	return m.own
}
