//go:build integration

package server

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/edigw/edigw/as4"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/partners"
)

// page returns a row as its own page has it.
func (r *renewal) page(row api.QueueItem) *api.QueueItem {
	var q api.Queue
	r.check(json.Unmarshal(r.call("GET", "/queue?problem="+row.ID, "", ""), &q))
	return q.Row
}

func TestARowListsItsRequestsByAddressAndSigner(t *testing.T) {
	onBothTransports(t, func(t *testing.T, r *renewal) {
		r.signWith("new")
		r.pushInvoices("a", 1, 10, false)
		r.signWith("other")
		r.pushInvoices("b", 11, 13, false)
		row := r.page(r.row(13))
		senders := row.Problem.Senders
		if len(senders) != 2 || len(row.Diagnoses) != 2 || !row.Problem.NeedsCertificate {
			t.Fatalf("got %+v with %+v", row, row.Problem)
		}
		for i, want := range []struct {
			key, firstID string
			count        int
		}{{"new", "a1@acme", 10}, {"other", "b11@acme", 3}} {
			s, fingerprint := senders[i], partners.Fingerprint(r.keys[want.key].Certificates[0].Leaf())
			if s.Remote != "127.0.0.1" || !strings.Contains(s.Signer, fingerprint) || s.Count != want.count || len(s.Requests) != want.count ||
				!strings.Contains(s.Requests[0].TransportID, want.firstID) || !s.Requests[0].Stored {
				t.Errorf("sender %d is %+v", i, s)
			}
		}
	})
}

func TestTheChecklistAndHealthAgreeWithTheQueueAfterARestart(t *testing.T) {
	s := newSite(t, 1)
	s.call("PUT", "/partners", "application/yaml",
		`{kind: Partner, id: bolt, organisation: north, identifiers: [{qualifier: ZZ, id: BOLT}], stage: testing}`)
	for n := range 5 {
		request, err := http.NewRequestWithContext(t.Context(), "POST", s.servers[0].Access.Ingress+"/in/bolt", strings.NewReader(numberedInvoice(n)))
		s.check(err)
		request.Header.Set("Authorization", "Bearer wrong")
		_, err = sendRaw(request, 0)
		s.check(err)
	}
	s.start(s.url)
	want := func(state string, failing bool, count int64) {
		t.Helper()
		var list api.Checklist
		var p api.PartnerDetail
		s.check(json.Unmarshal(s.call("GET", "/partners/bolt/checklist", "", ""), &list))
		s.check(json.Unmarshal(s.call("GET", "/partners/bolt?with=health", "", ""), &p))
		for _, away := range p.Health.TurnedAway {
			count -= away.Count
		}
		if list.Items[0].State != state || p.Health.Failing != failing || count != 0 {
			t.Errorf("the checklist has %+v, and the health is %+v", list.Items[0], p.Health)
		}
	}
	want(api.CheckFailed, true, 5)
	var q api.Queue
	s.check(json.Unmarshal(s.call("GET", "/queue?partner=bolt&kind=failure", "", ""), &q))
	s.post("/queue/dismiss", fmt.Sprintf(`{"item_ids": [%q]}`, q.Items[0].ID))
	want(api.CheckWaiting, false, 0)
}

func TestARefusedAS4PingOpensNoRow(t *testing.T) {
	m := newMonth(t, "as4")
	sendUnsigned := func(service, action string) {
		for _, to := range []string{"NORTH", "SOUTH"} { // it fails verification, or is misaddressed
			envelope := fmt.Sprintf(`<s:Envelope xmlns:s="http://www.w3.org/2003/05/soap-envelope"><s:Header>
<Messaging xmlns="http://docs.oasis-open.org/ebxml-msg/ebms/v3.0/ns/core/200704/" s:mustUnderstand="true"><UserMessage>
<MessageInfo><Timestamp>2026-11-29T10:15:00Z</Timestamp><MessageId>%d@acme</MessageId></MessageInfo>
<PartyInfo><From><PartyId>ACME</PartyId><Role>%s</Role></From><To><PartyId>%s</PartyId><Role>%s</Role></To></PartyInfo>
<CollaborationInfo><Service>%s</Service><Action>%s</Action><ConversationId>1</ConversationId></CollaborationInfo>
</UserMessage></Messaging></s:Header><s:Body/></s:Envelope>`, len(service), as4.InitiatorRole, to, as4.ResponderRole, service, action)
			m.try(attempt{path: "/as4", body: envelope, header: []string{"Content-Type", "application/soap+xml"}}, http.StatusOK)
		}
	}
	sendUnsigned(as4.TestService, as4.TestAction)
	if rows := m.pass("2 minutes"); len(rows) > 0 {
		t.Fatalf("a ping has left a row: %s", rows[0].Summary)
	}
	sendUnsigned("urn:example:edi", "Submit")
	if rows := m.pass("2 minutes"); len(rows) != 2 {
		t.Errorf("two other messages have left the rows %+v", rows)
	}
}
