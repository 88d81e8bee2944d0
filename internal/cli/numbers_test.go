package cli

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

const (
	firstID  = "01980c3e-1b2c-7d3e-8f40-5162738495a6"
	secondID = "01980c3e-1b2c-7d3e-8f40-5162738495a7"
)

func TestANumberSelectsOneRecordOrNone(t *testing.T) {
	t.Parallel()
	// twoItems returns a page whose items have the IDs firstID and secondID, and the given fields.
	twoItems := func(idField, first, second string) string {
		return fmt.Sprintf(`{"items": [{%q: %q, %s}, {%[1]q: %[4]q, %[5]s}]}`, idField, firstID, first, secondID, second)
	}
	documents := func(first, second string) map[string]string {
		return map[string]string{"GET /documents": twoItems("document_id", first, second),
			"GET /documents/" + firstID + "/handover":  `{"actions": ["check"]}`,
			"GET /documents/" + secondID + "/handover": `{"actions": ["done"]}`}
	}
	drifts := func(first, second string) map[string]string {
		return map[string]string{"GET /documents": `{"items": []}`, "GET /drift": twoItems("alert_id", first, second)}
	}
	queue := func(first, second string) map[string]string {
		return map[string]string{"GET /queue": twoItems("item_id", first, second)}
	}
	const (
		live     = `"partner": "acme", "number": "N-1", "state": "live", "live": true`
		replaced = `"partner": "acme", "number": "N-1", "state": "live"`
		open     = `"partner": "acme", "state": "open", "documents": ["N-1"]`
		decided  = `"partner": "acme", "state": "resolved", "documents": ["N-1"]`
		changed  = `"partner": "acme", "state": "open", "document_numbers": ["N-1", "N-2"], "subject": {"number": "N-2"}`
		item     = `"partner": "acme", "number": "N-1"`
		other    = `"partner": "acme", "state": "open", "number": "N-10", "documents": ["N-10"]`
		decide   = " --decision replace --reason corrected"
	)
	ofBolt := func(fields string) string { return strings.Replace(fields, "acme", "bolt", 1) }
	for name, c := range map[string]struct {
		command string
		bodies  map[string]string
		want    string // the selected ID; if it is empty, the command must fail with code
		code    int
	}{
		"the live version":             {"documents show N-1", documents(replaced, live), secondID, 0},
		"its PDF":                      {"documents pdf N-1", documents(replaced, live), secondID, 0},
		"its attachment":               {"documents attachment N-1 2", documents(replaced, live), secondID, 0},
		"its chain":                    {"documents chain N-1", documents(replaced, live), secondID, 0},
		"not a longer number":          {"documents show N-1", documents(other, other), "", exitFailed},
		"not another partner's":        {"documents show N-1", documents(ofBolt(replaced), live), "", exitUsage},
		"not another supplier's":       {"documents show N-1", documents(replaced+`, "supplier": {"id": "7"}`, live), "", exitUsage},
		"not another class":            {"documents show N-1", documents(replaced+`, "class": "order"`, live), "", exitUsage},
		"no version for a report":      {"documents report N-1 paid", documents(replaced, live), "", exitUsage},
		"the version that can be done": {"erp decide N-1 --as done", documents(live, replaced), secondID, 0},
		"all arguments or none":        {"erp decide N-1 N-2 --as done", documents(live, replaced), "", exitFailed},

		"the undecided drift":          {"drift decide N-1" + decide, drifts(decided, open), secondID, 0},
		"not one of two drifts":        {"drift decide N-1" + decide, drifts(open, open), "", exitUsage},
		"not another partner's drift":  {"drift decide N-1" + decide, drifts(decided, ofBolt(open)), "", exitUsage},
		"the document that changed":    {"drift approve N-2", drifts(other, changed), secondID, 0},
		"not its unchanged neighbour":  {"drift approve N-1", drifts(other, changed), "", exitUsage},
		"which can be shown":           {"drift show N-1", drifts(other, changed), secondID, 0},
		"not several held documents":   {"drift withdraw N-1", drifts(other, strings.Replace(open, `"]`, `", "N-2"]`, 1)), "", exitUsage},
		"not a drift with more digits": {"drift decide N-1" + decide, drifts(other, other), "", exitFailed},

		"the dismissible item":      {"queue dismiss N-1", queue(item, item+`, "dismissible": true`), secondID, 0},
		"not one of two items":      {"queue assign N-1 --to dora", queue(item, item), "", exitUsage},
		"a number of twenty digits": {"queue retry 00340123450000000014", queue(item, `"number": "00340123450000000014"`), secondID, 0},
		"not in a truncated queue": {"queue retry N-1",
			map[string]string{"GET /queue": `{"truncated": true, "items": [{` + item + `}]}`}, "", exitUsage},

		"an ID before a number that imitates it": {"invoices release " + secondID + " --note ok", map[string]string{
			"GET /invoices":             `{"items": [{"invoice_id": "` + firstID + `", "document_id": "` + firstID + `"}]}`,
			"GET /invoices/" + secondID: `{"invoice_id": "` + secondID + `", "document_id": "` + secondID + `"}`,
		}, secondID, 0},
	} {
		t.Run(name, func(t *testing.T) {
			api := newStubbedAPI(t, c.bodies)
			r := edigw(t, "", api.env, strings.Fields(c.command)...)
			requests := api.takeRequests()
			if last := requests[len(requests)-1]; c.want != "" {
				if !strings.Contains(last, c.want) || strings.Contains(last, firstID) || strings.HasSuffix(last, "/handover") {
					t.Errorf("the last request is %q, want one for %s\n%s", last, c.want, r.stderr)
				}
				return
			}
			if r.code != c.code || slices.ContainsFunc(requests, func(r string) bool { return !strings.HasPrefix(r, "GET ") }) {
				t.Errorf("exit %d, want %d and no change: %q\n%s", r.code, c.code, requests, r.stderr)
			}
		})
	}
}

func TestAnAmbiguousNumberListsTheCandidates(t *testing.T) {
	t.Parallel()
	api := newStubbedAPI(t, map[string]string{"GET /documents": `{"items": [
		{"document_id": "` + firstID + `", "partner": "acme", "number": "7", "supplier": {"name": "Acme\u001b[2J"}},
		{"document_id": "` + secondID + `", "partner": "bolt", "number": "7"}]}`})
	r := api.run(exitUsage, "documents", "show", "7")
	requireLineWith(t, r.stderr, firstID, "acme")
	requireLineWith(t, r.stderr, secondID, "bolt")
	if !strings.Contains(r.stderr, "--partner") || strings.Contains(r.stderr, "\x1b") {
		t.Errorf("no remedy, or a control character: %q", r.stderr)
	}
	api.takeRequests()
	edigw(t, "", api.env, "documents", "show", "7", "--partner", "bolt")
	if requests := api.takeRequests(); !strings.Contains(requests[0], "partner=bolt") {
		t.Errorf("--partner does not narrow the search: %q", requests)
	}
	if api.run(exitUsage, "documents", "show", ""); len(api.takeRequests()) > 0 {
		t.Error("an empty number was looked up")
	}
}

func TestQueueAssignsAnEmailThroughItsSource(t *testing.T) {
	t.Parallel()
	api := newStubbedAPI(t, map[string]string{
		"GET /queue": `{"items": [{"item_id": "` + firstID + `", "console_path": "/connections/sources/inbox"}]}`,
		"POST /sources/inbox/rejected/" + firstID + "/assign": `{"record": {"resolved_at": "2026-12-01T00:00:00Z"}}`,
	})
	api.run(exitOK, "queue", "assign-email", firstID, "--partner", "acme")
	requests := api.takeRequests()
	if last := requests[len(requests)-1]; !strings.Contains(last, "/sources/inbox/rejected/"+firstID+"/assign") || !strings.Contains(last, "acme") {
		t.Errorf("got %q", requests)
	}
	newStubbedAPI(t, map[string]string{"GET /queue": `{"items": []}`}).run(exitFailed, "queue", "assign-email", firstID, "--partner", "acme")
}
