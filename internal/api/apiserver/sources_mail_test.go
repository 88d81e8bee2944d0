package apiserver

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/testkit/mailtest"
	"github.com/edigw/edigw/internal/testkit/webtest"
	"github.com/edigw/edigw/internal/transport/source"
)

func TestMailIsAssignedOnceAndAudited(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	operator := r.Tokens[accounts.Operator]
	path := "/sources/mail/rejected/" + r.KeepMail(webtest.Invoice{Reference: "1", Number: "RE-1", Total: "119.00"}.Text())
	assign := func(partner string, status int) (result api.AssignedMail) {
		t.Helper()
		a := r.Ask(operator, "POST", path+"/assign", `{"partner":"`+partner+`"}`, "Content-Type", "application/json")
		if a.Status == http.StatusAccepted {
			a = r.Ask(r.Tokens[accounts.Approver], "POST", path+"/approve", `{"partner":"`+partner+`"}`, "Content-Type", "application/json")
		}
		if err := json.Unmarshal([]byte(a.Body), &result); err != nil || a.Status != status {
			t.Fatalf("assign to %s: %d %s", partner, a.Status, a.Body)
		}
		return result
	}
	var failures api.FailureList
	if r.Get(accounts.Viewer, "/failures", &failures); failures.Counts["mail"] != 1 {
		t.Errorf("failures: %v", failures.Counts)
	}
	assign("nobody", http.StatusUnprocessableEntity)
	// The interchange is not from this partner, so nothing takes effect and another partner can be chosen.
	if got := assign("bolt", http.StatusOK); got.Posted != 0 || got.Record.Resolved != nil || got.Record.Partner != "" {
		t.Errorf("wrong partner: %+v", got)
	}
	// After an unknown result, it cannot.
	receive := r.Services.ReceiveMail
	r.Services.ReceiveMail = func(ctx context.Context, spec *source.Spec, content []byte, partner string, arrived time.Time) (source.MailResult, error) {
		_, err := receive(ctx, spec, content, partner, arrived)
		return source.MailResult{}, errors.Join(err, errors.New("connection lost"))
	}
	assign("acme", http.StatusInternalServerError)
	r.Services.ReceiveMail = receive
	assign("bolt", http.StatusConflict)
	if got := assign("acme", http.StatusOK); got.Posted != 0 || got.Record.Resolution != source.Assigned {
		t.Errorf("repeated assignment: %+v", got)
	}
	assign("acme", http.StatusConflict)
	if a := r.Ask(operator, "POST", path+"/dismiss", `{"reason":"spam"}`, "Content-Type", "application/json"); a.Status != http.StatusConflict {
		t.Errorf("dismiss: %d %s", a.Status, a.Body)
	}

	var documents int
	var audited string
	err := r.Pool.QueryRow(t.Context(), `
		select (select count(*) from document), string_agg(partner_id, ' ' order by entry_id)
		from audit_entry where action = 'source.mail_assigned'`).Scan(&documents, &audited)
	if err != nil || documents != 1 || audited != "bolt acme acme" {
		t.Errorf("%d documents, audit entries for %q, %v", documents, audited, err)
	}
	for state, want := range map[string]int{"unresolved": 0, "resolved": 1} {
		var page api.Page[source.Rejected]
		if r.Get(accounts.Viewer, "/sources/mail/rejected?state="+state, &page); len(page.Items) != want {
			t.Errorf("%d %s records, want %d", len(page.Items), state, want)
		}
	}
}

func TestSubjectNeedsTheRightToViewPayloads(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.KeepMail("text")
	for right, want := range map[accounts.Right]string{accounts.Granted: webtest.MailSubject, accounts.Withheld: ""} {
		if _, err := r.Services.Accounts.SetPayloads(t.Context(), accounts.Identity{Person: "test"}, "p. viewer", right); err != nil {
			t.Fatal(err)
		}
		var page api.Page[source.Rejected]
		if r.Get(accounts.Viewer, "/sources/mail/rejected", &page); page.Items[0].Mail.Subject != want {
			t.Errorf("%s: subject %q", right, page.Items[0].Mail.Subject)
		}
	}
}

func TestPreviewComparesMailWithThePartner(t *testing.T) {
	r := newRig(t)
	preview := func(body, partner string) (string, api.MailPreview) {
		t.Helper()
		var p api.MailPreview
		r.Get(accounts.Operator, "/sources/mail/rejected/"+r.KeepMail(body)+"/preview"+partner, &p)
		if len(p.Documents) != 1 {
			t.Fatalf("%+v", p)
		}
		d := p.Documents[0]
		return strings.Join([]string{d.Supplier, d.Amount.String(), d.Currency, d.Accounts[0], d.SupplierFit, d.AccountFit}, "|"), p
	}
	const acme, known, changed = "?partner=acme", "|119.00|EUR|" + mailtest.IBAN, "|119.00|EUR|" + mailtest.OtherIBAN
	stranger := strings.NewReplacer("SU+9520001000010", "SU+9520001000027", "Müster Kaffee", "Falsch", "DE999999999", "DE111111111")
	check := func(body, partner, want string) api.MailPreview {
		t.Helper()
		got, p := preview(body, partner)
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("(-want +got):\n%s", diff)
		}
		return p
	}
	check(mailtest.INVOIC(1, "A1", mailtest.IBAN), acme, "Müster Kaffee GmbH"+known+"|known|new")
	check(stranger.Replace(mailtest.INVOIC(2, "A2", mailtest.IBAN)), acme, "Falsch GmbH"+known+"|other|new")
	r.Receive("acme", "", mailtest.INVOIC(3, "A3", mailtest.IBAN))
	r.Receive("acme", "", mailtest.INVOIC(9, "BLOCKED", mailtest.OtherIBAN)) // this does not make its account known
	r.Assess()
	if p := check(mailtest.INVOIC(4, "A4", mailtest.IBAN), acme, "Müster Kaffee GmbH"+known+"|known|known"); p.Posts != 1 || !p.NeedsApproval {
		t.Errorf("new invoice: %+v", p)
	}
	if p := check(mailtest.INVOIC(3, "A3", mailtest.IBAN), acme, "Müster Kaffee GmbH"+known+"|known|known"); p.Posts != 0 {
		t.Errorf("duplicate: %+v", p)
	}
	check(mailtest.INVOIC(5, "A5", mailtest.OtherIBAN), acme, "Müster Kaffee GmbH"+changed+"|known|new")
	check(stranger.Replace(mailtest.INVOIC(6, "A6", mailtest.IBAN)), acme, "Falsch GmbH"+known+"|other|new")
	check(mailtest.INVOIC(7, "A7", mailtest.IBAN), "", "Müster Kaffee GmbH"+known+"||")
	if p := check(mailtest.INVOIC(8, "A8", mailtest.IBAN), "?partner=bolt", "Müster Kaffee GmbH"+known+"|other|known"); len(p.Errors) == 0 {
		t.Errorf("another partner's interchange: %+v", p)
	}
	if got := r.One(`select (select count(*) from document) || ' ' || count(*) from audit_entry where action = 'payload.read'`); got != "2 8" {
		t.Errorf("documents and audited previews: %s", got)
	}
}

func TestAssigningAnInvoiceNeedsASecondPerson(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	path := "/sources/mail/rejected/" + r.KeepMail(mailtest.INVOIC(1, "A1", mailtest.IBAN))
	admin := accounts.Identity{Person: "p. admin", Role: accounts.Admin}
	if _, err := r.Services.Accounts.AddUser(t.Context(), admin, "puppet", accounts.Approver); err != nil {
		t.Fatal(err)
	}
	puppet, _, err := r.Services.Accounts.CreateToken(t.Context(), admin, accounts.NewToken{Person: "puppet", Role: accounts.Approver, Label: "a"})
	if err != nil {
		t.Fatal(err)
	}
	for i, c := range []struct {
		token, action, partner string
		status                 int
		documents              string
	}{
		{r.Tokens[accounts.Approver], "approve", "acme", http.StatusConflict, "0"},
		{r.Tokens[accounts.Admin], "assign", "acme", http.StatusAccepted, "0"},
		{r.Tokens[accounts.Admin], "assign", "acme", http.StatusAccepted, "0"},
		{r.Tokens[accounts.Admin], "approve", "acme", http.StatusForbidden, "0"},
		{puppet, "approve", "acme", http.StatusForbidden, "0"},
		{r.Tokens[accounts.Operator], "approve", "acme", http.StatusForbidden, "0"},
		{r.Tokens[accounts.Approver], "approve", "bolt", http.StatusConflict, "0"},
		{r.Tokens[accounts.Approver], "approve", "acme", http.StatusOK, "1"},
		{r.Tokens[accounts.Approver], "approve", "acme", http.StatusConflict, "1"},
	} {
		a := r.Ask(c.token, "POST", path+"/"+c.action, `{"partner":"`+c.partner+`"}`, "Content-Type", "application/json")
		if documents := r.One(`select count(*)::text from document`); a.Status != c.status || documents != c.documents {
			t.Fatalf("step %d: %s documents after %d %s", i+1, documents, a.Status, a.Body)
		}
	}

	r.Gateway.Partner("acme").Policy.FourEyes = "off"
	path = "/sources/mail/rejected/" + r.KeepMail(mailtest.INVOIC(2, "A2", mailtest.IBAN))
	a := r.Ask(r.Tokens[accounts.Operator], "POST", path+"/assign", `{"partner":"acme"}`, "Content-Type", "application/json")
	if a.Status != http.StatusOK || r.One(`select count(*)::text from document`) != "2" {
		t.Errorf("without dual approval: %d %s", a.Status, a.Body)
	}
}

func TestAssigningToAProviderKeepsTheDualApprovalOfItsClient(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	provider := r.Gateway.Partner("bolt")
	provider.SpeaksFor, provider.Policy.FourEyes = []string{"acme"}, "off"
	path := "/sources/mail/rejected/" + r.KeepMail(mailtest.INVOIC(1, "A1", mailtest.IBAN)) + "/assign"
	for _, c := range []struct {
		fourEyes, posted string
		status           int
	}{{r.Gateway.Partner("acme").Policy.FourEyes, "0", http.StatusAccepted}, {"off", "1", http.StatusOK}} {
		r.Gateway.Partner("acme").Policy.FourEyes = c.fourEyes
		a := r.Ask(r.Tokens[accounts.Operator], "POST", path, `{"partner":"bolt"}`, "Content-Type", "application/json")
		if posted := r.One(`select count(*)::text from document where partner_id = 'acme'`); a.Status != c.status || posted != c.posted {
			t.Errorf("four_eyes %q: %s documents after %d %s", c.fourEyes, posted, a.Status, a.Body)
		}
	}
}
