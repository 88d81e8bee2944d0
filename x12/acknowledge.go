package x12

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/edigw/edigw/edi"
)

// maxAnswers is the size of the largest group in which every transaction set gets an AK2. In a larger group, only
// rejected sets are listed.
const maxAnswers = 1000

// Acknowledge writes the acknowledgement for ic. The returned kind is "997" or "999", or "TA1" if the acknowledgement
// consists of a TA1 alone. The result is nil if there is nothing to acknowledge.
//
// A TA1 is included if a.TA1 or ISA14 requests it, or if the interchange is rejected. If the interchange is rejected
// or the action is ActionReceived, the TA1 is sent without a 997 or 999. If the envelope has warnings, TA104 is "E".
//
// A 997 or 999 acknowledges each functional group, with one FA group for each combination of application sender,
// application receiver and version. A transaction set that is not listed in a.Messages is given the same result as the
// interchange. Only errors with an X12 code are reported. An inbound 997, 999 or TA1 is never acknowledged, but other
// transaction sets in the same interchange are.
//
// The acknowledgement is valid even if ic is not: a value that its element cannot hold is omitted or replaced. If a
// party in ISA is malformed, no valid acknowledgement can be addressed, and the error is an *edi.Error with the code
// [edi.CodeNoAcknowledgement].
func Acknowledge(ic *edi.Interchange, a edi.Acknowledgement) (kind string, answer []byte, err error) {
	if !edi.Digits(a.Reference) {
		return "", nil, errNoReference
	}
	groups := toAnswer(ic)
	if len(groups) == 0 && (len(ic.Groups) > 0 || carriesTA1(ic)) {
		return "", nil, nil
	}
	if fault := addressFault(ic); fault != nil {
		return "", nil, fault
	}
	refused := a.Action == edi.ActionRejected && len(a.Errors) > 0
	ta1 := refused || a.Action == edi.ActionReceived || a.TA1 == "always" || ic.AckRequested
	ta1 = ta1 && a.TA1 != "never"
	if refused && ta1 || a.Action == edi.ActionReceived {
		groups = nil
	}
	if !ta1 && len(groups) == 0 {
		return "", nil, nil
	}
	w, err := NewWriter(Envelope{Version: version(ic), Sender: ic.Recipient, Recipient: ic.Sender, Prepared: a.Prepared,
		Reference: lastDigits(a.Reference, 9), Test: ic.Test, Delimiters: delimiters(ic)})
	if err != nil {
		return "", nil, fmt.Errorf("acknowledge %s: %w", ic.ControlReference, err)
	}
	kind = "TA1"
	if ta1 {
		w.ta1(ic, a)
	}
	answers := make(map[int]*edi.MessageAnswer, len(a.Messages))
	for i := range a.Messages {
		answers[a.Messages[i].Index] = &a.Messages[i]
	}
	first := firstOf(ic)
	list := batches(ic, groups, a.Form)
	numbers := groupNumbers(a.Reference, len(list))
	for n, b := range list {
		kind = b.form
		w.batch(ic, a, b, numbers[n], first, answers)
	}
	answer, err = w.Close()
	return kind, answer, err
}

// toAnswer returns the indexes of the groups that contain something other than acknowledgements. An empty group is
// included unless its GS01 is FA.
func toAnswer(ic *edi.Interchange) (groups []int) {
	business := make([]bool, len(ic.Groups))
	for i := range ic.Messages {
		if m := &ic.Messages[i]; m.Group >= 0 && !acknowledges(m) {
			business[m.Group] = true
		}
	}
	for g := range ic.Groups {
		if business[g] || ic.Groups[g].Messages == 0 && ic.Groups[g].FunctionalID != functionalIDs["997"] {
			groups = append(groups, g)
		}
	}
	return groups
}

// acknowledges reports whether m is a 997 or 999, which must not itself be acknowledged.
// QUIRK: some senders give them the GS01 of the acknowledged group, or put other transaction sets in an FA group.
func acknowledges(m *edi.Message) bool { return m.Type.Type == "997" || m.Type.Type == "999" }

// carriesTA1 reports whether ic contains a TA1.
func carriesTA1(ic *edi.Interchange) bool {
	return slices.ContainsFunc(ic.Errors, func(e *edi.Error) bool { return e.Code == codeTA1 })
}

// version returns the control version (ISA12) for a reply: that of ic if it is valid, and otherwise 00401.
func version(ic *edi.Interchange) string {
	if controlVersion(ic.SyntaxVersion) {
		return ic.SyntaxVersion
	}
	return "00401"
}

// delimiters returns the delimiters for a reply. It prefers those of ic, which the partner is sure to support, but
// replaces any that occurs in a copied identifier; ISA has no composites, so its identifiers may contain the component
// separator. It also replaces a non-ASCII terminator, which would make the reply invalid as text.
func delimiters(ic *edi.Interchange) edi.Delimiters {
	d := ic.Delimiters
	copied := ic.Sender.Qualifier + ic.Sender.ID + ic.Recipient.Qualifier + ic.Recipient.ID
	for i := range ic.Groups {
		copied += ic.Groups[i].Sender.ID + ic.Groups[i].Recipient.ID
		if len(copied) > MaxHeader { // far more identifiers than any real sender uses
			break
		}
	}
	free := func(b byte, others ...byte) byte {
		for _, c := range append([]byte{b}, "~:^>!|;%<=*"...) {
			if c > 0 && c < 0x80 && strings.IndexByte(copied, c) < 0 && !slices.Contains(others, c) {
				return c
			}
		}
		return b
	}
	d.Element = free(d.Element, d.Terminator, d.Component, d.Repetition)
	d.Terminator = free(d.Terminator, d.Element, d.Component, d.Repetition)
	d.Component = free(d.Component, d.Element, d.Terminator, d.Repetition)
	if d.Repetition == 0 && version(ic) >= "00402" {
		d.Repetition = DefaultDelimiters.Repetition
	}
	if d.Repetition != 0 {
		d.Repetition = free(d.Repetition, d.Element, d.Terminator, d.Component)
	}
	return d
}

// lastDigits returns the last n digits of s, a number that may have outgrown its element.
func lastDigits(s string, n int) string { return s[max(0, len(s)-n):] }

// ta1 writes TA1: ISA13, ISA09 and ISA10 of ic, the result (I17) and its reason (I18). An invalid date or time is
// replaced by that of the acknowledgement.
func (w *Writer) ta1(ic *edi.Interchange, a edi.Acknowledgement) {
	reference, day, minute := unknownInterchange, a.Prepared.Format("060102"), a.Prepared.Format("1504")
	if edi.Digits(ic.ControlReference) {
		reference = ic.ControlReference
	}
	if len(ic.Date) == 8 {
		day = ic.Date[2:]
	}
	if len(ic.Time) >= 4 && clock(ic.Time[:4]) {
		minute = ic.Time[:4]
	}
	action, note := "A", "000"
	if a.Action == edi.ActionRejected && len(a.Errors) > 0 {
		action, note = "R", interchangeNote(a.Errors[0])
	} else {
		for _, e := range ic.Errors {
			if len(e.Standard) == 3 && e.Severity == edi.SeverityWarning {
				action, note = "E", e.Standard
				break
			}
		}
	}
	w.Segment("TA1", E(reference), E(day), E(minute), E(action), E(note))
}

// interchangeNote returns the TA1 note code (I18) for an error that rejects an interchange. Errors raised by the
// gateway rather than the parser are mapped by their Code.
func interchangeNote(e *edi.Error) string {
	switch {
	case e.Code == "duplicate-reference":
		return "025"
	case e.Code == "recipient-unknown":
		return "009"
	case len(e.Standard) == 3 && edi.Digits(e.Standard):
		return e.Standard
	}
	return "024" // invalid interchange content
}

// batch is one FA group of an acknowledgement. It answers the groups that share an application
// sender, an application receiver and an acknowledgement version (997, note 1/010).
type batch struct {
	form, version, convention string
	groups                    []int
}

// batches sorts groups into FA groups, in order of first appearance.
func batches(ic *edi.Interchange, groups []int, form string) (list []batch) {
	at := make(map[[3]string]int)
	for _, g := range groups {
		b := answerOf(ic.Groups[g].Version, form)
		key := [3]string{ic.Groups[g].Sender.ID, ic.Groups[g].Recipient.ID, b.version}
		n, known := at[key]
		if !known {
			n = len(list)
			at[key] = n
			list = append(list, b)
		}
		list[n].groups = append(list[n].groups, g)
	}
	return list
}

// groupNumbers returns n distinct values for GS06. The first is the interchange control number.
// The next nine put another digit before its last eight, so that a reply can be traced to the
// interchange. Any further numbers count on from there.
func groupNumbers(reference string, n int) []string {
	const block = 100_000_000
	own := number(lastDigits(reference, 9))
	list := []string{strconv.Itoa(own)}
	for i := 0; len(list) < n; i++ {
		if next := (1+i%9)*block + (own+i/9)%block; next != own {
			list = append(list, strconv.Itoa(next))
		}
	}
	return list
}

// answerOf selects the acknowledgement for a group of version gs08: a 997 of the same version, or a 999. If form is
// empty, a 999 is used when GS08 names an implementation guide, as in 005010X222A1.
func answerOf(gs08, form string) batch {
	guide := len(gs08) > 7 && gs08[:6] >= "005010" && gs08[6] == 'X' && edi.Digits(gs08[7:8])
	if form == "999" || form == "" && guide {
		convention := "005010X231A1"
		if gs08 >= "006020" && len(gs08) >= 6 && edi.Digits(gs08[:6]) {
			convention = "006020X290"
		}
		return batch{form: "999", version: convention, convention: convention}
	}
	if len(gs08) >= 6 && edi.Digits(gs08[:6]) {
		return batch{form: "997", version: gs08[:6]}
	}
	return batch{form: "997", version: "004010"}
}

// batch writes one FA group with the control number given.
func (w *Writer) batch(ic *edi.Interchange, a edi.Acknowledgement, b batch, number string, first []int, answers map[int]*edi.MessageAnswer) {
	g := &ic.Groups[b.groups[0]]
	w.Group("FA", w.applicationCode(g.Recipient, ic.Recipient), w.applicationCode(g.Sender, ic.Sender), number, b.version)
	for i, g := range b.groups {
		w.Message(b.form, fmt.Sprintf("%04d", i+1), b.convention)
		w.functional(ic, a, b, g, first[g], answers)
		w.EndMessage()
	}
	w.EndGroup()
}

// firstOf returns the index of each group's first transaction set. The sets of a group are contiguous.
func firstOf(ic *edi.Interchange) []int {
	first := make([]int, len(ic.Groups))
	for i := len(ic.Messages) - 1; i >= 0; i-- {
		if g := ic.Messages[i].Group; g >= 0 {
			first[g] = i
		}
	}
	return first
}

// functional writes AK1 to AK9 for group g, whose first transaction set has index first.
func (w *Writer) functional(ic *edi.Interchange, a edi.Acknowledgement, b batch, g, first int, answers map[int]*edi.MessageAnswer) {
	group := &ic.Groups[g]
	w.Segment("AK1", w.groupIdentity(ic, group, first, b)...)
	groupRefused := edi.Worst(group.Errors) >= edi.SeverityError
	accepted := 0
	for i := first; i < first+group.Messages; i++ {
		m := answers[i]
		refused := groupRefused || a.Action == edi.ActionRejected && m == nil || m != nil && m.Action == edi.ActionRejected
		if !refused {
			accepted++
		}
		// AK9 suffices for the sets of a large group that are rejected only with their interchange.
		named := refused && (m != nil || len(a.Errors) == 0) || group.Messages <= maxAnswers
		if named && !acknowledges(&ic.Messages[i]) {
			w.answer(ic, b, i, m, refused)
		}
	}
	action := "A"
	switch {
	case groupRefused || accepted == 0:
		action = "R"
	case accepted < group.Messages:
		action = "P"
	}
	included := group.Included
	if included < 0 || included > maxIncluded {
		included = group.Messages
	}
	ak9 := []Element{E(action), E(strconv.Itoa(included)), E(strconv.Itoa(group.Messages)), E(strconv.Itoa(accepted))}
	w.Segment("AK9", append(ak9, codes(group.Errors, b.version)...)...)
}

// maxIncluded is the largest valid count in AK902 and GE01 (N0 1/6).
const maxIncluded = 999_999

// codes returns the distinct group error codes (716) in list, up to the number that AK9 can hold.
func codes(list []*edi.Error, version string) (out []Element) {
	for _, e := range list {
		if e.Severity >= edi.SeverityError && e.Standard != "" {
			out = withCode(out, said(groupCode, e.Standard, version))
		}
	}
	return out
}

// maxCodes is how many codes AK5 and AK9 hold.
const maxCodes = 5

// withCode appends code to list, unless the code is empty or already present, or the list is full.
func withCode(list []Element, code string) []Element {
	if code == "" {
		return list
	}
	for _, e := range list {
		if e[0][0] == code {
			return list
		}
	}
	if len(list) < maxCodes {
		list = append(list, E(code))
	}
	return list
}
