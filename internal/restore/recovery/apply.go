package recovery

import (
	"context"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/restore/detection"
	"github.com/edigw/edigw/internal/retention/purge"
	"github.com/edigw/edigw/internal/store/accounts"
)

// The values of detection.Decision.Outcome.
const (
	applied    = "applied"
	waiting    = "waiting"
	restricted = "restricted"
	listed     = "listed"
)

const (
	holdAdded   = "legal_hold.added"
	purgePaused = "retention.paused"
	// Release 67662624 leaves this decision waiting, so it also applies after a restore during a rollback.
	standingRevoked = "payment.standing_revoked"
	maxListed       = 20_000
)

// Decisions returns the lost decisions since a time, oldest first.
func (k *Keeper) Decisions(ctx context.Context, since time.Time) ([]detection.Decision, error) {
	if err := k.noteReleases(ctx); err != nil {
		return nil, fmt.Errorf("follow the lost releases: %w", err)
	}
	list, err := pgrows.All(ctx, k.Pool, pgx.RowTo[detection.Decision], `
		select decision - 'register' || jsonb_build_object('outcome', outcome)
		from (select * from recovery_decision where at >= $1 order by at desc limit $2) as latest order by at, entry_id`,
		since.Add(-overlap), maxListed)
	if err != nil {
		return nil, fmt.Errorf("list the lost decisions: %w", err)
	}
	return slices.DeleteFunc(list, isHousekeeping), nil
}

// applyWaiting applies legal holds, revocations, retirements, register changes and settings. With all, it also follows imports and
// refused payloads.
func (k *Keeper) applyWaiting(ctx context.Context, all bool) error {
	list, err := pgrows.All(ctx, k.Pool, pgx.RowToAddrOf[decision], `
		select decision from recovery_decision where outcome = 'waiting' order by at, entry_id`)
	if err != nil {
		return fmt.Errorf("read the lost decisions: %w", err)
	}
	registers := map[string][]*decision{}
	var refusals, settings []*decision
	for _, d := range list {
		switch {
		case d.Register != nil:
			registers[d.Subject] = append(registers[d.Subject], d)
		case d.Action == holdAdded:
			err = errors.Join(err, k.hold(ctx, d))
		case d.Action == purgePaused:
			err = errors.Join(err, k.pausePurge(ctx, d))
		case d.Action == standingRevoked:
			err = errors.Join(err, k.revokeStanding(ctx, d))
		case d.Key != uuid.Nil:
			err = errors.Join(err, k.retireKey(ctx, d))
		case d.Access != nil:
			err = errors.Join(err, k.restrictAccess(ctx, d))
		case d.Changes != nil:
			settings = append(settings, d)
		case !all:
		case d.Import != "":
			err = errors.Join(err, k.followImport(ctx, d))
		default:
			refusals = append(refusals, d)
		}
	}
	for organisation, changes := range registers {
		err = errors.Join(err, k.restrictRegister(ctx, organisation, changes))
	}
	return errors.Join(err, k.followSettings(ctx, settings), k.refuseHeld(ctx, refusals))
}

func finish(ctx context.Context, q accounts.Execer, outcome string, ids ...uuid.UUID) error {
	_, err := q.Exec(ctx, `update recovery_decision set outcome = $2, decision = decision - 'register' where entry_id = any ($1)`, ids, outcome)
	return err
}

// hold places a legal hold even if its message is missing, because the archive may have it or the partner may resend it.
func (k *Keeper) hold(ctx context.Context, d *decision) error {
	detail, err := json.Marshal(map[string]any{"reason": d.Reason, "first_placed_at": d.At})
	if err != nil {
		return err
	}
	return pgx.BeginFunc(ctx, k.Pool, func(tx pgx.Tx) error {
		added, err := dedup.HoldTx(ctx, tx, dedup.LegalHold{Partner: d.Partner, MessageID: d.Subject, Reason: d.Reason, By: d.Who},
			func(context.Context, pgx.Tx) (bool, error) { return true, nil })
		if added {
			err = k.Accounts.Audit(ctx, tx, accounts.Entry{Who: "recovery", Action: holdAdded, Subject: d.Subject, Partner: d.Partner, Detail: detail})
		}
		if err != nil {
			return err
		}
		return finish(ctx, tx, applied, d.ID)
	})
}

func (k *Keeper) pausePurge(ctx context.Context, d *decision) error {
	detail, err := json.Marshal(map[string]any{"reason": d.Reason, "first_paused_at": d.At})
	if err != nil {
		return err
	}
	return pgx.BeginFunc(ctx, k.Pool, func(tx pgx.Tx) error {
		paused, err := purge.PauseTx(ctx, tx, d.Who, d.Reason)
		if paused {
			err = k.Accounts.Audit(ctx, tx, accounts.Entry{Who: "recovery", Action: purgePaused, Subject: d.Subject, Detail: detail})
		}
		if err != nil {
			return err
		}
		return finish(ctx, tx, applied, d.ID)
	})
}

func (k *Keeper) revokeStanding(ctx context.Context, d *decision) error {
	id, err := uuid.Parse(d.Subject)
	if err != nil {
		return fmt.Errorf("read the ID of a revoked standing release: %w", err)
	}
	if err := k.Invoices.RevokeAgain(ctx, id, d.At); err != nil {
		return err
	}
	return finish(ctx, k.Pool, applied, d.ID)
}

func (k *Keeper) restrictRegister(ctx context.Context, organisation string, changes []*decision) error {
	var records []json.RawMessage
	var ids []uuid.UUID
	for _, d := range changes {
		records = append(records, d.Register)
		ids = append(ids, d.ID)
	}
	if err := k.Invoices.ReplayRegister(ctx, organisation, records); err != nil {
		return err
	}
	return finish(ctx, k.Pool, restricted, ids...)
}

// refuseHeld repeats the refusals of the payloads that are stored again.
func (k *Keeper) refuseHeld(ctx context.Context, list []*decision) error {
	var payloads []message
	for _, d := range list {
		for _, text := range d.Refused {
			if digest, err := hex.DecodeString(text); err == nil && len(digest) == 32 {
				payloads = append(payloads, message{Partner: d.Partner, ID: d.Subject, SHA256: digest})
			}
		}
	}
	stored, _, err := k.split(ctx, payloads)
	for _, m := range stored {
		for _, d := range list {
			if i := slices.Index(d.Refused, hex.EncodeToString(m.SHA256)); i >= 0 && d.Partner == m.Partner && d.Subject == m.ID {
				d.Refused = slices.Delete(d.Refused, i, i+1) // stored has the payload once for each decision on it
				err = errors.Join(err, k.refuse(ctx, d, m.SHA256))
			}
		}
	}
	return err
}

// refuse repeats a decision on one payload. One that has arrived before its original is posted instead of held; its
// invoices are then blocked.
func (k *Keeper) refuse(ctx context.Context, d *decision, digest []byte) error {
	alerts, err := k.alertsWith(ctx, d, digest)
	if err != nil {
		return err
	}
	outcome := restricted
	for _, a := range alerts {
		_, err := k.Gateway.Decide(ctx, d.repeated(a.ID, digest, d.Who))
		refusal, refused := errors.AsType[*gateway.Refusal](err)
		if err != nil && !refused {
			return err
		}
		if err == nil || refusal.Code == gateway.AlreadyDecided { // by another gateway
			outcome = applied
		}
	}
	_, err = k.Pool.Exec(ctx, `
		update recovery_decision set decision = jsonb_set(decision, '{refused}', (decision -> 'refused') - $2::text),
			outcome = case when (decision -> 'refused') - $2::text = '[]' and outcome <> 'applied' then $3 else outcome end
		where entry_id = $1`, d.ID, hex.EncodeToString(digest), outcome)
	return err
}
