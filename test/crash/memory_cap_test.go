//go:build integration && long && linux

package crash_test

import (
	"archive/zip"
	"bytes"
	"crypto/rand"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	ubl "github.com/edigw/edigw/bench/invoic"
	benchsite "github.com/edigw/edigw/bench/site"
	"github.com/edigw/edigw/internal/testkit/wait"
)

const (
	memoryCap               = 512 << 20
	mostLines, mostPackages = 324_900, 449_900
	xmlLines                = 150_000
)

var allWorkloads = flag.Bool("all-workloads", false, "also run the slowest workloads of TestLargeDocumentsUnderAMemoryCap")

// longMessage returns an interchange with one message, which has a header, n items and a summary.
func longMessage(p partner, kind, bgm string, n int, item func(i int) string, summary string) string {
	var b strings.Builder
	fmt.Fprintf(&b, "UNH+1+%s:D:96A:UN:EAN008'BGM+%s+9'DTM+137:20261127:102'NAD+SU+%s::9'NAD+BY+9520002000019::9'", kind, bgm, p.address())
	for i := range n {
		b.WriteString(item(i + 1))
	}
	b.WriteString(summary)
	return fmt.Sprintf("UNB+UNOC:3+%s:14+9520002000019:14+261129:1015+LONG'%sUNT+%d+1'UNZ+1+LONG'", p.address(), &b, strings.Count(b.String(), "'")+1)
}

func longInvoice(p partner) string {
	return longMessage(p, "INVOIC", "380+LONG", mostLines, func(i int) string {
		line := fmt.Sprintf("LIN+%d++9520000001018:EN'QTY+47:1'MOA+203:1.00'", i)
		if i == 1 {
			return "CUX+2:EUR:4'" + line
		}
		return line
	}, fmt.Sprintf("UNS+S'MOA+77:%d.00'MOA+79:%[1]d.00'", mostLines))
}

func longDespatchAdvice(p partner) string {
	return longMessage(p, "DESADV", "351+LONG", mostPackages, func(i int) string { return fmt.Sprintf("CPS+%d'PAC+1++CT'", i) }, "")
}

// longXMLInvoice returns invoice n with xmlLines further lines, whose text is near the limit for a document.
func longXMLInvoice(n int64) string {
	var lines strings.Builder
	note := strings.Repeat(`"`, 170) // twice as long in the stored JSON
	for i := range xmlLines {
		fmt.Fprintf(&lines, `<cac:InvoiceLine><cbc:ID>%d</cbc:ID><cbc:Note>%s</cbc:Note><cbc:InvoicedQuantity unitCode="H87">1`+
			`</cbc:InvoicedQuantity><cbc:LineExtensionAmount currencyID="EUR">0</cbc:LineExtensionAmount></cac:InvoiceLine>`, i+2, note)
	}
	return strings.Replace(string(ubl.UBL(n, 1, nil)), "</Invoice>", lines.String()+"</Invoice>", 1)
}

// killAbove kills the program, as a container's limit would, once its resident memory has exceeded limit bytes. It
// reads the kernel's high-water mark, so it misses no peak between two readings.
//
// A cgroup would need privileges. RLIMIT_DATA also counts address space that Go has returned to the system.
func (p *program) killAbove(t *testing.T, limit int64) {
	var supervisor sync.WaitGroup
	t.Cleanup(supervisor.Wait)
	supervisor.Go(func() {
		for ; t.Context().Err() == nil; time.Sleep(10 * time.Millisecond) {
			if peak, err := benchsite.PeakMemory(p.process.Pid()); err != nil || peak > limit {
				t.Errorf("killing the gateway at a peak RSS of %d MiB: %v", peak>>20, errors.Join(err, p.process.Process.Kill()))
				return
			}
		}
	})
}

// answering returns a request that reports 200 if it gets the wanted status, for atOnce with requests of several kinds.
func answering(want int, request func() (answer, error)) func() (answer, error) {
	return func() (answer, error) {
		a, err := request()
		if a.status == want {
			a.status = http.StatusOK
		} else if err == nil && a.status == http.StatusOK {
			err = fmt.Errorf("want status %d", want)
		}
		return a, err
	}
}

// atOnce runs requests concurrently. Each must get the wanted status or 503, and at least one the wanted status. It
// returns the responses with that status.
func atOnce(t *testing.T, want int, requests ...func() (answer, error)) (good []answer) {
	t.Helper()
	answers, errs := make([]answer, len(requests)), make([]error, len(requests))
	var wg sync.WaitGroup
	for i, request := range requests {
		wg.Go(func() { answers[i], errs[i] = request() })
	}
	wg.Wait()
	for i, a := range answers {
		switch {
		case errs[i] == nil && a.status == want:
			good = append(good, a)
		case errs[i] != nil || a.status != http.StatusServiceUnavailable || a.header.Get("Retry-After") == "":
			t.Errorf("request %d: got %d %.300s, %v; want %d or 503", i, a.status, a.body, errs[i], want)
		case !strings.Contains(a.body, "too-many-at-once") && !strings.Contains(a.body, "busy"):
			t.Errorf("request %d was not refused for lack of memory, so it may have timed out: %.300s", i, a.body)
		}
	}
	if len(good) == 0 {
		t.Fatalf("no request got status %d", want)
	}
	t.Logf("%d of %d requests got status %d", len(good), len(requests), want)
	return good
}

// The gateway has the default settings, for which the manual asks for 512 MiB. The test runs alone, because the gateway
// needs a whole core to commit these documents within their deadlines.
func TestLargeDocumentsUnderAMemoryCap(t *testing.T) {
	site, dir := newSite(t, 9), t.TempDir()
	site.apply(t, strings.ReplaceAll(partnersYAML(9), "types: [INVOIC]\n", ""))
	gateway := startIn(t, dir, "EDIGW_DATABASE_URL="+site.url, "GOMAXPROCS=2", ownSession, defaultPool)
	gateway.killAbove(t, memoryCap)
	var access struct{ Token string }
	if file, err := os.ReadFile(filepath.Join(dir, "api.json")); err != nil || json.Unmarshal(file, &access) != nil {
		t.Fatalf("read the API token: %v", err)
	}
	session := operatorSession(t, site)
	deliver := func(p partner, payload string) func() (answer, error) {
		return func() (answer, error) {
			return postedWithin(largeTimeout, p.request(t, gateway, &text{strings.NewReader(payload), int64(len(payload))}))
		}
	}
	get := func(path string) func() (answer, error) {
		return func() (answer, error) {
			r, err := http.NewRequestWithContext(t.Context(), http.MethodGet, gateway.operations+path, nil)
			if err != nil {
				return answer{}, err
			}
			if strings.HasPrefix(path, "/api/") {
				r.Header.Set("Authorization", "Bearer "+access.Token)
			} else {
				r.AddCookie(session)
			}
			return postedWithin(largeTimeout, r)
		}
	}
	workload := func(name string, f func(t *testing.T)) {
		if !t.Run(name, func(t *testing.T) {
			f(t)
			t.Logf("peak RSS so far: %d MiB", gateway.peak(t)>>20)
		}) {
			t.FailNow()
		}
	}
	slowWorkload := func(name string, f func(t *testing.T)) {
		if *allWorkloads {
			workload(name, f)
		}
	}
	invoicer := site.partner(t)
	// The small invoices come from the sender of a large one, and from a partner that sends nothing else.
	unharmed := []func(*testing.T){invoicer.deliverAllTheTime(t, gateway), site.partner(t).deliverAllTheTime(t, gateway)}

	tooManyCharges := strings.Replace(string(ubl.UBL(1, 1, nil)), "<cac:InvoiceLine>",
		strings.Repeat("<cac:AllowanceCharge/>", 1_490_000)+"<cac:InvoiceLine>", 1)
	workload("XML with 1,490,000 charges", func(t *testing.T) {
		refused := atOnce(t, http.StatusUnprocessableEntity, deliver(site.partner(t), tooManyCharges), deliver(site.partner(t), tooManyCharges))
		if !strings.Contains(refused[0].body, `"document-too-large"`) {
			t.Errorf("got %.500s", refused[0].body)
		}
		site.awaitDescribed(t, len(refused))
	})
	workload("XML with 50,000 charges", func(t *testing.T) {
		const charge = `<cac:AllowanceCharge><cbc:ChargeIndicator>true</cbc:ChargeIndicator><cbc:AllowanceChargeReason>Freight` +
			`</cbc:AllowanceChargeReason><cbc:Amount currencyID="EUR">0</cbc:Amount></cac:AllowanceCharge>`
		payload := strings.Replace(string(ubl.UBL(2, 1, nil)), "<cac:TaxTotal>", strings.Repeat(charge, 50_000)+"<cac:TaxTotal>", 1)
		atOnce(t, http.StatusCreated, deliver(invoicer, payload))
	})
	workload("XML with 150,000 lines", func(t *testing.T) {
		atOnce(t, http.StatusCreated, deliver(invoicer, longXMLInvoice(3)))
	})
	workload("four large deliveries", func(t *testing.T) {
		second, third, fourth := site.partner(t), site.partner(t), site.partner(t)
		requests := []func() (answer, error){deliver(invoicer, longInvoice(invoicer)), deliver(second, longInvoice(second)),
			deliver(third, longDespatchAdvice(third)), deliver(fourth, longDespatchAdvice(fourth))}
		atOnce(t, http.StatusCreated, requests...)
		for _, retry := range []func() (answer, error){requests[0], requests[2]} {
			if a, err := retry(); err != nil || a.status != http.StatusCreated && a.status != http.StatusOK {
				t.Fatalf("a retry got %d %.300s, %v", a.status, a.body, err)
			}
		}
	})
	var id string
	err := site.pool.QueryRow(t.Context(), `select document_id::text from document where partner_id = $1 and number = 'LONG'`, invoicer.id()).Scan(&id)
	if err != nil {
		t.Fatal(err)
	}
	workload("four console pages", func(t *testing.T) {
		first, last := get("/documents/"+id), get("/documents/"+id+"?offset=324500")
		pages := atOnce(t, http.StatusOK, first, first, last, last)
		for _, page := range pages {
			if len(pages) != 4 || !strings.Contains(page.body, "324\u00a0900.00 EUR") || strings.Contains(page.body, `class="unexplained`) {
				t.Errorf("of %d pages, one has the wrong totals", len(pages))
			}
		}
	})
	workload("four API reads", func(t *testing.T) {
		read := get("/api/v1/documents/" + id)
		answers := atOnce(t, http.StatusOK, read, read, read, read)
		var d struct{ Lines []struct{} }
		if err := json.Unmarshal([]byte(answers[0].body), &d); err != nil || len(d.Lines) != mostLines || len(answers) != 4 {
			t.Errorf("%d reads; the first has %d lines, %v", len(answers), len(d.Lines), err)
		}
	})
	slowWorkload("four readers of the feed with documents", func(t *testing.T) {
		const feed = "/api/v1/events?type=document.created&include_document=true&limit=500"
		largest := map[string]int{} // lines and packages, by class
		for after, more := "", true; more; {
			read := get(feed + after)
			var page struct {
				Items []struct {
					Data struct {
						Document struct {
							Class           string
							Lines, Packages []struct{}
						}
					}
				}
				Next string
				More bool
			}
			if err := json.Unmarshal([]byte(atOnce(t, http.StatusOK, read, read, read, read)[0].body), &page); err != nil {
				t.Fatal(err)
			}
			for _, e := range page.Items {
				d := e.Data.Document
				largest[d.Class] = max(largest[d.Class], len(d.Lines)+len(d.Packages))
			}
			after = "&after=" + page.Next
			more = page.More
		}
		if largest["invoice"] != mostLines || largest["despatch"] != mostPackages {
			t.Errorf("the largest documents have %v lines and packages", largest)
		}
	})
	export := "/api/v1/documents/export?number=LONG&partner=" + invoicer.id()
	slowWorkload("two UBL exports", func(t *testing.T) {
		body := atOnce(t, http.StatusOK, get(export+"&format=ubl"), get(export+"&format=ubl"))[0].body
		archive, err := zip.NewReader(strings.NewReader(body), int64(len(body)))
		if err != nil {
			t.Fatal(err)
		}
		file, err := archive.File[0].Open()
		if err != nil {
			t.Fatal(err)
		}
		if xml, err := io.ReadAll(file); err != nil || bytes.Count(xml, []byte("<cac:InvoiceLine>")) != mostLines {
			t.Errorf("the exported invoice is incomplete: %v", err)
		}
	})
	slowWorkload("a CSV download beside a JSON Lines export", func(t *testing.T) {
		answers := atOnce(t, http.StatusOK, get("/documents/"+id+"/download?format=csv"), get(export))
		if len(answers) != 2 || strings.Count(answers[0].body, "\r\n") != 1+mostLines || strings.Count(answers[1].body, `"line_no"`) != mostLines {
			t.Error("an export is missing or incomplete")
		}
	})
	slowWorkload("deliveries, reads and an export at once", func(t *testing.T) {
		first, second := site.partner(t), site.partner(t)
		atOnce(t, http.StatusOK, answering(http.StatusCreated, deliver(first, longInvoice(first))),
			answering(http.StatusCreated, deliver(second, longDespatchAdvice(second))),
			answering(http.StatusUnprocessableEntity, deliver(second, tooManyCharges)),
			get("/documents/"+id), get("/api/v1/documents/"+id), get(export+"&format=ubl"))
	})

	for _, check := range unharmed {
		check(t)
	}
	if peak := gateway.peak(t); gateway.ready(t) != http.StatusOK || peak > memoryCap {
		t.Errorf("the gateway is not ready, or its peak RSS of %d MiB exceeds the cap", peak>>20)
	}
}

// awaitDescribed waits until the invoice index has read n rejected payloads. While it reads a large one, another large
// delivery gets status 503.
func (s *site) awaitDescribed(t *testing.T, n int) {
	t.Helper()
	wait.Until(t, "the rejected payloads are described", func() (done bool) {
		if err := s.pool.QueryRow(t.Context(), `select count(*) >= $1 from invoice_unposted where position = -1`, n).Scan(&done); err != nil {
			t.Fatal(err)
		}
		return done
	})
}

// operatorSession returns the console session of a new operator.
func operatorSession(t *testing.T, site *site) *http.Cookie {
	t.Helper()
	session := rand.Text()
	digest := sha256.Sum256([]byte(session))
	_, err := site.pool.Exec(t.Context(), `
with operator as (insert into account (person, role, created_at) values ('operator', 'operator', now()) returning person)
insert into account_session (sha256, person, created_at, last_used_at) select $1, person, now(), now() from operator`, digest[:])
	if err != nil {
		t.Fatal(err)
	}
	return &http.Cookie{Name: "edigw_session", Value: session}
}
