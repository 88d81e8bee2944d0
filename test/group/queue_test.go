package group_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/store/accounts"
)

// rejections returns the queue's rows of rejected interchanges, as a viewer sees them.
func (r rig) rejections() (rows []api.QueueItem) {
	r.T.Helper()
	var queue api.Queue
	r.Get(accounts.Viewer, "/queue?causes=grouped", &queue)
	for _, item := range queue.Items {
		if item.Cause == "rejection" {
			rows = append(rows, item)
		}
	}
	return rows
}

// expectRow expects one row, which names Beta and leads to a page.
func (r rig) expectRow(page string) api.QueueItem {
	r.T.Helper()
	rows := r.rejections()
	if len(rows) != 1 || len(rows[0].Diagnoses) != 1 {
		r.T.Fatalf("rows: %+v", rows)
	}
	if d := rows[0].Diagnoses[0]; !strings.Contains(rows[0].Summary, "Beta Ltd") || d.Organisation != "beta" || d.Page != page {
		r.T.Errorf("row %q with %+v, want Beta and the page %q", rows[0].Summary, d, page)
	}
	return rows[0]
}

func (r rig) resolve(row api.QueueItem) {
	r.T.Helper()
	id := row.ProblemID
	if a := r.Ask(r.Tokens[accounts.Admin], http.MethodPost, "/queue/resolve", `{"problem_id": "`+id+`"}`,
		"Content-Type", "application/json"); a.Status != http.StatusOK {
		r.T.Fatalf("resolve: %d %s", a.Status, a.Body)
	}
}

func TestTheRowNamesTheOwnerAndLeadsTheDocumentThere(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"UNB", "SBDH with the VAT ID", "electronic address"} {
		t.Run(name, func(t *testing.T) {
			r := newRig(t)
			for _, id := range []string{"a", "b"} {
				r.Receive("mill-alpha", id, toBeta[name])
			}
			r.resolve(r.expectRow("/partners/_new?like=mill-alpha&organisation=beta"))
			r.expectDocuments()

			r.apply(supplierOf("beta", ""))
			r.expectRow("/partners/mill-alpha/settings")
			r.apply(supplierOf("alpha", "speaks_for: [mill-beta]"))
			r.resolve(r.expectRow(""))
			r.expectDocuments("mill-beta 1")
			if rows := r.rejections(); rows != nil {
				t.Errorf("rows remain: %+v", rows)
			}
		})
	}
}

func TestAStoredRejectionIsNotPostedOnceAnotherOrganisationHasItsAddress(t *testing.T) {
	t.Parallel()
	for name, text := range map[string]string{"UNB": invoic(unknown, "1"), "XML": ubl(endpoint(unknown), "1")} {
		t.Run(name, func(t *testing.T) {
			r := newRig(t)
			r.apply(supplierOf("alpha", "checks: {recipient-unknown: refuse}"))
			r.Receive("mill-alpha", "", text)
			r.apply(organisation("beta", beta, unknown), organisation("alpha"), supplierOf("alpha", ""))
			r.resolve(r.expectRow("/partners/_new?like=mill-alpha&organisation=beta"))
			r.expectDocuments()
		})
	}
}

func TestAHubWithoutAnAddressDeliversXMLForASecondOrganisation(t *testing.T) {
	r := newRig(t)
	const mailbox = "{kind: Partner, name: Mailbox, "
	r.apply(mailbox + "id: mail-alpha, organisation: alpha}")
	r.Receive("mail-alpha", "", ubl(endpoint(beta), "1"))
	r.expectRow("/partners/_new?like=mail-alpha&organisation=beta")
	r.apply(mailbox+"id: mail-beta, organisation: beta}", mailbox+"id: mail-alpha, organisation: alpha, speaks_for: [mail-beta]}")
	r.resolve(r.expectRow(""))
	r.Receive("mail-alpha", "", ubl(endpoint(alpha), "1"))
	r.expectDocuments("mail-alpha 1", "mail-beta 1")
}

func TestTheRowEndsWhenTheOwnersConnectionDeliversTheDocument(t *testing.T) {
	t.Parallel()
	const x12 = "ISA*00*          *00*          *14*" + mill + "  *14*" + beta + "  *261128*0914*U*00401*000000001*0*P*>~" +
		"GS*IN*MILL*BETA*20261128*0914*1*X*004010~ST*810*0001~BIG*20261127*1~IT1*1*12*EA*3**VP*OATS~TDS*3600~SE*5*0001~GE*1*1~IEA*1*000000001~"
	for name, text := range map[string]string{"EDIFACT": toBeta["UNB"], "X12": x12, "XML": toBeta["electronic address"]} {
		t.Run(name, func(t *testing.T) {
			r := newRig(t)
			r.apply(supplierOf("beta", ""))
			expectRisk := func(want string) {
				t.Helper()
				if row := r.expectRow("/partners/mill-alpha/settings"); row.Risk != want {
					t.Errorf("risk %s, want %s", row.Risk, want)
				}
			}
			r.Receive("mill-alpha", "", text)
			expectRisk("high") // the connection has delivered nothing since
			r.Receive("mill-alpha", "", invoic(alpha, "2"))
			expectRisk("medium")

			r.Receive("mill-beta", "", text)
			r.expectDocuments("mill-alpha 2", "mill-beta 1")
			if rows := r.rejections(); rows != nil {
				t.Errorf("rows remain: %+v", rows)
			}
		})
	}
}

func TestOnlyTheOwnersDocumentShowsThatARegeneratedInterchangeWasResent(t *testing.T) {
	r := newRig(t)
	r.apply(supplierOf("beta", ""))
	r.Receive("mill-alpha", "", toBeta["UNB"])
	r.Receive("mill-beta", "", strings.Replace(toBeta["UNB"], "UNH", "\nUNH", 1))
	r.expectDocuments("mill-beta 1")
	if _, err := r.Gateway.IndexNumbers(t.Context(), 10); err != nil {
		t.Fatal(err)
	}
	if row := r.expectRow("/partners/mill-alpha/settings"); row.Risk != "medium" { // the number may be that of another type
		t.Errorf("risk %s, want medium", row.Risk)
	}
}

func TestTheRowOfASharedVATIdentifierNamesNoOwner(t *testing.T) {
	r := newRig(t)
	member := func(glns ...string) string {
		return strings.Replace(organisation("beta", glns...), vatNumbers["beta"], vatNumbers["alpha"], 1)
	}
	r.apply(member(beta), supplierOf("beta", ""), supplierOf("alpha", "speaks_for: [mill-beta]"))
	r.Receive("mill-alpha", "", ubl(endpoint(unknown)+vatID("alpha"), "1"))
	rows := r.rejections()
	if len(rows) != 1 {
		t.Fatalf("rows: %+v", rows)
	}
	if d := rows[0].Diagnoses[0]; d.Organisation != "" || !strings.Contains(d.Summary, "alpha, beta") {
		t.Errorf("diagnosis: %+v", d)
	}
	letter := gateway.Letter{Partner: "mill-alpha", MessageID: r.One(`select 'sha256:' || encode(payload_sha256, 'hex') from delivery`)}
	replayed, err := r.Gateway.Replay(t.Context(), letter, gateway.Person{}, true)
	if err != nil || !strings.Contains(replayed.Diagnosis.Detail, "from sender "+mill+":14 to recipient DE"+vatNumbers["alpha"]) {
		t.Errorf("re-evaluation: %+v, %v", replayed, err)
	}

	r.apply(member(beta, unknown)) // the remedy
	r.resolve(r.rejections()[0])
	r.expectDocuments("mill-beta 1")
}
