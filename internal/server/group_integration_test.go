//go:build integration

package server

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/testkit/wait"
)

// groupGLNs are the addresses of a group's organisations and of its suppliers.
var groupGLNs = map[string]string{
	"alpha": "9520007000014", "beta": "9520007000021", "gamma": "9520007000038",
	"mill": "9520008000013", "dairy": "9520008000020", "orchard": "9520008000037",
}

// The mill has a connection to each organisation. The dairy has one connection, and also uses the hub. The orchard uses only
// the hub. Beta keeps less than the others.
var groupPartners = map[string]string{
	"mill-alpha": "", "mill-beta": "", "mill-gamma": "",
	"dairy-alpha": "speaks_for: [dairy-beta]", "dairy-beta": "",
	"orchard-beta": "", "orchard-gamma": "",
}

var groupOrganisations = map[string]string{
	"alpha": "", "gamma": "payment_checks: off",
	"beta": "payment_checks: off, retention: {payloads: 2d, documents: {invoice: 30d}}",
}

// group plays the suppliers and each organisation's programs. It knows only what was sent, and what has arrived.
type group struct {
	*site
	tokens    map[string]string            // by partner
	sent      map[string]bool              // "recipient sender number"
	documents map[string]map[string]string // by organisation and event ID
	originals map[string]map[string]string // by organisation and file name
	answers   map[string]string            // the CONTRL messages, by their envelope
}

func newGroup(t *testing.T) *group {
	g := &group{site: newSite(t, 1), tokens: map[string]string{}, sent: map[string]bool{}, documents: map[string]map[string]string{},
		originals: map[string]map[string]string{}, answers: map[string]string{}}
	g.configs[0].AcknowledgementDir = t.TempDir()
	g.configs[0].ReceiptLogDays = 90
	g.archivePromptly()
	specs := []string{"{kind: Partner, id: hub, organisation: alpha, acknowledge_by: folder, " +
		"speaks_for: [dairy-alpha, dairy-beta, orchard-beta, orchard-gamma]}"}
	for id, settings := range groupOrganisations {
		specs = append(specs, fmt.Sprintf(`{kind: Organisation, id: %s, identifiers: [{qualifier: "14", id: "%s"}], %s}`, id, groupGLNs[id], settings))
	}
	for id, settings := range groupPartners {
		supplier, organisation, _ := strings.Cut(id, "-")
		if supplier != "orchard" {
			settings = "acknowledge_by: folder, " + settings
		}
		specs = append(specs, fmt.Sprintf(`{kind: Partner, id: %s, organisation: %s, identifiers: [{qualifier: "14", id: "%s"}], %s}`,
			id, organisation, groupGLNs[supplier], settings))
	}
	g.apply(strings.Join(specs, "\n---\n"))
	for _, id := range []string{"mill-alpha", "mill-beta", "mill-gamma", "dairy-alpha", "hub"} {
		var issued struct{ Token string } // a temporary token would expire by the database's clock
		g.check(json.Unmarshal(g.call("POST", "/partners/"+id+"/tokens", "application/json", `{"label": "lasting"}`), &issued))
		g.tokens[id] = issued.Token
	}
	for id := range groupOrganisations {
		g.documents[id] = map[string]string{}
		g.originals[id] = map[string]string{}
		const subscription = `{"partners": ["%s"], "from": "beginning", "folder": {"name": "%[1]s%s"}, %s}`
		g.call("PUT", "/subscriptions/"+id, "application/json", fmt.Sprintf(subscription, id, "", `"types": ["document.created"]`))
		g.call("PUT", "/subscriptions/"+id+"-edi", "application/json", fmt.Sprintf(subscription, id, "-edi", `"originals": true`))
	}
	return g
}

// invoice returns a supplier's invoice n, with control reference n. Only its recipient differs between the organisations.
func (g *group) invoice(supplier, recipient string, n int) string {
	g.sent[fmt.Sprint(groupGLNs[recipient], " ", groupGLNs[supplier], " ", n)] = true
	x := trade{reference: n, number: fmt.Sprint(n), pieces: n + 10*len(supplier) + int(supplier[0])}
	return strings.NewReplacer(acmeGLN, groupGLNs[supplier], "9520002000019", groupGLNs[recipient],
		"'UNH", "++++1'UNH", "FII+RB+"+ownAccount, "RFF+ZZZ:1").Replace(x.text())
}

// trade delivers invoice n of every supplier to each of its customers.
func (g *group) trade(n int) (requests []exchange) {
	send := func(partner string, texts ...string) {
		requests = append(requests, g.deliverAs(partner, fmt.Sprint(n, "-", len(requests)), strings.Join(texts, "")))
	}
	for id := range groupOrganisations {
		send("mill-"+id, g.invoice("mill", id, n))
	}
	send("dairy-alpha", g.invoice("dairy", "beta", n), g.invoice("dairy", "alpha", n))
	send("hub", g.invoice("orchard", "gamma", n), g.invoice("dairy", "alpha", n+1), g.invoice("orchard", "beta", n),
		g.invoice("dairy", "beta", n+1), g.invoice("dairy", "beta", n))
	return requests
}

func (g *group) deliverAs(partner, id, text string) exchange {
	g.token = g.tokens[partner]
	return g.deliver(partner, id, text)
}

// retry repeats the interchanges of requests under new transport IDs.
func (g *group) retry(prefix string, requests []exchange) {
	for _, x := range requests {
		g.deliverAs(x.partner, prefix+x.id, x.text)
	}
}

func (g *group) files(pattern ...string) map[string]string {
	paths, err := filepath.Glob(filepath.Join(pattern...))
	g.check(err)
	files := map[string]string{}
	for _, path := range paths {
		if info, err := os.Stat(path); err == nil && !info.IsDir() && !strings.HasPrefix(info.Name(), ".") {
			text, err := os.ReadFile(path)
			g.check(err)
			files[path] = string(text)
		}
	}
	return files
}

var (
	groupEnvelope = regexp.MustCompile(`UNB\+UNOC:3\+(\d+):14\+(\d+):14\+[\d:]+\+(\d+)`)
	groupUCI      = regexp.MustCompile(`UCI\+(\d+)\+(\d+):14\+(\d+):14\+7'`)
)

// arrived returns the documents, originals and acknowledgements that have arrived so far, in the form of group.sent. As the
// manual asks, a program skips the event IDs that it has.
func (g *group) arrived() (documents, originals, answers []string) {
	for id := range groupOrganisations {
		for _, text := range g.files(g.configs[0].ExportDir, id, "*", "*.json") {
			var event struct {
				ID       string `json:"event_id"`
				Document struct {
					Number   string
					Supplier struct{ ID string }
				}
			}
			g.check(json.Unmarshal([]byte(text), &event))
			g.documents[id][event.ID] = groupGLNs[id] + " " + event.Document.Supplier.ID + " " + event.Document.Number
		}
		documents = slices.AppendSeq(documents, maps.Values(g.documents[id]))
		maps.Copy(g.originals[id], g.files(g.configs[0].ExportDir, id+"-edi", "*", "*.edi"))
		for _, text := range g.originals[id] {
			for _, unb := range groupEnvelope.FindAllStringSubmatch(text, -1) {
				if unb[2] != groupGLNs[id] {
					g.t.Fatalf("%s got an original for %s", id, unb[2])
				}
				originals = append(originals, unb[2]+" "+unb[1]+" "+unb[3])
			}
		}
	}
	for path, text := range g.files(g.configs[0].AcknowledgementDir, "*", "*.edi") {
		unb, uci := groupEnvelope.FindStringSubmatch(text), groupUCI.FindStringSubmatch(text)
		if unb == nil || uci == nil || unb[1] != uci[3] || unb[2] != uci[2] {
			g.t.Fatalf("%s is no acceptance from the organisation that was addressed: %s", path, text)
		}
		envelope := fmt.Sprint(unb[1:])
		if first, known := g.answers[envelope]; known && first != uci[0] {
			g.t.Fatalf("the control reference %s acknowledges both %s and %s", envelope, first, uci[0])
		}
		g.answers[envelope] = uci[0]
		answers = append(answers, uci[3]+" "+uci[2]+" "+uci[1])
	}
	slices.Sort(documents)
	slices.Sort(originals)
	slices.Sort(answers)
	return documents, originals, slices.Compact(answers)
}

// expectEverythingOnce waits until all that was sent has arrived once at its recipient, and has been acknowledged.
func (g *group) expectEverythingOnce(stage string) {
	g.t.Helper()
	want := slices.Sorted(maps.Keys(g.sent))
	wait.Progress(g.t, fmt.Sprintf("%s, these have arrived: %q", stage, want), func() (string, bool) {
		g.check(g.servers[0].CatchUp(g.t.Context()))
		documents, originals, answers := g.arrived()
		return fmt.Sprintf("documents %q\noriginals %q\nacknowledgements %q", documents, originals, answers),
			slices.Equal(documents, want) && slices.Equal(originals, want) && slices.Equal(answers, want)
	})
	if got := g.one(`select count(*) from drift_alert`); got != "0" {
		g.t.Errorf("%s, %s interchanges are held", stage, got)
	}
}

func TestEachOrganisationOfAGroupGetsOnlyItsDocumentsOnce(t *testing.T) {
	g := newGroup(t)
	first := g.trade(1)
	g.retry("again-", first)
	g.expectEverythingOnce("at first")
	g.awaitArchived()
	backup := g.backup()

	g.startLater(g.url, 40)
	purger := g.servers[0].purger
	g.check(purger.Look(t.Context()))
	g.post("/retention/confirm-clock", `{"note": "40 days have passed"}`)
	_, err := purger.Run(t.Context(), "test")
	g.check(err)
	g.await(`select string_agg(distinct split_part(partner_id, '-', 2), ' ') from document`, "alpha gamma")
	g.retry("purged-", first)
	second := g.trade(3)
	g.expectEverythingOnce("after the purge")
	g.awaitArchived()

	g.startLater(backup, 41)
	g.post("/outgoing/confirm", `{"note": "restored"}`)
	g.expectMissing() // the archive has returned everything
	g.retry("restored-", slices.Concat(first, second))
	g.trade(5)
	g.expectEverythingOnce("after the restore")
}
