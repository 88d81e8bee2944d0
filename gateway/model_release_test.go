package gateway_test

import (
	"slices"
	"time"
)

// The model's rules for imported keys, absorbed drifts and drifts that newer settings release. It imports no digests,
// and one document number.

// formerInvoice is the invoice whose number the model imports.
var formerInvoice = draft{kind: "INVOIC", number: "F-1", amount: "100.00", function: "9", ref: "1"}

// repeatsImport reports whether s is the original of a key that was imported at the given time.
func (w *world) repeatsImport(s *sending, imported time.Time) bool {
	isNew := func(d draft) bool { return d.document() != formerInvoice.document() }
	return !s.postdates(imported) && w.valid(s) && !slices.ContainsFunc(s.messages, isNew)
}

// postdates reports whether s is dated more than a day after the import of a key.
func (s *sending) postdates(imported time.Time) bool {
	return s.date > imported.AddDate(0, 0, 1).Format("060102")
}

func (k *modelKey) awaitsOriginal() bool { return k.variants[0].noDigest }

func (k *modelKey) mayBeOriginal(s *sending) bool {
	return k.awaitsOriginal() && !s.postdates(k.imported)
}

func (w *world) postdatesID(t *modelID, parts []*sending) bool {
	return slices.ContainsFunc(parts, func(s *sending) bool { return w.owns(s) && s.postdates(t.importedAt) })
}

// repeatsID reports whether the payload is the original of imported transport ID t.
func (w *world) repeatsID(t *modelID, parts []*sending) bool {
	unconfirmed := func(s *sending) bool {
		return w.owns(s) && w.keys[w.keyOf(s)] == nil && !w.repeatsImport(s, t.importedAt)
	}
	return t.imported() != nil && !w.postdatesID(t, parts) && !slices.ContainsFunc(parts, unconfirmed)
}

// ignoresID reports whether the payload is processed although t was used for another.
func (w *world) ignoresID(t *modelID, parts []*sending) bool {
	return w.transportID == "unreliable" && (t.imported() == nil || w.postdatesID(t, parts))
}

func (w *world) valid(s *sending) bool {
	found, _ := w.judge(s)
	return !slices.ContainsFunc(found, func(fate string) bool { return fate != posted })
}

// absorbs reports whether the absorb setting makes s a duplicate of the current variant.
func (w *world) absorbs(current *modelVariant, s *sending) bool {
	switch {
	case current.state != "accepted":
		return false
	case current.content == s.content():
		return slices.Contains(w.absorb, difference(current.sent, s))
	}
	documents := func(s *sending) (list []string) {
		for _, m := range s.messages {
			list = append(list, m.says())
		}
		return slices.Sorted(slices.Values(list))
	}
	envelopeDiffers := difference(current.sent, s) == "envelope" || !slices.Equal(current.sent.messages, s.messages)
	return slices.Contains(w.absorb, "envelope") && envelopeDiffers && w.valid(s) && slices.Equal(documents(current.sent), documents(s))
}

// reuseOf returns the cause of drift s if it has only other documents than the original of k, and otherwise "".
func (w *world) reuseOf(k *modelKey, s *sending) string {
	if original := k.current; original.content != "" && !original.noDigest {
		isShared := func(d draft) bool {
			return slices.ContainsFunc(original.sent.messages, func(e draft) bool { return d.document() == e.document() })
		}
		if slices.ContainsFunc(s.messages, isShared) {
			return ""
		}
		return "counter_reset"
	}
	seen := map[string]bool{formerInvoice.document(): true}
	for _, d := range s.messages {
		if seen[d.document()] || w.guards[d.document()] != nil {
			return ""
		}
		seen[d.document()] = true
	}
	if !w.valid(s) || k.mayBeOriginal(s) {
		return ""
	}
	return "reused_reference"
}

// isReuse reports whether all payloads of a have the same cause, which a wider key removes, and none revises another.
func (a *modelAlert) isReuse() bool {
	contentOf := map[string]string{}
	for _, s := range a.held {
		for _, d := range s.messages {
			if content, ok := contentOf[d.document()]; ok && content != s.content() {
				return false
			}
			contentOf[d.document()] = s.content()
		}
	}
	return len(a.causes) == len(a.digests) && !slices.ContainsFunc(a.causes, func(c string) bool { return c == "" || c != a.causes[0] })
}

// heldRow is the rule for a resend of held variant v.
func (w *world) heldRow(k *modelKey, v *modelVariant, s *sending) string {
	own := s.key(w.controlReference)
	sharesKey := w.controlReference != "unreliable" && slices.ContainsFunc(k.variants, func(x *modelVariant) bool {
		return x.state != "quarantined" && (x.sent == nil || x.sent.key(w.controlReference) == own)
	})
	switch {
	case v.byI1 || v.heldUnder == w.revision:
	case w.absorbs(k.current, s), k.awaitsOriginal() && w.repeatsImport(s, k.imported):
		return "I7a"
	case w.valid(s) && k.holds()&(4|8) == 0 && !k.mayBeOriginal(s) && !w.keysBefore[own] && !sharesKey && v.alert.isReuse():
		return "I7b"
	}
	return "I7"
}

// closeIfDecided closes an alert that has no undecided payload left.
func (w *world) closeIfDecided(a *modelAlert, undecided bool) {
	if !undecided {
		a.state = "resolved"
		w.events["alert.closed"]++
	}
}
