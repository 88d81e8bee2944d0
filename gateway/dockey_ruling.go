package gateway

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/google/uuid"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/documents"
)

// ruling holds what an operator's decision changes about the document key check.
type ruling struct {
	row         *DecisionRow
	superseding map[uuid.UUID]*documents.Brought // documents of the superseded payloads; they do not count as duplicates
	superseded  map[uuid.UUID]bool               // those of them that a posted message supersedes
	why         map[int]string                   // by message index: why it cannot be posted
	touched     []string                         // the state of the document keys involved, compared again at approval
	alert       *dedup.Alert                     // if it releases held documents
	overtaken   map[int]string                   // by message index: the document that has arrived since it was held
	further     int                              // documents posted in addition to one with the same number
}

// applyDecision decides a message that an operator's decision posts. Like apply, it returns the key under which the message is posted, or nil.
func (pl *plan) applyDecision(x *message, m match) *dedup.Guard {
	u, p := pl.ruling, x.post
	ofHeld := u.row.Kind == dedup.KindDocument
	foreign := m.guard == nil || m.guard.Partner != m.own.Partner
	sameContent := false
	if m.guard != nil {
		_, sameContent = m.guard.Find(x.content)
	}
	switch {
	case u.overtaken[p.i] != "" && !(sameContent && m.with != nil && m.with.live() && m.with.facts.Content == x.content):
		u.why[p.i] = fmt.Sprintf("%s arrived after document %s was held, so posting the held version could pay it twice or undo a correction: "+
			"use %s, and ask the partner to send it again if it is still due", u.overtaken[p.i], x.facts.Number, KeepOriginal)
		return nil
	case m.kind == matchNone && ofHeld && u.row.Choice == Replace && x.flags()&flagTwin != 0:
		u.why[p.i] = fmt.Sprintf("document %s has a number of its own, so it replaces nothing: use %s or %s", x.facts.Number, ProcessAsNew, KeepOriginal)
		return nil
	case m.kind == matchNone:
	case m.with != nil && m.guard == nil && ofHeld && u.row.Choice == Replace:
		u.why[p.i] = fmt.Sprintf("document %s cannot replace or cancel a document of another partner (%s): use %s, and ask the "+
			"supplier to send the correction through that partner or to issue a credit note; %s would leave both documents live",
			x.facts.Number, m.with.Partner, KeepOriginal, ProcessAsNew)
		return nil
	case foreign && !ofHeld:
		u.why[p.i] = fmt.Sprintf("document %s may already have been posted by a previous gateway or under another partner: "+
			"ask the sender to resend it under a new control reference, and review it when it arrives", x.facts.Number)
		return nil
	case ofHeld && u.row.Choice != Replace && m.guard != m.own && (!sameContent || m.kind != matchLineage):
		// The operator has declared it a separate document, so it gets its own key.
		if m.guard != nil {
			u.touch(m.guard)
		}
		u.further++
	case foreign && m.guard != nil:
		u.touch(m.guard)
		if old, live := m.target(); live {
			pl.replace(p, m.guard, old, documents.StampOfDecision)
		}
	case foreign: // an imported number has no document to replace
	case u.pass(pl, p, x.content, m):
		return m.guard
	default:
		return nil
	}
	p.post(m.own, x.content)
	return m.own
}

// checkOvertaken notes whether a held message has been overtaken by a document that its alert does not show: a newer
// correction, or the first posted version of its number. list has the candidates that are not different from it.
func (u *ruling) checkOvertaken(x *message, list []compared) {
	if u == nil || u.alert == nil {
		return
	}
	shown, _ := u.alert.HeldOriginal(x.i)
	arrivedSince := func(c compared) bool { return bytes.Compare(c.ID[:], u.alert.ID[:]) > 0 }
	firstPosted := !slices.ContainsFunc(list, func(c compared) bool { return !arrivedSince(c) })
	for _, c := range list {
		switch {
		case c.posted.r != nil || c.ID == shown:
		case c.facts.Corrects() && c.guard != nil && c.guard.Latest() == c.ID:
			if c.facts.Format == x.facts.Format && c.stamp > x.stamp() || c.facts.Format != x.facts.Format && arrivedSince(c) {
				u.overtaken[x.i] = "a replacement or cancellation"
				return
			}
		case firstPosted && c.live() && u.row.Choice != Replace:
			u.overtaken[x.i] = "another version"
		}
	}
}

// pass decides a message that belongs to key m.guard, and reports whether it is posted.
func (u *ruling) pass(pl *plan, p post, content [32]byte, m match) bool {
	gd := m.guard
	u.touch(gd)
	if u.row.Kind == dedup.KindDocument {
		return u.passHeld(pl, p, content, m)
	}
	known := -1                // index of a void document with this content
	var left, gone []uuid.UUID // documents that stay live, and those that the message supersedes
	voided := false            // the partner replaced or cancelled a document
	for i, d := range gd.Documents {
		end := gd.Ends[d]
		switch same := gd.Contents[i] == content; {
		case u.superseding[d] != nil:
			if !u.superseding[d].Over {
				gone = append(gone, d)
			}
			continue
		case same && gd.InForce(i):
			p.absorb(gd, i)
			return false
		case gd.Stands(i):
			left = append(left, d)
		case same:
			known = i
		}
		voided = voided || end.Superseded || end.Cancellation || end.Cancelled && !end.Decided
	}
	if gd.Imported {
		p.absorb(gd, -1)
		return false
	}
	newer := p.stamp() > gd.Stamp
	stamp := documents.StampOfDecision
	switch {
	case len(left) == 0 && (len(gone) > 0 || newer || !voided):
	case known >= 0 && !newer, known >= 0 && p.revision() == documents.RevisionCopy:
		p.absorb(gd, known) // the partner replaced or cancelled it after this payload was sent
		return false
	case len(left) == 0 && !p.revises():
		u.why[p.i] = fmt.Sprintf("message %d: the partner cancelled document %s after sending this payload", p.i+1, numberOf(p.r.p, p.i))
		return false
	case !p.revises():
		from, then := "interchange "+gd.MessageID, "ask the partner to send it as a replacement, or under a new number"
		if u.row.Choice != Replace && gd.MessageID == p.r.key.ID {
			from, then = "the original", "if the new version is correct, replace the original"
		}
		u.why[p.i] = fmt.Sprintf("a different version of document %s was already posted from %s, so this decision would post the document twice; %s", numberOf(p.r.p, p.i), from, then)
		return false
	case !newer:
		pl.postOutdated(p, gd, content)
		return true
	default:
		stamp = p.stamp()
		old, _ := m.target()
		if !slices.Contains(left, old) {
			old = left[len(left)-1]
		}
		gone = append(gone, old)
	}
	if len(gone) == 0 {
		pl.postAgain(p, gd)
	}
	for _, d := range gone {
		u.superseded[d] = true
		pl.replace(p, gd, d, stamp)
	}
	p.post(gd, content)
	return true
}

// ends reports whether the decision supersedes a despatch advice of that number.
func (u *ruling) ends(number string) bool {
	if u == nil {
		return false
	}
	for _, d := range u.superseding {
		if d.Class == documents.ClassDespatch && d.Number == number {
			return true
		}
	}
	return false
}

// supersedes reports whether the decision supersedes the payload that a document came from.
func (u *ruling) supersedes(document uuid.UUID) bool {
	return u != nil && u.superseding[document] != nil
}

// touch records the state of gd. The text is stored with a proposal, so its format must not change.
func (u *ruling) touch(gd *dedup.Guard) {
	words := fmt.Sprintf("%x %x %v", gd.Key, gd.Contents, gd.Imported)
	for i, d := range gd.Documents {
		if !gd.Stands(i) {
			words += " " + d.String()
		}
	}
	u.touched = append(u.touched, words)
}

// passHeld is pass for a held message that the operator has released.
func (u *ruling) passHeld(pl *plan, p post, content [32]byte, m match) bool {
	gd := m.guard
	if i, ok := gd.Find(content); gd.Imported || len(gd.Documents) == 0 || ok && gd.InForce(i) {
		p.absorb(gd, i)
		return false
	}
	old, stands := m.target()
	switch {
	case u.row.Choice != Replace:
		p.r.link(p.i, gd.Latest())
		u.further++
	case stands:
		pl.replace(p, gd, old, documents.StampOfDecision)
		u.superseded[old] = true
	default:
		pl.postAgain(p, gd)
	}
	p.post(gd, content)
	return true
}

// obstacles returns the reasons why messages cannot be posted, in message order.
func (u *ruling) obstacles() []string {
	var why []string
	for _, i := range slices.Sorted(maps.Keys(u.why)) {
		why = append(why, u.why[i])
	}
	return why
}

// omitted returns the live documents that the replacing payload omits, ordered by ID.
func (u *ruling) omitted() []*documents.Brought {
	var list []*documents.Brought
	for id, d := range u.superseding {
		if !d.Over && !u.superseded[id] {
			list = append(list, d)
		}
	}
	slices.SortFunc(list, func(a, b *documents.Brought) int { return cmp.Compare(a.ID.String(), b.ID.String()) })
	return list
}
