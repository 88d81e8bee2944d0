package debt

import (
	"fmt"
	"os"
	"strings"
	"testing"
)

func TestTheManualListsEveryRule(t *testing.T) {
	page, err := os.ReadFile("../../../docs/erp/reference/double-billing.md")
	if err != nil {
		t.Fatal(err)
	}
	var table strings.Builder
	for _, r := range Rules() {
		fmt.Fprintf(&table, "| `%s` | %s |\n", r.Name, r.When)
	}
	if !strings.Contains(string(page), table.String()) {
		t.Errorf("the table of rule names should have these rows:\n%s", &table)
	}
}
