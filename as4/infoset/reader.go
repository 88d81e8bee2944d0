package infoset

import (
	"errors"
	"fmt"
	"io"
)

// Reader streams the items of one document. It holds only a buffer, the names of the open elements and the namespaces
// in scope.
type Reader struct {
	in     io.Reader
	limits Limits

	window     *[32 << 10]byte
	from, to   int   // window[from:to] is not yet consumed
	before     int64 // bytes of the document before the window
	failed     error // the first read or syntax error, or io.EOF
	begun      bool  // any byte order mark and XML declaration have been read
	rootOpened bool
	endPending bool   // an empty-element tag was read: its End comes next
	inSection  bool   // inside a CDATA section
	encoding   string // the source encoding; "" is UTF-8
	items      int64

	at      Position // of window[counted]
	counted int
	unit    int      // bytes per code unit of a recoded input; 0 for UTF-8
	marked  bool     // the input began with a UTF-8 byte order mark
	tag     Position // of the last start tag

	open     []opened
	bindings []binding
	attrs    []Attribute
	spent    int    // bytes of this element's attribute values
	text     []byte // text of the last item returned
	scratch  []byte
	seen     map[Name]struct{}
	interned map[string]string
	names    *[251]cachedName // indexed by a few of the name's bytes
}

// opened is an element whose end tag has not been read yet.
type opened struct {
	prefix, local string
	bindings      int // how many namespaces were in scope outside it
}

// NewReader returns a Reader for r. The Reader buffers its input, so it may read more from r than it has parsed.
func NewReader(r io.Reader, limits Limits) *Reader {
	return &Reader{in: r, limits: limits.orHeader(), window: new([32 << 10]byte), at: Position{Line: 1, Column: 1},
		seen: map[Name]struct{}{}, interned: map[string]string{}, names: new([251]cachedName)}
}

// Reset makes r read a new document from in, with the same limits, reusing its memory.
func (r *Reader) Reset(in io.Reader) {
	if len(r.interned) >= maxInterned { // the next document may use other names
		clear(r.interned)
	}
	if cap(r.text) > 4*chunk {
		r.text = nil
	}
	*r = Reader{in: in, limits: r.limits, window: r.window, at: Position{Line: 1, Column: 1}, open: r.open[:0],
		bindings: r.bindings[:0], attrs: r.attrs[:0], text: r.text, scratch: r.scratch, seen: r.seen, interned: r.interned,
		names: r.names}
}

// Next returns the next item, or io.EOF after the document. Any other error is either a *SyntaxError or an error from
// the underlying reader. After an error, Next cannot continue.
func (r *Reader) Next() (Item, error) {
	if !r.begun {
		if err := r.begin(); err != nil {
			return Item{}, r.stay(err)
		}
		r.begun = true
	}
	item, err := r.next()
	return item, r.stay(err)
}

func (r *Reader) stay(err error) error {
	if err != nil {
		r.failed, r.from, r.to = err, 0, 0
	}
	return err
}

func (r *Reader) next() (Item, error) {
	if r.endPending {
		r.endPending = false
		return r.end(), nil
	}
	if r.inSection {
		if item, err := r.section(); err != nil || item.Kind != 0 {
			return item, err
		}
	}
	for {
		if r.from == r.to && !r.more() {
			return Item{}, r.finish()
		}
		if r.window[r.from] != '<' {
			if err := r.characters(); err != nil {
				return Item{}, err
			}
			if len(r.text) > 0 && len(r.open) > 0 {
				return Item{Kind: Characters, Text: r.text}, nil
			}
			continue
		}
		if item, err := r.markup(); err != nil || item.Kind != 0 {
			return item, err
		}
	}
}

// markup reads a construct that begins with '<'. It returns the zero Item for an empty CDATA section.
func (r *Reader) markup() (Item, error) {
	if r.to-r.from < 2 && !r.more() {
		return r.startTag()
	}
	switch r.window[r.from+1] {
	case '/':
		return r.endTag()
	case '?':
		return r.instruction()
	case '!':
	default:
		return r.startTag()
	}
	switch {
	case r.has("<!--"):
		return r.comment()
	case r.has("<![CDATA["):
		return r.cdata()
	case r.has("<!DOCTYPE"):
		return Item{}, r.fault("a document type declaration is not allowed")
	}
	return Item{}, r.fault("a markup declaration is not allowed")
}

// finish returns the error for the end of the input, which is io.EOF if the document is complete.
func (r *Reader) finish() error {
	switch {
	case r.failed != io.EOF:
		return r.failed
	case len(r.open) > 0:
		return r.fault("the document ends within the element %s", r.open[len(r.open)-1].name())
	case !r.rootOpened:
		return r.fault("the document has no root element")
	}
	return io.EOF
}

func (o opened) name() string {
	if o.prefix == "" {
		return o.local
	}
	return o.prefix + ":" + o.local
}

// more refills the window, keeping the unconsumed bytes. It returns false at the end of the input or after an error;
// r.failed then holds the cause.
func (r *Reader) more() bool {
	if r.failed != nil {
		return false
	}
	if r.from > 0 {
		r.Here()
		r.before += int64(r.from)
		r.to = copy(r.window[:], r.window[r.from:r.to])
		r.from, r.counted = 0, 0
	}
	for range 100 {
		n, err := r.in.Read(r.window[r.to:])
		r.to += n
		if r.before+int64(r.to) > r.limits.Bytes {
			r.failed = r.fault("the document is longer than %d bytes", r.limits.Bytes)
			return false
		}
		if m, ok := errors.AsType[*misencoded](err); ok {
			err = r.fault("%s", m.Error())
		}
		if err != nil {
			r.failed = err
		}
		if n > 0 || err != nil {
			return n > 0
		}
	}
	r.failed = io.ErrNoProgress
	return false
}

// peek returns the next byte without consuming it. what names the current construct, in case the input ends there.
func (r *Reader) peek(what string) (byte, error) {
	if r.from < r.to || r.more() {
		return r.window[r.from], nil
	}
	return 0, r.cut(what)
}

// has reports whether the remaining input starts with literal, without consuming it.
func (r *Reader) has(literal string) bool {
	for r.to-r.from < len(literal) {
		if !r.more() {
			return false
		}
	}
	return string(r.window[r.from:r.from+len(literal)]) == literal
}

// take consumes literal if the remaining input starts with it.
func (r *Reader) take(literal string) bool {
	if !r.has(literal) {
		return false
	}
	r.from += len(literal)
	return true
}

// cut returns the error for truncated input.
func (r *Reader) cut(within string) error {
	if r.failed != nil && r.failed != io.EOF {
		return r.failed
	}
	return r.fault("the document ends within %s", within)
}

// fault returns a syntax error located at the next byte.
func (r *Reader) fault(format string, a ...any) error {
	at := r.Here()
	return &SyntaxError{Offset: at.Offset, Line: at.Line, Column: at.Column, What: fmt.Sprintf(format, a...)}
}

// count adds n to the number of items read and enforces Limits.Items.
func (r *Reader) count(n int) error {
	if r.items += int64(n); r.items > r.limits.Items {
		return r.fault("the document has more than %d elements, attributes, comments and CDATA sections", r.limits.Items)
	}
	return nil
}
