package cli

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/testkit/wait"
)

func TestMessagesShowFindsEveryListedRow(t *testing.T) {
	t.Parallel()
	g := serveGateway(t)
	g.must(nil, "partners", "apply", "-f", "testdata/partners.yaml")
	invoice := read(t, "testdata/invoice.edi")
	foreign := strings.Replace(invoice, "9520001000010:14", "STRANGER:ZZ", 1)
	mixed := strings.NewReplacer("REF000709", "REF2", "RG-44", "RG-2").Replace(invoice) + strings.ReplaceAll(foreign, "REF000709", "REF3")
	for _, content := range []string{invoice, foreign, mixed} {
		g.do("ingest", g.write("file", content), "--partner", "acme")
	}
	g.do("ingest", g.write("file", foreign), "--partner", "acme", "--message-id", "named")

	var listed api.Page[api.JournalEntry]
	wait.Until(t, "the deliveries are listed", func() bool {
		listed.Items = nil
		g.must(&listed, "messages", "list", "-o", "json")
		return len(listed.Items) == 5
	})
	showEach := func() {
		t.Helper()
		for _, d := range listed.Items {
			var m api.MessageDetail
			g.must(&m, "messages", "show", "acme", deliveryKey(d), "-o", "json")
			if !slices.ContainsFunc(m.Receptions, func(r api.JournalEntry) bool { return r.ID == d.ID && r.Seq == d.Seq }) {
				t.Errorf("%s lacks delivery %s: %+v", deliveryKey(d), d.ID, m.Receptions)
			}
			if out := g.must(nil, "messages", "show", "acme", deliveryKey(d)).out; d.Outcome == "rejected" && !strings.Contains(out, "STRANGER") {
				t.Errorf("messages show %s omits the unauthorised sender:\n%s", deliveryKey(d), out)
			}
		}
	}
	showEach()

	// The journal can have a longer period than the keys.
	conn, err := pgx.Connect(t.Context(), g.url)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close(t.Context())
	if _, err := conn.Exec(t.Context(), `delete from inbox`); err != nil {
		t.Fatal(err)
	}
	showEach()
	for _, d := range listed.Items {
		if r := g.do("messages", "raw", "acme", deliveryKey(d)); r.code != exitFailed || !strings.Contains(r.stderr, "messages show") {
			t.Errorf("messages raw %s exits with %d, and does not point to the journal: %s", deliveryKey(d), r.code, r.stderr)
		}
	}

	for _, unknown := range []string{"unb:A:ZZ:B:ZZ:1", "sha256:" + strings.Repeat("0", 64), uuid.NewString()} {
		if r := g.do("messages", "show", "acme", unknown); r.code != exitFailed {
			t.Errorf("messages show %s exits with %d: %s", unknown, r.code, r.out)
		}
		if r := g.do("messages", "raw", "acme", unknown); r.code != exitFailed || strings.Contains(r.stderr, "messages show") {
			t.Errorf("messages raw %s exits with %d: %s", unknown, r.code, r.stderr)
		}
	}
}

func TestAnUnreadableFileShowsItsOwnDeliveryAndReason(t *testing.T) {
	t.Parallel()
	g := serveGateway(t)
	g.must(nil, "partners", "apply", "-f", "testdata/partners.yaml")
	files := []string{"no interchange", "UNB+UNOC:3", "ISA*00*", "<Invoice"}
	for _, content := range files {
		g.do("ingest", g.write("file", content), "--partner", "acme")
	}
	ids := []string{"named", strings.Repeat("x", dedup.MaxKey)} // the key of a long ID is its digest
	for _, id := range ids {
		g.do("ingest", g.write("file", files[0]), "--partner", "acme", "--message-id", id)
	}

	var rejected api.Page[api.JournalEntry]
	wait.Until(t, "the deliveries are listed", func() bool {
		rejected.Items = nil
		g.must(&rejected, "messages", "list", "--outcome", "rejected", "-o", "json")
		return len(rejected.Items) == len(files)+len(ids)
	})
	for _, d := range rejected.Items {
		key := deliveryKey(d)
		var m api.MessageDetail
		g.must(&m, "messages", "show", "acme", key, "-o", "json")
		if len(m.Receptions) != 1 || m.Receptions[0].ID != d.ID {
			t.Errorf("%s has the receptions %+v, want only %s", key, m.Receptions, d.ID)
		}
		for _, command := range []string{"show", "status"} {
			out := g.must(nil, "messages", command, "acme", key).out
			if reason := d.Diagnosed.Detail; reason == "" || !strings.Contains(out, reason) {
				t.Errorf("messages %s %s omits the reason %q:\n%s", command, key, reason, out)
			}
			if slices.Contains(strings.Fields(out), "accepted") {
				t.Errorf("messages %s %s calls a rejected file accepted:\n%s", command, key, out)
			}
		}
	}
}
