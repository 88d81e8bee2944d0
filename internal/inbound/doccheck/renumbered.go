package doccheck

import (
	"cmp"
	"encoding/binary"
	"strings"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/doc/identity"
	"github.com/edigw/edigw/internal/doc/notation"
	"github.com/edigw/edigw/internal/doc/posting"
)

// A sender with a new system or mapping may send its files again with other numbers. Under its old control reference, such a
// resend is a drift, unless the partner's key has been widened. So a document that equals a live one apart from its number is
// held if both have the same reference, or if a setting releases it from a drift that began after the other was posted.

// unnumberedHash returns the fingerprint of a document other than an invoice, or 0 if it needs none. The number of a response
// or an unmapped message may be that of an order or shipment, which makes it the only difference between two of them.
func unnumberedHash(f *identity.Facts, t *edi.MessageType, b *edi.Body) int64 {
	class := msgtype.ClassOf(f.Class)
	if class.Payable || posting.FormsSeries(class) || f.Date == "" || f.LineCount == 0 {
		return 0
	}
	digest := notation.UnnumberedDigest(notation.HeaderOf(t, b), b)
	return int64(binary.BigEndian.Uint64(digest[:]))
}

// storedFingerprint is equal for documents that differ only in their numbers.
func (d *digests) storedFingerprint() int64 { return cmp.Or(d.fingerprint, d.unnumbered) }

// mayBeRenumbered reports whether the message has to be looked up by its fingerprint.
func (x *message) mayBeRenumbered() bool {
	return x.storedFingerprint() != 0 && !x.revises() && (x.Released || x.checkedReference() != "")
}

// renumberedLookup finds the documents that messages repeat under other numbers.
type renumberedLookup struct {
	messages []renumberedMessage
}

type renumberedMessage struct {
	partner, number, interchange string
	reference                    string    // "" stands for any
	before                       uuid.UUID // the original has a lower ID
	fingerprint                  int64
	found                        func(posting.Ref)
}

// add makes queue call found with the original of x, if it has one.
func (l *renumberedLookup) add(ck *Check, x *message, found func(posting.Ref)) {
	if !x.mayBeRenumbered() {
		return
	}
	m := renumberedMessage{partner: x.Owner.ID, number: x.facts.Number, fingerprint: x.storedFingerprint(), found: found}
	m.before = uuid.Max
	if x.Released {
		m.before = x.Variant.DeliveryID
	} else if !ck.Ruling.releases() {
		m.interchange, m.reference = x.MessageID, x.checkedReference()
	}
	l.messages = append(l.messages, m)
}

func (l *renumberedLookup) queue(b *pgx.Batch) {
	if len(l.messages) == 0 {
		return
	}
	var partners, numbers, interchanges, references []string
	var fingerprints []int64
	var bounds []uuid.UUID
	for _, m := range l.messages {
		partners = append(partners, m.partner)
		numbers = append(numbers, m.number)
		interchanges = append(interchanges, m.interchange)
		references = append(references, m.reference)
		fingerprints = append(fingerprints, m.fingerprint)
		bounds = append(bounds, m.before)
	}
	b.Queue(`
		select k.place::int, d.document_id, d.number
		from unnest((select $1::int8[]), $2::text[], $3::text[], $4::text[], $5::text[], $6::uuid[])
			with ordinality as k (fingerprint, partner, number, interchange, reference, bound, place)
		cross join lateral (
			select document_id, number from document
			where fingerprint = k.fingerprint and partner_id || '' = k.partner and number <> k.number
				and message_id <> k.interchange and strpos(stamp, k.reference) > 0 and document_id < k.bound
				and superseded_by is null and cancelled_by is null
			limit 1) d`,
		fingerprints, partners, numbers, interchanges, references, bounds,
	).Query(func(rows pgx.Rows) error {
		var place int
		var original posting.Ref
		_, err := pgx.ForEachRow(rows, []any{&place, &original.ID, &original.Number}, func() error {
			m := &l.messages[place-1]
			original.Partner = m.partner
			m.found(original)
			return nil
		})
		return err
	})
}

// checkedReference returns the part of the message's stamp that is its control reference, with the slashes around it. It
// returns "" if there is none, or if it is part of a key that detects drift.
func (x *message) checkedReference() string {
	if cmp.Or(x.Owner.Policy.ControlReference, "unique") == "unique" {
		return ""
	}
	return x.stampedReference()
}

// stampedReference is like checkedReference, whatever the key detects.
func (x *message) stampedReference() string {
	if x.Envelope.ControlReference == "" {
		return ""
	}
	stamp := x.stamp()
	return stamp[strings.IndexByte(stamp, '/') : strings.LastIndexByte(stamp, '/')+1]
}
