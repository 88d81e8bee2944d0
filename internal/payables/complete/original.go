package complete

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/projection/archive"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/internal/store/journal"
)

const (
	// MaxOriginal limits the bytes that a file embeds. Encoded in the file and again in an email, they stay below 20 MB.
	MaxOriginal = 10 << 20

	// maxInterchange limits the interchanges that are searched for one of several messages.
	maxInterchange = 64 << 20

	// scanFactor is the memory per byte of an interchange that is scanned.
	scanFactor = 3
)

// Original is an invoice as it was received: its PDF, or else its interchange. It contains no other invoice.
type Original struct {
	Name      string // a safe file name, such as original.edi
	MediaType string
	Content   []byte // nil if it is larger than MaxOriginal
	Excerpt   bool   // the interchange has further messages, which have been cut out
}

const (
	mediaPDF = "application/pdf"
	mediaXML = "application/xml"
)

// OriginalOf returns an interchange of the given format as an Original.
func OriginalOf(format model.Format, content []byte) *Original {
	switch {
	case format.IsXML():
		return &Original{Name: "original.xml", MediaType: mediaXML, Content: content}
	case format == model.FormatX12:
		return &Original{Name: "original.x12", MediaType: "application/edi-x12", Content: content}
	}
	return &Original{Name: "original.edi", MediaType: "application/edifact", Content: content}
}

func (s *Store) archive() *archive.Archive {
	if s.Archive == nil {
		return &archive.Archive{Pool: s.Pool}
	}
	return s.Archive
}

// size returns the length of the content. o may be nil.
func (o *Original) size() int64 {
	if o == nil {
		return 0
	}
	return int64(len(o.Content))
}

// originals reads the originals of documents.
type originals struct {
	*Store
	journalOnly bool // fail with ErrArchived instead of reading the archive

	// These are set by readAhead.
	keys         map[dedup.Ref]*dedup.Key
	interchanges map[*dedup.Variant][]byte
}

func keyOf(d *documents.Stored) dedup.Ref { return dedup.Ref{Partner: d.Partner, ID: d.MessageID} }

// readAhead reads the keys of the documents, and as many of their interchanges as fit into groupBytes.
func (s *originals) readAhead(ctx context.Context, list []documents.Stored) (err error) {
	var refs []dedup.Ref
	for i := range list {
		if ref := keyOf(&list[i]); !slices.Contains(refs, ref) {
			refs = append(refs, ref)
		}
	}
	if s.keys, err = dedup.Load(ctx, s.Pool, refs); err != nil {
		return err
	}
	var variants []*dedup.Variant
	var spans []journal.Span
	room := int64(groupBytes)
	for i := range list {
		d := &list[i]
		if v := variantOf(s.keys[keyOf(d)], d); v != nil && v.Length <= room && !slices.Contains(variants, v) {
			room -= v.Length
			variants = append(variants, v)
			spans = append(spans, journal.Span{Partner: d.Partner, Payload: v.Payload.ID, Offset: v.Offset, Length: v.Length})
		}
	}
	texts, err := journal.Reader{Pool: s.Pool}.Spans(ctx, spans)
	s.interchanges = map[*dedup.Variant][]byte{}
	for i, text := range texts {
		s.interchanges[variants[i]] = text
	}
	return err
}

// of returns nil if the payload is no longer stored.
func (s *originals) of(ctx context.Context, d *documents.Stored) (o *Original, err error) {
	v, err := s.variant(ctx, d)
	if v != nil {
		o, err = s.readOriginal(ctx, d, v)
	}
	if err != nil && !errors.Is(err, journal.ErrPurged) {
		return nil, fmt.Errorf("read the original of document %s: %w", d.ID, err)
	}
	return o, nil
}

func (s *originals) variant(ctx context.Context, d *documents.Stored) (_ *dedup.Variant, err error) {
	key := s.keys[keyOf(d)]
	if s.keys == nil {
		if key, err = (dedup.Inbox{Pool: s.Pool}).Get(ctx, keyOf(d)); err != nil {
			return nil, err
		}
	}
	if v := variantOf(key, d); v != nil {
		return v, nil
	}
	if s.journalOnly {
		return nil, ErrArchived
	}
	key, err = s.archive().Key(ctx, keyOf(d))
	return variantOf(key, d), err
}

// read returns a part of an interchange.
func (s *originals) read(ctx context.Context, partner string, v *dedup.Variant, r span) ([]byte, error) {
	if text := s.interchanges[v]; text != nil {
		return text[r.offset : r.offset+r.length], nil
	}
	if !s.journalOnly {
		return s.archive().Payload(ctx, partner, v.Payload.ID, v.Payload.Month, v.Offset+r.offset, r.length)
	}
	text, err := journal.ReadPayload(ctx, s.Pool, partner, v.Payload.ID, v.Payload.Month, v.Offset+r.offset, r.length)
	if errors.Is(err, journal.ErrPurged) {
		return nil, ErrArchived
	}
	return text, err
}

func (s *originals) evidence(ctx context.Context, partner string, v *dedup.Variant) ([]journal.ExhibitReader, error) {
	if !s.journalOnly {
		return s.archive().Evidence(ctx, partner, v.Payload.ID, v.Payload.Month)
	}
	if _, err := s.read(ctx, partner, v, span{0, 1}); err != nil { // the evidence refers to ranges of the payload
		return nil, err
	}
	return journal.ReadEvidence(ctx, s.Pool, partner, v.Payload.ID, v.Payload.Month)
}

// variantOf returns the stored interchange that contains d. Of several, it prefers the one that posted it.
func variantOf(key *dedup.Key, d *documents.Stored) (found *dedup.Variant) {
	if key == nil {
		return nil
	}
	for _, v := range key.Variants {
		if d.MessageIndex >= len(v.Messages) || v.Length == 0 {
			continue
		}
		m := v.Messages[d.MessageIndex]
		if hex.EncodeToString(m.SHA256[:]) == d.MessageSHA256 && (found == nil || m.Fate == dedup.Posted && int(v.Epoch) == d.Epoch) {
			found = v
		}
	}
	return found
}

func (s *originals) readOriginal(ctx context.Context, d *documents.Stored, v *dedup.Variant) (o *Original, err error) {
	read := func(r span) ([]byte, error) { return s.read(ctx, d.Partner, v, r) }
	o = OriginalOf(model.FormatOf(d.MessageType), nil)
	spans := []span{{0, v.Length}}
	if o.Excerpt = len(v.Messages) > 1; o.Excerpt {
		if v.Length > maxInterchange {
			return o, nil
		}
		l, err := s.layouts.of(v.SHA256, func() (*layout, error) {
			release, err := s.reserve(ctx, scanFactor*v.Length)
			if err != nil {
				return nil, err
			}
			defer release()
			text, err := read(spans[0])
			if err != nil {
				return nil, err
			}
			return layoutOf(text)
		})
		if err != nil {
			return nil, err
		}
		if spans = l.excerpt(d.MessageIndex, d.MessageSHA256); spans == nil {
			return nil, nil
		}
	} else if o.MediaType == mediaXML {
		if pdf, err := s.pdfOf(ctx, d, v); pdf != nil || err != nil {
			return pdf, err
		}
	}
	size := int64(0)
	for _, r := range spans {
		size += r.length
	}
	if size > MaxOriginal {
		return o, nil
	}
	for _, r := range spans {
		piece, err := read(r)
		if err != nil {
			return nil, err
		}
		o.Content = append(o.Content, piece...)
	}
	return o, nil
}

// pdfOf returns the PDF that embeds an XML invoice, unless it embeds another invoice too or is too large.
func (s *originals) pdfOf(ctx context.Context, d *documents.Stored, v *dedup.Variant) (*Original, error) {
	exhibits, err := s.evidence(ctx, d.Partner, v)
	if err != nil {
		return nil, err
	}
	for _, x := range exhibits {
		digest, ok := gateway.PDFOf(x.Name, v.SHA256)
		if !ok || slices.ContainsFunc(exhibits, func(other journal.ExhibitReader) bool {
			return other.Name != x.Name && strings.Contains(other.Name, hex.EncodeToString(digest))
		}) {
			continue
		}
		content, err := io.ReadAll(io.LimitReader(x, MaxOriginal+1))
		if err != nil || len(content) > MaxOriginal {
			return nil, err
		}
		return &Original{Name: "original.pdf", MediaType: mediaPDF, Content: content}, nil
	}
	return nil, nil
}
