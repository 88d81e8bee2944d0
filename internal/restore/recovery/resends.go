package recovery

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/projection/lost"
	"github.com/edigw/edigw/internal/store/receiptlog"
	"github.com/edigw/edigw/internal/store/stagekey"
)

// A partner often cannot resend the same bytes: its system assigns a new time, control reference or message ID. Each gateway
// therefore compares the content of the messages that it acknowledges with that of the missing ones.

// arrivals collects the acknowledged interchanges of the partners that have messages to resend.
type arrivals struct {
	mu      sync.Mutex
	missing map[string]int // the number of missing messages of each such partner
	list    []receiptlog.Interchange
}

// Acknowledged notes a positive response, which may be to a resent message.
func (k *Keeper) Acknowledged(e *receiptlog.Entry) {
	a := &k.arrivals
	a.mu.Lock()
	defer a.mu.Unlock()
	for _, i := range e.Interchanges {
		if a.missing[i.Partner] > 0 {
			a.list = append(a.list, i)
		}
	}
}

// take returns the collected interchanges. It reports whether more messages are missing than before, in which case
// earlier arrivals matter too.
func (a *arrivals) take(missing map[string]int) (list []receiptlog.Interchange, grown bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	for partner, n := range missing {
		grown = grown || n > a.missing[partner]
	}
	list = a.list
	a.list = nil
	a.missing = missing
	return list, grown
}

// recogniseResends makes the wait for a message a wait for the interchange that has brought its content again.
func (k *Keeper) recogniseResends(ctx context.Context) (err error) {
	missing := map[string]int{}
	var partner string
	var count int
	var restored time.Time
	since := k.Now()
	if err := pgrows.Each(ctx, k.Pool, []any{&partner, &count, &restored}, func() {
		missing[partner] = count
		if restored.Before(since) {
			since = restored
		}
	}, `select partner_id, count(*), min(restored_at) from recovery_message group by partner_id`); err != nil {
		return fmt.Errorf("count the missing messages: %w", err)
	}
	list, grown := k.arrivals.take(missing)
	defer func() {
		if err != nil {
			k.arrivals.take(nil) // the next pass reads the log again
		}
	}()
	if grown && k.Dir != "" {
		if _, err := receiptlog.Read(k.Dir, since, since.Add(endless), func(e *receiptlog.Entry) error {
			list = append(list, slices.DeleteFunc(e.Interchanges, func(i receiptlog.Interchange) bool { return missing[i.Partner] == 0 })...)
			return nil
		}); err != nil {
			return err
		}
	}
	list = slices.DeleteFunc(list, func(i receiptlog.Interchange) bool {
		return i.Content == receiptlog.Digest{} || stagekey.Is(i.MessageID)
	})
	for chunk := range slices.Chunk(list, batchSize) {
		if err := k.substitute(ctx, chunk); err != nil {
			return fmt.Errorf("recognise resent messages: %w", err)
		}
	}
	return nil
}

// resentMessages follows from. It selects the missing messages whose content another interchange has brought. An earlier
// release has logged no content, but that of an unparsed file is its bytes.
const resentMessages = `recovery_message
	where partner_id = $1 and (message_id <> $2 or payload_sha256 <> $3) and (message_id, payload_sha256) in (
		select message_id, payload_sha256 from recovery_content where partner_id = $1 and content_sha256 = $4
		union all
		select message_id, payload_sha256 from recovery_message where $5 and partner_id = $1 and payload_sha256 = $3)`

// substitute replaces the missing messages that have the content of one in list.
func (k *Keeper) substitute(ctx context.Context, list []receiptlog.Interchange) error {
	var find, replace pgx.Batch
	var losses []lost.Loss
	for _, i := range list {
		args := []any{i.Partner, i.MessageID, i.SHA256[:], i.Content[:], dedup.IsFileKey(i.MessageID)}
		find.Queue(`select min(message_id), max(restored_at) from `+resentMessages, args...).QueryRow(func(row pgx.Row) error {
			var former *string
			var restored *time.Time
			if err := row.Scan(&former, &restored); err != nil || restored == nil {
				return err
			}
			losses = append(losses, lost.Loss{Kind: lost.Message, At: *restored, Partner: i.Partner, MessageID: i.MessageID,
				SHA256: fmt.Sprintf("%x", i.SHA256[:]), Resends: *former})
			replace.Queue(`
				with resent as (delete from `+resentMessages+` returning restored_at)
				insert into recovery_message (partner_id, message_id, payload_sha256, restored_at)
				select $1, $2, $3, max(restored_at) from resent having count(*) > 0 on conflict do nothing`, args...)
			return nil
		})
	}
	if err := k.Pool.SendBatch(ctx, &find).Close(); err != nil || losses == nil {
		return err
	}
	// The resend inherits the doubt whether the lost message was booked, before the wait for it can end.
	if err := k.Invoices.Block(ctx, losses...); err != nil {
		return err
	}
	return k.Pool.SendBatch(ctx, &replace).Close()
}
