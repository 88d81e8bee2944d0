package doccheck

import (
	"encoding/binary"
	"hash/fnv"
	"slices"
	"strconv"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/doc/identity"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/doc/notation"
	"github.com/edigw/edigw/internal/doc/posting"
	"github.com/edigw/edigw/internal/format/segments"
	"github.com/edigw/edigw/partners"
)

// digests holds the fixed-size values by which the document check knows a message. It is zero for a message that has
// no document.
type digests struct {
	key         [32]byte  // the stored key; see model.Document.GuardKey
	content     [32]byte  // model.Document.GuardContent
	copy        [32]byte  // model.Document.ContentWithoutNumberAndDate
	values      [32]byte  // notation.Digest; without a number, the content
	documentKey uuid.UUID // identity.Facts.DocumentKey, unless another document has taken it
	number      uint64    // the first of numberHashes
	fingerprint int64     // identity.Facts.Fingerprint
	unmapped    int64     // part of notation.ContentDigest, for a message in a series that is identified by its content; otherwise 0
	unnumbered  int64     // see unnumberedHash
	omitsDate   bool      // the content digest omits an issue date that is content; see contentByDate
	moreNumbers bool      // numberHashes has more than one element
	sampled     bool      // the summary lacks some shipment keys
}

// digestsSize is the length of encoded digests. In a file, the encoded summary and profile follow them.
const digestsSize = 4*32 + 16 + 8 + 8 + 1 + 8 + 8

func (d *digests) append(b []byte) []byte {
	b = append(append(append(append(b, d.key[:]...), d.content[:]...), d.copy[:]...), d.documentKey[:]...)
	b = binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(b, d.number), uint64(d.fingerprint))
	var flags byte
	if d.moreNumbers {
		flags |= 1
	}
	if d.sampled {
		flags |= 2
	}
	if d.omitsDate {
		flags |= 4
	}
	b = binary.BigEndian.AppendUint64(append(append(b, flags), d.values[:]...), uint64(d.unmapped))
	return binary.BigEndian.AppendUint64(b, uint64(d.unnumbered))
}

func parseDigests(b []byte) digests {
	return digests{[32]byte(b), [32]byte(b[32:]), [32]byte(b[64:]), [32]byte(b[129:]), uuid.UUID(b[96:]),
		binary.BigEndian.Uint64(b[112:]), int64(binary.BigEndian.Uint64(b[120:])), int64(binary.BigEndian.Uint64(b[161:])),
		int64(binary.BigEndian.Uint64(b[169:])), b[128]&4 != 0, b[128]&1 != 0, b[128]&2 != 0}
}

// identify returns the digests and the summary of d, the document of message i.
func (o *Origin) identify(i int, b *edi.Body, d *model.Document) (digests, *identity.Facts) {
	f, owner := identity.Summarise(d), ownerOf(o.Owner)
	o.setOrigin(f)
	hashes := numberHashes(f)
	id := digests{key: d.GuardKey(), content: d.GuardContent(), copy: d.ContentWithoutNumberAndDate(), number: hashes[0],
		documentKey: f.DocumentKey(owner, 0), fingerprint: f.Fingerprint(owner, d), moreNumbers: len(hashes) > 1}
	id.values = id.content
	messageType := o.Envelope.Messages[i].Type
	switch {
	case f.Numbered():
		id.values = notation.Digest(messageType.Type, b)
		id.unnumbered = unnumberedHash(f, messageType, b)
	case posting.InSeries(f):
		values := notation.ContentDigest(notation.HeaderOf(messageType, b), b)
		id.unmapped = int64(binary.BigEndian.Uint64(values[:]))
	}
	mayBeRedated := f.Revision == model.RevisionCopy || f.Revision == model.RevisionCancel
	if f.Class == msgtype.Despatch && f.Format == model.FormatX12 && !mayBeRedated {
		header := notation.HeaderOf(messageType, b)
		id.omitsDate = !header.IdentifiesShipment()
	}
	if o.keyedAsGeneric(i, msgtype.ClassOf(d.Class)) && b.XML == nil {
		if generic, _ := segments.Generic(o.Envelope, i, b); generic != nil {
			id.key = generic.GuardKey()
		}
	}
	return id, f
}

// keyedAsGeneric reports whether earlier releases stored message i, which now has the given class, as generic.
func (o *Origin) keyedAsGeneric(i int, class *msgtype.Class) bool {
	return class.Former == msgtype.Generic || class.Name != msgtype.Generic && msgtype.WasGeneric(o.Envelope.Messages[i].Type.Type)
}

// setOrigin adds what the envelope says to the facts of one of the interchange's documents.
func (o *Origin) setOrigin(f *identity.Facts) {
	f.Sender, f.Sent = dedup.SenderOf(o.MessageID), sentOn(f.Format, o.Envelope.Date, o.Received)
	profile, d := model.Profile{Number: f.Number}, &o.Envelope.Delimiters
	if numbers := profile.Numbers(d.Component, d.Repetition); len(numbers) > 1 {
		f.Cut = numbers[1]
	}
}

// sentOn returns the day on which a document was sent. stamp begins with the date of its interchange. XML often has no
// envelope, so the day of receipt serves.
func sentOn(format model.Format, stamp string, received time.Time) string {
	if format.IsXML() || len(stamp) < 8 {
		return received.UTC().Format(time.DateOnly)
	}
	return stamp[:4] + "-" + stamp[4:6] + "-" + stamp[6:8]
}

func ownerOf(p *partners.Partner) identity.Owner {
	return identity.Owner{Organisation: p.Organisation, Partner: p.ID}
}

// numberHashes returns the hashes of the numbers and shipment keys that must be locked before f is posted. Two
// documents that may be the same have one in common. The hashes are the same in every process.
func numberHashes(f *identity.Facts) []uint64 {
	numbers := f.Numbers()
	if len(numbers) == 0 {
		numbers = []string{string(f.Content[:])}
	}
	hashes := make([]uint64, len(numbers))
	for i, number := range numbers {
		hashes[i] = numberHash(f, number)
	}
	for _, key := range slices.Concat(f.SplitNotes(), f.Shipment) {
		hashes = append(hashes, uint64(key))
	}
	return hashes
}

// numberHash returns the hash of a normalised number in the class of f.
func numberHash(f *identity.Facts, number string) uint64 {
	h := fnv.New64a()
	b := strconv.AppendBool(append(make([]byte, 0, 64), msgtype.ClassOf(f.Class).KeyClass()...), f.Test)
	_, _ = h.Write(append(b, number...)) // a hash never fails
	return h.Sum64()
}
