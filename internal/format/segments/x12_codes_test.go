package segments

import (
	"slices"
	"testing"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/format/mapping"
	"github.com/edigw/edigw/internal/testkit/maptest"
)

// Each row gives an X12 code, the UN code with the same meaning, and that meaning.
func TestX12CodesKeepTheirMeaning(t *testing.T) {
	t.Parallel()
	for _, list := range []struct {
		name      string
		translate func(string) string
		rows      [][3]string
	}{
		{"355 to Recommendation 20", unitX12, [][3]string{
			{"LB", "LBR", "pound"}, {"KG", "KGM", "kilogram"}, {"GR", "GRM", "gram"}, {"OZ", "ONZ", "avoirdupois ounce"},
			{"TN", "STN", "ton of 2000 pounds"}, {"MP", "TNE", "metric ton"},
			{"GA", "GLL", "US gallon"}, {"LT", "LTR", "litre"}, {"ML", "MLT", "millilitre"}, {"FO", "OZA", "US fluid ounce"},
			{"IN", "INH", "inch"}, {"FT", "FOT", "foot"}, {"YD", "YRD", "yard"},
			{"MM", "MMT", "millimetre"}, {"CM", "CMT", "centimetre"}, {"MR", "MTR", "metre"},
			{"SF", "FTK", "square foot"}, {"SY", "YDK", "square yard"}, {"SM", "MTK", "square metre"},
			{"CI", "INQ", "cubic inch"}, {"CF", "FTQ", "cubic foot"}, {"CY", "YDQ", "cubic yard"},
			{"CC", "CMQ", "cubic centimetre"}, {"CR", "MTQ", "cubic metre"},
			{"EA", "EA", "each"}, {"ST", "SET", "set"}, {"DZ", "DZN", "dozen"}, {"GS", "GRO", "gross"},
			{"HU", "CEN", "hundred"}, {"TH", "MIL", "thousand"}, {"KH", "KWH", "kilowatt hour"},
			{"HR", "HUR", "hour"}, {"DA", "DAY", "day"}, {"WK", "WEE", "week"}, {"MO", "MON", "month"}, {"YR", "ANN", "year"},
		}},
		{"333 to 2475", termsEvent, [][3]string{
			{"1", "81", "ship date"}, {"2", "29", "delivery date"}, {"3", "5", "invoice date"}, {"4", "66", "specified date"},
			{"5", "9", "invoice receipt date"}, {"6", "67", "anticipated delivery date"}, {"7", "68", "effective date"},
			{"8", "69", "invoice transmission date"}, {"09", "1", "purchase order date"}, {"15", "21", "receipt of goods"},
			{"ZZ", "ZZ", "mutually defined"},
		}},
		{"353 to 1225", msgtype.FunctionOfX12, [][3]string{
			{"00", "9", "original"}, {"01", "1", "cancellation"}, {"02", "2", "addition"}, {"04", "4", "change"},
			{"05", "5", "replacement"}, {"07", "7", "duplicate"}, {"17", "17", "cancel, to be reissued"},
			{"18", "18", "reissue"}, {"22", "31", "information copy"},
		}},
		{"1250 to 2379", formatX12, [][3]string{
			{"D6", "101", "YYMMDD"}, {"D8", "102", "CCYYMMDD"}, {"DT", "203", "CCYYMMDDHHMM"}, {"TM", "401", "HHMM"},
			{"TS", "402", "HHMMSS"}, {"CM", "610", "CCYYMM"}, {"CY", "602", "CCYY"}, {"RD6", "717", "YYMMDD-YYMMDD"},
			{"RD8", "718", "CCYYMMDD-CCYYMMDD"}, {"RDT", "719", "CCYYMMDDHHMM-CCYYMMDDHHMM"}, {"DB", "", "MMDDCCYY"},
		}},
		{"235 to 7143", itemKind, [][3]string{
			{"MG", "MF", "manufacturer's part number"}, {"UK", "SRV", "GTIN-14"}, {"VN", "SA", "vendor's item number"},
			{"VP", "SA", "vendor's part number"}, {"IN", "IN", "buyer's item number"}, {"LT", "NB", "lot number"},
		}},
		{"103 to Recommendation 21", packageTypeOf, [][3]string{
			{"CTN25", "CT", "corrugated carton"}, {"PLT94", "PX", "wooden pallet"}, {"BOX", "BX", "box"}, {"BAG", "BG", "bag"},
			{"CAS", "CS", "case"}, {"DRM", "DR", "drum"}, {"ROL", "RO", "roll"}, {"MXD", "MXD", "mixed"},
		}},
		{"91 to Recommendation 19", transportMode, [][3]string{
			{"S", "10", "ocean"}, {"O", "10", "containerized ocean"}, {"R", "20", "rail"}, {"M", "30", "motor carrier"},
			{"LT", "30", "less than trailer load"}, {"A", "40", "air"}, {"AE", "40", "air express"}, {"X", "X", "intermodal"},
		}},
		{"1300 to a tax type", taxOfCharge, [][3]string{
			{"H800", "VAT", "value added tax"}, {"D360", "GST", "goods and services tax"}, {"H700", "LO", "local tax"},
			{"H850", "TX", "tax"}, {"D240", "", "freight"},
		}},
	} {
		for _, row := range list.rows {
			if got := list.translate(row[0]); got != row[1] {
				t.Errorf("%s: %s (%s) = %q, want %q", list.name, row[0], row[2], got, row[1])
			}
		}
	}
}

// IT105 is element 639, the basis of the unit price.
func TestX12PriceBasisCodes(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ code, meaning, basis, unit string }{
		{"PN", "ten", "10", ""}, {"PD", "dozen", "12", ""}, {"HP", "hundred", "100", ""}, {"TP", "thousand", "1000", ""},
		{"TT", "10,000", "10000", ""}, {"HT", "100,000", "100000", ""},
		{"HF", "100 feet", "100", "FOT"}, {"TF", "1000 feet", "1000", "FOT"}, {"PS", "1000 square feet", "1000", "FTK"},
		{"PF", "foot", "", "FOT"}, {"PY", "yard", "", "YRD"}, {"PP", "pound", "", "LBR"}, {"PO", "ounce", "", "ONZ"},
		{"PA", "troy ounce", "", "APZ"}, {"PT", "ton", "", "STN"}, {"PG", "gram", "", "GRM"}, {"PK", "kilogram", "", "KGM"},
		{"PL", "litre", "", "LTR"}, {"ML", "millilitre", "", "MLT"},
	} {
		d, _ := single(t, maptest.Invoice810(t, "10.00**VN", "10.00*"+c.code+"*VN"))
		l, basis := d.Lines[0], ""
		if l.PriceBasis.Valid() {
			basis = l.PriceBasis.Decimal().String()
		}
		if basis != c.basis || l.PriceUnit != c.unit {
			t.Errorf("%s (per %s): basis %q %q, want %q %q", c.code, c.meaning, basis, l.PriceUnit, c.basis, c.unit)
		}
	}
}

// A 997 reports element errors with the codes of element 723, and segment errors with those of 720.
func TestSyntaxErrorsUseX12Codes(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		meaning, edifact string
		at               edi.Location
		want             string
	}{
		{"mandatory element missing", "13", edi.Location{Element: 1}, "1"},
		{"element too short", "40", edi.Location{Element: 1}, "4"},
		{"element too long", "39", edi.Location{Element: 1}, "5"},
		{"invalid character", "37", edi.Location{Element: 1}, "6"},
		{"invalid code value", "12", edi.Location{Element: 1}, "7"},
		{"mandatory segment missing", "13", edi.Location{}, "3"},
		{"loop occurs too often", "18", edi.Location{}, "4"},
		{"segment exceeds maximum use", "35", edi.Location{}, "5"},
		{"segment has element errors", "12", edi.Location{}, "8"},
	} {
		if got := mapping.StandardX12("", c.edifact, c.at); got != c.want {
			t.Errorf("%s: got %s, want %s", c.meaning, got, c.want)
		}
	}
}

func TestShipNoticeSegmentsAttachToTheirLevel(t *testing.T) {
	t.Parallel()
	d, _ := single(t, maptest.Levels856("0001",
		"1**S", "2*1*O PRF*PO-1",
		"3*2*P TD1*BOX*1*******2.5*CF REF*2I*TRACK-1 MSG*Fragile N1*MA*Store PKG*F****Shrink-wrapped",
		"4*3*I LIN**VN*TQ-100*BP**VP*TQ-200 REF*PO*PO-2 REF*LT*LOT-7 MSG*Sample PID*F"))
	if len(d.Packages) != 1 || len(d.Lines) != 1 {
		t.Fatalf("%d packages and %d lines, want one of each", len(d.Packages), len(d.Lines))
	}
	for path, want := range map[string]string{
		"packages.0.type": "BX", "packages.0.detail.measures.0.value": "2.5", "packages.0.detail.measures.0.unit": "FTQ",
		"packages.0.detail.references.0.number": "TRACK-1",
		"packages.0.detail.texts.0.text":        "Fragile", "packages.0.detail.texts.1.text": "Shrink-wrapped",
		"lines.0.order_reference": "PO-2", "lines.0.batch": "LOT-7", "lines.0.detail.texts.0.text": "Sample",
		"lines.0.supplier_item": "TQ-100", "lines.0.buyer_item": "", "lines.0.detail.items.0.value": "TQ-200",
		"lines.0.detail.descriptions": "",
	} {
		if got := jsonAt(t, d, path); got != want {
			t.Errorf("%s = %q, want %q", path, got, want)
		}
	}
	if d.OrderReference != "PO-1" || len(d.Detail.Parties) != 0 || len(d.Packages[0].Detail.Parties) != 1 {
		t.Errorf("order %q, parties %+v, package %+v", d.OrderReference, d.Detail.Parties, d.Packages[0].Detail)
	}
}

func TestShipNoticeReferences(t *testing.T) {
	t.Parallel()
	d, _ := single(t, maptest.Levels856("0001",
		"1**S REF*BM**BOL-9 N1*ST*Depot N4*Dayton*OH*45402*US*SN*0042",
		"2*1*O PRF*PO-1*****CT-5", "3*2*I LIN**VN*TQ-100"))
	for qualifier, number := range map[string]string{"BM": "BOL-9", "PRF01": "PO-1", "PRF06": "CT-5"} {
		if !slices.ContainsFunc(d.Detail.References, func(r model.Reference) bool { return r.Qualifier == qualifier && r.Number == number }) {
			t.Errorf("no reference %s %s in %+v", qualifier, number, d.Detail.References)
		}
	}
	if r := d.Detail.Parties[0].References; len(r) != 1 || r[0].Qualifier != "SN" || r[0].Number != "0042" {
		t.Errorf("store number in N406: %+v", r)
	}
}

func TestX12ReportsUnusableValues(t *testing.T) {
	t.Parallel()
	for segment, want := range map[string]string{
		"DTM*011":                "date-empty",
		"DTM*011****DB*11262026": "date-format",
		"DTM*011*20260230":       "invalid-date",
	} {
		_, all := read(t, maptest.Levels856("0001", "1**S "+segment, "2*1*O PRF*PO-1", "3*2*I LIN**VN*TQ-100"))
		if !slices.ContainsFunc(all[0].Errs, func(e *edi.Error) bool { return e.Code == want }) {
			t.Errorf("%s: findings %v, want %s", segment, maptest.Codes(all[0].Errs), want)
		}
	}
	_, all := read(t, maptest.Invoice810(t, "TDS*10000", "TDS*100A0"))
	if got := maptest.Codes(all[0].Errs); all[0].Doc != nil || !slices.Contains(got, "error invalid-number") {
		t.Errorf("letter in an N2 amount: findings %v", got)
	}
}
