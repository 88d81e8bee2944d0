package accounts

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"
)

// External is a person whom an OpenID provider has authenticated.
type External struct {
	Issuer, Subject string // the only values that identify the person (OpenID Connect Core §5.7)
	Name            string // names a new user; never used to find one, because people can often change it
	Role            Role   // mapped from the person's groups; empty if no group is mapped
	NoGroups        error  // why the provider reported no usable groups; may be nil
}

// Reasons for refusing an External. All of them wrap ErrNotAuthenticated.
var (
	ErrDisabled      = fmt.Errorf("%w: the user is disabled", ErrNotAuthenticated)
	ErrNoRole        = fmt.Errorf("%w: none of the user's groups is mapped to a role", ErrNotAuthenticated)
	ErrNameTaken     = fmt.Errorf("%w: a user of that name exists and is not linked to this identity", ErrNotAuthenticated)
	ErrAlreadyLinked = fmt.Errorf("%w: the user or the identity is already linked", ErrNotAuthenticated)
)

// provider is the actor that the audit log records for changes that follow from a person's claims.
var provider = Identity{Person: "identity provider"}

func (e External) owner(all []User) *User {
	if i := slices.IndexFunc(all, func(u User) bool { return u.Linked() && u.Issuer == e.Issuer && u.Subject == e.Subject }); i >= 0 {
		return &all[i]
	}
	return nil
}

// SignInExternal returns the secret of a new session for e. It creates the user on their first sign-in, and otherwise
// sets their role to e.Role. A user without a role is demoted to Viewer, signed out and refused with ErrNoRole.
//
// The last administrator who can sign in keeps that role, and is refused only if they have a password to fall back on.
// The other refusals are ErrDisabled, ErrNameTaken, and ErrUnfit for an invalid name.
func (s *Store) SignInExternal(ctx context.Context, e External, from string) (session string, err error) {
	err = s.people(ctx, func(tx pgx.Tx, all []User) (err error) {
		u, admitted := User{}, true
		if owner := e.owner(all); owner == nil {
			u, err = s.provision(ctx, tx, all, e)
		} else {
			u, admitted, err = s.applyRole(ctx, tx, all, *owner, e.Role)
		}
		if err != nil || !admitted {
			return err // a demotion is committed even though the sign-in is refused
		}
		if session, err = s.beginSession(ctx, tx, u, from); err != nil {
			return err
		}
		_, err = tx.Exec(ctx, `
			update account_session set makers = (select makers from account_identity where person = $2) where sha256 = $1`,
			digest(session), u.Person)
		return err
	})
	if err == nil && session == "" {
		err = ErrNoRole
	}
	if errors.Is(err, ErrNoRole) && e.NoGroups != nil {
		err = fmt.Errorf("%w: %w", err, e.NoGroups)
	}
	if err != nil {
		return "", fmt.Errorf("sign in %q (subject %q): %w", e.Name, e.Subject, err)
	}
	return session, nil
}

// provision creates the user for an identity that signs in for the first time.
func (s *Store) provision(ctx context.Context, tx pgx.Tx, all []User, e External) (User, error) {
	switch {
	case e.Role == "":
		return User{}, ErrNoRole
	case find(all, e.Name) != nil, strings.EqualFold(e.Name, Local), strings.EqualFold(e.Name, provider.Person):
		return User{}, ErrNameTaken
	}
	u, err := s.addUser(ctx, tx, all, provider, e.Name, e.Role)
	if err != nil {
		return User{}, err
	}
	// The newcomer could be an unlinked user whose amounts are withheld, under another name. If no administrator can
	// sign in yet, a new one is exempt, because nobody could lift the restriction in the console.
	withheld := slices.ContainsFunc(all, func(other User) bool {
		return other.AmountsWithheld && other.Issuer != e.Issuer && (other.CanSignIn() || other.Provisioned && other.Disabled == nil)
	}) && (e.Role != Admin || slices.ContainsFunc(all, func(other User) bool { return other.mayAdd() && other.CanSignIn() }))
	if _, err := tx.Exec(ctx, `update account set provisioned = true, amounts_withheld = $2 where person = $1`, u.Person, withheld); err != nil {
		return User{}, err
	}
	if withheld {
		if err := s.auditUser(ctx, tx, provider, "user.amounts", u.Person, map[string]any{"withheld": true}); err != nil {
			return User{}, err
		}
	}
	return u, s.link(ctx, tx, provider, u.Person, e)
}

// applyRole gives a linked user the role that their groups map to, and reports whether they may sign in.
func (s *Store) applyRole(ctx context.Context, tx pgx.Tx, all []User, u User, role Role) (_ User, admitted bool, err error) {
	if u.Disabled != nil {
		return User{}, false, ErrDisabled
	}
	mapped := u
	if mapped.Role = role; role == "" {
		mapped.Role = Viewer
	}
	err = s.update(ctx, tx, all, provider, "user.role", mapped, map[string]any{"role": mapped.Role, "before": u.Role})
	if errors.Is(err, ErrLastAdmin) {
		s.log().Warn("the last administrator keeps that role, although their groups no longer grant it", "person", u.Person)
		return u, role != "" || u.Password == "", s.auditUser(ctx, tx, provider, "user.role_kept", u.Person, map[string]any{"mapped": role})
	}
	if err == nil && role == "" {
		_, err = tx.Exec(ctx, `delete from account_session where person = $1`, u.Person)
	}
	return mapped, role != "", err
}

// LinkIdentity makes e the single sign-on identity of a user. The caller must have verified both the user's password
// and e in the same browser. An identity from a different issuer is replaced. The error wraps ErrAlreadyLinked if e
// belongs to another user, or if the user has another identity from the same issuer.
func (s *Store) LinkIdentity(ctx context.Context, who Identity, e External) error {
	err := s.people(ctx, func(tx pgx.Tx, all []User) error {
		u, owner := find(all, who.Person), e.owner(all)
		switch {
		case u == nil || u.Disabled != nil:
			return ErrDisabled
		case owner == u:
			return nil
		case owner != nil, u.Issuer == e.Issuer:
			return ErrAlreadyLinked
		}
		return s.link(ctx, tx, who, u.Person, e)
	})
	if err != nil {
		return fmt.Errorf("link %s to subject %q: %w", who.Person, e.Subject, err)
	}
	return nil
}

// link stores an identity. It also records the administrators who could know the user's password, because any of them
// could have created the link.
func (s *Store) link(ctx context.Context, tx pgx.Tx, by Identity, person string, e External) error {
	if _, err := tx.Exec(ctx, `
		insert into account_identity (person, issuer, subject, makers)
		select person, $2, $3, password_makers from account where person = $1
		on conflict (person) do update set issuer = excluded.issuer, subject = excluded.subject, makers = excluded.makers`,
		person, e.Issuer, e.Subject); err != nil {
		return err
	}
	return s.auditUser(ctx, tx, by, "user.linked", person, map[string]any{"issuer": e.Issuer, "subject": e.Subject, "name": e.Name})
}

// UnlinkIdentity removes a user's single sign-on identity, if any, and ends the sessions that it started. It returns
// the same errors as Disable.
func (s *Store) UnlinkIdentity(ctx context.Context, by Identity, person string) (User, error) {
	return s.change(ctx, by, person, "user.unlinked", func(u *User) map[string]any {
		detail := map[string]any{"issuer": u.Issuer, "subject": u.Subject}
		u.Issuer, u.Subject = "", ""
		return detail
	})
}

func unlink(ctx context.Context, tx pgx.Tx, person string) error {
	_, err := tx.Exec(ctx, `
		with sessions as (delete from account_session where person = $1 and makers is not null)
		delete from account_identity where person = $1`, person)
	return err
}
