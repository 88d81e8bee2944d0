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

func TestTablesShowLineBreaksAsSpaces(t *testing.T) {
	t.Parallel()
	stub := newStubbedAPI(t, map[string]string{"GET /audit": `{"items": [{"action": "key.created", "subject": "one\r\ntwo\tthree\u001b"}]}`})
	requireLineWith(t, stub.run(exitOK, "access", "audit", "list").out, "key.created", "one two three\uFFFD")
}
