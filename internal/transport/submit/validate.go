package submit

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/format/codec"
	"github.com/edigw/edigw/internal/format/mapping"
	"github.com/edigw/edigw/internal/format/readers"
	"github.com/edigw/edigw/internal/outbound"
	"github.com/edigw/edigw/partners"
)

// maxFindings bounds the findings that are reported for one submission. Errors take priority.
const maxFindings = 100

// validate parses and maps the one interchange in text. Any error in it refuses the submission.
func (j *job) validate(ctx context.Context, text *edi.Payload) (*outbound.Prepared, error) {
	format, ic, err := j.split(text)
	if err != nil {
		return nil, err
	}
	if err := j.selectPartner(ic); err != nil {
		return nil, err
	}
	release, err := j.reserve(ctx, format, text, ic)
	if err != nil {
		return nil, err
	}
	defer release()

	in := &outbound.Prepared{Partner: j.partner}
	list := &documentList{dir: j.Spool.Dir}
	j.open = append(j.open, list)
	err = format.Scan(text, ic, codec.Reading{Guides: j.recipient().Policy.Guides}, func(i int, b *edi.Body) error {
		if edi.Worst(ic.MessageErrors[i]) >= edi.SeverityError {
			return nil
		}
		if j.locate != nil && ic.Syntax == syntaxX12 {
			j.note(separatorsInText(b, ic.Delimiters)...)
		}
		d, findings := mapMessage(j.recipient(), ic, i, b)
		if j.note(findings...); d == nil {
			return nil
		}
		j.note(j.checkIssuer(ic, d, b)...)
		j.checkGuide(ic, i, b)
		if in.DocumentCount++; in.DocumentCount == 1 {
			in.Type, in.Class, in.Number = ic.Messages[i].Type.Type, d.Class, d.Number
		} else if d.Class != in.Class {
			in.Class = ""
		}
		in.Links.Add(j.partner.ID, d)
		return list.add(outbound.DocumentOf(ic, i, d))
	})
	if err != nil {
		return nil, fmt.Errorf("read the submission: %w", err)
	}
	j.note(ic.Errors...)
	for _, g := range ic.Groups {
		j.note(g.Errors...)
		in.Groups = append(in.Groups, outbound.Group{FunctionalID: g.FunctionalID, Reference: g.Reference})
	}
	for i := range ic.Messages {
		j.noteUnlessRaised(ic.MessageErrors[i])
	}
	switch {
	case edi.Worst(j.findings) >= edi.SeverityError:
		return nil, j.refuse()
	case ic.DroppedRefusals > 0, in.DocumentCount < len(ic.Messages):
		return nil, invalid("The submission has invalid messages. Run `edigw validate` on it to see them.")
	case in.DocumentCount == 0:
		return nil, invalid("The interchange contains no message.")
	case len(ic.Groups) > maxGroups:
		return nil, invalid("The interchange has more than %d groups. Split it into several submissions.", maxGroups)
	}
	j.relocate()

	in.Syntax, in.Test, in.Sender, in.Recipient, in.ControlReference = ic.Syntax, ic.Test, ic.Sender, ic.Recipient, ic.ControlReference
	in.ExpectsAcknowledgement, in.ContentSHA256, in.Documents = expectsAcknowledgement(j.partner, ic), ic.ContentSHA256, list.each
	if in.Slots, err = findSlots(text, ic); err != nil {
		return nil, err
	}
	if in.Part, err = j.part(in, text, ic); err != nil {
		return nil, err
	}
	end, err := endOf(text, ic)
	in.Content = text.Reader(ic.Offset, end-ic.Offset)
	return in, err
}

// separatorsInText finds the separators of an envelope that the gateway wrote in elements that have no components or
// repetitions. The gateway would read them as text, but the partner may split the value.
func separatorsInText(b *edi.Body, d edi.Delimiters) (findings []*edi.Error) {
	for i := range b.Segments {
		if s := &b.Segments[i]; s.Joined() && len(findings) < maxFindings {
			at := bytes.IndexFunc(s.Raw(), func(r rune) bool { return r == rune(d.Component) || d.Repetition != 0 && r == rune(d.Repetition) })
			findings = append(findings, &edi.Error{Code: "separator-in-text", Severity: edi.SeverityError, Location: s.LocationIn(max(at, 0)),
				Text: fmt.Sprintf("a value contains %q, which is a separator in the envelope that edigw writes; remove it, or submit "+
					"a finished interchange with other separators", s.Raw()[max(at, 0)])})
		}
	}
	return findings
}

// maxGroups bounds the functional groups of a submission.
const maxGroups = 1000

// mapMessage maps a message as its recipient p reads it. p may be nil.
func mapMessage(p *partners.Partner, ic *edi.Interchange, i int, b *edi.Body) (*model.Document, []*edi.Error) {
	d, findings := readers.Map(ic, i, b, guideReading(p, ic.Messages[i].Type))
	return mapping.Judge(nil, ic.Syntax, d, findings)
}

// split returns the only interchange in text. Text around it is an error, because it would not be sent.
func (j *job) split(text *edi.Payload) (format *codec.Format, ic *edi.Interchange, err error) {
	err = gateway.Walk(text, j.Formats, codec.Reading{}, func(f *codec.Format, found *edi.Interchange, fault *edi.Error) error {
		switch {
		case fault != nil && fault.Severity > edi.SeverityNote:
			fault.Severity = edi.SeverityError
			return j.refuse(fault)
		case fault != nil: // an end-of-file mark
		case ic != nil:
			return j.refuse(&edi.Error{Code: "several-interchanges", Severity: edi.SeverityError, Location: edi.Location{Offset: found.Offset},
				Text: "a second interchange starts here; submit each interchange separately, with its own idempotency key"})
		default:
			format, ic = f, found
		}
		return nil
	})
	if err == nil && ic == nil {
		err = invalid("The submission contains no interchange.")
	}
	return format, ic, err
}

// endOf returns the end of the bytes to send: that of the interchange, including a final line break.
func endOf(text *edi.Payload, ic *edi.Interchange) (int64, error) {
	end := ic.Offset + ic.Length
	rest, err := text.Slice(end, min(2, text.Size()-end))
	return end + int64(len(rest)-len(bytes.TrimLeft(rest, "\r\n"))), err
}

// reserve waits for the memory that the largest message needs.
func (s *Service) reserve(ctx context.Context, format *codec.Format, text *edi.Payload, ic *edi.Interchange) (release func(), err error) {
	if s.Reserve == nil || format.Measure == nil || ic.Length < 16<<10 {
		return func() {}, nil
	}
	extent, err := format.Measure(text, ic)
	if err != nil {
		return nil, err
	}
	return s.Reserve(ctx, gateway.StreamedMemory(extent, ic), true)
}

func (j *job) note(list ...*edi.Error) {
	for _, e := range list {
		j.findings, _ = edi.Keep(j.findings, e, maxFindings, func(e *edi.Error) bool { return e.Severity >= edi.SeverityError })
	}
}

// relocate makes the findings point into the submitted text.
func (j *job) relocate() {
	for i, e := range j.findings {
		if j.locate != nil && e.Offset > 0 {
			moved := *e
			moved.Offset = j.locate(e.Offset)
			j.findings[i] = &moved
		}
	}
}

// refuse returns the refusal for the findings so far and the given ones. Its detail describes the first error.
func (j *job) refuse(more ...*edi.Error) error {
	j.note(more...)
	j.relocate()
	slices.SortStableFunc(j.findings, func(a, b *edi.Error) int { return int(b.Severity - a.Severity) })
	if len(j.findings) == 0 {
		return errors.New("the submission was refused without a finding")
	}
	first := j.findings[0].Error()
	if e := j.findings[0]; j.written != nil && e.Offset == 0 { // its text names the JSON field
		first = e.Text
	}
	r := invalid("The submission is not valid: %s.", strings.TrimSuffix(first, "."))
	r.Findings = j.findings
	return r
}

// findSlots returns the places of the control numbers, relative to the start of the interchange. It returns nil for XML,
// and if line breaks inside the envelope's segments hide a number.
func findSlots(text *edi.Payload, ic *edi.Interchange) (slots []outbound.Slot, err error) {
	if ic.Syntax == edi.SyntaxXML {
		return nil, nil
	}
	elements, want := map[string]int{"UNB": 5, "UNZ": 2}, 2
	if ic.Syntax == syntaxX12 {
		elements, want = map[string]int{"ISA": 13, "IEA": 2, "GS": 6, "GE": 2}, 2+2*len(ic.Groups)
	}
	group := -1
	search := func(from, to int64) error {
		raw, err := text.Slice(from, to-from)
		if err != nil {
			return err
		}
		if bytes.HasPrefix(raw, []byte("UNA")) && len(raw) > 9 {
			raw, from = raw[9:], from+9
		}
		trimmed := bytes.TrimLeft(raw, " \t\r\n")
		for _, s := range edi.NewBody(trimmed, from+int64(len(raw)-len(trimmed)), 1, ic.Delimiters, nil).Segments {
			e, slot, reference := elements[s.Tag()], outbound.Slot{Group: -1}, ic.ControlReference
			if s.Is("GS") {
				group++
			}
			if (s.Is("GS") || s.Is("GE")) && group >= 0 && group < len(ic.Groups) {
				slot.Group, reference = group, ic.Groups[group].Reference
			}
			if value := s.RawElement(e); e > 0 && len(value) > 0 && sameNumber(s.Get(e, 1), reference) {
				slot.Offset, slot.Length = s.Location(e, 0).Offset-ic.Offset, int64(len(value))
				slots = append(slots, slot)
			}
		}
		return nil
	}
	from := ic.Offset
	for i, m := range ic.Messages {
		if i == 0 || m.Group != ic.Messages[i-1].Group {
			if err := search(from, m.Offset); err != nil {
				return nil, err
			}
		}
		from = m.Offset + m.Length
	}
	if err := search(from, ic.Offset+ic.Length); err != nil || len(slots) != want {
		return nil, err
	}
	return slots, nil
}

func sameNumber(a, b string) bool {
	return strings.TrimLeft(strings.TrimSpace(a), "0") == strings.TrimLeft(b, "0")
}
