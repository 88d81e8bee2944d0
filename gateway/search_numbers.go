package gateway

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/format/codec"
	"github.com/edigw/edigw/internal/inbound/admission"
	"github.com/edigw/edigw/internal/inbound/held"
	"github.com/edigw/edigw/internal/store/journal"
)

const (
	// maxIndexedPayload is the number of bytes at the start of an interchange in which IndexNumbers looks for numbers.
	maxIndexedPayload = 4 << 20
	// maxIndexedSegments bounds the memory for text that cannot be divided into messages. Ordinary segments reach
	// maxIndexedPayload first.
	maxIndexedSegments = 500_000
	// maxDescribedForSearch is the size of the largest payload that IndexNumbers describes itself. Mapping a larger one
	// would take memory from deliveries, and a search may be waiting.
	maxDescribedForSearch = 64 << 10
)

// IndexNumbers makes interchanges that were not accepted searchable by the document and order numbers in their stored
// payloads. It handles the latest journal rows that have no numbers yet, at most limit, and returns their count. It is
// not part of receiving, so it also covers rows that an earlier release wrote. Concurrent calls are safe.
func (g *Gateway) IndexNumbers(ctx context.Context, limit int) (int, error) {
	rows, err := journal.Reader{Pool: g.Pool}.WithoutNumbers(ctx, limit)
	if err != nil {
		return 0, err
	}
	return g.indexNumbers(ctx, rows)
}

func (g *Gateway) indexNumbers(ctx context.Context, rows []*journal.Delivery) (int, error) {
	for i, d := range rows {
		if err := g.IndexNumbersOf(ctx, d); err != nil {
			return i, err
		}
	}
	return len(rows), nil
}

// IndexNumbersOf is IndexNumbers for one journal row.
func (g *Gateway) IndexNumbersOf(ctx context.Context, d *journal.Delivery) (err error) {
	defer func() { // a search also calls it, and must not fail for one payload
		if cause := recover(); cause != nil {
			err = fmt.Errorf("read the payload of delivery %s: panic: %v", d.ID, cause)
		}
	}()
	found, err := g.numbersOf(ctx, d)
	if err != nil {
		return fmt.Errorf("read the payload of delivery %s: %w", d.ID, err)
	}
	var b pgx.Batch // one transaction for each row, so that this cannot deadlock with a purge
	journal.QueueSetNumbers(&b, d, found.documents, found.orders, found.natures)
	if err := g.Pool.SendBatch(ctx, &b).Close(); err != nil {
		return fmt.Errorf("store the document numbers of delivery %s: %w", d.ID, err)
	}
	return nil
}

// unpostedNumbers returns the document numbers for the journal row d of an accepted interchange, if it has duplicate or
// held messages. These leave no document by which a search could find the row. p and v may be nil.
func (p *part) unpostedNumbers(d *journal.Delivery, v *dedup.Variant) []string {
	unposted := func(m dedup.MessageState) bool { return m.Fate == dedup.Absorbed || m.Fate == dedup.Held }
	if p == nil || v == nil || d.Outcome != dedup.Accepted.String() || Verdict(d.Verdict) == Duplicate || !slices.ContainsFunc(v.Messages, unposted) {
		return nil
	}
	return slices.Clone(p.listed)
}

// numbersOf returns the numbers in the payload of a journal row. It takes them from the payload's description if that
// covers every message, and otherwise searches the text, which may be malformed.
func (g *Gateway) numbersOf(ctx context.Context, d *journal.Delivery) (all foundNumbers, err error) {
	var asked dedup.Asked
	copy(asked.SHA256[:], d.SHA256)
	asked.Ref = dedup.Ref{Partner: d.Partner, ID: cmp.Or(d.MessageID, d.TransportID, dedup.DigestKey(asked.SHA256))}
	keys, err := dedup.Inbox{Pool: g.Pool}.Several(ctx, []dedup.Ref{asked.Ref}, []dedup.Asked{asked})
	if err != nil {
		return all, err
	}
	var v *dedup.Variant
	if k := keys[asked.Ref]; k != nil {
		v = k.Find(asked.SHA256)
	}
	isRejection := d.Outcome == "rejected" || d.Outcome == "partly"
	described := false
	// If describing fails, the search of the text is the fallback, and reports any failure of the database.
	if p, err := g.describeForSearch(ctx, asked, v); err == nil && p != nil && p.Complete {
		err := p.Each(ctx, g.Pool, func(m *held.Message) error {
			if len(all.documents) <= journal.MaxNumbers {
				all.documents = append(all.documents, m.Numbers...)
				all.orders = append(all.orders, m.Orders...)
			}
			return nil
		})
		if err != nil || !isRejection {
			return all, err
		}
		described = true
	}
	text, err := g.payloadStart(ctx, d, v)
	if err != nil {
		return all, err
	}
	inText := g.numbersIn(d, text)
	if !described {
		all = inText
	}
	if all.natures = nil; isRejection { // a description has no codes for a message that could not be mapped
		all.natures = inText.natures
	}
	return all, nil
}

// describeForSearch is like DescribePayload, but returns only a stored description for a large payload. v may be nil.
func (g *Gateway) describeForSearch(ctx context.Context, asked dedup.Asked, v *dedup.Variant) (*held.Found, error) {
	if v != nil && v.Length <= maxDescribedForSearch {
		return g.DescribePayload(admission.WithReadMode(ctx, admission.InteractiveRead), asked.Ref, v)
	}
	found, err := held.Find(ctx, g.Pool, asked)
	return found[asked], err
}

// payloadStart returns the start of the payload that a journal row describes, or nil if it is not stored. v is the row's
// variant, or nil.
func (g *Gateway) payloadStart(ctx context.Context, d *journal.Delivery, v *dedup.Variant) (text []byte, err error) {
	switch {
	case v != nil && v.Payload.ID != uuid.Nil && v.Length > 0:
		text, err = journal.ReadPayload(ctx, g.Pool, d.Partner, v.Payload.ID, v.Payload.Month, v.Offset, min(v.Length, maxIndexedPayload))
	case d.Payload != nil && d.PayloadIn != nil && d.Bytes > 0:
		text, err = journal.ReadPayload(ctx, g.Pool, d.Partner, *d.Payload, *d.PayloadIn, 0, min(d.Bytes, maxIndexedPayload))
	}
	if errors.Is(err, journal.ErrPurged) {
		return nil, nil
	}
	return text, err
}

// foundNumbers collects the numbers of a payload without validating it.
type foundNumbers struct {
	documents, orders []string
	natures           map[string][]msgtype.Nature // by document number
}

func (n *foundNumbers) addDocument(number string, nature msgtype.Nature) {
	n.documents = append(n.documents, number)
	n.addNature(number, nature)
}

func (n *foundNumbers) addNature(number string, nature msgtype.Nature) {
	if n.natures == nil {
		n.natures = map[string][]msgtype.Nature{}
	}
	const maxLength = 140 // of a number that the journal stores
	if number = strings.TrimSpace(number); len(number) <= maxLength && len(n.natures) <= journal.MaxNumbers &&
		!slices.Contains(n.natures[number], nature) {
		n.natures[number] = append(n.natures[number], nature)
	}
}

// numbersIn returns the numbers of the interchange in text that has the digest of d. If there is none, d describes the
// whole payload, and the result covers all interchanges.
func (g *Gateway) numbersIn(d *journal.Delivery, text []byte) (all foundNumbers) {
	var read codec.Reading
	if p := g.Partner(d.Partner); p != nil {
		read = readingOf(p)
	}
	payload := edi.Bytes(text)
	collect := func(f *codec.Format, ic *edi.Interchange, fault *edi.Error) error {
		own := string(ic.PayloadSHA256[:]) == string(d.SHA256)
		if own {
			all = foundNumbers{}
		}
		var found foundNumbers
		visited := 0
		if fault == nil {
			if err := f.Scan(payload, ic, read, func(_ int, b *edi.Body) error { visited++; found.add(b); return nil }); err != nil {
				return err
			}
		}
		if (visited == 0 || visited < len(ic.Messages)) && ic.Delimiters != (edi.Delimiters{}) { // Scan skips messages without a trailer
			var decode func([]byte) string
			if f.Charset != nil {
				decode = f.Charset(ic, read).Decode
			}
			found = foundNumbers{}
			start := firstSegments(text[ic.Offset:ic.Offset+ic.Length], ic.Delimiters.Terminator, maxIndexedSegments)
			found.add(edi.NewBody(start, 0, 1, ic.Delimiters, decode))
		}
		all.documents = append(all.documents, found.documents...)
		all.orders = append(all.orders, found.orders...)
		for number, natures := range found.natures {
			for _, nature := range natures {
				all.addNature(number, nature)
			}
		}
		if own {
			return errFoundInterchange
		}
		return nil
	}
	_ = Walk(payload, g.Formats, read, collect) // in memory it stops only at a limit or a match; keep the numbers so far
	return all
}

// firstSegments cuts text after its nth terminator.
func firstSegments(text []byte, terminator byte, n int) []byte {
	for i, b := range text {
		if b == terminator {
			if n--; n == 0 {
				return text[:i+1]
			}
		}
	}
	return text
}

var errFoundInterchange = errors.New("found the interchange")

func (n *foundNumbers) add(b *edi.Body) {
	if x := b.XML; x != nil {
		typeCode := cmp.Or(x.Root.Child("InvoiceTypeCode").Text(), x.Root.Child("CreditNoteTypeCode").Text(),
			x.Root.Child("ExchangedDocument", "TypeCode").Text())
		n.addDocument(x.Number(), msgtype.NatureOf(typeCode, ""))
		if t := msgtype.OfRoot(x.Root.Name()); t != nil {
			n.orders = append(n.orders, msgtype.Find(x.Root, t.XML.Order).Text())
		}
	}
	for number := range msgtype.Numbers(b.Segments) {
		switch {
		case len(n.documents) > journal.MaxNumbers:
			return
		case number.Order:
			n.orders = append(n.orders, number.Text)
		default:
			n.addDocument(number.Text, number.Nature)
		}
	}
}
