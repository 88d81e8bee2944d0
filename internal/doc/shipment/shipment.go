// Package shipment describes the goods that a despatch advice announces, whatever its number and format.
//
// Advices that may announce the same goods share one of their [Keys], and [Repeated] decides whether they do. Package
// identity uses that to hold the later advice, and order matching to count the goods once.
package shipment

import (
	"cmp"
	"slices"
	"strings"

	"github.com/shopspring/decimal"

	"github.com/edigw/edigw/internal/doc/docnumber"
	"github.com/edigw/edigw/internal/doc/model"
)

// Shipment is the content of a despatch advice. Order matching stores its JSON form.
type Shipment struct {
	Issued     string              `json:"issued,omitempty"`     // CCYY-MM-DD
	Despatched string              `json:"despatched,omitempty"` // CCYY-MM-DD
	ShipTo     string              `json:"ship_to,omitempty"`    // the ID of the place of delivery
	Stores     map[string][]string `json:"stores,omitempty"`     // see storesOf
	Keys       []Key               `json:"keys,omitempty"`
	Tracked    []Key               `json:"tracked,omitempty"`     // the labels among Keys that are carriers' numbers; earlier releases stored none
	Notes      []string            `json:"notes,omitempty"`       // the delivery notes as written; earlier releases stored none
	StatesNote bool                `json:"states_note,omitempty"` // otherwise the advice's number stands for its delivery note
	Packages   []Package           `json:"packages,omitempty"`
	Lines      []Line              `json:"lines,omitempty"` // parallel to the document's
}

// Package is a logistic unit. Positions count from 1.
type Package struct {
	Parent int   `json:"parent,omitempty"`
	Line   int   `json:"line,omitempty"`   // the line that is spread over this package and others
	Single bool  `json:"single,omitempty"` // all its labels are on one unit
	Keys   []Key `json:"keys,omitempty"`
}

// Line is a quantity of one item.
type Line struct {
	Item     [3]string       `json:"item"` // the GTIN, the supplier's number and the buyer's
	Batch    string          `json:"batch,omitempty"`
	Order    string          `json:"order,omitempty"`
	Quantity decimal.Decimal `json:"quantity"`
	Unit     string          `json:"unit,omitempty"` // empty for pieces
	Package  int             `json:"package,omitempty"`
	Keys     []Key           `json:"keys,omitempty"`
}

// Of returns the shipment of a whole despatch advice, or nil for a document of another class.
func Of(d *model.Document) *Shipment {
	if d.Class != model.ClassDespatch {
		return nil
	}
	s := &Shipment{Issued: d.IssueDate, Packages: make([]Package, len(d.Packages)), Lines: make([]Line, len(d.Lines))}
	s.Keys, s.Notes, s.StatesNote = allKeys(d)
	if d.Detail.Despatch != nil {
		s.Despatched = d.Detail.Despatch.DespatchDate
	}
	s.ShipTo = ShipTo(d)
	s.Stores = storesOf(d)
	s.Tracked = TrackedKeys(d, s.Keys)
	r := newReader(d)
	for i := range d.Packages {
		p := &d.Packages[i]
		s.Packages[i] = Package{Parent: p.Parent, Keys: r.ofPackage(nil, p)}
		if p.Detail != nil {
			s.Packages[i].Line = p.Detail.Line
			s.Packages[i].Single = marksOneUnit(p.Detail)
		}
	}
	s.dropListedContents()
	for i := range d.Lines {
		l := &d.Lines[i]
		s.Lines[i] = lineOf(d, l)
		s.Lines[i].Keys = r.ofLine(nil, l)
	}
	return s
}

// lineOf returns a line without its keys.
func lineOf(d *model.Document, l *model.Line) Line {
	line := Line{
		Item:     [3]string{baseItem(l.GTIN), docnumber.Joined(l.SupplierItem), docnumber.Joined(l.BuyerItem)},
		Batch:    docnumber.Joined(l.Batch),
		Order:    docnumber.Joined(cmp.Or(l.OrderReference, d.OrderReference)),
		Quantity: l.Quantity.Decimal(),
		Package:  l.Package,
	}
	if !IsPiece(l.Unit) {
		line.Unit = l.Unit
	}
	return line
}

// dropListedContents removes from each package the labels of the packages inside it, which VDA 4987 lists in GIN+AW.
func (s *Shipment) dropListedContents() {
	holder := map[Key]int{}
	for _, p := range s.Packages {
		for _, key := range p.Keys {
			if p.Parent > 0 && key.Kind() != Note {
				holder[key] = p.Parent
			}
		}
	}
	for i := range s.Packages {
		p := &s.Packages[i]
		p.Keys = slices.DeleteFunc(p.Keys, func(key Key) bool { return holder[key] == i+1 })
	}
}

// IsPiece reports whether a unit code is one of the several that mean a piece.
func IsPiece(unit string) bool {
	switch unit {
	case "C62", "PCE", "PC", "EA", "H87", "NAR":
		return true
	}
	return false
}

// baseItem returns a GTIN without its packaging indicator and check digit, so that a case equals its contents.
func baseItem(gtin string) string {
	if model.ValidGTIN(gtin) {
		gtin = gtin[max(0, len(gtin)-13) : len(gtin)-1]
	}
	return strings.TrimLeft(gtin, "0")
}

// Share is a part of a line: Part of its Whole number of packages. The zero value is no part.
type Share struct{ Part, Whole int64 }

// Of returns the share of a quantity.
func (s Share) Of(quantity decimal.Decimal) decimal.Decimal {
	if s.Part == 0 {
		return decimal.Zero
	}
	return quantity.Mul(decimal.NewFromInt(s.Part)).Div(decimal.NewFromInt(s.Whole))
}

func (s Share) max(o Share) Share {
	if s.Whole == 0 || o.Part*s.Whole > s.Part*o.Whole {
		return o
	}
	return s
}

// tally counts keys by kind, because one package may have both an SSCC and another label.
type tally [kinds]Share

func (t *tally) add(keys, wanted []Key) {
	for _, k := range keys {
		t[k.Kind()].Whole++
		if _, found := slices.BinarySearch(wanted, k); found {
			t[k.Kind()].Part++
		}
	}
}

func (t *tally) addPackage(p Package, wanted []Key) {
	before := t[Label]
	t.add(p.Keys, wanted)
	if p.Single {
		t[Label] = Share{min(t[Label].Part, before.Part+1), min(t[Label].Whole, before.Whole+1)}
	}
}

// maxDepth bounds the levels of packaging that are followed.
const maxDepth = 16

// Shares returns, for each line, the part that is in the given packages or on the given delivery notes. keys is sorted.
// A line is taken to be spread evenly over its packages.
func (s *Shipment) Shares(keys []Key) []Share {
	own := make([]tally, len(s.Packages)+1)
	inside := make([]tally, len(s.Packages)+1)
	spread := make([]tally, len(s.Lines)+1)
	beside := make([]bool, len(s.Lines)+1) // those packages are not inside the line's own
	for i, p := range s.Packages {
		own[i+1].addPackage(p, keys)
		if p.Line > 0 {
			spread[p.Line].addPackage(p, keys)
			beside[p.Line] = p.Parent != s.Lines[p.Line-1].Package
		} else if p.Parent > 0 {
			inside[p.Parent].addPackage(p, keys)
		}
	}
	lines := make([]tally, len(s.Lines))
	labelled := false
	for i, l := range s.Lines {
		t := &lines[i]
		*t = spread[i+1]
		t.add(l.Keys, keys)
		at := l.Package
		if at > 0 && (beside[i+1] || t[SSCC].Whole+t[Label].Whole > 0 && spread[i+1] == tally{}) {
			t.addPackage(s.Packages[at-1], keys) // it is only the first of the line's packages
			at = s.Packages[at-1].Parent
		}
		for kind := range kinds {
			t[kind] = t[kind].max(inside[l.Package][kind])
		}
		for depth := 0; at > 0 && depth < maxDepth; depth++ {
			for kind := range kinds {
				t[kind] = t[kind].max(own[at][kind])
			}
			at = s.Packages[at-1].Parent
		}
		labelled = labelled || t[SSCC].Whole+t[Label].Whole > 0
	}
	var all tally
	all.add(s.Keys, keys)
	shares := make([]Share, len(lines))
	for i, t := range lines {
		if !labelled { // the advice does not say which goods are in which package
			t[SSCC], t[Label] = all[SSCC], all[Label]
		}
		shares[i] = cmp.Or(t[Note], all[Note]).max(t[SSCC]).max(t[Label])
		if all[Load].Part > 0 { // each such key covers all the goods
			shares[i] = Share{1, 1}
		}
	}
	return shares
}
