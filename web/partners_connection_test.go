package web

import (
	"net/http"
	"os"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/testkit"
	"github.com/edigw/edigw/partners"
)

func TestSettingsFormEditsConnections(t *testing.T) {
	t.Parallel()
	d := deskAt(newRig(t))
	yaml := "{kind: Organisation, id: north, as2: {names: [NORTH]}}\n---\n{kind: Partner, id: bolt, organisation: north, " +
		"as2: {names: [BOLT], send: {url: \"https://bolt.example/as2\"}}, " +
		"as4: {profile: peppol, from: {id: bolt}, to: {id: north}, url: \"https://bolt.example/as4\"}}\n"
	if _, err := d.ApplyOn(t.Context(), accounts.Identity{}, []byte(yaml), nil, partners.ByConsole); err != nil {
		t.Fatal(err)
	}
	certFile, keyFile := testkit.Certificate(t, t.TempDir(), "bolt")
	text, err := os.ReadFile(certFile)
	if err != nil {
		t.Fatal(err)
	}
	cert := strings.TrimSpace(string(text))
	const path = "/partners/bolt/settings"
	save := func(c partners.Connection) *partners.Partner {
		form := inputsOf(d.shown(path, nil, `name="as2.send.connection.ca"`, `name="as4.connection.ca"`), "settings")
		for _, prefix := range []string{"as2.send", "as4"} {
			for i, value := range []string{c.User, c.PasswordSecret, c.CA, c.ClientCertificate, c.ClientKeySecret} {
				form.Set(connectionKeys(prefix)[i], strings.ReplaceAll(value, "\n", "\r\n"))
			}
		}
		d.taken(path, form)
		return d.storedPartner("bolt")
	}
	want := partners.Connection{User: "north", PasswordSecret: "password", CA: cert, ClientCertificate: cert, ClientKeySecret: "key"}
	p := save(want)
	for _, got := range []*partners.Connection{p.AS2.Send.Connection, p.AS4.Connection} {
		if got == nil || *got != want {
			t.Errorf("got %+v", got)
		}
	}
	key, err := os.ReadFile(keyFile)
	if err != nil {
		t.Fatal(err)
	}
	form := inputsOf(d.shown(path, nil), "settings")
	form.Set("as4.connection.client_certificate", string(text)+string(key))
	if got := d.refusedFields(path, form); got != "as4.connection.client_certificate" {
		t.Errorf("a pasted private key marks the fields %q", got)
	}
	if strings.Contains(d.browse(d.session, http.MethodPost, path, form).Body, "PRIVATE KEY") {
		t.Error("the page shows the private key")
	}
	if p := save(partners.Connection{}); p.AS2.Send.Connection != nil || p.AS4.Connection != nil {
		t.Errorf("clearing the fields left %+v and %+v", p.AS2.Send.Connection, p.AS4.Connection)
	}
}
