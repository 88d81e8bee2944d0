package web

import (
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/outbound"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/testkit/webtest"
)

func TestUploadFormSendsOnce(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.MustApply(webtest.Buyer)
	session, invoice := r.sessionOf(accounts.Operator, 0, 0), webtest.BareInvoice("OUT-1", "10.00")
	upload := func(content, key string) webtest.Response {
		return r.browse(session, "POST", "/sent/new", url.Values{"partner": {"dune"}, "content": {content}, "key": {key}})
	}
	if a := upload(strings.Replace(invoice, "UNT+14", "UNT+3", 1), ""); a.Status != http.StatusUnprocessableEntity || !strings.Contains(a.Body, "14 (UNT)") {
		t.Errorf("invalid upload: %d %s", a.Status, a.Body)
	}
	first := upload(invoice, "").Header.Get("Location")
	if again := upload(invoice, "").Header.Get("Location"); first == "" || again != first {
		t.Fatalf("the uploads lead to %q and %q", first, again)
	}

	held := upload(invoice, "second").Header.Get("Location")
	if a := r.browse(session, "GET", held, nil); !strings.Contains(a.Body, `id="earlier" href="`+first+`"`) {
		t.Errorf("the held message has no link to the earlier one: %s", a.Body)
	}
	if a := r.browse(session, "POST", held, url.Values{"act": {"release"}}); a.Status != http.StatusUnprocessableEntity || !strings.Contains(a.Body, "aria-invalid") {
		t.Errorf("release without a note: %d", a.Status)
	}
	if a := r.browse(session, "POST", held, url.Values{"act": {"release"}, "note": {"agreed"}}); a.Status != http.StatusSeeOther {
		t.Errorf("release: %d", a.Status)
	}

	r.Dispatch("<script>no</script>")
	if a := r.browse(session, "GET", first, nil); !strings.Contains(a.Body, `data-status="rejected"`) || strings.Contains(a.Body, "<script>") {
		t.Errorf("the rejected message: %s", a.Body)
	}
	r.nothingFailed()
}

func TestEveryOutboundStatusHasASentence(t *testing.T) {
	for _, status := range outbound.Statuses {
		m := &outbound.Message{Partner: "dune", Status: status}
		if got := (sentView{OutboundMessageDetail: api.OutboundMessageDetail{Message: m}}).Sentence(); !strings.HasSuffix(got, ".") {
			t.Errorf("%s: %q", status, got)
		}
	}
}

func TestPausedQueueIsShownAndItsMessagesAreResentTogether(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.MustApply(webtest.Buyer)
	var last *outbound.Message
	for _, number := range []string{"OUT-1", "OUT-2", "OUT-3", "OUT-4"} {
		last = r.Submit(number, webtest.BareInvoice(number, "10.00"))
	}
	for range 3 {
		r.Dispatch("<script>no</script>")
	}
	session := r.sessionOf(accounts.Operator, 0, 0)
	const rejected = "/sent?status=rejected"
	if a := r.browse(session, "GET", rejected, nil); !strings.Contains(a.Body, `data-paused="dune"`) || strings.Contains(a.Body, "<script>no") ||
		!strings.Contains(a.Body, `id="all-resend"`) || strings.Contains(a.Body, `id="all-cancel"`) {
		t.Errorf("the list: %s", a.Body)
	}
	if a := r.browse(session, "GET", "/sent/"+last.ID.String(), nil); !strings.Contains(a.Body, `href="/sent?partner=dune"`) {
		t.Errorf("the waiting message has no link to its queue: %s", a.Body)
	}
	if a := r.browse(session, "POST", "/sent/queues/dune", url.Values{}); a.Status != http.StatusSeeOther {
		t.Errorf("resume: %d", a.Status)
	}
	a := r.browse(session, "POST", rejected, url.Values{"act": {"resend"}, "note": {"key replaced"}, "until": {last.ID.String()}})
	var queued api.Page[outbound.Message]
	if r.Get(accounts.Viewer, "/outbound/messages?status=queued", &queued); a.Status != http.StatusSeeOther || len(queued.Items) != 4 {
		t.Errorf("resend: %d; %d messages are queued", a.Status, len(queued.Items))
	}
	r.nothingFailed()
}
