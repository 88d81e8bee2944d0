package apiserver

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/locale"
	"github.com/edigw/edigw/internal/doc/compare"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/store/accounts"
)

// The limits of a comparison in business terms.
const (
	maxDifferingRows = 200
	maxEqualLines    = 10
	maxValueLength   = 1000 // characters
)

// access says which values of a comparison a user may see.
type access int

const (
	identifiersOnly access = iota // the number, date and supplier
	withTotals                    // also the totals, as in a list
	allValues
)

// accessOf returns a user's access, given whether they may see the contents of the compared documents.
func accessOf(who accounts.Identity, seesContents bool) access {
	switch {
	case seesContents:
		return allValues
	case who.SeesAmounts():
		return withTotals
	}
	return identifiersOnly
}

// fact is one row of one document.
type fact struct {
	label, item string
	needs       access
	// An essential fact is shown even if it is the same in both versions, and so are its main values. Everything else
	// is shown only if it differs.
	essential     bool
	main, details []string
}

// compareDocuments compares a document with its original. Either may be nil.
func compareDocuments(original, later *model.Document, allowed access) api.DocumentComparison {
	named := cmp.Or(later, original)
	out := api.DocumentComparison{Class: named.Class, TypeCode: named.TypeCode, Number: compare.Clean(named.Number),
		Absent: [2]bool{original == nil, later == nil}}
	b := rowBuilder{allowed: allowed, oneSided: original == nil || later == nil}
	original, later = cmp.Or(original, &model.Document{}), cmp.Or(later, &model.Document{})
	b.acrossFormats = model.FormatOf(original.MessageType) != model.FormatOf(later.MessageType)

	b.addAll(summaryFacts(original), summaryFacts(later))
	for i, pair := range pairLines(original, later) {
		x, y := lineFact(original, pair[0]), lineFact(later, pair[1])
		x.essential = i < maxEqualLines
		y.essential = x.essential
		b.add(x, y)
	}
	b.addAll(detailFacts(original), detailFacts(later))
	b.add(packageFact(original, later), packageFact(later, original))
	out.Rows, out.Omitted = append(b.differing, b.equal...), b.omitted
	return out
}

// rowBuilder turns the facts of two documents into rows.
type rowBuilder struct {
	allowed       access
	oneSided      bool // there is nothing to differ from
	acrossFormats bool

	differing, equal []api.ComparedRow
	omitted          int
}

// addAll pairs facts by their labels.
func (b *rowBuilder) addAll(before, after []fact) {
	unpaired := map[string][]fact{}
	for _, x := range before {
		unpaired[x.label] = append(unpaired[x.label], x)
	}
	take := func(label string) (x fact) {
		if list := unpaired[label]; len(list) > 0 {
			x, unpaired[label] = list[0], list[1:]
		}
		return x
	}
	for _, y := range after {
		b.add(take(y.label), y)
	}
	for _, x := range before {
		b.add(take(x.label), fact{})
	}
}

func (b *rowBuilder) add(x, y fact) {
	row := api.ComparedRow{Label: displayed(cmp.Or(y.label, x.label)), Item: displayed(cmp.Or(y.item, x.item))}
	essential := x.essential || y.essential
	addValues := func(before, after []string, main bool) {
		for i := range max(len(before), len(after)) {
			texts := [2]string{valueAt(before, i), valueAt(after, i)}
			// Formats differ in the details that they can state.
			inOneFormatOnly := b.acrossFormats && !main && (texts[0] == "" || texts[1] == "")
			differs := texts[0] != texts[1] && !b.oneSided && !inOneFormatOnly
			row.Differs = row.Differs || differs
			for side, text := range texts {
				if text != "" && (main || differs) {
					row.Sides[side] = append(row.Sides[side], api.ComparedValue{Text: displayed(text), Differs: differs})
				}
			}
		}
	}
	addValues(x.main, y.main, true)
	addValues(x.details, y.details, false)
	stated := len(row.Sides[0])+len(row.Sides[1]) > 0
	if row.Withheld = max(x.needs, y.needs) > b.allowed; row.Withheld {
		row.Item, row.Sides = "", [2][]api.ComparedValue{}
	}
	switch {
	case row.Differs && len(b.differing) == maxDifferingRows:
		b.omitted++
	case row.Differs:
		b.differing = append(b.differing, row)
	case essential && stated && !row.Withheld:
		b.equal = append(b.equal, row)
	}
}

func valueAt(values []string, i int) string {
	if i < len(values) {
		return values[i]
	}
	return ""
}

// displayed shortens a value, and escapes its invisible characters.
func displayed(text string) string {
	if runes := []rune(text); len(runes) > maxValueLength {
		text = string(runes[:maxValueLength]) + "…"
	}
	words := strings.Split(text, "\u00a0") // the space within an amount
	for i, word := range words {
		words[i] = compare.Clean(word)
	}
	return strings.Join(words, "\u00a0")
}

// pairLines returns the positions of corresponding lines, in the order of the later document. A line without a
// counterpart is paired with -1.
func pairLines(original, later *model.Document) [][2]int {
	item := func(l *model.Line) string { return cmp.Or(l.GTIN, l.SupplierItem, l.BuyerItem, l.Description) }
	pairs, taken := make([][2]int, len(later.Lines)), make([]bool, len(original.Lines))
	for j := range pairs {
		pairs[j] = [2]int{-1, j}
	}
	for _, keyOf := range []func(l *model.Line, number string) [3]string{ // from the best evidence to the weakest
		func(l *model.Line, _ string) [3]string {
			return [3]string{item(l), quantityOf(l.Quantity, l.Unit), locale.Amount(l.NetAmount, "") + l.Batch}
		},
		func(l *model.Line, number string) [3]string { return [3]string{item(l), number} },
		func(l *model.Line, _ string) [3]string { return [3]string{item(l)} },
		func(_ *model.Line, number string) [3]string { return [3]string{number} },
	} {
		free := map[[3]string][]int{}
		for i := range original.Lines {
			if !taken[i] {
				key := keyOf(&original.Lines[i], lineNumber(original, i))
				free[key] = append(free[key], i)
			}
		}
		for j := range later.Lines {
			if pairs[j][0] >= 0 {
				continue
			}
			key := keyOf(&later.Lines[j], lineNumber(later, j))
			if list := free[key]; len(list) > 0 {
				pairs[j][0] = list[0]
				taken[list[0]] = true
				free[key] = list[1:]
			}
		}
	}
	for i, paired := range taken {
		if !paired {
			pairs = append(pairs, [2]int{i, -1})
		}
	}
	return pairs
}

func lineNumber(d *model.Document, i int) string {
	return cmp.Or(d.Lines[i].No, strconv.Itoa(i+1))
}

// joined joins the texts that are not empty.
func joined(separator string, texts ...string) string {
	return strings.Join(slices.DeleteFunc(texts, func(text string) bool { return text == "" }), separator)
}
