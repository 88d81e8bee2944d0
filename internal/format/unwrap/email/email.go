// Package email reads the sender and the parts of an email (RFC 5322, RFC 2045), and of the emails that it forwards.
//
// It does not judge the content of a part, and never converts it to another character set.
package email

import (
	"bufio"
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"mime/multipart"
	"slices"
	"strings"

	"github.com/emersion/go-message"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/protocol/mimeentity"
)

// Limits on one message. No transfer encoding expands its input, so the attachments fit in MaxBytes too.
const (
	MaxBytes       = 72 << 20 // holds an attachment of 50 MB in base64
	MaxHeaderBytes = 256 << 10
	MaxParts       = 200
	MaxDepth       = 16 // of multiparts and forwarded messages
)

// Error explains to the sender why a message cannot be read.
type Error struct {
	TooLarge bool // it exceeds a limit; otherwise it is damaged
	Text     string
}

// Error returns the cause and the remedy.
func (e *Error) Error() string { return e.Text }

func tooLarge(format string, limit int) *Error {
	return &Error{TooLarge: true, Text: "the email " + fmt.Sprintf(format, limit) + "; send the invoices in smaller emails"}
}

// State says whether a Part has content.
type State int

// The states.
const (
	Decoded   State = iota
	Forwarded       // an email, whose parts follow
	Encrypted
	Damaged
	Stray // data before the first boundary of a multipart or after its last, which could be a file
)

// Part is a part of a message, other than a multipart. Its sender chose the labels, often wrongly: a PDF may be marked
// inline, be of type application/octet-stream or have the extension .xml.
type Part struct {
	State     State
	Content   *edi.Payload // set if the state is Decoded
	Name      string       // the file name, if there is one
	MediaType string
	ContentID string // without angle brackets
	Body      bool   // it is labelled as text that a mail program displays
	Message   int    // 0 in the outer message; each forwarded message has a number of its own
	Level     int    // the number of forwarded messages around it
}

// bodyTypes are the media types of the text of a message. The default is text/plain.
var bodyTypes = []string{"", "text/plain", "text/html", "text/enriched", "text/x-amp-html", "text/watch-html"}

// maxHeld is the size from which a part is spooled instead of being held in memory.
const maxHeld = 1 << 20

// Spool buffers r, which has at most limit bytes. Its owner releases the buffer.
type Spool func(r io.Reader, limit int64) (*edi.Payload, error)

// Parts returns the parts of a message and of the messages in it, in order. The error is an *Error, unless r or spool
// fails. Large parts are passed to spool.
func Parts(r io.Reader, size int64, spool Spool) ([]Part, error) {
	if size > MaxBytes {
		return nil, tooLarge("is larger than %d bytes", MaxBytes)
	}
	w := walker{spool: spool}
	in := &checkedReader{r: io.LimitReader(r, size)}
	if err := w.message(in, 0); err != nil || in.err != nil {
		return nil, cmp.Or(in.err, err)
	}
	return w.found, nil
}

// checkedReader remembers a failure to read, which must not be mistaken for damage.
type checkedReader struct {
	r   io.Reader
	err error
}

// Read implements io.Reader.
func (c *checkedReader) Read(b []byte) (int, error) {
	n, err := c.r.Read(b)
	if err != nil && err != io.EOF {
		c.err = err
	}
	return n, err
}

// walker collects the parts of one message.
type walker struct {
	spool Spool
	found []Part
	parts int

	messages, current int // the number of forwarded messages so far, and the one being read
	level             int // of the one being read
}

// fields is the header of a message or of a part.
type fields interface{ Get(name string) string }

func (w *walker) message(r io.Reader, depth int) error {
	header, body, err := readFields(r)
	if err != nil {
		return err
	}
	return w.part(&header, body, depth)
}

// part reads a body.
func (w *walker) part(h fields, body io.Reader, depth int) error {
	if w.parts++; w.parts > MaxParts {
		return tooLarge("has more than %d parts", MaxParts)
	}
	if depth > MaxDepth {
		return tooLarge("has more than %d levels of nested parts", MaxDepth)
	}
	contentType, disposition := h.Get("Content-Type"), h.Get("Content-Disposition")
	p := Part{
		State: Damaged, Name: mimeentity.Filename(disposition, contentType),
		MediaType: mediaType(contentType), ContentID: strings.Trim(h.Get("Content-Id"), "<> \t"), Message: w.current, Level: w.level,
	}
	p.Body = p.Name == "" && mediaType(disposition) != "attachment" && slices.Contains(bodyTypes, p.MediaType)
	switch {
	case p.MediaType == "multipart/encrypted":
		p.State = Encrypted
		w.found = append(w.found, p)
		return nil
	case strings.HasPrefix(p.MediaType, "multipart/"):
		return w.multipart(body, mimeentity.ParseValue(contentType).Get("boundary"), depth)
	}

	// Without a Content-Type, the library leaves the character set alone.
	var encoding message.Header
	encoding.Set("Content-Transfer-Encoding", h.Get("Content-Transfer-Encoding"))
	entity, err := message.New(encoding, body)
	if err != nil {
		w.found = append(w.found, p)
		return nil
	}
	decoded := &checkedReader{r: entity.Body}
	content := bufio.NewReaderSize(decoded, 32<<10)
	head, _ := content.Peek(content.Size()) // decoded has the error
	if decoded.err == nil && (p.MediaType == "message/rfc822" || p.MediaType == "message/global" || Leads(head)) {
		return w.forwarded(p, content, depth)
	}
	held, _ := io.ReadAll(io.LimitReader(content, maxHeld)) // likewise
	payload := edi.Bytes(held)
	if len(held) == maxHeld {
		if payload, err = w.spool(io.MultiReader(bytes.NewReader(held), content), MaxBytes); err != nil && decoded.err == nil {
			return fmt.Errorf("spool an attachment: %w", err)
		}
	}
	if decoded.err == nil {
		p.State, p.Content = Decoded, payload
	}
	w.found = append(w.found, p)
	return nil
}

// forwarded reads the message that is the content of p.
func (w *walker) forwarded(p Part, content io.Reader, depth int) error {
	at := len(w.found)
	p.State = Forwarded
	w.found = append(w.found, p)
	w.messages++
	w.current, w.level = w.messages, p.Level+1
	err := w.message(content, depth+1)
	w.current, w.level = p.Message, p.Level
	if fault, ok := errors.AsType[*Error](err); ok && !fault.TooLarge {
		w.found[at].State = Damaged
		return nil
	}
	return err
}

// multipart uses the standard library's reader, because that one limits the size of a part's header.
func (w *walker) multipart(body io.Reader, boundary string, depth int) error {
	// The reader also returns io.EOF if the body ends within the header of a part.
	outside := newMargins(boundary)
	body = io.TeeReader(body, outside)
	parts := multipart.NewReader(body, boundary)
	for first := true; ; first = false {
		p, err := parts.NextRawPart()
		if err == io.EOF && outside.closed && !first {
			_, _ = io.CopyN(io.Discard, body, maxMargin) // the enclosing reader has any error
			if outside.mayHoldFile() {
				w.found = append(w.found, Part{State: Stray, Message: w.current, Level: w.level})
			}
			return nil
		}
		if err != nil { // the rest cannot be divided into parts
			if n := len(w.found); n == 0 || w.found[n-1].State != Damaged {
				w.found = append(w.found, Part{State: Damaged, Message: w.current, Level: w.level})
			}
			return nil
		}
		if err := w.part(p.Header, p, depth+1); err != nil {
			return err
		}
	}
}
