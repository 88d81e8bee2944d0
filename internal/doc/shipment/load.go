package shipment

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"

	"github.com/shopspring/decimal"

	"github.com/edigw/edigw/internal/doc/docnumber"
	"github.com/edigw/edigw/internal/doc/model"
)

// IsReturn reports whether the type code of an advice is that of a returns advice, in EANCOM or UNTDID 1001.
func IsReturn(typeCode string) bool { return typeCode == "35E" || typeCode == "729" }

// loadKeys returns a key for each bill of lading and tracking number of the consignment. Many advices may travel under one
// such number, so the key also covers the place of delivery and the goods.
func (r *reader) loadKeys() (keys []Key) {
	d := r.d
	numbers := append(transportNumbers(d), r.consignmentNumbers()...)
	if len(numbers) == 0 {
		return nil
	}
	lines := make([]Line, len(d.Lines))
	for i := range d.Lines {
		lines[i] = lineOf(d, &d.Lines[i])
	}
	digest := loadDigest(shipTo(d), lines)
	if digest == "" {
		return nil
	}
	for _, number := range numbers {
		keys = append(keys, KeyOf(Load, digest+"X"+number))
	}
	return keys
}

// NamesLoad reports whether the header of d has a bill of lading or a tracking number.
func NamesLoad(d *model.Document) bool { return len(transportNumbers(d)) > 0 }

// Loads returns those of the sorted keys that identify a load.
func Loads(keys []Key) []Key {
	first, _ := slices.BinarySearch(keys, Key(Load)<<61)
	return keys[first:]
}

func transportNumbers(d *model.Document) (numbers []string) {
	for _, r := range d.Detail.References {
		if r.Role == "bill_of_lading" || isTracking(&r) {
			numbers = append(numbers, r.Number)
		}
	}
	// In UBL this is the TrackingID. In EDIFACT it is a voyage or route, which recurs.
	if x := d.Detail.Despatch; x != nil && model.FormatOf(d.MessageType).IsXML() {
		for _, t := range x.Transport {
			numbers = append(numbers, t.Reference)
		}
	}
	return slices.DeleteFunc(numbers, func(number string) bool { return isPlaceholder(d, number) })
}

// loadDigest returns a digest of the place and of the quantities by order, item, batch and unit. It returns "" if there
// are no lines, or one has no item number.
func loadDigest(place string, lines []Line) string {
	quantities := map[string]decimal.Decimal{}
	for _, l := range lines {
		item := cmp.Or(l.Item[:]...)
		if item == "" {
			return ""
		}
		goods := l.Order + " " + item + " " + l.Batch + " " + l.Unit
		quantities[goods] = quantities[goods].Add(l.Quantity)
	}
	if len(quantities) == 0 {
		return ""
	}
	text := []byte(docnumber.Joined(place))
	for _, goods := range slices.Sorted(maps.Keys(quantities)) {
		text = fmt.Appendf(text, "\n%s %s", goods, quantities[goods])
	}
	return fmt.Sprintf("%x", sha256.Sum256(text))
}

// SameLoad reports whether the shipments have exactly the same goods, orders and place of delivery, and no labels tell
// them apart.
func SameLoad(a, b *Shipment) bool {
	if OtherPackages(a, b) {
		return false
	}
	digest := loadDigest(a.ShipTo, a.Lines)
	return digest != "" && digest == loadDigest(b.ShipTo, b.Lines)
}
