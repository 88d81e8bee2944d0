package web

import (
	"testing"

	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/partners"
)

func TestSettingsFormEditsAndKeepsSendSettings(t *testing.T) {
	t.Parallel()
	d := deskAt(newRig(t))
	d.Services.Partners.Refuses = nil
	yaml := "{kind: Organisation, id: north}\n---\n{kind: Partner, id: bolt, organisation: north}\n---\n" +
		"{kind: Partner, id: fjord, organisation: north, send: {by: folder, renumber: true, first_control_number: 12345678901234}}\n"
	if _, err := d.ApplyOn(t.Context(), accounts.Identity{}, []byte(yaml), nil, partners.ByConsole); err != nil {
		t.Fatal(err)
	}
	save := func(partner string, pairs ...string) partners.Sending {
		path := "/partners/" + partner + "/settings"
		form := inputsOf(d.shown(path, nil, `name="send.by"`), "settings")
		for i := 0; i < len(pairs); i += 2 {
			form.Set(pairs[i], pairs[i+1])
		}
		d.taken(path, form)
		return d.storedPartner(partner).Send
	}
	if got := save("bolt", "name", "Bolt", "send.by", "none"); got != (partners.Sending{}) {
		t.Errorf("saving the form added a send section: %+v", got)
	}
	if got := save("fjord", "name", "Fjord"); got.By != "folder" || !got.Renumber || got.FirstControlNumber != 12345678901234 {
		t.Errorf("saving the form changed the send section: %+v", got)
	}
	if got := save("bolt", "send.by", "http", "send.http.url", "https://bolt.example/in"); got.By != "http" || got.HTTP.URL != "https://bolt.example/in" {
		t.Errorf("got %+v", got)
	}
	if got := save("bolt", "send.by", "folder", "send.http.url", "", "send.first_control_number", "70"); got.HTTP != nil || got.FirstControlNumber != 70 {
		t.Errorf("got %+v", got)
	}
	for _, codes := range []string{"186, Z07", "007", ""} {
		if got := save("bolt", "send.duplicate_codes", codes); got.DuplicateCodes != codes {
			t.Errorf("the codes %q became %q", codes, got.DuplicateCodes)
		}
	}
	for _, choice := range []string{"notify", "none"} {
		if got := save("bolt", "send.on_rejection", choice); got.NotifyRejection != (choice == "notify") {
			t.Errorf("%s: got %+v", choice, got)
		}
	}
	if got := save("bolt", "send.in_flight", "8", "send.batch.max_documents", "50"); got.InFlight != 8 || got.BatchDocuments != 50 || got.BatchWait == 0 {
		t.Errorf("got %+v", got)
	}
	if got := save("bolt", "send.in_flight", "1", "send.order", "strict", "send.batch.max_documents", ""); !got.StrictOrder || got.BatchDocuments != 0 {
		t.Errorf("got %+v", got)
	}
}
