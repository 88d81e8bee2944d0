package scan

import (
	"bufio"
	"bytes"
	"io"
	"regexp"
	"strconv"
)

// fromLine starts each email of an mbox file with a sender and a time (RFC 4155), or with nothing.
var fromLine = regexp.MustCompile(`^From (.* [A-Z][a-z]{2} .*\d:\d\d.*|-? ?\r?)\n`)

func isFromLine(text []byte) bool { return hasPrefix(text, "From ") && fromLine.Match(text) }

// readMailbox reads an mbox file like a folder of emails.
func (p *pass) readMailbox(f file) {
	var emails []packed
	var from, at int64
	endEmail := func() {
		if at > from {
			emails = append(emails, f.section("email "+strconv.Itoa(len(emails)+1), from, at))
		}
	}
	in := bufio.NewReaderSize(f.Reader(0, f.Size()), 64<<10)
	for startsLine := true; p.ctx.Err() == nil; {
		line, err := in.ReadSlice('\n')
		if startsLine && isFromLine(line) {
			endEmail()
			from = at + int64(len(line))
		}
		at += int64(len(line))
		startsLine = err == nil
		if err == io.EOF {
			break
		}
		if err != nil && err != bufio.ErrBufferFull {
			p.fail(f.source, CannotOpen, describe(err))
			return
		}
	}
	endEmail()
	p.readMembers(f, emails)
}

// readAppleMail reads an .emlx file: a line with the length of the email, the email, and a property list.
func (p *pass) readAppleMail(f file, head []byte) {
	line, _, _ := bytes.Cut(head, []byte("\n"))
	from := int64(len(line) + 1)
	size, err := strconv.ParseInt(string(bytes.TrimSpace(line)), 10, 64)
	if err != nil || size < 0 || size > f.Size()-from {
		p.fail(f.source, BadContainer, "the Apple Mail file is damaged or truncated; save the email as .eml")
		return
	}
	p.readEmailAt(f, from, from+size)
}

func (p *pass) readEmailAt(f file, from, to int64) {
	p.readMembers(f, []packed{f.section("", from, to)})
}
