package recovery

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/projection/lost"
	"github.com/edigw/edigw/internal/restore/detection"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/internal/transport/source"
	"github.com/edigw/edigw/internal/transport/source/store"
	"github.com/edigw/edigw/partners"
	"github.com/edigw/edigw/partners/keys"
)

// A restore revives the credentials, rights, sources and subscriptions that were withdrawn after the backup. They are
// withdrawn again, and nothing is granted.

const partnerTokenRevoked = "partner_token.revoked"

// access holds the right that a decision has given to a user. It is empty for other changes of access.
type access struct {
	Role     accounts.Role  `json:"role,omitempty"`
	Payloads accounts.Right `json:"payloads,omitempty"`
	Withheld bool           `json:"withheld,omitempty"` // amounts
}

// undoneBy has the action that supersedes another, unless that is the same action.
var undoneBy = map[string]string{
	"user.disabled": "user.enabled", "user.unlinked": "user.linked", partnerTokenRevoked: "partner_token.issued",
	"source.paused": "source.resumed", "source.deleted": "source.applied",
	"subscription.paused": "subscription.resumed", "subscription.deleted": "subscription.applied",
}

// auditedAfter reports whether a person has since taken an action on the subject of d.
func (k *Keeper) auditedAfter(ctx context.Context, d *decision, action string) (bool, error) {
	entries, err := k.Accounts.ListAudit(ctx, accounts.AuditFilter{Action: action, Subject: d.Subject, Partner: d.Partner, Since: d.At})
	return slices.ContainsFunc(entries, func(e accounts.Entry) bool { return e.Who != "recovery" && e.Partner == d.Partner }), err
}

// restrictAccess applies d again, unless a later decision, lost or not, supersedes it.
func (k *Keeper) restrictAccess(ctx context.Context, d *decision) error {
	undo := cmp.Or(undoneBy[d.Action], d.Action)
	superseded, err := k.auditedAfter(ctx, d, undo)
	if err == nil && !superseded {
		err = k.Pool.QueryRow(ctx, `
			select exists (select from recovery_decision where at > $1 and entry_id <> $2 and decision ->> 'action' = $3
				and decision ->> 'subject' = $4 and coalesce(decision ->> 'partner', '') = $5)`,
			d.At, d.ID, undo, d.Subject, d.Partner).Scan(&superseded)
	}
	outcome := listed
	if err == nil && !superseded {
		outcome, err = k.withdraw(ctx, d)
	}
	switch {
	case errors.Is(err, accounts.ErrLastAdmin): // see checkAccess
		return nil
	case errors.Is(err, accounts.ErrUnknown), errors.Is(err, source.ErrNotFound), errors.Is(err, outbox.ErrNoSubscription):
	case err != nil:
		return fmt.Errorf("repeat %s of %s: %w", d.Action, d.Subject, err)
	}
	return finish(ctx, k.Pool, outcome, d.ID)
}

func (k *Keeper) withdraw(ctx context.Context, d *decision) (outcome string, err error) {
	const reason = "paused or deleted before the database was restored"
	by := accounts.Identity{Person: "recovery"}
	outcome = restricted
	switch d.Action {
	case "token.revoked":
		id, _ := uuid.Parse(d.Subject) // no token has the zero ID
		return applied, k.Accounts.RevokeToken(ctx, by, id)
	case partnerTokenRevoked:
		return applied, k.revokeTokens(ctx, d.Partner, d.At, func(t partners.Token) bool { return t.Label == d.Subject })
	case "source.paused", "source.deleted":
		err = k.change(ctx, "source.paused", d.Subject, "", store.Pause(d.Subject, d.Who, reason))
	case "subscription.paused", "subscription.deleted":
		err = k.change(ctx, "subscription.paused", d.Subject, d.Partner, outbox.Pause(d.Subject, d.Partner, d.Who, reason))
	case "user.disabled":
		outcome = applied
		_, err = k.Accounts.Disable(ctx, by, d.Subject)
	case "user.unlinked":
		outcome = applied
		_, err = k.Accounts.UnlinkIdentity(ctx, by, d.Subject)
	case "user.password":
		_, err = k.Accounts.RevokePassword(ctx, by, d.Subject)
	default:
		return k.lowerRight(ctx, by, d.Subject, d.Access)
	}
	return outcome, err
}

func (k *Keeper) lowerRight(ctx context.Context, by accounts.Identity, person string, to *access) (outcome string, err error) {
	u, err := k.Accounts.User(ctx, person)
	switch {
	case err != nil:
		return listed, err
	case u.Role.AtLeast(to.Role):
		_, err = k.Accounts.SetRole(ctx, by, person, to.Role)
	case to.Withheld:
		_, err = k.Accounts.WithholdAmounts(ctx, by, person, true)
	case to.Payloads == accounts.Withheld, to.Payloads == accounts.ByRole && u.Payloads != accounts.Withheld:
		_, err = k.Accounts.SetPayloads(ctx, by, person, to.Payloads)
	default:
		return listed, nil
	}
	return applied, err
}

// revokeDeclared revokes the tokens that a lost change has removed from a partner's configuration.
func (k *Keeper) revokeDeclared(ctx context.Context, partner string, c *lostChange) error {
	declares := func(list string, t partners.Token) bool {
		var specs []partners.TokenSpec
		_ = json.Unmarshal([]byte(list), &specs) // an absent list is empty
		return slices.ContainsFunc(specs, func(s partners.TokenSpec) bool {
			return s.SHA256 == fmt.Sprintf("%x", t.SHA256) && (list == c.Before || s.Expires == nil || s.Expires.After(k.Now()))
		})
	}
	return k.revokeTokens(ctx, partner, c.at, func(t partners.Token) bool { return declares(c.Before, t) && !declares(c.After, t) })
}

// revokeTokens revokes the selected tokens of a partner, and blocks the invoices that they may have sent since the restore.
func (k *Keeper) revokeTokens(ctx context.Context, partner string, at time.Time, selected func(partners.Token) bool) error {
	tokens, err := k.Partners.Tokens(ctx, partner)
	if errors.Is(err, partners.ErrUnknown) {
		return nil
	}
	for _, t := range tokens {
		if t.Revoked != nil || !selected(t) {
			continue
		}
		if err := k.Invoices.Block(ctx, lost.Loss{Kind: lost.Setting, At: at, Partner: partner,
			Number: fmt.Sprintf("partner %s (token %s revoked)", partner, t.Label), Until: k.Now().Add(reloadDelay)}); err != nil {
			return err
		}
		if err := k.change(ctx, partnerTokenRevoked, t.Label, partner, func(ctx context.Context, tx pgx.Tx) error {
			return k.Partners.As("recovery").RevokeTokenTx(ctx, tx, partner, t.Label)
		}); err != nil && !errors.Is(err, partners.ErrUnknown) { // another gateway may have been first
			return err
		}
	}
	return err
}

// retireKey retires a key again. The audit entry names it, because a second restore may remove that entry too.
func (k *Keeper) retireKey(ctx context.Context, d *decision) error {
	return pgx.BeginFunc(ctx, k.Pool, func(tx pgx.Tx) error {
		err := keys.RetireAgainTx(ctx, tx, d.Key, d.At)
		if err == nil {
			err = k.Accounts.Audit(ctx, tx, accounts.Entry{Who: "recovery", Action: "key.retired", Subject: d.Subject,
				Detail: fmt.Appendf(nil, `{"key_id": %q}`, d.Key)})
		}
		if err != nil && !errors.Is(err, keys.ErrUnknown) {
			return err
		}
		return finish(ctx, tx, applied, d.ID)
	})
}

// change makes an audited change.
func (k *Keeper) change(ctx context.Context, action, subject, partner string, do outbox.Change) error {
	return pgx.BeginFunc(ctx, k.Pool, func(tx pgx.Tx) error {
		if err := do(ctx, tx); err != nil {
			return err
		}
		return k.Accounts.Audit(ctx, tx, accounts.Entry{Who: "recovery", Action: action, Subject: subject, Partner: partner})
	})
}

// checkAccess fails while a restriction cannot apply, because it would lock out the last administrator.
func (k *Keeper) checkAccess(ctx context.Context) error {
	if err := k.applyWaiting(ctx, false); err != nil {
		return err
	}
	list, err := pgrows.All(ctx, k.Pool, pgx.RowTo[detection.Decision], `
		select decision from recovery_decision where outcome = 'waiting' and decision ? 'access' limit 1`)
	if len(list) == 0 {
		return err
	}
	return notYet(fmt.Sprintf("the restore has undone %s for %s, who is now the last administrator; first repeat that change, "+
		"or add another administrator who can sign in", list[0].Action, list[0].Subject))
}
