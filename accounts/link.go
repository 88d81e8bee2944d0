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

// LinkLife is how long a link holds that is not used.
const LinkLife = 24 * time.Hour

// Link lets whoever has it choose a password, once.
type Link struct {
	Person  string // "": the first administrator, who chooses a name too
	Secret  string // told once
	Expires time.Time
}

// SetupLink makes the link of the first administrator. A database has one ever, and none
// where there is an administrator other than machine: the link stands in a log, which more
// people read than should administer. Without one Secret is "".
func (s *Store) SetupLink(ctx context.Context, machine string) (Link, error) {
	l := Link{Secret: rand.Text(), Expires: s.now().Add(LinkLife)}
	tag, err := s.Pool.Exec(ctx, `
		insert into account_link (person, sha256, expires_at)
		select '', $1, $2 where not exists (select from account where role = 'admin' and person <> $3 or password is not null)
		on conflict do nothing`, digest(l.Secret), l.Expires, machine)
	if err != nil {
		return Link{}, fmt.Errorf("make the set-up link: %w", err)
	}
	if tag.RowsAffected() == 0 {
		return Link{}, nil
	}
	return l, nil
}

// NewLink makes a link for a person, in the place of any earlier one and of the set-up
// link. The password there is holds until it is used. The error wraps ErrUnknown where there
// is no such person, ErrUnfit where the person is disabled.
func (s *Store) NewLink(ctx context.Context, by Identity, person string) (Link, error) {
	l := Link{Secret: rand.Text(), Expires: s.now().Add(LinkLife).Truncate(time.Second)}
	err := s.people(ctx, func(tx pgx.Tx, all []User) error {
		u := find(all, person)
		switch {
		case u == nil:
			return fmt.Errorf("there is no user %q: %w", person, ErrUnknown)
		case u.Disabled != nil:
			return fmt.Errorf("%w: %s is disabled; `edigw users enable` ends that", ErrUnfit, u.Person)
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
		return Link{}, fmt.Errorf("make a link: %w", err)
	}
	return l, nil
}

// LinkOf gives whose link it is, and does not use it up: mail scanners open links. The error
// wraps ErrNotAuthenticated where it is unknown, used or expired.
func (s *Store) LinkOf(ctx context.Context, secret string) (person string, err error) {
	return s.linkOf(ctx, s.Pool, secret)
}

func (s *Store) linkOf(ctx context.Context, q querier, secret string) (string, error) {
	rows, err := q.Query(ctx, `select person from account_link where sha256 = $1 and expires_at > $2`, digest(secret), s.now())
	if err != nil {
		return "", fmt.Errorf("look for a link: %w", err)
	}
	person, err := pgx.CollectOneRow(rows, pgx.RowTo[string])
	if errors.Is(err, pgx.ErrNoRows) {
		err = fmt.Errorf("%w: no such link", ErrNotAuthenticated)
	}
	return person, err
}

// UseLink sets the password of a link's person, ends the person's sessions and begins a new
// one. name is that of the first administrator, and means nothing to other links. Errors are
// those of LinkOf, and ErrUnfit for name and password, which leave the link as it is.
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
