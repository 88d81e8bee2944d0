package recovery

import (
	"encoding/json"
	"testing"

	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/partners"
)

func TestOnlyTheStricterDirectionOfAChangeRestricts(t *testing.T) {
	for _, c := range []struct{ key, lax, strict string }{
		{"documents.require_order", "", "true"},
		{"documents.opt_in", "", `["order"]`},
		{"price_tolerance", `"10%"`, `"2.5%"`},
		{"amount_tolerance", "50", "0"},
		{"checks.new-bank-account", `"off"`, ""},
		{"payment_checks", `"off"`, `"on"`},
		{"known_document.invoice", `"note"`, `"hold"`},
		{"types", `["DESADV","INVOIC"]`, `["DESADV"]`},
		{"identifiers", `[{"id":"A"},{"id":"AB"}]`, `[{"id":"AB"}]`},
		{"certificates", `[{"label":"old"}]`, ""},
		{"http.credentials", `"any"`, `"both"`},
		{"as2.signature", `"optional"`, `"required"`},
		{"as4.unsigned", `"accept"`, `"refuse"`},
		{"retention.legal_hold", "false", "true"},
		{"retention.payloads", `"90d"`, `"730d"`},
		{"retention.records", `"730d"`, ""},
		{"retention.at_most", `"90d"`, ""},
		{"retention.originals", `"730d"`, ""},
		{"retention.documents.invoice", `"730d"`, `"off"`},
	} {
		if !restricts(partners.FieldChange{Key: c.key, Before: c.lax, After: c.strict}) ||
			restricts(partners.FieldChange{Key: c.key, Before: c.strict, After: c.lax}) {
			t.Errorf("%s: only the change from %q to %q must restrict", c.key, c.lax, c.strict)
		}
	}
}

func TestALostChangeNamesItsSettingWithoutCredentials(t *testing.T) {
	reset := partners.FieldChange{Key: "control_reference", Before: `"unique"`, After: `"unique_per_day"`}
	for want, fields := range map[string][]partners.FieldChange{
		"acme control_reference: unique → unique_per_day": {reset},
		"acme retention.at_most: 90d, and more":           {reset, {Key: "retention.at_most", After: `"90d"`}},
		"acme route.headers.Key":                          {{Key: "route.headers.Key", After: `"secret"`}},
		"acme acknowledge_to":                             {{Key: "acknowledge_to", After: `"https://acme.example/?key=secret"`}},
		"configuration":                                   nil,
	} {
		detail, err := json.Marshal(map[string]any{"changes": partners.Changes{{ID: "acme", Fields: fields}}})
		if got := settingsSubject(accounts.Entry{Subject: "configuration", Detail: detail}); err != nil || got != want {
			t.Errorf("subject %q (%v), want %q", got, err, want)
		}
	}
}

func TestARemovedLimitIsRemovedAgain(t *testing.T) {
	r := partners.RetentionSpec{AtMost: 90, Records: 90}
	for _, key := range []string{"retention.at_most", "retention.records"} {
		if err := setRetention(&r, partners.FieldChange{Key: key, Before: `"90d"`}); err != nil {
			t.Fatal(err)
		}
	}
	if r.AtMost != 0 || r.Records != 0 {
		t.Errorf("at_most is %v and records %v, want both unset", r.AtMost, r.Records)
	}
}
