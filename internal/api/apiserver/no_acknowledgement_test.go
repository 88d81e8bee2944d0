package apiserver

import (
	"strings"
	"testing"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/testkit/webtest"
)

func TestQueueSaysWhyNoAcknowledgementExists(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.MustApply(webtest.Cove + "acknowledge_by: folder\n")
	r.Receive("cove", "", webtest.Invoice{Reference: "123456789012345678", Number: "C-1", Total: "119.00", Sender: "9520001000034"}.Text())
	var list api.FailureList
	r.Get(accounts.Viewer, "/failures?kind=unsent_acknowledgement", &list)
	if len(list.Items) != 1 {
		t.Fatalf("failures: %+v", list.Items)
	}
	f := list.Items[0]
	if f.Sendable || f.Diagnosis.Cause != edi.CodeNoAcknowledgement || !strings.Contains(f.Diagnosis.Detail, "UNB 0020") {
		t.Errorf("%+v: %+v", f, f.Diagnosis)
	}
	if a := r.Ask(r.Tokens[accounts.Viewer], "GET", "/queue?kind=failure", ""); !strings.Contains(a.Body, f.Diagnosis.Summary) {
		t.Errorf("queue: %d %s", a.Status, a.Body)
	}
}
