package shipment

import (
	"slices"

	"github.com/edigw/edigw/internal/doc/model"
)

// A carrier's number labels one parcel, or covers a whole consignment, as a PRO number does. Senders use the same reference
// qualifiers for both, so its place in the advice decides.

// isTracking reports whether a reference is a carrier's number.
func isTracking(ref *model.Reference) bool {
	return ref.Role == "transport_document" ||
		ref.Role == "" && slices.Contains([]string{"CN", "AWB", "MAN CP", "MAN 2I"}, ref.Qualifier)
}

// trackingLabels appends the tracking numbers among the references of a package.
func (r *reader) trackingLabels(keys []Key, p *model.Package) []Key {
	for i := range p.Detail.References {
		if ref := &p.Detail.References[i]; isTracking(ref) && r.labelsParcel(ref, p) {
			keys = r.labels(keys, ref.Number, "")
		}
	}
	return keys
}

// labelsParcel reports whether a carrier's number identifies p alone. One on a pallet, beside an SSCC or on several packages
// may be shared with other advices, unless its qualifier is that of a tracking number.
func (r *reader) labelsParcel(ref *model.Reference, p *model.Package) bool {
	isPallet := p.Detail.RawLevel == "T" || IsPallet(p.Type)
	mayBeShared := ref.Qualifier != "2I" && (isPallet || isSSCC(p.SSCC))
	return !mayBeShared && r.packagesWith(ref.Number) == 1 && !isPlaceholder(r.d, ref.Number)
}

// packagesWith counts the packages that have a carrier's number among their references.
func (r *reader) packagesWith(number string) int {
	if r.tracked != nil {
		return r.tracked[number]
	}
	r.tracked = map[string]int{}
	last := map[string]*model.Package{}
	r.eachTracking(func(ref *model.Reference, p *model.Package) {
		if last[ref.Number] != p {
			last[ref.Number] = p
			r.tracked[ref.Number]++
		}
	})
	return r.tracked[number]
}

func (r *reader) eachTracking(visit func(*model.Reference, *model.Package)) {
	for i := range r.d.Packages {
		p := &r.d.Packages[i]
		for j := 0; p.Detail != nil && j < len(p.Detail.References); j++ {
			if ref := &p.Detail.References[j]; isTracking(ref) {
				visit(ref, p)
			}
		}
	}
}

// consignmentNumbers returns the carrier's numbers below the header that another version of the advice could have in its
// header: those that label no parcel, and that of an only parcel.
func (r *reader) consignmentNumbers() (numbers []string) {
	var parcels []string
	r.eachTracking(func(ref *model.Reference, p *model.Package) {
		if r.labelsParcel(ref, p) {
			parcels = append(parcels, ref.Number)
		} else {
			numbers = append(numbers, ref.Number)
		}
	})
	for i := range r.d.Packages {
		if d := r.d.Packages[i].Detail; d != nil {
			parcels = appendTrackingMarks(parcels, d.Identifiers)
		}
	}
	for i := range r.d.Lines {
		d := r.d.Lines[i].Detail
		if d == nil {
			continue
		}
		parcels = appendTrackingMarks(parcels, d.Identifiers)
		for j := range d.References {
			if isTracking(&d.References[j]) {
				numbers = append(numbers, d.References[j].Number)
			}
		}
	}
	if parcels = slices.Compact(parcels); len(parcels) == 1 {
		numbers = append(numbers, parcels[0])
	}
	return slices.DeleteFunc(slices.Compact(numbers), func(number string) bool { return isPlaceholder(r.d, number) })
}

// TrackedKeys returns those of the sorted keys of d that are carriers' numbers in the place of labels.
func TrackedKeys(d *model.Document, keys []Key) []Key {
	if !Has(keys, Label) {
		return nil
	}
	r := reader{d: d}
	var numbers []string
	r.eachTracking(func(ref *model.Reference, _ *model.Package) { numbers = append(numbers, ref.Number) })
	for i := range d.Packages {
		if detail := d.Packages[i].Detail; detail != nil {
			numbers = appendTrackingMarks(numbers, detail.Identifiers)
		}
	}
	for i := range d.Lines {
		if detail := d.Lines[i].Detail; detail != nil {
			numbers = appendTrackingMarks(numbers, detail.Identifiers)
		}
	}
	var tracked []Key
	for _, number := range numbers {
		tracked = append(tracked, KeyOf(Label, bareLabel(number)))
	}
	slices.Sort(tracked)
	return Shared(slices.Compact(tracked), keys)
}

// untracked returns those of the keys that s does not have as a carrier's number.
func (s *Shipment) untracked(keys []Key) []Key {
	return slices.DeleteFunc(slices.Clone(keys), func(k Key) bool {
		_, tracked := slices.BinarySearch(s.Tracked, k)
		return tracked || k.Kind() == Load
	})
}

// OnlyTracked reports whether the packages have no labels other than carriers' numbers.
func (s *Shipment) OnlyTracked() bool {
	return len(s.Tracked) > 0 && !slices.ContainsFunc(s.untracked(s.Keys), Key.IsPackage)
}

// SharesOwnNumber reports whether two shipments share a label or delivery note, rather than only a carrier's number.
func SharesOwnNumber(a, b *Shipment) bool {
	return len(a.untracked(b.untracked(Shared(a.Keys, b.SpelledLike(a).Keys)))) > 0
}

// onOneConsignment reports whether the shared packages are only carriers' numbers, and stronger evidence shows other goods.
func onOneConsignment(a, b *Shipment, packages []Key) bool {
	return len(a.untracked(b.untracked(packages))) == 0 &&
		(OtherPackages(a, b) || disjoint(a.Lines, b.Lines, orderOf) || otherPlace(a, b) || otherStores(a, b) || otherWeek(a, b))
}

// otherWeek reports whether the goods left a week or more apart, so that a shared number is that of a truck or route.
func otherWeek(a, b *Shipment) bool { return daysBetween(a.Despatched, b.Despatched) >= roundTripDays }

func appendTrackingMarks(numbers []string, marks []model.Identifier) []string {
	for _, id := range marks {
		if id.Scheme == "CP" || id.Scheme == "2I" {
			numbers = append(numbers, id.Value)
		}
	}
	return numbers
}

// IsPallet reports whether a package type (7065: UN/ECE Recommendation 21, or a GS1 code) is a pallet.
func IsPallet(code string) bool {
	return slices.Contains([]string{"PX", "PB", "PD", "PE", "AG", "AH", "8A", "08", "09", "200", "201", "202", "203", "204",
		"205", "206", "210", "211", "212"}, code)
}
