package source

import (
	"errors"
	"testing"

	"github.com/goccy/go-yaml"
	"github.com/google/go-cmp/cmp"

	"github.com/edigw/edigw/internal/outbound/targets"
)

func readIMAPSpec(t *testing.T, settings string) (*Spec, error) {
	t.Helper()
	spec := &Spec{Name: "mail", Partners: []string{"acme", "bolt"}, Blocks: Blocks{IMAP: &IMAPSpec{
		Host: "imap.example.com", User: "u", PasswordSecret: "pw", Senders: map[string]string{"acme.example": "acme"},
	}}}
	if err := yaml.UnmarshalWithOptions([]byte("{"+settings+"}"), spec.IMAP, yaml.DisallowUnknownField()); err != nil {
		t.Fatal(err)
	}
	guard, err := targets.NewGuard(nil)
	if err != nil {
		t.Fatal(err)
	}
	if err := spec.Complete(); err != nil {
		return nil, err
	}
	return spec, spec.CheckEgress(guard)
}

func TestIMAPSpecDefaults(t *testing.T) {
	const url = "https://login.microsoftonline.com/t/oauth2/v2.0/token"
	spec, err := readIMAPSpec(t, `password_secret: "", client_secret: s, client_id: c, token_url: "`+url+
		`", senders: {"@Acme.example": acme, "Bolt@acme.example": bolt}`)
	if err != nil {
		t.Fatal(err)
	}
	want := &IMAPSpec{
		Host: "imap.example.com:993", TLS: "tls", User: "u", TokenURL: url, ClientID: "c", ClientSecret: "s", Scope: "https://outlook.office365.com/.default",
		Folder: "INBOX", After: "move", MoveTo: "Processed", Poll: "1m",
		Senders: map[string]string{"acme.example": "acme", "bolt@acme.example": "bolt"},
	}
	if diff := cmp.Diff(want, spec.IMAP); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
	for from, partner := range map[string]string{
		"a@ACME.example": "acme", "BOLT@acme.example": "bolt", "a@eu.acme.example": "", "a@acme.example@other.example": "", "": "",
	} {
		if got := spec.IMAP.partnerOf(from); got != partner {
			t.Errorf("%q belongs to %q, want %q", from, got, partner)
		}
	}
}

func TestIMAPSpecNamesTheInvalidSetting(t *testing.T) {
	const oauth = `password_secret: "", client_secret: s, `
	for settings, key := range map[string]string{
		`host: "imaps://a"`: "host", `host: 127.0.0.1`: "host", `tls: none`: "tls", `ca: text`: "ca", `user: ""`: "user",
		`token_secret: t`: "password_secret", `password_secret: "Pass Word"`: "password_secret", `client_id: c`: "client_secret",
		oauth + `client_id: c`: "token_url", oauth + `token_url: "https://a.example"`: "client_id",
		oauth + `client_id: c, token_url: "http://a.example"`: "token_url",
		`after: delete`: "after", `after: flag, move_to: a`: "move_to", `move_to: inbox`: "move_to", `poll: 1ms`: "poll",
		`senders: {}`: "senders", `senders: {}, trust_mailbox: true`: "senders", `senders: {a.example: cove}`: "senders",
		`senders: {"*@a.example": acme}`: "senders", `senders: {example: acme}`: "senders",
		`senders: {a.example: acme, A.example: bolt}`: "senders",
		`dns_server: ns.example`:                      "dns_server", `dns_server: 127.0.0.1`: "dns_server",
		`authserv_id: "a b"`: "authserv_id", `authserv_id: mx, trust_mailbox: true`: "trust_mailbox",
	} {
		_, err := readIMAPSpec(t, settings)
		if invalid, ok := errors.AsType[*SpecError](err); !ok || invalid.Key != "imap."+key {
			t.Errorf("%s: %v", settings, err)
		}
	}
}

func TestVerdictOfMicrosoft365IsTrustedOnlyOnItsServers(t *testing.T) {
	for settings, want := range map[string]string{
		`host: Outlook.Office365.com`: "microsoft-365", `host: "outlook.office.com:993"`: "microsoft-365",
		`host: outlook.office365.com, authserv_id: mx.example`: "mx.example",
		`host: outlook.office365.com.example`:                  "", `host: imap.example.com`: "",
	} {
		if spec, err := readIMAPSpec(t, settings); err != nil || spec.IMAP.trustedServer() != want {
			t.Errorf("%s: %+v, %v; want %q", settings, spec, err, want)
		}
	}
}
