package accounts

import (
	"context"
	"fmt"
	"slices"
)

// Right grants or denies a user access to payloads, overriding the default for the user's role. The zero value means
// ByRole.
type Right string

// The values of a Right.
const (
	ByRole   Right = "by_role" // the role decides: operators, approvers and administrators may view payloads
	Granted  Right = "granted"
	Withheld Right = "withheld"
)

// Rights lists every value of a Right.
var Rights = []Right{ByRole, Granted, Withheld}

// SeesPayloads reports whether the user may view payloads and the values taken from them. Payloads contain amounts, so
// the result is false if amounts are withheld.
func (i Identity) SeesPayloads() bool {
	return i.SeesAmounts() && (i.Payloads == Granted || i.Payloads != Withheld && i.Role.AtLeast(Operator))
}

// SeesAmounts reports whether the user may view monetary amounts.
func (i Identity) SeesAmounts() bool { return !i.AmountsWithheld }

// WithholdAmounts withholds amounts from a user or restores access to them, with immediate effect on sessions and
// tokens. An administrator whose amounts are withheld cannot manage users, so the errors are those of Disable.
func (s *Store) WithholdAmounts(ctx context.Context, by Identity, person string, withheld bool) (User, error) {
	return s.change(ctx, by, person, "user.amounts", func(u *User) map[string]any {
		u.AmountsWithheld = withheld
		return map[string]any{"withheld": withheld}
	})
}

// SetPayloads grants or withholds the right to view payloads, with immediate effect on sessions and tokens. The error
// wraps ErrUnknown if the user does not exist, and ErrUnfit if right is invalid.
func (s *Store) SetPayloads(ctx context.Context, by Identity, person string, right Right) (User, error) {
	if !slices.Contains(Rights, right) {
		return User{}, fmt.Errorf("%w: the payload access setting %q is not one of %q", ErrUnfit, right, Rights)
	}
	return s.change(ctx, by, person, "user.payloads", func(u *User) map[string]any {
		before := u.Payloads
		u.Payloads = right
		return map[string]any{"payloads": right, "before": before}
	})
}
