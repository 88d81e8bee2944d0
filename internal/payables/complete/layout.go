package complete

import (
	"bytes"
	"encoding/hex"
	"fmt"
	"slices"
	"sync"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/format/codec"
	"github.com/edigw/edigw/internal/format/formats"
)

// span is a range of bytes in an interchange.
type span struct{ offset, length int64 }

// layout locates the messages of an interchange.
type layout struct {
	messages []edi.Message
	groups   []span // the header of each functional group
	head     span   // the bytes before the first group or message
	tail     span   // the end tag of an XML file
}

// layoutOf scans an interchange. The layout is empty if it cannot be read with the default settings.
func layoutOf(text []byte) (*layout, error) {
	all := formats.All(nil)
	at := slices.IndexFunc(all, func(f codec.Format) bool { return f.Leads(text) })
	if at < 0 {
		return &layout{}, nil
	}
	p := edi.Bytes(text)
	ic, _ := all[at].Split(p, 0, codec.Reading{}) // a fault that the partner's settings tolerate leaves the offsets valid
	if ic == nil {
		return &layout{}, nil
	}
	if err := all[at].Scan(p, ic, codec.Reading{}, func(int, *edi.Body) error { return nil }); err != nil {
		return nil, fmt.Errorf("scan the interchange: %w", err)
	}
	l := &layout{messages: ic.Messages, groups: make([]span, len(ic.Groups))}
	for _, m := range slices.Backward(ic.Messages) {
		if l.head.length = m.Offset; m.Group >= 0 {
			start := ic.Groups[m.Group].Offset
			l.groups[m.Group], l.head.length = span{start, m.Offset - start}, start
		}
	}
	if end := int64(bytes.LastIndex(text, []byte("</"))); ic.Syntax == edi.SyntaxXML && end > 0 {
		l.tail = span{end, int64(len(text)) - end}
	}
	return l, nil
}

// excerpt returns the headers and message i, or nil unless that message has the given digest. EDI trailers are left
// out, because their counts would be wrong.
func (l *layout) excerpt(i int, digest string) []span {
	if i >= len(l.messages) || hex.EncodeToString(l.messages[i].SHA256[:]) != digest {
		return nil
	}
	m, spans := l.messages[i], []span{l.head}
	if m.Group >= 0 {
		spans = append(spans, l.groups[m.Group])
	}
	if spans = append(spans, span{m.Offset, m.Length}); m.Offset+m.Length <= l.tail.offset {
		spans = append(spans, l.tail)
	}
	return slices.DeleteFunc(spans, func(s span) bool { return s.length == 0 })
}

// layoutCache keeps the latest layouts, so that an interchange is not scanned again for each of its invoices.
type layoutCache struct {
	mu      sync.Mutex
	entries [4]struct {
		digest [32]byte
		layout *layout
	}
	next int
}

func (c *layoutCache) of(digest [32]byte, scan func() (*layout, error)) (*layout, error) {
	c.mu.Lock()
	entries := c.entries
	c.mu.Unlock() // a scan may wait for the archive
	for _, e := range entries {
		if e.layout != nil && e.digest == digest {
			return e.layout, nil
		}
	}
	l, err := scan()
	if err == nil {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.entries[c.next].digest, c.entries[c.next].layout = digest, l
		c.next = (c.next + 1) % len(c.entries)
	}
	return l, err
}
