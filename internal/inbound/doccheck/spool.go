package doccheck

import (
	"bufio"
	"fmt"
	"os"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/doc/identity"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/inbound/admission"
)

// readAhead is how much of the file is read at once during a sequential pass.
const readAhead = 64 << 10

// Identities holds the digests, summary and profile of each message of an interchange, in order. They are in memory, or in
// an unlinked file when the interchange is too large to keep its documents.
type Identities struct {
	kept      []digests
	summaries []*identity.Facts // parallel to kept
	docs      []*model.Document // parallel to kept

	shipmentKeys int // in all summaries

	compact []byte // the records, instead of a file

	file  *Spool
	first int64   // file offset of the first record
	ends  []int64 // file offset of the end of each record
}

// Spool is the unlinked file that all interchanges of a delivery append their identities to. One file each
// would need 10,000 descriptors.
type Spool struct {
	*os.File
	writer *bufio.Writer
	size   int64
	record []byte // the record being written
	buf    []byte // the range that was last read
	from   int64  // file offset of buf
}

// NewSpool creates a spool in dir. The caller must close it.
func NewSpool(dir string) (*Spool, error) {
	file, err := admission.TempFile(dir)
	if err != nil {
		return nil, fmt.Errorf("create a temporary file for document identities: %w", err)
	}
	return &Spool{File: file, writer: bufio.NewWriterSize(file, readAhead)}, nil
}

// Next returns empty identities for the next interchange, which are stored in f.
func (f *Spool) Next() Identities { return Identities{file: f, first: f.size} }

// len returns the number of messages.
func (x *Identities) len() int { return len(x.kept) + len(x.ends) }

// Identity is the entry of one message in Identities. It is zero for a message that has no document.
type Identity struct {
	digests digests
	summary *identity.Facts
	doc     *model.Document
}

// Identify returns the identity of d, the document of message i. Messages may be identified concurrently.
func Identify(o Origin, i int, b *edi.Body, d *model.Document) Identity {
	id, summary := o.identify(i, b, d)
	return Identity{id, summary, d}
}

// Add appends the next message.
func (x *Identities) Add(m Identity) error {
	id, summary, d := m.digests, m.summary, m.doc
	if d != nil {
		id.sampled = x.limitShipment(summary)
	}
	if x.file == nil {
		x.kept, x.summaries, x.docs = append(x.kept, id), append(x.summaries, summary), append(x.docs, d)
		return nil
	}
	f := x.file
	f.record = Identity{id, summary, d}.append(f.record[:0])
	f.size += int64(len(f.record))
	x.ends = append(x.ends, f.size)
	if _, err := f.writer.Write(f.record); err != nil {
		return fmt.Errorf("write document identities: %w", err)
	}
	return nil
}

// append appends the record of m to b.
func (m Identity) append(b []byte) []byte {
	if b = m.digests.append(b); m.doc != nil {
		profile := m.doc.Profile()
		b = profile.Append(m.summary.AppendSummary(b))
	}
	return b
}

// Compact returns a copy that refers to neither documents nor a file, and its size in bytes. The copy is safe for
// concurrent use, and nothing may be added to it. It is nil if it would be larger than limit.
func (x *Identities) Compact(limit int) (*Identities, int, error) {
	var c Identities
	for i := range x.len() {
		if x.isEncoded() {
			record, err := x.record(i)
			if err != nil {
				return nil, 0, err
			}
			c.compact = append(c.compact, record...)
		} else {
			c.compact = Identity{x.kept[i], x.summaries[i], x.docs[i]}.append(c.compact)
		}
		if len(c.compact) > limit {
			return nil, 0, nil
		}
		c.ends = append(c.ends, int64(len(c.compact)))
	}
	return &c, cap(c.compact) + 8*cap(c.ends), nil
}

func (x *Identities) isEncoded() bool { return x.ends != nil }

// Flush must be called after the last Add.
func (x *Identities) Flush() error {
	if x.file == nil {
		return nil
	}
	if err := x.file.writer.Flush(); err != nil {
		return fmt.Errorf("write document identities: %w", err)
	}
	return nil
}

// at returns the digests of message i.
func (x *Identities) at(i int) (id digests, err error) {
	if !x.isEncoded() {
		return x.kept[i], nil
	}
	b, err := x.record(i)
	if err != nil {
		return id, err
	}
	return parseDigests(b), nil
}

// summary returns the summary of message i, which must have a document. The caller must not change it.
func (x *Identities) summary(i int) (*identity.Facts, error) {
	if !x.isEncoded() {
		return x.summaries[i], nil
	}
	b, err := x.record(i)
	if err != nil {
		return nil, err
	}
	f, _, err := identity.ParseSummary(b[digestsSize:])
	return f, err
}

// Profile returns the profile of message i, which must have a document.
func (x *Identities) Profile(i int) (model.Profile, error) {
	if !x.isEncoded() {
		return x.docs[i].Profile(), nil
	}
	b, err := x.record(i)
	if err != nil {
		return model.Profile{}, err
	}
	_, rest, err := identity.ParseSummary(b[min(len(b), digestsSize):])
	if err != nil {
		return model.Profile{}, err
	}
	return model.ParseProfile(rest)
}

func (x *Identities) start(i int) int64 {
	if i == 0 {
		return x.first
	}
	return x.ends[i-1]
}

// record returns the encoded record of message i. It is valid until the next call.
func (x *Identities) record(i int) ([]byte, error) {
	f, start, end := x.file, x.start(i), x.ends[i]
	if f == nil {
		return x.compact[start:end:end], nil
	}
	if buffered := f.from + int64(len(f.buf)); start < f.from || end > buffered {
		size := end - start
		if start >= f.from && start <= buffered { // sequential
			size = max(size, min(readAhead, f.size-start))
		}
		if int64(cap(f.buf)) < size {
			f.buf = make([]byte, size)
		}
		f.buf, f.from = f.buf[:size], start
		if n, err := f.ReadAt(f.buf, start); n < len(f.buf) {
			f.buf = f.buf[:0]
			return nil, fmt.Errorf("read the document identity of message %d: %w", i+1, err)
		}
	}
	return f.buf[start-f.from : end-f.from], nil
}

// Content returns the digest of message i's content; see model.Document.GuardContent. It is zero as for CopyDigest.
func (x *Identities) Content(i int) [32]byte {
	if i >= x.len() {
		return [32]byte{}
	}
	id, _ := x.at(i)
	return id.content
}

// CopyDigest returns the digest of message i's content without its number and dates, by which possible copies are found.
// It is zero if the message has no document. Copy detection is advisory: an unreadable record also yields zero, and
// fails the delivery when the document key check reads it.
func (x *Identities) CopyDigest(i int) [32]byte {
	if i >= x.len() {
		return [32]byte{}
	}
	id, _ := x.at(i)
	return id.copy
}
