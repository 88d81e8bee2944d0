// Package docwrite turns a JSON document into an EDIFACT, X12 or UBL message, or explains why it cannot.
//
// No value is dropped or truncated, and that does not depend on the writers being complete. Write validates each
// message against its directory, reads it back with the mappers that the gateway uses for received messages, and
// compares the result with the input. Every difference is reported as a problem with a JSON field.
package docwrite

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/doc/guideset"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/format/docwrite/ubl"
	"github.com/edigw/edigw/internal/format/draft"
	"github.com/edigw/edigw/internal/format/guide"
	"github.com/edigw/edigw/internal/format/segments"
)

// format is a value of a partner's send.format setting.
type format struct {
	name, title string
	standard    model.Format
	release     string
}

var formats = []format{
	{"eancom-d96a", "EANCOM D.96A", model.FormatEDIFACT, "96A"},
	{"eancom-d01b", "EANCOM D.01B", model.FormatEDIFACT, "01B"},
	{"x12-004010", "X12 004010", model.FormatX12, "004010"},
	{"x12-005010", "X12 005010", model.FormatX12, "005010"},
	{"peppol-ubl", "Peppol BIS Billing", model.FormatUBL, ""},
}

// Formats returns the names of the formats.
func Formats() (names []string) {
	for _, f := range formats {
		names = append(names, f.name)
	}
	return names
}

// Target describes what the partner receives.
type Target struct {
	Format string // one of Formats

	// Charset is the EDIFACT syntax identifier (0001) of the envelope that the message will be put in. The text must
	// fit it, although the message itself is UTF-8. Empty means any character.
	Charset string

	// Addresses is the text that an X12 envelope will add. The delimiters are chosen not to occur in it.
	Addresses string

	// Guides are the partner's guides. Write applies their version, qualifiers and values, but leaves checking their
	// requirements to the caller, which does that for every message to send. See Message.Fields.
	Guides *guideset.Set
}

// Message is a written document.
type Message struct {
	// Content is UTF-8: UNH to UNT with the default delimiters, ST to SE with delimiters that do not occur in the text,
	// or a complete XML document.
	Content []byte

	// For the envelope of an X12 message: GS08 and the delimiters.
	Version    string
	Delimiters edi.Delimiters

	// Document is Content as the partner will read it. Its Test field is that of the input, for the envelope to state.
	Document *model.Document

	job      *job
	composed *draft.Message // nil for XML
}

// Problem is a reason why a document cannot be written.
type Problem struct {
	Field string     // such as lines[2].price, with indexes from 0; empty for the document as a whole
	Code  draft.Code // the kind of problem
	Text  string     // the cause and the remedy
}

func (p Problem) String() string {
	if p.Field == "" {
		return p.Text
	}
	return p.Field + ": " + p.Text
}

// Error lists the problems of a document, at most one for each field and at most MaxProblems in all.
type Error struct{ Problems []Problem }

// MaxProblems limits the length of an Error.
const MaxProblems = 100

func (e *Error) Error() string {
	texts := make([]string, len(e.Problems))
	for i, p := range e.Problems {
		texts[i] = p.String()
	}
	return strings.Join(texts, "\n")
}

// Write converts a JSON document, either written by hand or as the API returns it. If the document is at fault, the
// error is an *Error.
func Write(input []byte, to Target) (*Message, error) {
	at := slices.IndexFunc(formats, func(f format) bool { return f.name == to.Format })
	if at < 0 {
		return nil, fmt.Errorf("unknown format %q: expected one of %s", to.Format, strings.Join(Formats(), ", "))
	}
	stored, problems := decode(input)
	if len(problems) > 0 {
		return nil, &Error{problems}
	}
	j := &job{format: formats[at], charset: to.Charset, addresses: to.Addresses, doc: &stored.Document}
	j.selectGuide(to)
	j.checkServerFields(stored)
	j.prepare()
	if j.validate(); len(j.problems) > 0 {
		return nil, j.failure()
	}
	write := j.writeSegments
	if j.standard == model.FormatUBL {
		write = j.writeXML
	}
	m, err := write()
	if err != nil {
		return nil, fmt.Errorf("write document %s as %s: %w", j.doc.Number, j.title, err)
	}
	if len(j.problems) > 0 {
		return nil, j.failure()
	}
	m.Document.Test, m.job = j.doc.Test, j
	return m, nil
}

// job is the conversion of one document.
type job struct {
	format
	charset, addresses string // see Target
	doc                *model.Document
	aliases            map[any]any // from the fields that prepare added to the fields of the input
	problems           []draft.Problem

	guide     *guide.Guide // nil if the partner has none for the message type
	style     segments.Style
	version   string        // GS08
	completed bool          // the guide's values have been written
	hashTotal *model.Number // CTT02, if a hand-written document states it
}

// report records a problem with the field that source points to.
func (j *job) report(source any, code draft.Code, format string, args ...any) {
	if !j.full() {
		j.problems = append(j.problems, draft.Problem{Source: source, Code: code, Text: fmt.Sprintf(format, args...)})
	}
}

// full reports whether there are enough problems to fill an Error, allowing for several with the same field.
func (j *job) full() bool { return len(j.problems) >= 4*MaxProblems }

// failure names the fields of the problems. Only the first problem of a field is kept, because it is the most specific.
func (j *job) failure() *Error {
	sources := make([]any, len(j.problems))
	for i, p := range j.problems {
		sources[i] = p.Source
	}
	e, seen := &Error{}, map[string]bool{}
	for i, field := range j.paths(sources) {
		p := j.problems[i]
		if (field == "" || !seen[field]) && len(e.Problems) < MaxProblems {
			e.Problems, seen[field] = append(e.Problems, Problem{field, p.Code, p.Text}), true
		}
	}
	return e
}

// paths returns the paths of the fields that sources point to.
func (j *job) paths(sources []any) []string {
	found := map[any]string{}
	for _, source := range sources {
		found[cmp.Or(j.aliases[source], source)] = ""
	}
	walk(j.doc, func(n node) {
		if _, wanted := found[n.pointer()]; wanted {
			found[n.pointer()] = n.path.String()
		}
	})
	paths := make([]string, len(sources))
	for i, source := range sources {
		paths[i] = found[cmp.Or(j.aliases[source], source)]
	}
	return paths
}

// writeSegments writes EDIFACT or X12.
func (j *job) writeSegments() (*Message, error) {
	composed := j.style.Compose(j.doc, j.standard, j.release)
	if composed == nil {
		j.report(&j.doc.Class, draft.NoPlace, "a document of class %q cannot be written from JSON; send it as EDI", j.doc.Class)
		return nil, nil
	}
	if j.problems = append(j.problems, composed.Problems...); len(composed.Segments) == 0 {
		return nil, nil
	}
	if stated := j.hashTotal; stated != nil {
		if total := composed.SetHashTotal(); stated.String() != total {
			j.report(stated, draft.Inconsistent, "the hash total of the line quantities is %s, not %s; correct it", total, stated)
		}
	}
	m, err := j.encodeAndVerify(composed)
	if err != nil || len(j.problems) > 0 || j.guide == nil {
		return m, err
	}
	return j.complete(composed, m.Document)
}

func (j *job) encodeAndVerify(composed *draft.Message) (*Message, error) {
	encode := j.encodeEDIFACT
	if j.standard == model.FormatX12 {
		encode = j.encodeX12
	}
	interchange, m, err := encode(composed)
	if m == nil {
		return nil, err
	}
	m.composed = composed
	m.Document, err = j.verify(interchange, composed)
	return m, err
}

func (j *job) writeXML() (*Message, error) {
	var content bytes.Buffer
	problems, err := ubl.WritePeppol(&content, j.doc)
	if unfit, ok := errors.AsType[*ubl.Unfit](err); ok {
		j.report(nil, draft.NoPlace, "%s", unfit.Error())
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	j.problems = append(j.problems, problems...)
	m := &Message{Content: content.Bytes()}
	m.Document, err = j.verify(m.Content, &draft.Message{})
	return m, err
}
