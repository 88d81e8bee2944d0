package chain

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/shopspring/decimal"

	"github.com/edigw/edigw/internal/doc/model"
)

// unit is a multiple of the base unit of a dimension. A unit that is not in the table, such as a carton, is a dimension
// of its own.
type unit struct {
	dimension string
	size      int64
}

const pieces = "C62"

// units lists the codes of UN/ECE Recommendation 20 that convert exactly.
var units = map[string]unit{
	"": {pieces, 1}, pieces: {pieces, 1}, "EA": {pieces, 1}, "H87": {pieces, 1}, "NAR": {pieces, 1}, "PCE": {pieces, 1},
	"NMB": {pieces, 1}, "ST": {pieces, 1}, "XPP": {pieces, 1},
	// QUIRK: the exports of ERPs have abbreviations in place of codes.
	"PC": {pieces, 1}, "PCS": {pieces, 1}, "PIECE": {pieces, 1}, "PIECES": {pieces, 1}, "EACH": {pieces, 1},
	"UNIT": {pieces, 1}, "UNITS": {pieces, 1}, "STÜCK": {pieces, 1}, "KG": {"MGM", 1e6}, "L": {"MLT", 1e3},

	"DZN": {pieces, 12}, "DPC": {pieces, 12}, "GRO": {pieces, 144}, "CEN": {pieces, 100}, "MIL": {pieces, 1e3}, "T3": {pieces, 1e3},
	"MGM": {"MGM", 1}, "GRM": {"MGM", 1e3}, "KGM": {"MGM", 1e6}, "DTN": {"MGM", 1e8}, "TNE": {"MGM", 1e9},
	"ONZ": {"ONZ", 1}, "LBR": {"ONZ", 16},
	"MLT": {"MLT", 1}, "CLT": {"MLT", 10}, "DLT": {"MLT", 100}, "LTR": {"MLT", 1e3}, "HLT": {"MLT", 1e5}, "MTQ": {"MLT", 1e6},
	"MMT": {"MMT", 1}, "CMT": {"MMT", 10}, "DMT": {"MMT", 100}, "MTR": {"MMT", 1e3}, "KMT": {"MMT", 1e6},
	"INH": {"INH", 1}, "FOT": {"INH", 12}, "YRD": {"INH", 36},
	"MIN": {"MIN", 1}, "HUR": {"MIN", 60},
}

func unitOf(code string) unit {
	if u, ok := units[code]; ok {
		return u
	}
	if len(code) == 3 { // XCT is the package type CT of Recommendation 21
		code = strings.TrimPrefix(code, "X")
	}
	return unit{code, 1}
}

func (u unit) isWeightOrVolume() bool {
	return u.dimension == "MGM" || u.dimension == "ONZ" || u.dimension == "MLT" || u.dimension == "GLL"
}

func (u unit) toBase(value decimal.Decimal) decimal.Decimal {
	if u.size == 1 {
		return value
	}
	return value.Mul(decimal.NewFromInt(u.size))
}

// number converts a quantity in base units to u.
func (u unit) number(base decimal.Decimal) model.Number {
	if u.size == 1 && isShort(base) {
		return rounded(base)
	}
	return rounded(base.Div(decimal.NewFromInt(u.size)))
}

// rounded returns value with at most six decimal places and no trailing zeros.
func rounded(value decimal.Decimal) model.Number {
	if isShort(value) {
		return withPlaces(value, 0)
	}
	return model.NumberOf(decimal.RequireFromString(value.Round(6).String()))
}

// isShort reports whether value needs no rounding to six places, and fits an int64 with room to spare. Most values do, which
// saves the arithmetic of large integers.
func isShort(value decimal.Decimal) bool {
	return value.Exponent() <= 0 && value.Exponent() >= -6 && value.NumDigits() <= 14
}

// withPlaces returns a short value with the given number of decimal places, or more if it needs them.
func withPlaces(value decimal.Decimal, places uint8) model.Number {
	coefficient, scale := value.CoefficientInt64(), uint8(-value.Exponent())
	for ; scale > places && coefficient%10 == 0; scale-- {
		coefficient /= 10
	}
	for ; scale < places; scale++ {
		coefficient *= 10
	}
	return model.NewNumber(coefficient, scale)
}

// unit returns the unit of the line's quantity, or "".
func (l *Line) unit() string {
	if len(l.Quantities) == 0 {
		return ""
	}
	return l.Quantities[0].Unit
}

// unitsKey encodes the values that decide to which units the line converts.
func (l *Line) unitsKey() string {
	var key []byte
	for _, q := range l.Quantities {
		key = strconv.AppendInt(strconv.AppendQuote(key, q.Unit), int64(q.Value.Sign()), 10)
	}
	return string(key)
}

// measure returns the line's quantity in the base unit of a dimension, if the line states it. A quantity without a
// unit is in the unit given by fallback.
func (l *Line) measure(dimension, fallback string) (decimal.Decimal, bool) {
	for _, q := range l.Quantities {
		if u := unitOf(cmp.Or(q.Unit, fallback)); u.dimension == dimension {
			return u.toBase(q.Value), true
		}
	}
	return decimal.Zero, false
}

// convert converts base units between dimensions, using the first of l and its order line o that states its quantity
// in both.
func convert(value decimal.Decimal, from, to string, l, o *Line) (decimal.Decimal, bool) {
	if from == to {
		return value, true
	}
	for _, stating := range []*Line{l, o} {
		a, hasFrom := stating.measure(from, o.unit())
		b, hasTo := stating.measure(to, o.unit())
		if hasFrom && hasTo && !a.IsZero() && !b.IsZero() {
			return value.Mul(b).Div(a), true
		}
	}
	return decimal.Zero, false
}

// quantityFor returns the line's quantity in the base unit of its order line.
func (l *Line) quantityFor(o *Line) (decimal.Decimal, bool) {
	to := unitOf(o.unit()).dimension
	if value, ok := l.measure(to, o.unit()); ok {
		return value, true
	}
	for _, q := range l.Quantities {
		u := unitOf(cmp.Or(q.Unit, o.unit()))
		if value, ok := convert(u.toBase(q.Value), u.dimension, to, l, o); ok {
			return value.Truncate(9), true // three thirds must not exceed one
		}
	}
	return decimal.Zero, false
}

// withPackSizes returns the quantities of l, and its quantity in the further pieces and packages that source converts
// it to. Weights and other measures are left out, because they can vary from piece to piece.
func withPackSizes(l, source *Line) []Quantity {
	counted := func(u unit) bool { return u.dimension == pieces || units[u.dimension] == unit{} }
	list, from := slices.Clip(l.Quantities), unitOf(l.unit())
	own, _ := l.quantityFor(l)
	theirs, ok := source.measure(from.dimension, "")
	if !ok || !counted(from) || !own.IsPositive() || !theirs.IsPositive() {
		return list
	}
	for _, q := range source.Quantities {
		if _, known := l.measure(unitOf(q.Unit).dimension, ""); !known && counted(unitOf(q.Unit)) && q.Value.IsPositive() {
			list = append(list, Quantity{q.Value.Mul(own).DivRound(theirs, 24), cmp.Or(q.Unit, pieces)})
		}
	}
	return list
}
