package outbound

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/outbound/channel"
	"github.com/edigw/edigw/journal"
	"github.com/edigw/edigw/lease"
	"github.com/edigw/edigw/outbox"
	"github.com/edigw/edigw/partners"
)

// TargetName is the outbox target of submitted documents.
const TargetName = "document"

const (
	// maxAttempts covers about a day and a half at delays that double from a second to 15 minutes.
	maxAttempts = 200
	// defaultAcknowledgeWithin is the default of send.acknowledge_within.
	defaultAcknowledgeWithin = 24 * time.Hour
)

// Target returns the outbox target that sends each partner's messages in order. The keys of channels are the values of
// send.by.
func (s *Store) Target(channels map[string]channel.Channel) outbox.Target {
	d := &dispatcher{s, channels}
	return outbox.Target{Name: TargetName, Send: d.send, Ask: d.ask, Record: s.record, Ordered: true,
		Attempts: maxAttempts, First: time.Second, Most: 15 * time.Minute}
}

// dispatcher hands tasks to channels.
type dispatcher struct {
	*Store
	channels map[string]channel.Channel
}

// attempt is the Step.Result of a task.
type attempt struct {
	skipped   bool // the message no longer needed sending
	channel   string
	receipt   channel.Receipt
	receiptIn time.Duration // an asynchronous receipt is due within this time
}

func messageOf(step *outbox.Step) (uuid.UUID, error) {
	var data EventData
	if err := json.Unmarshal(step.Body, &data); err != nil {
		return uuid.Nil, fmt.Errorf("read event %s: %w", step.Event, err)
	}
	return data.ID, nil
}

// route is a message with the partner and channel for its next attempt. If attempt.skipped is set, the other
// fields are zero.
type route struct {
	*Message
	partner *partners.Partner
	via     channel.Channel
	attempt *attempt
}

// route prepares an attempt. Once an attempt may have arrived, the message stays on its channel, because the partner
// could not recognise a repeat on another.
func (d *dispatcher) route(ctx context.Context, step *outbox.Step) (r route, err error) {
	r.attempt = &attempt{}
	step.Result = r.attempt
	id, err := messageOf(step)
	if err != nil {
		return r, err
	}
	m, err := load(ctx, d.Pool, byID, step.Partner, id)
	if errors.Is(err, ErrNotFound) || err == nil && (!m.Sending || m.task.Event != step.Event) {
		r.attempt.skipped = true
		return r, nil
	}
	if err != nil {
		return r, err
	}
	if r.Message, r.partner = m, d.Partner(m.Partner); r.partner == nil || !r.partner.Active {
		return r, fmt.Errorf("partner %s is paused or no longer configured", m.Partner)
	}
	name := r.partner.Send.By
	if step.Doubtful {
		name = m.Channel
	}
	if r.via, r.attempt.channel = d.channels[name], name; r.via == nil {
		return r, fmt.Errorf("the channel %q is not available in this gateway; check send.by of partner %s", name, m.Partner)
	}
	if name != m.Channel { // before the attempt, so that it is known after a crash
		err = d.setProgress(ctx, m, []string{"channel"}, name)
	}
	return r, err
}

// setProgress sets one value that does not affect the status.
func (s *Store) setProgress(ctx context.Context, m *Message, path []string, value any) error {
	text, err := json.Marshal(value)
	if err == nil {
		_, err = s.Pool.Exec(ctx, `update outbound_message m set progress = jsonb_set(progress, $3, $4) where `+byID, m.Partner, m.ID, path, text)
	}
	if err != nil {
		return fmt.Errorf("update outbound message %s: %w", m.ID, err)
	}
	return nil
}

func (d *dispatcher) channelMessage(ctx context.Context, m *Message, step *outbox.Step) (*channel.Message, error) {
	open := func() io.Reader { return d.Content(ctx, m) }
	if m.Size <= journal.ChunkSize {
		content, err := io.ReadAll(open())
		if err != nil {
			return nil, err
		}
		open = func() io.Reader { return bytes.NewReader(content) }
	}
	return &channel.Message{ID: m.ID, Created: m.Created, Syntax: m.Syntax, Type: m.Type, Reference: m.ControlReference,
		Size: m.Size, Open: open, Doubtful: step.Doubtful, Notes: m.task.Notes, Still: step.Still,
		Remember: func(ctx context.Context, notes []string) error {
			return d.setProgress(ctx, m, []string{"task", "notes"}, notes)
		}}, nil
}

// ask reports what became of an attempt that may have arrived.
func (d *dispatcher) ask(ctx context.Context, step *outbox.Step) (outbox.Outcome, error) {
	r, err := d.route(ctx, step)
	if r.Message != nil && (step.Interrupted || r.Transport == Queued) {
		err = errors.Join(err, d.recordInterruption(ctx, r.Message))
	}
	switch {
	case err != nil:
		return outbox.CannotKnow, err
	case r.attempt.skipped:
		return outbox.WasDone, nil
	}
	m, err := d.channelMessage(ctx, r.Message, step)
	if err != nil {
		return outbox.CannotKnow, err
	}
	outcome, err := r.via.Ask(ctx, r.partner, m)
	if outcome == outbox.NotDone && r.partner.Send.HoldUnknown {
		outcome = outbox.CannotKnow
	}
	return outcome, err
}

// recordInterruption adds the attempt that a crash or a shutdown kept from recording its own result.
func (s *Store) recordInterruption(ctx context.Context, interrupted *Message) error {
	cause := errors.New("the gateway stopped or lost its database during the attempt")
	return pgx.BeginFunc(ctx, s.Pool, func(tx pgx.Tx) error {
		_, err := s.change(ctx, tx, interrupted.Partner, interrupted.ID, func(m *Message, b *pgx.Batch) error {
			m.Attempts++
			s.queueEntry(b, m, Entry{Kind: EntryAttempt, Channel: m.Channel, Result: m.attemptFailed(outbox.Started, cause), Text: cause.Error()}, nil)
			return nil
		})
		return err
	})
}

// send makes one attempt, and translates its result for the relay.
func (d *dispatcher) send(ctx context.Context, step *outbox.Step) error {
	r, err := d.route(ctx, step)
	var m *channel.Message
	if err == nil && !r.attempt.skipped {
		m, err = d.channelMessage(ctx, r.Message, step)
	}
	if m == nil {
		return step.End(err, outbox.TryOn)
	}

	r.attempt.receipt, err = r.via.Send(ctx, r.partner, m)
	if later, ok := errors.AsType[*outbox.Later](err); ok { // a missing receipt makes the message overdue; it is not repeated
		r.attempt.receiptIn, err = later.In, nil
	}
	// The errors below are flattened where a sentinel in their chain would mislead the relay.
	switch rejected := errors.Is(err, outbox.ErrFinal) || errors.Is(err, outbox.ErrUnexplained); {
	case err == nil, errors.Is(err, lease.ErrLost):
		return err
	case rejected && (step.Doubtful || r.task.MayHaveArrived): // some products reject a repeat of what they have processed
		return fmt.Errorf("%w, because an earlier attempt may have arrived: %v", outbox.ErrInconclusive, err)
	case rejected && !errors.Is(err, outbox.ErrFinal):
		return fmt.Errorf("%w: %v", outbox.ErrFinal, err)
	case errors.Is(err, outbox.ErrNotDone) && step.Doubtful:
		return errors.New(err.Error())
	}
	return err
}

// record implements outbox.Target.Record.
func (s *Store) record(ctx context.Context, tx pgx.Tx, step *outbox.Step, state outbox.State, cause error) error {
	a, _ := step.Result.(*attempt)
	if a = cmp.Or(a, &attempt{}); a.skipped {
		return nil
	}
	id, err := messageOf(step)
	if err != nil {
		return err
	}
	_, err = s.change(ctx, tx, step.Partner, id, func(m *Message, b *pgx.Batch) error {
		e := Entry{Kind: EntryAttempt, Channel: a.channel, Address: a.receipt.Address, Signed: a.receipt.Signed}
		m.Attempts++
		if m.task.Event == step.Event && state != outbox.Pending && state != outbox.Started {
			m.Sending = false
		}
		switch {
		case state == outbox.Done && a.receipt.Confirmed:
			e.Result = Delivered
			m.transferred(s.Partner(m.Partner), s.now(), 0, step.Doubtful)
			m.delivered(s.now())
		case state == outbox.Done:
			e.Result = Sent
			m.transferred(s.Partner(m.Partner), s.now(), a.receiptIn, step.Doubtful)
		default:
			e.Result, e.Text = m.attemptFailed(state, cause), failureText(cause)
		}
		s.queueEntry(b, m, e, a.receipt.Evidence)
		return nil
	})
	return err
}

// transferred notes a successful attempt, and starts the deadlines. A receipt or an acknowledgement may have overtaken
// it.
func (m *Message) transferred(p *partners.Partner, now time.Time, receiptIn time.Duration, afterDoubt bool) {
	if m.Transport == Rejected {
		return
	}
	m.Failure, m.SentAt = "", cmp.Or(m.SentAt, &now)
	m.task.Repeated = m.task.Repeated || m.task.MayHaveArrived || afterDoubt
	m.task.MayHaveArrived = true
	if m.Transport != Delivered {
		if m.Transport = Sent; receiptIn > 0 {
			m.ReceiptDue = new(now.Add(receiptIn))
		}
	}
	m.awaitAcknowledgement(p, now)
}

func (m *Message) awaitAcknowledgement(p *partners.Partner, now time.Time) {
	if !m.ExpectsAcknowledgement || m.acknowledged() {
		return
	}
	within := defaultAcknowledgeWithin
	if p != nil {
		within = cmp.Or(p.Send.AcknowledgeWithin, within)
	}
	m.AcknowledgementDue = new(now.Add(within))
}

// delivered notes evidence that the partner has the message.
func (m *Message) delivered(now time.Time) {
	m.Transport, m.Failure, m.ReceiptDue = Delivered, "", nil
	m.SentAt, m.DeliveredAt, m.task.MayHaveArrived = cmp.Or(m.SentAt, &now), cmp.Or(m.DeliveredAt, &now), true
}

// attemptFailed notes an attempt that left the task in the given state, and returns its result. A failure never
// weakens what an earlier attempt has established.
func (m *Message) attemptFailed(state outbox.State, cause error) Status {
	result := Failed
	switch {
	case state == outbox.Started, state == outbox.Unknown:
		result, m.task.MayHaveArrived = Unknown, true
	case errors.Is(cause, outbox.ErrFinal):
		result = Rejected
	}
	if m.Failure = failureText(cause); m.Transport == Queued && state != outbox.Pending {
		m.Transport = result
	}
	return result
}

// Settle implements channel.Settle.
func (s *Store) Settle(ctx context.Context, partner string, id uuid.UUID, verify func(notes []string) (channel.Receipt, error)) (found bool, err error) {
	err = pgx.BeginFunc(ctx, s.Pool, func(tx pgx.Tx) error {
		_, err := s.change(ctx, tx, partner, id, func(m *Message, b *pgx.Batch) error {
			if len(m.task.Notes) == 0 {
				return ErrNotFound
			}
			receipt, result := verify(m.task.Notes)
			inconclusive := errors.Is(result, outbox.ErrInconclusive)
			e := Entry{Kind: EntryReceipt, Channel: m.Channel, Signed: receipt.Signed, Text: failureText(result)}
			switch {
			case result == nil && m.Transport == Delivered:
				return errUnchanged
			case result == nil:
				e.Result = Delivered
				if m.delivered(s.now()); m.AcknowledgementDue == nil {
					m.awaitAcknowledgement(s.Partner(partner), s.now())
				}
			case !inconclusive && !errors.Is(result, outbox.ErrFinal) && !errors.Is(result, outbox.ErrUnexplained):
				return errUnchanged // anyone can post an invalid receipt
			case m.Transport == Rejected, m.Transport == Delivered:
				return errUnchanged
			default:
				if e.Result = Rejected; inconclusive || m.task.Repeated || m.Transport == Unknown {
					e.Result = Unknown // it may reject only the repeat
				}
				m.Transport, m.Failure, m.ReceiptDue, m.AcknowledgementDue = e.Result, e.Text, nil, nil
				m.task.MayHaveArrived = e.Result == Unknown
			}
			m.stopSending(b)
			s.queueEntry(b, m, e, receipt.Evidence)
			return nil
		})
		return err
	})
	if errors.Is(err, ErrNotFound) {
		return false, nil
	}
	if errors.Is(err, errUnchanged) {
		return true, nil
	}
	return err == nil, err
}

// errUnchanged ends Store.change without storing anything.
var errUnchanged = errors.New("the message is unchanged")

// RestoredTx marks the messages that are still being sent as unknown. Call it after the database has been restored,
// because they may have been sent since the backup.
func RestoredTx(ctx context.Context, tx pgx.Tx) error {
	var migrated bool // a gateway checks for a restore before it migrates the schema
	if err := tx.QueryRow(ctx, `select to_regclass('outbound_message') is not null`).Scan(&migrated); err != nil || !migrated {
		return err
	}
	if _, err := tx.Exec(ctx, `
		update outbound_message set status = 'unknown',
			progress = jsonb_set(progress, '{task,may_have_arrived}', 'true') || jsonb_build_object('transport_status', 'unknown',
				'failure', 'The database was restored, and the message may have been sent since the backup.')
		where status = 'queued'`); err != nil {
		return fmt.Errorf("mark outbound messages as possibly sent: %w", err)
	}
	// A note that no file has been written yet is no longer proof.
	if _, err := tx.Exec(ctx, `
		update outbound_message set progress = progress #- '{task,notes}' where progress @> '{"sending": true}'`); err != nil {
		return fmt.Errorf("discard the notes of outbound messages: %w", err)
	}
	return outbox.DoubtDocumentsTx(ctx, tx)
}
