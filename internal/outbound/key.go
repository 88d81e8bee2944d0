package outbound

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/postgres/pgtx"
)

// secondUse ends the stored idempotency key of a message if a message with the other test indicator has the key itself.
// A submitted key contains no control characters.
const secondUse = "\t"

// submissionKeys has a row for each idempotency key, including those of the submissions that joined an interchange.
const submissionKeys = `(
	select partner_id, idempotency_key, outbound_id, submitted_sha256, content_sha256 from outbound_message
	union all select partner_id, idempotency_key, outbound_id, submitted_sha256, content_sha256 from outbound_submission)`

// messageByKey selects a message with the key and the digests of one of its submissions.
var messageByKey = `
	select ` + strings.NewReplacer("m.idempotency_key", "k.idempotency_key", "m.submitted_sha256", "k.submitted_sha256",
	"m.content_sha256", "k.content_sha256").Replace(messageColumns) + `
	from ` + submissionKeys + ` as k
		cross join lateral (select * from outbound_message where partner_id = $1 and outbound_id = k.outbound_id limit 1) as m
	where k.partner_id = $1 and k.idempotency_key in ($2, $3)
	order by (m.description->'test')::bool = $4 desc limit 1`

// byKey returns the test or production message that was submitted under a key, or nil. In that case free is the value
// under which the key can be stored.
func byKey(ctx context.Context, q querier, partner, key string, test bool) (m *Message, free string, err error) {
	m, err = pgrows.One(ctx, q, scanMessage, messageByKey, partner, key, key+secondUse, test)
	switch {
	case errors.Is(err, pgx.ErrNoRows):
		return nil, key, nil
	case err != nil:
		return nil, "", fmt.Errorf("look up an idempotency key: %w", err)
	case m.Test == test:
		return m, "", nil
	case m.storedKey == key:
		return nil, key + secondUse, nil
	}
	return nil, key, nil
}

// checkKey returns the stored message that in repeats, or else the value under which to store its key. The error is a
// *Refusal if the key was used for other content, or if production data is submitted for a partner in test mode.
func checkKey(ctx context.Context, q querier, in *Prepared) (repeated *Message, free string, err error) {
	switch m, free, err := byKey(ctx, q, in.Partner.ID, in.Key, in.Test); {
	case err != nil:
		return nil, "", err
	case m == nil:
		return nil, free, CheckTestMode(in.Partner, in.Syntax, in.Test)
	case bytes.Equal(m.submittedSHA256, in.SubmittedSHA256[:]), bytes.Equal(m.contentSHA256, in.ContentSHA256[:]):
		return m, "", nil
	default:
		return nil, "", &Refusal{Code: CodeKeyReused, Detail: fmt.Sprintf("The idempotency key %q was used for other content, "+
			"in outbound message %s (%s %s). Use a new key for each document.", in.Key, m.ID, m.Type, m.Number)}
	}
}

// Repeated returns the message that was submitted with exactly these bytes under this key, once it is durable, or nil.
// It lets a repeat succeed even if the content would no longer pass validation. test is the partner's send.test, with
// which the same bytes may make another message.
func (s *Store) Repeated(ctx context.Context, partner, key string, test bool, submittedSHA256 [32]byte) (*Message, error) {
	find := func(q querier) (*Message, error) {
		m, _, err := byKey(ctx, q, partner, key, test)
		if m == nil || !bytes.Equal(m.submittedSHA256, submittedSHA256[:]) {
			return nil, err
		}
		return m, nil
	}
	m, err := find(s.Pool) // most keys are new, and need no transaction
	if m == nil {
		return nil, err
	}
	// The queue's turn keeps repeats from taking all connections while the standby is down.
	err = s.inQueueTransaction(ctx, partner, func(tx *pgtx.Tx) error {
		if m, err = find(tx.Conn); m == nil { // a failover may have lost it
			return err
		}
		return confirmOriginal(ctx, tx)
	})
	if m == nil || err != nil {
		return nil, err
	}
	if m.Attempts == 0 { // the process may have ended between the commit and the log entry
		err = s.logStored(ctx, m, uuid.Nil)
	}
	return m, err
}

// confirmOriginal waits until the submission that tx has read is durable, and may end tx. A submission is visible even
// if its wait for a synchronous standby was cancelled, and a failover would then lose it.
func confirmOriginal(ctx context.Context, tx *pgtx.Tx) error {
	var standby bool
	err := tx.Conn.QueryRow(ctx, `select current_setting('synchronous_standby_names') <> ''`).Scan(&standby)
	if err == nil && standby {
		err = tx.AwaitDurability(ctx)
	}
	if err != nil {
		return fmt.Errorf("confirm the first submission: %w", err)
	}
	return nil
}

// Awaited is a submission that was refused at the time Since.
type Awaited struct {
	Partner, Key string
	SHA256       []byte // of the content; may be nil
	Since        time.Time
}

// Submitted reports for each of list whether a submission has been accepted since under its key, or under the key
// that is derived from its content.
func (s *Store) Submitted(ctx context.Context, list []Awaited) ([]bool, error) {
	var owners, keys, contentKeys []string
	var times []time.Time
	for _, a := range list {
		owners = append(owners, a.Partner)
		keys = append(keys, a.Key)
		contentKeys = append(contentKeys, fmt.Sprintf("sha256:%x", a.SHA256))
		times = append(times, a.Since)
	}
	accepted, err := pgrows.All(ctx, s.Pool, pgx.RowTo[bool], `
		select exists (
			select from `+submissionKeys+` as k join outbound_message m using (partner_id, outbound_id)
			where k.partner_id = a.partner and m.created_at >= a.since
				and k.idempotency_key in (a.key, a.key || $5, a.content_key, a.content_key || $5) offset 0)
		from unnest($1::text[], $2::text[], $3::text[], $4::timestamptz[]) with ordinality as a (partner, key, content_key, since, n)
		order by n`, owners, keys, contentKeys, times, secondUse)
	if err != nil {
		return nil, fmt.Errorf("look up the keys of refused submissions: %w", err)
	}
	return accepted, nil
}
