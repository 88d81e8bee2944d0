package mapping

import (
	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/doc/roles"
)

// The codes of UNTDID 1001 and 1225 under which a document is stored if the partner's settings give its own code a role.
var (
	typeOfRole = map[string]string{"invoice": "380", "credit_note": "381", "debit_note": "383", "corrected_invoice": "384",
		"self_billed": "389", "pro_forma": "325"}
	functionOfRole = map[string]string{"original": "9", "replacement": "5", "cancellation": "1", "copy": "7", "provisional": "46"}
)

// ApplyTypeRole replaces the type of an invoice if documents.roles.types lists the code that was sent.
func (m *State) ApplyTypeRole(sent string) {
	code := typeOfRole[m.Role(roles.Types, sent)]
	if code == "" || !msgtype.ClassOf(m.Doc.Class).Payable {
		return
	}
	m.Doc.TypeCode = code
	m.Doc.Detail.Invoice.RawType = sent
}

// ApplyFunctionRole replaces the function of a mapped document if documents.roles.functions lists the code that was
// sent, and reports whether it does.
func (m *State) ApplyFunctionRole(sent string) bool {
	code := functionOfRole[m.Role(roles.Functions, sent)]
	if code == "" || m.Doc.Class == msgtype.Generic {
		return false
	}
	m.Doc.Function = code
	return true
}
