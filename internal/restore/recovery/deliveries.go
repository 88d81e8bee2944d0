package recovery

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/store/receiptlog"
)

// A message or decision that returns after a restore queues its acknowledgements, notices and originals again. Their
// recipients, which are partners, mailboxes and translators, do not skip known IDs. Each delivery is therefore logged, and one
// is omitted only if the log shows that the same recipient got the same content.

const kindDelivery = "delivered"

// The table recovery_delivery also has rows about inbound deliveries, with these values in place of a recipient.
const (
	lostMessage      = "#lost"      // content is the logged delivery ID, followed by the interchange's digest
	lostTest         = "#lost test" // the partner has lost a message of its testing stage
	lostUnstable     = "#unstable"  // release 0.6 or earlier published a lost message; content is the time of the restore
	lateReturn       = "#late"      // a lost message has returned after resendPeriod; restored_at is the time of its return
	uncertainVersion = "#version"   // message_id is a document ID; see followVersions
)

const insertDelivery = `
	insert into recovery_delivery (partner_id, recipient, message_id, content, restored_at)
	values ($1, $2, $3, $4, $5) on conflict do nothing`

// delivery is a record of an acknowledgement, partner notice or original that has reached its recipient.
type delivery struct {
	At        time.Time `json:"at"`
	Partner   string    `json:"partner"`
	Recipient string    `json:"recipient"` // a subscription, or a channel for one type of acknowledgement
	MessageID string    `json:"message_id"`
	Content   string    `json:"content"` // see contentDigest
}

// contentDigest identifies a delivery by those of its parts that a replay reproduces.
func contentDigest(parts ...[]byte) string {
	h := sha256.New()
	for _, part := range parts {
		digest := sha256.Sum256(part)
		h.Write(digest[:])
	}
	return hex.EncodeToString(h.Sum(nil))
}

func (k *Keeper) logDelivery(d delivery) {
	if k.Own != nil {
		d.At = k.Now()
		k.Own.AppendRecord(kindDelivery, d.At, d)
	}
}

func (k *Keeper) replayDeliveries(ctx context.Context, since, detected time.Time) error {
	b := &pgx.Batch{}
	add := func(d *delivery) (err error) {
		b.Queue(insertDelivery, d.Partner, d.Recipient, d.MessageID, d.Content, detected)
		if b.Len() == batchSize {
			err = k.Pool.SendBatch(ctx, b).Close()
			b = &pgx.Batch{}
		}
		return err
	}
	until := detected.Add(clockError)
	if err := errors.Join(
		receiptlog.ReadRecords(k.Dir, kindDelivery, since, until, add),
		receiptlog.ReadRecords(k.Dir, kindOriginal, since, until, func(o *loggedOriginal) error { return o.each(add) }),
	); err != nil {
		return fmt.Errorf("recover the logged deliveries: %w", err)
	}
	return k.Pool.SendBatch(ctx, b).Close()
}
