package gateway_test

import (
	"flag"
	"fmt"
	"strings"
	"testing"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/doc/identity"
	"github.com/edigw/edigw/internal/doc/posting"
	"github.com/edigw/edigw/internal/testkit/manual"
)

//go:generate go test . -run ^TestOutcomesDoc$ -update

var update = flag.Bool("update", false, "write generated documentation")

// TestOutcomesDoc renders the tables that Receive executes.
func TestOutcomesDoc(t *testing.T) {
	manual.Generate(t, "../docs/reference/outcomes.md", *update, map[string]string{
		"interchanges": interchangesDoc(),
		"transports":   transportsDoc(),
		"documents":    documentsDoc(),
		"suppliers":    suppliersDoc(),
		"responses":    responsesDoc(),
		"decisions":    decisionsDoc(),
		"reasons":      reasonsDoc(),
	})
}

func interchangesDoc() string {
	var b strings.Builder
	b.WriteString("| Rule | Condition | Verdict | Effect | Response |\n|---|---|---|---|---|\n")
	for _, r := range gateway.Interchanges {
		verdict := string(r.Verdict)
		if r.Effect == gateway.Redo {
			verdict = "retry if a message is dead, else re-evaluation"
		}
		fmt.Fprintf(&b, "| %s | %s | %s | %s | %s |\n", r.Name, r.Found, verdict, r.Then, r.Answer)
	}
	return b.String()
}

func transportsDoc() string {
	var b strings.Builder
	b.WriteString("| Rule | Condition | Effect |\n|---|---|---|\n")
	for _, r := range gateway.Transports {
		fmt.Fprintf(&b, "| %s | %s | %s |\n", r.Name, r.Found, r.Text)
	}
	return b.String()
}

func documentsDoc() string {
	var b strings.Builder
	for _, table := range posting.Tables() {
		fmt.Fprintf(&b, "\n### %s\n\n| Rule | Condition | Action |\n|---|---|---|\n", table.Title)
		for _, r := range table.Rules {
			fmt.Fprintf(&b, "| `%s` | %s | %s |\n", r.Name, r.When, r.Action)
		}
	}
	return b.String()
}

func suppliersDoc() string {
	var b strings.Builder
	b.WriteString("| Reason | Condition | Suppliers |\n|---|---|---|\n")
	for _, r := range identity.SupplierReasons() {
		verdict := "Possibly one"
		if r.Two {
			verdict = "Two"
		}
		fmt.Fprintf(&b, "| `%s` | %s | %s |\n", r.Name, r.When, verdict)
	}
	return b.String()
}

func responsesDoc() string {
	var b strings.Builder
	b.WriteString("| Outcome | HTTP | Problem | AS2 disposition | AS4 | CONTRL action |\n|---|---|---|---|---|---|\n")
	for _, a := range gateway.Answers {
		as2, as4, action := "processed", "receipt", "none"
		if a.AS2 != "" {
			as2 = "processed/" + a.AS2
		} else if a.HTTP == 503 {
			as2 = "503, no MDN"
		}
		if a.AS4 != "" {
			as4 = a.AS4
		}
		if a.Action != 0 {
			action = fmt.Sprint(int(a.Action))
		}
		fmt.Fprintf(&b, "| %s | %d | %s | %s | %s | %s |\n", a.Word, a.HTTP, a.Problem, as2, as4, action)
	}
	return b.String()
}

func decisionsDoc() string {
	var b strings.Builder
	b.WriteString("| Drift | Decision | Drifted payload or held message | Current variant | Response to duplicates |\n|---|---|---|---|---|\n")
	for _, r := range gateway.Decisions {
		fmt.Fprintf(&b, "| %s | `%s` | %s | %s | %s |\n", r.Kind, r.Choice, r.D, r.Current, r.Copies)
	}
	return b.String()
}

func reasonsDoc() string {
	var b strings.Builder
	b.WriteString("| Reason | Meaning |\n|---|---|\n")
	for _, r := range gateway.DecisionReasons {
		fmt.Fprintf(&b, "| `%s` | %s |\n", r.Code, r.Text)
	}
	return b.String()
}
