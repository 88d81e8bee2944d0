package segments

import (
	"cmp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/doc/roles"
)

// lin reads LIN.
func lin(l *model.Line, s *segment) {
	l.No = model.TrimBlanks(s.get(1, 1))
	if action := s.get(2, 1); action != "" {
		model.EnsureLineDetail(l).Action = action
	}
	itemID(l, s, 3)
	isZero := func(text string) bool { return strings.Trim(text, "0") == "" }
	// QUIRK: some senders fill the parent and the level of every main line with 0.
	isFiller := isZero(s.peek(4, 2)) && isZero(s.peek(5, 1)) && s.peek(4, 1) != "1"
	if parent := s.get(4, 2); parent != "" && !isFiller {
		l.SubOf = parent
		s.code(4, 1, "1") // 5495: sub-line
	}
	if level, configuration := s.get(5, 1), s.get(6, 1); level != "" || configuration != "" {
		model.EnsureLineDetail(l).Level, model.EnsureLineDetail(l).Configuration = level, configuration
	}
}

// pia reads PIA: up to five item numbers.
func pia(l *model.Line, s *segment) {
	function := s.code(1, 1, "1", "2", "3", "4", "5")
	for e := 2; e <= min(s.elements(), 6); e++ {
		switch function {
		case "2", "3", "4": // 4347: it belongs with the item, or one stands for the other
			if value := model.TrimBlanks(s.get(e, 1)); value != "" {
				model.EnsureLineDetail(l).Items = append(model.EnsureLineDetail(l).Items, model.Identifier{Value: value, Scheme: s.get(e, 2), Function: function})
			}
		default:
			itemID(l, s, e)
		}
	}
}

// itemID stores the item number in element e (C212) according to its type, 7143.
func itemID(l *model.Line, s *segment, e int) {
	value := model.TrimBlanks(s.get(e, 1))
	if value == "" {
		return
	}
	kind, column := s.get(e, 2), (*string)(nil)
	switch kind {
	case "EN", "SRV", "UP":
		column = &l.GTIN
	case "SA", "VN", "VP":
		column = &l.SupplierItem
	case "IN", "BP":
		column = &l.BuyerItem
	case "NB", "BT", "BX": // QUIRK: only NB is in 7143; the others are the batch qualifiers of RFF and GIN
		addBatch(l, value)
		return
	}
	if column != nil && *column == "" {
		*column = value
		return
	}
	if column != nil && *column == value {
		return
	}
	model.EnsureLineDetail(l).Items = append(model.EnsureLineDetail(l).Items, model.Identifier{Value: value, Scheme: kind})
}

// describing is the state of imd for one line.
type describing struct {
	rank int  // of the line's description
	open bool // the last IMD was part of a title
	full bool // and its last component was full, so that the title may continue in mid-word
}

// maxTitle bounds, in bytes, a title that is assembled from several IMD segments.
const maxTitle = 2048

// The ranks of an IMD text as the description of its line.
const (
	textCode      = iota // never the description
	textAttribute        // such as a colour or size
	textPlain
	textFreeForm
	textTitle
)

// rankOfText ranks an IMD text by its type (7077) and characteristic (7081). QUIRK: some put a code in place of the text.
func rankOfText(kind, characteristic, text string) int {
	general := slices.Contains([]string{"", "8", "DSC", "ANM"}, characteristic) // product, description, article name
	short := len(text) <= 3 && text == strings.ToUpper(text) && utf8.RuneCountInString(text) == len(text)
	switch {
	case short && (len(text) == 1 || !general || kind == "C" || kind == "S"):
		return textCode
	case short, !general && kind != "F", slices.Contains([]string{"35", "98", "SGR"}, characteristic):
		return textAttribute
	case kind == "F":
		return textFreeForm
	}
	return textPlain
}

// imd reads IMD. The line's description is its title (7081 code 050 or BTI, which the book trade continues over
// several segments), or else the first text of the highest rank.
func imd(l *model.Line, s *segment, state *describing) {
	t := model.Text{Subject: s.get(1, 1), Code: s.get(3, 1), Text: join(s, 3, 4, 5), Language: s.get(3, 6)}
	characteristic := s.get(2, 1)
	rank := rankOfText(t.Subject, characteristic, t.Text)
	if characteristic != "" {
		t.Subject += " " + characteristic
	}
	continues, glued := state.open, state.full
	if state.open = (characteristic == "050" || characteristic == "BTI") && t.Text != ""; state.open {
		rank, state.full = textTitle, utf8.RuneCountInString(cmp.Or(s.get(3, 5), s.get(3, 4))) == 35
		if continues && len(l.Description) < maxTitle {
			if !glued {
				l.Description += " "
			}
			l.Description += t.Text
			describedBy(s)
			s.unread(3, 1, 6)
			return
		}
		state.open = rank > state.rank
	}
	if t.Text != "" && rank > state.rank {
		if state.rank > 0 {
			model.EnsureLineDetail(l).Descriptions = append(model.EnsureLineDetail(l).Descriptions, model.Text{Text: l.Description})
		}
		l.Description, state.rank = t.Text, rank
		if t.Code == "" && t.Language == "" {
			describedBy(s)
			return
		}
		if t.Code != "" { // otherwise the language would qualify nothing
			t.Text = ""
		}
	}
	if t.Text != "" || t.Code != "" {
		model.EnsureLineDetail(l).Descriptions = append(model.EnsureLineDetail(l).Descriptions, t)
		return
	}
	s.unreadAll()
}

// describedBy leaves the codes of an IMD unread whose text became the line's description, unless they say only that.
func describedBy(s *segment) {
	s.code(1, 1, "A", "E", "F", "L") // 7077: free-form text; L is the book trade's
	s.code(2, 1, "050", "BTI")
}

// gin reads GIN of an invoice line: batches (BX), serial numbers (BN) and other identifiers.
func (m *invoic) gin(l *model.Line, s *segment) {
	for e := 2; e <= min(s.elements(), 6); e++ {
		if from := model.TrimBlanks(s.peek(e, 1)); from != "" && s.peek(1, 1) == "BX" {
			m.batchRange(from, model.TrimBlanks(s.peek(e, 2)), s.Location(e, 2))
		}
		for c := 1; c <= 2; c++ {
			value := model.TrimBlanks(s.get(e, c))
			switch kind := s.getIf(value != "", 1, 1); {
			case value == "":
			case kind == "BX":
				addBatch(l, value)
			case kind == "BN" || kind == "SN":
				model.EnsureLineDetail(l).Serials = append(model.EnsureLineDetail(l).Serials, value)
			default:
				model.EnsureLineDetail(l).Identifiers = append(model.EnsureLineDetail(l).Identifiers, model.Identifier{Value: value, Scheme: kind})
			}
		}
	}
}

// ftxOf reads FTX.
func (m *reader) ftxOf(s *segment) model.Text {
	t := model.Text{Subject: s.get(1, 1), Code: s.get(3, 1), Text: join(s, 4, 1, 5), Language: s.get(5, 1)}
	t.Role = m.Role(roles.Texts, t.Subject)
	return t
}

// countRole gives our word for a qualifier of 6069, "" if there is none.
func countRole(qualifier string) string {
	switch qualifier {
	case "2":
		return "lines"
	case "11":
		return "packages"
	case "7":
		return "gross_weight"
	case "15", "26":
		return "volume"
	}
	return ""
}

// mea reads MEA.
func (m *reader) mea(s *segment) model.Measure {
	return model.Measure{
		Purpose: s.get(1, 1), Dimension: s.get(2, 1), Accuracy: s.get(2, 2), Text: s.get(2, 4),
		Unit: s.get(3, 1), Value: m.number(s, 3, 2), Min: m.number(s, 3, 3), Max: m.number(s, 3, 4),
	}
}
