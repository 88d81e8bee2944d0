package web

import (
	"cmp"
	"slices"
	"strings"

	"github.com/edigw/edigw/internal/api"
)

// listFilter is a query parameter of a list.
type listFilter struct {
	name, label string // label is the key of a text, or empty if the page has its own chips for the filter
	words       string // the group of texts that name its values, if any
}

// versionsFilter gives each version of a document a row of its own.
var versionsFilter = listFilter{"versions", "lists.versions", "lists.versions_shown"}

// listShortcut is a chip that sets one filter. It replaces any other shortcut of its list.
type listShortcut struct{ name, value, label string }

// listKind describes the filters of the Messages, Documents or Sent list.
type listKind struct {
	filters   []listFilter
	shortcuts []listShortcut
}

// names returns the parameters that the page passes to the API.
func (k listKind) names() []string {
	names := []string{"q"}
	for _, f := range k.filters {
		names = append(names, f.name)
	}
	return names
}

// listChip is a link that sets or removes a filter.
type listChip struct {
	Label, Link       string
	Active, Removable bool
}

// listView is a page of the Messages, Documents or Sent list, with its search form.
type listView[T any] struct {
	api.Page[T]
	Partners partnerNames
	Chips    []listChip
	Filtered bool
	Limits   searchLimits
}

// loadList reads a page of a list from target. If target is empty, it returns only the form, for a refused filter.
func loadList[T any](v *visit, k listKind, target string) (view listView[T], err error) {
	if target != "" {
		if view.Page, err = get[api.Page[T]](v, target); err != nil {
			return view, err
		}
		view.Limits.note(v)
	}
	view.Partners, err = getAll[api.PartnerItem](v, "/partners")
	view.Chips = k.chips(v, view.Partners)
	view.Filtered = slices.ContainsFunc(k.names(), func(name string) bool { return v.field(name) != "" })
	return view, err
}

// chips returns the shortcuts, followed by a removable chip for each other active filter.
func (k listKind) chips(v *visit, partners partnerNames) []listChip {
	here := link(v.r.URL.RequestURI(), "cursor", "")
	all, shown := here, map[string]bool{}
	for _, s := range k.shortcuts {
		if v.field(s.name) == s.value {
			all, shown[s.name] = link(all, s.name, ""), true
		}
	}
	chips := []listChip{{Label: say("lists.all"), Link: all, Active: len(shown) == 0}}
	for _, s := range k.shortcuts {
		c := listChip{Label: say(s.label), Link: link(all, s.name, s.value), Active: v.field(s.name) == s.value}
		if c.Active {
			c.Link = link(here, s.name, "")
		}
		chips = append(chips, c)
	}
	for _, f := range k.filters {
		value := v.field(f.name)
		switch {
		case value == "" || f.label == "" || shown[f.name]:
			continue
		case f.name == "partner":
			value = partners.Of(value)
		case f.words != "":
			value = wordOf(f.words, value)
		}
		chips = append(chips, listChip{say("lists.filter", say(f.label), value), link(here, f.name, ""), true, true})
	}
	return chips
}

// partnerNames are all partners, ordered by ID.
type partnerNames []api.PartnerItem

// Of returns a partner's name, or its ID if it has none.
func (p partnerNames) Of(id string) string {
	return cmp.Or(p.find(id).Name, id)
}

// find returns the partner with an ID, or the zero value.
func (p partnerNames) find(id string) (partner api.PartnerItem) {
	if i, found := slices.BinarySearchFunc(p, id, func(x api.PartnerItem, id string) int { return strings.Compare(x.ID, id) }); found {
		return p[i]
	}
	return partner
}

// In returns the partners of an organisation, or all of them if it is empty.
func (p partnerNames) In(organisation string) partnerNames {
	return slices.DeleteFunc(slices.Clone(p), func(x api.PartnerItem) bool { return organisation != "" && x.Organisation != organisation })
}

// Choices returns the partners ordered by name, followed by any selected ID that is not a partner's, so that a form does
// not drop it. A name that several partners share is followed by the ID.
func (p partnerNames) Choices(selected ...string) (list []pickerChoice) {
	uses := map[string]int{}
	for _, x := range p {
		uses[x.Name]++
	}
	for _, x := range p {
		label := cmp.Or(x.Name, x.ID)
		if x.Name != "" && uses[x.Name] > 1 {
			label += " (" + x.ID + ")"
		}
		if x.Stage == "testing" {
			label = say("partners.stage.marked", label)
		}
		list = append(list, pickerChoice{x.ID, label, slices.Contains(selected, x.ID)})
	}
	slices.SortFunc(list, func(a, b pickerChoice) int {
		return strings.Compare(strings.ToLower(a.Label), strings.ToLower(b.Label))
	})
	for _, id := range selected {
		if id != "" && !slices.ContainsFunc(list, func(c pickerChoice) bool { return c.ID == id }) {
			list = append(list, pickerChoice{id, id, true})
		}
	}
	return list
}

// supplierLabel names who issued a document. Via is the partner that delivered it, if that is someone else.
type supplierLabel struct {
	Name, Via string
	Testing   bool // the partner is in its testing stage
}

// Supplier names the issuer of a partner's document, given the seller that the document names. That name is the
// sender's own claim, so the partner is always shown too.
func (p partnerNames) Supplier(partner, seller string) supplierLabel {
	name := p.Of(partner)
	testing := p.find(partner).Stage == "testing"
	if a, b := strings.ToLower(name), strings.ToLower(seller); strings.Contains(a, b) || strings.HasPrefix(b, a) {
		return supplierLabel{Name: name, Testing: testing}
	}
	return supplierLabel{seller, name, testing}
}

var resultTones = map[string]string{
	"accepted": "good", "partly": "warn", "held": "warn", "duplicate": "info", "partly_duplicate": "info", "deferred": "info",
	"rejected": "bad", "dead": "bad", "unverified": "bad",
}

// resultBadge is the outcome of one delivery, as it is shown. Link leads to the original document or to the drift.
type resultBadge struct{ Result, Word, Tone, Link string }

// deliveryResult returns the badge of an entry that has a summary.
func deliveryResult(d api.JournalEntry) resultBadge {
	s := d.Summary
	b := resultBadge{Result: s.Result, Word: wordOf("lists.result", s.Result), Tone: resultTones[s.Result]}
	switch {
	case s.Result == "duplicate" && s.Document != nil:
		b.Word, b.Link = say("lists.duplicate_of", cmp.Or(s.Document.Number, s.Number)), at("documents", s.Document.ID)
	case s.Result == "duplicate" && s.Count == 1 && s.Number != "": // of another partner's document, or of an imported number
		b.Word, b.Link = say("lists.duplicate_of", s.Number), link("/documents", "q", s.Number)
	case (s.Result == "held" || s.Result == "decided") && s.Alert != nil:
		b.Link = at("drift", s.Alert)
	}
	return b
}

var erpTones = map[string]string{
	"taken": "good", "posted": "good", "paid": "good", "delivered": "good", "pending": "info", "paused": "warn", "not_sent": "warn",
	"refused": "bad", "retrying": "bad", "failed": "bad",
}

// erpTone returns the colour class of a document's ERP state.
func erpTone(state string) string { return erpTones[state] }
