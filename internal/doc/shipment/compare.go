package shipment

import (
	"slices"
	"time"

	"github.com/shopspring/decimal"
)

// Distances between two shipments, in days.
const (
	// ReuseDays is the time after which GS1 allows an SSCC to be used again.
	ReuseDays = 365
	// noteDays is the time after which a delivery note number may recur for another order, as a counter is reset.
	noteDays = 92
	// roundTripDays is the time after which a container with a permanent label may well have come back.
	roundTripDays = 7
)

// Repeated returns the keys under which two advices of one supplier announce the same goods, or nil. A shared key
// counts unless there is positive evidence of other goods. If packages are repeated, only they are returned. A delivery
// note has the key of its spelling in a.
func Repeated(a, b *Shipment) []Key {
	b = b.SpelledLike(a)
	shared := Shared(a.Keys, b.Keys)
	if len(shared) == 0 || daysBetween(a.Issued, b.Issued) >= ReuseDays {
		return nil
	}
	notes := Notes(shared)
	n := len(notes)
	for n < len(shared) && shared[n].IsPackage() {
		n++
	}
	packages, loads := shared[len(notes):n], shared[n:]
	if len(packages) > 0 && !onOneConsignment(a, b, packages) && !refilled(a, b, packages, len(notes) > 0) {
		return packages
	}
	if len(notes) > 0 && !split(a, b, notes) {
		return notes
	}
	// Equal loads can share a bill of lading, so it decides only if packages and delivery notes cannot.
	if len(loads) > 0 && n == 0 && !otherConsignmentPart(a, b) && !otherWeek(a, b) {
		return loads
	}
	return nil
}

// refilled reports whether the shared packages carry other goods in b than in a. One difference may be a correction,
// so it takes two.
func refilled(a, b *Shipment, packages []Key, sameNote bool) bool {
	x, y := a.goods(packages), b.goods(packages)
	orders := disjoint(x, y, orderOf)
	items := otherItems(x, y)
	if orders && items || sharePallets(a, b, packages) { // a mixed pallet may have one advice for each order or store
		return true
	}
	days := daysBetween(a.Issued, b.Issued)
	if a.Despatched != "" && b.Despatched != "" {
		days = daysBetween(a.Despatched, b.Despatched)
	}
	if sameNote || days == 0 {
		return false
	}
	contents := items || disjoint(x, y, batchOf)
	// An advice that is generated again soon may get a new date, delivery note and order, and GS1 forbids reusing an SSCC.
	if days < roundTripDays && (!contents || Has(packages, SSCC)) {
		return false
	}
	differences := 0
	for _, differs := range [...]bool{
		orders,
		contents,
		a.StatesNote && b.StatesNote,
		!Has(packages, SSCC) && days >= roundTripDays,
	} {
		if differs {
			differences++
		}
	}
	return differences >= 2
}

// split reports whether two advices announce different goods under the same delivery notes. New labels and another
// order do not show that, because an advice that is generated again may get both.
func split(a, b *Shipment, notes []Key) bool {
	x, y := a.goods(notes), b.goods(notes)
	orders := disjoint(x, y, orderOf)
	packages := OtherPackages(a, b)
	if otherItems(x, y) { // unless only the item numbers were corrected
		return orders || packages || !slices.EqualFunc(x, y, func(p, q Line) bool { return p.Quantity.Equal(q.Quantity) })
	}
	if packages && otherPlace(a, b) {
		return true
	}
	return (orders || packages) && (otherQuantities(x, y) || daysBetween(a.Issued, b.Issued) > noteDays)
}

// OtherLoad reports whether the shipments have other items, another place of delivery, or other quantities for other
// orders.
func OtherLoad(a, b *Shipment) bool {
	x, y := a.Lines, b.Lines
	return otherItems(x, y) || otherPlace(a, b) || disjoint(x, y, orderOf) && otherQuantities(x, y)
}

// OtherPackages reports whether both shipments label their packages in the same way, and share none. A shared carrier's
// number does not count beside other labels.
func OtherPackages(a, b *Shipment) bool {
	return otherLabels(a.Keys, b.Keys) || otherLabels(a.untracked(a.Keys), b.untracked(b.Keys))
}

func otherLabels(a, b []Key) bool {
	shared := Shared(a, b)
	both := func(kind Kind) bool { return Has(a, kind) && Has(b, kind) }
	return (both(SSCC) || both(Label)) && !Has(shared, SSCC) && !Has(shared, Label)
}

// OtherGoods reports whether the shipments have no item, or no order, in common.
func OtherGoods(a, b *Shipment) bool {
	return otherItems(a.Lines, b.Lines) || disjoint(a.Lines, b.Lines, orderOf)
}

// SameOrder reports whether the shipments have an order in common.
func SameOrder(a, b *Shipment) bool {
	shared, _ := compareValues(a.Lines, b.Lines, orderOf)
	return shared
}

// Covers reports whether s has every package and stated delivery note of an earlier shipment.
func (s *Shipment) Covers(earlier *Shipment) bool {
	return !slices.ContainsFunc(earlier.SpelledLike(s).Keys, func(k Key) bool {
		_, found := slices.BinarySearch(s.Keys, k)
		return !found && (k.IsPackage() || k.Kind() == Note && earlier.StatesNote)
	})
}

// goods returns the lines under the keys, or all lines if the advice assigns none to them.
func (s *Shipment) goods(keys []Key) (lines []Line) {
	for i, share := range s.Shares(keys) {
		if share.Part > 0 {
			lines = append(lines, s.Lines[i])
		}
	}
	if lines == nil {
		return s.Lines
	}
	return lines
}

func orderOf(l *Line) string { return l.Order }

func batchOf(l *Line) string { return l.Batch }

// compareValues reports whether a line of x and one of y have the same value, and whether all lines have a value.
func compareValues(x, y []Line, value func(*Line) string) (shared, stated bool) {
	seen := map[string]bool{}
	for i := range x {
		seen[value(&x[i])] = true
	}
	stated = len(x) > 0 && len(y) > 0 && !seen[""]
	for i := range y {
		v := value(&y[i])
		stated = stated && v != ""
		shared = shared || v != "" && seen[v]
	}
	return shared, stated
}

func disjoint(x, y []Line, value func(*Line) string) bool {
	shared, stated := compareValues(x, y, value)
	return stated && !shared
}

// compareItems returns the index of an item number that all lines state, or -1, and whether any number is shared.
func compareItems(x, y []Line) (by int, shared bool) {
	by = -1
	for i := range len(Line{}.Item) {
		same, stated := compareValues(x, y, func(l *Line) string { return l.Item[i] })
		if stated && (by < 0 || same) {
			by = i
		}
		shared = shared || same
	}
	return by, shared
}

// otherItems reports whether the lines have no item in common. A case may have another number than its contents, so
// lines in different units show nothing.
func otherItems(x, y []Line) bool {
	by, shared := compareItems(x, y)
	return by >= 0 && !shared && !disjoint(x, y, func(l *Line) string { return "unit " + l.Unit })
}

// otherQuantities reports whether the quantities differ by more than a recount would explain.
func otherQuantities(x, y []Line) bool {
	by, shared := compareItems(x, y)
	if by < 0 || !shared {
		return false
	}
	a, b := totalsOf(x, by), totalsOf(y, by)
	return a.departsFrom(b) && b.departsFrom(a)
}

// totals holds quantities by item and unit.
type totals map[string]map[string]decimal.Decimal

func totalsOf(lines []Line, by int) totals {
	t := totals{}
	for _, l := range lines {
		item := l.Item[by]
		if t[item] == nil {
			t[item] = map[string]decimal.Decimal{}
		}
		t[item][l.Unit] = t[item][l.Unit].Add(l.Quantity)
	}
	return t
}

// recount is the greatest relative difference between two quantities that is taken for a correction.
var recount = decimal.New(1, -1)

// departsFrom reports whether at least half of the items are missing from other, or clearly differ in quantity.
func (t totals) departsFrom(other totals) bool {
	departing := 0
	for item, units := range t {
		for unit, quantity := range units {
			q, sameUnit := other[item][unit]
			differs := q.Sub(quantity).Abs().GreaterThan(decimal.Max(q.Abs(), quantity.Abs()).Mul(recount))
			if other[item] == nil || sameUnit && differs {
				departing++
				break
			}
		}
	}
	return 2*departing >= len(t)
}

// daysBetween returns 0 if either date is unknown.
func daysBetween(a, b string) int {
	x, errX := time.Parse(time.DateOnly, a)
	y, errY := time.Parse(time.DateOnly, b)
	if errX != nil || errY != nil {
		return 0
	}
	return int(x.Sub(y).Abs() / (24 * time.Hour))
}
