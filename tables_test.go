package edigw_test

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// owners maps each table to the only package whose SQL may name it.
var owners = map[string]string{
	"inbox":                      "dedup",
	"variant":                    "dedup",
	"message_state":              "dedup",
	"document_decision":          "dedup",
	"document_key":               "dedup",
	"document_lock":              "dedup",
	"drift_alert":                "dedup",
	"drift_copy":                 "dedup",
	"job":                        "dedup",
	"legal_hold":                 "dedup",
	"job_set_aside":              "internal/projection",
	"archive":                    "internal/projection/archive",
	"archive_chunk":              "internal/projection/archive",
	"archive_cursor":             "internal/projection/archive",
	"archive_pack":               "internal/projection/archive",
	"purge":                      "purge",
	"purge_run":                  "purge",
	"purge_step":                 "purge",
	"purge_settled":              "purge",
	"retention_overdue":          "internal/projection/inventory",
	"key_import":                 "dedup",
	"delivery":                   "journal",
	"payload":                    "journal",
	"evidence":                   "journal",
	"acknowledgement":            "journal",
	"control_number":             "journal",
	"outbound_message":           "internal/outbound",
	"outbound_chunk":             "internal/outbound",
	"outbound_document":          "internal/outbound",
	"outbound_submission":        "internal/outbound",
	"outbound_reference":         "internal/outbound",
	"outbound_forgotten":         "internal/outbound",
	"outbound_forgotten_number":  "internal/outbound",
	"outbound_entry":             "internal/outbound",
	"outbox":                     "outbox",
	"effect":                     "outbox",
	"effect_attempt":             "outbox",
	"effect_pause":               "outbox",
	"expiry_told":                "outbox",
	"outgoing":                   "outbox",
	"restore_marker":             "outbox",
	"functional_acknowledgement": "outbox",
	"functional_answer":          "outbox",
	"subscription":               "outbox",
	"subscription_stream":        "outbox",
	"subscription_event":         "outbox",
	"subscription_attempt":       "outbox",
	"source":                     "internal/inbound/source/store",
	"source_gap":                 "internal/inbound/source/store",
	"source_record":              "internal/inbound/source/store",
	"source_status":              "internal/inbound/source/store",
	"connection_secret":          "partners/keys",
	"database_identity":          "node",
	"node":                       "node",
	"recovery_content":           "internal/server/recovery",
	"recovery_decision":          "internal/server/recovery",
	"recovery_message":           "internal/server/recovery",
	"recovery_replay":            "internal/server/recovery",
	"recovery_delivery":          "internal/server/recovery",
	"payment_lost":               "internal/payables/payment",
	"node_return":                "node",
	"habit":                      "habits",
	"habit_outage":               "habits",
	"habit_pass":                 "habits",
	"habit_series":               "habits",
	"sequence_gap":               "habits",
	"erp_mapping":                "internal/payables/complete",
	"erp_mapping_set":            "internal/payables/complete",
	"held_message":               "internal/inbound/held",
	"conversion":                 "internal/projection/conversion",
	"invoice_unposted":           "internal/payables/invoices",
	"supplier":                   "internal/payables/suppliers",
	"supplier_register":          "internal/payables/suppliers",
	"supplier_response":          "internal/payables/respond",
	"match_change":               "internal/payables/matching",
	"service_health":             "internal/platform/health",
	"books":                      "internal/payables/books",
	"books_key":                  "internal/payables/books",
	"books_record":               "internal/payables/books",
	"books_load":                 "internal/payables/books",
	"books_watch":                "internal/payables/books",
	"erp_reconcile":              "internal/payables/erp",
	"erp_advice":                 "internal/payables/erp",
	"erp_advice_cursor":          "internal/payables/erp",
	"erp_destination":            "internal/payables/erp",
	"erp_dispatch":               "internal/payables/erp",
	"erp_handover":               "internal/payables/erp",
	"outbound_restore":           "internal/outbound",
	"payment":                    "internal/payables/payment",
	"payment_bill":               "internal/payables/payment",
	"payment_bill_alias":         "internal/payables/payment",
	"payment_bill_backlog":       "internal/payables/payment",
	"payment_bill_key":           "internal/payables/payment",
	"payment_cursor":             "internal/payables/payment",
	"payment_horizon":            "internal/payables/payment",
	"payment_purged":             "internal/payables/payment",
	"payment_start":              "internal/payables/payment",
	"payment_standing_release":   "internal/payables/payment",
	"payment_trust":              "internal/payables/payment",
	"match_cursor":               "internal/payables/matching",
	"match_document":             "internal/payables/matching",
	"match_link":                 "internal/payables/matching",
	"match_purged":               "internal/payables/matching",
	"match_reference":            "internal/payables/matching",
	"report_count":               "internal/projection/reporting",
	"report_cursor":              "internal/projection/reporting",
	"report_invoice":             "internal/projection/reporting",
	"report_recount":             "internal/projection/reporting",
	"document":                   "documents",
	"document_line":              "documents",
	"document_line_pack":         "documents",
	"document_line_row":          "documents",
	"document_search":            "documents",
	"document_search_cursor":     "documents",
	"document_seller":            "documents",
	"document_seller_cursor":     "documents",
	"supplier_account":           "documents",
	"supplier_account_use":       "documents",
	"document_shipment":          "documents",
	"document_package":           "documents",
	"partner":                    "partners",
	"partner_payment_checks":     "internal/platform/paymentchecks",
	"partner_identifier":         "partners",
	"partner_revision":           "partners",
	"partner_token":              "partners",
	"organisation":               "partners",
	"organisation_revision":      "partners",
	"configuration":              "partners",
	"private_key":                "partners/keys",
	"private_key_certificate":    "partners/keys",
	"account":                    "accounts",
	"account_authorization":      "accounts",
	"account_identity":           "accounts",
	"account_link":               "accounts",
	"account_session":            "accounts",
	"api_token":                  "accounts",
	"queue_assignment":           "accounts",
	"audit_entry":                "accounts",
}

// readers lists the tables of other packages that a package may select from. An invoice's status spans every stage, and
// one statement has to read them, so that they are consistent.
var readers = map[string][]string{
	"internal/payables/erp":     {"document", "payment", "organisation", "books", "service_health"}, // for released invoices without a hand-over, payment_checks and the wake-up
	"internal/payables":         {"outbound_message", "payment", "supplier_response"},               // for the date of the orders that the purge is about to delete, and timers
	"outbox":                    {"partner"},                                                        // for the partners of an organisation that subscribes to originals
	"internal/payables/payment": {"document", "recovery_decision"},                                  // for the partner of an invoice that has no status, and lost revocations
	"internal/payables/invoices": {"document", "payment", "payment_start", "erp_handover", "inbox", "variant",
		"message_state", "drift_alert", "delivery", "job_set_aside"},
	"internal/inbound/held":          {"payload", "inbox"},                        // a description is deleted with them
	"internal/projection":            {"document", "outbound_message", "payload"}, // a record of a failed job is deleted with them
	"internal/projection/conversion": {"node"},                                    // for the last checkpoint of an earlier release
	"internal/server": {"job", "job_set_aside", "effect", "effect_pause", "subscription_stream", "subscription_event", "outbound_message",
		"service_health", "report_recount", "node", "node_return", "source", "source_status"}, // for the timers and heartbeats of the wake-up
	"internal/projection/arrivals": {"document", "drift_alert", "audit_entry", "inbox", "variant",
		"message_state"}, // for the payloads from which earlier releases posted documents
	"internal/projection/inventory": slices.Collect(maps.Keys(owners)), // its catalogue has a retention rule for every table
}

func TestOnlyTheOwnerUsesATable(t *testing.T) {
	for _, p := range packages(t) {
		name := strings.TrimPrefix(p.ImportPath, module+"/")
		if within(name, "bench") || within(name, "test") || within(name, "internal/testkit") {
			continue // they inspect the database from outside
		}
		if name == "migrations" {
			continue // it defines every table, and checks them before an upgrade
		}
		for _, file := range slices.Concat(p.GoFiles, p.IgnoredGoFiles) {
			if strings.HasSuffix(file, "_test.go") {
				continue
			}
			src, err := os.ReadFile(filepath.Join(p.Dir, file))
			if err != nil {
				t.Fatal(err)
			}
			for _, violation := range foreignTables(t, name, filepath.Join(name, file), src) {
				t.Error(violation)
			}
		}
	}
}

func TestEveryTableHasAnOwner(t *testing.T) {
	files, err := filepath.Glob("migrations/0*.sql")
	if err != nil || len(files) == 0 {
		t.Fatalf("migrations: %v, %v", files, err)
	}
	created := regexp.MustCompile(`(?mi)^\s*(?:create\s+(?:unlogged\s+)?table\s+(?:if\s+not\s+exists\s+)?|` +
		`alter\s+table\s+\w+\s+rename\s+to\s+)(\w+)(\s+partition\s+of)?`)
	found := map[string]bool{}
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range created.FindAllStringSubmatch(string(text), -1) {
			if m[2] == "" { // a partition has the owner of its table
				found[m[1]] = true
			}
		}
	}
	if diff := cmp.Diff(slices.Sorted(maps.Keys(owners)), slices.Sorted(maps.Keys(found))); diff != "" {
		t.Errorf("owners in tables_test.go, and the tables of the migrations (-owned +created):\n%s", diff)
	}
}

var (
	// A literal with one of these is SQL; "a copy from delivery 7" is not.
	statement = regexp.MustCompile(`(?i)\b(select\s|insert\s+into\s|update\s+\w+\s+(as\s+\w+\s+|\w+\s+)?set\s|delete\s+from\s|truncate\s|lock\s+table\s|(create|alter|drop)\s+table\s|copy\s+\w+\s+(\(|from|to))`)
	// The positions of table names in SQL. A query fragment usually begins with from or join.
	named = regexp.MustCompile(`(?i)\b(?:from|join|into|update|table|truncate|copy|only|partition\s+of|using)\s+(?:public\.)?"?([a-z_]+)"?`)
	part  = regexp.MustCompile(`(?i)^\s*(from|join|left\s+join|inner\s+join)\s`)
)

// foreignTables lists the tables of other packages that a source file of package name uses, in an SQL string or as
// a pgx.Identifier for CopyFrom.
func foreignTables(t *testing.T, name, file string, src []byte) (violations []string) {
	t.Helper()
	fset := token.NewFileSet()
	tree, err := parser.ParseFile(fset, file, src, parser.SkipObjectResolution)
	if err != nil {
		t.Fatal(err)
	}
	report := func(pos token.Pos, table string) {
		owner, known := owners[strings.ToLower(table)]
		if known && owner != name {
			violations = append(violations, fmt.Sprintf("%s:%d names table %s, which belongs to %s", file, fset.Position(pos).Line, table, owner))
		}
	}
	ast.Inspect(tree, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.CompositeLit:
			if kind, ok := n.Type.(*ast.SelectorExpr); ok && kind.Sel.Name == "Identifier" {
				for _, e := range n.Elts {
					if lit, ok := e.(*ast.BasicLit); ok {
						report(lit.Pos(), text(t, lit))
					}
				}
			}
		case *ast.BasicLit:
			if n.Kind != token.STRING {
				return true
			}
			s := text(t, n)
			if !statement.MatchString(s) && !part.MatchString(s) {
				return true
			}
			for _, m := range named.FindAllStringSubmatch(s, -1) {
				reads := strings.HasPrefix(m[0], "join") || strings.HasPrefix(m[0], "from") && !strings.Contains(s, "delete "+m[0])
				if !reads || !slices.Contains(readers[name], m[1]) {
					report(n.Pos(), m[1])
				}
			}
		}
		return true
	})
	return violations
}

func text(t *testing.T, lit *ast.BasicLit) string {
	t.Helper()
	s, err := strconv.Unquote(lit.Value)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func TestForeignTablesAreReported(t *testing.T) {
	for _, c := range []struct {
		name, pkg, code string
		want            []string
	}{
		{"owner", "dedup", "const q = `select state from inbox where partner_id = $1`", nil},
		{"select", "web", "const q = `\n\tselect state\n\tfrom inbox`", []string{"a.go:3 names table inbox, which belongs to dedup"}},
		{"join", "journal", "const q = `select 1 from delivery d left join partner p using (partner_id)`", []string{"a.go:3 names table partner, which belongs to partners"}},
		{"insert", "gateway", "const q = `insert into outbox (event_id) values ($1)`", []string{"a.go:3 names table outbox, which belongs to outbox"}},
		{"copy", "gateway", `var q = pgx.Identifier{"document_line"}`, []string{"a.go:3 names table document_line, which belongs to documents"}},
		{"partition", "cmd/edigw", "const q = `create table x partition of payload for values from (1) to (2)`", []string{"a.go:3 names table payload, which belongs to journal"}},
		{"fragment", "web", "const q = `from drift_alert a `", []string{"a.go:3 names table drift_alert, which belongs to dedup"}},
		{"reader", "internal/payables/invoices", "const q = `select 1 from payment`", nil},
		{"reader that writes", "internal/payables/invoices", "const q = `delete from inbox`", []string{"a.go:3 names table inbox, which belongs to dedup"}},
		{"prose", "httpin", "const q = `take the answer from acknowledgement 3, or update partner acme`", nil},
		{"longer table name", "documents", "const q = `select 1 from document_line`", nil},
	} {
		t.Run(c.name, func(t *testing.T) {
			got := foreignTables(t, c.pkg, "a.go", []byte("package p\n\n"+c.code+"\n"))
			if diff := cmp.Diff(c.want, got); diff != "" {
				t.Error(diff)
			}
		})
	}
}
