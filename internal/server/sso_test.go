package server

import (
	"strings"
	"testing"
)

func TestIncompleteSingleSignOnSettingsNameTheFlag(t *testing.T) {
	t.Parallel()
	const issuer, console = "https://id.example", "https://edigw.example"
	roles := []string{"staff=viewer"}
	for _, c := range []struct {
		config        OIDCConfig
		console, flag string
	}{
		{OIDCConfig{OIDCClientID: "edigw"}, console, "--oidc-issuer"},
		{OIDCConfig{OIDCIssuer: "http://id.example", OIDCClientID: "edigw", OIDCRoles: roles}, console, "--oidc-issuer:"},
		{OIDCConfig{OIDCIssuer: issuer, OIDCRoles: roles}, console, "--oidc-client-id"},
		{OIDCConfig{OIDCIssuer: issuer, OIDCClientID: "edigw"}, console, "--oidc-roles"},
		{OIDCConfig{OIDCIssuer: issuer, OIDCClientID: "edigw", OIDCRoles: []string{"staff=boss"}}, console, "--oidc-roles:"},
		{OIDCConfig{OIDCIssuer: issuer, OIDCClientID: "edigw", OIDCRoles: roles}, "", "--console-url"},
	} {
		if _, err := c.config.provider(c.console); err == nil || !strings.Contains(err.Error(), c.flag) {
			t.Errorf("%+v: got %v, want an error about %s", c.config, err, c.flag)
		}
	}
}
