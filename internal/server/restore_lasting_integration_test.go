//go:build integration

package server

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/transport/submit"
)

// waitAfterRestore lets 40 days pass.
func (s *site) waitAfterRestore() {
	var issued struct{ Token string } // a temporary token would have expired by the database's clock
	s.check(json.Unmarshal(s.call("POST", "/partners/acme/tokens", "application/json", `{"label": "lasting"}`), &issued))
	s.token = issued.Token
	s.upgradedAgo("1 day")
	s.startLater(s.url, 40)
}

func TestRestoreBlocksNewInvoicesUntilAPersonGivesUpTheLoss(t *testing.T) {
	t.Parallel()
	const closePartner = "/recovery/partners/acme/close"
	for name, c := range map[string]struct {
		lose     func(*site)
		decision string
		earlier  string // the later status of the invoice that was blocked
	}{
		"a message": {func(s *site) {
			s.send(invoiceA)
			s.expect("A released")
		}, closePartner, "released"},
		"an order change": {func(s *site) {
			change := strings.NewReplacer(acmeGLN+":14+9520002000019:14", "9520002000019:14+"+acmeGLN+":14",
				"ORDERS", "ORDCHG", "BGM+220", "BGM+230").Replace(trade{reference: 8, number: "PO-1-1", pieces: 9, header: "RFF+ON:PO-1'"}.text())
			_, err := s.servers[0].submissions.Submit(s.t.Context(),
				submit.Request{Partner: "acme", Key: "change", Body: strings.NewReader(change), Size: -1, Origin: "api"})
			s.check(err)
		}, closePartner, "blocked evidence-lost"},
		"an import": {func(s *site) {
			s.post("/imports", `{"name": "numbers.csv", "file_sha256": "`+strings.Repeat("ab", 32)+`"}`)
			s.post("/imports/"+s.one(`select import_id from key_import`)+"/rows", `{"first_row": 1, "last": true, "rows": [
				{"partner": "acme", "kind": "document", "class": "invoice", "type": "380", "number": "A", "date": "2026-12-21"}]}`)
		}, "/recovery/imports/close", "blocked evidence-lost"},
	} {
		t.Run(name, func(t *testing.T) {
			s := newSite(t, 1)
			s.sendOrder("acme", acmeGLN+":14")
			backup := s.backup()
			c.lose(s)
			s.restore(backup)
			s.waitAfterRestore()
			s.send(trade{reference: 6, number: "D", pieces: 3, header: "RFF+ON:PO-1'"})
			s.expect("D blocked evidence-lost")

			s.post(c.decision, "")
			s.await(`select count(*) from recovery_decision where outcome = 'waiting'`, "0")
			s.send(trade{reference: 7, number: "E", pieces: 4, header: "RFF+ON:PO-1'"})
			s.expect("D "+c.earlier, "E released")
		})
	}
}

func TestRestoreReportsOriginalsAndAnUnloggedPeriodUntilAPersonDecides(t *testing.T) {
	s := newSite(t, 1)
	fromBolt := s.addBolt("")
	backup := s.backup()
	s.send(invoiceA)
	fromBolt(trade{reference: 1, number: "L", pieces: 11})
	s.archivePromptly()
	s.awaitArchived()
	s.loseDataDir(0)
	s.restore(backup)
	s.waitAfterRestore()

	s.expectUnreplayed("acme unconfirmed", "bolt unconfirmed")
	if r := s.report(); r.RestoredAt == nil || r.Uncovered == "" {
		t.Errorf("the report has the restore %v and the uncovered period %q", r.RestoredAt, r.Uncovered)
	}
	s.post("/recovery/replay?partner=acme", "")
	s.post("/recovery/partners/bolt/close", "")
	s.post("/queue/dismiss", `{"item_ids": ["`+s.restoreItems(0)[0].ID+`"]}`)
	s.expectUnreplayed()
	s.await(documentNumbers, "A")
	if r := s.report(); r.RestoredAt != nil || r.Uncovered != "" {
		t.Errorf("after the decisions, the report has the restore %v and the uncovered period %q", r.RestoredAt, r.Uncovered)
	}
}
