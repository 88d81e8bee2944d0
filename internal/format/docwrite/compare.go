package docwrite

import (
	"fmt"
	"reflect"
	"slices"

	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/format/draft"
)

// difference is a value that the input and the document that was read back do not share.
type difference struct {
	key       string
	want, got reflect.Value // want is addressable; either is the zero Value if its list has no such entry
	list      any           // points to the input's list if want is the zero Value
}

// added reports whether the input has no value here. A false is a value.
func (d difference) added() bool {
	return !d.want.IsValid() || isEmpty(d.want) && d.want.Kind() != reflect.Bool
}

// comparison compares the input with the document that was read back. The rules are in equivalence.go.
type comparison struct {
	*job
	read *model.Document

	line   *model.Line     // the line of the input that is being compared, or nil
	orders map[string]bool // the order numbers in the header and lines of the input
}

// compare reports every value of the input that read lacks or has changed. If there are none, it reports the values
// that the input does not have and does not imply.
func (j *job) compare(read *model.Document, composed *draft.Message) {
	c := &comparison{job: j, read: aligned(j.doc, read, composed), orders: map[string]bool{j.doc.OrderReference: true}}
	for i := range j.doc.Lines {
		c.orders[j.doc.Lines[i].OrderReference] = true
	}
	c.restate()
	found := c.differences(nil, "", reflect.ValueOf(j.doc).Elem(), reflect.ValueOf(c.read).Elem())
	for _, d := range found {
		if !d.added() {
			c.reportLoss(d)
		}
	}
	if len(j.problems) > 0 || j.completed { // a guide may add values
		return
	}
	for _, d := range found {
		if d.list == nil {
			d.list = d.want.Addr().Interface()
		}
		j.report(d.list, draft.Missing, "in %s the partner would read %s here, which the document does not state; "+
			"state the value explicitly", j.title, describe(d.got))
	}
}

func (c *comparison) reportLoss(d difference) {
	source := d.want.Addr().Interface()
	switch {
	case unwritable[d.key]:
		c.report(source, draft.NoPlace, "values that the document model has no field for cannot be written; remove them "+
			"if the partner does not need them, or send the document as EDI")
	case !d.got.IsValid() || isEmpty(d.got):
		c.report(source, draft.NoPlace, "%s has no place here for %s; %s", c.title, describe(d.want), remedyFor(d.key))
	default:
		c.report(source, draft.Changed, "in %s the partner would read %s instead of %s; change the value, or the field "+
			"that contradicts it", c.title, describe(d.got), describe(d.want))
	}
}

func remedyFor(key string) string {
	switch key {
	case "Line.BestBefore", "Batch.BestBefore":
		return "remove it, or use expiry if the format has that"
	case "Invoice.Terms":
		return "remove it, or describe the terms in a text with the role payment_terms"
	case "Detail.Parties", "Detail.References", "Detail.Dates", "Detail.Texts", "Party.References":
		return "remove it, use another role, or give a qualifier of that format instead of a role"
	}
	return "remove it, or choose another send.format for the partner"
}

// differences appends the differences between two values of the same type.
func (c *comparison) differences(found []difference, key string, want, got reflect.Value) []difference {
	switch t := want.Type(); {
	case ignored[key] || len(found) > 4*MaxProblems:
	case unwritable[key]:
		if !isEmpty(want) {
			found = append(found, difference{key: key, want: want})
		}
	case isLeaf(t):
		if !equal(key, want, got) && (!isEmpty(want) || !c.implies(key, got)) {
			found = append(found, difference{key: key, want: want, got: got})
		}
	case t.Kind() == reflect.Pointer:
		if want.IsNil() && got.IsNil() {
			break
		}
		if want.IsNil() { // so that an added value has a field to be reported against
			want.Set(reflect.New(t.Elem()))
		}
		if got.IsNil() {
			got = reflect.New(t.Elem())
		}
		return c.differences(found, key, want.Elem(), got.Elem())
	case t.Kind() == reflect.Struct:
		if l, ok := want.Addr().Interface().(*model.Line); ok {
			c.line = l
			defer func() { c.line = nil }()
		}
		for _, f := range fieldsOf(t) {
			found = c.differences(found, f.key, want.FieldByIndex(f.index), got.FieldByIndex(f.index))
		}
	case key == "Document.Lines" || key == "Document.Packages" || isLeaf(t.Elem()):
		return c.inOrder(found, key, want, got)
	default:
		return c.inAnyOrder(found, key, want, got)
	}
	return found
}

// inOrder compares two lists position by position.
func (c *comparison) inOrder(found []difference, key string, want, got reflect.Value) []difference {
	for i := range max(want.Len(), got.Len()) {
		switch {
		case i >= got.Len():
			found = append(found, difference{key: key, want: want.Index(i)})
		case i < want.Len():
			found = c.differences(found, key, want.Index(i), got.Index(i))
		case !c.implies(key, got.Index(i)):
			found = append(found, difference{key: key, got: got.Index(i), list: want.Addr().Interface()})
		}
	}
	return found
}

// inAnyOrder pairs the entries of two lists, because formats fix the order of parties, dates and references. An entry
// without an equal is compared with the most similar one that is left, to narrow the difference down to fields.
func (c *comparison) inAnyOrder(found []difference, key string, want, got reflect.Value) []difference {
	left := make([]reflect.Value, got.Len())
	for i := range left {
		left[i] = got.Index(i)
	}
	var unpaired []reflect.Value
	for i := 0; i < want.Len() && len(unpaired) < MaxProblems; i++ {
		entry := want.Index(i)
		if c.repeats(key, entry.Addr().Interface()) {
			continue
		}
		switch at := slices.IndexFunc(left, func(g reflect.Value) bool { return c.differences(nil, key, entry, g) == nil }); at {
		case -1:
			unpaired = append(unpaired, entry)
		case 0:
			left = left[1:]
		default:
			left = slices.Delete(left, at, at+1)
		}
	}
	for _, entry := range unpaired {
		best, fewest := -1, []difference{{key: key, want: entry}}
		for at, g := range left {
			if roleOf(entry) != "" && roleOf(entry) != roleOf(g) || roleOf(entry) == "" && !shareValue(entry, g) {
				continue
			}
			if d := c.differences(nil, key, entry, g); best < 0 || len(d) < len(fewest) {
				best, fewest = at, d
			}
		}
		if found = append(found, fewest...); best >= 0 {
			left = slices.Delete(left, best, best+1)
		}
	}
	for _, g := range left {
		if !c.repeats(key, g.Addr().Interface()) && !c.implies(key, g) {
			found = append(found, difference{key: key, got: g, list: want.Addr().Interface()})
		}
	}
	return found
}

func roleOf(entry reflect.Value) string {
	if role := entry.FieldByName("Role"); role.IsValid() {
		return role.String()
	}
	return ""
}

// shareValue reports whether two entries have the same value in some field.
func shareValue(a, b reflect.Value) bool {
	return slices.ContainsFunc(fieldsOf(a.Type()), func(f field) bool {
		x := a.FieldByIndex(f.index)
		return isLeaf(x.Type()) && !isEmpty(x) && equal(f.key, x, b.FieldByIndex(f.index))
	})
}

// isEmpty reports whether a field is absent. An entry of a list is never absent, even if it has no values.
func isEmpty(v reflect.Value) bool {
	if v.Kind() == reflect.Slice {
		return v.Len() == 0
	}
	return isLeaf(v.Type()) && v.IsZero()
}

// describe names a value in a sentence.
func describe(v reflect.Value) string {
	switch {
	case v.Kind() == reflect.String:
		return quote(v.String())
	case isLeaf(v.Type()):
		return fmt.Sprint(v.Interface())
	case roleOf(v) != "":
		return "an entry with the role " + quote(roleOf(v))
	}
	return "an entry of this kind"
}

// quote quotes a value, shortened if it is long.
func quote(text string) string {
	if runes := []rune(text); len(runes) > 60 {
		text = string(runes[:60]) + "…"
	}
	return fmt.Sprintf("%q", text)
}

// aligned returns a copy of read whose lines and packages are in the order of the input, without the package that the
// writer added. It returns them as they are if the reader found a different number.
func aligned(input, read *model.Document, composed *draft.Message) *model.Document {
	d := *read
	d.Lines, d.Packages = slices.Clone(read.Lines), slices.Clone(read.Packages)
	if composed.Lines == nil || len(composed.Lines) != len(read.Lines) || len(composed.Packages) != len(read.Packages) {
		return &d
	}
	position := func(inMessage int) int {
		if inMessage == 0 {
			return 0
		}
		return composed.Packages[inMessage-1] + 1
	}
	d.Packages = make([]model.Package, len(input.Packages))
	for i, p := range read.Packages {
		if at := composed.Packages[i]; at != draft.Added {
			p.Parent = position(p.Parent)
			d.Packages[at] = p
		}
	}
	for i, l := range read.Lines {
		l.Package = position(l.Package)
		d.Lines[composed.Lines[i]] = l
	}
	return &d
}
