//go:build integration && long

package docs_test

import (
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/edigw/edigw/internal/testkit/wait"
)

// partner is the tutorial's supplier. It numbers its invoices, and remembers which of them were acknowledged.
type partner struct {
	host    *host
	client  *http.Client
	ingress string // URL without a path
	token   string
	invoice string
	last    atomic.Int64

	mu           sync.Mutex
	acknowledged map[int64]time.Time // by the gateway's clock
}

// addPartner follows the tutorial.
func (h *host) addPartner(client *http.Client, ingress string) *partner {
	h.t.Helper()
	tutorial := readPage(h.t, "docs/getting-started.md")
	token := h.run(`edigw() { command ` + h.prefix + `edigw "$@"; }` + "\n" +
		"{\n" + tutorial.script(h.t, "edigw partners add").text + "} >&2\n" +
		tutorial.script(h.t, "edigw partners token").text + `echo "$TOKEN"`)
	p := &partner{
		host: h, client: client, ingress: ingress, token: token,
		invoice: readFile(h.t, "docs/examples/invoice.edi"), acknowledged: map[int64]time.Time{},
	}
	p.last.Store(5000)
	return p
}

// send sends the invoice with a number, which is also its control reference, and returns the response's status.
func (p *partner) send(number int64) (int, error) {
	n := strconv.FormatInt(number, 10)
	invoice := strings.NewReplacer("+1001'", "+"+n+"'", "RE-1001", "RE-"+n, "BE-55012", "BE-"+n, "LS-88120", "LS-"+n).Replace(p.invoice)
	request, err := http.NewRequest(http.MethodPost, p.ingress+"/in/muster-kaffee", strings.NewReader(invoice))
	if err != nil {
		return 0, err
	}
	request.Header.Set("Authorization", "Bearer "+p.token)
	response, err := p.client.Do(request)
	if err != nil {
		return 0, err
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if response.StatusCode != http.StatusCreated && response.StatusCode != http.StatusOK {
		return response.StatusCode, fmt.Errorf("invoice %d: %s: %s", number, response.Status, body)
	}
	if err != nil {
		return 0, err
	}
	at, err := http.ParseTime(response.Header.Get("Date"))
	p.mu.Lock()
	defer p.mu.Unlock()
	if _, known := p.acknowledged[number]; !known {
		p.acknowledged[number] = at
	}
	return response.StatusCode, err
}

// deliver sends an invoice until it is acknowledged, as long as the gateway only asks for a retry.
func (p *partner) deliver(number int64) (status int) {
	p.host.t.Helper()
	wait.Until(p.host.t, "the gateway accepts an invoice", func() bool {
		var err error
		if status, err = p.send(number); err != nil && status != http.StatusServiceUnavailable {
			p.host.t.Fatal(err)
		}
		return err == nil
	})
	return status
}

func (p *partner) deliverNew(count int) {
	p.host.t.Helper()
	for range count {
		if status := p.deliver(p.last.Add(1)); status != http.StatusCreated {
			p.host.t.Fatalf("a new invoice got status %d", status)
		}
	}
}

func (p *partner) snapshot() map[int64]time.Time {
	p.mu.Lock()
	defer p.mu.Unlock()
	return maps.Clone(p.acknowledged)
}

// underLoad sends new invoices over four connections, and calls interrupt when count of them have been acknowledged. It
// returns the invoices that got no acknowledgement.
func (p *partner) underLoad(count int, interrupt func()) (unanswered []int64) {
	p.host.t.Helper()
	first, goal := p.last.Load()+1, len(p.snapshot())+count
	var stop atomic.Bool
	var senders sync.WaitGroup
	defer stop.Store(true)
	for range 4 {
		senders.Go(func() {
			for !stop.Load() {
				if _, err := p.send(p.last.Add(1)); err != nil {
					time.Sleep(time.Second) // the invoice is returned as unanswered
				}
			}
		})
	}
	wait.Progress(p.host.t, "the load is acknowledged", func() (string, bool) {
		n := len(p.snapshot())
		return strconv.Itoa(n), n >= goal
	})
	interrupt()
	stop.Store(true)
	senders.Wait()
	acknowledged := p.snapshot()
	for number := first; number <= p.last.Load(); number++ {
		if _, ok := acknowledged[number]; !ok {
			unanswered = append(unanswered, number)
		}
	}
	return unanswered
}

var requestedPeriod = regexp.MustCompile(`you sent between (\S+ \S+) and (\S+ \S+) UTC.*\s+Please resend everything from that period( and later)?`)

// resend does what the request in a recovery report asks, and no more: it resends the period and the listed messages.
func (p *partner) resend(report string) {
	t := p.host.t
	t.Helper()
	period := requestedPeriod.FindStringSubmatch(report)
	if period == nil {
		t.Fatalf("no resend request in:\n%s", report)
	}
	acknowledged := p.snapshot()
	for _, number := range slices.Sorted(maps.Keys(acknowledged)) {
		at := acknowledged[number].UTC().Format(time.DateTime)
		inPeriod := period[1] <= at && (at <= period[2] || period[3] != "")
		if inPeriod || strings.Contains(report, fmt.Sprintf(":14:%d\n", number)) {
			p.deliver(number)
		}
	}
}

// stored counts the gateway's documents by number.
func (p *partner) stored() map[string]int {
	t := p.host.t
	t.Helper()
	var list struct {
		Items []struct{ Number string }
		Next  string
	}
	if err := json.Unmarshal([]byte(p.host.run(p.host.prefix+"edigw documents list --all -o json")), &list); err != nil || list.Next != "" {
		t.Fatalf("the list of documents is incomplete: %v", err)
	}
	counts := map[string]int{}
	for _, d := range list.Items {
		counts[d.Number]++
	}
	return counts
}

// checkStoredOnce fails the test unless the gateway has each of the invoices once, and no other invoice twice. It
// returns the number of stored invoices.
func (p *partner) checkStoredOnce(invoices map[int64]time.Time) int {
	t := p.host.t
	t.Helper()
	counts := p.stored()
	for _, number := range slices.Sorted(maps.Keys(invoices)) {
		if counts[fmt.Sprint("RE-", number)] == 0 {
			t.Errorf("invoice %d, acknowledged at %s, is missing", number, invoices[number].Format(time.TimeOnly))
		}
	}
	for number, count := range counts {
		if count > 1 {
			t.Errorf("invoice %s is stored %d times", number, count)
		}
	}
	t.Logf("%d invoices are expected, and %d are stored", len(invoices), len(counts))
	return len(counts)
}
