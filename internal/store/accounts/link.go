package accounts

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"
)

// LinkLife is how long an unused link remains valid.
const LinkLife = 24 * time.Hour

// Link is a single-use link for setting a password.
type Link struct {
	Person  string // empty for the setup link, where the person who opens it chooses a user name
	Secret  string // available only when the link is created
	Expires time.Time
}

// administered is a condition that is true once a user has a password, or an administrator other than $1 exists.
const administered = `exists (select from account where role = 'admin' and person <> $1 or password is not null)`

// NeedsSetup reports whether no user has a password, and there is no administrator other than the user named by the
// machine parameter.
func (s *Store) NeedsSetup(ctx context.Context, machine string) (needs bool, err error) {
	if err := s.Pool.QueryRow(ctx, `select not `+administered, machine).Scan(&needs); err != nil {
		return false, fmt.Errorf("look for an administrator: %w", err)
	}
	return needs, nil
}

// SetupLink creates the link with which the first administrator signs up. It is created only once per database, and only
// while NeedsSetup is true. If no link is created, the result's Secret field is empty.
func (s *Store) SetupLink(ctx context.Context, machine string) (Link, error) {
	l := Link{Secret: rand.Text(), Expires: s.now().Add(LinkLife)}
	tag, err := s.Pool.Exec(ctx, `
		insert into account_link (person, sha256, expires_at)
		select '', $2, $3 where not `+administered+`
		on conflict do nothing`, machine, digest(l.Secret), l.Expires)
	if err != nil {
		return Link{}, fmt.Errorf("create the setup link: %w", err)
	}
	if tag.RowsAffected() == 0 {
		return Link{}, nil
	}
	return l, nil
}

// NewLink creates a link for a user, and invalidates both the setup link and any earlier link for that user. The
// current password remains valid until the link is used. The error wraps ErrUnknown if the user does not exist, and
// ErrUnfit if the user is disabled.
func (s *Store) NewLink(ctx context.Context, by Identity, person string) (Link, error) {
	l := Link{Secret: rand.Text(), Expires: s.now().Add(LinkLife).Truncate(time.Second)}
	err := s.people(ctx, func(tx pgx.Tx, all []User) error {
		u := find(all, person)
		switch {
		case u == nil:
			return fmt.Errorf("%w user %q", ErrUnknown, person)
		case u.Disabled != nil:
			return fmt.Errorf("%w: %s is disabled; run `edigw access users enable` first", ErrUnfit, u.Person)
		}
		l.Person = u.Person
		makers, err := makersOf(ctx, tx, by)
		if err != nil {
			return err
		}
		if _, err := tx.Exec(ctx, `
			insert into account_link (person, sha256, expires_at, made_by, makers) values ($1, $2, $3, $4, $5)
			on conflict (person) do update set sha256 = excluded.sha256, expires_at = excluded.expires_at, made_by = excluded.made_by, makers = excluded.makers`,
			l.Person, digest(l.Secret), l.Expires, by.Person, makers); err != nil {
			return err
		}
		if err := endSetup(ctx, tx); err != nil {
			return err
		}
		return s.auditUser(ctx, tx, by, "user.link", l.Person, map[string]any{"expires": l.Expires})
	})
	if err != nil {
		return Link{}, fmt.Errorf("create a link: %w", err)
	}
	return l, nil
}

// LinkOf returns the user for whom a link was created. It does not use up the link, because mail scanners open links
// automatically. The error wraps ErrNotAuthenticated if the link is unknown, used or expired.
func (s *Store) LinkOf(ctx context.Context, secret string) (person string, err error) {
	return s.linkOf(ctx, s.Pool, secret)
}

func (s *Store) linkOf(ctx context.Context, q querier, secret string) (string, error) {
	rows, err := q.Query(ctx, `select person from account_link where sha256 = $1 and expires_at > $2`, digest(secret), s.now())
	if err != nil {
		return "", fmt.Errorf("look up a link: %w", err)
	}
	person, err := pgx.CollectOneRow(rows, pgx.RowTo[string])
	if errors.Is(err, pgx.ErrNoRows) {
		err = fmt.Errorf("%w: no such link", ErrNotAuthenticated)
	}
	return person, err
}

// UseLink sets the password of the link's user, ends the user's sessions and starts a new session. The name parameter
// is used only with the setup link. UseLink returns the same errors as LinkOf. If the name or password is invalid, the
// error wraps ErrUnfit and the link remains valid.
func (s *Store) UseLink(ctx context.Context, secret, name, password, from string) (session string, err error) {
	person, err := s.LinkOf(ctx, secret)
	if err != nil {
		return "", err
	}
	if person != "" {
		name = person
	}
	hash, err := hashPassword(ctx, name, password)
	if err != nil {
		return "", err
	}
	err = s.people(ctx, func(tx pgx.Tx, all []User) error {
		if _, err := s.linkOf(ctx, tx, secret); err != nil { // somebody else was first
			return err
		}
		if person == "" {
			first, err := s.addUser(ctx, tx, all, Identity{Person: name, Role: Admin}, name, Admin)
			if err != nil {
				return err
			}
			all = append(all, first)
		}
		i := slices.IndexFunc(all, func(u User) bool { return u.Person == name && u.Disabled == nil })
		if i < 0 {
			return fmt.Errorf("%w: %s is disabled", ErrNotAuthenticated, name)
		}
		// They stay when the password is changed: whoever used the link can do that too.
		if _, err := tx.Exec(ctx, `
			update account set password_makers = (select makers from account_link where person = $2) where person = $1`, name, person); err != nil {
			return err
		}
		session, err = s.setPassword(ctx, tx, all[i], hash, from)
		return err
	})
	return session, err
}

// endSetup ends the set-up link: somebody administers.
func endSetup(ctx context.Context, tx pgx.Tx) error {
	_, err := tx.Exec(ctx, `update account_link set sha256 = '' where person = ''`)
	return err
}
