package apiserver

import (
	"net/http"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/transport/source"
)

const kafkaSource = `{"partner":"acme","kafka":{"brokers":["kafka.example:9092"],"topic":"edi"}}`

// rejectedRecord creates the source "invoices" with one rejected record, and returns the record's ID.
func rejectedRecord(t *testing.T, r *rig) string {
	t.Helper()
	if a := r.Ask(r.Tokens[accounts.Admin], "PUT", "/sources/invoices", kafkaSource, "Content-Type", "application/json"); a.Status != http.StatusOK {
		t.Fatalf("%d %s", a.Status, a.Body)
	}
	record := &source.Rejected{ID: uuid.Must(uuid.NewV7()), Source: "invoices", Origin: "partition=0 offset=7 topic=edi group=edigw-invoices",
		Reason: source.ReasonUnknownPartner, Detail: "the interchange sender is none of the source's partners", Payload: []byte("<b>text</b>")}
	if err := r.Services.Sources.Reject(t.Context(), record); err != nil {
		t.Fatal(err)
	}
	return record.ID.String()
}

func TestSourcesAreValidatedAndAudited(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	admin, id := r.Tokens[accounts.Admin], rejectedRecord(t, r)
	for key, body := range map[string]string{
		"partner":     strings.Replace(kafkaSource, "acme", "nobody", 1),
		"kafka.topic": strings.Replace(kafkaSource, `"edi"`, `"a b"`, 1),
	} {
		a := r.Ask(admin, "PUT", "/sources/invoices", body, "Content-Type", "application/json")
		if faults := a.Problem(t).Errors; a.Status != http.StatusUnprocessableEntity || len(faults) != 1 || faults[0].Key != key {
			t.Errorf("invalid %s: %d %s", key, a.Status, a.Body)
		}
	}
	if a := r.Ask(admin, "DELETE", "/sources/invoices", ""); a.Status != http.StatusNoContent {
		t.Fatalf("delete: %d %s", a.Status, a.Body)
	}
	if a := r.Ask(admin, "GET", "/sources/invoices/rejected/"+id+"/raw", ""); string(a.Body) != "<b>text</b>" {
		t.Errorf("record of a deleted source: %d %s", a.Status, a.Body)
	}
	var actions string
	err := r.Pool.QueryRow(t.Context(), `
		select string_agg(action, ' ' order by action) from audit_entry where subject = 'invoices' or subject like 'source-record:%'`).Scan(&actions)
	if want := "payload.read source.applied source.deleted"; err != nil || actions != want {
		t.Errorf("audit entries %q, %v; want %q", actions, err, want)
	}
}

func TestRejectedRecordNeedsTheRightToViewPayloads(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	path := "/sources/invoices/rejected/" + rejectedRecord(t, r) + "/raw"
	for _, c := range []struct {
		role  accounts.Role
		right accounts.Right
		want  int
	}{{accounts.Operator, accounts.Withheld, http.StatusForbidden}, {accounts.Viewer, accounts.Granted, http.StatusOK}} {
		if _, err := r.Services.Accounts.SetPayloads(t.Context(), accounts.Identity{Person: "test"}, "p. "+string(c.role), c.right); err != nil {
			t.Fatal(err)
		}
		if a := r.Ask(r.Tokens[c.role], "GET", path, ""); a.Status != c.want {
			t.Errorf("%s with the right %s: status %d, want %d", c.role, c.right, a.Status, c.want)
		}
	}
}
