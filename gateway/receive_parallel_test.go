package gateway_test

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"runtime"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/edigw/edigw/bench/invoic"
	"github.com/edigw/edigw/partners"
)

// The test is not parallel, because it sets the number of cores.
func TestParallelMappingChangesNoResult(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(0))
	var bare strings.Builder
	if err := invoic.Many(&bare, 1, 60, 20); err != nil {
		t.Fatal(err)
	}
	messages := strings.Split(string(invoic.Realistic([]byte(bare.String()))), "UNH+")
	changes := [][2]string{
		{"Raeucherlachs", "Räucherlachs"}, {"Raeucherlachs", "R\xe4ucherlachs"}, {"MOA+203:", "MOA+203:1"},
		{"QTY+47:", "QTY+47:x"}, {"UNT+", "UNT+1"}, {"UNT+", "FTX+"}, {"INVOIC:", "PRICAT:"}, {"BGM+380+RE", "BGM+380+FAIL"},
	}
	for n, i := range rand.New(rand.NewPCG(1, 2)).Perm(60)[:2*len(changes)] {
		messages[i+1] = strings.Replace(messages[i+1], changes[n/2][0], changes[n/2][1], 1)
	}
	ids := regexp.MustCompile(`[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}`)
	receive := func(cores int, retained int64) (results []string, failures int64) {
		runtime.GOMAXPROCS(cores)
		r := newRig(t)
		r.Retained = retained
		r.policy(func(p *partners.Policy) { p.Acceptance = "message" })
		var failed atomic.Int64
		r.fail = func(number string) bool { return strings.HasPrefix(number, "FAIL") && failed.Add(1) > 0 }
		receipt, err := r.deliver("acme", "", strings.Join(messages, "UNH+"))
		if err != nil {
			t.Fatal(err)
		}
		err = r.Pool.QueryRow(t.Context(), `
			select array(select concat_ws(' ', message_index, number, fingerprint, detail, line, description, rest)
				from document join document_line using (partner_id, document_id) order by message_index, line)`).Scan(&results)
		if err != nil || len(results) != 50*20 {
			t.Fatalf("%d cores stored %d lines: %v", cores, len(results), err)
		}
		r.Retained = 1 // the serial path must recognise the stored digests
		failures = failed.Load()
		again, err := r.deliver("acme", "", strings.ReplaceAll(strings.Join(messages, "UNH+"), "MANY", "COPY"))
		if err != nil || again.Posted != 0 {
			t.Fatalf("%d cores: a copy gave %+v, %v", cores, again, err)
		}
		return append(results, ids.ReplaceAllString(fmt.Sprintf("%s %s", receipt.Rendered.Body, again.Rendered.Body), "ID")), failures
	}
	want, serialFailures := receive(1, 0)
	got, failures := receive(4, 0)
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("on four cores: %s", diff)
	}
	if failures != 2*serialFailures {
		t.Errorf("the handler failed %d times on one core and %d on four, so nothing was mapped ahead", serialFailures, failures)
	}
	got, _ = receive(1, 1)
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("in two passes: %s", diff)
	}
}
