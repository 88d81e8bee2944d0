package mapping

import (
	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/doc/roles"
)

// Handler maps one message type to a Document.
type Handler struct {
	Type  string // 0065 of UNH, ST01: INVOIC, 810
	Class string
	OptIn bool // a gateway uses the handler only for partners that have chosen its class

	// Map maps message i of ic to a document. The last argument holds the partner's settings; nil means the defaults.
	// If a finding has severity error, the message is rejected and the document is nil. Map does not retain the body
	// and does not panic on any input.
	Map func(ic *edi.Interchange, i int, b *edi.Body, by *Reading) (*model.Document, []*edi.Error)
}

// Reading holds a partner's mapping settings. The zero value means the defaults.
type Reading struct {
	Roles  *roles.Set        // the roles of qualifiers; nil selects a profile from the message
	Checks map[string]string // the action for each finding code; see package checks

	// CheckOnly says that the caller needs the findings and the header, but will not store the document. The findings
	// are the same as otherwise. The document may lack its Segments, and its content digests are meaningless.
	CheckOnly bool

	// KeepRejected returns a document even if there are errors, so that the caller can learn its number. The document
	// is incomplete, and must not be stored.
	KeepRejected bool
}

// Reader maps one message to a document. See [Handler.Map] for the arguments and results.
type Reader = func(ic *edi.Interchange, i int, b *edi.Body, by *Reading) (*model.Document, []*edi.Error)
