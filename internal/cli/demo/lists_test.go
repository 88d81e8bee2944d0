//go:build integration && long

package demo_test

import (
	"cmp"
	"encoding/csv"
	"encoding/json"
	"io"
	"maps"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/shopspring/decimal"
	"golang.org/x/net/html"

	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/server"
	"github.com/edigw/edigw/internal/testkit"
	"github.com/edigw/edigw/internal/testkit/pgtest"
	"github.com/edigw/edigw/internal/testkit/site"
	"github.com/edigw/edigw/internal/testkit/wait"
	"github.com/edigw/edigw/internal/testkit/webtest"
	"github.com/edigw/edigw/internal/transport/client"
)

// The crawler visits a limited number of pages that differ only in their IDs, or in the values of their filters.
const pagesWithOtherIDs, pagesWithOtherValues, maxFilters = 8, 13, 3

const countsCachedFor = 12 // seconds

func TestEveryCountListAndExportOfTheHistoryHaveTheSameRows(t *testing.T) {
	c := &crawler{t: t, pages: map[string]*page{}, shapes: map[string]int{}, queued: map[string]bool{}, compared: map[string]int{}}
	c.signIn(startWithHistory(t))
	for c.enqueue("/"); len(c.queue) > 0; c.queue = c.queue[1:] {
		c.visit(c.queue[0])
	}
	t.Logf("%d pages; compared: %v", len(c.queued), c.compared)
	// The crawler must not go blind if the markup changes.
	for _, kind := range []string{"count of /queue", "count of /invoices", "count of /messages", "count of /reports/prevented",
		"export of /invoices", "export of /documents", "export of /reports/prevented", "negative amount"} {
		if c.compared[kind] == 0 {
			t.Errorf("no %s was compared", kind)
		}
	}
}

// startWithHistory runs the demo, and returns the link with which its first administrator signs in.
func startWithHistory(t *testing.T) string {
	edigw := site.Program{Binary: testkit.Binary(t), DataDir: pgtest.Dir(t)}
	demo := site.Start(t, edigw.Command("demo", "--history", "--color", "never"))
	t.Cleanup(func() { demo.Stop(t) })
	wait.Progress(t, "the history is loaded", func() (string, bool) {
		var written time.Time
		segments, _ := filepath.Glob(filepath.Join(server.EmbeddedDir(edigw.DataDir), "*", "pg_wal", "0*"))
		for _, name := range segments {
			if info, err := os.Stat(name); err == nil && info.ModTime().After(written) {
				written = info.ModTime()
			}
		}
		return written.String(), demo.State() != nil || strings.Contains(demo.Log(), "Ctrl-C")
	})
	demo.AwaitLog(t, "edigw queue")
	printed := func(pattern string) string { return regexp.MustCompile(pattern).FindStringSubmatch(demo.Log())[1] }
	local, err := client.New(client.Endpoint{DataDir: edigw.DataDir})
	must(t, err)
	sendCreditNote(t, local, printed(`INGRESS=(\S+)`), printed(`TOKEN=(\S+)`))
	return printed(`console +(\S+)`)
}

// sendCreditNote adds a credit note and its duplicate, which the history lacks.
func sendCreditNote(t *testing.T, local *client.Client, ingress, token string) {
	for _, reference := range []string{"CREDIT1", "CREDIT2"} {
		text := strings.Replace(webtest.Invoice{Reference: reference, Number: "GS-1", Total: "100.00"}.Text(), "BGM+380", "BGM+381", 1)
		request, err := http.NewRequestWithContext(t.Context(), http.MethodPost, ingress, strings.NewReader(text))
		must(t, err)
		request.Header.Set("Authorization", "Bearer "+token)
		resp, err := http.DefaultClient.Do(request)
		must(t, err)
		must(t, resp.Body.Close())
	}
	wait.Until(t, "the report counts the credit note", func() bool {
		var report api.PreventedReport
		_, err := local.Call(t.Context(), http.MethodGet, "/reports/prevented", url.Values{"period": {"7d"}}, nil, &report)
		return err == nil && report.Total.CreditNotes > 0
	})
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

type crawler struct {
	t       *testing.T
	browser *http.Client
	origin  string

	pages    map[string]*page // nil for a file
	queue    []string
	queued   map[string]bool
	shapes   map[string]int // how many addresses of each shape have been queued
	compared map[string]int
}

// page holds the elements of a page in document order.
type page struct {
	address  *url.URL // after redirects
	elements []*html.Node
}

func (c *crawler) signIn(link string) {
	address, err := url.Parse(link)
	must(c.t, err)
	jar, err := cookiejar.New(nil)
	must(c.t, err)
	c.browser, c.origin = &http.Client{Jar: jar}, "http://"+address.Host
	const password = "ledger lantern orchard"
	resp, err := c.browser.PostForm(c.origin+"/welcome", url.Values{"link": address.Query()["link"], "person": {"admin"},
		"password": {password}, "again": {password}})
	must(c.t, err)
	must(c.t, resp.Body.Close())
}

func (c *crawler) get(address string) (*http.Response, string) {
	resp, err := c.browser.Get(c.origin + address)
	must(c.t, err)
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	must(c.t, err)
	if resp.StatusCode != http.StatusOK {
		c.t.Errorf("%s has the status %d", address, resp.StatusCode)
	}
	return resp, string(body)
}

func (c *crawler) open(address string) *page {
	address, _, _ = strings.Cut(address, "#")
	if p, known := c.pages[address]; known {
		return p
	}
	resp, body := c.get(address)
	if c.pages[address] = nil; resp.Header.Get("Content-Disposition") != "" {
		return nil
	}
	root, err := html.Parse(strings.NewReader(body))
	must(c.t, err)
	c.pages[address] = &page{resp.Request.URL, within(root, "")}
	return c.pages[address]
}

var identifier = regexp.MustCompile(`[0-9a-f]{8}-[0-9a-f-]{27}|[0-9a-f]{20,}|^/messages/.*`)

// enqueue adds an address, unless enough like it have been added.
func (c *crawler) enqueue(address string) {
	u, err := url.Parse(address)
	must(c.t, err)
	query := u.Query()
	for name := range query {
		if query.Get(name) == "" || name == "queue" || name == "cursor" {
			query.Del(name)
		}
	}
	u.RawQuery, u.Fragment = query.Encode(), ""
	shape, limit := identifier.ReplaceAllString(u.Path, "ID"), pagesWithOtherValues
	if shape != u.Path {
		limit = pagesWithOtherIDs
	}
	if parts := strings.Split(u.Path, "/"); len(parts) > 3 && parts[1] == "partners" { // a tab
		shape, limit = "/partners/ID/"+parts[3], 1
	}
	shape += "?" + strings.Join(slices.Sorted(maps.Keys(query)), "&")
	if query.Has("problem") {
		limit = api.MaxLimit
	} else if len(query) > 1 && !query.Has("partner") || len(query) > 2 && !query.Has("issue_to") {
		limit = 1
	}
	if c.queued[u.String()] || c.shapes[shape] >= limit || len(query) > maxFilters {
		return
	}
	c.queued[u.String()] = true
	c.shapes[shape]++
	c.queue = append(c.queue, u.String())
}

func (c *crawler) visit(address string) {
	p := c.open(address)
	if p == nil {
		return
	}
	for i, e := range p.elements {
		if e.Data == "form" && attribute(e, "method") == "" {
			c.fillIn(p, e)
		}
		target := attribute(e, "href")
		if e.Data != "a" || !strings.HasPrefix(target, "/") {
			continue
		}
		if path, _, _ := strings.Cut(target, "?"); strings.HasSuffix(path, "/export") && !identifier.MatchString(path) {
			c.compareExport(p, i, target)
			continue
		}
		if _, ok := countOf(e); ok {
			c.compareCount(address, e)
		}
		c.enqueue(target)
	}
}

// fillIn submits the filters of an unfiltered page with each option and checkbox, and each partner also with a week.
func (c *crawler) fillIn(p *page, form *html.Node) {
	if p.address.RawQuery != "" {
		return
	}
	action := attribute(form, "action")
	if action == "" {
		action = p.address.Path
	}
	var dates []string
	for _, input := range within(form, "input") {
		switch attribute(input, "type") {
		case "date":
			dates = append(dates, attribute(input, "name"))
		case "checkbox":
			c.enqueue(api.WithQuery(action, attribute(input, "name"), attribute(input, "value")))
		}
	}
	daysAgo := func(n int) string { return time.Now().UTC().AddDate(0, 0, -n).Format(time.DateOnly) }
	for _, list := range within(form, "select") {
		for _, option := range within(list, "option") {
			value := attribute(option, "value")
			if len(option.Attr) == 0 {
				value = textOf(option)
			}
			address := api.WithQuery(action, attribute(list, "name"), value)
			if c.enqueue(address); len(dates) > 1 && attribute(list, "name") == "partner" {
				c.enqueue(api.WithQuery(address, dates[len(dates)-2], daysAgo(14), dates[len(dates)-1], daysAgo(8)))
			}
		}
	}
}

var (
	leadingCount = regexp.MustCompile(`(^|\()\d{1,3}( \d{3})*($|[ )])`) // or one in parentheses
	duration     = regexp.MustCompile(`\d+ (hours?|days?)\b`)
	digits       = regexp.MustCompile(`\d+`)
)

// countOf returns the count that a link states, or that stands directly behind it.
func countOf(link *html.Node) (int, bool) {
	if hasAttribute(link, "data-remove") || attribute(link, "aria-current") == "true" { // the filter is set, and the link removes it
		return 0, false
	}
	candidates := within(link, "")
	for next := link.NextSibling; next != nil && (next.Type == html.ElementNode || strings.TrimSpace(next.Data) == ""); next = next.NextSibling {
		if next.Type == html.ElementNode {
			candidates = append(candidates, next)
			break
		}
	}
	text := leadingCount.FindString(textOf(link))
	if i := slices.IndexFunc(candidates, func(e *html.Node) bool { return hasClass(e, "count") || e.Data == "strong" }); i >= 0 {
		text = leadingCount.FindString(textOf(candidates[i]))
	} else if path, _, _ := strings.Cut(attribute(link, "href"), "?"); identifier.MatchString(path) || duration.MatchString(textOf(link)) {
		return 0, false // the number or title of one item, or a period
	}
	n, err := strconv.Atoi(strings.NewReplacer("(", "", ")", "", " ", "").Replace(text))
	return n, err == nil
}

// compareCount compares the count of a link on the page at an address with its list. The gateway's background jobs can
// change the queue, whose counts are cached, so it reports only a difference that lasts.
func (c *crawler) compareCount(address string, link *html.Node) {
	target, text := attribute(link, "href"), digits.ReplaceAllString(textOf(link), "")
	list, fragment, _ := strings.Cut(target, "#")
	if c.open(list) == nil {
		return
	}
	c.compared["count of "+identifier.ReplaceAllString(c.open(list).address.Path, "ID")]++
	for tries := 1; ; tries++ {
		p := c.open(list)
		start := slices.IndexFunc(p.elements, func(e *html.Node) bool { return attribute(e, "id") == fragment })
		rows := c.rows(p, max(0, start))
		count, _ := countOf(link)
		if len(rows) == count || len(rows) == 1 && rows[0].enumerates(count) {
			return
		}
		if tries == countsCachedFor || tries > 1 && c.t.Failed() {
			c.t.Errorf("%s: %q counts %d, and opens %d rows at %s", address, textOf(link), count, len(rows), target)
			return
		}
		time.Sleep(time.Second)
		clear(c.pages)
		c.open(list)
		for _, e := range c.open(address).elements {
			if attribute(e, "href") == target && digits.ReplaceAllString(textOf(e), "") == text {
				link = e
			}
		}
	}
}

// row holds the texts of cells by their column's heading.
type row map[string]string

// enumerates reports whether the row is a gap that names n missing references.
func (r row) enumerates(n int) bool {
	return r["Missing"] != "" && strings.Count(r["Missing"], ", ")+1 == n
}

// rows returns the rows of the first list that follows an element of a page, with those of its further pages.
func (c *crawler) rows(p *page, start int) (rows []row) {
	first := slices.IndexFunc(p.elements[start:], func(e *html.Node) bool { return hasAttribute(e, "data-row") })
	if first < 0 {
		return nil
	}
	table := p.elements[start+first].Parent.Parent
	for id := attribute(table, "id"); ; {
		rows = append(rows, rowsOf(table)...)
		after := p.elements[max(0, slices.Index(p.elements, table)):]
		next := slices.IndexFunc(after, func(e *html.Node) bool { return attribute(e, "rel") == "next" })
		if next < 0 || slices.ContainsFunc(after[1:next], func(e *html.Node) bool { return table != nil && e.Data == "table" }) {
			return rows
		}
		p, table = c.open(attribute(after[next], "href")), nil
		if i := slices.IndexFunc(p.elements, func(e *html.Node) bool { return e.Data == "table" && attribute(e, "id") == id }); i >= 0 {
			table = p.elements[i]
		}
	}
}

func rowsOf(table *html.Node) (rows []row) {
	var headings []string
	for _, tr := range within(table, "tr") {
		var cells []string
		for cell := range tr.ChildNodes() {
			if cell.Type == html.ElementNode {
				cells = append(cells, textOf(cell))
			}
		}
		if tr.Parent.Data == "thead" {
			headings = cells
		} else if hasAttribute(tr, "data-row") {
			r := row{}
			for i, heading := range headings[:min(len(headings), len(cells))] {
				r[heading] += cells[i]
			}
			rows = append(rows, r)
		}
	}
	return rows
}

// compareExport compares a file with the list that follows its link, which is the element at of a page.
func (c *crawler) compareExport(p *page, at int, target string) {
	if strings.Contains(target, "format=ubl") { // an archive of the invoices to book, which is no copy of the list
		return
	}
	listed := c.rows(p, at)
	resp, body := c.get(target)
	exported := c.parseExport(resp.Header.Get("Content-Type"), body)
	c.compared["export of "+p.address.Path]++
	var got, want []string
	if len(exported) > 0 && exported[0]["transport_retries"] != "" { // the file has the retries in rows of their own
		for heading, column := range map[string]string{"Duplicate invoices": "duplicate_invoices", "Duplicate credit notes": "duplicate_credit_notes",
			"Refused changes": "refused_changes", "Transport retries": "transport_retries", "Amount": "duplicate_invoice_amount",
			"Credit amount": "duplicate_credit_note_amount", "Refused increase": "refused_increase_amount"} {
			got, want = append(got, column+" "+sum(exported, column)), append(want, column+" "+sum(listed, heading))
		}
	} else {
		got, want = c.numbersAndAmounts(exported, listed)
	}
	slices.Sort(got)
	slices.Sort(want)
	if !slices.Equal(got, want) {
		c.t.Errorf("%s lists %d rows, and %s has %d.\nonly listed: %.300q\nonly exported: %.300q", p.address.RequestURI(), len(want), target, len(got),
			without(want, got), without(got, want))
	}
}

// numbersAndAmounts returns the number of each row and, if the file has one for each document, its signed amount.
func (c *crawler) numbersAndAmounts(exported, listed []row) (got, want []string) {
	column := ""
	for _, name := range []string{"amount", "signed_amount"} {
		if len(exported) > 0 && slices.Contains(slices.Collect(maps.Keys(exported[0])), name) {
			column = name
		}
	}
	for _, r := range exported {
		if r["line"] == "" || r["line"] == "1" {
			amount := amountIn(r[column])
			if isBooked := r["live"] != "false" && r["test"] != "true"; column == "signed_amount" && !isBooked {
				if r[column] != "" {
					c.t.Errorf("%s is not live, but adds %s to the sum", r["number"], r[column])
				}
				amount = amountIn(cmp.Or(r["payable"], r["tax_inclusive"], r["tax_exclusive"])) // the list still shows it
				if msgtype.EffectOf(r["type_code"]) == msgtype.Credit {
					amount = amount.Abs().Neg()
				}
			}
			got = append(got, r["number"]+" "+amount.String())
		}
	}
	for _, r := range listed {
		var number, amount string
		for heading, text := range r {
			if heading == "Number" {
				number = numberLabels.ReplaceAllString(text, "")
			} else if strings.HasPrefix(heading, "Amount") && column != "" {
				amount = text
			}
		}
		if amountIn(amount).IsNegative() {
			c.compared["negative amount"]++
		}
		want = append(want, number+" "+amountIn(amount).String())
	}
	return got, want
}

func (c *crawler) parseExport(contentType, body string) (rows []row) {
	if !strings.HasPrefix(contentType, "text/csv") {
		for line := range strings.Lines(body) {
			var document struct{ Number string }
			must(c.t, json.Unmarshal([]byte(line), &document))
			rows = append(rows, row{"number": document.Number})
		}
		return rows
	}
	records, err := csv.NewReader(strings.NewReader(body)).ReadAll()
	must(c.t, err)
	for _, record := range records[1:] {
		r := row{}
		for i, heading := range records[0] {
			r[heading] = record[i]
		}
		rows = append(rows, r)
	}
	return rows
}

var (
	amount       = regexp.MustCompile(`-?\d+(\.\d+)?`)
	numberLabels = regexp.MustCompile(`^Acknowledgement$|^No number$|^Credit( note)? | Credit note$`)
)

// amountIn returns the first number in a text, or zero.
func amountIn(text string) decimal.Decimal {
	n, _ := decimal.NewFromString(amount.FindString(strings.NewReplacer(" ", "", "−", "-").Replace(text)))
	return n
}

func sum(rows []row, column string) string {
	var total decimal.Decimal
	for _, r := range rows {
		total = total.Add(amountIn(r[column]))
	}
	return total.String()
}

func without(list, others []string) []string {
	list = slices.Clone(list)
	for _, other := range others {
		if i := slices.Index(list, other); i >= 0 {
			list = slices.Delete(list, i, i+1)
		}
	}
	return list[:min(len(list), 5)]
}

// within returns the elements below n that have a tag, or all of them.
func within(n *html.Node, tag string) (elements []*html.Node) {
	if n == nil {
		return nil
	}
	for e := range n.Descendants() {
		if e.Type == html.ElementNode && (tag == "" || e.Data == tag) {
			elements = append(elements, e)
		}
	}
	return elements
}

// textOf returns the text of an element, without the names of keys.
func textOf(n *html.Node) string {
	var text strings.Builder
	for e := range n.Descendants() {
		if e.Type == html.TextNode && e.Parent.Data != "kbd" {
			text.WriteString(e.Data)
		}
	}
	return strings.Join(strings.Fields(text.String()), " ")
}

func attribute(e *html.Node, name string) string {
	if i := slices.IndexFunc(e.Attr, func(a html.Attribute) bool { return a.Key == name }); i >= 0 {
		return e.Attr[i].Val
	}
	return ""
}

func hasAttribute(e *html.Node, name string) bool {
	return slices.ContainsFunc(e.Attr, func(a html.Attribute) bool { return a.Key == name })
}

func hasClass(e *html.Node, class string) bool {
	return slices.Contains(strings.Fields(attribute(e, "class")), class)
}
