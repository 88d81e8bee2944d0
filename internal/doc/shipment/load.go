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
	numbers := append(transportNumbers(d, isTransportNumber), r.consignmentNumbers()...)
	if len(numbers) == 0 {
		return nil
	}
	lines := make([]Line, len(d.Lines))
	for i := range d.Lines {
		lines[i] = lineOf(d, &d.Lines[i])
	}
	digest := loadDigest(ShipTo(d), lines)
	if digest == "" {
		return nil
	}
	for _, number := range numbers {
		keys = append(keys, KeyOf(Load, digest+"X"+number))
	}
	return keys
}

// maxTrackingKeys bounds the pairs of a tracking number and an order. Each number is paired with at least one order.
const maxTrackingKeys = 1000

// WithTracking returns the sorted keys of d, and one for each tracking number of the consignment with an order and the place
// of delivery. Those find the original of a revision with other quantities. They do not show that goods are repeated, so a
// Shipment does not have them.
func WithTracking(d *model.Document, keys []Key) []Key {
	r := reader{d: d}
	numbers := append(transportNumbers(d, isTracking), r.consignmentNumbers()...)
	if len(numbers) == 0 {
		return keys
	}
	orders := map[string]bool{}
	for i := 0; i < len(d.Lines) && len(orders)*len(numbers) < maxTrackingKeys; i++ {
		orders[lineOf(d, &d.Lines[i]).Order] = true
	}
	keys = slices.Clone(keys)
	for order := range orders {
		digest := sha256.Sum256([]byte(docnumber.Joined(ShipTo(d)) + " " + order))
		for _, number := range numbers {
			keys = append(keys, KeyOf(Load, fmt.Sprintf("%xT%s", digest, number)))
		}
	}
	slices.Sort(keys)
	return slices.Compact(keys)
}

// NamesLoad reports whether the header of d has a bill of lading or a tracking number.
func NamesLoad(d *model.Document) bool { return len(transportNumbers(d, isTransportNumber)) > 0 }

// Loads returns those of the sorted keys that identify a load.
func Loads(keys []Key) []Key {
	first, _ := slices.BinarySearch(keys, Key(Load)<<61)
	return keys[first:]
}

func isTransportNumber(r *model.Reference) bool { return r.Role == "bill_of_lading" || isTracking(r) }

func transportNumbers(d *model.Document, wanted func(*model.Reference) bool) (numbers []string) {
	for i := range d.Detail.References {
		if r := &d.Detail.References[i]; wanted(r) {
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
	if OtherPackages(a, b) || otherStores(a, b) {
		return false
	}
	digest := loadDigest(a.ShipTo, a.Lines)
	return digest != "" && digest == loadDigest(b.ShipTo, b.Lines)
}

// SameGoods reports whether the shipments have exactly the same goods and orders, wherever they go.
func SameGoods(a, b *Shipment) bool {
	digest := loadDigest("", a.Lines)
	return digest != "" && digest == loadDigest("", b.Lines)
}
