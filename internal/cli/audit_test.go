package cli

import "testing"

func TestAuditListShowsIndentedDetailsOnOneLine(t *testing.T) {
	t.Parallel()
	stub := newStubbedAPI(t, map[string]string{"GET /audit": `{"items": [{"action": "token.created", "detail": {
		"label": "ci",
		"role": "viewer"
	}}]}`})
	requireLineWith(t, stub.run(exitOK, "access", "audit", "list").out, "token.created", `{"label":"ci","role":"viewer"}`)
}
