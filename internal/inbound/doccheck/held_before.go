package doccheck

import (
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/columns"
	"github.com/edigw/edigw/internal/doc/msgtype"
)

// heldLookup finds the envelopes in which messages were held before; see posting.Evidence.HeldIn.
type heldLookup struct {
	messages          []postRef
	partners, digests columns.Column
}

// add adds a message that could change a document without a review.
func (l *heldLookup) add(x *message) {
	if x.revises() || x.class().Name == msgtype.Despatch {
		l.messages = append(l.messages, x.ref)
		l.partners.Text(x.Owner.ID)
		l.digests.Bytes(x.content[:])
	}
}

// queue reads the stamps of each message's envelopes. The limit bounds the work for a message that is sent again and again.
func (l *heldLookup) queue(b *pgx.Batch, stamps map[postRef][]string) {
	if len(l.messages) == 0 {
		return
	}
	columns.Queue(b, `
		select k.place, d.held_stamp
		from unnest((select $1::text[]), (select $2::bytea[])) with ordinality as k (partner_id, content, place)
		cross join lateral (
			select held_stamp from document_decision h
			where h.partner_id = k.partner_id collate "C" and held_content = k.content limit 100) d`, &l.partners, &l.digests,
	).Query(func(rows pgx.Rows) error {
		var place int
		var stamp string
		_, err := pgx.ForEachRow(rows, []any{&place, &stamp}, func() error {
			ref := l.messages[place-1]
			stamps[ref] = append(stamps[ref], stamp)
			return nil
		})
		return err
	})
}
