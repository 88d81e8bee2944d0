//go:build integration && long

package stops_test

import (
	"fmt"
	"net/http"
	"path/filepath"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/testkit/wait"
)

// What is missing here is not a document, but its end: the translator has an invoice that an operator has replaced.
func TestADocumentToReverseIsReportedUntilItIsReversed(t *testing.T) {
	t.Parallel()
	r, export := newRig(t), t.TempDir()
	set("four_eyes=off")(r)
	restartWith("EDIGW_EXPORT_DIR=" + export)(r)
	r.apply("subscriptions", "{name: translator, originals: true, folder: {name: translator}}")
	r.subscribeOperators()
	awaitFiles := func(want int) {
		t.Helper()
		wait.Progress(t, fmt.Sprint("the translator has ", want, " versions"), func() (string, bool) {
			files, err := filepath.Glob(filepath.Join(export, "translator", "acme", "*"))
			must(t, err)
			return fmt.Sprint(files), len(files) == want
		})
	}
	r.send(1)
	awaitFiles(1) // a version that is replaced before its delivery needs no reversal
	r.transmit(firstAttempt, strings.Replace(invoice(1), "20261127", "20261126", 1))
	r.awaitRowsOf(1)
	r.run("drift", "decide", r.rows()[0].ID, "--decision", "replace", "--reason", "corrected")

	isReported := func(step string) {
		t.Helper()
		wait.Progress(t, "the reversal is counted "+step, func() (string, bool) {
			rows := r.rows()
			counted, state := r.counted()
			return state, counted == 1 && len(rows) == 1 && rows[0].Cause == "to_reverse"
		})
	}
	isReported("after the decision")
	r.awaitEmail("translator")
	r.restart()
	isReported("after a restart")
	r.age(40 * day)
	isReported("after 40 days and a purge")
	awaitFiles(2)

	var parked api.Page[api.ParkedEvent]
	r.call(http.MethodGet, "/subscriptions/translator/set-aside", nil, &parked)
	r.run("subscriptions", "dismiss", "translator", "acme", parked.Items[0].Event.String(), "--reason", "Reversed")
	wait.Progress(t, "every problem has ended", func() (string, bool) {
		counted, state := r.counted()
		return state, counted == 0 && unended(r.mail.news()) == 0
	})
}
