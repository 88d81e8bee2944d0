// Package edigw_test checks the rules that span packages: which package may import which, which may use HTTP or SQL,
// and which owns a table.
package edigw_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// access is the kind of I/O library that a package may import.
type access string

const (
	pure     access = "neither HTTP nor SQL"
	httpOnly access = "HTTP"
	sqlOnly  access = "SQL"
	either   access = "HTTP or SQL"  // each package of the group chooses one
	both     access = "HTTP and SQL" // only where the parts are wired together
)

// importRule applies to a package and to the packages below it, which may import each other. The rule with the longest
// matching name wins.
type importRule struct {
	name    string
	access  access
	allowed []string // packages of this module that it may import; "a/..." is a and the packages below it
}

// foundation may be imported by every package, except that a pure package may not import a part that does I/O.
var foundation = []string{"internal/platform/...", "edi/msgtype"}

// Layers, from the bottom. Imports only point down.
var (
	syntaxes = []string{"edi", "edifact", "x12", "edi/structure", "as4/infoset"}
	stores   = []string{"internal/store/documents", "dedup", "internal/store/journal", "internal/store/outbox", "partners", "internal/postgres/pgbulk", "internal/postgres/pgpartition"}
	content  = []string{"edi", "internal/doc/compare", "internal/platform/lease", "internal/platform/jsontext", "internal/doc/checks", "internal/doc/roles", "internal/doc/..."}
	core     = slices.Concat(stores, content, []string{
		"gateway", "internal/store/accounts", "internal/retention/purge", "internal/store/receiptlog", "internal/inbound/admission", "internal/inbound/held", "internal/inbound/recorded",
		"internal/inbound/refusals", "internal/inbound/missing", "internal/format/unwrap/...", "internal/outbound/...",
	})
	transport = slices.Concat(core, []string{"internal/protocol/cms", "internal/protocol/mimeentity", "internal/protocol/proxy", "internal/protocol/httpbody"})
	services  = slices.Concat(transport, syntaxes, []string{
		"internal/format/docwrite/ubl", "internal/projection/baselines", "internal/restore/detection", "internal/format/...", "internal/inbound/...", "internal/projection/...",
		"internal/payables/...", "internal/transport/...",
	})
	adapters = slices.Concat(services, []string{"internal/outbound/targets"})
	program  = slices.Concat(services, []string{
		"as2", "as4/...", "internal/transport/httpin", "internal/outbound/targets", "web", "internal/postgres/embeddedpg", "migrations", "partners/keys", "internal/api/...",
		"internal/payables/scan/...",
	})
)

// groupRules has one rule for each entry of internal/. A new package needs no rule of its own.
var groupRules = []importRule{
	{"internal/platform", either, nil},
	{"internal/doc", pure, slices.Concat(content, []string{"internal/store/documents", "internal/inbound/admission"})},
	{"internal/format", pure, slices.Concat(syntaxes, content, []string{"internal/protocol/cms", "internal/protocol/mimeentity", "internal/store/documents/..."})},
	{"internal/outbound", either, slices.Concat(core, syntaxes, []string{"internal/format/..."})},
	{"internal/projection", sqlOnly, slices.Concat(core, []string{"internal/projection/baselines"})},
	{"internal/payables", sqlOnly, slices.Concat(core, []string{"internal/projection/..."})},
	{"internal/inbound", sqlOnly, slices.Concat(stores, content)}, // the gateway calls these packages
	{"internal/transport", either, slices.Concat(transport, []string{"internal/transport/httpin", "internal/outbound/targets", "internal/format/...", "internal/transport/client"})},
	{"internal/payables/scan", pure, services},
	{"internal/api", httpOnly, services},
	{"web", httpOnly, slices.Concat(services, []string{"internal/api/..."})},
	{"internal/server", both, slices.Concat(program, []string{"web"})},
	{"internal/cli", both, slices.Concat(program, []string{"internal/server/..."})},
	{"internal/testkit", both, slices.Concat(program, []string{"internal/testkit/pgtest"})}, // no product package may import it
}

// exceptions are the internal packages whose needs differ from their group's.
var exceptions = []importRule{
	// The connection sheet names the algorithms and key purposes of the transports.
	{"internal/api/sheet", httpOnly, slices.Concat(services, []string{"internal/api/...", "as4", "partners/keys"})},

	{"internal/api/queue", sqlOnly, slices.Concat(services, []string{"internal/api/..."})},                               // it records what it has reported
	{"internal/doc/model", sqlOnly, []string{"edi"}},                                                                     // the released method Number.ScanNumeric takes a pgx type
	{"internal/doc/debt", pure, []string{"internal/doc/..."}},                                                            // less than its group: its rules must not reach a store
	{"internal/postgres/pgconnect", both, nil},                                                                           // it dials the sockets for pgx
	{"internal/protocol/rabbitmq", httpOnly, []string{"internal/store/outbox"}},                                          // it connects with a subscription's settings
	{"internal/outbound/channel", httpOnly, []string{"internal/store/outbox", "partners", "internal/protocol/httpbody"}}, // it makes the AS2 and AS4 requests
	{"internal/payables/erp", either, adapters},                                                                          // its subpackages talk to ERP systems
	{"internal/payables/complete", sqlOnly, services},                                                                    // it writes UBL, and cuts the original out of its interchange
	{"internal/payables/respond", sqlOnly, services},                                                                     // it writes messages in each syntax
	{"internal/format/formats", pure, services},                                                                          // it hands the formats to the gateway
}

// packageRules covers the packages outside internal/.
var packageRules = []importRule{
	{"edi", pure, nil},
	{"internal/platform/lease", pure, nil},
	{"internal/platform/jsontext", pure, nil},
	{"internal/protocol/cms", pure, nil},
	{"internal/protocol/mimeentity", pure, nil},
	{"internal/store/receiptlog", pure, nil},
	{"internal/doc/compare", pure, []string{"edi", "internal/doc/iban", "internal/doc/notation"}},
	{"edifact", pure, []string{"edi"}},
	{"x12", pure, []string{"edi"}},
	{"edi/structure", pure, []string{"edi"}}, // the syntax packages receive it as a function
	{"as4/infoset", pure, nil},
	{"as4/c14n", pure, []string{"as4/infoset"}},
	{"as4/wssec", pure, []string{"as4/infoset", "as4/c14n"}},

	{"internal/postgres/embeddedpg", sqlOnly, nil},
	{"migrations", sqlOnly, nil},
	{"internal/postgres/pgbulk", sqlOnly, nil},
	{"internal/postgres/pgpartition", sqlOnly, nil},

	{"internal/doc/roles", pure, []string{"edi"}},
	{"internal/doc/checks", pure, nil},
	{"internal/format/docwrite/ubl", pure, []string{"internal/store/documents", "internal/doc/...", "internal/format/..."}},
	// documents forwards its released mapping functions to the formats.
	{"internal/store/documents", sqlOnly, []string{"edi", "internal/postgres/pgbulk", "internal/postgres/pgpartition", "internal/doc/...", "internal/format/..."}},
	{"dedup", sqlOnly, []string{"edi", "internal/postgres/pgbulk", "internal/postgres/pgpartition", "internal/doc/lineage"}},
	{"internal/store/journal", sqlOnly, []string{"edi", "internal/postgres/pgbulk", "internal/postgres/pgpartition"}},
	{"internal/store/outbox", sqlOnly, []string{"edi", "internal/postgres/pgbulk", "internal/platform/lease", "internal/postgres/pgpartition"}},
	{"partners", sqlOnly, []string{"internal/doc/codelist", "edi", "internal/protocol/cms", "internal/platform/jsontext", "internal/doc/checks", "internal/doc/roles", "internal/doc/guideset"}},

	{"internal/restore/detection", sqlOnly, slices.Concat(stores, []string{"internal/store/receiptlog", "internal/outbound"})},
	{"internal/projection/baselines", sqlOnly, slices.Concat(stores, []string{"internal/projection"})}, // for Watcher.Run
	// The gateway receives formats and transports as values.
	{"gateway", sqlOnly, slices.Concat(stores, content, []string{
		"internal/inbound/admission", "internal/inbound/doccheck", "internal/inbound/held", "internal/format/unwrap/...", "internal/outbound",
		"internal/inbound/keyreuse", "internal/inbound/later",
		"internal/inbound/recheck", "internal/inbound/recorded", "internal/inbound/refusals",
		"internal/inbound/missing",
	})},
	{"internal/store/accounts", sqlOnly, slices.Concat(stores, content)},
	{"internal/retention/purge", sqlOnly, slices.Concat(stores, []string{"internal/store/accounts", "internal/projection/baselines", "internal/inbound/held", "internal/outbound", "internal/projection/...", "internal/payables"})},

	{"internal/protocol/proxy", httpOnly, nil},
	{"internal/protocol/httpbody", httpOnly, nil},
	{"internal/transport/httpin", httpOnly, transport},
	{"as2", httpOnly, transport},
	{"as4", httpOnly, transport},
	{"internal/outbound/targets", httpOnly, transport},
	{"web", httpOnly, slices.Concat(services, []string{"internal/api/...", "web"})},
	{"cmd/edigw", both, slices.Concat(program, []string{"internal/cli"})},

	// No product package may import the following.
	{"internal/testkit/pgtest", both, []string{"internal/postgres/embeddedpg", "migrations"}}, // it hands open sockets to pgx
	{"examples", both, nil}, // they use edigw from outside
	{"bench", both, slices.Concat(program, []string{"web", "internal/server/...", "internal/testkit/..."})},
	{"test", both, []string{"bench/site", "internal/store/accounts", "dedup", "internal/store/outbox", "internal/testkit/..."}},
	{"test/erp", both, []string{"internal/postgres/embeddedpg", "internal/payables/erp/tryton/rpc", "internal/testkit/..."}},
}

// goPackage is the output of `go list -json` for one package.
type goPackage struct {
	Dir            string
	ImportPath     string
	Imports        []string // without the imports of its tests
	GoFiles        []string
	IgnoredGoFiles []string
}

const module = "github.com/edigw/edigw"

func TestImportsFollowLayers(t *testing.T) {
	for _, violation := range importViolations(packages(t)) {
		t.Error(violation)
	}
}

// knowPayables are the packages outside internal/payables that may import it, each with the reason. All others are the core.
var knowPayables = map[string]string{
	"internal/retention/purge":  "a released purge.Purger must spare undecided invoices without any registration",
	"internal/server":           "it assembles the program; the packages below it are part of the core",
	"internal/api/backend":      "it declares the stores of the API",
	"internal/api/status":       "it presents invoices",
	"internal/api/invoicequeue": "it registers their queue kinds",
	"internal/api/apiserver":    "it presents invoices",
	"web":                       "it presents invoices",
	"internal/cli/demo":         "it presents invoices",
	"internal/cli/doctor":       "it reports on the ERP destinations",
	"internal/payables/scan":    "it applies the checks to files",
}

func TestTheCoreDoesNotImportPayables(t *testing.T) {
	for _, violation := range payablesViolations(packages(t)) {
		t.Error(violation)
	}
	planted := goPackage{ImportPath: module + "/internal/server/recovery", Imports: []string{module + "/internal/payables/payment"}}
	if len(payablesViolations([]goPackage{planted})) != 1 {
		t.Error("an import of payables in the recovery is not reported")
	}
}

func payablesViolations(packages []goPackage) (violations []string) {
	for _, p := range packages {
		name := strings.TrimPrefix(p.ImportPath, module+"/")
		if knowPayables[name] != "" || matches([]string{"internal/payables/...", "internal/testkit/...", "test/...", "bench/..."}, name) {
			continue
		}
		for _, path := range p.Imports {
			if within(path, module+"/internal/payables") {
				violations = append(violations, name+" is part of the core, and may not import "+path)
			}
		}
	}
	return violations
}

// The rule for internal/doc allows an import of the document store, so the direct imports of debt prove too little.
func TestTheRulesForDebtsReachNoStore(t *testing.T) {
	imports := map[string][]string{}
	for _, p := range packages(t) {
		imports[p.ImportPath] = p.Imports
	}
	const valueTypes = "github.com/jackc/pgx/v5/pgtype" // for model.Number
	reached := []string{module + "/internal/doc/debt"}
	for i := 0; i < len(reached); i++ {
		for _, path := range imports[reached[i]] {
			if isSQL(path) && path != valueTypes {
				t.Errorf("debt depends on %s, which imports %s", reached[i], path)
			}
			if !slices.Contains(reached, path) {
				reached = append(reached, path)
			}
		}
	}
	if !slices.Contains(reached, module+"/internal/doc/model") {
		t.Errorf("the search has reached only %v", reached)
	}
}

// The OpenTelemetry SDK and gRPC would add to the build time of every test binary that links them.
func TestOnlyTheProgramLinksTheTraceExporter(t *testing.T) {
	const exporter = module + "/internal/platform/tracing/otlp"
	for _, p := range packages(t) {
		for _, path := range p.Imports {
			sdk := within(path, "go.opentelemetry.io/otel/sdk") || within(path, "go.opentelemetry.io/otel/exporters")
			if sdk && p.ImportPath != exporter || path == exporter && p.ImportPath != module+"/cmd/edigw" {
				t.Errorf("%s may not import %s", p.ImportPath, path)
			}
		}
	}
}

// ruleFor returns the rule with the longest name that matches a package.
func ruleFor(name string) (rule importRule, found bool) {
	for _, r := range slices.Concat(groupRules, exceptions, packageRules) {
		if within(name, r.name) && len(r.name) > len(rule.name) {
			rule, found = r, true
		}
	}
	return rule, found
}

func within(name, parent string) bool { return name == parent || strings.HasPrefix(name, parent+"/") }

func matches(patterns []string, name string) bool {
	return slices.ContainsFunc(patterns, func(pattern string) bool {
		parent, tree := strings.CutSuffix(pattern, "/...")
		return name == parent || tree && within(name, parent)
	})
}

// importViolations lists the imports that the rules forbid.
func importViolations(packages []goPackage) (violations []string) {
	doesIO := map[string]bool{}
	for _, p := range packages {
		doesIO[p.ImportPath] = slices.ContainsFunc(p.Imports, isHTTP) || slices.ContainsFunc(p.Imports, isSQL)
	}
	for _, p := range packages {
		name := strings.TrimPrefix(strings.TrimPrefix(p.ImportPath, module), "/")
		if len(p.GoFiles) == 0 {
			continue // only tests
		}
		r, found := ruleFor(name)
		if !found {
			violations = append(violations, name+" has no rule in imports_test.go")
			continue
		}
		if r.access == either {
			r.access = sqlOnly
			if slices.ContainsFunc(p.Imports, isHTTP) {
				r.access = httpOnly
			}
		}
		for _, path := range p.Imports {
			local, isLocal := strings.CutPrefix(path, module+"/")
			basic := matches(foundation, local) && (r.access != pure || !doesIO[path])
			switch {
			case isLocal && !basic && !within(local, r.name) && !matches(r.allowed, local):
				violations = append(violations, name+" may not import "+local)
			case isHTTP(path) && r.access != httpOnly && r.access != both, isSQL(path) && r.access != sqlOnly && r.access != both:
				violations = append(violations, fmt.Sprintf("%s may use %s, and may not import %s", name, r.access, path))
			}
		}
	}
	return violations
}

func TestInternalHasOnlyTheListedGroups(t *testing.T) {
	entries, err := os.ReadDir("internal")
	if err != nil {
		t.Fatal(err)
	}
	var got, want []string
	for _, e := range entries {
		got = append(got, "internal/"+e.Name())
	}
	for _, r := range groupRules {
		want = append(want, r.name)
	}
	slices.Sort(want)
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("put a new package into the group for its role (-groups +entries):\n%s", diff)
	}
}

func isHTTP(path string) bool {
	return path == "net" || path == "net/smtp" || within(path, "net/http") || within(path, "github.com/go-chi")
}

func isSQL(path string) bool {
	return path == "database/sql" || within(path, "github.com/jackc/pgx") || within(path, "github.com/pressly/goose")
}

func TestForbiddenImportsAreReported(t *testing.T) {
	fake := func(name string, imports ...string) goPackage {
		return goPackage{ImportPath: module + "/" + name, Imports: imports, GoFiles: []string{"a.go"}}
	}
	const pgx, pool, local = "github.com/jackc/pgx/v5", "github.com/jackc/pgx/v5/pgxpool", module + "/"
	for _, c := range []struct {
		name string
		p    goPackage
		want string
	}{
		{"allowed imports", fake("gateway", "context", "net/url", pgx, local+"dedup", local+"edi"), ""},
		{"higher layer", fake("dedup", pgx, local+"gateway"), "dedup may not import gateway"},
		{"same layer", fake("internal/store/journal", local+"internal/store/outbox"), "journal may not import outbox"},
		{"format in the gateway", fake("gateway", local+"edifact"), "gateway may not import edifact"},
		{"SQL in a transport", fake("internal/transport/httpin", "net/http", pool), "httpin may use HTTP, and may not import " + pool},
		{"HTTP in the gateway", fake("gateway", "net/http"), "gateway may use SQL, and may not import net/http"},
		{"socket in a parser", fake("x12", "net"), "x12 may use neither HTTP nor SQL, and may not import net"},
		{"test database in the product", fake("cmd/edigw", local+"internal/testkit/pgtest"), "cmd/edigw may not import pgtest"},
		{"test helper in the product", fake("web", local+"internal/testkit"), "web may not import internal/testkit"},
		{"subpackage", fake("edifact/codes", local+"internal/store/documents"), "edifact/codes may not import documents"},
		{"unlisted package", fake("utils"), "utils has no rule in imports_test.go"},
		{"unlisted group", fake("internal/utils"), "internal/utils has no rule in imports_test.go"},
		{"new package in a group", fake("internal/format/idoc", local+"edi", local+"internal/doc/model"), ""},
		{"higher group", fake("internal/format/idoc", local+"internal/api"), "internal/format/idoc may not import internal/api"},
		{"import of the platform", fake("dedup", local+"internal/postgres/pgtx"), ""},
		{"SQL through the platform", fake("x12", local+"internal/postgres/pgtx"), "x12 may not import internal/postgres/pgtx"},
		{"store in the platform", fake("internal/platform/clock", local+"dedup"), "internal/platform/clock may not import dedup"},
		{"HTTP and SQL together", fake("internal/transport/ftp", "net", pgx), "internal/transport/ftp may use HTTP, and may not import " + pgx},
		{"gateway in one of its stages", fake("internal/inbound/held", local+"gateway"), "internal/inbound/held may not import gateway"},
	} {
		t.Run(c.name, func(t *testing.T) {
			if diff := cmp.Diff(c.want, strings.Join(importViolations([]goPackage{c.p, fake("internal/postgres/pgtx", pgx)}), "\n")); diff != "" {
				t.Error(diff)
			}
		})
	}
}

var listPackages = sync.OnceValues(func() ([]byte, error) {
	return exec.Command("go", "list", "-json=Dir,ImportPath,Imports,GoFiles,IgnoredGoFiles", "./...").Output()
})

// packages returns every package of the module.
func packages(t *testing.T) (list []goPackage) {
	t.Helper()
	out, err := listPackages()
	if exit, ok := errors.AsType[*exec.ExitError](err); ok {
		t.Fatalf("go list: %v\n%s", err, exit.Stderr)
	}
	if err != nil {
		t.Fatal(err)
	}
	for d := json.NewDecoder(bytes.NewReader(out)); ; {
		var p goPackage
		err := d.Decode(&p)
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			t.Fatal(err)
		}
		list = append(list, p)
	}
	if len(list) < 10 {
		t.Fatalf("go list returned only %d packages", len(list))
	}
	return list
}
