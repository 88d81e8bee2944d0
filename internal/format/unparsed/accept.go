package unparsed

import (
	"archive/zip"
	"bufio"
	"bytes"
	"compress/gzip"
	"errors"
	"io"
	"io/fs"
	"slices"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/format/unwrap"
	"github.com/edigw/edigw/internal/format/unwrap/filekind"
	"github.com/edigw/edigw/internal/format/unwrap/pdf"
)

// Accepts reports whether the file that extends from an offset to the end of p may be posted without being parsed. The
// caller must have unwrapped and split the payload without finding an interchange; findings are the reasons. An error is
// a local failure.
func Accepts(p *edi.Payload, from int64, findings []*edi.Error) (bool, error) {
	if slices.ContainsFunc(findings, suggestsDocument) {
		return false, nil
	}
	j := judge{falseHeader: slices.ContainsFunc(findings, isHeaderFault)}
	file := io.NewSectionReader(p, from, p.Size()-from)
	head, err := p.Slice(from, min(file.Size(), filekind.HeadSize))
	if err != nil {
		return false, err
	}
	// An ordinary archive can start like an office document, but only the former is opened.
	openedZIP := slices.ContainsFunc(findings, func(e *edi.Error) bool { return e.Code == unwrap.CodeNoDocument })
	accepted := false
	switch kind := filekind.Of(head); {
	case kind == filekind.PDF && !j.falseHeader:
		return acceptsPDF(p, from)
	case openedZIP && bytes.HasPrefix(head, []byte("PK\x03\x04")):
		accepted, err = j.acceptsZIP(file)
	case bytes.HasPrefix(head, []byte("\x1F\x8B")):
		accepted, err = j.acceptsGzip(file)
	default:
		return j.acceptsPlain(file)
	}
	if _, local := errors.AsType[*fs.PathError](err); local {
		return false, err
	}
	return accepted && err == nil, nil // any other error means that the compressed data is damaged
}

// suggestsDocument reports whether a finding is about a damaged document or container, an email, or an encoding that could
// hide a document. The splitter calls text unreadable if it is long or has a single word that resembles a segment, which is
// true of many CSV files, so isDamagedDocument judges that text instead. The same goes for a row that starts like a header.
func suggestsDocument(e *edi.Error) bool {
	switch e.Code {
	case edi.CodeUnreadable, unwrap.CodeNoInvoice:
		return false
	case unwrap.CodeNoDocument:
		return e.Value != unwrap.FormatZIP
	case edi.CodeFormat:
		return !e.Outside() && e.Value != "TRADACOMS"
	}
	return !e.Outside() && !isHeaderFault(e)
}

// isHeaderFault reports whether the splitter took some text for an interchange header, and could not read it.
func isHeaderFault(e *edi.Error) bool {
	return slices.Contains([]string{"UNA", "UNB", "UNG", "UNH", "UIB", "ISA", "GS", "ST"}, e.Tag)
}

// judge examines the content of a file.
type judge struct {
	// falseHeader is set if the splitter found an invalid header. It has not searched the text behind that for intact ones,
	// so the file passes only if it is text without any plausible header.
	falseHeader bool
}

// acceptsPDF accepts a readable PDF that has no attachment that could be an invoice.
func acceptsPDF(p *edi.Payload, from int64) (bool, error) {
	content, err := pdf.Read(p, from, p.Size()-from)
	fault := edi.AsError(err)
	if fault == nil {
		return false, err
	}
	return fault.Code == pdf.CodeNoInvoice && len(content.Unread) == 0, nil
}

// acceptsGzip accepts a compressed plain file. Unwrapping has already checked its size.
func (j judge) acceptsGzip(file io.Reader) (bool, error) {
	content, err := gzip.NewReader(file)
	if err != nil {
		return false, err
	}
	return j.acceptsPlain(content)
}

// acceptsZIP accepts an archive of plain files, with the metadata that macOS adds. Unwrapping has already checked their size.
func (j judge) acceptsZIP(file *io.SectionReader) (bool, error) {
	archive, err := zip.NewReader(file, file.Size())
	if archive == nil { // otherwise the error is at most about a path, which is not used
		return false, err
	}
	files := 0
	for _, f := range archive.File {
		if f.UncompressedSize64 == 0 {
			continue
		}
		content, err := f.Open()
		if err != nil {
			return false, err
		}
		r := bufio.NewReaderSize(content, filekind.HeadSize)
		head, _ := r.Peek(filekind.HeadSize) // acceptsPlain meets any error again
		accepted := filekind.Of(head) == filekind.Metadata && f.UncompressedSize64 <= sampleBytes
		if !accepted {
			accepted, err = j.acceptsPlain(r)
			files++
		}
		if err = errors.Join(err, content.Close()); !accepted || err != nil {
			return false, err
		}
	}
	return files > 0, nil
}

// acceptsPlain accepts an office document, an image, or text that is not a damaged document. Other binary data could be an
// encrypted or compressed interchange.
func (j judge) acceptsPlain(file io.Reader) (bool, error) {
	r := bufio.NewReaderSize(file, filekind.HeadSize)
	head, err := r.Peek(filekind.HeadSize)
	if err != nil && err != io.EOF {
		return false, err
	}
	kind := filekind.Of(head)
	if kind == filekind.EDI && j.falseHeader {
		kind = filekind.Text
	}
	if !kind.IsText() || kind == filekind.EDI {
		return (kind == filekind.Office || kind == filekind.Image) && !j.falseHeader, nil
	}
	var headers headerSearch
	if file = r; j.falseHeader {
		file = io.TeeReader(r, &headers)
	}
	text, err := ends(file)
	if err != nil || headers.found || j.falseHeader && edi.MayHoldInterchange(text) {
		return false, err
	}
	isContainer, err := unwrap.StartsWithContainer(edi.Bytes(text), nil) // such as an email
	isBlank := len(bytes.Trim(text, " \t\r\n\x00\x1A")) == 0
	return err == nil && !isContainer && !isBlank && !isDamagedDocument(text, kind == filekind.XML), err
}

// sampleBytes is how much of each end of a text is examined. The splitter has searched all of it for intact headers.
const sampleBytes = 64 << 10

// ends returns the first and the last sampleBytes of r.
func ends(r io.Reader) ([]byte, error) {
	var text bytes.Buffer
	for {
		_, err := io.CopyN(&text, r, 4*sampleBytes)
		if b := text.Bytes(); len(b) > 2*sampleBytes {
			copy(b[sampleBytes:], b[len(b)-sampleBytes:])
			text.Truncate(2 * sampleBytes)
		}
		if err == io.EOF {
			return text.Bytes(), nil
		}
		if err != nil {
			return nil, err
		}
	}
}
