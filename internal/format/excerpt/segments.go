package excerpt

import (
	"bytes"
	"slices"
	"strconv"

	"github.com/edigw/edigw/edi"
)

// segments writes an EDIFACT or X12 excerpt, given the tags of its trailers. It omits the groups that become empty.
func (x *writer) segments(messages []int, groupTrailer, trailer string) {
	ic := x.ic
	headerEnd := ic.Messages[0].Offset
	if len(ic.Groups) > 0 {
		headerEnd = ic.Groups[0].Offset
	}
	x.header(headerEnd)
	lineEnd := x.lineEndBefore(headerEnd)

	count := 0 // of groups, or of messages if there are none
	for len(messages) > 0 {
		g, n := ic.Messages[messages[0]].Group, 1
		for n < len(messages) && ic.Messages[messages[n]].Group == g {
			n++
		}
		if g < 0 {
			x.messages(messages[:n], lineEnd)
			count += n
		} else {
			x.group(messages[:n], groupTrailer, lineEnd)
			count++
		}
		messages = messages[n:]
	}
	last := &ic.Messages[len(ic.Messages)-1]
	x.trailer(trailer, count, max(last.Offset+last.Length, x.end()-piece), x.end())
	x.write(lineEnd)
}

// header writes the segments before the given offset. It omits TA1 segments, which every excerpt would repeat.
func (x *writer) header(end int64) {
	d := x.ic.Delimiters
	text := x.text(x.ic.Offset, min(end, x.ic.Offset+piece))
	if x.ic.Syntax == "x12" {
		length := 0
		for segment := range bytes.SplitAfterSeq(text, []byte{d.Terminator}) {
			if tag := bytes.TrimLeft(segment, "\r\n "); bytes.HasPrefix(tag, []byte{'T', 'A', '1', d.Element}) {
				x.write(text[:length+len(segment)-len(tag)])
				return
			}
			length += len(segment)
		}
	}
	x.copy(x.ic.Offset, end)
}

// group writes messages of one group between its header and trailer.
func (x *writer) group(messages []int, trailer string, lineEnd []byte) {
	all, g := x.ic.Messages, x.ic.Messages[messages[0]].Group
	first, last := messages[0], messages[len(messages)-1]
	for first > 0 && all[first-1].Group == g {
		first--
	}
	for last+1 < len(all) && all[last+1].Group == g {
		last++
	}
	x.copy(x.ic.Groups[g].Offset, all[first].Offset)
	x.messages(messages, lineEnd)
	from, to := all[last].Offset+all[last].Length, x.end()
	if int(g)+1 < len(x.ic.Groups) {
		to = x.ic.Groups[g+1].Offset
	}
	x.trailer(trailer, len(messages), from, min(to, from+piece))
	x.write(lineEnd)
}

func (x *writer) messages(messages []int, lineEnd []byte) {
	for _, i := range messages {
		m := &x.ic.Messages[i]
		x.copy(m.Offset, m.Offset+m.Length)
		x.write(lineEnd)
	}
}

// trailer copies the segment with the given tag from a range of the payload, with count as its first element.
func (x *writer) trailer(tag string, count int, from, to int64) {
	d := x.ic.Delimiters
	list := edi.NewBody(x.text(from, to), 0, 1, d, nil).Segments
	i := slices.IndexFunc(list, func(s edi.Segment) bool { return s.Is(tag) })
	if i < 0 {
		x.unfit("its trailer " + tag + " is missing")
		return
	}
	text := strconv.AppendInt(append([]byte(tag), d.Element), int64(count), 10)
	if elements := bytes.SplitN(list[i].Raw(), []byte{d.Element}, 3); len(elements) == 3 {
		text = append(append(text, d.Element), elements[2]...)
	}
	x.write(append(text, d.Terminator))
}

// lineEndBefore returns the line break, if any, that follows the terminator of the segment before the given offset.
func (x *writer) lineEndBefore(offset int64) []byte {
	text := x.text(max(x.ic.Offset, offset-piece), offset)
	gap := text[bytes.LastIndexByte(text, x.ic.Delimiters.Terminator)+1:]
	for _, lineEnd := range []string{"\r\n", "\n", "\r"} {
		if bytes.HasSuffix(gap, []byte(lineEnd)) {
			return []byte(lineEnd)
		}
	}
	return nil
}
