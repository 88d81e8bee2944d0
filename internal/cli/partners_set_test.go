package cli

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/testkit"
	"github.com/edigw/edigw/internal/testkit/wait"
)

func TestPartnersSetAcceptsListsWithoutBrackets(t *testing.T) {
	t.Parallel()
	stub := newStubbedAPI(t, map[string]string{"GET /partners/acme": `{"revision": 1}`, "PATCH /partners/acme": `{}`})
	for setting, want := range map[string]string{
		"types=810,855":         `{"types":["810","855"]}`,
		"types=[810, 855]":      `{"types":["810","855"]}`,
		"types=INVOIC":          `{"types":["INVOIC"]}`,
		"types=":                `{"types":null}`,
		"identifiers=14:1,2":    `{"identifiers":[{"qualifier":"14","id":"1"},{"qualifier":"","id":"2"}]}`,
		"as2.names=A,B":         `{"as2":{"names":["A","B"]}}`,
		"name=Smith, Jones":     `{"name":"Smith, Jones"}`,
		"name=Smith [UK]":       `{"name":"Smith [UK]"}`,
		"processing.810=inline": `{"processing":{"810":"inline"}}`,
	} {
		stub.run(exitOK, "partners", "set", "acme", setting)
		if got := strings.TrimPrefix(stub.takeRequests()[1], "PATCH /partners/acme "); got != want {
			t.Errorf("%s: sent %s, want %s", setting, got, want)
		}
	}
	stub.run(exitUsage, "partners", "set", "acme", "types=[810")
	stub.run(exitUsage, "partners", "set", "acme", "types=810]")
	stub.run(exitUsage, "partners", "set", "acme", "identifiers=[{qualifier: ZZ, id: ACME}]")
}

func TestPartnersSetChangesIdentifiers(t *testing.T) {
	t.Parallel()
	g := serveGateway(t)
	g.must(nil, "partners", "apply", "-f", "testdata/partners.yaml")
	g.must(nil, "partners", "set", "acme", "identifiers=14:9520001000096,ZZ:ACME")
	g.must(nil, "partners", "set", "--organisation", "north", "identifiers=14:9520002000088")
	invoice := strings.NewReplacer("9520001000010:14", "ACME:ZZ", "9520002000019:14", "9520002000088:14").
		Replace(read(t, "testdata/invoice.edi"))
	wait.Until(t, "the new addresses are accepted", func() bool {
		return g.do("ingest", g.write("new.edi", invoice), "--partner", "acme").code == exitOK
	})
	if r := g.do("ingest", "testdata/invoice.edi", "--partner", "acme"); r.code == exitOK {
		t.Errorf("the former addresses are still accepted: %s", r.out)
	}
}

func TestSwitchingPaymentChecksShowsTheEffectsFirst(t *testing.T) {
	t.Parallel()
	const changes = `{"changes": [{"kind": "Organisation", "id": "north", "payment_checks": {"to": "off", "effects": ["Some effect."]}}]}`
	stub := newStubbedAPI(t, map[string]string{"POST /configuration/diff": changes, "PUT /partners": changes,
		"GET /organisations": `{"items": [{"id": "north", "managed_by": "console", "configuration": {"id": "north", "name": "North",
			"identifiers": [{"qualifier": "14", "id": "9520002000019"}], "four_eyes": "off"}}]}`})
	command := []string{"partners", "set", "--organisation", "north", "payment_checks=off"}
	stub.run(exitUsage, command...)
	file := filepath.Join(t.TempDir(), "north.yaml")
	testkit.WriteFile(t, file, []byte("{kind: Organisation, id: north, payment_checks: off}"))
	stub.run(exitUsage, "partners", "apply", "-f", file)
	if sent := strings.Join(stub.takeRequests(), "\n"); strings.Contains(sent, "PUT") {
		t.Errorf("the preview changed the setting: %s", sent)
	}
	stub.run(exitOK, append(command, "--yes")...)
	requests := stub.takeRequests()
	for _, want := range []string{"PUT /partners", "managed_by=console", "payment_checks:", "four_eyes:", "9520002000019"} {
		if last := requests[len(requests)-1]; !strings.Contains(last, want) {
			t.Errorf("%q is missing from %s", want, last)
		}
	}
}

func TestSheetAsksAnAS4PartnerForWhatSendingNeeds(t *testing.T) {
	t.Parallel()
	g := serveGateway(t)
	g.must(nil, "partners", "apply", "-f", "testdata/partners.yaml")
	g.must(nil, "partners", "set", "acme", "as4.profile=edelivery-1.15", "as4.from.id=acme", "as4.to.id=north")
	check := func(wanted ...string) {
		t.Helper()
		sheet := g.must(nil, "partners", "sheet", "acme").out
		for _, want := range wanted {
			if !strings.Contains(sheet, want) {
				t.Errorf("%q is missing from\n%s", want, sheet)
			}
		}
	}
	check("Eliminate duplicates", "24 hours", "signed receipt in the HTTP response", "Accept our connection test")
	g.must(nil, "partners", "set", "acme", "as4.url=https://as4.acme.example/as4", "route.as4.service=s", "route.as4.action=a",
		"route.as4.agreement=urn:acme:inbound", "send.by=none", "send.repeat_within=3d")
	check("72 hours", "| eb:AgreementRef | `urn:acme:inbound` |")

	g.must(nil, "partners", "add", "bolt", "--organisation", "north", "--identifier", "14:9520001000027")
	g.must(nil, "partners", "set", "acme", "speaks_for=bolt")
	g.must(nil, "partners", "set", "bolt", "route.via=acme", "send.by=via", "send.repeat_within=5d")
	check("120 hours")
}
