package documents

import (
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
)

// StampOfDecision sorts after every interchange stamp. With it, QueueSupersede and QueueCancel end a document whatever its
// stamp, as the gateway does once an operator or the posting rules have put the versions in order.
const StampOfDecision = "~"

// Brought describes a document that came from an interchange, for use in a decision about that interchange.
type Brought struct {
	ID            uuid.UUID
	Class, Number string
	Epoch         int32
	MessageSHA256 [32]byte
	Over          bool      // replaced or cancelled
	Key           uuid.UUID // see Stored.Key
	Test          bool
}

// QueueBroughtBy reads the documents that were received under an interchange key, in order.
func QueueBroughtBy(b *pgx.Batch, partnerID, messageID string, each func(Brought)) {
	b.Queue(`
select document_id, class, number, epoch, message_sha256, superseded_by is not null or cancelled_by is not null,
  coalesce(erp_key, document_id), test
from document
where partner_id = $1 and message_id = $2
order by document_id`, partnerID, messageID).Query(func(rows pgx.Rows) error {
		var d Brought
		var sum []byte
		_, err := pgx.ForEachRow(rows, []any{&d.ID, &d.Class, &d.Number, &d.Epoch, &sum, &d.Over, &d.Key, &d.Test}, func() error {
			d.MessageSHA256 = [32]byte(sum)
			each(d)
			return nil
		})
		return err
	})
}

// QueueReceivedAt sets the time of receipt of documents that are stored again after a restore.
func QueueReceivedAt(b *pgx.Batch, partnerID string, ids []uuid.UUID, at time.Time) {
	b.Queue(`update document set received_at = $3 where partner_id = $1 and document_id = any($2)`, partnerID, ids, at)
}

// QueueSupersede marks the documents in oldIDs as replaced by newID, provided that they are not newer than stamp and
// have not been replaced yet. If the query affects fewer than len(oldIDs) rows, the remaining documents are newer, and
// the caller must insert the new document as already superseded.
func QueueSupersede(b *pgx.Batch, partnerID string, oldIDs []uuid.UUID, newID uuid.UUID, stamp string) *pgx.QueuedQuery {
	return b.Queue(`
update document set superseded_by = $3
where partner_id = $1 and document_id = any($2) and document_id <> $3 and superseded_by is null and stamp <= $4 collate "C"`,
		partnerID, oldIDs, newID, stamp)
}

// QueueCancel marks documents as cancelled, under the same conditions as QueueSupersede. The byID argument identifies
// the cancelling document or, for an operator's decision, the drift alert. The sent argument is the stamp of the
// interchange that cancels or displaces the documents; only a newer interchange can reinstate them.
func QueueCancel(b *pgx.Batch, partnerID string, ids []uuid.UUID, byID uuid.UUID, stamp, sent string) *pgx.QueuedQuery {
	return b.Queue(`
update document set cancelled_by = $3, cancelled_stamp = $5
where partner_id = $1 and document_id = any($2) and document_id <> $3 and cancelled_by is null and stamp <= $4 collate "C"`,
		partnerID, ids, byID, stamp, sent)
}

// Ended is a document that is not in effect: it was replaced or cancelled, or is itself a cancellation.
type Ended struct {
	ID           uuid.UUID
	Superseded   bool
	CancelledBy  *uuid.UUID // ID of the cancelling document or, for an operator's decision, of the drift alert
	Stamp        string     // stamp of the interchange that replaced or cancelled it; empty if there is none or it was not recorded
	Cancellation bool
}

// QueueEnded looks up the given documents and reports the ones that are not in effect. partners[i] is the partner of
// ids[i].
func QueueEnded(b *pgx.Batch, partners []string, ids []uuid.UUID, each func(Ended)) {
	b.Queue(`
select d.document_id, d.superseded_by is not null, d.cancelled_by, coalesce(d.cancelled_stamp, (
    select r.stamp from document r where r.partner_id = d.partner_id and r.document_id = d.superseded_by), ''),
  d.function_code in ('1', '17')
from unnest($1::text[], $2::uuid[]) as k (partner_id, document_id)
join document d on d.partner_id = k.partner_id collate "C" and d.document_id = k.document_id
where d.superseded_by is not null or d.cancelled_by is not null or d.function_code in ('1', '17')`,
		partners, ids).Query(func(rows pgx.Rows) error {
		var d Ended
		_, err := pgx.ForEachRow(rows, []any{&d.ID, &d.Superseded, &d.CancelledBy, &d.Stamp, &d.Cancellation}, func() error {
			each(d)
			return nil
		})
		return err
	})
}
