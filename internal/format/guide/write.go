package guide

import (
	"cmp"
	"slices"

	"github.com/edigw/edigw/edi/structure"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/doc/rule"
	"github.com/edigw/edigw/internal/format/draft"
)

// Complete writes the guide's values into m, a message that was composed from d: constant segments, constant and
// replaced codes, item number qualifiers, the hash total, and the level of an 856's references. items is the structure
// of the message type.
//
// Complete does not check that the message still means the same. The caller must read it back.
func (g *Guide) Complete(m *draft.Message, d *model.Document, items []structure.Item) {
	w := &completer{Guide: g, drafted: drafted{m}, items: items}
	evaluation := rule.On(d)
	var applicable []*Segment
	for i := range g.Segments {
		s, applies := &g.Segments[i], true
		if s.When != nil {
			applies, _ = evaluation.Holds(s.When, 0) // CheckOutbound reports the error
		}
		if applies && s.Use != Forbidden {
			applicable = append(applicable, s)
		}
	}
	w.arrangeItemNumbers()
	for _, s := range applicable {
		if s.In == inOrder && (s.Pattern.Tag == "REF" || s.Pattern.Tag == "N1") && s.Use != Constant {
			w.moveToOrders(s, applicable)
		}
	}
	for _, s := range applicable {
		if s.Use == Constant {
			w.addConstant(s)
		}
	}
	for _, s := range applicable {
		w.setValues(s)
	}
}

// writes reports whether the entry has values to write.
func (s *Segment) writes() bool {
	return s.Use == Constant || slices.ContainsFunc(s.Elements, func(e Element) bool { return e.Value != "" || e.Replace != nil })
}

// drafted adapts a message that is being written.
type drafted struct{ *draft.Message }

func (m drafted) count() int                { return len(m.Segments) }
func (m drafted) is(i int, tag string) bool { return m.Segments[i].Tag == tag }

func (m drafted) get(i int, at Position) string {
	return m.Segments[i].Get(at.Element, max(at.Component, 1))
}

type completer struct {
	*Guide
	drafted drafted
	items   []structure.Item
}

func (w *completer) spans(s *Segment) []span { return w.spansOf(s, w.drafted, w.parts(w.drafted)) }

func (w *completer) setValues(s *Segment) {
	m := w.drafted
	hashed := s.Pattern.Tag == "CTT" && slices.ContainsFunc(s.Elements, func(e Element) bool { return e.Element == 2 && e.Use == Required })
	if hashed {
		m.SetHashTotal()
	}
	if !s.writes() {
		return
	}
	for _, part := range w.spans(s) {
		for i := part.from; i < part.to; i++ {
			if !s.Pattern.matches(m, i) {
				continue
			}
			for _, e := range s.Elements {
				if text := cmp.Or(e.Value, e.Replace[m.get(i, e.Position)]); text != "" {
					m.Segments[i].Set(e.Element, max(e.Component, 1), text)
				}
			}
		}
	}
}

func (w *completer) addConstant(s *Segment) {
	w.insert(s, func() []draft.Segment {
		constant := draft.Segment{Tag: s.Pattern.Tag}
		for _, v := range s.Pattern.values {
			constant.Set(v.Element, v.Component, v.text)
		}
		return []draft.Segment{constant}
	})
}

// moveToOrders moves the references or parties that match s from the shipment level to every order level. They also
// stay at the shipment level if the guide lists them there.
func (w *completer) moveToOrders(s *Segment, applicable []*Segment) {
	m, parts := w.drafted, w.parts(w.drafted)
	if len(parts[inOrder]) == 0 || len(parts[inShipment]) == 0 {
		return
	}
	var moved, kept []draft.Segment
	shipment := parts[inShipment][0]
	for i := shipment.from; i < shipment.to; {
		group := span{i, i + 1}
		if m.is(i, "N1") {
			group = w.partyAt(m, i)
		}
		matches := s.Pattern.matches(m, i)
		if matches {
			moved = append(moved, m.Segments[group.from:group.to]...)
		}
		if !matches || slices.ContainsFunc(applicable, func(o *Segment) bool { return o.In == inShipment && o.Pattern.matches(m, i) }) {
			kept = append(kept, m.Segments[group.from:group.to]...)
		}
		i = group.to
	}
	m.Segments = slices.Replace(m.Segments, shipment.from, shipment.to, kept...)
	w.insert(s, func() []draft.Segment { return slices.Clone(moved) })
}

// insert adds segments to each occurrence of the part of s that has no match for s, at their place in the structure.
func (w *completer) insert(s *Segment, segments func() []draft.Segment) {
	m, order := w.drafted, w.order(s)
	rank := slices.Index(order, s.Pattern.Tag)
	var out []draft.Segment
	copied := 0
	for _, part := range w.spans(s) {
		at, present := part.to, false
		for i := part.to - 1; i >= part.from; i-- {
			present = present || s.Pattern.matches(m, i)
			if rank >= 0 && slices.Index(order, m.Segments[i].Tag) > rank {
				at = i
			}
		}
		if !present {
			out, copied = append(append(out, m.Segments[copied:at]...), segments()...), at
		}
	}
	m.Segments = append(out, m.Segments[copied:]...)
}

// order returns the tags of the positions in the part of s, without those inside its groups.
func (w *completer) order(s *Segment) (tags []string) {
	items, trigger := w.items, w.lineTag()
	switch {
	case s.party != nil:
		trigger = s.party.Tag
	case w.Guide.Message == "DESADV" && s.In != inLine:
		trigger = "CPS"
	}
	switch at := slices.IndexFunc(items, func(it structure.Item) bool { return it.Tag == trigger }); {
	case s.In == inHeader && at >= 0:
		items = items[:at]
	case s.In == inSummary:
		items = items[at+1:]
	default:
		items = groupOf(items, trigger)
	}
	for _, it := range items {
		tags = append(tags, it.Tag)
	}
	return tags
}

// groupOf returns the members of the first of the outermost groups that start with a tag.
func groupOf(items []structure.Item, tag string) []structure.Item {
	for len(items) > 0 {
		var inner []structure.Item
		for _, it := range items {
			if it.Tag == tag && it.Members != nil {
				return it.Members
			}
			inner = append(inner, it.Members...)
		}
		items = inner
	}
	return nil
}

var (
	// firstItemNumber gives the element at which a segment's pairs of qualifier (235) and number (234) begin.
	firstItemNumber = map[string]int{"IT1": 6, "PO1": 6, "LIN": 2}
	// itemSynonyms lists the qualifiers that can replace those that the writer uses for supplier_item and buyer_item.
	itemSynonyms = map[string][]string{"VN": {"VN", "VP", "VA", "VC", "SK"}, "BP": {"BP", "IN", "PI", "CB"}}
)

// arrangeItemNumbers gives the item numbers of each line the qualifiers and the order of ItemNumbers.
func (w *completer) arrangeItemNumbers() {
	rank := func(pair [][]draft.Value) uint { return uint(slices.Index(w.ItemNumbers, pair[0][0].Text)) } // unlisted ones last
	for i := 0; i < w.drafted.count() && w.ItemNumbers != nil; i++ {
		s := &w.drafted.Segments[i]
		first, ok := firstItemNumber[s.Tag]
		if !ok || len(s.Elements) < first {
			continue
		}
		pairs := slices.Collect(slices.Chunk(s.Elements[first-1:], 2))
		for _, pair := range pairs {
			kind := &pair[0][0]
			at := slices.IndexFunc(w.ItemNumbers, func(code string) bool { return slices.Contains(itemSynonyms[kind.Text], code) })
			if at >= 0 && kind.Source == nil {
				kind.Text = w.ItemNumbers[at]
			}
		}
		slices.SortStableFunc(pairs, func(a, b [][]draft.Value) int { return cmp.Compare(rank(a), rank(b)) })
		copy(s.Elements[first-1:], slices.Concat(pairs...))
	}
}
