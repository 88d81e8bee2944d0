package web

import (
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/edigw/edigw/internal/store/accounts"
)

func TestLongDespatchAdviceKeepsItemsInTheirPackages(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	var body strings.Builder
	body.WriteString("UNH+1+DESADV:D:96A:UN'BGM+351+LS-1+9'DTM+137:20261127:102'CPS+1'")
	level, line := 1, 0
	pack := func(parent int, kind, marks string) int {
		level++
		fmt.Fprintf(&body, "CPS+%d+%d'PAC+1++%s'PCI++%s'", level, parent, kind, marks)
		return level
	}
	for p := range 10 {
		pallet := pack(1, "201", fmt.Sprintf("mark-%d", p))
		for c := range 10 {
			pack(pallet, "CT", fmt.Sprintf("mark-%d%d", p, c))
			for i := range 6 {
				line++
				fmt.Fprintf(&body, "LIN+%d++mark-%d%d%d:SA'QTY+12:1'", line, p, c, i)
			}
		}
	}
	pack(1, "CT", "mark-empty")
	r.Receive("acme", "", fmt.Sprintf("UNB+UNOC:3+9520001000010:14+9520002000019:14+%s+1'%sUNT+%d+1'UNZ+1+1'",
		time.Now().UTC().Format("060102:1504"), body.String(), strings.Count(body.String(), "'")+1))

	session, page := r.sessionOf(accounts.Operator, 0, 0), at("documents", r.One(`select document_id::text from document`))
	seen := map[string]int{}
	for _, query := range []string{"", "?offset=500"} {
		_, tree, _ := strings.Cut(r.browse(session, http.MethodGet, page+query, nil).Body, `class="document-tree"`)
		tree, _, _ = strings.Cut(tree, "</section>")
		var around []string // the marks of the open packages
		last := ""
		for _, token := range regexp.MustCompile(`</?ul>|mark-\w+`).FindAllString(tree, -1) {
			if isPackage := len(last) > 0 && len(last) < len("mark-000"); isPackage && token != "<ul>" {
				t.Errorf("page %q: package %s looks empty", query, last)
			}
			switch token {
			case "<ul>":
				around, last = append(around, last), ""
			case "</ul>":
				around, last = around[:max(len(around)-1, 0)], ""
			default:
				if len(token) == len("mark-000") && !strings.HasSuffix(strings.Join(around, " "), token[:6]+" "+token[:7]) {
					t.Errorf("page %q: item %s is in %q", query, token, around)
				}
				last = token
				seen[token]++
			}
		}
	}
	for n := range 600 {
		if item := fmt.Sprintf("mark-%02d%d", n/6, n%6); seen[item] != 1 {
			t.Fatalf("item %s is shown %d times", item, seen[item])
		}
	}
	if seen["mark-empty"] != 1 {
		t.Errorf("the empty carton is shown %d times", seen["mark-empty"])
	}
	r.nothingFailed()
}

func TestADespatchAdviceAtAWebhookIsNotCalledDelivered(t *testing.T) {
	t.Parallel()
	d := deskAt(newRig(t))
	d.MustExec(`insert into subscription (name, spec, from_xid) values
		('erp', '{"name": "erp", "types": ["document.created"], "webhook": {"url": "https://erp.example/"}}', pg_current_xact_id())`)
	d.Receive("acme", "", "UNB+UNOC:3+9520001000010:14+9520002000019:14+261127:0900+1'UNH+1+DESADV:D:96A:UN'BGM+351+LS-1+9'"+
		"DTM+137:20261127:102'CPS+1'LIN+1++A:SA'QTY+12:1'UNT+7+1'UNZ+1+1'")
	d.MustExec(`insert into subscription_attempt (partner_id, attempt_id, subscription, event_id, status, took_ms)
		select partner_id, event_id, 'erp', event_id, 200, 1 from outbox where type = 'document.created'`)
	page := d.shown(at("documents", d.One(`select document_id::text from document`)), nil, "To your systems:", ">Passed on<")
	if strings.Contains(page, ">Delivered<") {
		t.Error("the page reads as if the goods had arrived")
	}
}
