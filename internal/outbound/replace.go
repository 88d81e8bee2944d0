package outbound

import (
	"context"
	"errors"
	"fmt"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/store/outbox"
)

// laterVersion identifies a message.
type laterVersion struct {
	ID      uuid.UUID
	Partner string
}

// laterVersions returns the later messages that can still deliver a document with the number of one in m. It ignores
// the documents of m that were rejected. If repeats is set, it instead returns the messages that submit a document of m
// again: with the same content, as a correction after its rejection, or in a version that was held because of m.
func (s *Store) laterVersions(ctx context.Context, q querier, m *Message, repeats bool) ([]laterVersion, error) {
	list, err := pgrows.All(ctx, q, pgx.RowToStructByPos[laterVersion], `
		select distinct later.outbound_id, later.partner_id from outbound_document d
			cross join lateral (
				select partner_id, outbound_id, content_sha256 from outbound_document
				where number_form = d.number_form and partner_id || '' = any($4) and outbound_id > $2 and acceptance <> 'rejected'
					and header->'test' = d.header->'test' and header->'class' = d.header->'class'
					and (header->>'type_code' = '381') is not distinct from (d.header->>'type_code' = '381')
				offset 0) as later
			cross join lateral (
				select progress from outbound_message where partner_id = later.partner_id and outbound_id = later.outbound_id limit 1) as m
		where d.partner_id = $1 and d.outbound_id = $2 and m.progress->>'transport_status' not in ('cancelled', 'rejected')
			and case when $3 then later.content_sha256 = d.content_sha256 or d.acceptance = 'rejected'
				or (m.progress->'hold'->>'earlier_outbound_id')::uuid = $2 else d.acceptance <> 'rejected' end
		order by 1`, m.Partner, m.ID, repeats, s.sharingRecipients(m.Partner))
	if err != nil {
		return nil, fmt.Errorf("look up later versions of outbound message %s: %w", m.ID, err)
	}
	return list, nil
}

// stopReplacements reacts to new evidence that the partner has a message whose documents may have been reissued or
// corrected. It holds each replacement that has not left, and marks the others for an operator.
func (s *Store) stopReplacements(ctx context.Context, tx querier, original *Message) error {
	list, err := s.laterVersions(ctx, tx, original, false)
	if err != nil {
		return err
	}
	cause := fmt.Sprintf("Outbound message %s, which this one replaces, has since been %s.", original.ID, original.Status)
	if original.Status == Unknown || original.Status == Rejected {
		cause = fmt.Sprintf("The partner may have processed outbound message %s, which this one replaces.", original.ID)
	}
	for _, later := range list {
		_, err := s.change(ctx, tx, later.Partner, later.ID, func(m *Message, b *pgx.Batch) error {
			if m.ReplacedBy != nil {
				return nil
			}
			state, _, err := outbox.LockTask(ctx, tx, m.taskRef())
			if m.Transport == Held || m.Transport == Failed || m.Transport == Queued && state == outbox.Pending {
				m.stopSending(b)
				m.hold(Hold{Earlier: original.ID, Number: m.Number, Reasons: []string{cause}})
			} else {
				m.Conflict = cause + " The partner may process both; ask it to discard one."
			}
			return err
		})
		if err != nil && !errors.Is(err, ErrNotFound) {
			return err
		}
	}
	return nil
}

// hold makes m wait for an operator. If it is waiting already, the earlier reasons follow the new ones.
func (m *Message) hold(h Hold) {
	if m.Hold != nil && (m.Transport == Held || m.Transport == "") {
		h.Reasons = append(h.Reasons, m.Hold.Reasons...)
	}
	m.Transport, m.Hold = Held, &h
}

// submittedAgain returns why m must not be resent or reissued if one of its documents has since been submitted again,
// or "".
func (s *Store) submittedAgain(ctx context.Context, q querier, m *Message) (string, error) {
	list, err := s.laterVersions(ctx, q, m, true)
	if len(list) == 0 {
		return "", err
	}
	return fmt.Sprintf("outbound message %s has the same document; cancel that message, or use it instead", list[0].ID), nil
}
