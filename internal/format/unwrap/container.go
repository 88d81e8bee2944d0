package unwrap

import (
	"archive/zip"
	"bytes"
	"compress/flate"
	"compress/gzip"
	"encoding/base64"
	"errors"
	"fmt"
	"io"

	"github.com/edigw/edigw/edi"
)

// Codes of a Part.Fault about a container other than an email or a PDF.
const (
	CodeNoDocument = "container-without-document"
	CodeUnreadable = "container-unreadable"
	CodeLimit      = "container-limit-exceeded"
	// CodeFileUnread is about a file beside a document. It is an error if the file could hold a structured document, and
	// otherwise a warning.
	CodeFileUnread = "container-file-unread"
)

// Limits on the containers of one payload.
const (
	maxFiles     = 1_000 // at all levels together
	maxNesting   = 10
	maxExtracted = 128 << 20 // bytes, counted at each level
	maxParsed    = 32 << 20  // bytes of a container that is parsed in memory
	maxExamined  = 4 << 20   // bytes of text and unknown data that are searched for documents

	maxHeld = 256 << 10 // an extracted file of this size or more is spooled
)

// member is a file in a container, with the container's description of it.
type member struct {
	input
	// load, if it is set, extracts the content. It is called once, when the file is read.
	load func() (input, error)
	// fault is set if the content is unavailable.
	fault *edi.Error

	name, media string
	contentID   string
	body        bool // it is the text of an email
	displayed   bool // the text of the email shows it
	signed      bool // it is the content of a signature, and so may be a MIME entity
	envelope    *envelope

	// outcome is set for an entry without content, whose outcome the container knows.
	outcome *File
	level   int // of forwarded emails around it, within its container
	message int // distinguishes the emails in one container; 0 is the email around the container
}

// contents is the result of opening a container.
type contents struct {
	members []member
	detail  string // for the container's own outcome
	folder  bool   // its file names are unrelated to those outside it
}

// allowance is the part of the limits that the containers of a payload have not used yet.
type allowance struct {
	spool           func(r io.Reader, limit int64) (*edi.Payload, error)
	limit           int64 // the initial value of bytes
	bytes, examined int64
	files           int
}

func newAllowance(o Options, limit int64) *allowance {
	limit = min(limit, maxExtracted)
	return &allowance{spool: o.Spool, limit: limit, bytes: limit, examined: maxExamined, files: maxFiles}
}

func unreadable(format string, args ...any) *edi.Error {
	return &edi.Error{Code: CodeUnreadable, Severity: edi.SeverityError, Text: fmt.Sprintf(format, args...)}
}

func damaged(what string) *edi.Error {
	return unreadable("the %s is damaged or truncated; send it again, in binary mode", what)
}

func exceeds(format string, args ...any) *edi.Error {
	return &edi.Error{Code: CodeLimit, Severity: edi.SeverityError,
		Text: fmt.Sprintf(format, args...) + "; send the files themselves, or in several deliveries"}
}

func tooManyFiles() *edi.Error { return exceeds("the delivery has more than %d files", maxFiles) }

func (a *allowance) tooLarge() *edi.Error {
	return exceeds("the delivery expands to more than %d bytes", a.limit)
}

// extract buffers the content of a member. size is its size if that is known, and otherwise -1. what names the
// container in the *edi.Error about damaged data.
func (a *allowance) extract(r io.Reader, size int64, what string) (input, error) {
	r = &metered{r, a, what}
	var head bytes.Buffer
	head.Grow(int(min(max(size, 0), maxHeld)) + bytes.MinRead)
	if _, err := head.ReadFrom(io.LimitReader(r, maxHeld)); err != nil || head.Len() < maxHeld {
		return whole(edi.Bytes(head.Bytes())), err
	}
	if size < 0 {
		size = a.limit
	}
	p, err := a.spool(io.MultiReader(&head, r), size)
	if err != nil {
		return input{}, err
	}
	return whole(p), nil
}

// loadWhole returns a container that has to be parsed in memory.
func loadWhole(in input, what string) ([]byte, error) {
	if in.size() > maxParsed {
		return nil, exceeds("the %s is larger than %d bytes", what, maxParsed)
	}
	return in.head(maxParsed)
}

func whole(p *edi.Payload) input { return input{p, 0, p.Size()} }

// metered charges the bytes of a decoder to an allowance, and turns its errors about the data into an *edi.Error.
type metered struct {
	r    io.Reader
	left *allowance
	what string
}

// Read implements io.Reader.
func (m *metered) Read(b []byte) (int, error) {
	n, err := m.r.Read(b)
	if m.left.bytes -= int64(n); m.left.bytes < 0 {
		return 0, m.left.tooLarge()
	}
	if isDamage(err) {
		return n, damaged(m.what)
	}
	return n, err
}

// isDamage reports whether the error of a decoder is about its data rather than a local failure.
func isDamage(err error) bool {
	_, deflate := errors.AsType[flate.CorruptInputError](err)
	_, encoding := errors.AsType[base64.CorruptInputError](err)
	return deflate || encoding || errors.Is(err, io.ErrUnexpectedEOF) || errors.Is(err, gzip.ErrChecksum) ||
		errors.Is(err, gzip.ErrHeader) || errors.Is(err, zip.ErrChecksum) || errors.Is(err, zip.ErrFormat)
}

// padding is what senders append to a file.
const padding = " \t\r\n\x00\x1A"

// discard replaces Options.Spool for a caller that needs only the structure of a container.
func discard(r io.Reader, _ int64) (*edi.Payload, error) {
	_, err := io.Copy(io.Discard, r)
	return edi.Bytes(nil), err
}

// IsCompleteContainer reports whether p starts with a ZIP archive, a signed file, a winmail.dat file or an envelope
// with a PDF, and if so, whether it is certain that nothing is missing at its end.
func IsCompleteContainer(p *edi.Payload) (container, complete bool, err error) {
	w, err := locate(whole(p))
	if err != nil || w.by == nil || w.by.open == nil || w.by.name == FormatEmail {
		return false, false, err
	}
	if w.by.name == FormatTNEF { // it has no trailer
		return true, false, nil
	}
	_, err = w.by.open(newAllowance(Options{Spool: discard}, maxExtracted), member{input: w.input})
	switch {
	case errors.Is(err, errDetached), errors.Is(err, errOffice):
		return true, true, nil
	case edi.AsError(err) != nil:
		return true, false, nil
	}
	return true, err == nil, err
}
