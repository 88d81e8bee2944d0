//go:build integration

package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/outbound"
)

func TestSendAndActOnOutboundMessages(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	g := serveGateway(t, "--send-dir", dir)
	g.must(nil, "partners", "apply", "-f", g.write("partners.yaml", read(t, "../../docs/examples/partners.yaml")+"send: {by: folder}\n"))
	const order = "UNH+1+ORDERS:D:96A:UN'BGM+220+PO-1+9'DTM+137:20261127:102'UNS+S'UNT+5+1'"
	good, bad := g.write("good.edi", order), g.write("bad.edi", strings.Replace(order, "UNT+5", "UNT+9", 1))
	send := func(code int, args ...string) ran {
		t.Helper()
		r := g.do(append([]string{"send", "--partner", "muster-kaffee"}, args...)...)
		if r.code != code {
			t.Fatalf("send %v: exit %d, want %d\n%s%s", args, r.code, code, r.out, r.stderr)
		}
		return r
	}
	if r := send(exitOK, "--dry-run", good); !strings.Contains(r.out, order+"UNZ+1+1'") {
		t.Errorf("dry run: %s", r.out)
	}
	if r := send(exitFailed, bad); !strings.Contains(r.stderr, "segment 5 UNT") {
		t.Errorf("the error has no location: %s", r.stderr)
	}
	send(exitUsage, "--key", "k", good, bad)
	send(exitPartly, bad, good)

	var result struct{ Files []sentFile }
	g.must(&result, "send", "--partner", "muster-kaffee", "--wait", "-o", "json", good)
	first := result.Files[0].Submission
	if !first.Repeated || first.Status != outbound.Sent {
		t.Fatalf("repeat: %+v", first.Message)
	}
	if r := edigw(t, order, nil, "send", "--data-dir", g.dir, "--partner", "muster-kaffee", "-"); r.code != exitOK || !strings.Contains(r.out, first.ID.String()) {
		t.Errorf("standard input: %+v", r)
	}
	files, err := filepath.Glob(filepath.Join(dir, "muster-kaffee", "*.edi"))
	if err != nil || len(files) != 1 {
		t.Fatalf("files: %v, %v", files, err)
	}
	sent, err := os.ReadFile(files[0])
	if r := g.do("outbound", "messages", "content", first.ID.String()); err != nil || r.out != string(sent) {
		t.Errorf("content %q differs from the file %q: %v", r.out, sent, err)
	}

	send(exitFindings, "--key", `another "key"`, good)
	var held api.Page[outbound.Message]
	g.must(&held, "outbound", "messages", "list", "--needs-attention", "-o", "json")
	if len(held.Items) != 1 || held.Items[0].Key != `another "key"` {
		t.Fatalf("held: %+v", held)
	}
	id := held.Items[0].ID.String()
	var cancelled outbound.Message
	if g.must(&cancelled, "outbound", "messages", "cancel", id, "--note", "sent twice", "-o", "json"); cancelled.Status != outbound.Cancelled {
		t.Errorf("cancel: %+v", cancelled)
	}
	if r := g.do("outbound", "messages", "release", id); r.code != exitFailed {
		t.Errorf("release after cancel: %+v", r)
	}
	if r := g.do("outbound", "messages", "show", id); !strings.Contains(r.out, "sent twice") {
		t.Errorf("show: %+v", r)
	}
	if n := g.one(t, `select count(*)::text from audit_entry where action like 'outbound.%' and detail->>'note' = 'sent twice'`); n != "1" {
		t.Errorf("%s audit entries", n)
	}

	send(exitFindings, "--key", "third", good)
	send(exitFindings, "--key", "fourth", good)
	if r := g.do("outbound", "messages", "cancel", "--partner", "muster-kaffee"); r.code != exitUsage {
		t.Errorf("cancel without a status: %+v", r)
	}
	for _, dryRun := range []string{"--dry-run=true", "--dry-run=false"} {
		var all api.OutboundActionResult
		if g.must(&all, "outbound", "messages", "cancel", "--status", "held", dryRun, "-o", "json"); all.Applied != 2 {
			t.Errorf("cancel %s: %+v", dryRun, all)
		}
	}
	g.must(nil, "outbound", "queues", "resume", "muster-kaffee")
	var queues api.Page[api.OutboundQueue]
	g.must(&queues, "outbound", "queues", "list", "-o", "json")
	if n := g.one(t, `select count(*)::text from outbound_message where status = 'cancelled'`); n != "3" || len(queues.Items) > 0 {
		t.Errorf("%s messages are cancelled, and the queues are %+v", n, queues.Items)
	}
}
