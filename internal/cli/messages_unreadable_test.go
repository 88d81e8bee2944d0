package cli

import (
	"slices"
	"strings"
	"testing"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/testkit/wait"
)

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
