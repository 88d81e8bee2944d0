package submit

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/format/docwrite"
	"github.com/edigw/edigw/internal/outbound"
)

const (
	// maxJSONSize is the size of the largest JSON document, in bytes. Unlike EDI, it is converted in memory.
	maxJSONSize = 8 << 20
	// jsonMemory is the memory that the conversion needs for each byte of JSON: the document, its segments, and the
	// document that is read back.
	jsonMemory = 64
)

// isJSON reports whether content that starts with head is a JSON object or array.
func isJSON(head []byte) bool { return len(head) > 0 && (head[0] == '{' || head[0] == '[') }

// convertJSON writes the JSON document that begins at offset start in the partner's format. The result is either an XML
// document, or a bare message with its description.
func (j *job) convertJSON(ctx context.Context, text *edi.Payload, start int64) (*edi.Payload, *bare, error) {
	p, size := j.partner, text.Size()-start
	switch {
	case p == nil:
		return nil, nil, notConfigured("A JSON document does not select its recipient. Name the partner in the submission.")
	case p.Send.Format == "":
		return nil, nil, notConfigured("Partner %s has no format for JSON documents. Set send.format in its settings to one of %s.",
			p.ID, strings.Join(docwrite.Formats(), ", "))
	case size > maxJSONSize:
		return nil, nil, invalid("The JSON document has %d bytes; the limit is %d. Split it, or submit it as EDI.", size, maxJSONSize)
	}
	if j.Reserve != nil {
		release, err := j.Reserve(ctx, jsonMemory*size, true)
		if err != nil {
			return nil, nil, err
		}
		defer release()
	}
	input, err := text.Slice(start, size)
	if err != nil {
		return nil, nil, fmt.Errorf("read the submission: %w", err)
	}
	addresses := p.Send.From.ID + p.Send.To.ID + p.Send.ApplicationSender + p.Send.ApplicationRecipient
	for _, id := range slices.Concat(p.Identifiers, j.Directory.Addresses(p.Organisation)) {
		addresses += id.ID
	}
	m, err := docwrite.Write(input, docwrite.Target{Format: p.Send.Format, Charset: cmp.Or(p.Send.Charset, "UNOC"), Addresses: addresses,
		Guides: p.Policy.Guides})
	if problems, ok := errors.AsType[*docwrite.Error](err); ok {
		return nil, nil, refuseJSON(problems.Problems, p.Send.Format)
	} else if err != nil {
		return nil, nil, err
	}

	if p.Policy.Guides != nil { // otherwise its memory is free before validation
		j.written = m
	}
	written := edi.Bytes(m.Content)
	switch {
	case m.Version != "":
		return written, &bare{text: written, syntax: syntaxX12, delimiters: m.Delimiters, test: m.Document.Test,
			set: string(m.Content[len("ST*"):len("ST*810")]), version: m.Version}, nil
	case bytes.HasPrefix(m.Content, []byte("UNH")):
		message := recogniseBare(written, 0, m.Content)
		message.test = m.Document.Test
		return written, message, nil
	}
	return written, nil, nil
}

// refuseJSON returns a refusal with a finding for each problem. The path of its location is the JSON field.
func refuseJSON(problems []docwrite.Problem, format string) *outbound.Refusal {
	r := invalid("The document cannot be sent as %s: %s.", format, problems[0])
	if len(problems) > 1 {
		r.Detail += fmt.Sprintf(" The findings list %d problems.", len(problems))
	}
	for _, p := range problems {
		r.Findings = append(r.Findings, &edi.Error{Code: "json-" + string(p.Code), Severity: edi.SeverityError, Text: p.String(),
			Location: edi.Location{Path: p.Field}})
	}
	return r
}
