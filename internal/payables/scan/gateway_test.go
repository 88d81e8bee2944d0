//go:build integration

package scan_test

import (
	"cmp"
	"flag"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/edigw/edigw/internal/doc/posting"
	"github.com/edigw/edigw/internal/format/formats"
	"github.com/edigw/edigw/internal/testkit/advice"
	"github.com/edigw/edigw/internal/testkit/twin"
	"github.com/edigw/edigw/internal/testkit/webtest"
)

const (
	generatedSuppliers = 8
	buyer              = "9520002000019"
)

var historySeed = flag.Int("seed", 1, "the seed of the generated files")

// arrival is a generated file with one document.
type arrival struct {
	name, text, story string
	sender            string
	sent              time.Time
}

// history generates the files of several suppliers, which use the same numbers and amounts.
type history struct {
	*rand.Rand
	arrivals []arrival
}

var envelopeTime = regexp.MustCompile(`\+26112\d:\d{4}\+|\*26112\d\*\d{4}\*U`)

// add sends a document on its date of issue. XML has no envelope, so it counts as the last of its day.
func (h *history) add(sender, story, text string, issued time.Time) {
	sent := issued.Truncate(24 * time.Hour).Add(time.Duration(len(h.arrivals)) * time.Minute)
	switch {
	case strings.HasPrefix(text, "<Despatch"):
		sent = issued
	case strings.HasPrefix(text, "<"):
		sent = issued.Add(24*time.Hour - time.Second)
	case strings.HasPrefix(text, "ISA"):
		text = envelopeTime.ReplaceAllString(text, sent.Format("*060102*1504*U"))
	default:
		text = envelopeTime.ReplaceAllString(text, sent.Format("+060102:1504+"))
	}
	h.arrivals = append(h.arrivals, arrival{fmt.Sprintf("%04d", len(h.arrivals)), text, story, sender, sent})
}

func (h *history) addInvoices(supplier int, gln string) {
	for n := 1; n <= 8; n++ {
		day := time.Date(2026, 10, 3*n, 0, 0, 0, 0, time.UTC)
		amount := fmt.Sprint(1+h.IntN(3), "00.00")
		first := twin.Invoice{Number: fmt.Sprint("R-", n), Name: fmt.Sprintf("Vendor %c", 'A'+supplier), GLN: gln, Sender: gln,
			VAT: fmt.Sprint("DE99999990", supplier), Account: "-", Order: fmt.Sprint("PO-", supplier, "-", n),
			Date: day.Format(time.DateOnly), Lines: amount, Total: amount}
		h.add(gln, "original", first.In(twin.Formats[h.IntN(4)]), day)
		for k := range h.IntN(3) {
			stories := []string{"copy", "respelled", "renumbered", "suffix", "increased", "other order", "next day", "credit note"}
			v, story, issued := first, stories[h.IntN(len(stories))], day
			v.Number = fmt.Sprint("N-", 100*n+k)
			switch story {
			case "copy":
				v = first
			case "respelled":
				v.Number = fmt.Sprint("r/00", n)
			case "suffix":
				v.Number = first.Number + "A"
			case "increased":
				v.Number, v.Lines, v.Total = first.Number, "450.00", "450.00"
			case "other order":
				v.Order += "-2"
			case "next day":
				issued = day.AddDate(0, 0, 1)
				v.Date = issued.Format(time.DateOnly)
			case "credit note":
				v.Number, v.Type = first.Number, "381"
			}
			h.add(gln, story, v.In(twin.Formats[h.IntN(4)]), issued)
		}
		if h.IntN(6) == 0 {
			first.Function = []string{"1", "5"}[h.IntN(2)]
			h.add(gln, "correction", first.In("EDIFACT"), day.AddDate(0, 0, 2))
		}
	}
}

// addPurchases adds an order with its invoices, and a deposit with its final invoice.
func (h *history) addPurchases(supplier int, gln string) {
	add := func(story string, v trade) {
		h.add(gln, story, v.text(gln), time.Date(2026, 11, v.day, 0, 0, 0, 0, time.UTC))
	}
	order := orderOfTen
	order.number = fmt.Sprint("BE-", 7000+supplier)
	add("order", order)
	for n := range 2 + h.IntN(2) {
		add("invoice for an order", billed(fmt.Sprint("P-", 500+n), 3+n, 2+h.IntN(6), "RFF+ON:"+order.number+"'"))
	}
	add("deposit", trade{code: "386", number: "D-600", day: 10, quantity: 3})
	add("final invoice", trade{code: "380", number: "F-700", day: 12, quantity: 25, prepaid: 30 * h.IntN(2)})
	if h.IntN(3) == 0 {
		add("carried balance", trade{code: "380", number: "B-800", day: 20, quantity: 1, description: "Previous balance"})
	}
}

func TestAScanNamesTheSameDuplicatesAsAGateway(t *testing.T) {
	seed := *historySeed
	h := &history{Rand: rand.New(rand.NewPCG(uint64(seed), 0))}
	addresses := `[{qualifier: "14", id: %q}, {qualifier: ZZ, id: %q}]`
	configuration := fmt.Sprintf("{kind: Organisation, id: north, name: North, identifiers: "+addresses+"}\n", buyer, "BUYER")
	for supplier := range generatedSuppliers {
		advices, _ := advice.History(seed*generatedSuppliers + supplier)
		gln := advices[0].Supplier
		configuration += fmt.Sprintf("---\n{kind: Partner, id: p%s, organisation: north, documents: {opt_in: [order]}, identifiers: "+
			addresses+"}\n", gln, gln, gln)
		h.addInvoices(supplier, gln)
		h.addPurchases(supplier, gln)
		for i, a := range advices {
			h.add(gln, a.Story, a.Text(gln, 1+i), a.Issued)
		}
	}
	slices.SortStableFunc(h.arrivals, func(a, b arrival) int { return a.sent.Compare(b.sent) })

	r := webtest.New(t)
	r.Gateway.Formats = formats.All(nil)
	r.MustApply(configuration)
	files, outcomes, documents := folder{}, map[string]string{}, map[string]string{}
	for _, a := range h.arrivals {
		files[a.name] = a.text
		if r.Receive("p"+a.sender, "", a.text).Posted == 1 {
			documents[a.name] = r.One(`select max(document_id::text) from document`)
			continue
		}
		outcomes[a.name] = r.One(fmt.Sprintf(`select coalesce(max(action || ' ' || rule), 'not decided')
			from document_decision where payload_sha256 = '\x%x'`, webtest.SHA256(a.text)))
	}
	r.Assess()
	blocked := r.One(`select string_agg(document_id::text, ' ') from payment
		where status = 'blocked' and (reasons @> '[{"code": "possible-duplicate"}]' or reasons @> '[{"twice": true}]')`)
	for name, id := range documents {
		if strings.Contains(blocked, id) {
			outcomes[name] = "block"
		}
	}

	result := files.scan(t)
	if len(result.Unreadable) > 0 {
		t.Fatal(result.Unreadable)
	}
	found, rules, originals := map[string]string{}, map[string]string{}, map[string]string{}
	for _, g := range result.Groups {
		for _, m := range g.Members[1:] {
			rule, isRule := postingRule(m.Reason.Code)
			switch {
			case isRule:
				found[m.Source.Path] = rule.Action.String() + " " + rule.Name
			case m.Certain: // a copy of a held message is held like it
				found[m.Source.Path] = outcomes[g.Members[m.Repeats].Source.Path]
			case m.CreditedBy == nil:
				found[m.Source.Path] = "block"
				rules[m.Source.Path] = m.Rule
				originals[m.Source.Path] = documents[g.Members[m.Repeats].Source.Path]
			}
		}
	}
	counts := map[string]int{}
	for _, a := range h.arrivals {
		counts[cmp.Or(outcomes[a.name], "post")]++
		if outcomes[a.name] == "block" {
			counts["block "+a.story]++
			// Of several originals, the gateway names the oldest and the scan the closest.
			rule, original, _ := strings.Cut(r.One(`select concat(reasons -> 0 ->> 'rule', ' ', reasons -> 0 ->> 'original')
				from payment where document_id = '`+documents[a.name]+`'`), " ")
			if original == "" || original == originals[a.name] {
				counts["rule "+rule]++
				if rule != rules[a.name] {
					t.Errorf("%s (%s): the scan names rule %q, the gateway %q", a.name, a.story, rules[a.name], rule)
				}
			}
		}
		if found[a.name] != outcomes[a.name] {
			t.Errorf("%s (%s): the scan has %q, the gateway %q\n%s", a.name, a.story, found[a.name], outcomes[a.name], a.text)
		}
	}
	t.Logf("%d files: %v", len(files), counts)
	for _, outcome := range []string{"post", "block", "absorb repeat-in-other-form", "hold same-number-other-content",
		"hold resembles-earlier", "hold shipment-already-announced", "block invoice for an order", "block final invoice",
		"block carried balance", "rule same-content", "rule similar-number", "rule deposit-omitted", "rule carried-balance"} {
		if counts[outcome] == 0 {
			t.Errorf("no generated file has the outcome %q", outcome)
		}
	}
}

func postingRule(name string) (posting.Rule, bool) {
	for _, table := range posting.Tables() {
		for _, rule := range table.Rules {
			if rule.Name == name {
				return rule, true
			}
		}
	}
	return posting.Rule{}, false
}
