package keys

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"
)

// Rotation describes the replacement of a key by a new key, called its successor.
type Rotation struct {
	Organisation string
	Label        string    // label of the old key
	Successor    string    // label of the new key
	SignFrom     time.Time // when signing switches to the successor; required if the old key signs
	Overlap      time.Duration
	By           string
}

// RotateTx creates a successor with the same purposes and algorithm as the old key. The successor has a self-signed
// certificate with the same name and lifetime as the old certificate. The new key can decrypt immediately and starts
// signing at SignFrom; partners must have its certificate by then. The old key can still decrypt for the Overlap
// period after SignFrom.
func (s *Store) RotateTx(ctx context.Context, tx pgx.Tx, r Rotation) (*Key, error) {
	if err := alone(ctx, tx); err != nil {
		return nil, err
	}
	old, _, err := one(ctx, tx, r.Organisation, r.Label, `for update`)
	if err != nil {
		return nil, err
	}
	if r.Overlap < 0 {
		return nil, unfit("the overlap must not be negative")
	}
	list, _, err := query(ctx, tx, `where organisation_id = $1 and retired_at is null order by key_id`, r.Organisation)
	if err != nil {
		return nil, err
	}
	for _, o := range list {
		if o.SuccessorOf != nil && *o.SuccessorOf == old.ID {
			return nil, unfit("%q already has a successor, %q, created by %s on %s: rotate the successor, or retire it first", r.Label, o.Label, o.By, told(o.Created))
		}
	}
	if !slices.Contains(Algorithms, old.Algorithm) { // possible only for an imported key
		return nil, unfit("%s keys cannot be generated; import a replacement key, and retire this key", old.Algorithm)
	}
	now := s.now()
	for _, p := range old.Purposes {
		if r.SignFrom.After(now) && old.Signs(p, now) && !old.Signs(p, r.SignFrom.Add(-time.Second)) {
			return nil, unfit("there would be no signing key for %s until %s: key %q signs only until %s; choose an earlier date, "+
				"or renew its certificate first",
				p, told(r.SignFrom), r.Label, told(old.End()))
		}
	}
	c := old.Present(now).Leaf()
	k, err := s.CreateTx(ctx, tx, New{Organisation: r.Organisation, Label: r.Successor, Purposes: old.Purposes, Algorithm: old.Algorithm,
		CommonName: c.Subject.CommonName, Valid: c.NotAfter.Sub(c.NotBefore), SignFrom: r.SignFrom, By: r.By, successorOf: &old.ID})
	if err != nil {
		return nil, err
	}
	from := k.From
	if r.SignFrom.After(from) { // a decryption-only key ignores SignFrom, but the overlap still starts then
		from = r.SignFrom
	}
	until := from.Add(r.Overlap)
	if old.Until == nil || until.Before(*old.Until) {
		if err := s.endKey(ctx, tx, old, until); err != nil {
			return nil, err
		}
	}
	return k, nil
}

// endKey schedules the end of a key. A key that a route names cannot end at once; a later end is announced like the
// expiry of its certificate.
func (s *Store) endKey(ctx context.Context, tx pgx.Tx, k *Key, until time.Time) error {
	if !until.After(s.now()) {
		if err := refuseIfNamed(ctx, tx, k); err != nil {
			return err
		}
	}
	if _, err := tx.Exec(ctx, `update private_key set use_until = $3 where organisation_id = $1 and key_id = $2`, k.Organisation, k.ID, until); err != nil {
		return fmt.Errorf("end key %q: %w", k.Label, err)
	}
	return nil
}

// SignFromTx changes the time at which a key starts signing; a zero time means now. If the key replaces an older key,
// the older key's end date moves by the same amount. The start can be postponed even after it has passed, provided
// that another key can sign until the new start time.
func (s *Store) SignFromTx(ctx context.Context, tx pgx.Tx, organisation, label string, at time.Time) (*Key, error) {
	if err := alone(ctx, tx); err != nil {
		return nil, err
	}
	k, _, err := one(ctx, tx, organisation, label, `for update`)
	if err != nil {
		return nil, err
	}
	now := s.now()
	if at.Before(now) {
		at = now
	}
	if !slices.ContainsFunc(k.Purposes, signs) {
		return nil, unfit("%s is not a signing key: it is used only for decryption, and can decrypt as soon as it is created", k)
	}
	if k.Shown(at) == nil {
		return nil, unfit("the key's certificate is not valid at %s, when the key would start signing", told(at))
	}
	list, _, err := query(ctx, tx, `where organisation_id = $1 and retired_at is null order by key_id for update`, organisation)
	if err != nil {
		return nil, err
	}
	shift := at.Sub(k.From)
	for _, o := range list {
		if k.SuccessorOf != nil && o.ID == *k.SuccessorOf && o.Until != nil {
			until := o.Until.Add(shift)
			if until.Before(now) {
				until = now
			}
			o.Until = &until
			if err := s.endKey(ctx, tx, o, until); err != nil {
				return nil, err
			}
		}
	}
	for _, p := range k.Purposes {
		if at.After(now) && k.Signs(p, now) && !slices.ContainsFunc(list, func(o *Key) bool {
			return o.ID != k.ID && o.Signs(p, now) && o.Signs(p, at.Add(-time.Second))
		}) {
			return nil, unfit("there is no other signing key for %s until %s; create or import one first", p, told(at))
		}
	}
	k.From = at
	if _, err := tx.Exec(ctx, `update private_key set use_from = $3 where organisation_id = $1 and key_id = $2`, organisation, k.ID, at); err != nil {
		return nil, fmt.Errorf("key %q: %w", label, err)
	}
	return k, nil
}

// RetireTx retires a key permanently and keeps its certificates as evidence. It needs no master key, so it also works
// if the master key has been lost. If the key was created to replace another key, the end date of that older key is
// removed. A key that a partner names in route.key cannot be retired.
func (s *Store) RetireTx(ctx context.Context, tx pgx.Tx, organisation, label string) (*Key, error) {
	if err := alone(ctx, tx); err != nil {
		return nil, err
	}
	k, _, err := one(ctx, tx, organisation, label, `for update`)
	if err != nil {
		return nil, err
	}
	if err := refuseIfNamed(ctx, tx, k); err != nil {
		return nil, err
	}
	now := s.now()
	if _, err := tx.Exec(ctx, `update private_key set retired_at = $3 where organisation_id = $1 and key_id = $2`, organisation, k.ID, now); err != nil {
		return nil, fmt.Errorf("retire key %q: %w", label, err)
	}
	if k.SuccessorOf != nil {
		if _, err := tx.Exec(ctx, `update private_key set use_until = null where organisation_id = $1 and key_id = $2 and retired_at is null and use_until > $3`, organisation, *k.SuccessorOf, now); err != nil {
			return nil, fmt.Errorf("retire key %q: %w", label, err)
		}
	}
	k.Retired = &now
	return k, nil
}

// ResealTx atomically re-encrypts all keys and stored secrets under the current master key and returns their number.
// Retired keys whose master key is no longer available are left unchanged; their number is returned as the second
// result.
func (s *Store) ResealTx(ctx context.Context, tx pgx.Tx) (n, lost int, err error) {
	if err := alone(ctx, tx); err != nil {
		return 0, 0, err
	}
	list, sealed, err := query(ctx, tx, `order by organisation_id, key_id for update`)
	if err != nil {
		return 0, 0, err
	}
	for i, k := range list {
		if s.Master.present(k.Under) {
			continue
		}
		plain, err := s.Master.open(sealed[i], k.Under, k.bound())
		if errors.Is(err, ErrNoMaster) && k.Retired != nil {
			lost++
			continue
		}
		if err != nil {
			return 0, 0, fmt.Errorf("key %q of %s: %w", k.Label, k.Organisation, err)
		}
		again, under, err := s.Master.seal(plain, k.bound())
		clear(plain)
		if err != nil {
			return 0, 0, err
		}
		if _, err := tx.Exec(ctx, `update private_key set sealed = $3, sealed_under = $4 where organisation_id = $1 and key_id = $2`, k.Organisation, k.ID, again, under); err != nil {
			return 0, 0, fmt.Errorf("seal key %q of %s: %w", k.Label, k.Organisation, err)
		}
		n++
	}
	secrets, err := s.resealSecrets(ctx, tx)
	return n + secrets, lost, err
}
