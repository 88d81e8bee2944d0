package scan

import (
	"archive/tar"
	"archive/zip"
	"bufio"
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"

	"github.com/edigw/edigw/edi"
)

// An archive is read like a folder. Package unwrap would read it as one delivery, which has at most 1,000 files and in
// which identical files count once.

// The limits on the archives in one file on disk.
const (
	maxDepth     = 5
	maxRatio     = 200       // expanded bytes per byte on disk
	minAllowance = 256 << 20 // bytes allowed whatever the ratio
)

var errExpansion = fmt.Errorf("the archive expands to more than %d times its size; unpack it and scan the folder", maxRatio)

func (p *pass) readZIP(f file) {
	archive, _ := zip.NewReader(f, f.Size()) // with an archive, the error is about a path, which is only displayed
	has := func(name string) bool {
		return slices.ContainsFunc(archive.File, func(m *zip.File) bool { return m.Name == name })
	}
	switch {
	case archive == nil:
		p.fail(f.source, BadContainer, "the ZIP file or workbook is damaged or truncated; copy it again")
	case has("xl/workbook.xml"):
		p.readLedger(f)
	case has("word/document.xml"), has("ppt/presentation.xml"), has("xl/workbook.bin"), has("content.xml") && has("mimetype"):
		p.fail(f.source, UnknownFormat, "it is an office document; save a ledger as .xlsx or CSV")
	default:
		p.readMembers(f, zipMembers(archive))
	}
}

// packed is a member of an archive or mailbox.
type packed struct {
	name  string
	size  uint64 // as declared; open returns no more
	open  func() (io.ReadCloser, error)
	fault string // why it cannot be opened
}

// section returns a member that is stored in f without compression.
func (f file) section(name string, from, to int64) packed {
	return packed{name: name, size: uint64(to - from), open: func() (io.ReadCloser, error) {
		return io.NopCloser(f.Reader(from, to-from)), nil
	}}
}

func zipMembers(archive *zip.Reader) (members []packed) {
	for _, z := range archive.File {
		// QUIRK: Windows PowerShell writes backslashes.
		m := packed{name: strings.ReplaceAll(z.Name, `\`, "/"), size: z.UncompressedSize64, open: z.Open}
		if m.size == 0 && strings.HasSuffix(m.name, "/") {
			continue
		}
		if !utf8.ValidString(m.name) {
			m.name, _ = charmap.CodePage437.NewDecoder().String(m.name) // every byte has a mapping
		}
		const encrypted = 0x1
		if z.Flags&encrypted != 0 {
			m.fault = "it is protected by a password"
		}
		members = append(members, m)
	}
	return members
}

func isTar(head []byte) bool {
	const magicOffset = 257
	return len(head) > magicOffset && hasPrefix(head[magicOffset:], "ustar\x00", "ustar  \x00")
}

func (p *pass) readTar(f file) {
	members, complete := tarMembers(f)
	if !complete {
		p.fail(f.source, BadContainer, "the tar file is damaged or truncated, so files may be missing; copy it again")
	}
	p.readMembers(f, members)
}

// tarMembers lists a tar file up to its end or its first fault.
func tarMembers(f file) (members []packed, complete bool) {
	const blockSize = 512
	in := io.NewSectionReader(f, 0, f.Size())
	archive := tar.NewReader(in)
	for end := int64(0); ; {
		h, err := archive.Next()
		at, _ := in.Seek(0, io.SeekCurrent) // cannot fail
		switch {
		case h == nil: // the library accepts a missing end marker, and ignores anything after one
			return members, err == io.EOF && at >= end+blockSize && onlyZeros(in)
		case h.Typeflag == tar.TypeDir, h.Typeflag == tar.TypeLink, h.Typeflag == tar.TypeXGlobalHeader:
			end = at
		case h.Typeflag != tar.TypeReg || h.PAXRecords["GNU.sparse.major"]+h.PAXRecords["GNU.sparse.size"] != "":
			end = at
			members = append(members, packed{name: h.Name, fault: "it is a symbolic link, a device or a sparse file"})
		case h.Size > f.Size()-at:
			return members, false
		default:
			end = at + h.Size
			members = append(members, f.section(strings.TrimPrefix(h.Name, "./"), at, end))
		}
	}
}

func onlyZeros(r io.Reader) bool {
	for in := bufio.NewReader(r); ; {
		if b, err := in.ReadByte(); b != 0 || err != nil {
			return err == io.EOF
		}
	}
}

func (p *pass) readMembers(f file, members []packed) {
	var total float64
	for _, m := range members {
		total += float64(m.size)
	}
	if total > float64(f.allowance) {
		p.fail(f.source, OverLimit, errExpansion.Error())
		return
	}
	p.eachFile(f.at, len(members), func(i int, at position) {
		m := members[i]
		// Fixed shares of the allowance keep the result independent of the order in which members are read.
		share := int64(float64(f.allowance) / max(total, 1) * float64(m.size))
		member := file{source: f.source.within(m.name), name: m.name, at: at, depth: f.depth + 1, allowance: share}
		if m.fault != "" {
			p.fail(member.source, BadContainer, m.fault+"; unpack the archive and scan the folder")
			return
		}
		p.readCompressed(member, m.open)
	})
}

func (p *pass) readGzip(f file) {
	content := f
	content.name = strings.TrimSuffix(strings.ToLower(f.name), ".gz")
	content.depth++
	p.readCompressed(content, func() (io.ReadCloser, error) { return gzip.NewReader(f.Reader(0, f.Size())) })
}

// readCompressed reads a file whose content open returns.
func (p *pass) readCompressed(f file, open func() (io.ReadCloser, error)) {
	if f.depth > maxDepth {
		p.fail(f.source, OverLimit, fmt.Sprintf("more than %d archives are nested; unpack the outer ones", maxDepth))
		return
	}
	r, err := open()
	if err == nil {
		defer r.Close()
		f.Payload, err = buffer(io.LimitReader(r, f.allowance+1))
	}
	if err != nil {
		p.fail(f.source, BadContainer, err.Error()+"; unpack the archive with another program and scan the folder")
		return
	}
	defer f.Close()
	if f.Size() > f.allowance {
		p.fail(f.source, OverLimit, errExpansion.Error())
		return
	}
	p.read(f)
}

// buffer copies r into memory or, if it is large, into an unlinked temporary file.
func buffer(r io.Reader) (*edi.Payload, error) {
	head, err := io.ReadAll(io.LimitReader(r, maxInMemory))
	if err != nil || len(head) < maxInMemory {
		return edi.Bytes(head), err
	}
	spool, err := os.CreateTemp("", "edigw-scan-")
	if err != nil {
		return nil, err
	}
	defer os.Remove(spool.Name())
	size, err := io.Copy(spool, io.MultiReader(bytes.NewReader(head), r))
	if err != nil {
		return nil, errors.Join(err, spool.Close())
	}
	return edi.File(spool, size), nil
}
