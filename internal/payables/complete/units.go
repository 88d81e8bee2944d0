package complete

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/doc/codelist"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/format/docwrite/ubl"
)

// maxUnitCode is the length of the longest unit codes.
const maxUnitCode = 3

// unitNames lists the words that senders use for a unit of UN/ECE Recommendation 20 or 21.
var unitNames = map[string][]string{
	"H87": {"each", "ea", "pc", "pcs", "pce", "piece", "pieces", "pz", "pezzo", "pezzi", "cad", "stk", "stück"},
	"KGM": {"kg", "kgs", "kilo", "chili"},
	"LTR": {"l", "litre", "litres", "liter", "liters", "litro", "litri"},
	"MTR": {"metre", "metres", "meter", "meters", "metro", "metri"},
	"MTK": {"m2", "m²", "mq"},
	"MTQ": {"m3", "m³"},
	"KMT": {"km"},
	"KWH": {"kwh"},
	"MWH": {"mwh"},
	"KWT": {"kw"},
	"HUR": {"h", "hour", "hours", "ora", "ore", "std", "stunde", "stunden"},
	"DAY": {"day", "days", "giorno", "giorni", "tag", "tage"},
	"MON": {"month", "months", "mese", "mesi", "monat", "monate"},
	"ANN": {"year", "years", "anno", "anni", "jahr"},
}

// unit returns the code of Recommendation 20 or 21 for a unit. raw is the code as sent, if the reader has converted it.
// Unknown text becomes C62 and is kept in a note. An unknown code has an agreed meaning, so it needs a mapping.
func (c *completion) unit(l *model.Line, raw, code string) string {
	standard := ubl.UnitCode(c.format, code)
	for _, from := range []string{raw, code, standard} {
		if target, ok := c.mapped(Unit, from); ok {
			c.derive("BT-130", FromMapping, "unit %s for %s", target, from)
			return target
		}
	}
	if codelist.Units.Has(standard) {
		return standard
	}
	sent := cmp.Or(raw, code)
	word := strings.ToLower(strings.Trim(sent, " ."))
	for target, names := range unitNames {
		if slices.Contains(names, word) {
			c.derive("BT-130", FromInvoice, "unit %s for %s", target, sent)
			return target
		}
	}
	gap := Gap{Code: GapUnit, Term: "BT-130", Mapping: c.mappingFor(Unit, sent),
		Text:   fmt.Sprintf("the unit %.40q on line %.20s is not in UN/ECE Recommendation 20 or 21", sent, l.No),
		Remedy: "add a unit mapping from it to a standard code, such as H87 (piece) or XCT (carton)"}
	if c.format != msgtype.FatturaPA && len(sent) <= maxUnitCode && sent == strings.ToUpper(sent) {
		c.miss(gap)
		return unitOne
	}
	addLineNote(l, "Unit: "+sent)
	c.derive("BT-130", FromInvoice, "unit %s (one) for the unknown unit %.40q", unitOne, sent)
	c.warn(gap)
	return unitOne
}
