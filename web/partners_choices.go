package web

import (
	"cmp"
	"slices"
	"strings"

	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/partners"
)

// partnersChoices is a field whose value is a list, shown as checkboxes.
type partnersChoices struct {
	Boxes []partnersBox
	Open  bool   // values without a checkbox can be typed
	Other string // those values
}

// partnersBox is a checkbox of a list field.
type partnersBox struct {
	Value, Label string
	Checked      bool
}

// listFields are the fields that are shown as checkboxes.
var listFields = []string{"types", "agreed_types.receive", "agreed_types.send", "documents.opt_in", "absorb", "as2.old_algorithms", "speaks_for"}

// listOptions returns the values that a list field offers, and whether they are message types.
func listOptions(name string) (options []string, types bool) {
	switch name {
	case "documents.opt_in":
		return msgtype.OptIns(), false
	case "speaks_for": // see partnerChoices
		return nil, false
	case "absorb":
		return []string{"formatting", "envelope"}, false
	case "as2.old_algorithms":
		return partners.OldAlgorithms, false
	}
	for _, t := range msgtype.Types {
		switch {
		case t.Class == "", slices.Contains(options, t.Name):
		case name == "types" && msgtype.ClassOf(t.Class).OptIn: // accepted through documents.opt_in
		case name == "agreed_types.send" && t.XML != nil: // cannot be marked as test data
		default:
			options = append(options, t.Name)
		}
	}
	return options, true
}

// choicesOf returns the checkboxes of a field with the given value, or nil if the field is not a list.
func choicesOf(name, value string) *partnersChoices {
	if !slices.Contains(listFields, name) {
		return nil
	}
	options, types := listOptions(name)
	c, chosen := &partnersChoices{Open: types}, splitList(value)
	for _, option := range options {
		label := wordOf("partners.option."+name, option)
		if types {
			label = option + " · " + wordOf("drift.type", option)
		}
		c.Boxes = append(c.Boxes, partnersBox{option, label, slices.Contains(chosen, option)})
	}
	c.Other = strings.Join(slices.DeleteFunc(chosen, func(s string) bool { return slices.Contains(options, s) }), ", ")
	return c
}

// partnerChoices returns a checkbox for each partner other than self.
func partnerChoices(all []api.PartnerItem, self, value string) *partnersChoices {
	c, chosen := &partnersChoices{}, splitList(value)
	for _, p := range all {
		if p.ID != self {
			c.Boxes = append(c.Boxes, partnersBox{p.ID, cmp.Or(p.Name, p.ID), slices.Contains(chosen, p.ID)})
		}
	}
	return c
}

func splitList(typed string) []string { return strings.Fields(strings.ReplaceAll(typed, ",", " ")) }

// setList gives a list field one value, in the form that partnersView.Setting returns.
func (v *visit) setList(name string, values []string) {
	slices.Sort(values)
	text := strings.Join(slices.Compact(values), ", ")
	v.r.Form.Set(name, text)
	v.r.PostForm.Set(name, text)
}

// joinLists merges the checkboxes and the text of each posted list field.
func (v *visit) joinLists() {
	for _, name := range listFields {
		if values, posted := v.r.PostForm[name]; posted {
			v.setList(name, splitList(strings.Join(values, " ")))
		}
	}
}

// acceptOnlyAgreedTypes makes the agreed types of a new partner replace the default types, as `partners add --receive`
// does. If no type is agreed, the default applies.
func (v *visit) acceptOnlyAgreedTypes() {
	agreed := slices.DeleteFunc(splitList(v.field("agreed_types.receive")), func(name string) bool {
		return name != strings.ToUpper(name) // the reader reports it, at the field where it was typed
	})
	if len(agreed) > 0 {
		v.setList("types", agreed)
	}
	v.acceptAgreedTypes(partners.PartnerSpec{})
}

// acceptAgreedTypes extends the form so that the partner may send the types that are newly agreed. stored holds the
// settings before the change.
func (v *visit) acceptAgreedTypes(stored partners.PartnerSpec) {
	add := func(field string, otherwise []string, value string) {
		values := splitList(v.field(field))
		if !v.r.Form.Has(field) || field == "types" && len(values) == 0 {
			values = slices.Clone(otherwise)
		}
		v.setList(field, append(values, value))
	}
	for _, name := range splitList(v.field("agreed_types.receive")) {
		switch class := msgtype.ClassOfType(name); {
		case slices.Contains(stored.AgreedTypes.Receive, name):
		case class != nil && class.OptIn:
			add("documents.opt_in", stored.Documents.OptIn, cmp.Or(class.With, class.Name))
		case name == strings.ToUpper(name): // otherwise the reader reports it, at the field where it was typed
			add("types", stored.Types, name)
		}
	}
}
