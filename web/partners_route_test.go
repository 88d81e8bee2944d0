package web

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/partners"
)

func TestSettingsFormAndSheetCoverTheRoute(t *testing.T) {
	t.Parallel()
	d := deskAt(newRig(t))
	d.Services.Partners.Refuses = nil
	yaml := "{kind: Organisation, id: north}\n---\n{kind: Partner, id: bolt, organisation: north}\n---\n" +
		"{kind: Partner, id: fjord, organisation: north, speaks_for: [bolt], " +
		"as4: {profile: edelivery-1.15, from: {id: a}, to: {id: b}, url: \"https://fjord.example/as4\"}}\n"
	if _, err := d.ApplyOn(t.Context(), accounts.Identity{}, []byte(yaml), nil, partners.ByConsole); err != nil {
		t.Fatal(err)
	}
	save := func(partner string, want *partners.RouteSpec, pairs ...string) {
		t.Helper()
		path := "/partners/" + partner + "/settings"
		form := inputsOf(d.shown(path, nil, `name="route.via"`), "settings")
		for i := 0; i < len(pairs); i += 2 {
			form.Set(pairs[i], pairs[i+1])
		}
		d.taken(path, form)
		if diff := cmp.Diff(want, d.storedPartner(partner).Routing); diff != "" {
			t.Errorf("after %q:\n%s", pairs, diff)
		}
	}
	save("fjord", nil, "name", "Fjord", "route.as4.encryption", "aes128-gcm")

	route := &partners.RouteSpec{FileName: "{type}-{id}.edi", Headers: map[string]string{"X-A": "1: {type}", "X-B": "2"},
		AS4: &partners.RouteAS4{FromRole: "Sender", Service: "urn:edi", Action: "Deliver", Encryption: "aes256-gcm",
			Acknowledgements: &partners.AS4Service{Service: "urn:acks", Type: "none", Action: "Ack"}}}
	save("fjord", route, "route.file_name", route.FileName, "route.headers", "X-A: 1: {type}\r\nX-B: 2", "route.as4.from_role", "Sender",
		"route.as4.service", "urn:edi", "route.as4.action", "Deliver", "route.as4.encryption", "aes256-gcm", "send.by", "as4",
		"route.as4.acknowledgements.service", "urn:acks", "route.as4.acknowledgements.action", "Ack")
	d.shown("/partners/fjord/sheet", nil, "{type}-{id}.edi", "X-B: [redacted]", "aes256-gcm", "urn:edi")

	route.Headers, route.AS4.Acknowledgements = map[string]string{"X-B": "3"}, nil
	save("fjord", route, "route.headers", "X-B: 3", "route.as4.acknowledgements.service", "")

	save("bolt", &partners.RouteSpec{Via: "fjord"}, "route.via", "fjord")
	save("bolt", &partners.RouteSpec{Via: "fjord"}, "name", "Bolt", "send.by", "via")
	d.shown("/partners/bolt/sheet", nil, "Fjord", "{type}-{id}.edi")
	save("bolt", nil, "route.via", "", "send.by", "via")
}
