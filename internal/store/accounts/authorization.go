package accounts

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"
)

// AuthorizationLife is how long a person has to sign in at the OpenID provider.
const AuthorizationLife = 15 * time.Minute

// Authorization is an OpenID Connect authorization request that is waiting for its response.
type Authorization struct {
	Person string // the user to link the identity to; empty for a sign-in
	Next   string // the page to open afterwards
}

// BeginSignIn records an authorization request and returns its secret, which only the browser may know.
func (s *Store) BeginSignIn(ctx context.Context, next string) (secret string, err error) {
	return s.beginAuthorization(ctx, Authorization{Next: next})
}

// BeginLink is like BeginSignIn for a request that links an identity to a user. It requires the user's password, so
// that an unattended session cannot be turned into permanent access, and returns the same errors as SignIn.
func (s *Store) BeginLink(ctx context.Context, person, password string) (secret string, err error) {
	u, err := s.proved(ctx, person, password)
	if err != nil {
		return "", err
	}
	return s.beginAuthorization(ctx, Authorization{Person: u.Person})
}

func (s *Store) beginAuthorization(ctx context.Context, a Authorization) (string, error) {
	secret, now := rand.Text(), s.now()
	if _, err := s.Pool.Exec(ctx, `
		with expired as (delete from account_authorization where expires_at <= $4)
		insert into account_authorization (sha256, person, next, expires_at) values ($1, $2, $3, $5)`,
		digest(secret), a.Person, a.Next, now, now.Add(AuthorizationLife)); err != nil {
		return "", fmt.Errorf("record an authorization request: %w", err)
	}
	return secret, nil
}

// UseAuthorization returns the request with the given secret, once. The error wraps ErrNotAuthenticated if the request
// is unknown, used or expired.
func (s *Store) UseAuthorization(ctx context.Context, secret string) (a Authorization, err error) {
	err = s.Pool.QueryRow(ctx, `delete from account_authorization where sha256 = $1 and expires_at > $2 returning person, next`,
		digest(secret), s.now()).Scan(&a.Person, &a.Next)
	if errors.Is(err, pgx.ErrNoRows) {
		return a, fmt.Errorf("%w: the authorization request is unknown, used or expired", ErrNotAuthenticated)
	}
	if err != nil {
		return a, fmt.Errorf("look up an authorization request: %w", err)
	}
	return a, nil
}
