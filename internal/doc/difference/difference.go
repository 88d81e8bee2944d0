// Package difference identifies the ways in which many held documents can differ from their originals for one cause. Alerts
// with the same difference are one row of the work queue, and one decision covers them.
package difference

import (
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/edigw/edigw/compare"
	"github.com/edigw/edigw/internal/doc/msgtype"
)

// Difference is the whole difference of some documents from their originals. The zero value means that it is not known
// to be shared, so the alert needs a review of its own.
type Difference struct {
	Words     string `json:"words,omitempty"`   // names what differs, as in "FTX+REG added", without its values
	Digest    string `json:"digest"`            // of the values
	Partner   string `json:"partner,omitempty"` // of the originals, if that is another partner
	Number    string `json:"number,omitempty"`  // that the documents of several suppliers share
	Class     string `json:"class,omitempty"`   // empty if the documents have several
	Documents int    `json:"documents"`
}

// Key is equal for equal differences, however many documents have them.
func (d Difference) Key() string {
	return fmt.Sprintf("%q", []string{d.Words, d.Digest, d.Partner, d.Class})
}

// Known reports whether d is not the zero value.
func (d Difference) Known() bool { return d.Digest != "" }

// In returns the difference that is stored in the detail of an alert.
func In(detail json.RawMessage) Difference {
	var stored struct{ Difference Difference }
	if json.Unmarshal(detail, &stored) != nil {
		return Difference{}
	}
	return stored.Difference
}

// AddTo returns the detail of an alert with the difference, if that is known.
func (d Difference) AddTo(detail json.RawMessage) json.RawMessage {
	var fields map[string]json.RawMessage
	if !d.Known() || json.Unmarshal(detail, &fields) != nil {
		return detail
	}
	fields["difference"], _ = json.Marshal(d) // strings, numbers and valid JSON always marshal
	detail, _ = json.Marshal(fields)
	return detail
}

// OfDuplicate returns the difference of a document from one that another partner has sent, given the facts that differ.
func OfDuplicate(partner, class string, changes []compare.Change) Difference {
	var facets, values []string
	for _, c := range changes {
		facets = append(facets, string(c.Facet))
		value, _ := json.Marshal(c) // strings and numbers always marshal
		values = append(values, string(value))
	}
	slices.Sort(facets)
	return Difference{Words: strings.Join(slices.Compact(facets), ", "), Digest: digest(values), Partner: partner, Class: class, Documents: 1}
}

// OfSharedNumber returns the difference of a document from an equal one that may be another supplier's.
func OfSharedNumber(class, number string) Difference {
	return Difference{Words: string(compare.Party), Digest: digest([]string{number}), Number: compare.Clean(number), Class: class, Documents: 1}
}

// OfSegments returns a difference that consists only of added and removed descriptive segments, and is listed in full.
// For any other, it returns the zero value.
func OfSegments(r *compare.Result) Difference {
	names := segmentsIn(r.Headline)
	if names == "" || r.Counts.ChangesLeftOut > 0 {
		return Difference{}
	}
	var values []string
	for _, m := range r.Messages {
		for _, c := range m.Changes {
			if c.Facet == compare.Control || c.Facet == compare.Count {
				continue
			}
			segments := c.Content // only a group has it
			if c.Segments == 1 {
				segments = []compare.SegmentText{*cmp.Or(c.AfterSegment, c.BeforeSegment, &compare.SegmentText{})}
			}
			if c.Segments == 0 || len(segments) != c.Segments {
				return Difference{}
			}
			value := string(c.Kind)
			for _, s := range segments {
				if s.Text == "" || strings.HasSuffix(s.Text, "…") { // it has been cut
					return Difference{}
				}
				value += "\n" + s.Text
			}
			values = append(values, value)
		}
	}
	if values == nil {
		return Difference{}
	}
	return Difference{Words: names, Digest: digest(values), Class: classOf(r.Messages), Documents: len(r.Messages)}
}

func digest(values []string) string {
	slices.Sort(values)
	sum := sha256.Sum256(fmt.Appendf(nil, "%q", slices.Compact(values)))
	return fmt.Sprintf("%x", sum[:16])
}

func classOf(messages []compare.MessageResult) string {
	class := msgtype.ClassOfType(messages[0].Type)
	if class == nil || slices.ContainsFunc(messages, func(m compare.MessageResult) bool { return m.Type != messages[0].Type }) {
		return ""
	}
	return class.Name
}

// segmentsHeadline is how package compare words a difference that consists only of added and removed segments.
var segmentsHeadline = regexp.MustCompile(`^((?:[A-Z][\w.:+*-]* (?:added|removed)(?:, )?)+)(?: in \d+ of \d+ messages)?$`)

// descriptiveSegment matches the notes, addresses, item descriptions and registration numbers of EDIFACT, X12 and UBL. It omits
// dates, terms and references to other documents, because they decide when and for what an invoice is paid.
var descriptiveSegment = regexp.MustCompile(`^((FTX|NAD|CTA|COM|LOC|IMD|PIA)(\+\w+)?|RFF\+(VA|FC|XA|GN)|` +
	`(NTE|MSG|PID|PER|N[1-4])(\*\w+)?|REF\*(TJ|TX|VX)|Note)$`)

// paymentNotes are the notes about terms and means of payment (UNTDID 4451, X12 363).
var paymentNotes = []string{"FTX+AAB", "FTX+PAI", "FTX+PMD", "FTX+PMT", "NTE*PMT"}

// segmentsIn returns the descriptive segments that a comparison's headline names, as in "FTX+REG added", if nothing else differs.
func segmentsIn(headline string) string {
	m := segmentsHeadline.FindStringSubmatch(headline)
	if m == nil {
		return ""
	}
	for change := range strings.SplitSeq(m[1], ", ") {
		if name, _, _ := strings.Cut(change, " "); !descriptiveSegment.MatchString(name) || slices.Contains(paymentNotes, name) {
			return ""
		}
	}
	return m[1]
}
