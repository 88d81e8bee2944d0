package accounts

import (
	"context"
	"fmt"
	"slices"
)

// Right says whether a person may see what stands in payloads, beside what the role allows.
// The zero Right is ByRole.
type Right string

// Who may see payloads.
const (
	ByRole   Right = "by_role" // operators, approvers and administrators
	Granted  Right = "granted"
	Withheld Right = "withheld"
)

// Rights is every value of a Right.
var Rights = []Right{ByRole, Granted, Withheld}

// SeesPayloads reports whether who acts may read payloads and the values in them.
func (i Identity) SeesPayloads() bool {
	return i.Payloads == Granted || i.Payloads != Withheld && i.Role.AtLeast(Operator)
}

// SetPayloads grants or withholds the right to see payloads, for sessions and tokens alike
// and at once. The error wraps ErrUnknown if there is no such person, ErrUnfit if there is no
// such value.
func (s *Store) SetPayloads(ctx context.Context, by Identity, person string, right Right) (User, error) {
	if !slices.Contains(Rights, right) {
		return User{}, fmt.Errorf("%w: %q is not one of %v", ErrUnfit, right, Rights)
	}
	return s.change(ctx, by, person, "user.payloads", func(u *User) map[string]any {
		before := u.Payloads
		u.Payloads = right
		return map[string]any{"payloads": right, "before": before}
	})
}
