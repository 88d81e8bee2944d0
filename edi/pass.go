package edi

import (
	"crypto/sha256"
	"strings"
)

// Pass is the syntax-independent state of one scan of an interchange.
type Pass struct {
	Findings
	Payload    *Payload
	Tolerance  Tolerance
	Limit      int64 // size limit of a message, in bytes
	Chunk      int   // bytes per read from a spool file; 0 means the default
	Undigested bool  // skip all digests
	Check      func(ic *Interchange, i int, b *Body) []*Error
	Visit      func(i int, b *Body) error

	Lex     *Lexer
	Content *ContentDigest
	Next    int     // index of the first unprocessed segment in Lex.Segments
	Open    int     // index of the open message's header in Lex.Segments, or -1
	Before  int     // number of segments before that header
	Group   int     // index of the open group, or -1
	Seen    Class   // byte classes seen in the input blocks that contain the open message
	Breaks  *Breaks // line breaks that were removed

	Released bool // a release character was seen since the caller last cleared this field

	buffers *buffers
	refs    References
	text    strings.Builder // of the messages' references
	groups  map[string]bool
	wrapped []byte // the interchange as sent, where line ends are taken out
}

const (
	scanBlock = 32 << 10

	// maxMarks is the delimiters in one message. Each is held in four bytes beside the one
	// that it is. Real messages have five or six to a segment, so that the bound on those
	// comes first; what is nothing but delimiters ends here.
	maxMarks = 8 << 20
	// segmentRoom is where room for segments stops to be doubled: what a Dialect allows
	// in one message at most.
	segmentRoom = 1_000_000
)

// Begin prepares to scan ic, and must be paired with End. The decode function converts values to UTF-8 for reading, and
// the digested function does the same for the content digest. Either may be nil if no conversion is needed.
func (p *Pass) Begin(ic *Interchange, d *Dialect, decode, digested func([]byte) string) {
	ic.Groups, ic.Messages, ic.Errors, ic.MessageErrors = nil, nil, nil, nil
	ic.DroppedErrors, ic.DroppedRefusals, ic.Segments, ic.Complete = 0, 0, 0, false
	p.IC, p.Dialect, p.Open, p.Group = ic, d, -1, -1
	p.buffers = takeBuffers()
	p.Lex, p.Content = &p.buffers.lex, p.buffers.content
	p.Lex.Reset(ic.Delimiters, decode)
	p.Lex.short = d.ShortTags
	p.Content.Reset(d.Syntax, digested)
	p.Content.off = p.Undigested
}

// End releases the buffers taken by Begin.
func (p *Pass) End() { p.buffers.giveBack() }

// Read scans the payload, starting at the given offset. It calls the segments function whenever the lexer has produced
// more segments, and the finish function at the end of the text. If the scan is stopped, ContentSHA256 is derived from
// PayloadSHA256, so that only a byte-identical interchange has the same digest.
func (p *Pass) Read(from int64, segments, finish func() error) error {
	if err := p.lead(); err != nil {
		return err
	}
	if p.IC.TooManyMessages {
		p.tooManyMessages(Location{Offset: p.IC.Offset})
	} else if err := p.run(from, segments, finish); err != nil {
		return err
	}
	p.gaps()
	if p.Undigested {
		return nil
	}
	p.IC.ContentSHA256 = p.Content.Sum()
	if p.Stopped {
		p.IC.ContentSHA256 = sha256.Sum256(append([]byte("edigw unread 1 "+p.Dialect.Syntax+"\n"), p.IC.PayloadSHA256[:]...))
	}
	return nil
}

func (p *Pass) run(from int64, segments, finish func() error) error {
	w, err := p.window(from)
	if err != nil || p.Stopped {
		return err
	}
	if err := w.Slide(0); err != nil {
		return err
	}
	p.Lex.Window(w.Raw, w.At)
	for {
		p.Lex.Seen = 0
		p.Lex.Lex(scanBlock)
		p.Seen |= p.Lex.Seen
		if err := segments(); err != nil || p.Stopped {
			return err
		}
		left := p.Lex.Left()
		if p.limit(p.Lex.Held(p.keep())); p.Stopped {
			return nil
		}
		switch {
		case !left && !w.More():
			return finish()
		case !left:
			if err := w.Slide(p.drop()); err != nil {
				return err
			}
			p.Lex.Window(w.Raw, w.At)
		case w.InMemory() && p.keep() > 4096 && p.keep() > len(p.Lex.Segments)/8*7: // little is left to move
			w.Skip(p.drop())
		}
	}
}

// keep is the first segment that is still needed.
func (p *Pass) keep() int {
	if p.Open >= 0 {
		return p.Open
	}
	return p.Next
}

// drop lets go of what is not needed and gives its length in bytes.
func (p *Pass) drop() int {
	n := p.keep()
	by := p.Lex.Drop(n)
	p.Next -= n
	if p.Open >= 0 {
		p.Open = 0
	}
	return by
}

func (p *Pass) tooLarge(size, marks int) bool { return int64(size) > p.Limit || marks > maxMarks }

// limit stops at a message, or a segment, that is larger than we hold.
func (p *Pass) limit(size, marks int) {
	switch {
	case p.tooLarge(size, marks):
		at := Location{Offset: p.Lex.Offset(p.keep()), Segment: p.IC.Segments + 1}
		if p.Open >= 0 {
			p.IC.Segments = p.Before
			delete(p.IC.MessageErrors, p.Message()) // how far it was read is chance
			at = p.Lex.Segments[p.Open].Location(0, 0)
		}
		p.Stop("message-too-large", p.Dialect.TooLarge, at, "a %s exceeds the limit of %d bytes or %d delimiters", p.Dialect.Message, p.Limit, maxMarks)
	case p.Open >= 0 && p.Next-p.Open >= p.Dialect.MaxSegments: // the trailer is not counted yet
		at := p.Lex.Segments[p.Open].Location(0, 0)
		p.IC.Segments = p.Before
		p.Stop("message-too-large", p.Dialect.TooMany, at, "a %s has more than %d segments", p.Dialect.Message, p.Dialect.MaxSegments)
	}
}

// Fits reports whether the open message, including the current segment, is within the limits. If not, it stops the
// scan.
func (p *Pass) Fits() bool {
	p.limit(p.Lex.Span(p.Open, p.Next+1))
	return !p.Stopped
}

// Count assigns a number to the current segment and reports whether the segment may be read. A segment outside any
// message has the same size limit as a message.
func (p *Pass) Count(seg *Segment) bool {
	p.IC.Segments++
	p.Released = p.Released || seg.Released()
	if p.Open >= 0 {
		seg.Number = int32(p.Next - p.Open + 1)
		return true
	}
	seg.Number = int32(p.IC.Segments)
	size, marks := p.Lex.Span(p.Next, p.Next+1)
	if p.tooLarge(size, marks) {
		p.IC.Segments--
		p.limit(size, marks)
		return false
	}
	return true
}

// Ordinary is the fast path: it consumes the well-formed user segments of the open message, and reports whether it
// consumed all that are available.
func (p *Pass) Ordinary() bool {
	high, released := p.High(), false
	list := p.Lex.Segments[p.Next:]
	number := int32(p.Next - p.Open + 1)
	n := 0
	for ; n < len(list); n++ {
		seg := &list[n]
		if !seg.user {
			break
		}
		seg.Number = number + int32(n)
		released = released || seg.released
		p.Content.Add(seg, high)
	}
	p.Next += n
	p.IC.Segments += n
	p.Released = p.Released || released
	return n == len(list)
}

// High reports whether the current segment may contain bytes ≥ 0x80.
func (p *Pass) High() bool { return p.Seen&ClassHigh != 0 }

// Message returns the index of the most recent message.
func (p *Pass) Message() int { return len(p.IC.Messages) - 1 }
