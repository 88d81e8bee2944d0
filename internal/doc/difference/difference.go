// Package difference identifies the ways in which many held documents can differ from their originals for one cause. Alerts
// in which the same fields differ are one row of the work queue, and one decision covers them.
package difference

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/doc/compare"
)

// Difference is the whole difference of some documents from their originals. Without a Digest, it is not known to be
// shared, so the alert needs a review of its own.
type Difference struct {
	Words     string `json:"words,omitempty"`   // names what differs, as in "FTX+REG added", without its values
	Digest    string `json:"digest"`            // of the values
	Partner   string `json:"partner,omitempty"` // of the originals, if that is another partner
	Number    string `json:"number,omitempty"`  // that the documents of several suppliers share
	Class     string `json:"class,omitempty"`   // empty if their type is not mapped
	Documents int    `json:"documents"`
	Credits   int    `json:"credits,omitempty"` // how many of them are credit notes

	// Fields is set if the documents were compared by segment, except by release 0.8. More says that it omits some changes.
	Fields []Field `json:"fields,omitempty"`
	More   bool    `json:"more,omitempty"`
	// Shape is a digest of the changed fields, without their values and lines. Releases before 0.10 stored none.
	Shape string `json:"shape,omitempty"`
	// Shares says which of several documents have which change, with the exceptions first.
	Shares []Share `json:"shares,omitempty"`

	changes []change // of one document, with all values
}

// Key is equal for the differences that are one row, however many documents have them.
func (d Difference) Key() string { return fmt.Sprintf("%q", d.keyParts()) }

func (d Difference) keyParts() []string {
	if d.Shape != "" {
		return []string{d.Shape, d.Class}
	}
	return []string{d.Words, d.Digest, d.Partner, d.Class}
}

// Known reports whether the same fields differ in all documents, and nothing else does.
func (d Difference) Known() bool { return d.Digest != "" }

// Compared reports whether d is the difference of one document that was compared by segment.
func (d Difference) Compared() bool { return d.changes != nil }

// KeepsPaymentDetails reports whether d lists every change of one document, and none concerns its account or payee.
func (d Difference) KeepsPaymentDetails() bool {
	return d.Compared() && d.Known() && !slices.ContainsFunc(d.changes, func(c change) bool {
		return slices.Contains([]compare.Facet{compare.Account, compare.Payee, WholeDocument, Unlisted}, c.field.Facet)
	})
}

// Unshared returns d for an alert that needs a review of its own.
func (d Difference) Unshared() Difference {
	return Difference{Class: d.Class, Documents: d.Documents, Credits: d.Credits, Shares: d.Shares}
}

// Merge returns the difference of the documents of d and other, which must have the same Key. It has only the values
// and lines that they have in common.
func (d Difference) Merge(other Difference) Difference {
	merged := d
	merged.Documents += other.Documents
	merged.Credits += other.Credits
	merged.Shares, merged.changes = nil, nil
	if d.Digest == other.Digest {
		return merged
	}
	merged.Digest = digest([]string{d.Digest, other.Digest})
	merged.More = d.More || other.More
	merged.Fields = nil
	all := slices.Concat(d.Fields, other.Fields)
	caused := slices.ContainsFunc(all, Field.changesTotals)
	for _, f := range all {
		if !slices.Contains(d.Fields, f) || !slices.Contains(other.Fields, f) {
			for _, g := range all {
				if g.withoutValues() == f.withoutValues() {
					f = f.commonWith(g)
				}
			}
		}
		if !caused || !f.isTotal() {
			merged.add(f)
		}
	}
	return merged
}

// Causes returns the fields without their lines and values, and without the totals that follow from others.
func (d Difference) Causes() (fields []Field) {
	caused := slices.ContainsFunc(d.Fields, Field.changesTotals)
	for _, f := range d.Fields {
		if !caused || !f.isTotal() {
			fields = append(fields, f.withoutValues())
		}
	}
	return fields
}

// Decode returns the difference that AddTo has stored, given that element of the alert's detail.
func Decode(stored json.RawMessage) (d Difference) {
	if json.Unmarshal(stored, &d) != nil {
		return Difference{}
	}
	return d
}

// AddTo returns the detail of an alert with the difference, unless that says nothing.
func (d Difference) AddTo(detail json.RawMessage) json.RawMessage {
	var fields map[string]json.RawMessage
	if !d.Known() && d.Shares == nil || json.Unmarshal(detail, &fields) != nil {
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

// WithType returns the difference of one document, given that document's type code (UNTDID 1001).
func (d Difference) WithType(typeCode string) Difference {
	if d.Class == msgtype.Invoice && msgtype.EffectOf(typeCode) == msgtype.Credit {
		d.Credits = 1
	}
	return d
}

func digest(values []string) string {
	slices.Sort(values)
	sum := sha256.Sum256(fmt.Appendf(nil, "%q", slices.Compact(values)))
	return fmt.Sprintf("%x", sum[:16])
}
