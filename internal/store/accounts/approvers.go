package accounts

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"
)

// MayBeOnePerson reports whether single sign-on could have given the person behind one user the other user as well.
// Anyone in a mapped group gets a user without an invitation. Such a user is known to differ from another only if the
// same provider identifies both. Local is not a person.
func MayBeOnePerson(a, b User) bool {
	if a.Person == Local || b.Person == Local {
		return false
	}
	return (a.Provisioned || b.Provisioned) && (!a.Linked() || a.Issuer != b.Issuer)
}

// Approvers returns the users other than Local who could approve a proposal about a drift that was opened at the given
// time. Each has a password, identity or approver's token that the proposer has not issued since. The result is advice:
// an approval is checked against the credential that is actually used.
func (s *Store) Approvers(ctx context.Context, proposer string, opened time.Time) ([]string, error) {
	all, err := s.Users(ctx)
	if err != nil {
		return nil, err
	}
	by := find(all, proposer)
	if by == nil {
		by = &User{Person: proposer}
	}
	rows, err := s.Pool.Query(ctx, `
		select person from (
			select person, password_makers as makers from account where password is not null
			union all select person, makers from account_identity
			union all select person collate "C", makers from api_token
			where role in ('approver', 'admin') and revoked_at is null and (expires_at is null or expires_at > $3)
		) credential
		where coalesce((makers ->> $1::text)::timestamptz < $2, true)`, by.Person, opened, s.now())
	if err != nil {
		return nil, fmt.Errorf("list approvers: %w", err)
	}
	independent, err := pgx.CollectRows(rows, pgx.RowTo[string])
	if err != nil {
		return nil, fmt.Errorf("list approvers: %w", err)
	}
	var names []string
	for _, u := range all {
		if u.Role.AtLeast(Approver) && u.Disabled == nil && u.Person != Local && u.Person != by.Person &&
			!MayBeOnePerson(*by, u) && slices.Contains(independent, u.Person) {
			names = append(names, u.Person)
		}
	}
	return names, nil
}
