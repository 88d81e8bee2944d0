package api

import (
	"time"

	"github.com/edigw/edigw/internal/store/accounts"
)

// TokenItem describes an API token.
type TokenItem struct {
	ID string `json:"token_id" format:"uuid"`
	// The user who owns the token. A decision proposed with one token cannot be approved with another token of the
	// same user
	Person   string        `json:"person"`
	Role     accounts.Role `json:"role" enum:"$roles"`
	Label    string        `json:"label"`
	Created  time.Time     `json:"created_at"`
	Expires  *time.Time    `json:"expires_at,omitempty"`
	LastUsed *time.Time    `json:"last_used_at,omitempty"` // Accurate to the minute
	Revoked  *time.Time    `json:"revoked_at,omitempty"`
	// The secret token value, returned only when the token is created
	Token string `json:"token,omitempty" pattern:"^edigw_t_"`
}

// State returns "valid", "expired" or "revoked".
func (t TokenItem) State() string {
	switch {
	case t.Revoked != nil:
		return accounts.TokenRevoked
	case t.Expires != nil && !t.Expires.After(time.Now()):
		return accounts.TokenExpired
	}
	return accounts.TokenValid
}

// NewToken creates an API token.
type NewToken struct {
	Person  string        `json:"person" minLength:"1" maxLength:"100"`
	Role    accounts.Role `json:"role" enum:"$roles"`
	Label   string        `json:"label" minLength:"1" maxLength:"60"`
	Expires *time.Time    `json:"expires_at,omitempty"`
}

// UserItem describes a user.
type UserItem struct {
	Person   string        `json:"person"` // The user name (case-insensitive)
	Role     accounts.Role `json:"role" enum:"$roles"`
	Created  time.Time     `json:"created_at"`
	Disabled *time.Time    `json:"disabled_at,omitempty"`
	Tokens   int           `json:"tokens" minimum:"0"` // Number of valid tokens
	// Whether the user may view payloads. With "by_role", access is allowed if the user is an operator or has a higher
	// role. Only "withheld" also denies the contents of documents and events
	Payloads accounts.Right `json:"payloads" enum:"by_role,granted,withheld"`
	Password bool           `json:"has_password"` // Whether the user can sign in to the console with a password

	AmountsWithheld bool   `json:"amounts_withheld,omitempty"` // Present if amounts are withheld from the user
	Issuer          string `json:"oidc_issuer,omitempty"`      // The issuer of the user's single sign-on identity
	Subject         string `json:"oidc_subject,omitempty"`     // The subject of the user's single sign-on identity

	SignsIn bool `json:"-"`
}

// SeesPayloads reports whether the user's role and permissions allow them to view payloads.
func (u UserItem) SeesPayloads() bool {
	return accounts.Identity{Role: u.Role, Payloads: u.Payloads, AmountsWithheld: u.AmountsWithheld}.SeesPayloads()
}

// SeesDocuments reports whether the user may view the contents of documents.
func (u UserItem) SeesDocuments() bool {
	return SeesDocuments(accounts.Identity{Role: u.Role, Payloads: u.Payloads, AmountsWithheld: u.AmountsWithheld})
}

// SeesDocuments is the rule, in the API and the console, for who may view the contents of documents and events: every
// role, unless payloads or amounts are withheld from the user.
func SeesDocuments(who accounts.Identity) bool {
	return who.Payloads != accounts.Withheld && who.SeesAmounts()
}

// Amounts returns the user's access to amounts.
func (u UserItem) Amounts() accounts.Right {
	if u.AmountsWithheld {
		return accounts.Withheld
	}
	return accounts.Granted
}

// UserLink is a single-use link with which a user sets their console password.
type UserLink struct {
	Person  string    `json:"person"`
	URL     string    `json:"url"`
	Expires time.Time `json:"expires_at"`
}

// NewUser creates a user.
type NewUser struct {
	Person string        `json:"person" minLength:"1" maxLength:"100"`
	Role   accounts.Role `json:"role" enum:"$roles"`
}

// NewRole changes a user's role.
type NewRole struct {
	Role accounts.Role `json:"role" enum:"$roles"`
}

// NewPayloadRight changes a user's access to payloads.
type NewPayloadRight struct {
	// Whether the user may view payloads. With "by_role", access is allowed if the user is an operator or has a higher
	// role. Only "withheld" also denies the contents of documents and events
	Payloads accounts.Right `json:"payloads" enum:"by_role,granted,withheld"`
}

// NewAmountRight changes a user's access to amounts.
type NewAmountRight struct {
	Amounts accounts.Right `json:"amounts" enum:"granted,withheld"`
}
