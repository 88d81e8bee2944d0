package api

import (
	"strings"

	"github.com/google/uuid"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/api/locale"
	"github.com/edigw/edigw/internal/doc/model"
)

// ChangeTable groups many held documents by the fields in which they differ from their originals, with the exceptions first.
type ChangeTable struct {
	Groups      []ChangeGroup
	Differences []model.Money // by how much the documents ask for more than their originals

	Withheld   bool // the user may not see the values
	Uncompared bool // some changes are not listed
	Omitted    int  // the drifts of a row beyond the limit
}

// ChangeGroup lists the documents in which one field has changed.
type ChangeGroup struct {
	Label, Segment string
	Documents      int
	Exception      bool // few of the table's documents have the change
	Rows           []ChangeRow
}

// ChangeRow lists the documents in which a field has changed in the same way.
type ChangeRow struct {
	Values      []ChangedValue `amounts:"keep"` // empty if they are withheld
	Omitted     int            // further values
	Documents   []ChangedDocument
	Differences []model.Money // of these documents as a whole; empty unless this change accounts for them
}

// ChangedValue is the content of a field in the original and in the held document.
type ChangedValue struct{ Place, Before, After string }

// ChangedDocument names a document in a ChangeTable.
type ChangedDocument struct {
	Number string
	Credit bool // it reduces the debt, although its values may be positive; false if amounts are withheld
	Alert  uuid.UUID
	Index  *int // set if it can be decided apart from the other documents of its alert
}

// DescribeDeclined says who declined a proposal, and why.
func DescribeDeclined(d *dedup.Declined) string {
	text := locale.Say("drift.declined", d.By, locale.Word("drift.decision", d.Decision))
	if d.Note == "" {
		return text
	}
	return locale.Say("drift.value", text, d.Note)
}

// HeadlineOfCredit rewords the headline of a drift whose documents are all credit notes. A stored headline begins with their
// class, which is invoice.
func HeadlineOfCredit(headline string) string {
	if class, rest, _ := strings.Cut(headline, " "); strings.EqualFold(class, model.ClassInvoice) {
		return locale.Say("changes.credit_note", rest)
	}
	return headline
}

// PartialNumbers names the documents of a partial decision.
func PartialNumbers(d dedup.PartialDecision) string {
	numbers := strings.Join(d.Numbers, ", ")
	if d.Omitted {
		return locale.Say("drift.names.more", numbers)
	}
	return numbers
}
