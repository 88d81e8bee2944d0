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
	numbers := append(loadNumbers(d), r.consignmentNumbers()...)
	if len(numbers) == 0 {
		return nil
	}
	lines := make([]Line, len(d.Lines))
	for i := range d.Lines {
		lines[i] = lineOf(d, &d.Lines[i])
		for _, q := range model.LineDetailOf(&d.Lines[i]).Quantities {
			if q.Role == model.NotDespatched { // the keys that earlier releases stored include it
				lines[i].Quantity = q.Quantity.Decimal()
			}
		}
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

// maxTrackingKeys bounds the pairs of a carrier's number and an order. Each number is paired with at least one order.
const maxTrackingKeys = 1000

// WithTracking returns the sorted keys of d, and further ones that find an earlier version with other quantities. Each
// covers a carrier's number, an order and the place of delivery. A tracking number has such a key for any day, and every
// number has one for the day of the shipment. They do not show that goods are repeated, so a Shipment does not have them;
// see [Recounted].
func WithTracking(d *model.Document, keys []Key) []Key {
	r := reader{d: d}
	belowHeader := r.consignmentNumbers()
	all := slices.Concat(loadNumbers(d), journeyNumbers(d), belowHeader)
	if len(all) == 0 {
		return keys
	}
	keys = appendOrderKeys(slices.Clone(keys), d, "T", append(transportNumbers(d, isTracking), belowHeader...))
	if day := cmp.Or(shipDate(d), d.IssueDate); day != "" {
		keys = appendOrderKeys(keys, d, "D"+day+"N", all)
	}
	slices.Sort(keys)
	return slices.Compact(keys)
}

// appendOrderKeys appends a key for each pair of a number and an order of d. The scope separates the uses of a number.
func appendOrderKeys(keys []Key, d *model.Document, scope string, numbers []string) []Key {
	if len(numbers) == 0 {
		return keys
	}
	orders := map[string]bool{}
	for i := 0; i < len(d.Lines) && len(orders)*len(numbers) < maxTrackingKeys; i++ {
		orders[lineOf(d, &d.Lines[i]).Order] = true
	}
	place := docnumber.Joined(ShipTo(d))
	for order := range orders {
		digest := sha256.Sum256([]byte(place + " " + order))
		for _, number := range numbers {
			keys = append(keys, KeyOf(Load, fmt.Sprintf("%x%s%s", digest, scope, number)))
		}
	}
	return keys
}

// Recounted reports whether b may be a with corrected quantities. The caller has found that they share a carrier's number,
// an order and the place of delivery. Clearly other quantities suggest a further advice for the same lorry, unless both
// state the same despatch date and list the same items.
func Recounted(a, b *Shipment) bool {
	shared := Shared(a.Keys, b.SpelledLike(a).Keys)
	judgedByRepeated := len(Loads(shared)) < len(shared)
	otherDay := cmp.Or(a.Despatched, a.Issued) != cmp.Or(b.Despatched, b.Issued)
	if judgedByRepeated || otherDay || otherConsignmentPart(a, b) || disjoint(a.Lines, b.Lines, batchOf) {
		return false
	}
	by, sharesItem := compareItems(a.Lines, b.Lines)
	if by < 0 || !sharesItem {
		return false
	}
	sameItems := maps.EqualFunc(totalsOf(a.Lines, by), totalsOf(b.Lines, by), func(_, _ map[string]decimal.Decimal) bool { return true })
	return !otherQuantities(a.Lines, b.Lines) || sameItems && a.Despatched != "" && b.Despatched != ""
}

// otherConsignmentPart reports whether labels, stores or delivery notes tell two advices under one carrier's number apart.
func otherConsignmentPart(a, b *Shipment) bool {
	return OtherPackages(a, b) || otherStores(a, b) || a.StatesNote && b.StatesNote
}

// NamesLoad reports whether the header of d has a bill of lading or a tracking number.
func NamesLoad(d *model.Document) bool { return len(loadNumbers(d)) > 0 }

// Loads returns those of the sorted keys that identify a load.
func Loads(keys []Key) []Key {
	first, _ := slices.BinarySearch(keys, Key(Load)<<61)
	return keys[first:]
}

// The qualifiers of UNTDID 1153 and X12 element 128 that name a transport without having a role for it.
var (
	// waybills are master and house bills of lading, and waybills.
	waybills = map[model.Format][]string{model.FormatEDIFACT: {"MB", "BH", "MWB", "HWB", "AAM"}, model.FormatX12: {"AW"}}
	// journeys are the numbers of a journey, and the shipper's own numbers. A regular route may have the same one every day.
	journeys = map[model.Format][]string{model.FormatEDIFACT: {"CRN", "SI"}, model.FormatX12: {"SI"}}
)

// loadNumbers returns the bills of lading, waybills and tracking numbers in the header of d.
func loadNumbers(d *model.Document) []string {
	format := model.FormatOf(d.MessageType)
	return transportNumbers(d, func(r *model.Reference) bool {
		return r.Role == "bill_of_lading" || isTracking(r) || r.Role == "" && slices.Contains(waybills[format], r.Qualifier)
	})
}

func journeyNumbers(d *model.Document) []string {
	qualifiers := journeys[model.FormatOf(d.MessageType)]
	return transportNumbers(d, func(r *model.Reference) bool { return slices.Contains(qualifiers, r.Qualifier) })
}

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
