package sso

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/edigw/edigw/internal/store/accounts"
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

// addressClaims may hold any value that a person enters, unless the claim NAME_verified is true (OpenID Connect Core
// §5.1).
var addressClaims = []string{"email", "phone_number"}

func (c claims) verified(name string) bool {
	flag := c[name+"_verified"]
	return flag == true || flag == "true" // QUIRK: Amazon Cognito sends a string
}

// merge returns c with the claims of other that it lacks. A verification counts only for the address that it came with.
func (c claims) merge(other claims) claims {
	all := claims{}
	maps.Copy(all, other)
	maps.Copy(all, c)
	for _, name := range addressClaims {
		verifies := func(from claims) bool { return from.verified(name) && from.text(name) == all.text(name) }
		if !verifies(c) && !verifies(other) {
			delete(all, name+"_verified")
		} else {
			all[name+"_verified"] = true
		}
	}
	return all
}

// groups returns the values of the groups claim. The error wraps ErrOverage, ErrNoClaim or ErrUnverified, and names
// the remedy.
func (c claims) groups(name string) ([]string, error) {
	elsewhere, _ := c["_claim_names"].(map[string]any) // §5.6.2
	switch present := c.lookup(name) != nil; {
	case present && slices.Contains(addressClaims, name) && !c.verified(name):
		return nil, fmt.Errorf("%w: %s_verified is not true", ErrUnverified, name)
	case present:
		return c.list(name), nil
	case elsewhere[name] != nil, name == "groups" && c["hasgroups"] == true:
		return nil, fmt.Errorf("%w; use app roles with --oidc-groups-claim roles, or send only the groups that are "+
			"assigned to the application", ErrOverage)
	}
	remedy := "unless the person has no groups, check --oidc-groups-claim, --oidc-scopes and the client's settings"
	if strings.HasPrefix(name, "realm_access.") || strings.HasPrefix(name, "resource_access.") {
		remedy = `in Keycloak, turn on "Add to ID token" in the mapper for these roles`
	}
	return nil, fmt.Errorf("%w: %q is in neither the ID token nor UserInfo, which have %.500q; %s",
		ErrNoClaim, name, strings.Join(slices.Sorted(maps.Keys(c)), " "), remedy)
}

// name returns a name for a new user, or "".
func (c claims) name() string {
	email := c.text("email")
	if !c.verified("email") {
		email = ""
	}
	return strings.TrimSpace(cmp.Or(c.text("preferred_username"), email))
}
