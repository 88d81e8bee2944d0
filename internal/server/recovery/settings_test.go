package recovery

import (
	"testing"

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
