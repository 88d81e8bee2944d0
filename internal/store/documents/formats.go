package documents

import (
	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/format/draft"
	"github.com/edigw/edigw/internal/format/mapping"
	"github.com/edigw/edigw/internal/format/readers"
	"github.com/edigw/edigw/internal/format/segments"
)

// Judge applies a partner's policy, which maps finding codes to actions, to the findings of a document. It returns the
// document and the findings to report. If a finding causes the document to be rejected, the returned document is nil.
// An empty policy changes nothing.
func Judge(policy map[string]string, syntax string, d *Document, errs []*edi.Error) (*Document, []*edi.Error) {
	return mapping.Judge(policy, syntax, d, errs)
}

// Refuse returns a copy of a finding with its severity raised to error, and with the error code that a CONTRL or 997
// reports for it.
func Refuse(syntax string, e *edi.Error) *edi.Error { return mapping.Refuse(syntax, e) }

// Generic maps a message that has no handler to a document. The document holds the message's segments, each as an
// array of its tag and elements, and the number, date and orders where the standard fixes their place. Generic rejects
// a message only if the text is not valid in the declared character set.
func Generic(ic *edi.Interchange, i int, b *edi.Body) (*Document, []*edi.Error) {
	return segments.Generic(ic, i, b)
}

// CheckGeneric is like Generic with the effect of Reading.CheckOnly.
func CheckGeneric(ic *edi.Interchange, i int, b *edi.Body) (*Document, []*edi.Error) {
	return segments.CheckGeneric(ic, i, b)
}

// Handler maps one message type to a Document.
type Handler = mapping.Handler

// Reading holds a partner's mapping settings. The zero value means the defaults.
type Reading = mapping.Reading

// Handlers lists the mapped message types. Generic handles any other types that a partner is allowed to send.
func Handlers() []Handler { return readers.Handlers() }

// Map maps message i of ic with the handler for its type, whether or not a partner has opted in, or else with Generic.
// See Handler.Map for the arguments and results.
func Map(ic *edi.Interchange, i int, b *edi.Body, by *Reading) (*Document, []*edi.Error) {
	return readers.Map(ic, i, b, by)
}

// Compose arranges d as an EANCOM message of release 96A or 01B, or as an X12 transaction set of release 004010 or
// 005010. It returns nil if the class of d cannot be written in that format.
//
// Compose is one step of sending a document, and its result is not yet fit to send: it skips values that have no place
// in the message, and does not check lengths. The caller finds both by validating the message and reading it back.
func Compose(d *Document, format Format, release string) *draft.Message {
	return segments.Compose(d, format, release)
}
