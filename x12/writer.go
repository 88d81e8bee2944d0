package x12

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/edigw/edigw/edi"
)

// Element is a data element to be written: a list of occurrences, each a list of components.
type Element [][]string

// E returns a simple or composite element that occurs once.
func E(components ...string) Element { return Element{components} }

// Writer writes an interchange. It pads ISA, omits trailing empty elements and components, and computes the trailer
// counts. X12 has no release character, so a delimiter in a value becomes a space. Errors are reported by Close.
// Create a Writer with NewWriter.
type Writer struct {
	envelope Envelope
	special  [utf8.RuneSelf]bool
	out      []byte
	err      error // the first error

	set      string // ST02 of the open transaction set
	segments int    // in the open transaction set, including ST
	group    string // GS06 of the open group
	sets     int    // in the open group
	groups   int
}

// Envelope holds the values of ISA and GS.
type Envelope struct {
	Version           string // ISA12, 00401 if empty
	Sender, Recipient edi.Party
	Prepared          time.Time // written to ISA09, ISA10, GS04 and GS05 without time zone conversion
	Reference         string    // ISA13, up to nine digits
	AckRequested      bool      // ISA14
	Test              bool      // ISA15

	LineEnd    string         // written after each segment terminator; the standard does not use line ends
	Delimiters edi.Delimiters // zero selects DefaultDelimiters; the repetition separator requires version 00402 or later
}

// DefaultDelimiters are used when an Envelope specifies none.
var DefaultDelimiters = edi.Delimiters{Element: '*', Component: ':', Repetition: '^', Terminator: '~', Explicit: true}

// NewWriter starts an interchange and writes ISA. It fails if a value does not fit its fixed-width element.
func NewWriter(e Envelope) (*Writer, error) {
	if e.Version == "" {
		e.Version = "00401"
	}
	if e.Delimiters == (edi.Delimiters{}) {
		e.Delimiters = DefaultDelimiters
	}
	if e.Version < "00402" {
		e.Delimiters.Repetition = 0
	}
	if !edi.Digits(e.Reference) || len(e.Reference) > 9 {
		return nil, fmt.Errorf("invalid control number %q (ISA13): expected one to nine digits", e.Reference)
	}
	w := &Writer{envelope: e}
	d := e.Delimiters
	for _, b := range [...]byte{d.Component, d.Element, d.Repetition, d.Terminator} {
		if b != 0 && b < utf8.RuneSelf {
			w.special[b] = true
		}
	}
	return w, w.isa()
}

func (w *Writer) isa() error {
	e, d := w.envelope, w.envelope.Delimiters
	standards := "U"
	if d.Repetition != 0 {
		standards = string(rune(d.Repetition))
	}
	for i, v := range []string{"ISA", "00", "", "00", "", e.Sender.Qualifier, e.Sender.ID, e.Recipient.Qualifier, e.Recipient.ID,
		e.Prepared.Format("060102"), e.Prepared.Format("1504"), standards, e.Version, fmt.Sprintf("%09s", e.Reference), flag(e.AckRequested), usage(e.Test)} {
		pad := isaWidths[i] - utf8.RuneCountInString(v)
		if pad < 0 {
			return fmt.Errorf("%q is too long for ISA%02d, which is limited to %d characters", v, i, isaWidths[i])
		}
		pad = max(0, isaWidths[i]-len(v)) // pad in bytes, because readers locate the separators by byte offset
		if i == 11 {
			w.out = append(w.out, v...)
		} else {
			w.value(v)
		}
		w.out = append(append(w.out, strings.Repeat(" ", pad)...), d.Element)
	}
	w.out = append(append(w.out, d.Component, d.Terminator), w.envelope.LineEnd...)
	return nil
}

func flag(b bool) string {
	if b {
		return "1"
	}
	return "0"
}

func usage(test bool) string {
	if test {
		return "T"
	}
	return "P"
}

// Bytes returns the text written so far.
func (w *Writer) Bytes() []byte { return w.out }

// Segment writes one segment. Repeating an element is an error unless the interchange has a repetition separator
// (00402 and later).
func (w *Writer) Segment(tag string, elements ...Element) {
	d := w.envelope.Delimiters
	w.out = append(w.out, tag...)
	pending := 0
	for _, e := range elements {
		pending++
		for len(e) > 0 && len(trimComponents(e[len(e)-1])) == 0 {
			e = e[:len(e)-1]
		}
		if len(e) == 0 {
			continue
		}
		for ; pending > 0; pending-- {
			w.out = append(w.out, d.Element)
		}
		for i, components := range e {
			if i > 0 && d.Repetition != 0 {
				w.out = append(w.out, d.Repetition)
			} else if i > 0 {
				if w.err == nil {
					w.err = fmt.Errorf("%s: an element occurs %d times, but the interchange (control version %s) has no repetition separator", tag, len(e), w.envelope.Version)
				}
				break
			}
			for k, v := range trimComponents(components) {
				if k > 0 {
					w.out = append(w.out, d.Component)
				}
				w.value(v)
			}
		}
	}
	w.out = append(append(w.out, d.Terminator), w.envelope.LineEnd...)
	w.segments++
}

func trimComponents(c []string) []string {
	for len(c) > 0 && c[len(c)-1] == "" {
		c = c[:len(c)-1]
	}
	return c
}

// value appends v, replacing delimiters and control characters with spaces.
func (w *Writer) value(v string) {
	for _, r := range v {
		if r < utf8.RuneSelf && w.special[r] || unicode.IsControl(r) {
			r = ' '
		}
		w.out = utf8.AppendRune(w.out, r)
	}
}

// Group starts a functional group. The arguments are GS01, GS02, GS03, GS06 and GS08.
func (w *Writer) Group(functionalID, sender, recipient, reference, version string) {
	e := w.envelope
	date := "20060102"
	if version < "004" { // GS04 is YYMMDD before 004010
		date = "060102"
	}
	w.Segment("GS", E(functionalID), E(sender), E(recipient), E(e.Prepared.Format(date)), E(e.Prepared.Format("1504")), E(reference), E("X"), E(version))
	w.group, w.sets = reference, 0
	w.groups++
}

// EndGroup writes GE.
func (w *Writer) EndGroup() { w.Segment("GE", E(strconv.Itoa(w.sets)), E(w.group)) }

// Message starts a transaction set. The arguments are ST01, ST02 and the optional ST03.
func (w *Writer) Message(kind, reference, convention string) {
	w.set, w.segments = reference, 0
	w.sets++
	w.Segment("ST", E(kind), E(reference), E(convention))
}

// EndMessage writes SE.
func (w *Writer) EndMessage() { w.Segment("SE", E(strconv.Itoa(w.segments+1)), E(w.set)) }

// Close writes IEA and returns the interchange, together with the first error that occurred.
func (w *Writer) Close() ([]byte, error) {
	w.Segment("IEA", E(strconv.Itoa(w.groups)), E(fmt.Sprintf("%09s", w.envelope.Reference)))
	return w.out, w.err
}

// errNoReference reports a missing or non-numeric control number for the acknowledgement's own interchange.
var errNoReference = errors.New("an acknowledgement requires its own control number")
