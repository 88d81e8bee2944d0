package edi

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"fmt"
	"io"
	"unicode/utf16"
	"unicode/utf8"
)

// wideHead is how much UTF-16 text is decoded to find an interchange's character set, in bytes.
const wideHead = 2 << 10

// startsWide reports whether b starts with an interchange header whose characters are separated
// by NUL bytes. For big-endian text, b starts at the second byte of the header.
func startsWide(b []byte) bool {
	if len(b) < 2 || b[1] != 0 {
		return false
	}
	var narrow [longestHead / 2]byte
	n := 0
	for ; n < len(narrow) && 2*n+1 < len(b) && b[2*n+1] == 0; n++ {
		narrow[n] = b[2*n]
	}
	return startsInterchange(narrow[:n])
}

// DecodeUTF16 copies the payload range [from, to) to w, converting any UTF-16 interchanges in that range. It accepts
// either byte order, with or without a byte order mark. Other bytes are copied unchanged.
//
// The charset function receives the start of each interchange as UTF-8 and returns the character set in which that
// interchange will be read. The interchange is written in that set, which restores the bytes that the file had before
// it was saved as UTF-16. A character outside the set is reported as an *Error.
func DecodeUTF16(w io.Writer, p *Payload, from, to int64, charset func(head []byte) Charset) error {
	out := bufio.NewWriter(w)
	in := bufio.NewReaderSize(nil, 2*wideHead)
	for from < to {
		header, err := findWide(p, from, to)
		if err != nil {
			return err
		}
		if header == to {
			if _, err := io.Copy(out, p.Reader(from, to-from)); err != nil {
				return err
			}
			break
		}
		n := min(header-from, wideHead)
		lead, err := p.Slice(header-n, n)
		if err != nil {
			return err
		}
		order, start := binary.ByteOrder(binary.LittleEndian), header
		if bigEndian(lead, header-from) {
			order, start = binary.BigEndian, header-1
		}
		// The byte order mark and the blank lines behind it belong to the encoding.
		kept := bytes.TrimRight(lead, "\x00\r\n \t")
		kept = bytes.TrimSuffix(bytes.TrimSuffix(kept, []byte("\xFF\xFE")), []byte("\xFE\xFF"))
		if _, err := io.Copy(out, p.Reader(from, header-n+int64(len(kept))-from)); err != nil {
			return err
		}
		in.Reset(p.Reader(start, to-start))
		read, err := transcode(out, in, order, charset)
		if fault := AsError(err); fault != nil {
			fault.Offset = start + read
		}
		if err != nil {
			return err
		}
		from = start + read
	}
	return out.Flush()
}

// findWide returns the offset of the first letter of the first UTF-16 header in from..to, or to.
func findWide(p *Payload, from, to int64) (int64, error) {
	for from < to {
		b, err := p.Slice(from, min(2*wideHead, to-from))
		if err != nil {
			return 0, err
		}
		n := len(b)
		if from+int64(n) < to {
			n -= longestHead
		}
		for i, c := range b[:n] {
			if (c == 'U' || c == 'I') && startsWide(b[i:]) {
				return from + int64(i), nil
			}
		}
		from += int64(n)
	}
	return to, nil
}

// bigEndian infers the byte order from lead, the bytes before the first letter of a header, which
// is distance bytes from the end of the preceding interchange.
func bigEndian(lead []byte, distance int64) bool {
	if len(lead) == 0 || lead[len(lead)-1] != 0 {
		return false
	}
	little, big := bytes.LastIndex(lead, []byte("\xFF\xFE")), bytes.LastIndex(lead, []byte("\xFE\xFF"))
	if little != big {
		return big > little
	}
	return distance%2 == 1
}

// transcode converts one interchange and the ASCII text behind it, and returns the number of
// bytes consumed. It stops behind the trailer at the next header or non-ASCII code unit, because
// whatever follows need not be UTF-16.
func transcode(out *bufio.Writer, in *bufio.Reader, order binary.ByteOrder, charset func([]byte) Charset) (int64, error) {
	head, err := in.Peek(wideHead)
	if err != nil && err != io.EOF {
		return 0, err
	}
	units := make([]uint16, len(head)/2)
	for i := range units {
		units[i] = order.Uint16(head[2*i:])
	}
	text := []byte(string(utf16.Decode(units)))
	set, trailer := charset(text), "UNZ"
	if text[0] == 'I' {
		trailer = "IEA"
	}
	var (
		read      int64
		recent    [5]byte // the last characters, without line breaks
		lineStart int     // characters since the last line break
		ended     bool
		buf       []byte
	)
	for {
		b, err := in.Peek(longestHead + 1)
		if len(b) < 2 {
			if err == io.EOF {
				err = nil
			}
			return read, err
		}
		r, size := rune(order.Uint16(b)), 2
		if ended && (r >= utf8.RuneSelf || startsWide(b[bytes.IndexByte(b[:2], byte(r)):])) {
			return read, nil
		}
		if utf16.IsSurrogate(r) && len(b) >= 4 {
			r, size = utf16.DecodeRune(r, rune(order.Uint16(b[2:]))), 4
		}
		if size == 4 && r == utf8.RuneError || utf16.IsSurrogate(r) {
			return read, &Error{Code: "character-invalid", Severity: SeverityError, Text: "the UTF-16 text contains an unpaired surrogate; the file is damaged"}
		}
		if buf = set.Append(buf[:0], r); r != '?' && string(buf) == "?" {
			return read, &Error{Code: "character-invalid", Severity: SeverityError, Text: fmt.Sprintf(
				"the UTF-16 text contains %#U, which is outside the interchange's character set %s; declare UNOW, or set reading.charset", r, set.Name)}
		}
		if _, err := out.Write(buf); err != nil {
			return read, err
		}
		if _, err := in.Discard(size); err != nil {
			return read, err
		}
		read += int64(size)
		if c := buf[0]; lineEnd(c) {
			lineStart = 0
		} else {
			copy(recent[:], recent[1:])
			recent[4] = c
			// A tag follows a terminator or a line break, and precedes an element separator.
			lineStart++
			starts := lineStart == 4 || !Alphanumeric(recent[0]) && recent[0] != c
			ended = ended || starts && string(recent[1:4]) == trailer && separator(c)
		}
	}
}
