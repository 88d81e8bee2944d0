package web

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/outbound"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/internal/testkit/webtest"
)

// indexForSearch runs the projection as it would at the given time.
func (r *rig) indexForSearch(now time.Time, batch int) {
	r.T.Helper()
	store := documents.Store{Pool: r.Pool}
	add := func(refs documents.Refs) error { return store.AddToSearch(r.T.Context(), refs) }
	for more := true; more; {
		var err error
		if more, err = store.AdvanceSearch(r.T.Context(), now, batch, add); err != nil {
			r.T.Fatal(err)
		}
	}
}

// addDocuments stores n documents of the given age. number and amount are SQL in terms of n.
func (r *rig) addDocuments(n int, age time.Duration, number, amount string) {
	r.MustExec(fmt.Sprintf(`
		insert into document (partner_id, document_id, class, type_code, number, state, payable, message_id, message_sha256)
		select 'acme', encode(int8send((%d::int8 << 16) | 28672) || int8send(n), 'hex')::uuid, 'invoice', '380', %s, 'live', %s, 'key', sha256('')
		from generate_series(1, %d::int8) as n`, time.Now().Add(-age).UnixMilli(), number, amount, n))
}

func (r *rig) documentsFound(text string) string {
	return listed(r, link("/documents", "q", text), func(d api.DocumentItem) string { return d.Number })
}

func TestActionsOnSentMessagesDoNotExtendToSimilarNumbers(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.MustApply(webtest.Buyer)
	r.Submit("1", webtest.BareInvoice("BE-55449", "10.00"))
	r.Submit("2", webtest.BareInvoice("BE-554490", "20.00"))
	if page := r.pageAs(accounts.Operator, "/sent?status=queued&q=BE-55449"); strings.Contains(page, `id="all-`) {
		t.Error("the result of a search offers an action on all messages")
	}
	if a := r.Ask(r.Tokens[accounts.Operator], http.MethodPost, "/outbound/actions/cancel?status=queued&q=BE-55449", `{"note": "x"}`,
		"Content-Type", "application/json"); a.Status != http.StatusOK {
		t.Fatal(a.Status, a.Body)
	}
	got := listed(r, "/outbound/messages?q=55449", func(m outbound.Message) string { return m.Number + " " + string(m.Status) })
	if got != "BE-554490 queued, BE-55449 cancelled" {
		t.Error(got)
	}
}

func TestSearchIndexCatchesLateCommitsAndFollowsThePurge(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	indexed := func() string {
		return r.One(`select coalesce(string_agg(searched, '|' order by searched), '') from document_search`)
	}
	r.addDocuments(1, 2*time.Hour, `'re-1'`, `-10.50`)
	r.addDocuments(1, time.Second, `'RE-3'`, `null`)
	r.indexForSearch(time.Now(), 10)
	r.addDocuments(1, 3*time.Hour, `'LATE-2'`, `100`)
	if got, found := indexed(), r.documentsFound("ate2"); got != "RE1 10.5 " || found != "LATE-2" {
		t.Errorf("indexed %q, and found %q", got, found)
	}
	r.MustExec(`update document set purge_on = current_date - 1`) // but a legal hold may keep them
	if r.indexForSearch(time.Now().Add(25*time.Hour), 10); indexed() != "LATE2 100 |RE1 10.5 |RE3 " {
		t.Errorf("a day later: %q", indexed())
	}
	refs, err := documents.Store{Pool: r.Pool}.Numbered(t.Context(), []string{"acme"}, "LATE-2", documents.MatchExact, 1)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := documents.Goes(t.Context(), r.Pool, []documents.Due{{Partner: "acme", ID: refs[0].ID}}, true); err != nil || indexed() != "RE1 10.5 |RE3 " {
		t.Errorf("after the purge: %q, %v", indexed(), err)
	}
}

func TestWithheldAmountsCannotBeSearchedFor(t *testing.T) {
	t.Parallel()
	r := markedRig(t)
	found := func(text string) string {
		return captured(`(?:id="found-|data-limit=")(\w+)`, r.pageAs(accounts.Operator, link("/search", "q", text)))
	}
	amounts := map[string]string{"98765431.10": "invoices", "98765434.10": "queue", "98765438.10": "sent"}
	for text, want := range amounts {
		if got := found(text); !strings.Contains(got, want) {
			t.Errorf("%s is found in %q, want %s", text, got, want)
		}
	}
	if a := r.Ask(r.Tokens[accounts.Admin], http.MethodPost, "/users/p.%20operator/amounts", `{"amounts": "withheld"}`,
		"Content-Type", "application/json"); a.Status != http.StatusOK {
		t.Fatal(a.Status, a.Body)
	}
	for text := range amounts {
		if got := found(text); got != "amounts" {
			t.Errorf("%s gives %q, want only the note", text, got)
		}
	}
}
