package gateway

import (
	"errors"
	"fmt"
	"io"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/format/codec"
)

// maxInterchanges limits the interchanges of one payload. Each needs a key, a lock and an entry in
// the receipt.
const maxInterchanges = 10_000

// ErrTooMany is returned by Walk for a payload with more than 10,000 interchanges.
var ErrTooMany = errors.New("too many interchanges")

// Walk splits p into interchanges and calls do for each, in order. Bytes that do not form a readable interchange are
// passed to do with a non-nil fault. The fault has error severity if the bytes could contain an interchange, if they
// make up the whole payload, or if o forbids text around interchanges. Otherwise the fault is a warning, unless the
// bytes are an end-of-file mark, in which case it is a note.
//
// An error from do ends the walk and is returned unchanged. Any other error except ErrTooMany means that p could not
// be read. Walk does not open encodings or containers; see Unwrap.
func Walk(p *edi.Payload, formats []codec.Format, o codec.Reading, do func(f *codec.Format, ic *edi.Interchange, fault *edi.Error) error) error {
	return walkParts(p, 0, nil, formats, o, do)
}

// walkParts is Walk from offset from on, for a payload whose MIME parts end at the given offsets.
// No interchange extends across the end of a part.
func walkParts(p *edi.Payload, from int64, ends []int64, formats []codec.Format, o codec.Reading, do func(f *codec.Format, ic *edi.Interchange, fault *edi.Error) error) error {
	count, first := 0, true
	walkPart := func(part *edi.Payload) error {
		for from < part.Size() {
			f, err := formatAt(part, formats, from)
			if err != nil {
				return err
			}
			ic, err := f.Split(part, from, o)
			if errors.Is(err, io.EOF) {
				break
			}
			fault := edi.AsError(err)
			if err != nil && fault == nil {
				return fmt.Errorf("split the payload: %w", err)
			}
			if ic == nil || ic.Offset+ic.Length <= from {
				return fmt.Errorf("split the payload: no progress at byte %d", from)
			}
			from = ic.Offset + ic.Length
			if fault != nil && fault.Outside() && (!first || from < p.Size()) {
				fault.Severity = surroundingSeverity(fault, o)
			}
			if first = false; fault == nil || fault.Severity >= edi.SeverityError {
				if count++; count > maxInterchanges {
					return ErrTooMany
				}
			}
			if err := do(f, ic, fault); err != nil {
				return err
			}
		}
		from = part.Size()
		return nil
	}
	for _, end := range ends {
		if err := walkPart(p.Until(end)); err != nil {
			return err
		}
	}
	return walkPart(p)
}

// surroundingSeverity returns the severity of harmless bytes beside an interchange.
func surroundingSeverity(e *edi.Error, o codec.Reading) edi.Severity {
	switch {
	case e.Code == edi.CodeEndMark:
		return edi.SeverityNote
	case o.RefuseSurroundedText:
		e.Text += edi.NotAllowed + " (reading.surrounding_text)"
		return edi.SeverityError
	}
	return edi.SeverityWarning
}

// TooMany returns the finding that corresponds to ErrTooMany.
func TooMany() *edi.Error {
	return &edi.Error{Code: "too-many-interchanges", Severity: edi.SeverityError,
		Text: fmt.Sprintf("The payload has more than %d interchanges; split it into several deliveries.", maxInterchanges)}
}

// formatAt returns the format of the first bytes at or after from that are not padding. If none
// recognises them, it returns the first format, whose Split describes and skips them.
func formatAt(p *edi.Payload, formats []codec.Format, from int64) (*codec.Format, error) {
	_, head, err := edi.Lead(p, from, 128)
	if err != nil && err != io.EOF {
		return nil, err
	}
	for i := range formats {
		if formats[i].Leads(head) {
			return &formats[i], nil
		}
	}
	return &formats[0], nil
}
