package reporting

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/store/journal"
)

// source identifies a journal row or a decision.
type source struct {
	id  uuid.UUID
	seq int64 // the row's position in its delivery, or the time of the decision
}

// detected describes a period that detect has examined.
type detected struct {
	any    bool                  // something was processed or decided
	copies []journal.Interchange // duplicates over a new transport
}

// detect records the invoices that were stopped in the period [from, to).
func (a *Aggregator) detect(ctx context.Context, from, to time.Time) (detected, error) {
	return a.detectWith(ctx, from, to, a.guarded(ctx))
}

func (a *Aggregator) detectWith(ctx context.Context, from, to time.Time, run examiner) (found detected, err error) {
	pool := a.Gateway.Pool
	rows := journal.Reader{Pool: pool}
	if err := rows.EachProcessed(ctx, from, to, func(page []journal.Interchange) error {
		found.any = true
		return a.examineProcessed(ctx, page, run)
	}); err != nil {
		return found, err
	}
	if found.copies, err = rows.OverNewTransport(ctx, from, to); err != nil {
		return found, err
	}
	for _, d := range found.copies {
		if err := run(d.Partner, d.Delivery, func(ctx context.Context) error {
			return a.examineDelivery(ctx, d, OtherChannel)
		}); err != nil {
			return found, err
		}
	}
	alerts, err := dedup.Alerts{Pool: pool}.DecidedIn(ctx, from, to)
	if err != nil {
		return found, err
	}
	for _, alert := range alerts {
		found.any = true
		if err := run(alert.Partner, decisionID(alert), func(ctx context.Context) error {
			return a.examineDecision(ctx, alert)
		}); err != nil {
			return found, fmt.Errorf("examine the decision on alert %s: %w", alert.ID, err)
		}
	}
	return found, nil
}

func (a *Aggregator) examineProcessed(ctx context.Context, page []journal.Interchange, run examiner) error {
	refs := make([]dedup.Ref, len(page))
	for i, d := range page {
		refs[i] = dedup.Ref{Partner: d.Partner, ID: d.MessageID}
	}
	some, err := dedup.Inbox{Pool: a.Gateway.Pool}.MayHaveAbsorbed(ctx, refs)
	if err != nil {
		return err
	}
	wanted := make(map[dedup.Ref]bool, len(some))
	for _, ref := range some {
		wanted[ref] = true
	}
	for i, d := range page {
		if wanted[refs[i]] {
			if err := run(d.Partner, d.Delivery, func(ctx context.Context) error {
				return a.examineDelivery(ctx, d, Resent)
			}); err != nil {
				return err
			}
		}
	}
	return nil
}

// examineDelivery records the duplicate invoices in an interchange. The reason is Resent or OtherChannel.
func (a *Aggregator) examineDelivery(ctx context.Context, d journal.Interchange, reason Reason) error {
	src := source{d.Delivery, int64(d.Seq)}
	if a.examined.has(src) || len(d.SHA256) != 32 {
		return nil
	}
	asked := dedup.Asked{Ref: dedup.Ref{Partner: d.Partner, ID: d.MessageID}, SHA256: [32]byte(d.SHA256)}
	keys, err := dedup.Inbox{Pool: a.Gateway.Pool}.Several(ctx, []dedup.Ref{asked.Ref}, []dedup.Asked{asked})
	if err != nil || keys[asked.Ref] == nil {
		return err
	}
	x := &examination{Gateway: a.Gateway, key: keys[asked.Ref], at: journal.TimeOf(d.Delivery), reason: reason}
	if x.variant = x.key.Find(asked.SHA256); x.variant == nil {
		return nil
	}
	if err := x.countAbsorbed(ctx); err != nil {
		return fmt.Errorf("examine delivery %s: %w", d.Delivery, err)
	}
	if isFinal := x.variant.State != dedup.Received && x.variant.State != dedup.Dead && x.variant.State != dedup.Partly; isFinal {
		a.examined.add(src)
	}
	return nil
}

// examineDecision records the invoices that the decisions on an alert refused, or found to be duplicates.
func (a *Aggregator) examineDecision(ctx context.Context, alert *dedup.Alert) error {
	if alert.Decided == nil || alert.Test || alert.Kind == dedup.KindDocument && alert.HeldClass() != model.ClassInvoice {
		return nil
	}
	src := source{alert.ID, alert.Decided.At.UnixMicro()}
	if a.examined.has(src) {
		return nil
	}
	key, err := dedup.Inbox{Pool: a.Gateway.Pool}.Get(ctx, dedup.Ref{Partner: alert.Partner, ID: alert.MessageID})
	if err != nil || key == nil {
		return err
	}
	x := &examination{Gateway: a.Gateway, key: key, alert: alert, at: alert.Decided.At, reason: Resent}
	x.suspicions = alert.Review().Suspicions
	for _, v := range key.Variants {
		listed := slices.ContainsFunc(alert.Digests, func(d []byte) bool { return bytes.Equal(d, v.SHA256[:]) })
		switch x.variant = v; {
		case !listed && (v.AlertID != alert.ID || alert.Kind == dedup.KindDocument):
		case v.State == dedup.Refused:
			err = x.run(ctx, func(int) bool { return true }, x.refused)
		case alert.Kind == dedup.KindTransport: // a payload that is processed gets journal rows
		case alert.Kind == dedup.KindDocument: // its messages may have had different decisions
			if err = x.countRefused(ctx); err == nil {
				err = x.countAbsorbed(ctx)
			}
		default:
			err = x.countAbsorbed(ctx)
		}
		if err != nil {
			return err
		}
	}
	a.examined.add(src)
	return nil
}
