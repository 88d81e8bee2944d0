package accounts

import (
	"context"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"
)

// A session expires after SessionIdle without use, or SessionLife after sign-in.
const (
	SessionIdle = 2 * time.Hour
	SessionLife = 12 * time.Hour
)

// SignIn verifies a password and returns the secret of a new session. The client address, from, is recorded in the
// audit log. The error wraps ErrNotAuthenticated if the user is unknown, is disabled or has no password, or if the
// password is wrong.
func (s *Store) SignIn(ctx context.Context, person, password, from string) (session string, err error) {
	u, err := s.proved(ctx, person, password)
	if err != nil {
		return "", err
	}
	err = s.people(ctx, func(tx pgx.Tx, all []User) error {
		if err := stillProved(all, u); err != nil {
			return err
		}
		session, err = s.beginSession(ctx, tx, u, from)
		return err
	})
	return session, err
}

// ChangePassword verifies the old password, sets the new one, ends all of the user's sessions and starts a new one. It
// returns the same errors as SignIn, or ErrUnfit if the new password is invalid.
func (s *Store) ChangePassword(ctx context.Context, person, old, password, from string) (session string, err error) {
	u, err := s.proved(ctx, person, old)
	if err != nil {
		return "", err
	}
	hash, err := hashPassword(ctx, u.Person, password)
	if err != nil {
		return "", err
	}
	err = s.people(ctx, func(tx pgx.Tx, all []User) error {
		if err := stillProved(all, u); err != nil {
			return err
		}
		session, err = s.setPassword(ctx, tx, u, hash, from)
		return err
	})
	return session, err
}

// proved gives whose password it is. It holds no lock meanwhile: that takes its time.
func (s *Store) proved(ctx context.Context, person, password string) (User, error) {
	u, err := s.User(ctx, person)
	if err != nil && !errors.Is(err, ErrUnknown) {
		return User{}, err
	}
	right, err := isPassword(ctx, u.Password, password)
	switch {
	case err != nil:
		return User{}, fmt.Errorf("check a password: %w", err)
	case u.Person == "": // not named: people type their password there
		return User{}, fmt.Errorf("%w: unknown user", ErrNotAuthenticated)
	case !right || u.Disabled != nil:
		return User{}, fmt.Errorf("%w: wrong password for %s", ErrNotAuthenticated, u)
	}
	return u, nil
}

func stillProved(all []User, u User) error {
	if now := find(all, u.Person); now == nil || now.Disabled != nil || now.Password != u.Password {
		return fmt.Errorf("%w: %s was modified concurrently", ErrNotAuthenticated, u.Person)
	}
	return nil
}

func (s *Store) setPassword(ctx context.Context, tx pgx.Tx, u User, hash, from string) (session string, err error) {
	if err := replacePassword(ctx, tx, u.Person, hash); err != nil {
		return "", err
	}
	if err := s.auditUser(ctx, tx, Identity{Person: u.Person, Role: u.Role}, "user.password", u.Person, map[string]any{"from": from}); err != nil {
		return "", err
	}
	return s.beginSession(ctx, tx, u, from)
}

// replacePassword ends all that was let in before it; "" leaves the person without one.
func replacePassword(ctx context.Context, tx pgx.Tx, person, hash string) error {
	_, err := tx.Exec(ctx, `
		with sessions as (delete from account_session where person = $1),
			links as (delete from account_link where person = $1)
		update account set password = nullif($2, '') where person = $1`, person, hash)
	return err
}

func (s *Store) beginSession(ctx context.Context, tx pgx.Tx, u User, from string) (string, error) {
	session, now := rand.Text(), s.now()
	if _, err := tx.Exec(ctx, `
		with ended as (delete from account_session where created_at < $4)
		insert into account_session (sha256, person, created_at, last_used_at) values ($1, $2, $3, $3)`,
		digest(session), u.Person, now, now.Add(-SessionLife)); err != nil {
		return "", fmt.Errorf("start a session for %s: %w", u.Person, err)
	}
	return session, s.auditUser(ctx, tx, Identity{Person: u.Person, Role: u.Role}, "user.signed_in", u.Person, map[string]any{"from": from})
}

// Session returns the user who owns a session, with their current role and rights. If used is true, the idle timeout is
// reset; pass false for automatic page refreshes. The error wraps ErrNotAuthenticated if the session does not exist or
// has expired.
func (s *Store) Session(ctx context.Context, session string, used bool) (who Identity, err error) {
	now := s.now()
	var last time.Time
	err = s.Pool.QueryRow(ctx, `
		select a.person, a.role, a.payloads, a.amounts_withheld, coalesce(s.makers, a.password_makers), s.last_used_at
		from account_session s join account a on a.person = s.person
		where s.sha256 = $1 and s.created_at > $2 and s.last_used_at > $3 and a.disabled_at is null`,
		digest(session), now.Add(-SessionLife), now.Add(-SessionIdle)).
		Scan(&who.Person, &who.Role, &who.Payloads, &who.AmountsWithheld, &who.Makers, &last)
	if errors.Is(err, pgx.ErrNoRows) {
		return Identity{}, fmt.Errorf("%w: no session", ErrNotAuthenticated)
	}
	if err != nil {
		return Identity{}, fmt.Errorf("look up a session: %w", err)
	}
	if used && now.Sub(last) >= time.Minute {
		if _, err := s.Pool.Exec(ctx, `update account_session set last_used_at = $2 where sha256 = $1`, digest(session), now); err != nil {
			// A database whose disk is full must not keep its operators out.
			s.log().Warn("failed to record when a session was last used", "person", who.Person, "error", err)
		}
	}
	return who, nil
}

// SignOut ends a session, if there is one.
func (s *Store) SignOut(ctx context.Context, session string) error {
	if _, err := s.Pool.Exec(ctx, `delete from account_session where sha256 = $1`, digest(session)); err != nil {
		return fmt.Errorf("end a session: %w", err)
	}
	return nil
}

func digest(secret string) []byte {
	sum := sha256.Sum256([]byte(secret))
	return sum[:]
}

// DeviceMark returns a cookie value that marks a browser as one from which the user has signed in before. The value
// does not authenticate the user. It is derived from the password hash, so changing the password invalidates it. The
// result is empty if the user is unknown or has no password.
func (s *Store) DeviceMark(ctx context.Context, person string) (string, error) {
	u, err := s.User(ctx, person)
	if err != nil && !errors.Is(err, ErrUnknown) {
		return "", err
	}
	if u.Password == "" {
		return "", nil
	}
	mac := hmac.New(sha256.New, []byte(u.Password))
	mac.Write([]byte("device of " + u.Person))
	return fmt.Sprintf("%x", mac.Sum(nil)), nil
}
