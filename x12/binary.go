package x12

import (
	"bytes"
	"strconv"

	"github.com/edigw/edigw/edi"
)

// binaryHead is the number of bytes read from a BIN or BDS to find its length element.
const binaryHead = 64

// binary parses the start of a BIN (length, data) or BDS (filter, length, data) at payload offset at, and returns the
// start and end offsets of its data. ok is false if the length is invalid or leaves no room for a terminator before
// offset size; the segment is then parsed like any other.
func binary(head []byte, at int64, d edi.Delimiters, size int64) (data, behind int64, ok bool) {
	length := 1 // position of the length element
	switch string(head[:min(3, len(head))]) {
	case "BIN":
	case "BDS":
		length = 2
	default:
		return 0, 0, false
	}
	if len(head) < 4 || head[3] != d.Element {
		return 0, 0, false
	}
	rest := head[4:]
	for ; ; length-- {
		end := bytes.IndexByte(rest, d.Element)
		if end < 0 || bytes.IndexByte(rest[:end], d.Terminator) >= 0 {
			return 0, 0, false
		}
		if length == 1 {
			text := string(rest[:end])
			n, err := strconv.ParseInt(text, 10, 64)
			data = at + int64(len(head)-len(rest)+end+1)
			behind = data + n
			return data, behind, err == nil && edi.Digits(text) && behind >= data && behind < size
		}
		rest = rest[end+1:]
	}
}
