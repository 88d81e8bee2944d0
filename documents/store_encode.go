package documents

import (
	"slices"

	"github.com/edigw/edigw/columns"
)

// Encoded holds the lines and detail of a document in the form that Queue sends to the database.
type Encoded struct {
	lines    lineColumns
	detail   columns.Column
	findings []Finding // those in detail
}

// Encode does most of Queue's work for d in advance, so that it need not be done in an open transaction. Pass the
// result in Row.Encoded. d must have its ID, and only its findings may change afterwards. Queue reports any error.
func Encode(d *Document) *Encoded {
	e := &Encoded{findings: slices.Clone(d.Detail.Findings)}
	e.detail.Marshal(&d.Detail)
	for at := range d.Lines {
		e.lines.add(d.ID, at+1, &d.Lines[at])
	}
	return e
}

// addDetail adds the detail of r to c. It encodes the detail again if the findings have changed since Encode.
func addDetail(c *columns.Column, r *Row) {
	if r.Encoded != nil && slices.Equal(r.Encoded.findings, r.Document.Detail.Findings) {
		c.Append(&r.Encoded.detail)
	} else {
		c.Marshal(&r.Document.Detail)
	}
}
