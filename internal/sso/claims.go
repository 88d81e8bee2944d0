package sso

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/edigw/edigw/accounts"
)

// Roles maps a provider's groups to roles.
type Roles map[string]accounts.Role

// ParseRoles parses entries of the form GROUP=ROLE. A group name may contain "=".
func ParseRoles(entries []string) (Roles, error) {
	roles := Roles{}
	for _, entry := range entries {
		i := strings.LastIndexByte(entry, '=')
		group := strings.TrimSpace(entry[:max(i, 0)])
		if group == "" {
			return nil, fmt.Errorf("expected GROUP=ROLE, such as edi-admins=admin, not %q", entry)
		}
		role, err := accounts.ParseRole(strings.TrimSpace(entry[i+1:]))
		if err != nil {
			return nil, fmt.Errorf("%q: %w", entry, err)
		}
		if other, ok := roles[group]; ok && other != role {
			return nil, fmt.Errorf("group %q is mapped to both %s and %s", group, other, role)
		}
		roles[group] = role
	}
	return roles, nil
}

// Of returns the highest role of the groups, or "" if none of them is mapped.
func (r Roles) Of(groups []string) (highest accounts.Role) {
	for _, group := range groups {
		if role, ok := r[group]; ok && !highest.AtLeast(role) {
			highest = role
		}
	}
	return highest
}

type claims map[string]any

// lookup returns the claim with the given name or, failing that, at the given dotted path.
func (c claims) lookup(name string) any {
	if value, ok := c[name]; ok {
		return value
	}
	first, rest, nested := strings.Cut(name, ".")
	if inner, ok := c[first].(map[string]any); ok && nested {
		return claims(inner).lookup(rest)
	}
	return nil
}

func (c claims) text(name string) string {
	text, _ := c[name].(string) // any other type counts as absent
	return text
}

// list returns the strings in a claim.
func (c claims) list(name string) (list []string) {
	switch value := c.lookup(name).(type) {
	case string: // QUIRK: AD FS sends a single group without an array
		return []string{value}
	case []any:
		for _, element := range value {
			if text, ok := element.(string); ok {
				list = append(list, text)
			}
		}
	}
	return list
}

// name returns a name for a new user, or "".
func (c claims) name() string {
	email := c.text("email")
	if c["email_verified"] != true {
		email = ""
	}
	return strings.TrimSpace(cmp.Or(c.text("preferred_username"), email))
}
