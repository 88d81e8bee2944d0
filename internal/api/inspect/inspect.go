// Package inspect analyses EDI payloads without a database: [Inspect] lists their contents, [Validate] reports
// findings, [Compare] computes differences, and [Outliner] annotates segments for the console.
package inspect

import (
	"encoding/hex"
	"encoding/json"
	"errors"
	"io"
	"slices"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/edi/structure"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/doc/roles"
	"github.com/edigw/edigw/internal/format/codec"
	"github.com/edigw/edigw/internal/format/formats"
	"github.com/edigw/edigw/internal/format/guide"
	"github.com/edigw/edigw/internal/format/mapping"
	"github.com/edigw/edigw/internal/format/readers"
)

// maxFindings limits the findings that are listed. Errors take priority, and the rest are only counted.
const maxFindings = 1000

// reporter receives results as they are parsed, so that a large interchange need not fit in memory.
type reporter interface {
	interchange(ic *edi.Interchange, key string) error
	message(m Message) error
	answer(a edi.Answer) error
	end(ic *edi.Interchange) error
	findings(list []Finding, errors, omitted int) error
}

// Finding is a validation finding with an optional source excerpt.
type Finding struct {
	gateway.Finding
	Excerpt *Excerpt `json:"excerpt,omitempty"`
}

// Message describes one message in the output of [Inspect].
type Message struct {
	Type           string `json:"type"`
	Version        string `json:"version"`
	Reference      string `json:"reference"`
	DocumentNumber string `json:"document_number"`
	Segments       int    `json:"segments"`

	Validation *model.Validation `json:"validation,omitempty"` // of a UBL or CII invoice

	Content []*segment `json:"content,omitempty"` // with --segments and --tree
	Tree    bool       `json:"-"`
}

// Options say how a payload is parsed and validated.
type Options struct {
	Tables  *structure.Tables // nil disables structure validation
	Reading codec.Reading
	Roles   *roles.Set        // meaning of document qualifiers; nil selects the profile that each message names
	Checks  map[string]string // action for document findings, by code
}

// Output selects the format and detail of [Inspect].
type Output struct {
	JSON     bool // one JSON object instead of text
	Segments bool // list every segment
	Tree     bool // nest segments by group and list their values
}

// Inspect streams a report on p to w and returns the number of findings that are errors. It continues after faults
// in the payload; err reports only I/O failures.
func Inspect(w io.Writer, p *edi.Payload, o Options, out Output) (errorCount int, err error) {
	var r reporter = &tableReporter{w: w}
	if out.JSON {
		r = &jsonReporter{w: w}
	}
	in := newInspector(p, o.Reading, r)
	in.excerpts, in.answers, in.roles, in.policy = true, true, o.Roles, o.Checks
	if out.Segments || out.Tree {
		in.detail, in.tree = o.Tables, out.Tree
	}
	if err := in.read(formats.All(o.Tables)); err != nil {
		return 0, err
	}
	return in.errors, r.findings(in.found, in.errors, in.omitted)
}

// inspector reads interchanges and collects findings.
type inspector struct {
	p          *edi.Payload
	reading    codec.Reading
	reporter   reporter
	handlers   map[string]mapping.Handler
	count      int
	found      []Finding
	excerpts   bool              // attach excerpts to findings
	detail     *structure.Tables // if not nil, list segments and group them with these tables
	tree       bool              // nest the segments
	answers    bool              // report the content of inbound acknowledgements
	policy     map[string]string // action for document findings, by code
	roles      *roles.Set        // meaning of document qualifiers
	guided     bool              // a message had a guide
	errors     int
	keptErrors int // errors in found
	omitted    int
	reported   int // messages of the current interchange reported so far

	body func(ic *edi.Interchange, i int, b *edi.Body) // called for each complete message; may be nil
}

func newInspector(p *edi.Payload, o codec.Reading, to reporter) *inspector {
	in := &inspector{p: p, reading: o, reporter: to, handlers: map[string]mapping.Handler{}}
	for _, h := range readers.Handlers() {
		in.handlers[h.Type] = h
	}
	return in
}

// read unwraps and parses the whole payload.
func (in *inspector) read(formats []codec.Format) (err error) {
	text, err := gateway.Unwrap(in.p, formats, in.reading)
	if fault := edi.AsError(err); fault != nil {
		return in.addFindings(nil, fault)
	}
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, text.Close()) }()
	in.p = text.Payload
	return in.finish(text.Walk(in.interchange))
}

// finish adds the findings about the payload as a whole, given the result of walking it.
func (in *inspector) finish(err error) error {
	if errors.Is(err, gateway.ErrTooMany) {
		in.errors++ // listed first, because it explains why parsing stopped
		in.found = slices.Insert(in.found, 0, Finding{Finding: gateway.FindingOf(gateway.TooMany())})
		return nil
	}
	if err != nil {
		return err
	}
	if in.count == 0 && len(in.found) == 0 {
		return in.addFindings(nil, &edi.Error{Code: "empty", Severity: edi.SeverityError, Text: "the file contains no interchange"})
	}
	return nil
}

// addFindings keeps findings, preferring errors. ic supplies the delimiters for excerpts and may be nil.
func (in *inspector) addFindings(ic *edi.Interchange, list ...*edi.Error) error {
	for _, e := range list {
		isError := e.Severity >= edi.SeverityError
		if isError {
			in.errors++
		}
		if len(in.found) == maxFindings {
			if in.omitted++; !isError || in.keptErrors == maxFindings {
				continue
			}
		}
		if isError {
			in.keptErrors++
		}
		f := Finding{Finding: gateway.FindingOf(e)}
		if ic != nil && in.excerpts && f.Location != nil && ic.Delimiters.Terminator != 0 {
			var err error
			if f.Excerpt, err = excerptAt(in.p, ic, *f.Location); err != nil {
				return err
			}
		}
		in.found, _ = edi.Keep(in.found, f, maxFindings, Finding.Refuses) // dropped findings were counted above
	}
	return nil
}

func (in *inspector) interchange(f *codec.Format, ic *edi.Interchange, fault *edi.Error) error {
	if fault != nil {
		return in.addFindings(ic, fault)
	}
	in.count++
	in.reported = 0
	if err := in.reporter.interchange(ic, dedup.InterchangeKey(ic, dedup.Shape{ControlReference: "unique"})); err != nil {
		return err
	}
	err := f.Scan(in.p, ic, in.reading, func(i int, b *edi.Body) error { return in.message(ic, i, b) })
	if err != nil {
		return err
	}
	for in.reported < len(ic.Messages) { // messages without a trailer
		if err := in.report(ic, in.reported, nil, nil); err != nil {
			return err
		}
	}
	if err := in.addFindings(ic, ic.Errors...); err != nil {
		return err
	}
	for i := range ic.Groups {
		if err := in.addFindings(ic, ic.Groups[i].Errors...); err != nil {
			return err
		}
	}
	in.omitted, in.errors = in.omitted+ic.DroppedErrors, in.errors+ic.DroppedRefusals
	if in.answers && f.Answers != nil {
		if err := f.Answers(in.p, ic, in.reading, func(a edi.Answer) error { return in.answer(ic, a) }); err != nil {
			return err
		}
	}
	return in.reporter.end(ic)
}

// message maps and reports one message.
func (in *inspector) message(ic *edi.Interchange, i int, b *edi.Body) error {
	for in.reported < i {
		if err := in.report(ic, in.reported, nil, nil); err != nil {
			return err
		}
	}
	if in.body != nil {
		in.body(ic, i, b)
	}
	errs := ic.MessageErrors[i]
	var validation *model.Validation
	messageType := ic.Messages[i].Type.Type
	guided := in.reading.Guides.Has(messageType)
	in.guided = in.guided || guided
	if _, ok := in.handlers[messageType]; (ok || guided) && edi.Worst(errs) < edi.SeverityError {
		doc, mapped := guide.Map(in.reading.Guides, ic, i, b, mapping.Reading{Roles: in.roles, Checks: in.policy}, readers.Map)
		if doc != nil {
			validation = doc.Detail.Validation
		}
		_, mapped = mapping.Judge(in.policy, ic.Syntax, doc, mapped)
		if err := in.addFindings(ic, mapped...); err != nil {
			return err
		}
	}
	return in.report(ic, i, b, validation)
}

// answer reports an inbound acknowledgement and its findings. Syntax errors in the message itself are already
// reported.
func (in *inspector) answer(ic *edi.Interchange, a edi.Answer) error {
	for _, e := range a.Findings {
		if e.Code == edi.AnswerRefused {
			continue
		}
		if err := in.addFindings(ic, e); err != nil {
			return err
		}
	}
	return in.reporter.answer(a)
}

// report reports message i. b is nil if the message has no trailer.
func (in *inspector) report(ic *edi.Interchange, i int, b *edi.Body, v *model.Validation) error {
	in.reported = i + 1
	if err := in.addFindings(ic, ic.MessageErrors[i]...); err != nil {
		return err
	}
	m := &ic.Messages[i]
	described := Message{Reference: m.Reference, Segments: int(m.Segments), Tree: in.tree, Validation: v}
	if b != nil && b.XML != nil {
		if described.DocumentNumber = b.XML.Number(); in.detail != nil {
			described.Content = elementsOf(b.XML.Root, in.tree)
		}
	} else if b != nil {
		described.DocumentNumber, described.Segments = msgtype.DocumentNumber(b.Segments), b.Len()
		if in.detail != nil {
			described.Content = segmentsOf(ic.Syntax, b, in.detail.Outline(ic, i, b, in.reading.Guide))
		}
		if in.tree {
			described.Content = treeOf(described.Content)
		}
	}
	if t := m.Type; t != nil {
		described.Type, described.Version = t.Type, versionOf(t)
	}
	return in.reporter.message(described)
}

// versionOf formats a message's directory version, such as D.96A.EAN008.
func versionOf(t *edi.MessageType) string {
	v := ""
	for _, part := range []string{t.Version, t.Release, t.AssociationCode} {
		if part != "" && v != "" {
			v += "."
		}
		v += part
	}
	return v
}

// Party is the sender or recipient of an interchange in JSON output.
type Party struct {
	ID        string `json:"id"`
	Qualifier string `json:"qualifier"`
}

func digestText(d [32]byte) string { return hex.EncodeToString(d[:]) }

// compact returns v as one line of JSON.
func compact(v any) (string, error) {
	b, err := json.Marshal(v)
	return string(b), err
}
