// Package invoic generates the EDIFACT D.96A INVOIC interchanges that the receive benchmarks send. The sender is
// 9520001000010 and the recipient is 9520002000019, both with qualifier 14. The argument n determines the control
// reference, the document number and the delivery note, so different values of n give invoices for different goods.
package invoic

import (
	"bytes"
	_ "embed"
	"sync"
)

// Sender and Recipient are the addresses in UNB elements 0004 and 0010. Qualifier is their qualifier (element 0007).
const (
	Sender    = "9520001000010"
	Recipient = "9520002000019"
	Qualifier = "14"
)

//go:embed twenty-lines.edi
var twenty []byte

// What stands in twenty-lines.edi in place of the control reference (twice) and
// of the document's number.
const (
	reference = "00000000000001" // UNB 0020, an..14
	number    = "RE000000000001" // BGM 1004
	delivery  = "LS-77120"       // RFF+DQ
)

// TwentyLines returns interchange n (0 ≤ n < 10¹²), which contains one invoice of 20 lines and is about 4 KB long.
func TwentyLines(n int64) []byte {
	t := NewTemplate(0)
	return t.Set(n)
}

// A Template generates interchanges cheaply by overwriting the numbers in one buffer. It is not safe for concurrent
// use.
type Template struct {
	text       []byte
	references [2]int
	number     int
	deliveries []int
}

// NewTemplate returns a template of the 20-line invoice. The head parameter gives the number of spare bytes to reserve
// at the start of the buffer.
func NewTemplate(head int) *Template { return newTemplate(head, twenty) }

// NewOrdinaryTemplate is like NewTemplate, with realistic lines.
func NewOrdinaryTemplate(head int) *Template { return newTemplate(head, ordinary()) }

var ordinary = sync.OnceValue(func() []byte { return Realistic(twenty) })

func newTemplate(head int, text []byte) *Template {
	t := &Template{text: append(make([]byte, head, head+len(text)), text...)}
	t.references = [2]int{head + bytes.Index(text, []byte(reference)), head + bytes.LastIndex(text, []byte(reference))}
	t.number = head + bytes.Index(text, []byte(number))
	for at := bytes.LastIndex(text, []byte(delivery)); at >= 0; at = bytes.LastIndex(text[:at], []byte(delivery)) {
		t.deliveries = append(t.deliveries, head+at)
	}
	return t
}

// Set writes interchange n into the buffer and returns the buffer, including the spare bytes at its start. The result
// is valid until the next call.
func (t *Template) Set(n int64) []byte {
	for _, at := range t.references {
		digits(t.text[at:at+len(reference)], n)
	}
	digits(t.text[t.number+2:t.number+len(number)], n)
	for _, at := range t.deliveries {
		digits(t.text[at+1:at+len(delivery)], n)
	}
	return t.text
}

// From sets the sender's address. The address must have the same length as Sender.
func (t *Template) From(address string) {
	for rest := t.text; ; {
		at := bytes.Index(rest, []byte(Sender))
		if at < 0 {
			return
		}
		copy(rest[at:at+len(Sender)], address)
		rest = rest[at+len(Sender):]
	}
}

// digits writes n with leading zeros.
func digits(b []byte, n int64) {
	for i := len(b) - 1; i >= 0; i-- {
		b[i] = byte('0' + n%10)
		n /= 10
	}
}
