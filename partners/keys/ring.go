package keys

import (
	"cmp"
	"context"
	"crypto"
	"crypto/x509"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/platform/periodic"
)

// Ring holds a running gateway's decrypted keys in memory, except for retired keys. It is read without locks and
// replaced atomically, and is empty before the first Load. Watch keeps it up to date.
//
// A key that has been opened stays usable until the process exits, even if it is resealed under a master key that this
// process does not have.
type Ring struct {
	Store *Store
	Every time.Duration // polling interval of Watch; 0 means a second
	Log   *slog.Logger  // nil means slog.Default
	// Changes, if not nil, suspends the polling of Watch while nothing changes.
	Changes periodic.Changes

	loading sync.Mutex // serialises loads, so that an older snapshot never replaces a newer one
	current atomic.Pointer[bunch]
	failing atomic.Bool // whether the latest check by Watch failed
}

// Stale reports whether the latest check for changes failed, so that the ring may be out of date.
func (r *Ring) Stale() bool { return r.failing.Load() }

// bunch is a snapshot of the ring's keys. It is immutable once published.
type bunch struct {
	stamp   string
	hanging []*hanging
}

// hanging is a key in the ring.
type hanging struct {
	*Key
	private crypto.Signer // nil if this process has never decrypted it; see err
	err     error         // why this process's master keys cannot decrypt it
}

// Load reads all keys and replaces the ring. A key that cannot be opened is not an error; see Closed.
func (r *Ring) Load(ctx context.Context) error {
	r.loading.Lock()
	defer r.loading.Unlock()
	return r.load(ctx)
}

func (r *Ring) load(ctx context.Context) error {
	stamp, err := r.Store.stamp(ctx) // read first, so that a concurrent change triggers another load
	if err != nil {
		return err
	}
	list, sealed, err := query(ctx, r.Store.Pool, `where retired_at is null order by organisation_id, use_from desc, key_id desc`)
	if err != nil {
		return err
	}
	before := map[uuid.UUID]*hanging{}
	if b := r.current.Load(); b != nil {
		for _, h := range b.hanging {
			before[h.ID] = h
		}
	}
	b := &bunch{stamp: stamp}
	for i, k := range list {
		h := &hanging{Key: k}
		h.private, h.err = r.Store.unseal(k, sealed[i])
		old := before[k.ID]
		if h.err != nil && (old == nil || old.err == nil || old.err.Error() != h.err.Error()) {
			r.log().ErrorContext(ctx, "failed to decrypt a private key", "organisation", k.Organisation, "key", k.Label, "for", strings.Join(k.Purposes, " "),
				"still_open", old != nil && old.private != nil, "error", h.err, "see", "docs/operations/keys.md")
		}
		if h.private == nil && old != nil && old.SPKI == k.SPKI {
			h.private = old.private
		}
		b.hanging = append(b.hanging, h)
	}
	r.current.Store(b)
	return nil
}

// stamp returns a string that changes whenever a key or certificate does. It is built from row versions (xmin), so it
// detects changes made by any program.
func (s *Store) stamp(ctx context.Context) (stamp string, err error) {
	err = s.Pool.QueryRow(ctx, `
		select coalesce(string_agg(version, ' ' order by version), '') from (
			select key_id::text || '.' || xmin::text from private_key
			union all
			select key_id::text || ':' || xmin::text from private_key_certificate) as v (version)`).Scan(&stamp)
	if err != nil {
		return "", fmt.Errorf("check for key changes: %w", err)
	}
	return stamp, nil
}

// Watch reloads the ring whenever a key changes, until ctx ends. While the database is unreachable, Watch keeps the
// current keys. It logs one message when the outage starts and another when it ends.
func (r *Ring) Watch(ctx context.Context) {
	periodic.Follow(ctx, cmp.Or(r.Every, time.Second), r.Changes, nil, func(bool) (again bool) {
		err := r.Refresh(ctx)
		if ctx.Err() != nil {
			return false
		}
		switch {
		case err != nil && !r.failing.Load():
			r.log().Error("cached private keys may be out of date", "error", err)
		case err == nil && r.failing.Load():
			r.log().Info("cached private keys are up to date again")
		}
		r.failing.Store(err != nil)
		return err != nil
	})
}

// Refresh reloads the ring immediately if a key has changed. It times out after ten seconds.
func (r *Ring) Refresh(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	r.loading.Lock()
	defer r.loading.Unlock()
	stamp, err := r.Store.stamp(ctx)
	if err != nil {
		return err
	}
	if b := r.current.Load(); b != nil && b.stamp == stamp {
		return nil
	}
	return r.load(ctx)
}

func (r *Ring) log() *slog.Logger {
	if r.Log != nil {
		return r.Log
	}
	return slog.Default()
}

func (r *Ring) hanging() []*hanging {
	if b := r.current.Load(); b != nil {
		return b.hanging
	}
	return nil
}

// Signing is a signing key with its certificate chain. Key.ID identifies it in the journal.
type Signing struct {
	*Key
	crypto.Signer
	Chain []*x509.Certificate // the leaf, then its issuers
}

// Signer returns the organisation's key for signing or TLS at the given time: the active key with the latest start
// time. The error wraps ErrUnknown if there is no such key, and ErrNoMaster if the key cannot be opened. There is no
// fallback to an older key, since partners may have removed its certificate.
func (r *Ring) Signer(organisation, purpose string, at time.Time) (*Signing, error) {
	if !signs(purpose) {
		return nil, fmt.Errorf("%s is not a key purpose for signing or TLS", purpose)
	}
	var next *hanging
	for _, h := range r.hanging() { // ordered by start time, latest first
		switch {
		case h.Organisation != organisation || !h.used(purpose, at):
			continue
		case !h.Signs(purpose, at):
			next = h
			continue
		case h.private == nil:
			return nil, h.err
		}
		return &Signing{h.Key, h.private, h.Shown(at).Chain}, nil
	}
	if next != nil {
		return nil, fmt.Errorf("%w: %s has no key for %s at %s: %q %s", ErrUnknown, organisation, purpose, told(at), next.Label, next.why(at))
	}
	return nil, fmt.Errorf("%w: %s has no key for %s; create one with `edigw keys create`", ErrUnknown, organisation, purpose)
}

// Signers returns all active signing keys, ordered by start time, latest first. It is for callers that choose a key
// according to the partner's capabilities. It returns the same errors as Signer, and fails if any one of the keys
// cannot be opened.
func (r *Ring) Signers(organisation, purpose string, at time.Time) (list []*Signing, err error) {
	if _, err := r.Signer(organisation, purpose, at); err != nil {
		return nil, err
	}
	for _, h := range r.hanging() {
		if h.Organisation != organisation || !h.Signs(purpose, at) {
			continue
		}
		if h.private == nil {
			return nil, h.err
		}
		list = append(list, &Signing{h.Key, h.private, h.Shown(at).Chain})
	}
	return list, nil
}

// why explains why the key cannot sign at the given time, for use in an error message.
func (k *Key) why(at time.Time) string {
	if at.Before(k.From) {
		return "does not start signing until " + told(k.From) + "; change the date with `edigw keys sign-from`"
	}
	if c := k.Next(at); c != nil {
		from, _ := c.Window()
		return "has no valid certificate before " + told(from)
	}
	return "has a certificate that expired at " + told(k.Present(at).Leaf().NotAfter) + "; add another with `edigw keys certify`, or create a replacement key with `edigw keys rotate`"
}

// Opening is a decryption key. Its Signer is either an *rsa.PrivateKey, which implements crypto.Decrypter, or a key
// agreement key.
type Opening struct {
	*Key
	crypto.Signer
	Named *x509.Certificate // the certificate that the message named; nil in the results of Decrypters
}

// Decrypters returns the organisation's usable decryption keys for purpose at the given time, newest first, for
// messages that do not identify their recipient key.
func (r *Ring) Decrypters(organisation, purpose string, at time.Time) []*Opening {
	var list []*Opening
	for _, h := range r.hanging() {
		if h.Organisation == organisation && h.Opens(purpose, at) && h.private != nil {
			list = append(list, &Opening{h.Key, h.private, nil})
		}
	}
	return list
}

// Opener finds the key for which a message was encrypted, matching the recipient against the key's current and former
// certificates. If no active key matches, the error wraps ErrUnknown, and the sender is at fault. If this process
// cannot open the key, the error wraps ErrNoMaster, and the sender should retry.
func (r *Ring) Opener(organisation, purpose string, to Recipient, at time.Time) (*Opening, error) {
	for _, h := range r.hanging() {
		if h.Organisation != organisation || signs(purpose) || !slices.Contains(h.Purposes, purpose) {
			continue
		}
		named := h.Named(to)
		switch {
		case named == nil:
			continue
		case !h.Opens(purpose, at):
			return nil, fmt.Errorf("%w: %s has not been in use since %s", ErrUnknown, h.Key, told(*h.Until))
		case h.private == nil:
			return nil, h.err
		}
		return &Opening{h.Key, h.private, named}, nil
	}
	return nil, fmt.Errorf("%w: %s has no key for %s that matches the message's recipient", ErrUnknown, organisation, purpose)
}

// Closed is a key that cannot be decrypted.
type Closed struct {
	*Key
	Err       error
	StillOpen bool // the key was decrypted earlier and stays in use until the process exits
}

// Closed returns the keys that cannot be decrypted with this process's master keys.
func (r *Ring) Closed() []Closed {
	var list []Closed
	for _, h := range r.hanging() {
		if h.err != nil {
			list = append(list, Closed{h.Key, h.err, h.private != nil})
		}
	}
	return list
}

// Check returns an error if any key cannot be opened. It does not name the keys, because health checks are
// unauthenticated.
func (r *Ring) Check(context.Context) error {
	closed := r.Closed()
	if len(closed) == 0 {
		return nil
	}
	text := "the master key cannot decrypt them"
	if !slices.ContainsFunc(closed, func(c Closed) bool { return errors.Is(c.Err, ErrNoMaster) }) {
		text = "they were changed in the database"
	}
	return fmt.Errorf("%d of %d private keys are unusable (%s): see `edigw keys list`", len(closed), len(r.hanging()), text)
}
