//go:build integration

package web

import (
	"fmt"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/store/accounts"
)

// Each option of each field is stored as it was chosen, and shown again.
func TestSettingsFormStoresEveryChoice(t *testing.T) {
	t.Parallel()
	d := stageDesk(t)
	d.applyInConsole(`{kind: Organisation, id: south, as2: {names: [SOUTH]}}
---
{kind: Partner, id: elm, organisation: south, stage: testing, preset: van, as2: {names: [ELM], send: {url: "https://elm.example"}}, send: {by: as2}}`)
	const path = "/partners/elm/settings"
	save := func(query string) partnersView {
		t.Helper()
		form := formOf(t, query)
		form.Set("revision", fmt.Sprint(d.storedPartner("elm").Revision))
		d.taken(path, form)
		p := partnersView{Spec: d.spec("elm"), Editable: true}
		d.Get(accounts.Admin, "/partners/elm", &p.PartnerDetail)
		return p
	}
	p := save("send.http.url=https://elm.example&send.sftp.host=elm.example&send.sftp.user=south&send.sftp.password_secret=elm&send.sftp.host_keys=" + hostKey)
	page := d.shown(path, nil)
	for _, group := range p.Groups() {
		for _, key := range group.Keys {
			for _, option := range partnersOptions(key) {
				if option == "as4" || option == "webhook" || option == "via" { // these need other fields
					continue
				}
				if got := save(key + "=" + option).Setting(key); got != option {
					t.Errorf("%s: chose %q, got %q", key, option, got)
				}
			}
		}
	}
	if strings.Contains(page, `<option value="as4"`) {
		t.Error("AS4 is offered without its fields")
	}
	p = save("as2.old_algorithms=&absorb=formatting&absorb=envelope&absorb=&speaks_for=bolt&speaks_for=&send.to=ZZ:ELM&" +
		"agreed_types.receive=855&documents.opt_in=&send.by=folder&send.sftp.host=")
	if s := p.Spec; fmt.Sprint(s.AS2.OldAlgorithms, s.Absorb, s.SpeaksFor, p.Setting("send.to"), s.Documents.OptIn, s.Send.SFTP) !=
		"[] [envelope formatting] [bolt]ZZ:ELM[order_response] <nil>" {
		t.Errorf("stored %s", p.Configuration)
	}
	d.taken(path, inputsOf(d.shown(path, nil, `name="speaks_for" value="bolt" checked`), "settings"))
	if got := d.storedPartner("elm").Revision; got != p.Revision {
		t.Errorf("saving the form unchanged made revision %d", got)
	}
}
