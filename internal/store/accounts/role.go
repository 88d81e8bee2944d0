// Package accounts manages users, roles, passwords, sessions, API tokens and the audit log. It owns the tables
// account, account_authorization, account_identity, account_link, account_session, api_token, audit_entry and
// queue_assignment.
//
// Actions are attributed to users, not tokens. Dual approval therefore compares users: two tokens of one user do not
// count as two people.
package accounts

import (
	"fmt"
	"slices"
	"strings"
)

// Role determines what a user may do. Each role includes the permissions of the lower roles. The zero Role has no
// permissions.
type Role string

// The roles, from least to most privileged.
const (
	Viewer   Role = "viewer"   // has read access
	Consumer Role = "consumer" // exports documents, reports their ERP status and submits documents for sending
	Operator Role = "operator" // reviews drift, replays, proposes decisions
	Approver Role = "approver" // approves decisions proposed by another user
	Admin    Role = "admin"    // manages partners, retention and tokens
)

// Roles lists every role, from least to most privileged.
var Roles = []Role{Viewer, Consumer, Operator, Approver, Admin}

// ParseRole returns the role with the given name.
func ParseRole(name string) (Role, error) {
	if r := Role(name); slices.Contains(Roles, r) {
		return r, nil
	}
	names := make([]string, len(Roles))
	for i, r := range Roles {
		names[i] = string(r)
	}
	return "", fmt.Errorf("role %q is not one of %s", name, strings.Join(names, ", "))
}

// AtLeast reports whether r includes the permissions of least. It is false if least is not a valid role.
func (r Role) AtLeast(least Role) bool {
	have, need := slices.Index(Roles, r), slices.Index(Roles, least)
	return need >= 0 && have >= need
}
