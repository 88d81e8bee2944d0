// Package unwrap removes the encodings and containers that a sender put around its documents without declaring them.
// The gateway, the folder watcher and the commands that read files all use the one list in this file.
//
// To add a format, write a function that unwraps or opens it, and add a line to the list.
package unwrap

import (
	"io"

	"github.com/edigw/edigw/edi"
)

// unwrappers lists the formats. The first one that recognises a range of bytes unwraps it, so a container that
// can hold a PDF near its start must precede the PDF.
var unwrappers = []unwrapper{
	{name: edi.FormatGzip, unwrap: gunzip},
	{name: edi.FormatUTF16, unwrap: decodeUTF16},
	{name: FormatEmail, locate: locateEmail, open: openEmail},
	{name: FormatZIP, locate: locateZIP, open: openZIP},
	{name: FormatTNEF, locate: locateTNEF, open: openTNEF},
	{name: FormatSigned, locate: locateSigned, open: openSigned},
	{name: FormatEnvelope, locate: locateEnvelope, open: openEnvelope},
	{name: edi.FormatPDF, unwrap: unwrapPDF, locate: locatePDF},
}

// unwrapper describes one format.
type unwrapper struct {
	// name selects the unwrapper for bytes that the splitter skipped with an edi.CodeFormat finding of this Value.
	name string

	// locate is set for a container, whose content is files rather than a continuation of the surrounding text. It
	// returns the range of the container that begins at or shortly after in.from, or an empty range. It is called before
	// the splitter for every part of every delivery, so it must reject other data after a look at the first bytes.
	locate func(in input) (from, to int64, err error)

	// unwrap writes the content of in to out; a container calls out.endFile after each file. The content is examined
	// again, so it may itself be wrapped. An *edi.Error rejects the whole payload, whereas out.refuse rejects only this
	// range. Any other error is a local failure, after which the sender can retry.
	unwrap func(out *output, in input) error

	// open replaces unwrap for a container of arbitrary files. It lists them, and an unpacker gives each an outcome. An
	// *edi.Error rejects only this container.
	open func(left *allowance, container member) (contents, error)
}

// input is the range [from, to) of a payload.
type input struct {
	payload  *edi.Payload
	from, to int64
}

func (in input) size() int64       { return in.to - in.from }
func (in input) reader() io.Reader { return in.payload.Reader(in.from, in.size()) }

func (in input) section() *io.SectionReader {
	return io.NewSectionReader(in.payload, in.from, in.size())
}

// head returns up to n bytes from the start of the range.
func (in input) head(n int64) ([]byte, error) { return in.payload.Slice(in.from, min(n, in.size())) }

// source describes the range as the origin of a part.
func (in input) source() (Source, error) {
	digest, err := in.payload.Digest(in.from, in.size())
	return Source{Payload: in.payload, Offset: in.from, Length: in.size(), SHA256: digest}, err
}

// Limits on unwrapping one payload.
const (
	maxLayers = 3 // such as UTF-16 inside gzip
	maxSize   = 256 << 20
	maxRatio  = 200      // unwrapped bytes per received byte
	minSize   = 16 << 20 // bytes allowed whatever the ratio
)

// sizeLimit returns the size that a payload of the given size may expand to. maxBody is the transport's limit, or 0.
func sizeLimit(size, maxBody int64) int64 {
	limit := min(maxSize, max(minSize, size*maxRatio))
	if maxBody > 0 {
		limit = min(limit, maxBody)
	}
	return max(limit, 2*size) // converting UTF-16 to UTF-8 can add half
}

// Options connects Unwrap to the caller's syntaxes and buffers.
type Options struct {
	// Split calls do for each interchange or run of other bytes in p, from offset from on. It returns the error of do.
	Split func(p *edi.Payload, from int64, do func(ic *edi.Interchange, fault *edi.Error) error) error
	// Charset returns the character set in which the interchange that starts with head will be read.
	Charset func(head []byte) edi.Charset
	// Spool buffers r, which has at most limit bytes, and returns the errors of r unchanged. The caller of Unwrap
	// releases the buffers.
	Spool func(r io.Reader, limit int64) (*edi.Payload, error)

	MaxBody int64 // the transport's size limit, or 0

	// AcceptsFiles is set if the caller takes a ZIP archive without documents as an unparsed file, and examines its text.
	AcceptsFiles bool

	// KeepReceived puts the received bytes before the unwrapped text. Both are then stored as one payload: the delivery
	// and its evidence refer to the first half, and the interchanges to the second, so that nothing has to be unwrapped
	// again for drift comparison, replay or deferred work.
	KeepReceived bool
}

// Text is an unwrapped payload.
type Text struct {
	Payload *edi.Payload
	Start   int64  // offset of the unwrapped text in Payload
	Parts   []Part // consecutive, from Start to the end of Payload
	Format  string // name of the outermost format
	Files   []File // the outcomes of the files in its containers, other than a PDF on its own
}

// Part is a range of a Text. No interchange extends across the end of a part.
type Part struct {
	End int64
	// Source is set if the part is an invoice from a PDF, or if Fault is set.
	Source *Source
	// Fault explains why a container, or a file in it, yielded no document. The part is then empty.
	Fault *edi.Error
	// File is the position, from 1, of the entry in Text.Files that the part came from, or 0.
	File int
}

// Source is the container that a part came from.
type Source struct {
	Payload        *edi.Payload // the received payload, or a spooled layer if the container was itself wrapped
	Offset, Length int64
	SHA256         [32]byte
	File           string // name of the part within the container; untrusted
}

// Unwrap unwraps a payload whose MIME parts end at the given offsets. It returns nil if nothing in the payload is
// wrapped, and an *edi.Error if an encoding is damaged or expands beyond the size limit.
func Unwrap(received *edi.Payload, ends []int64, o Options) (*Text, error) {
	var prefix int64
	if o.KeepReceived {
		prefix = received.Size()
	}
	text := &Text{Payload: received, Parts: partsOf(received, ends)}
	out := &output{Options: o, limit: sizeLimit(received.Size(), o.MaxBody)}
	out.left = newAllowance(o, out.limit)
	for range maxLayers {
		found, err := o.find(text)
		if err != nil {
			return nil, err
		}
		if len(found) == 0 {
			break
		}
		if text, err = out.layer(input{received, 0, prefix}, text, found); err != nil {
			return nil, err
		}
	}
	if text.Payload == received {
		return nil, nil
	}
	return text, nil
}

func partsOf(p *edi.Payload, ends []int64) []Part {
	parts := make([]Part, len(ends)+1)
	for i, end := range ends {
		parts[i].End = end
	}
	parts[len(ends)].End = p.Size()
	return parts
}
