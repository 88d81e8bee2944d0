package chain

import (
	"slices"
	"strings"

	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/doc/model"
)

// orderChange is the class of mapped order changes. Their summaries have the class of an order; see Document.Change.
const orderChange = msgtype.OrderChange

// Classes lists the document classes of a chain, in the order in which they are shown.
var Classes = []string{msgtype.Order, orderChange, msgtype.OrderResponse, msgtype.Despatch, msgtype.Invoice}

// Includes reports whether a document of the given class and type can belong to a chain. An order change does even if
// it is not mapped, because the invoices of its order can then no longer be trusted to match.
func Includes(class, typeCode string) bool {
	messageType, _, _ := strings.Cut(typeCode, " ")
	return slices.Contains(Classes, class) ||
		class == msgtype.Generic && slices.Contains([]string{"ORDCHG", "860", "876"}, messageType)
}

func (d *Document) is(t msgtype.Trait) bool { return msgtype.MeaningOf(d.TypeCode).Is(t) }

func (d *Document) isBlanketOrder() bool { return d.TypeCode == "221" } // UNTDID 1001

func (d *Document) isPrepayment() bool {
	return d.is(msgtype.Prepayment) && msgtype.EffectOf(d.TypeCode) == msgtype.Debit
}

// isDebitNote reports whether d is a debit note for goods, which may bill a price difference.
func (d *Document) isDebitNote() bool { return d.is(msgtype.DebitNote) && !d.is(msgtype.Financial) }

func (d *Document) isFinancialAdjustment() bool { return d.is(msgtype.Financial) }

// corrects reports whether d replaces or cancels the invoices that it cites.
func (d *Document) corrects() bool {
	r := d.revision()
	return d.Effect != msgtype.Credit &&
		(r == model.RevisionReplace || r == model.RevisionCancel || d.is(msgtype.Corrective))
}
