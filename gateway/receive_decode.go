package gateway

import (
	"bufio"
	"compress/flate"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/partners"
)

// Limits on what an undeclared gzip payload may expand to.
const (
	maxDecoded      = 256 << 20
	maxDecodedRatio = 200      // decoded bytes per received byte
	minDecoded      = 16 << 20 // bytes allowed whatever the ratio
	maxDecodings    = 3        // layers, such as UTF-16 inside gzip
)

// Decode decodes a payload that contains gzip data or UTF-16 interchanges, so that Walk reads the same text that
// Receive would read. The caller must close the result. Decode returns nil if p needs no decoding, and an *edi.Error if
// p is damaged or expands beyond the size limit.
func Decode(p *edi.Payload, formats []Format, o Reading) (*Spooled, error) {
	d := decoder{formats: formats, read: o, spool: &Spool{}, limit: decodedLimit(p.Size(), 0)}
	text, _, err := d.decode(p, nil)
	return text, err
}

// decodedLimit returns the size that a payload of the given size may expand to. maxBody is the
// transport's limit, or 0.
func decodedLimit(size, maxBody int64) int64 {
	limit := min(maxDecoded, max(minDecoded, size*maxDecodedRatio))
	if maxBody > 0 {
		limit = min(limit, maxBody)
	}
	return max(limit, 2*size) // converting UTF-16 to UTF-8 can add half
}

// decodable reports whether fault is about data that a decoder can turn into text.
func decodable(fault *edi.Error) bool {
	return fault != nil && fault.Code == edi.CodeFormat && (fault.Value == edi.FormatGzip || fault.Value == edi.FormatUTF16)
}

// decoder removes the encodings that a sender applied without declaring them.
type decoder struct {
	formats []Format
	read    Reading
	readAs  func(sender edi.Party) Reading // of an interchange's owner; nil means read
	spool   *Spool
	partner *partners.Partner // whose share of the spool is used
	limit   int64             // of the decoded text

	// keepReceived puts the received bytes before the decoded text. Both are then stored as one
	// payload: the delivery and its evidence refer to the first half, and the interchanges to the
	// second, so that nothing has to be decoded again for drift comparison, replay or deferred work.
	keepReceived bool
}

// encoded is a range of a payload that needs decoding.
type encoded struct {
	format   string
	from, to int64
}

// decode returns the decoded form of received and the offsets at which its parts end, or nil if
// nothing in it is encoded.
func (d *decoder) decode(received *edi.Payload, ends []int64) (text *Spooled, _ []int64, err error) {
	p, from, prefix := received, int64(0), int64(0)
	if d.keepReceived {
		prefix = received.Size()
	}
	for range maxDecodings {
		var ranges []encoded
		if ranges, err = d.find(p, from, ends); err != nil || len(ranges) == 0 {
			break
		}
		var next *Spooled
		next, ends, err = d.take(received.Reader(0, prefix), prefix, p, from, ends, ranges)
		if text != nil {
			_ = text.Close() // an unlinked file: there is nothing to recover
		}
		if text = next; err != nil {
			break
		}
		p, from = text.Payload, prefix
	}
	if err != nil && text != nil {
		return nil, nil, errors.Join(err, text.Close())
	}
	return text, ends, err
}

// find lists the encoded ranges of p from offset from on.
func (d *decoder) find(p *edi.Payload, from int64, ends []int64) (ranges []encoded, err error) {
	o, previous := d.read, from
	o.Undigested = true
	err = walkParts(p, from, ends, d.formats, o, func(_ *Format, ic *edi.Interchange, fault *edi.Error) error {
		if i, _ := slices.BinarySearch(ends, ic.Offset+1); i > 0 {
			previous = max(previous, ends[i-1])
		}
		if decodable(fault) {
			r := encoded{fault.Value, ic.Offset, ic.Offset + ic.Length}
			if r.format == edi.FormatUTF16 { // its first bytes may have been skipped as padding
				r.from = previous
			}
			ranges = append(ranges, r)
		}
		previous = ic.Offset + ic.Length
		return nil
	})
	if errors.Is(err, ErrTooMany) { // reported when the text is read
		return nil, nil
	}
	return ranges, err
}

// take spools prefix bytes of head, followed by p from offset from on with the ranges decoded.
func (d *decoder) take(head io.Reader, prefix int64, p *edi.Payload, from int64, ends []int64, ranges []encoded) (*Spooled, []int64, error) {
	r, w := io.Pipe()
	out := &countingWriter{w: w}
	var decodedEnds []int64
	write := func() error {
		if _, err := io.Copy(out, head); err != nil {
			return err
		}
		for _, end := range append(slices.Clone(ends), p.Size()) {
			for ; len(ranges) > 0 && ranges[0].to <= end; ranges = ranges[1:] {
				if _, err := io.Copy(out, p.Reader(from, ranges[0].from-from)); err != nil {
					return err
				}
				if err := d.write(out, p, ranges[0]); err != nil {
					return err
				}
				from = ranges[0].to
			}
			if _, err := io.Copy(out, p.Reader(from, end-from)); err != nil {
				return err
			}
			from, decodedEnds = end, append(decodedEnds, out.n)
		}
		return nil
	}
	done := make(chan struct{})
	go func() {
		defer close(done)
		_ = w.CloseWithError(write()) // always returns nil
	}()
	text, err := d.spool.Take(d.partner, r, -1, prefix+d.limit)
	_ = r.Close() // stops the writer; always returns nil
	<-done
	if errors.Is(err, ErrTooLarge) {
		err = &edi.Error{Code: edi.CodeFormat, Severity: edi.SeverityError, Value: edi.FormatGzip,
			Text: fmt.Sprintf("the gzip data expands to more than %d bytes; send it uncompressed or in several deliveries", d.limit)}
	}
	return text, decodedEnds, err
}

// write decodes one range.
func (d *decoder) write(w io.Writer, p *edi.Payload, r encoded) error {
	if r.format == edi.FormatUTF16 {
		return edi.DecodeUTF16(w, p, r.from, r.to, d.charset)
	}
	return gunzip(w, p.Reader(r.from, r.to-r.from))
}

// charset returns the character set in which the interchange that starts with head will be read.
func (d *decoder) charset(head []byte) edi.Charset {
	p := edi.Bytes(head)
	if f, err := formatAt(p, d.formats, 0); err == nil && f.Charset != nil {
		// A faulty header is reported when the decoded text is read.
		if ic, _ := f.Split(p, 0, d.read); ic != nil {
			if d.readAs != nil {
				return f.Charset(ic, d.readAs(ic.Sender))
			}
			return f.Charset(ic, d.read)
		}
	}
	utf8, _ := edi.NamedCharset("UTF-8")
	return utf8
}

// gunzip decompresses the gzip members at the start of r and copies whatever follows
// them, so that every byte is accounted for later.
func gunzip(w io.Writer, r io.Reader) error {
	in := bufio.NewReader(r)
	var z gzip.Reader
	for {
		if magic, _ := in.Peek(3); string(magic) != "\x1F\x8B\x08" { // a read error recurs in Copy
			_, err := io.Copy(w, in)
			return err
		}
		err := z.Reset(in)
		if err == nil {
			z.Multistream(false)
			_, err = io.Copy(w, &z)
		}
		if _, corrupt := errors.AsType[flate.CorruptInputError](err); corrupt ||
			errors.Is(err, gzip.ErrChecksum) || errors.Is(err, gzip.ErrHeader) || errors.Is(err, io.ErrUnexpectedEOF) {
			return &edi.Error{Code: edi.CodeFormat, Severity: edi.SeverityError, Value: edi.FormatGzip,
				Text: "the gzip data is damaged or truncated; send the file again, in binary mode"}
		}
		if err != nil {
			return err
		}
	}
}

type countingWriter struct {
	w io.Writer
	n int64
}

func (c *countingWriter) Write(b []byte) (int, error) {
	n, err := c.w.Write(b)
	c.n += int64(n)
	return n, err
}
