package sso

import (
	"encoding/json"
	"testing"

	"github.com/edigw/edigw/accounts"
)

func TestGroupsMapToTheHighestRole(t *testing.T) {
	t.Parallel()
	roles, err := ParseRoles([]string{"staff=viewer", " cn=edi,dc=example = approver "})
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		claim, token string
		want         accounts.Role
	}{
		{"groups", `{"groups": ["cn=edi,dc=example", 7, "staff", "other"]}`, accounts.Approver},
		{"groups", `{"groups": "staff"}`, accounts.Viewer},
		{"groups", `{"groups": ["Staff", "admin"]}`, ""},
		{"groups", `{}`, ""},
		{"realm_access.roles", `{"realm_access": {"roles": ["staff"]}}`, accounts.Viewer},
		{"https://edigw.example/groups", `{"https://edigw.example/groups": ["staff"]}`, accounts.Viewer},
	} {
		var token claims
		if err := json.Unmarshal([]byte(c.token), &token); err != nil {
			t.Fatal(err)
		}
		if got := roles.Of(token.list(c.claim)); got != c.want {
			t.Errorf("%s: got %q, want %q", c.token, got, c.want)
		}
	}
}

func TestInvalidRoleMappingsAreRejected(t *testing.T) {
	t.Parallel()
	for _, entries := range [][]string{{"staff"}, {"=admin"}, {"admin=staff"}, {"staff=admin", "staff=viewer"}} {
		if roles, err := ParseRoles(entries); err == nil {
			t.Errorf("%q is parsed as %v", entries, roles)
		}
	}
}

func TestOnlyAVerifiedAddressNamesAUser(t *testing.T) {
	t.Parallel()
	for verified, want := range map[bool]string{true: "ada@example.com", false: ""} {
		if got := (claims{"email": "ada@example.com", "email_verified": verified}).name(); got != want {
			t.Errorf("verified %v: got %q", verified, got)
		}
	}
}
