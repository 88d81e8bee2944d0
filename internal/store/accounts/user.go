package accounts

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
)

// ErrLastAdmin reports that a change would leave no administrator.
var ErrLastAdmin = errors.New("this is the last administrator")

// User is a user account. Names are case-insensitive, so that users cannot approve their own proposals under a
// differently capitalised name.
type User struct {
	Person   string     `json:"person"`
	Role     Role       `json:"role"` // also the highest role that the user's tokens can have
	Created  time.Time  `json:"created"`
	Disabled *time.Time `json:"disabled,omitempty"`
	Tokens   int        `json:"tokens"` // number of valid tokens
	Payloads Right      `json:"payloads"`
	Password string     `json:"-"` // argon2id hash; empty if the user has no password

	AmountsWithheld bool `json:"amounts_withheld,omitempty"`

	// Issuer and Subject are the user's single sign-on identity, if they have one.
	Issuer      string `json:"issuer,omitempty"`
	Subject     string `json:"subject,omitempty"`
	Provisioned bool   `json:"provisioned,omitempty"` // a single sign-on created the user
}

// AddUser creates a user. The audit log attributes the action to the user passed as by. The error wraps ErrUnfit if the
// role is unknown, or if the name is invalid or already taken (including by a disabled user).
func (s *Store) AddUser(ctx context.Context, by Identity, person string, role Role) (u User, err error) {
	err = s.people(ctx, func(tx pgx.Tx, all []User) error {
		u, err = s.addUser(ctx, tx, all, by, person, role)
		return err
	})
	if err != nil {
		return User{}, fmt.Errorf("add %s: %w", person, err)
	}
	return u, nil
}

func (s *Store) addUser(ctx context.Context, tx pgx.Tx, all []User, by Identity, person string, role Role) (User, error) {
	if _, err := ParseRole(string(role)); err != nil {
		return User{}, fmt.Errorf("%w: %w", ErrUnfit, err)
	}
	if !oneLine(person, 100) || strings.TrimSpace(person) != person {
		return User{}, unfitField("person", "a user name must be one line of at most 100 printable characters, "+
			"without leading or trailing spaces")
	}
	if person == "." || person == ".." { // in a URL, they name another page
		return User{}, unfitField("person", "a user name cannot be %q; choose another name", person)
	}
	if other := find(all, person); other != nil {
		return User{}, unfitField("person", "a user named %s already exists; choose another name", other.Person)
	}
	u := User{Person: person, Role: role, Payloads: ByRole, Created: s.now().Truncate(time.Microsecond)}
	if _, err := tx.Exec(ctx, `insert into account (person, role, created_at) values ($1, $2, $3)`, u.Person, string(u.Role), u.Created); err != nil {
		return User{}, err
	}
	if u.mayAdd() {
		if err := endSetup(ctx, tx); err != nil {
			return User{}, err
		}
	}
	return u, s.auditUser(ctx, tx, by, "user.added", u.Person, map[string]any{"role": role})
}

// SetRole changes a user's role, which also limits the permissions of their existing tokens. The error wraps ErrUnknown
// for an unknown user, ErrUnfit for an unknown role, and ErrLastAdmin if no administrator would remain.
func (s *Store) SetRole(ctx context.Context, by Identity, person string, role Role) (User, error) {
	if _, err := ParseRole(string(role)); err != nil {
		return User{}, fmt.Errorf("%w: %w", ErrUnfit, err)
	}
	return s.change(ctx, by, person, "user.role", func(u *User) map[string]any {
		before := u.Role
		u.Role = role
		return map[string]any{"role": role, "before": before}
	})
}

// Disable disables a user immediately and revokes their tokens and password. A user who is re-enabled needs a new
// password and new tokens. Disable returns the same errors as SetRole.
func (s *Store) Disable(ctx context.Context, by Identity, person string) (User, error) {
	return s.change(ctx, by, person, "user.disabled", func(u *User) map[string]any {
		if u.Disabled == nil {
			now := s.now().Truncate(time.Microsecond)
			u.Disabled = &now
		}
		revoked := u.Tokens
		u.Tokens, u.Password = 0, ""
		return map[string]any{"tokens_revoked": revoked}
	})
}

// RevokePassword removes a user's password and ends their sessions. It returns the same errors as SetRole.
func (s *Store) RevokePassword(ctx context.Context, by Identity, person string) (User, error) {
	return s.change(ctx, by, person, "user.password", func(u *User) map[string]any {
		u.Password = ""
		return map[string]any{"revoked": true}
	})
}

// Enable re-enables a disabled user. It returns the same errors as SetRole.
func (s *Store) Enable(ctx context.Context, by Identity, person string) (User, error) {
	return s.change(ctx, by, person, "user.enabled", func(u *User) map[string]any {
		u.Disabled = nil
		return map[string]any{"role": u.Role}
	})
}

// change applies edit to the named user in a transaction of its own.
func (s *Store) change(ctx context.Context, by Identity, person, action string, edit func(*User) (detail map[string]any)) (User, error) {
	var u User
	err := s.people(ctx, func(tx pgx.Tx, all []User) error {
		found := find(all, person)
		if found == nil {
			return fmt.Errorf("%w user %q", ErrUnknown, person)
		}
		u = *found
		detail := edit(&u)
		return s.update(ctx, tx, all, by, action, u, detail)
	})
	if err != nil {
		return User{}, fmt.Errorf("%s: %w", action, err)
	}
	return u, nil
}

// update stores and audits the new state of one of all, unless it is unchanged. If it returns ErrLastAdmin, it has
// written nothing.
func (s *Store) update(ctx context.Context, tx pgx.Tx, all []User, by Identity, action string, u User, detail map[string]any) error {
	before := *find(all, u.Person)
	if u == before {
		return nil
	}
	if locksOut(all, by, u) {
		return fmt.Errorf("%s: %w; add another administrator who can sign in first", u.Person, ErrLastAdmin)
	}
	if _, err := tx.Exec(ctx, `update account set role = $2, disabled_at = $3, payloads = $4, amounts_withheld = $5 where person = $1`,
		u.Person, string(u.Role), u.Disabled, string(u.Payloads), u.AmountsWithheld); err != nil {
		return err
	}
	if before.Linked() && !u.Linked() {
		if err := unlink(ctx, tx, u.Person); err != nil {
			return err
		}
	}
	if u.Disabled != nil {
		if _, err := tx.Exec(ctx, `update api_token set revoked_at = $2 where person = $1 and revoked_at is null`, u.Person, *u.Disabled); err != nil {
			return err
		}
	}
	if u.Disabled != nil || u.Password == "" && before.Password != "" {
		if err := replacePassword(ctx, tx, u.Person, ""); err != nil {
			return err
		}
	}
	if u.mayAdd() {
		if err := endSetup(ctx, tx); err != nil {
			return err
		}
	} else if _, err := tx.Exec(ctx, `delete from account_link where made_by = $1`, u.Person); err != nil { // the user knows these links
		return err
	}
	return s.auditUser(ctx, tx, by, action, u.Person, detail)
}

// locksOut reports whether changing one of all to u would leave no administrator, or none who can sign in. The latter
// is allowed to an administrator who acts with a token and keeps it, because they can create a password link.
func locksOut(all []User, by Identity, u User) bool {
	before := find(all, u.Person)
	if !before.mayAdd() {
		return false
	}
	return !slices.ContainsFunc(all, func(other User) bool {
		if other.Person == u.Person {
			other = u
		}
		return other.mayAdd() && (!before.CanSignIn() || other.CanSignIn() || other.Person == by.Person && by.TokenID != uuid.Nil)
	})
}

// people runs a change of who may act with all people at hand. Changes wait for
// each other: the last administrator must not go in two of them at once. There
// are few, and nothing else waits.
func (s *Store) people(ctx context.Context, do func(tx pgx.Tx, all []User) error) error {
	return pgx.BeginFunc(ctx, s.Pool, func(tx pgx.Tx) error {
		if _, err := tx.Exec(ctx, `lock table account in share row exclusive mode`); err != nil {
			return err
		}
		all, err := s.readUsers(ctx, tx)
		if err != nil {
			return err
		}
		return do(tx, all)
	})
}

// Users returns all users, including disabled ones, ordered by name.
func (s *Store) Users(ctx context.Context) ([]User, error) {
	users, err := s.readUsers(ctx, s.Pool)
	if err != nil {
		return nil, fmt.Errorf("list users: %w", err)
	}
	return users, nil
}

// User returns the named user. The error wraps ErrUnknown if there is none.
func (s *Store) User(ctx context.Context, person string) (User, error) {
	users, err := s.Users(ctx)
	if err != nil {
		return User{}, err
	}
	if u := find(users, person); u != nil {
		return *u, nil
	}
	return User{}, fmt.Errorf("%w user %q", ErrUnknown, person)
}

type querier interface {
	Query(ctx context.Context, sql string, args ...any) (pgx.Rows, error)
}

func (s *Store) readUsers(ctx context.Context, q querier) ([]User, error) {
	rows, err := q.Query(ctx, `
		select a.person, a.role, a.created_at, a.disabled_at, a.payloads, coalesce(a.password, ''),
			a.amounts_withheld, a.provisioned, coalesce(i.issuer, ''), coalesce(i.subject, ''),
			(select count(*) from api_token t where t.person = a.person and t.revoked_at is null and (t.expires_at is null or t.expires_at > $1))
		from account a left join account_identity i on i.person = a.person order by a.person`, s.now())
	if err != nil {
		return nil, err
	}
	return pgx.CollectRows(rows, func(row pgx.CollectableRow) (u User, err error) {
		err = row.Scan(&u.Person, &u.Role, &u.Created, &u.Disabled, &u.Payloads, &u.Password,
			&u.AmountsWithheld, &u.Provisioned, &u.Issuer, &u.Subject, &u.Tokens)
		u.Created = u.Created.UTC()
		if u.Disabled != nil {
			*u.Disabled = u.Disabled.UTC()
		}
		return u, err
	})
}

// find finds a person: whoever is spelt so, else in another case.
func find(all []User, person string) *User {
	for i := range all {
		if all[i].Person == person {
			return &all[i]
		}
	}
	for i := range all {
		if strings.EqualFold(all[i].Person, person) {
			return &all[i]
		}
	}
	return nil
}

// mayAdd reports whether the user can manage users.
func (u User) mayAdd() bool { return u.Role == Admin && u.Disabled == nil && !u.AmountsWithheld }

// Linked reports whether the user has a single sign-on identity.
func (u User) Linked() bool { return u.Issuer != "" }

// CanSignIn reports whether the user is enabled and has a password or a single sign-on identity.
func (u User) CanSignIn() bool { return u.Disabled == nil && (u.Password != "" || u.Linked()) }

// String returns the name, role and state of the user.
func (u User) String() string {
	text := fmt.Sprintf("%s, %s", u.Person, u.Role)
	if u.Disabled != nil {
		text += ", disabled"
	}
	return text
}

func (s *Store) auditUser(ctx context.Context, tx pgx.Tx, by Identity, action, person string, detail map[string]any) error {
	text, err := json.Marshal(detail)
	if err != nil {
		return err
	}
	return s.Audit(ctx, tx, Entry{Who: by.Person, Role: by.Role, Action: action, Subject: person, Detail: text})
}

// fits refuses a token that its person may not have, and gives the person's name
// as it is written. tx holds the person's row until the token is made: whoever is
// disabled meanwhile waits, and takes the token with the others.
func (s *Store) fits(ctx context.Context, tx pgx.Tx, n NewToken) (string, error) {
	all, err := s.readUsers(ctx, tx)
	if err != nil {
		return "", err
	}
	u := find(all, n.Person)
	if u == nil {
		return "", unfitField("person", "there is no user %q; create one with `edigw access users add`", n.Person)
	}
	var disabled *time.Time
	err = tx.QueryRow(ctx, `select role, disabled_at from account where person = $1 for no key update`, u.Person).Scan(&u.Role, &disabled)
	switch {
	case err != nil:
		return "", err
	case disabled != nil:
		return "", unfitField("person", "%s is disabled; run `edigw access users enable` first", u.Person)
	case !u.Role.AtLeast(n.Role):
		return "", unfitField("role", "%s has the role %s, and a token cannot have a higher role than its user; change the user's role with `edigw access users role`", u.Person, u.Role)
	}
	return u.Person, nil
}

// least gives the lesser of two roles.
func least(a, b Role) Role {
	if a.AtLeast(b) {
		return b
	}
	return a
}

// FirstToken creates a token, and also creates its user if the user does not exist. It is intended for callers with
// direct database access. It returns the same errors as CreateToken, but it allows a label to be reused so that a lost
// token can be replaced.
func (s *Store) FirstToken(ctx context.Context, by Identity, n NewToken) (string, Token, error) {
	if err := s.first(ctx, by, n); err != nil {
		return "", Token{}, err
	}
	return s.createToken(ctx, by, n, false)
}

// first adds the person of a token who is not there yet.
func (s *Store) first(ctx context.Context, by Identity, n NewToken) error {
	if _, err := s.User(ctx, n.Person); !errors.Is(err, ErrUnknown) {
		return err
	}
	if _, err := s.AddUser(ctx, by, n.Person, n.Role); err != nil && !errors.Is(err, ErrUnfit) {
		return err
	} // unfit: another process was first, or what follows says why
	return nil
}
