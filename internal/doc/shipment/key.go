package shipment

import (
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"slices"
	"strings"

	"github.com/edigw/edigw/internal/doc/docnumber"
	"github.com/edigw/edigw/internal/doc/model"
)

// Key is a digest of an SSCC, a transport label, a delivery note number or a load. Keys are stored, so their
// computation must not change.
type Key int64

// Kind says what a Key identifies.
type Kind uint8

// The kinds.
const (
	Note  Kind = iota // a delivery note; unique for one supplier
	SSCC              // unique worldwide
	Label             // another package number; unique for one supplier
	Load              // a bill of lading or tracking number, together with the goods; see loadKeys and WithTracking
	kinds
)

// Kind returns the kind of k. Sorted keys are in the order of their kinds.
func (k Key) Kind() Kind { return Kind(k >> 61) }

// IsPackage reports whether k is an SSCC or a transport label.
func (k Key) IsPackage() bool { return k.Kind() == SSCC || k.Kind() == Label }

// KeyOf returns the key of a number. It covers the joined form; see [docnumber.Joined].
func KeyOf(kind Kind, number string) Key {
	sum := sha256.Sum256([]byte(docnumber.Joined(number)))
	return Key(kind)<<61 | Key(binary.BigEndian.Uint64(sum[:])>>3)
}

// Keys returns the sorted keys of a despatch advice, or nil for a document of another class.
func Keys(d *model.Document) []Key {
	keys, _ := KeysAndNotes(d)
	return keys
}

// KeysAndNotes is like Keys, but also returns the delivery notes as written, sorted and distinct.
func KeysAndNotes(d *model.Document) (keys []Key, notes []string) {
	if d.Class != model.ClassDespatch {
		return nil, nil
	}
	keys, notes, _ = allKeys(d)
	return WithTracking(d, keys), notes
}

// allKeys also reports whether d states a delivery note. If it does not, it is its own delivery note.
func allKeys(d *model.Document) (keys []Key, notes []string, statesNote bool) {
	r := newReader(d)
	keys = r.references(nil, d.Detail.References)
	if x := d.Detail.Despatch; x != nil && len(x.Supporting) == 1 &&
		slices.ContainsFunc(r.unmapped(d.Detail.Unmapped, d.Detail.Other), marksNote) {
		keys = r.note(keys, x.Supporting[0].ID)
	}
	for i := range d.Packages {
		keys = r.ofPackage(keys, &d.Packages[i])
	}
	for i := range d.Lines {
		keys = r.ofLine(keys, &d.Lines[i])
	}
	statesNote = Has(keys, Note)
	if !statesNote {
		keys = r.note(keys, d.Number)
	}
	keys = append(keys, r.loadKeys()...)
	slices.Sort(keys)
	slices.Sort(r.notes)
	return slices.Compact(keys), slices.Clone(slices.Compact(r.notes)), statesNote
}

// Has reports whether one of the keys is of the given kind.
func Has(keys []Key, kind Kind) bool {
	return slices.ContainsFunc(keys, func(k Key) bool { return k.Kind() == kind })
}

// Shared returns the keys that are in both sorted lists.
func Shared(a, b []Key) (shared []Key) {
	if len(a) > len(b) {
		a, b = b, a
	}
	for _, k := range a {
		if _, found := slices.BinarySearch(b, k); found {
			shared = append(shared, k)
		}
	}
	return shared
}

// reader finds the keys in a document. It also reads the places where earlier releases stored them.
type reader struct {
	d        *model.Document
	expanded uint64
	notes    []string        // those that it has found
	assets   map[string]bool // see isAsset
	tracked  map[string]int  // see packagesWith
	hasNote  bool            // otherwise an EDIFACT packing list stands for the delivery note
}

func newReader(d *model.Document) reader {
	isNote := func(ref model.Reference) bool { return IsNote(&ref) && !isPlaceholder(d, ref.Number) }
	r := reader{d: d, hasNote: slices.ContainsFunc(d.Detail.References, isNote)}
	for i := range d.Lines {
		if detail := d.Lines[i].Detail; detail != nil && !r.hasNote {
			r.hasNote = slices.ContainsFunc(detail.References, isNote)
		}
	}
	return r
}

func (r *reader) ofLine(keys []Key, l *model.Line) []Key {
	if l.Detail == nil {
		return keys
	}
	unmapped := r.unmapped(l.Detail.Unmapped, l.Detail.Other)
	for i, u := range unmapped {
		if i > 0 && marksNote(u) && strings.HasSuffix(unmapped[i-1].Path, "ID") {
			keys = r.note(keys, unmapped[i-1].Value)
		}
	}
	return r.references(r.identifiers(keys, l.Detail.Identifiers, r.inSSCC(l)), l.Detail.References)
}

// unmapped returns the values of an XML document that have no field. One release stored them as [path, value] in other.
func (r *reader) unmapped(list []model.Unmapped, other []json.RawMessage) []model.Unmapped {
	if len(list) > 0 || len(other) == 0 || !model.FormatOf(r.d.MessageType).IsXML() {
		return list
	}
	for _, text := range other {
		var entry [2]string
		if json.Unmarshal(text, &entry) == nil {
			list = append(list, model.Unmapped{Path: entry[0], Value: entry[1]})
		}
	}
	return list
}

// formerLabels are the qualifiers of the package labels that earlier releases stored as references without a role.
var formerLabels = []string{"LA", "LS", "AAT", "MAN GM", "MAN AA"}

func (r *reader) references(keys []Key, list []model.Reference) []Key {
	packingList := slices.ContainsFunc(list, func(ref model.Reference) bool { return ref.Qualifier == "PK" })
	for i := range list {
		switch ref := &list[i]; {
		case ref.Qualifier == "DO" && packingList: // an X12 delivery order may be shipped on several packing lists
		case IsNote(ref), ref.Role == "packing_list" && !r.hasNote:
			keys = r.note(keys, ref.Number)
		case ref.Role == "package_label", ref.Role == "" && slices.Contains(formerLabels, ref.Qualifier):
			keys = r.labels(keys, ref.Number, "")
		}
	}
	return keys
}

// IsNote reports whether a reference names a delivery note. Earlier releases stored the qualifier AAU without a role.
func IsNote(r *model.Reference) bool {
	return r.Role == "delivery_note" || r.Role == "" && r.Qualifier == "AAU"
}

// IsNoteType reports whether a document type, as a code of UNTDID 1001 or in words, is that of a delivery note.
func IsNoteType(kind string) bool { return kind == "270" || docnumber.Joined(kind) == "DELIVERYNOTE" }

// marksNote reports whether u is the type of a UBL reference to a delivery note, which earlier releases did not map.
func marksNote(u model.Unmapped) bool {
	return strings.Contains(u.Path, "DocumentType") && IsNoteType(u.Value)
}

// note appends a delivery note.
func (r *reader) note(keys []Key, number string) []Key {
	if isPlaceholder(r.d, number) {
		return keys
	}
	r.notes = append(r.notes, strings.Clone(number)) // it may share the memory of the whole message
	return append(keys, KeyOf(Note, number))
}

// isPlaceholder reports whether a reference identifies nothing. QUIRK: a sender that has no number fills in zeros, nines,
// a word or the order number.
func isPlaceholder(d *model.Document, number string) bool {
	return !isNumber(number) || number == d.OrderReference || len(number) >= 5 && strings.Trim(number, "9") == ""
}

func isNumber(s string) bool { return strings.ContainsAny(s, "123456789") }
