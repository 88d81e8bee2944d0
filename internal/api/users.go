package api

import (
	"time"

	"github.com/edigw/edigw/accounts"
)

// SeesPayloads reports whether the user's role and permissions allow them to view payloads.
func (u UserItem) SeesPayloads() bool {
	return accounts.Identity{Role: u.Role, Payloads: u.Payloads, AmountsWithheld: u.AmountsWithheld}.SeesPayloads()
}

// Amounts returns the user's access to amounts.
func (u UserItem) Amounts() accounts.Right {
	if u.AmountsWithheld {
		return accounts.Withheld
	}
	return accounts.Granted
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

// TokenItem is what is told of an API token.
type TokenItem struct {
	ID       string        `json:"token_id"`
	Person   string        `json:"person"`
	Role     accounts.Role `json:"role"`
	Label    string        `json:"label"`
	Created  time.Time     `json:"created_at"`
	Expires  *time.Time    `json:"expires_at,omitempty"`
	LastUsed *time.Time    `json:"last_used_at,omitempty"` // to the minute
	Revoked  *time.Time    `json:"revoked_at,omitempty"`
	Token    string        `json:"token,omitempty"` // its text, where it was just made
}

// NewToken creates an API token.
type NewToken struct {
	Person  string        `json:"person"`
	Role    accounts.Role `json:"role"`
	Label   string        `json:"label"`
	Expires *time.Time    `json:"expires_at,omitempty"`
}

// UserItem is a person who may act.
type UserItem struct {
	Person   string         `json:"person"`
	Role     accounts.Role  `json:"role"`
	Created  time.Time      `json:"created_at"`
	Disabled *time.Time     `json:"disabled_at,omitempty"`
	Tokens   int            `json:"tokens"` // that prove the person now
	Payloads accounts.Right `json:"payloads"`
	Password bool           `json:"has_password"`

	AmountsWithheld bool   `json:"amounts_withheld,omitempty"`
	Issuer          string `json:"oidc_issuer,omitempty"`
	Subject         string `json:"oidc_subject,omitempty"`

	SignsIn bool `json:"-"`
}

// UserLink lets a person choose a password for the console, once.
type UserLink struct {
	Person  string    `json:"person"`
	URL     string    `json:"url"`
	Expires time.Time `json:"expires_at"`
}

// NewUser creates a user.
type NewUser struct {
	Person string        `json:"person"`
	Role   accounts.Role `json:"role"`
}

// NewRole changes a user's role.
type NewRole struct {
	Role accounts.Role `json:"role"`
}

// NewPayloadRight changes a user's access to payloads.
type NewPayloadRight struct {
	Payloads accounts.Right `json:"payloads"`
}

// NewAmountRight changes a user's access to amounts.
type NewAmountRight struct {
	Amounts accounts.Right `json:"amounts"`
}
