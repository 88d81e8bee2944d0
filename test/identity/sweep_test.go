//go:build integration

package identity_test

import (
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/edigw/edigw/edi/msgtype"
)

var share = flag.Float64("sweep", 0.01, "the `share` of the sweep's resends that are sent; 1 sends all")

// pairsPerDocument is the number of random pairs of changes that the sweep makes to each document.
const pairsPerDocument = 40

// The meanings of changes, beside those of values.
const (
	spelling = "spelling" // of the number
	year     = "year"
	sender   = "sender" // of the interchange
)

// change turns a sample into the first and the second document of a pair.
type change struct {
	name          string
	meanings      []string
	first, second []func(line, place int, v *value)
}

func (c change) and(d change) change {
	return change{c.name + ", " + d.name, slices.Concat(c.meanings, d.meanings), slices.Concat(c.first, d.first),
		slices.Concat(c.second, d.second)}
}

func (c change) touches(meanings ...string) bool {
	return slices.ContainsFunc(c.meanings, func(m string) bool { return slices.Contains(meanings, m) })
}

func (c change) only(meanings ...string) bool {
	return !slices.ContainsFunc(c.meanings, func(m string) bool { return !slices.Contains(meanings, m) })
}

func apply(s sample, edits []func(line, place int, v *value)) sample {
	for _, f := range edits {
		s = s.edit(f)
	}
	return s
}

var day = regexp.MustCompile(`^2026-?1\d-?\d\d`)

// altered returns another value of the same form.
func altered(text string) string {
	other := func(c byte) string {
		switch {
		case c >= '0' && c < '9', c >= 'A' && c < 'Z', c >= 'a' && c < 'z':
			return string(c + 1)
		case c == '9':
			return "7"
		}
		return "X" + string(c)
	}
	if end := len(day.FindString(text)); end > 0 {
		return text[:end-1] + other(text[end-1]) + text[end:]
	}
	if text == "§" {
		return "39520410000#777"
	}
	return other(text[0]) + text[1:]
}

// otherKinds gives some real codes for each code that says what kind of document a message is.
var otherKinds = map[string][]string{"380": {"381", "384", "388", "325"}, "381": {"380", "396"}, "DI": {"CR", "DR", "CO"},
	"TD01": {"TD04", "TD24"}, "TD07": {"TD08"}, "351": {"345", "35E"}, "false": {"true"}}

// changesOf lists each change, addition and removal of a value, of a segment and of a party.
func changesOf(s sample) (list []change) {
	add := func(name string, meanings []string, selected func(i, j int) bool, to func(string) string) {
		edit := []func(i, j int, v *value){func(i, j int, v *value) {
			if selected(i, j) && v.text != "" && v.meaning != function {
				v.text = to(v.text)
			}
		}}
		if to("A") != "" {
			list = append(list, change{name: "change " + name, meanings: meanings, second: edit})
			return
		}
		list = append(list, change{name: "remove " + name, meanings: meanings, second: edit},
			change{name: "add " + name, meanings: meanings, first: edit})
	}
	removed := func(string) string { return "" }
	parties := map[string]bool{}
	for i, l := range s.lines {
		for j, v := range l.values {
			if v.text == "" || v.meaning == function {
				continue
			}
			name := fmt.Sprintf("%s[%d]=%s", l.head, j+1, v.text)
			here := func(line, place int) bool { return line == i && place == j }
			add(name, []string{v.meaning}, here, altered)
			add(name, []string{v.meaning}, here, removed)
			switch {
			case v.meaning == number:
				add(name+" to another spelling", []string{spelling}, here, func(n string) string { return strings.Replace(n, "D", "d-0", 1) })
			case v.meaning == date && day.MatchString(v.text):
				add(name+" by months", []string{date}, here, strings.NewReplacer("2026-11", "2026-07", "202611", "202607").Replace)
				add(name+" by a year", []string{year}, here, strings.NewReplacer("2026", "2025").Replace)
			case v.meaning == kind:
				for _, code := range otherKinds[v.text] {
					add(name+" to "+code, []string{kind}, here, func(string) string { return code })
				}
			}
		}
		plain := !slices.ContainsFunc(l.values, func(v value) bool { return v.meaning != l.meaning })
		if len(l.values) > 1 && plain {
			add("segment "+l.head+l.values[0].separator+l.values[0].text, []string{l.meaning}, func(line, _ int) bool { return line == i }, removed)
		}
		if strings.HasPrefix(l.meaning, "@") && !parties[l.meaning] {
			parties[l.meaning] = true
			meaning := strings.Split(l.meaning, ".")[0]
			inParty := func(line, _ int) bool { return s.lines[line].meaning == l.meaning }
			identifying := func(line, place int) bool { // not a qualifier or code
				return inParty(line, place) && len(s.lines[line].values[place].text) > 4
			}
			add("party "+l.meaning, []string{meaning}, identifying, altered)
			add("party "+l.meaning, []string{meaning}, inParty, removed)
		}
	}
	for i := range list {
		list[i].meanings = []string{strings.Split(list[i].meanings[0], ".")[0]}
	}
	return append(list, change{name: "change the sender", meanings: []string{sender}})
}

// withPairs adds random pairs of changes. Every other pair has a change of the issuer, which is the most likely to matter.
func withPairs(list []change, random *rand.Rand) []change {
	n := len(list)
	issuers := slices.DeleteFunc(slices.Clone(list), func(c change) bool {
		return !c.touches(sender) && !(c.touches(issuer) && strings.Contains(c.name, "party"))
	})
	for i := range pairsPerDocument {
		first := list[random.IntN(n)]
		if i%2 == 0 {
			first = issuers[random.IntN(len(issuers))]
		}
		list = append(list, first.and(list[random.IntN(n)]))
	}
	return append(list, change{name: "no change"})
}

// resend is one case of the sweep.
type resend struct {
	change
	first, second sample
	sameReference bool
	as            int
	setting       string
	hasHistory    bool // the partner has sent an earlier document of each issuer, and otherwise nothing
}

func (c *resend) class() *msgtype.Class { return msgtype.ClassOf(c.first.typ.Class) }

func (c *resend) unmapped() bool { return c.first.typ.Class == "" }

// sharesOrder reports whether both documents have a line that names an order.
func (c *resend) sharesOrder() bool {
	for i, l := range c.first.lines {
		namesOrder := slices.ContainsFunc(l.values, func(v value) bool { return v.meaning == order && strings.HasPrefix(v.text, "PO") })
		if namesOrder && slices.Equal(l.values, c.second.lines[i].values) {
			return true
		}
	}
	return false
}

// issuersDiffer reports whether neither document's issuer has a name or identifier of a party that issued the other.
func (c *resend) issuersDiffer() bool {
	named := func(a, b sample) bool {
		own := a.identifiers(issuer)
		if len(own) == 0 {
			own = a.identifiers(issuer + ".2")
		}
		others := slices.Concat(b.identifiers(issuer), b.identifiers(issuer+".2"))
		return slices.ContainsFunc(own, func(id string) bool { return slices.Contains(others, id) })
	}
	return !named(c.first, c.second) && !named(c.second, c.first)
}

// keepsShape reports whether the second message has the same values as the first, some of them altered, and the same function
// or that of a copy.
func (c *resend) keepsShape() bool {
	sameFunction := c.as == original || c.as == copied && c.first.typ.Name != "860"
	return sameFunction && !strings.Contains(c.name, "add ") && !strings.Contains(c.name, "remove ")
}

// The oracle consists of the two lists below. It knows only what the samples say that their values mean.

type reason struct {
	name    string // in the table of docs/identity.md
	applies func(*resend) bool
}

// bothLive lists the reasons for which both documents may be live without a review.
var bothLive = []reason{
	{"Another number", func(c *resend) bool {
		unmappedX12 := c.unmapped() && c.first.typ.Format == msgtype.X12
		onlyRenumbered := c.only(number, sent) && c.keepsShape() && !c.unmapped() && !c.class().Series
		if onlyRenumbered && c.sameReference {
			return false
		}
		return c.touches(number) || unmappedX12 && c.touches(spelling)
	}},
	{"Another year", func(c *resend) bool { return c.touches(year) }},
	{"Another kind", func(c *resend) bool { return c.touches(kind, release) }},
	{"Another supplier", func(c *resend) bool {
		if !c.hasHistory || !c.unmapped() && !c.issuersDiffer() {
			return false
		}
		// An amount is enough only between two originals that name a supplier, or that have no items.
		hasItems := slices.ContainsFunc(c.first.lines, func(l line) bool {
			return slices.ContainsFunc(l.values, func(v value) bool { return v.meaning == goods && strings.Contains(v.text, "#") })
		})
		amountSuffices := c.as == original && (c.first.has(issuer) || c.second.has(issuer)) || !hasItems
		otherGoods := c.touches(goods) && (amountSuffices || strings.Contains(c.name, "#"))
		// Without an order, the same plain goods from another known issuer on another day are a second franchisee's fee.
		otherDay := c.as == original && c.touches(issuer) && c.touches(date) && !c.first.has(order)
		otherBusiness := otherGoods && !c.sharesOrder() || otherDay || c.unmapped() && !c.only(sender, sent)
		return c.touches(issuer, sender) && otherBusiness
	}},
	{"The next in a series", func(c *resend) bool {
		byContent := c.unmapped() && c.first.typ.Format != msgtype.EDIFACT
		unnumbered := c.unmapped() && !c.first.has(number) && !c.second.has(number)
		changed := !c.only(sender, sent) || c.as == replacement || c.as == copied && c.first.typ.Name == "860" // its original is 04
		return changed && (c.class().Series || (byContent || unnumbered) && !c.sameReference)
	}},
}

// noChange lists the reasons for which a message that differs may be absorbed.
var noChange = []reason{
	{"Another transmission", func(c *resend) bool { return c.only(c.transmission()...) }},
	{"A redated copy", func(c *resend) bool { return c.as == copied && c.only(append(c.transmission(), date, year)...) }},
	{"A despatch advice generated again", func(c *resend) bool {
		datesShipment := c.second.has(shipped) || c.second.has(label)
		return datesShipment && c.only(append(c.transmission(), date, year)...)
	}},
}

// transmission lists the meanings of the changes that are no business change.
func (c *resend) transmission() []string {
	if c.first.has(issuer) || c.first.has(issuer+".2") {
		return []string{sent, declared, sender}
	}
	return []string{sent, declared}
}

func (c *resend) explain(reasons []reason) string {
	for _, r := range reasons {
		if r.applies(c) {
			return r.name
		}
	}
	return ""
}

// run sends both documents, and returns the outcome or its reason. It returns a fault if the outcome is wrong.
func (c *resend) run(r *rig) (outcome, fault string) {
	r.forgetHistory()
	serial := r.next()
	before, after := header{reference: serial}, header{reference: serial, day: 1}
	if !c.sameReference {
		after.reference = r.next()
	}
	if c.touches(sender) {
		after.sender = "9520001000027"
	}
	r.partner.Policy.ControlReference = c.setting
	if c.hasHistory {
		r.introduce(c.first, before.sender)
		r.introduce(c.second, after.sender)
	}
	first := r.send(c.first.text(before, serial, original))
	if first.outcome == rejected {
		return rejected, ""
	}
	if first.outcome != posted {
		return first.outcome, "the first document is not posted"
	}
	outcome = r.send(c.second.text(after, serial, c.as)).outcome
	switch outcome {
	case posted:
		if r.live(first) == 1 && c.as == replacement {
			return "replaced", ""
		}
		if reason := c.explain(bothLive); reason != "" {
			return reason, ""
		}
		return outcome, "both are live"
	case reset:
		if c.only(number, spelling, sent) && c.keepsShape() {
			return outcome, "the recommended action would post a renumbered resend"
		}
	case absorbed, envelope, "formatting":
		if reason := c.explain(noChange); reason != "" {
			return reason, ""
		}
		return outcome, "a business change is absorbed"
	case held, business:
		if c.only(sent) && c.keepsShape() {
			return outcome, "an unchanged message needs a person"
		}
	}
	return outcome, ""
}

// resendsOf lists the cases of the sweep for a document.
func resendsOf(s sample, random *rand.Rand) (list []resend) {
	functions := []int{original}
	for _, as := range []int{copied, replacement} {
		if !slices.Equal(s.body(0, as), s.body(0, original)) {
			functions = append(functions, as)
		}
	}
	for _, c := range withPairs(changesOf(s), random) {
		first, second := apply(s, c.first), apply(s, c.second)
		if slices.Equal(first.body(0, original), first.body(1, original)) { // it would repeat the documents of other cases
			continue
		}
		if len(c.meanings) > 0 && !c.touches(sender) && slices.Equal(first.body(0, original), second.body(0, original)) {
			continue
		}
		for _, setting := range settings {
			for _, as := range functions {
				for _, sameReference := range []bool{true, false} {
					list = append(list, resend{c, first, second, sameReference, as, setting, false})
				}
				if c.touches(issuer, sender) {
					list = append(list, resend{c, first, second, false, as, setting, true})
				}
			}
		}
	}
	return list
}

// TestSweep sends a sample of the resends. To send all, run it with -sweep 1 -timeout 0.
func TestSweep(t *testing.T) {
	t.Parallel()
	var mu sync.Mutex
	outcomes, total := map[string]int{}, 0
	t.Cleanup(func() {
		t.Logf("%d pairs", total)
		for _, outcome := range slices.Sorted(maps.Keys(outcomes)) {
			t.Logf("%7d %s", outcomes[outcome], outcome)
		}
	})
	for i, typ := range allTypes() {
		t.Run(nameOf(typ), func(t *testing.T) {
			t.Parallel()
			random := rand.New(rand.NewPCG(100, uint64(i)))
			all := slices.Concat(resendsOf(loadSample(t, typ, false), random), resendsOf(loadSample(t, typ, true), random))
			all = slices.DeleteFunc(all, func(c resend) bool {
				unchangedCopy := c.name == "no change" && c.as == copied && c.sameReference && c.setting == "unique"
				return random.Float64() >= *share && !unchangedCopy
			})
			// The database is emptied now and then, because its plans were made for empty tables.
			for part := range slices.Chunk(all, 200) {
				t.Run("", func(t *testing.T) {
					r := newRig(t)
					for _, c := range part {
						outcome, fault := c.run(r)
						if fault != "" {
							t.Errorf("%s: %s (same reference %v, function %d, %s, history %v)", fault, c.name, c.sameReference, c.as, c.setting,
								c.hasHistory)
							outcome = "FAULT: " + fault
						}
						mu.Lock()
						outcomes[outcome]++
						total++
						mu.Unlock()
					}
				})
			}
		})
	}
}

// Otherwise the sweep would count the resends of a sample as rejected, and check nothing.
func TestEverySampleIsPosted(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.eachDocument(func(s sample) {
		serial := r.next()
		r.expect(posted, s.text(header{reference: serial}, serial, original))
	})
}

func TestManualListsTheReasonsOfTheSweep(t *testing.T) {
	t.Parallel()
	page, err := os.ReadFile("../../docs/identity.md")
	if err != nil {
		t.Fatal(err)
	}
	var documented, want []string
	for _, row := range regexp.MustCompile(`(?m)^\| \*\*(.+?)\*\* \| (Posted|Absorbed) \|`).FindAllStringSubmatch(string(page), -1) {
		documented = append(documented, row[1]+": "+row[2])
	}
	for _, r := range bothLive {
		want = append(want, r.name+": Posted")
	}
	for _, r := range noChange {
		want = append(want, r.name+": Absorbed")
	}
	if !slices.Equal(documented, want) {
		t.Errorf("the manual lists %q, want %q", documented, want)
	}
}
