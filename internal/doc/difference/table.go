package difference

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/edigw/edigw/internal/doc/compare"
)

// The facets of a Field that are not those of a segment.
const (
	WholeDocument compare.Facet = "whole_document" // it was added or removed
	Unlisted      compare.Facet = "unlisted"       // the changes were not compared by segment, or not all of them
)

// change is one changed value of a document.
type change struct {
	field   Field
	id      string // identifies the field, but not its line
	value   Value
	follows bool // it is a total that follows from another change
}

var unlisted = change{field: Field{Kind: compare.Changed, Facet: Unlisted}, id: string(Unlisted)}

// Value is the content of a field before and after. Only users who may see payloads may see it.
type Value struct{ Line, Package, Before, After string }

// Table groups many documents by the fields in which they differ from their originals. The zero value is empty.
type Table struct {
	numbers  []string
	credits  []int      // for each document, 1 if it is a credit note
	causes   []int      // for each document, the number of changed fields that may affect its amount
	shared   Difference // not known once two documents differ in other fields
	class    string
	compared bool // some document was compared by segment
	caused   int  // the documents with a change from which totals follow

	groups   []*Group
	byField  map[groupKey]*Group
	variants map[variantKey]int // the position in its group
}

type groupKey struct {
	field   string // see change.id
	follows bool
}

type variantKey struct {
	groupKey
	first  Value
	others string // the values of further lines
}

// Group lists the documents in which one field has changed.
type Group struct {
	Field     Field     // with the values that all documents share
	Variants  []Variant // the rarest first
	Documents int
	Follows   bool // the field is a total that follows from other changes
	Unlike    bool // nearly all other documents have this change too, but with other values
}

// Variant lists the documents in which a field has changed in the same way.
type Variant struct {
	Values    []Value // one for each line in which it has changed
	Documents []int   // in the order of Table.Add, counted from 0

	field Field
}

// Share is the part of a Group that is stored with an alert. Every role can read it.
type Share struct {
	Field     Field    `json:"field"`
	Documents int      `json:"documents"`
	Credits   int      `json:"credits,omitempty"` // how many of them are credit notes
	Numbers   []string `json:"numbers"`           // of the first MaxNumbers documents
	Unlike    bool     `json:"unlike,omitempty"`
}

// MaxNumbers limits the documents that a summary names for one change.
const MaxNumbers = 3

// Add adds the difference of one document, which is the zero value if it has not been compared.
func (t *Table) Add(number string, d Difference) {
	switch {
	case t.numbers == nil:
		t.shared, t.class = d, d.Class
		t.byField, t.variants = map[groupKey]*Group{}, map[variantKey]int{}
	case t.shared.Known() && d.Known() && slices.Equal(t.shared.keyParts(), d.keyParts()):
		t.shared = t.shared.Merge(d)
	default:
		t.shared = Difference{}
	}
	if d.Class != "" && t.class != d.Class {
		t.class = ""
	}
	changes := []change{unlisted}
	if d.Compared() {
		changes, t.compared = d.changes, true
	}
	if slices.ContainsFunc(changes, func(c change) bool { return c.field.changesTotals() }) {
		t.caused++
	}
	var ids []groupKey
	byField := map[groupKey][]change{}
	for _, c := range changes {
		id := groupKey{c.id, c.follows}
		if byField[id] == nil {
			ids = append(ids, id)
		}
		byField[id] = append(byField[id], c)
	}
	causes := 0
	for _, id := range ids {
		t.addField(id, byField[id])
		if byField[id][0].field.mayAffectAmount() {
			causes++
		}
	}
	t.numbers = append(t.numbers, number)
	t.credits = append(t.credits, d.Credits)
	t.causes = append(t.causes, causes)
}

// ExplainsAmounts reports whether the change of v accounts for the whole difference in the amounts that its documents ask for.
// It does if the field is the total, or if it is the only changed field from which each total follows.
func (t *Table) ExplainsAmounts(v Variant) bool {
	isWholeAmount := v.field.isTotal() && (v.field.Facet == compare.Total || v.field.Facet == compare.Due)
	hasOtherCause := func(document int) bool { return t.causes[document] > 1 }
	return isWholeAmount || v.field.setsAmount() && !slices.ContainsFunc(v.Documents, hasOtherCause)
}

// addField adds the changes of one field in the next document.
func (t *Table) addField(id groupKey, changes []change) {
	g := t.byField[id]
	if g == nil {
		g = &Group{Follows: changes[0].follows}
		t.byField[id] = g
		t.groups = append(t.groups, g)
	}
	v := Variant{field: changes[0].field}
	for _, c := range changes {
		v.Values = append(v.Values, c.value)
		v.field = v.field.commonWith(c.field)
	}
	key := variantKey{groupKey: id, first: v.Values[0]}
	if len(v.Values) > 1 {
		key.others = fmt.Sprintf("%q", v.Values[1:])
	}
	i, known := t.variants[key]
	if !known {
		i = len(g.Variants)
		t.variants[key] = i
		g.Variants = append(g.Variants, v)
	}
	g.Variants[i].Documents = append(g.Variants[i].Documents, len(t.numbers))
}

// IsException reports whether n of all documents are few enough to be named before the others.
func IsException(n, all int) bool { return n > 0 && (n == 1 && all > 2 || n*10 <= all) }

// Groups returns the changed fields, with the rarest first and the totals last. A change of payment details that only
// some documents have precedes all others. If nearly all documents have the same values, the others are a group of their own.
func (t *Table) Groups() (groups []Group) {
	for _, g := range t.groups {
		variants := slices.Clone(g.Variants)
		slices.SortStableFunc(variants, func(a, b Variant) int { return len(a.Documents) - len(b.Documents) })
		last := len(variants) - 1
		if whole := groupOf(variants); IsException(whole.Documents-len(variants[last].Documents), whole.Documents) {
			others := groupOf(variants[:last])
			others.Unlike = true
			groups = append(groups, others)
			variants = variants[last:]
		}
		usual := groupOf(variants)
		usual.Follows = g.Follows && !IsException(usual.Documents, t.caused)
		groups = append(groups, usual)
	}
	rank := func(g Group) int {
		switch {
		case g.Follows:
			return 2
		case urgency(g.Field) == 0 && g.Documents*2 <= len(t.numbers):
			return 0
		}
		return 1
	}
	slices.SortStableFunc(groups, func(a, b Group) int {
		return cmp.Or(rank(a)-rank(b), a.Documents-b.Documents, urgency(a.Field)-urgency(b.Field))
	})
	return groups
}

func groupOf(variants []Variant) Group {
	g := Group{Field: variants[0].field, Variants: variants}
	for _, v := range variants {
		g.Field = g.Field.commonWith(v.field)
		g.Documents += len(v.Documents)
	}
	return g
}

// Difference returns the difference of all documents. It is not known to be shared if any of them is an exception.
func (t *Table) Difference() Difference {
	d := t.shared
	if len(t.numbers) < 2 || !t.compared {
		return d
	}
	d.Class, d.Documents = t.class, len(t.numbers)
	d.Credits = 0
	for _, credit := range t.credits {
		d.Credits += credit
	}
	for _, g := range t.Groups() {
		if g.Follows || len(d.Shares) == maxFields {
			break
		}
		share := Share{Field: g.Field, Documents: g.Documents, Unlike: g.Unlike}
		for _, v := range g.Variants {
			for _, i := range v.Documents {
				share.Credits += t.credits[i]
			}
			for _, i := range v.Documents[:min(len(v.Documents), MaxNumbers-len(share.Numbers))] {
				share.Numbers = append(share.Numbers, short(t.numbers[i]))
			}
		}
		d.Shares = append(d.Shares, share)
	}
	if d.HasException() {
		return d.Unshared()
	}
	return d
}

// HasException reports whether some documents have a change that others lack.
func (d Difference) HasException() bool {
	return slices.ContainsFunc(d.Shares, func(s Share) bool { return s.Documents < d.Documents })
}
