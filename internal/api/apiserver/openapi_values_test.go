package apiserver

import (
	"bytes"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/api/apischema"
	"github.com/edigw/edigw/internal/testkit"
)

// valueSources names, for a list of values in a response, the group of constants that defines them: a package's
// directory and any constant of the group. Package apicheck finds a missing value only if a test happens to produce it.
var valueSources = map[string]string{
	"Alert.cause":                   "internal/api.CauseReformatted",
	"Alert.class":                   "internal/doc/compare.Formatting",
	"Alert.kind":                    "dedup.KindTransport",
	"Alert.payment_warning":         "internal/api.WarnAccount",
	"Alert.severity":                "internal/doc/compare.Info",
	"Chain.result":                  "internal/payables/matching/chain.NoOrder",
	"ChainDocument.state":           "internal/payables/matching/chain.Live",
	"ChainFinding.severity":         "internal/payables/matching/chain.Warning",
	"Change.kind":                   "internal/doc/compare.Added",
	"ChecklistItem.state":           "internal/api.CheckPassed",
	"CompletionGap.code":            "internal/payables/complete.GapCurrency",
	"DerivedValue.source":           "internal/payables/complete.FromOrganisation",
	"Document.effect":               "edi/msgtype.Debit",
	"Document.state":                "internal/store/documents.StateLive",
	"DocumentsReport.is":            "internal/store/documents.Taken",
	"ERPBooksCount.kind":            "internal/doc/ledger.Invoices",
	"ERPField.type":                 "internal/payables/erp/adapter.Text",
	"ERPHandover.actions":           "internal/payables/erp.Arrived",
	"ERPHandover.confirmation":      "internal/payables/erp.Confirmed",
	"ERPHandover.problem":           "internal/payables/erp.MissingValue",
	"ERPHandover.state":             "internal/payables/erp.Pending",
	"ERPHealth.cause":               "internal/store/health.Errors",
	"Gap.cause":                     "internal/projection/baselines.Arrived",
	"Invoice.next_actor":            "internal/payables/invoices.Nobody",
	"InvoiceTotal.status":           "internal/payables/invoices.Received",
	"Mapping.kind":                  "internal/payables/complete.Unit",
	"NodeDecision.outcome":          "internal/restore/recovery.applied",
	"NodeUnreplayed.cause":          "internal/restore/detection.CauseUnconfirmed",
	"OutboundEntry.kind":            "internal/outbound.EntryAttempt",
	"OutboundMessage.status":        "internal/outbound.Held",
	"OutboundMessageDetail.actions": "internal/outbound.Release",
	"OutboundVerdict.cause":         "internal/outbound.CauseDuplicate",
	"Overview.purge":                "internal/retention/purge.Running",
	"Partner.managed_by":            "partners.ByFile",
	"Partner.stage":                 "partners.StageTesting",
	"Payment.status":                "internal/payables/payment.Pending",
	"PreventedInvoice.category":     "internal/projection/reporting.DuplicateInvoice",
	"PurgeRun.state":                "internal/retention/purge.Running",
	"QueueItem.kind":                "internal/api.QueueDrift",
	"QueueItem.payment_warning":     "internal/api.WarnAccount",
	"QueueItem.proposal_kind":       "internal/store/approval.Drift",
	"QueueProblem.action":           "internal/api.ActionReevaluate",
	"Sheet.credentials":             "partners.AnyCredential",
	"Source.state":                  "internal/transport/source.StateActive",
	"SourceGap.cause":               "internal/transport/source.GapExpired",
	"SourceRejected.resolution":     "internal/transport/source.Assigned",
	"SupplierResponse.state":        "internal/payables/respond.None",
	"User.payloads":                 "internal/store/accounts.ByRole",
}

func TestListsOfValuesHaveEveryConstant(t *testing.T) {
	t.Parallel()
	for place, source := range valueSources {
		dir, name, _ := strings.Cut(source, ".")
		wantListed(t, place, source, constantGroup(t, testkit.Root(t, dir), name))
	}
}

func TestListsOfValuesHaveEveryValueOfTheirConstraint(t *testing.T) {
	t.Parallel()
	schema, err := os.ReadFile(testkit.Root(t, "migrations/schema.sql"))
	if err != nil {
		t.Fatal(err)
	}
	for place, constraint := range map[string]string{"User.role": "account_role_check", "PurgeRun.state": "purge_run_state_check"} {
		var values []string
		definition := regexp.MustCompile(constraint + ` .*`).Find(schema)
		for _, quoted := range regexp.MustCompile(`'(\w+)'`).FindAllSubmatch(definition, -1) {
			values = append(values, string(quoted[1]))
		}
		wantListed(t, place, constraint, values)
	}
}

// wantListed checks that the property at place, such as Alert.cause, lists the values of a source.
func wantListed(t *testing.T, place, source string, values []string) {
	t.Helper()
	document, err := strictDocument()
	if err != nil {
		t.Fatal(err)
	}
	component, property, _ := strings.Cut(place, ".")
	schema := document.Member("components", "schemas", component, "properties", property)
	if items := apischema.Member(schema, "items"); items != nil {
		schema = items
	}
	listed, _ := apischema.Member(schema, apischema.KnownValues).([]any)
	if values == nil {
		t.Errorf("%s, the source of %s, has no values", source, place)
	}
	for _, value := range values {
		if value != "" && !slices.Contains(listed, any(value)) {
			t.Errorf("%s lacks the value %q of %s; add it to the enum tag, and run `make generate`", place, value, source)
		}
	}
}

// constantGroup returns the strings of the const declaration that declares name in a package.
func constantGroup(t *testing.T, dir, name string) []string {
	t.Helper()
	paths, err := filepath.Glob(filepath.Join(dir, "*.go"))
	if err != nil {
		t.Fatal(err)
	}
	for _, path := range paths {
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		if strings.HasSuffix(path, "_test.go") || !bytes.Contains(text, []byte("\n\t"+name+" ")) {
			continue
		}
		file, err := parser.ParseFile(token.NewFileSet(), path, text, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		for _, declaration := range file.Decls {
			if constants := stringConstants(declaration); slices.Contains(constants.names, name) {
				return constants.values
			}
		}
	}
	return nil
}

func stringConstants(declaration ast.Decl) (constants struct{ names, values []string }) {
	group, ok := declaration.(*ast.GenDecl)
	if !ok || group.Tok != token.CONST {
		return constants
	}
	for _, spec := range group.Specs {
		spec := spec.(*ast.ValueSpec)
		for i, expression := range spec.Values {
			if literal, ok := expression.(*ast.BasicLit); ok && literal.Kind == token.STRING {
				value, _ := strconv.Unquote(literal.Value) // the parser has checked it
				constants.names = append(constants.names, spec.Names[i].Name)
				constants.values = append(constants.values, value)
			}
		}
	}
	return constants
}
