package sso

import (
	"encoding/json"
	"errors"
	"testing"

	"github.com/edigw/edigw/internal/store/accounts"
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

func TestUnusableGroupsAreReportedByCause(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		claim, token, userInfo string
		want                   error
	}{
		{"groups", `{"groups": []}`, `{}`, nil},
		{"groups", `{}`, `{"groups": ["a"]}`, nil},
		{"groups", `{}`, `{}`, ErrNoClaim},
		{"realm_access.roles", `{"realm_access": {}}`, `{}`, ErrNoClaim},
		{"groups", `{"_claim_names": {"groups": "src1"}}`, `{}`, ErrOverage},
		{"groups", `{"hasgroups": true}`, `{}`, ErrOverage},
		{"roles", `{"_claim_names": {"groups": "src1"}}`, `{}`, ErrNoClaim},
		{"email", `{"email": "a@example.com", "email_verified": true}`, `{}`, nil},
		{"email", `{"email": "a@example.com"}`, `{"email": "a@example.com", "email_verified": "true"}`, nil},
		{"email", `{"email": "a@example.com", "email_verified": false}`, `{}`, ErrUnverified},
		{"email", `{"email": "a@example.com"}`, `{}`, ErrUnverified},
		{"email", `{"email": "a@example.com"}`, `{"email": "b@example.com", "email_verified": true}`, ErrUnverified},
		{"email", `{"email_verified": true}`, `{"email": "a@example.com"}`, ErrUnverified},
		{"phone_number", `{"phone_number": "+1 555 0100"}`, `{}`, ErrUnverified},
	} {
		var token, userInfo claims
		if err := errors.Join(json.Unmarshal([]byte(c.token), &token), json.Unmarshal([]byte(c.userInfo), &userInfo)); err != nil {
			t.Fatal(err)
		}
		if groups, err := token.merge(userInfo).groups(c.claim); !errors.Is(err, c.want) || err != nil && groups != nil {
			t.Errorf("%s in %s and %s: got %q, %v; want %v", c.claim, c.token, c.userInfo, groups, err, c.want)
		}
	}
}
