package scan

import (
	"encoding/binary"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/format/codec"
	"github.com/edigw/edigw/internal/format/formats"
)

// maxInMemory is the size in bytes of the largest file that is held in memory while it is read.
const maxInMemory = 4 << 20

// position is a list of indexes: of a file on disk, of a member in each archive, and of a message or row. Unlike a Source
// it is unique, because an archive may have two members with one name. Positions sort in the order of the input.
type position string

const indexSize = 4

func (p position) child(i int) position {
	return position(binary.BigEndian.AppendUint32([]byte(p), uint32(i)))
}

func (p position) parent() position { return p[:len(p)-indexSize] }

// file is a file on disk or in an archive.
type file struct {
	*edi.Payload
	source    Source
	name      string
	at        position
	depth     int   // the number of archives around it
	allowance int64 // the bytes that it may expand to
}

// pass is one reading of the input.
type pass struct {
	*scan
	formats []codec.Format

	// These fields are nil in the first pass. wanted has the items to read again, and nil for each file around them.
	wanted map[position]*item
	visit  func(*item, *model.Document)
}

func (s *scan) readAll() { (&pass{scan: s}).run() }

// readAgain calls visit, concurrently, with the document of each item whose file has not changed since the first pass.
func (s *scan) readAgain(items []*item, visit func(*item, *model.Document)) {
	if len(items) == 0 {
		return
	}
	p := &pass{scan: s, wanted: map[position]*item{}, visit: visit}
	for _, x := range items {
		p.wanted[x.at] = x
		for at := x.at.parent(); at != ""; at = at.parent() {
			p.wanted[at] = nil
		}
	}
	p.run()
}

func (p *pass) run() {
	p.formats = formats.All(nil)
	p.eachFile("", len(p.files), func(i int, at position) {
		f := file{source: Source{Path: p.files[i]}, name: p.files[i], at: at}
		var err error
		if f.Payload, err = open(f.name); err != nil {
			p.fail(f.source, CannotOpen, describe(err))
			return
		}
		defer f.Close()
		f.allowance = max(minAllowance, f.Size()*maxRatio)
		p.read(f)
	})
}

func (p *pass) first() bool { return p.wanted == nil }

// eachFile calls do for those of n files that the pass reads.
func (p *pass) eachFile(parent position, n int, do func(i int, at position)) {
	if p.first() {
		p.advance(0, n)
	}
	p.each(n, func(i int) {
		at := parent.child(i)
		if _, wanted := p.wanted[at]; wanted || p.first() {
			do(i, at)
		}
		if p.first() {
			p.advance(1, 0)
		}
	})
}

func (p *pass) fail(source Source, cause Cause, detail string) {
	if p.first() {
		p.unreadable(source, cause, detail)
	}
}

func open(path string) (*edi.Payload, error) {
	f, err := os.OpenFile(path, os.O_RDONLY|syscall.O_NONBLOCK, 0) // saves the system calls that set and clear the flag
	if err != nil {
		return nil, err
	}
	size, err := f.Seek(0, io.SeekEnd)
	if err == nil && size > maxInMemory {
		return edi.File(f, size), nil
	}
	defer f.Close()
	if err != nil {
		return nil, err
	}
	content := make([]byte, size)
	_, err = f.ReadAt(content, 0)
	return edi.Bytes(content), err
}

const byteOrderMark = "\uFEFF"

var ledgerExtensions = []string{".csv", ".tsv", ".xlsx", ".xlsm", ".xls"}

// read reads a file of any format.
func (p *pass) read(f file) {
	defer func() {
		if fault := recover(); fault != nil { // as in the gateway, a fault in a reader affects only its input
			p.fail(f.source, InvalidDocument, fmt.Sprint("internal error: ", fault))
		}
	}()
	head, err := headOf(f.Payload)
	extension := strings.ToLower(filepath.Ext(f.name))
	switch {
	case err != nil:
		p.fail(f.source, CannotOpen, describe(err))
	case isSystemFile(f.name), isArchiveRecord(f.name), isReport(head):
	case hasPrefix(head, "\x1F\x8B"):
		p.readGzip(f)
	case hasPrefix(head, "PK\x03\x04", "PK00PK\x03\x04", "PK\x07\x08PK\x03\x04"): // APPNOTE 8.5.3 and 8.5.4
		p.readZIP(f)
	case extension == ".tar", isTar(head):
		p.readTar(f)
	case isFromLine(head):
		p.readMailbox(f)
	case extension == ".emlx":
		p.readAppleMail(f, head)
	case extension == ".eml" && hasPrefix(head, byteOrderMark):
		p.readEmailAt(f, int64(len(byteOrderMark)), f.Size())
	case slices.Contains(ledgerExtensions, extension):
		p.readLedger(f)
	default:
		p.readDocuments(f)
	}
}

// headOf returns enough of a file to recognise its format.
func headOf(p *edi.Payload) ([]byte, error) { return p.Slice(0, min(p.Size(), 1024)) }

func hasPrefix(text []byte, prefixes ...string) bool {
	return slices.ContainsFunc(prefixes, func(p string) bool { return len(text) >= len(p) && string(text[:len(p)]) == p })
}
