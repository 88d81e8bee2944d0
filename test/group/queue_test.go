package group_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/edigw/edigw/accounts"
	"github.com/edigw/edigw/internal/api"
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
