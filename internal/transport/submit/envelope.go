package submit

import (
	"bufio"
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/edifact"
	"github.com/edigw/edigw/partners"
	"github.com/edigw/edigw/x12"
)

const (
	syntaxEDIFACT = "edifact"
	syntaxX12     = "x12"

	// placeholder stands for the control numbers until the message is accepted.
	placeholder = "1"
)

// bare describes messages without an envelope: UNH to UNT, or ST to SE.
type bare struct {
	text       *edi.Payload
	start      int64 // of the first message
	syntax     string
	delimiters edi.Delimiters
	lineEnd    string // follows each terminator
	test       bool   // the envelope must mark them as test data

	set     string // the type of the first message
	version string // X12 only: GS08 if the message determines it
}

// recogniseBare returns the bare messages that start with head at the given offset, or nil.
func recogniseBare(text *edi.Payload, start int64, head []byte) *bare {
	b := &bare{text: text, start: start, syntax: syntaxEDIFACT,
		delimiters: edi.Delimiters{Component: ':', Element: '+', Decimal: '.', Release: '?', Terminator: '\'', Explicit: true}}
	if len(head) > 9 && bytes.HasPrefix(head, []byte("UNA")) {
		b.delimiters = edi.Delimiters{Component: head[3], Element: head[4], Decimal: head[5], Release: head[6], Terminator: head[8], Explicit: true}
		if head[6] == ' ' {
			b.delimiters.Release = 0
		}
		rest := bytes.TrimLeft(head[9:], " \t\r\n")
		b.start, head = start+int64(len(head)-len(rest)), rest
	}
	switch {
	case bytes.HasPrefix(head, []byte{'U', 'N', 'H', b.delimiters.Element}):
		if unh := edi.NewBody(head, 0, 1, b.delimiters, nil).Segments; len(unh) > 0 {
			b.set = unh[0].Get(2, 1)
		}
	case b.start == start && len(head) > 3 && bytes.HasPrefix(head, []byte("ST")) && x12.Leads(head):
		element := head[2]
		end := bytes.IndexFunc(head, func(r rune) bool {
			return r != rune(element) && r != ' ' && (r >= utf8.RuneSelf || !edi.Alphanumeric(byte(r)))
		})
		if end < 0 {
			return nil
		}
		b.syntax, b.delimiters = syntaxX12, edi.Delimiters{Element: element, Component: '>', Repetition: '^', Terminator: head[end], Explicit: true}
		values := strings.Split(string(head[:end]), string(rune(element)))
		if b.set = values[1]; len(values) > 3 && len(values[3]) >= 6 && edi.Digits(values[3][:6]) {
			b.version = values[3]
		}
	default:
		return nil
	}
	if _, rest, found := bytes.Cut(head, []byte{b.delimiters.Terminator}); found {
		b.lineEnd = string(rest[:min(2, len(rest)-len(bytes.TrimLeft(rest, "\r\n")))])
	}
	return b
}

// envelope is the text around bare messages.
type envelope struct {
	header  []byte
	trailer func(messages int) string
	charset *edi.Charset // EDIFACT only
}

// wrap returns the messages inside an envelope whose control numbers are placeholders.
func (j *job) wrap(b *bare) (*edi.Payload, error) {
	p := j.partner
	if p == nil {
		return nil, notConfigured("Messages without an envelope do not name their recipient. Name the partner in the submission.")
	}
	if err := checkChannel(p); err != nil {
		return nil, err
	}
	from, ok := chooseAddress(p.Send.From, j.Directory.Addresses(p.Organisation), b.syntax)
	if !ok {
		return nil, notConfigured("Organisation %s has no identifier that suits an %s envelope. Add one, or set send.from for partner %s.",
			p.Organisation, strings.ToUpper(b.syntax), p.ID)
	}
	to, ok := chooseAddress(p.Send.To, p.Identifiers, b.syntax)
	if !ok {
		return nil, notConfigured("Partner %s has no identifier that suits an %s envelope. Add one, or set its send.to.", p.ID, strings.ToUpper(b.syntax))
	}
	write := j.edifactEnvelope
	if b.syntax == syntaxX12 {
		write = j.x12Envelope
	}
	e, err := write(b, from, to)
	if err != nil {
		return nil, err
	}

	c := &copier{bare: b, envelope: e}
	if e.charset != nil {
		if c.decode, err = isUTF8(b.text.Reader(b.start, b.text.Size()-b.start)); err != nil {
			return nil, err
		}
	}
	j.locate, j.bare = c.locate, b
	r, w := io.Pipe()
	copied := make(chan struct{})
	go func() {
		defer close(copied)
		w.CloseWithError(c.copy(w))
	}()
	wrapped, err := j.Spool.Take(p, r, -1, MaxSize, j.spooled...)
	_ = r.Close() // always nil; it stops the copy if the spool has given up
	<-copied
	if fault := edi.AsError(err); fault != nil {
		j.locate = nil // the offset is already one in the submitted text
		return nil, j.refuse(fault)
	}
	if err != nil {
		return nil, err
	}
	j.open = append(j.open, wrapped)
	return wrapped.Payload, nil
}

// x12Qualifiers and edifactQualifiers are the qualifiers that exist in only one of the syntaxes.
var (
	x12Qualifiers     = []string{"01", "02", "03", "04", "07", "08", "09", "ZZ"}
	edifactQualifiers = []string{"1", "4", "5", "8", "9", "ZZZ"}
)

// chooseAddress returns the configured address, or else the identifier that best suits the syntax.
func chooseAddress(configured partners.Identifier, list []partners.Identifier, syntax string) (edi.Party, bool) {
	if configured.ID != "" {
		return edi.Party{ID: configured.ID, Qualifier: configured.Qualifier}, true
	}
	own, foreign := edifactQualifiers, x12Qualifiers
	if syntax == syntaxX12 {
		own, foreign = foreign, own
	}
	var best edi.Party
	bestRank := 0
	for _, id := range list {
		rank := 2
		switch {
		case syntax == syntaxX12 && (len(id.Qualifier) != 2 || len(id.ID) > 15), len(id.Qualifier) > 3, len(id.ID) > 35:
			continue
		case syntax == syntaxX12 && slices.Contains(own, id.Qualifier):
			rank = 3 // 14 is a GLN in EDIFACT, but a D-U-N-S number with a suffix in X12
		case slices.Contains(foreign, id.Qualifier):
			rank = 1
		}
		if rank > bestRank {
			best, bestRank = edi.Party{ID: id.ID, Qualifier: id.Qualifier}, rank
		}
	}
	return best, bestRank > 0
}

func (j *job) edifactEnvelope(b *bare, from, to edi.Party) (*envelope, error) {
	send := &j.partner.Send
	e := edifact.Envelope{SyntaxID: cmp.Or(send.Charset, "UNOC"), Sender: from, Recipient: to, Prepared: j.Store.Now().UTC(),
		Reference: placeholder, AckRequested: send.ExpectAcknowledgement == "always", Test: send.Test || b.test, Delimiters: b.delimiters}
	guided, _ := j.guideEnvelope(b)
	e.Password, e.ApplicationReference, e.Agreement = [2]string{guided.Password, guided.PasswordQualifier}, guided.ApplicationReference, guided.Agreement
	if e.SyntaxID > "UNOF" { // introduced by syntax version 4, which has a repetition separator
		e.SyntaxVersion, b.delimiters.Repetition = "4", '*'
		e.Delimiters = b.delimiters
	}
	w := edifact.NewWriter(e)
	header := append(bytes.Clone(w.Bytes()), b.lineEnd...)
	ic, err := edifact.Reader{}.Split(edi.Bytes(header), 0)
	if fault := edi.AsError(err); fault != nil {
		return nil, j.refuse(fault)
	}
	if err != nil {
		return nil, err
	}
	d := b.delimiters
	return &envelope{header: header, charset: new(edifact.Reader{}.TextCharset(ic)), trailer: func(messages int) string {
		return fmt.Sprintf("UNZ%c%d%c%s%c%s", d.Element, messages, d.Element, placeholder, d.Terminator, b.lineEnd)
	}}, nil
}

func (j *job) x12Envelope(b *bare, from, to edi.Party) (*envelope, error) {
	send := &j.partner.Send
	group := x12.FunctionalID(b.set)
	if group == "" {
		return nil, invalid("The functional identifier (GS01) of transaction set %q is not known. Submit a finished interchange.", b.set)
	}
	version := "004010"
	if configured, ok := strings.CutPrefix(send.Format, "x12-"); ok {
		version = configured
	}
	guided, guideVersion := j.guideEnvelope(b)
	version = cmp.Or(b.version, guideVersion, version)
	d, want := &b.delimiters, guided.Delimiters
	if cmp.Or(want.Element, d.Element) != d.Element || cmp.Or(want.Terminator, d.Terminator) != d.Terminator {
		return nil, invalid("The guide of partner %s requires the element separator %q and the segment terminator %q. Submit the "+
			"messages with those.", j.partner.ID, cmp.Or(want.Element, d.Element), cmp.Or(want.Terminator, d.Terminator))
	}
	for _, prescribed := range []byte{want.Component, want.Repetition} {
		if prescribed == d.Element || prescribed == d.Terminator {
			return nil, invalid("The guide of partner %s makes %q the component or repetition separator. Submit the messages with "+
				"another element separator and segment terminator.", j.partner.ID, prescribed)
		}
	}
	d.Component = cmp.Or(want.Component, distinct(d.Component, `>:\<`, d.Element, d.Terminator, want.Repetition))
	d.Repetition = cmp.Or(want.Repetition, distinct(d.Repetition, "^`{[", d.Element, d.Terminator, d.Component))
	w, err := x12.NewWriter(x12.Envelope{Version: version[:5], Sender: from, Recipient: to, Prepared: j.Store.Now().UTC(),
		Reference: placeholder, Test: send.Test || b.test, LineEnd: b.lineEnd, Delimiters: b.delimiters})
	if err != nil {
		return nil, notConfigured("Cannot write the envelope for partner %s: %v. Correct send.from or send.to.", j.partner.ID, err)
	}
	w.Group(group, cmp.Or(send.ApplicationSender, from.ID), cmp.Or(send.ApplicationRecipient, to.ID), placeholder, version)
	closed, err := w.Close()
	if err != nil {
		return nil, err
	}
	return &envelope{header: closed[:bytes.LastIndex(closed, []byte("IEA"))], trailer: func(messages int) string {
		end := string([]byte{d.Terminator}) + b.lineEnd
		return fmt.Sprintf("GE%c%d%c%s%sIEA%c1%c%09s%s", d.Element, messages, d.Element, placeholder, end, d.Element, d.Element, placeholder, end)
	}}, nil
}

// distinct returns a delimiter or, if it is taken, the first alternative that is not. The four delimiters of an X12
// interchange must differ.
func distinct(delimiter byte, alternatives string, taken ...byte) byte {
	for i := 0; slices.Contains(taken, delimiter); i++ {
		delimiter = alternatives[i]
	}
	return delimiter
}

func isUTF8(r io.Reader) (bool, error) {
	for in := bufio.NewReaderSize(r, 32<<10); ; {
		switch c, size, err := in.ReadRune(); {
		case err != nil:
			return true, ignoreEOF(err)
		case c == utf8.RuneError && size == 1:
			return false, nil
		}
	}
}

func ignoreEOF(err error) error {
	if errors.Is(err, io.EOF) {
		return nil
	}
	return err
}

// copier writes bare messages inside their envelope. It converts UTF-8 to the envelope's character set, and counts the
// messages. Text that is not UTF-8 is taken to be in that character set already.
type copier struct {
	*bare
	*envelope
	decode bool

	read, written int64 // offsets in the submitted and the enveloped text
	stopAt        int64 // if positive, copying ends when written passes this offset
}

// errStopped ends a copy at copier.stopAt.
var errStopped = errors.New("stopped")

func (c *copier) copy(to io.Writer) error {
	const endOfFile = 0x1a
	in, out := bufio.NewReaderSize(c.text.Reader(c.start, c.text.Size()-c.start), 32<<10), bufio.NewWriterSize(to, 32<<10)
	d, header := c.delimiters, []byte{'U', 'N', 'H', c.delimiters.Element}
	if c.syntax == syntaxX12 {
		header = []byte{'S', 'T', d.Element}
	}
	_, _ = out.Write(c.header) // Flush reports the error
	c.read, c.written = c.start, int64(len(c.header))
	messages, segment, betweenSegments, released := 0, 0, true, false
	var encoded []byte
	var segmentStart int64
	here := func() edi.Location {
		head, _ := c.text.Slice(segmentStart, min(3, c.text.Size()-segmentStart)) // without it, the tag is only omitted
		tag, _, _ := bytes.Cut(head, []byte{d.Element})
		return edi.Location{Offset: c.read, Segment: segment, Tag: strings.ToValidUTF8(string(tag), "?")}
	}
	for {
		b, err := in.ReadByte()
		if err != nil {
			if err = ignoreEOF(err); err == nil && !betweenSegments {
				err = &edi.Error{Code: "terminator-missing", Severity: edi.SeverityError, Location: here(),
					Text: fmt.Sprintf("the last segment does not end with the terminator %q; the text may be incomplete", d.Terminator)}
			}
			if err != nil {
				return err
			}
			_, _ = out.WriteString(c.trailer(messages))
			return out.Flush()
		}
		size := 1
		encoded = append(encoded[:0], b)
		if betweenSegments && !edi.Blank(b) && b != endOfFile && b != 0 {
			betweenSegments, segmentStart = false, c.read
			if b == header[0] {
				if rest, _ := in.Peek(len(header) - 1); bytes.Equal(rest, header[1:]) { // a short read is no header
					messages, segment = messages+1, 0
				}
			}
			segment++
		}
		switch {
		case betweenSegments && (b == endOfFile || b == 0):
			encoded = encoded[:0]
		case b >= utf8.RuneSelf && c.decode:
			_ = in.UnreadByte() // cannot fail after a read
			var r rune
			if r, size, err = in.ReadRune(); err != nil {
				return err
			}
			// Append writes a question mark for a missing character. Bytes below 0xA0 are read as Windows-1252, but not standard.
			if encoded = c.charset.Append(encoded[:0], r); c.charset.ASCII || len(encoded) == 1 && encoded[0] < 0xa0 {
				return &edi.Error{Code: "character-not-in-charset", Severity: edi.SeverityError, Location: here(),
					Text: fmt.Sprintf("the character %q is not in the partner's character set; replace it, or set send.charset to UNOW if the partner accepts UTF-8", r)}
			}
		case released:
		case b == d.Terminator:
			betweenSegments = true
		case c.syntax == syntaxEDIFACT && d.Repetition != 0 && b == d.Repetition && d.Release != 0:
			encoded = append(encoded[:0], d.Release, b) // it was data in the bare message
		}
		released = !released && d.Release != 0 && b == d.Release
		if c.written += int64(len(encoded)); c.stopAt > 0 && c.written > c.stopAt {
			return errStopped
		}
		c.read += int64(size)
		if _, err := out.Write(encoded); err != nil {
			return err
		}
	}
}

// locate converts an offset in the enveloped text to one in the submitted text, by copying again up to that offset.
// Beyond the first mebibyte it ignores the conversion of characters, and the result may be a little too low.
func (c *copier) locate(offset int64) int64 {
	const exactUntil = 1 << 20
	header := int64(len(c.header))
	if offset <= header || offset > exactUntil {
		return min(c.start+max(offset-header, 0), c.text.Size())
	}
	again := copier{bare: c.bare, envelope: c.envelope, decode: c.decode, stopAt: offset}
	_ = again.copy(io.Discard) // it has succeeded before
	return again.read
}
