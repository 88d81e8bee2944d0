package segments

import (
	"slices"
	"strconv"
	"strings"

	"github.com/edigw/edigw/internal/doc/model"
)

// unitX12 gives the code of UN/ECE Recommendation 20 for one of X12's 355, the code as
// sent where there is none that surely says the same.
func unitX12(code string) string {
	switch code {
	case "LB":
		return "LBR"
	case "KG":
		return "KGM"
	case "GR":
		return "GRM"
	case "OZ":
		return "ONZ"
	case "DZ":
		return "DZN"
	case "GA":
		return "GLL"
	case "LT":
		return "LTR"
	case "ML":
		return "MLT"
	case "FT":
		return "FOT"
	case "IN":
		return "INH"
	case "YD":
		return "YRD"
	case "MR":
		return "MTR"
	case "CM":
		return "CMT"
	case "SF":
		return "FTK"
	case "SM":
		return "MTK"
	case "CF":
		return "FTQ"
	case "TN":
		return "STN"
	case "HR":
		return "HUR"
	case "PC":
		return "PCE"
	case "ST":
		return "SET"
	case "HU":
		return "CEN"
	case "TH":
		return "MIL"
	case "GS":
		return "GRO"
	case "MP":
		return "TNE"
	case "FO":
		return "OZA"
	case "MM":
		return "MMT"
	case "SY":
		return "YDK"
	case "CY":
		return "YDQ"
	case "CI":
		return "INQ"
	case "CC":
		return "CMQ"
	case "CR":
		return "MTQ"
	case "KH":
		return "KWH"
	case "DA":
		return "DAY"
	case "WK":
		return "WEE"
	case "MO":
		return "MON"
	case "YR":
		return "ANN"
	}
	return code
}

// itemsX12 reads pairs of qualifier (235) and item number (234) from element e on. A SKU counts as the supplier's
// number, and a partial UPC as the GTIN, only if the segment has nothing better.
func itemsX12(l *model.Line, s *segment, e int) {
	weak := false
	eachItemX12(s, e, func(value, kind string) {
		if isWeakItem(kind) {
			weak = true
			return
		}
		itemX12(l, value, kind)
	})
	if weak {
		eachItemX12(s, e, func(value, kind string) {
			if isWeakItem(kind) {
				itemX12(l, value, kind)
			}
		})
	}
}

func isWeakItem(kind string) bool { return kind == "SK" || kind == "UI" || kind == "UA" }

func eachItemX12(s *segment, e int, visit func(value, kind string)) {
	if s.odd&oddEscaped == 0 || s.elements() <= maxTracked {
		for n := s.elements(); e+1 <= n; e += 2 {
			if value := s.get(e+1, 1); model.TrimBlanks(value) != "" {
				visit(value, s.get(e, 1))
			}
		}
		return
	}
	kind, of := "", 0 // a single pass, because each get would rescan the segment
	for v := range s.Values() {
		switch {
		case v.Element < e || v.Repetition > 1 || v.Component > 1:
		case (v.Element-e)%2 == 0:
			kind, of = v.Text, v.Element+1
		case of == v.Element:
			visit(v.Text, kind)
		default:
			visit(v.Text, "")
		}
	}
}

// itemX12 puts an item number under its kind.
func itemX12(l *model.Line, value, kind string) {
	value = model.TrimBlanks(value)
	if value == "" {
		return
	}
	if (kind == "UA" || kind == "UI") && !model.ValidGTIN(value) {
		partialUPC(l, value, kind)
		return
	}
	var column *string
	switch kind {
	case "UK", "UP", "EN", "UI", "UA", "EO":
		column = &l.GTIN
	case "VN", "VP", "VA", "VC", "SK":
		column = &l.SupplierItem
	case "IN", "BP", "PI", "CB":
		column = &l.BuyerItem
	case "LT", "B8":
		addBatch(l, value)
		return
	case "PO":
		column = &l.OrderReference
	case "PL":
		column = &l.OrderLine
	case "CH":
		if model.EnsureLineDetail(l).Origin == "" {
			l.Detail.Origin = strings.TrimLeft(value, " ")
			return
		}
	case "SN":
		model.EnsureLineDetail(l).Serials = append(model.EnsureLineDetail(l).Serials, value)
		return
	}
	switch {
	case column == nil, *column != "" && *column != value:
		listItemX12(l, value, kind)
	default:
		*column = value
	}
}

// listItemX12 adds an item number to the line's further numbers.
func listItemX12(l *model.Line, value, kind string) {
	id := model.Identifier{Value: value, Scheme: itemKind(kind)}
	if id.Scheme != kind {
		id.Raw = kind
	}
	model.EnsureLineDetail(l).Items = append(model.EnsureLineDetail(l).Items, id)
}

// partialUPC stores a U.P.C. case code (UA, 2-5-5) or consumer code (UI, 1-5-5) under its own type. Both lack the check
// digit of the GTIN that they stand for.
func partialUPC(l *model.Line, value, kind string) {
	d := model.EnsureLineDetail(l)
	d.Items = append(d.Items, model.Identifier{Value: value, Scheme: kind})
	if l.GTIN == "" && model.IsDigits(value) && (len(value) == 11 || len(value) == 12 && kind == "UA") {
		l.GTIN = value + strconv.Itoa(model.CheckDigit(value))
	}
}

// isColourOrSize reports whether a code of element 750 describes a variant of the item rather than the item.
func isColourOrSize(characteristic string) bool {
	return slices.Contains([]string{"35", "73", "74", "75", "91", "92"}, characteristic)
}

// describedByVariant reports whether the line's description is only its colour or size.
func describedByVariant(l *model.Line) bool {
	const searched = 16 // bounds the work for each PID
	list := model.LineDetailOf(l).Descriptions
	return slices.ContainsFunc(list[:min(len(list), searched)], func(t model.Text) bool {
		_, characteristic, _ := strings.Cut(t.Subject, " ")
		return t.Text == l.Description && isColourOrSize(characteristic)
	})
}

// pid reads PID. The line's description is the first text that is not a colour or size, or else the first text.
func pid(l *model.Line, s *segment) {
	text := model.TrimBlanks(s.get(5, 1))
	code := s.get(4, 1)
	switch {
	case text != "" && isColourOrSize(s.peek(2, 1)):
		if l.Description == "" {
			l.Description = text
		}
	case text != "" && (l.Description == "" || describedByVariant(l)):
		l.Description = text
		text = ""
		if code == "" {
			s.code(1, 1, "F")  // free-form
			s.code(2, 1, "08") // of the product
			return
		}
	case text == "" && code == "":
		return
	}
	subject := s.get(1, 1)
	if characteristic := s.get(2, 1); characteristic != "" {
		subject += " " + characteristic
	}
	model.EnsureLineDetail(l).Descriptions = append(model.EnsureLineDetail(l).Descriptions, model.Text{Subject: subject, Code: code, Text: text, Language: s.get(9, 1)})
}
