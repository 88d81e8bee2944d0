package scenarios_test

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/format/formats"
	"github.com/edigw/edigw/internal/testkit/webtest"
)

// A stored receipt has an unknown address only in the text of its error, so this test fails if that is reworded.
func TestEachUnknownAddressIsARowThatNamesIt(t *testing.T) {
	t.Parallel()
	ubl, err := os.ReadFile("../../../../docs/examples/invoice.xml")
	if err != nil {
		t.Fatal(err)
	}
	for name, text := range map[string]func(n int, address string) string{
		"recipient": func(n int, address string) string { return invoice("acme", n, "9520002000019:14", address+":14") },
		"sender":    func(n int, address string) string { return invoice("acme", n, "9520001000010:14", address+":14") },
		"XML recipient": func(n int, address string) string {
			return strings.NewReplacer("9520002000019", address, "RE-", fmt.Sprint("RE-", n)).Replace(string(ubl))
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newRig(t)
			r.Gateway.Formats = append(r.Gateway.Formats, formats.XML())
			r.MustApply(strings.Replace(webtest.Configuration, "name: ACME", "name: ACME\nchecks: {recipient-unknown: refuse}", 1))
			addresses := []string{"9520009000012", "9520009000029"}
			for n := range 4 {
				r.Receive("acme", "", text(n, addresses[n/2]))
			}
			rows := r.rows("rejection")
			for i, address := range addresses {
				if len(rows) != 2 || rows[i].Count != 2 || !strings.Contains(rows[i].Summary, address) {
					t.Fatalf("no row of two for %s: %+v", address, rows)
				}
			}
		})
	}
}
