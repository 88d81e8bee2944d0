//go:build integration

package apiserver

import (
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/testkit/webtest"
)

// file returns n documents in one interchange. edits returns the replacements for each.
func (c floodClass) file(reference, first, n int, edits func(i int) []string) string {
	text, _, _ := strings.Cut(c.interchange(reference, 0), "UNH")
	var messages strings.Builder
	for i := range n {
		_, m, _ := strings.Cut(c.interchange(reference, first+i, edits(i)...), "UNH+1+")
		m, _, _ = strings.Cut(m, "UNT+")
		fmt.Fprintf(&messages, "UNH+%d+%sUNT+%d+%[1]d'", i+1, m, strings.Count(m, "'")+1)
	}
	return fmt.Sprintf("%s%sUNZ+%d+%d'", text, &messages, n, reference)
}

func TestAFurtherChangeOfAnyFieldIsNamedFirst(t *testing.T) { walkFurtherChanges(t, 5) }

// walkFurtherChanges resends files of n documents with one shared change. The last but one also changes a field of the comparison.
// TestEqualChangesOfAnyComparedFieldAreOneRow checks that floodClasses has every field.
func walkFurtherChanges(t *testing.T, n int) {
	t.Parallel()
	type walk struct {
		class floodClass
		edits []string // the shared change
		named string
	}
	var walks []walk
	for _, class := range floodClasses {
		walks = append(walks, walk{class, []string{"TOD+6++DDP", "TOD+6++EXW"}, "TOD+6 changed"})
		if strings.Contains(class.body, "PRI+") { // amounts follow from a price, and must hide no other change
			walks = append(walks, walk{class, []string{"AAA:10.00", "AAA:11.00", "203:100.00", "203:110.00"}, "line 1: price changed"})
		}
	}
	for _, w := range walks {
		class := w.class
		t.Run(class.plural+" "+w.named, func(t *testing.T) {
			t.Parallel()
			r := webtest.New(t)
			server := New(r.Services)
			r.Handler = server.Router(nil)
			r.MustApply(strings.Replace(webtest.Configuration, "name: ACME", "name: ACME\ndocuments: {opt_in: [order]}", 1))
			for i, label := range slices.Sorted(maps.Keys(class.changes)) {
				change, first := class.changes[label], 1000*(i+1)
				reference := first
				if i%2 == 0 && !change.needsReference {
					reference++
				}
				r.Receive("acme", "", class.file(first, first, n, func(int) []string { return nil }))
				// The test server has no autovacuum. With the plans for empty tables, each file would take longer than the last.
				if stored := (i + 1) * n; stored%2000 == 0 {
					r.MustExec(`analyze`)
				}
				r.Receive("acme", "", class.file(reference, first, n, func(i int) []string {
					if i == n-2 {
						return append([]string{change.from, change.to}, w.edits...)
					}
					return w.edits
				}))
				var q api.Queue
				r.Get(accounts.Viewer, "/queue?causes=grouped&partner=acme", &q)
				rows := slices.DeleteFunc(q.Items, func(item api.QueueItem) bool { return item.Change == "" })
				if len(rows) != 1 {
					t.Fatalf("%s: %d rows", label, len(rows))
				}
				number := fmt.Sprint(first + n - 2)
				exception, shared, _ := strings.Cut(rows[0].Summary, "; ")
				if !strings.HasPrefix(exception, change.named+" in N-") || !strings.HasSuffix(exception, number) ||
					shared != fmt.Sprintf("%s in %d %s", w.named, n, class.plural) {
					t.Errorf("%s: the row says %q", label, rows[0].Summary)
				}

				var page Recorder
				request := httptest.NewRequestWithContext(t.Context(), http.MethodGet, api.Prefix+"/drift/"+rows[0].ID, nil)
				if err := server.Invoke(&page, request, accounts.Identity{Person: "dora", Role: accounts.Operator}); err != nil {
					t.Fatal(err)
				}
				for _, release := range page.Releases {
					release()
				}
				groups := page.Value.(api.DriftDetail).Table.Groups
				top := groups[0].Rows[0]
				if !groups[0].Exception || len(top.Documents) != 1 || !strings.HasSuffix(top.Documents[0].Number, number) ||
					top.Values[0].Before == top.Values[0].After || groups[len(groups)-1].Documents != n {
					t.Errorf("%s: the page begins with %+v", label, groups[0])
				}
				r.MustExec(`update drift_alert set state = 'resolved'`)
			}
		})
	}
}
