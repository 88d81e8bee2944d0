package web

import (
	"encoding/base64"
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/store/accounts"
)

// billedTogether returns an interchange of the invoices RE-0, RE-1 and so on, with these totals.
func billedTogether(reference string, totals ...string) string {
	text, _, _ := strings.Cut(billed(reference, "", ""), "UNH")
	for i, total := range totals {
		_, m, _ := strings.Cut(billed(reference, fmt.Sprint("RE-", i), total), "UNH+1+")
		m, _, _ = strings.Cut(m, "UNT+")
		text += fmt.Sprintf("UNH+%d+%sUNT+%d+%[1]d'", i+1, m, strings.Count(m, "'")+1)
	}
	return fmt.Sprintf("%sUNZ+%d+%s'", text, len(totals), reference)
}

func (r reviewer) liveTotals() string {
	return r.One(`select string_agg(number || '=' || coalesce(payable, tax_inclusive), ' ' order by number, document_id)
		from document where superseded_by is null`)
}

func TestOneDocumentOfAHeldBatchIsReviewedAlone(t *testing.T) {
	t.Parallel()
	r := newReviewer(t)
	r.twoEyes()
	path := r.drift("", billedTogether("A", "119.00", "119.00", "119.00"), billedTogether("B", "121.11", "122.22", "123.33"))
	r.shows(r.open(path), `id="held"`, path+"?message_index=0", path+"?message_index=2", "121.11", "122.22")
	r.shows(r.open(path), say("drift.select_for_reasons"), `!data-reason="changed"`)
	r.shows(r.open(path+"?message_index=1"), "!"+say("drift.select_for_reasons"), `data-reason="changed"`)
	r.shows(r.open(path+"?message_index=1&view=side"), "122.22", "!121.11", "!123.33")
	page := r.open(path + "?message_index=1")
	r.shows(page, "122.22", "!121.11", "!123.33", "message_index=1", say("drift.effect.state.open"))
	if a := r.send(page, path+"/decide?message_index=1", "decision", "replace"); a.Status != http.StatusSeeOther {
		t.Fatalf("%d %s", a.Status, a.Body)
	}
	if got := r.liveTotals(); got != "RE-0=119.00 RE-1=122.22 RE-2=119.00" {
		t.Errorf("live: %s", got)
	}
	r.shows(r.open(path), "121.11", "123.33", "!122.22", "!message_index=1")
	if a := r.open(path + "?message_index=1"); a.Status != http.StatusNotFound {
		t.Errorf("the decided message is shown with status %d", a.Status)
	}
}

func TestApproverSeesOnlyTheProposedDocument(t *testing.T) {
	t.Parallel()
	r := newReviewer(t)
	path := r.drift("", billedTogether("A", "119.00", "119.00"), billedTogether("B", "121.11", "122.22"))
	r.decide(path, "replace", "message_index", "1")
	r.shows(r.open(path), "122.22", "!121.11")
	r.shows(r.open(path+"?message_index=0"), say("drift.other_payload"))
	var queue api.Queue
	r.Get(accounts.Admin, "/queue?kind=approval", &queue)
	if len(queue.Items) != 1 || queue.Items[0].Number != "RE-1" || queue.Items[0].More != 0 {
		t.Errorf("the queue shows %+v", queue.Items)
	}
}

func TestPreviewAndResultNameTheDecidedDocument(t *testing.T) {
	t.Parallel()
	r := newReviewer(t)
	path := r.drift("", billedTogether("A", "119.00", "119.00"), billedTogether("B", "121.11", "122.22"))
	r.shows(r.open(path), "Documents: RE-0, RE-1 from ")
	page := r.open(path + "?message_index=1")
	r.shows(page, "Document: RE-1 from ", "!Documents: ")
	result := r.send(page, path+"/decide?message_index=1", "decision", "keep_original")
	cookie, err := http.ParseSetCookie(result.Header.Get("Set-Cookie"))
	if err != nil {
		t.Fatal(err)
	}
	notice, err := base64.RawURLEncoding.DecodeString(cookie.Value)
	if err != nil || !strings.Contains(string(notice), "RE-1") || strings.Contains(string(notice), "RE-0") {
		t.Errorf("the notice is %q: %v", notice, err)
	}
}

func TestReviewNamesTheMessageThatFollowed(t *testing.T) {
	t.Parallel()
	r := newReviewer(t)
	path := r.drift("", billed("A", "RE-1", "40.00"), billed("B", "RE-1", "42.00"))
	r.shows(r.open(path), `!id="later"`)
	r.Receive("acme", "", billed("C", "RE-1", "40.00"))
	r.shows(r.open(path), `id="later"`, "RE-1: an original, which repeats")
	var drift api.DriftDetail
	r.Get(accounts.Viewer, path, &drift)
	if len(drift.Later) != 1 || !strings.HasSuffix(drift.Later[0].MessageID, "C") || drift.Later[0].Action != "absorb" {
		t.Errorf("the later messages are %+v", drift.Later)
	}
}

func TestOperatorNamesTheDocumentToReplace(t *testing.T) {
	t.Parallel()
	r := newReviewer(t)
	r.twoEyes()
	r.decide(r.drift("", billed("A", "RE-1", "119.00"), billed("B", "RE-1", "122.22")), "process_as_new")
	path := r.drift("", billed("C", "RE-1", "133.33"))
	first := r.One(`select min(document_id::text) from document`)
	r.shows(r.open(path), `id="originals"`, "original="+first)
	page := r.open(path + "?original=" + first)
	r.shows(page, "119.00", "133.33")
	if a := r.send(page, path+"/decide?original="+first, "decision", "replace"); a.Status != http.StatusSeeOther {
		t.Fatalf("%d %s", a.Status, a.Body)
	}
	if got := r.liveTotals(); got != "RE-1=122.22 RE-1=133.33" {
		t.Errorf("live: %s", got)
	}
}

func TestOperatorReissuesADocumentAfterTheCancellationThatOvertookIt(t *testing.T) {
	t.Parallel()
	r := newReviewer(t)
	r.twoEyes()
	path := r.drift("", billed("1", "RE-1", "119.00"), billed("2", "RE-1", "122.22"))
	r.Receive("acme", "", strings.Replace(billed("3", "RE-1", "119.00"), "RE-1+9", "RE-1+1", 1))
	cancellation := r.One(`select document_id::text from document where function_code = '1'`)
	r.shows(r.open(path), `id="originals"`, "original="+cancellation)
	page := r.open(path + "?original=" + cancellation)
	if a := r.send(page, path+"/decide?original="+cancellation, "decision", "replace"); a.Status != http.StatusSeeOther {
		t.Fatalf("%d %s", a.Status, a.Body)
	}
	if got := r.liveTotals(); !strings.HasSuffix(got, "RE-1=122.22") {
		t.Errorf("live: %s", got)
	}
}

func TestDecisionClosesTheDriftThatItSettles(t *testing.T) {
	t.Parallel()
	r := newReviewer(t)
	r.twoEyes()
	sentAt := func(minute, reference, total string) string {
		return regexp.MustCompile(`(\+\d{6}:\d\d)\d\d`).ReplaceAllString(billed(reference, "RE-1", total), "${1}"+minute)
	}
	older := r.drift("", sentAt("01", "1", "119.00"), sentAt("02", "2", "120.00"))
	r.decide(r.drift("", sentAt("03", "3", "130.00")), "replace")
	r.shows(r.open(older), "settled: its content, or a later version, has been posted since", `!id="decide"`)
}
