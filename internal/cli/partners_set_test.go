package cli

import (
	"strings"
	"testing"
)

func TestPartnersSetAcceptsListsWithoutBrackets(t *testing.T) {
	t.Parallel()
	stub := newStubbedAPI(t, map[string]string{"GET /partners/acme": `{"revision": 1}`, "PATCH /partners/acme": `{}`})
	for setting, want := range map[string]string{
		"types=810,855":         `{"types":["810","855"]}`,
		"types=[810, 855]":      `{"types":["810","855"]}`,
		"types=INVOIC":          `{"types":["INVOIC"]}`,
		"types=":                `{"types":null}`,
		"identifiers=14:1,2":    `{"identifiers":["14:1","2"]}`,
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
}
