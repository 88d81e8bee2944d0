package edifact

import (
	"cmp"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/edigw/edigw/edi"
)

// APERAK limits in D.96A: up to 999 ERC groups, each with one FTX and one RFF, and five lines of 70 characters in C108.
const (
	maxERC        = 999
	freeTexts     = 5
	freeTextWidth = 70
)

// Advise writes an APERAK about a.Messages, or about the whole of ic if that list is empty. The APERAK uses directory
// D.01B if the first message uses D.01B or later, and D.96A otherwise. EANCOM messages are answered with the EANCOM
// form of APERAK.
//
// RFF+ACW and its DTM identify the interchange. Each message gets an ERC with the reason (9321, with 3055 = 92), an
// explanation and the document number, and one more ERC for each error after its first. If the messages do not fit into
// one APERAK, several APERAK messages are written in one interchange.
func Advise(ic *edi.Interchange, a edi.Advice) (kind string, content []byte, err error) {
	if ic.ControlReference == "" || ic.Sender.ID == "" || ic.Recipient.ID == "" {
		return "", nil, errors.New("APERAK requires the control reference, sender and recipient of the interchange")
	}
	if a.Reference == "" {
		return "", nil, errors.New("APERAK requires its own control reference")
	}
	if len(a.Messages) == 0 && a.Omitted > 0 {
		return "", nil, edi.ErrNoneNamed
	}
	for i := range a.Messages {
		if n := a.Messages[i].Index; n < 0 || n >= len(ic.Messages) {
			return "", nil, errors.New("APERAK refers to a message that is not in the interchange")
		}
	}
	version, _ := contrlType(ic.SyntaxVersion)
	w := &aperakWriter{ic: ic, a: a, subset: subsetOf(ic, a), Writer: NewWriter(replyEnvelope(ic, version, a.Reference, a.Prepared))}
	for n, rest := 1, a.Messages; n == 1 || len(rest) > 0; n++ {
		here := rest[:fitting(rest)]
		rest = rest[len(here):]
		w.aperak(n, here, len(rest) == 0)
	}
	content, err = w.Close()
	return "APERAK", content, err
}

// groupsOf returns the number of ERC groups of a message.
func groupsOf(m *edi.AdvisedMessage) int { return min(max(len(m.Errors), 1), maxERC) }

// fitting returns how many of the messages fit into one APERAK.
func fitting(messages []edi.AdvisedMessage) int {
	groups := 0
	for n := range messages {
		if groups += groupsOf(&messages[n]); groups > maxERC {
			return n
		}
	}
	return len(messages)
}

// aperakSubset is the directory that an APERAK is written in.
type aperakSubset struct {
	release, association string
}

// subsetOf selects the APERAK's directory. D.01B is a superset of D.96A, and the closer match for later directories.
func subsetOf(ic *edi.Interchange, a edi.Advice) (s aperakSubset) {
	var t *edi.MessageType
	switch {
	case len(a.Messages) > 0:
		t = ic.Messages[a.Messages[0].Index].Type
	case len(ic.Messages) > 0:
		t = ic.Messages[0].Type
	default:
		return aperakSubset{release: "96A"}
	}
	s.release = "96A"
	// Releases have two-digit years, so 93A to 99B precede 00A.
	if len(t.Release) == 3 && t.Release < "90" && t.Release >= "01B" {
		s.release = "01B"
	}
	if strings.HasPrefix(t.AssociationCode, "EAN") {
		s.association = map[string]string{"96A": "EAN001", "01B": "EAN003"}[s.release]
	}
	return s
}

type aperakWriter struct {
	*Writer
	ic     *edi.Interchange
	a      edi.Advice
	subset aperakSubset
}

// aperak writes the nth APERAK of the interchange, which reports on the given messages.
func (w *aperakWriter) aperak(n int, messages []edi.AdvisedMessage, last bool) {
	w.Message(strconv.Itoa(n), edi.MessageType{Type: "APERAK", Version: "D", Release: w.subset.release, Agency: "UN", AssociationCode: w.subset.association})
	number := w.a.Reference
	if n > 1 {
		number = fmt.Sprintf("%s-%d", number, n)
	}
	w.bgm(number)
	w.Segment("DTM", E("137", w.a.Prepared.Format("200601021504"), "203"))
	w.Segment("RFF", E("ACW", w.ic.ControlReference))
	w.prepared()
	if len(messages) == 1 { // implementation guides expect the document reference in the header
		w.document(&messages[0], true)
	}
	omitted := 0
	if last {
		omitted = w.a.Omitted
	}
	if len(messages) == 0 {
		w.erc(w.a.Reason)
		w.words(w.a.Text, 0)
	}
	for i := range messages {
		if i < len(messages)-1 {
			w.groupsFor(&messages[i], 0)
		} else {
			w.groupsFor(&messages[i], omitted)
		}
	}
	w.EndMessage()
}

// groupsFor writes the ERC groups of m. Each error has its own, because a group holds only one short text.
func (w *aperakWriter) groupsFor(m *edi.AdvisedMessage, omitted int) {
	text := cmp.Or(m.Text, w.a.Text)
	for n := range groupsOf(m) {
		reason := w.a.Reason
		if n < len(m.Errors) {
			reason = edi.AdviceInvalid
			text = joined(text, located(m.Errors[n]))
		}
		w.erc(reason)
		w.words(text, omitted)
		w.document(m, w.subset.release != "96A")
		text = ""
		omitted = 0
	}
}

// bgm writes the result. Standard UN/EDIFACT uses 1001 (313 if rejected, otherwise 312) and the response type (4343).
// EANCOM uses the message function (1225) instead of 4343: 27 if rejected, otherwise 6. In 1001, EANCOM 2002 has the
// same two codes, while EANCOM 97 has one code for both cases.
func (w *aperakWriter) bgm(number string) {
	name, function, response := E("312"), "6", "AJ" // pending
	switch w.a.Acceptance {
	case edi.Rejected:
		name, function, response = E("313"), "27", "RE"
	case edi.Accepted:
		response = "AP"
	}
	switch {
	case w.subset.association == "":
		w.Segment("BGM", name, E(number), E(), E(response))
		return
	case w.subset.release == "96A":
		name = E("12E", "", "9")
	}
	w.Segment("BGM", name, E(number), E(function))
}

// prepared writes a DTM with the original interchange's date and time of preparation (S004), if the date is valid.
func (w *aperakWriter) prepared() {
	switch t := w.ic.Time; {
	case len(w.ic.Date) != 8:
	case len(t) == 4 && edi.Digits(t):
		w.Segment("DTM", E("171", w.ic.Date+t, "203"))
	default:
		w.Segment("DTM", E("171", w.ic.Date, "102"))
	}
}

// document writes an RFF with the document number of m. It writes one with the message reference if there is no number
// that fits, or if both is true.
func (w *aperakWriter) document(m *edi.AdvisedMessage, both bool) {
	subject := &w.ic.Messages[m.Index]
	limit := 70 // of 1154
	if w.subset.release == "96A" {
		limit = 35
	}
	numbered := m.Number != "" && utf8.RuneCountInString(m.Number) <= limit
	if numbered {
		w.Segment("RFF", E(documentReference(subject.Type.Type), m.Number))
	}
	if both || !numbered {
		w.Segment("RFF", E("AGO", strings.TrimPrefix(subject.Reference, referencePrefix)))
	}
}

// documentReference returns the reference qualifier (1153) for the document number of a message type.
func documentReference(messageType string) string {
	switch messageType {
	case "INVOIC":
		return "IV"
	case "DESADV":
		return "AAK"
	case "ORDERS":
		return "ON"
	}
	return "ACE" // related document number
}

// erc writes the reason code. Agency 92 (3055) means that the code is assigned by the buyer.
func (w *aperakWriter) erc(reason edi.AdviceReason) { w.Segment("ERC", E(string(reason), "", "92")) }

// words writes an FTX with the number of omitted messages, if any, and text, truncated to fit.
func (w *aperakWriter) words(text string, omitted int) {
	if omitted > 0 {
		text = strings.TrimSpace(fmt.Sprintf("%d more messages are not listed. %s", omitted, text))
	}
	if text == "" {
		return
	}
	w.Segment("FTX", E("AAO"), E(), E(), E(wrapped(w.printable(text), freeTextWidth, freeTexts)...))
}

// printable restricts text to character level A or B (ISO 9735 annex A) if the interchange uses that level, because the
// partner's software may support no other characters.
func (w *aperakWriter) printable(text string) string {
	id := w.envelope.SyntaxID
	if id != "UNOA" && id != "UNOB" {
		return text
	}
	return strings.Map(func(r rune) rune {
		if id == "UNOA" {
			r = unicode.ToUpper(r)
		}
		if r >= 'A' && r <= 'Z' || r >= 'a' && r <= 'z' || r >= '0' && r <= '9' || strings.ContainsRune(" .,-()/=!\"%&*;<>'+:?", r) {
			return r
		}
		return ' '
	}, text)
}

// located returns the location and description of an error.
func located(e *edi.Error) string {
	switch {
	case e.Tag == "" || e.Segment == 0:
		return e.Text
	case e.Element == 0:
		return fmt.Sprintf("%s, segment %d: %s", e.Tag, e.Segment, e.Text)
	}
	return fmt.Sprintf("%s, segment %d, element %d: %s", e.Tag, e.Segment, e.Element, e.Text)
}

// wrapped word-wraps text into lines of up to width characters. Text beyond the line limit, most, is replaced by "...".
func wrapped(text string, width, most int) (parts []string) {
	line := []rune{}
	words := strings.Fields(text)
	for n := 0; n < len(words); n++ {
		word := []rune(words[n])
		gap := min(len(line), 1)
		switch {
		case len(line)+gap+len(word) <= width:
			if gap > 0 {
				line = append(line, ' ')
			}
			line = append(line, word...)
			continue
		case len(line) == 0: // longer than a line
			line, words[n] = word[:width], string(word[width:])
		}
		n--
		if len(parts) == most-1 {
			line = append(line[:min(len(line), width-3)], '.', '.', '.')
			return append(parts, string(line))
		}
		parts, line = append(parts, string(line)), []rune{}
	}
	return append(parts, string(line))
}
