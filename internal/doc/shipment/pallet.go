package shipment

import "slices"

// sharePallets reports whether two advices announce different parts of the contents of their shared packages, although
// the items may be equal. It takes two of these: other orders, other labels inside the packages, and other stores.
func sharePallets(a, b *Shipment, packages []Key) bool {
	x, y := a.goods(packages), b.goods(packages)
	innerA, outerA := a.labelsInside(packages)
	innerB, outerB := b.labelsInside(packages)
	onlyOuter := outerA && outerB
	orders := disjoint(x, y, orderOf)
	cartons := onlyOuter && otherLabels(innerA, innerB)
	// The same goods in the same carton are a copy, whose store was corrected together with its order.
	stores := otherStores(a, b) && (onlyOuter || otherQuantities(x, y))
	return orders && (cartons || stores) || cartons && stores
}

// labelsInside returns the sorted labels of the packages and lines inside the given packages. It also reports whether each
// of the given packages holds further packages.
func (s *Shipment) labelsInside(packages []Key) (inner []Key, onlyOuter bool) {
	given := func(k Key) bool {
		_, found := slices.BinarySearch(packages, k)
		return found
	}
	isGiven := make([]bool, len(s.Packages)+1)
	for i, p := range s.Packages {
		isGiven[i+1] = slices.ContainsFunc(p.Keys, given)
	}
	holds := make([]bool, len(s.Packages)+1)
	visit := func(at int, keys []Key) {
		inside := false
		for depth := 0; at > 0 && depth < maxDepth; depth++ {
			holds[at] = true
			inside = inside || isGiven[at]
			at = s.Packages[at-1].Parent
		}
		for _, k := range keys {
			if inside && k.IsPackage() && !given(k) {
				inner = append(inner, k)
			}
		}
	}
	for _, p := range s.Packages {
		visit(p.Parent, p.Keys)
	}
	for _, l := range s.Lines {
		if slices.ContainsFunc(l.Keys, func(k Key) bool { return k.IsPackage() && !given(k) }) {
			visit(l.Package, l.Keys)
		}
	}
	var outer []Key
	for i, p := range s.Packages {
		if isGiven[i+1] && holds[i+1] {
			outer = append(outer, p.Keys...)
		}
	}
	slices.Sort(inner)
	slices.Sort(outer)
	return slices.Compact(inner), len(Shared(packages, slices.Compact(outer))) == len(packages)
}
