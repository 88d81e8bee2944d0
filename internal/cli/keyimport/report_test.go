package keyimport

import (
	"fmt"
	"testing"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/api"
)

func TestWarningsAreListedBetweenFaultsAndIgnoredFiles(t *testing.T) {
	var l noteList
	l.add(gateway.ImportNote{Row: 1, Code: "empty", Ignored: true}, Example{})
	for n := range int64(maxGroups) {
		l.add(gateway.ImportNote{Row: 2 + n, Code: "type-not-allowed", Address: fmt.Sprint("p", n, " 855"), Warning: true}, Example{})
	}
	l.add(gateway.ImportNote{Row: 100, Code: "unknown-sender", Address: "ZZ:NEW"}, Example{})
	r := l.report(api.ImportItem{})
	if n := r.Notes; r.FaultsListed != 1 || len(n) != maxGroups+2 || n[0].Address != "ZZ:NEW" || !n[1].Warning || !n[maxGroups+1].Ignored {
		t.Errorf("%d faults in %d groups, starting with %+v and %+v", r.FaultsListed, len(n), n[0], n[1])
	}
}
