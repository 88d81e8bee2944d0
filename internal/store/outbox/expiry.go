package outbox

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
)

// ExpiryDays lists the warning thresholds, in days before a certificate expires, in descending order.
var ExpiryDays = []int{30, 7, 1}

// Expiry describes an expiring certificate that has no replacement for the uses listed in Purposes.
type Expiry struct {
	Whose       string // partner or organisation ID
	Ours        bool   // the certificate belongs to a key of the organisation
	Label       string
	Purposes    []string
	Fingerprint [32]byte // SHA-256 of the certificate
	At          time.Time
	Month       time.Time // partition of the event
}

// expiryBody is the data of a CertificateExpiring event.
type expiryBody struct {
	Of          string    `json:"of"` // partner or organisation
	Label       string    `json:"label"`
	Purposes    []string  `json:"purposes"`
	Fingerprint string    `json:"sha256"`
	Ends        time.Time `json:"ends_at"`
	Days        int       `json:"days"`
	Words       string    `json:"words"`
}

// threshold returns the smallest of ExpiryDays that has been reached. It returns 0 if there is none, or if the
// certificate has expired.
func (e *Expiry) threshold(now time.Time) (days int) {
	left := e.At.Sub(now)
	if left <= 0 {
		return 0
	}
	for _, d := range ExpiryDays {
		if left <= time.Duration(d)*24*time.Hour {
			days = d
		}
	}
	return days
}

func (e *Expiry) event(id uuid.UUID, days int) Event {
	body := expiryBody{Of: "partner", Label: e.Label, Purposes: e.Purposes, Fingerprint: fmt.Sprintf("%x", e.Fingerprint), Ends: e.At.UTC(), Days: days}
	owner := "certificate " + e.Label + " of " + e.Whose
	if e.Ours {
		body.Of, owner = "organisation", "the certificate for key "+e.Label+" in organisation "+e.Whose
	}
	body.Words = fmt.Sprintf("%s (used for %s) expires at %s and has no replacement", owner, strings.Join(e.Purposes, ", "), e.At.UTC().Format("2006-01-02 15:04:05Z"))
	return Event{Partner: e.Whose, ID: id, Month: e.Month, Kind: KindEvent, Type: CertificateExpiring, Subject: e.Whose + "/" + e.Label, Data: body}
}

// TellExpiring writes an event for each expiry that has reached one of the thresholds in ExpiryDays, and returns the
// number of events written. Each threshold is reported once across all processes. If an expiry is postponed, it is
// reported again as the new date approaches.
func TellExpiring(ctx context.Context, pool *pgxpool.Pool, list []Expiry, now time.Time, newID func() uuid.UUID) (n int, err error) {
	for i := range list {
		e := &list[i]
		days := e.threshold(now)
		if days == 0 {
			continue
		}
		err := pgx.BeginFunc(ctx, pool, func(tx pgx.Tx) error {
			tag, err := tx.Exec(ctx, `
				insert into expiry_told as t (partner_id, fingerprint, days, not_after) values ($1, $2, $3, $4)
				on conflict (partner_id, fingerprint, days) do update set not_after = excluded.not_after, told_at = now()
				where t.not_after < excluded.not_after`, e.Whose, e.Fingerprint[:], days, e.At)
			if err != nil || tag.RowsAffected() == 0 {
				return err
			}
			n++
			return writeEvent(ctx, tx, e.event(newID(), days))
		})
		if err != nil {
			return n, fmt.Errorf("queue the expiry warning for certificate %s (owner %s): %w", e.Label, e.Whose, err)
		}
	}
	if _, err := pool.Exec(ctx, `delete from expiry_told where not_after < $1`, now.AddDate(0, 0, -30)); err != nil {
		return n, fmt.Errorf("purge reported expiries: %w", err)
	}
	return n, nil
}
