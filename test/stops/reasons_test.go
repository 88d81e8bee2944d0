//go:build integration

package stops_test

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/edigw/edigw/as2"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/testkit"
	"github.com/edigw/edigw/internal/transport/httpin"
)

// Why a reason has no scenario.
const (
	noPartner  = "the request is refused before it names a partner"
	noDocument = "the request has no document"
	otherName  = "it is only the name in a response; the reasons behind it have scenarios"
	received   = "the documents of the email have been received"
	faultyLink = "it needs a relay that cuts the connection; see TestMailThatCannotBeDownloadedIsListed. Its row is that of too-large"
	slowStall  = "it takes 15 minutes, and has the row of source-failing"
)

var withoutScenario = map[string]string{
	"http/not-found": noPartner, "http/method-not-allowed": noPartner, "as2/no-as2-names": noPartner, "as4/soap-fault": noPartner,
	"as2/unawaited-mdn": noDocument, "as2/unproven-mdn": noDocument, "as2/unreadable-mdn": noDocument,
	"as4/error-signal": noDocument, "as4/invalid-receipt": noDocument, "as4/feature-not-supported": noDocument,
	"http/unauthorized": otherName, "http/unavailable": otherName, "as4/delivery-failure": otherName, "as4/other": otherName,
	"source/unread-attachment": received, "source/warning": received, "source/download-failed": faultyLink, "source/source-stalled": slowStall,
	"state/active": "it stops nothing", "state/failing": otherName, "state/paused": otherName, "state/waiting": otherName,
}

// reasonsInSource finds the reasons that are in no exported list. Those of the gateway are tested over HTTP.
var reasonsInSource = []struct{ transport, files, pattern string }{
	{"http", "internal/transport/httpin/*.go", `(?:reason: |refused\(|return nil, )"([a-z-]+)"`},
	{"http", "internal/protocol/proxy/*.go", `Reason\w+ += "([a-z-]+)"`},
	{"http", "partners/*.go", `return "([a-z-]*(?:certificate|key)-[a-z-]+|[a-z]+-certificate)"`},
	{"http", "gateway/metrics*.go", `(?:return|internalError =) "([a-z]+-[a-z-]+)"`},
	{"as2", "as2/*.go", `reason: "([a-z0-9-]+)"`},
	{"as4", "as4/*.go", `Reason: "([a-z-]+)"`},
	{"as4", "as4/error.go", `\b(?:[A-Z][a-z]+){2,}: "([a-z-]+)",`},
	{"as4", "as4/refuse.go", `return "([a-z-]+)", err`},
	{"source", "internal/transport/source/*.go", `Reason\w+ += "([a-z-]+)"`},
	{"source", "internal/api/queue/find_sources.go", `"(source-[a-z-]+)"`},
	{"state", "internal/transport/source/*.go", `State\w+ += "([a-z-]+)"`},
	{"type", "internal/transport/source/types.go", `\{"(\w+)", b\.`},
}

func reasons(t *testing.T) (list []string) {
	for _, p := range httpin.Problems {
		list = append(list, "http/"+p.Name)
	}
	for _, a := range gateway.Answers {
		if a.Problem != "" {
			list = append(list, "http/"+a.Problem)
		}
	}
	for _, r := range as2.Reasons {
		list = append(list, "as2/"+r.Name)
	}
	list = append(list, "as2/"+gateway.ReasonPaused, "as4/"+gateway.ReasonPaused)
	for _, source := range reasonsInSource {
		files, err := filepath.Glob(testkit.Root(t, source.files))
		must(t, err)
		before := len(list)
		for _, file := range slices.DeleteFunc(files, func(name string) bool { return strings.HasSuffix(name, "_test.go") }) {
			text, err := os.ReadFile(file)
			must(t, err)
			for _, match := range regexp.MustCompile(source.pattern).FindAllSubmatch(text, -1) {
				list = append(list, source.transport+"/"+string(match[1]))
			}
		}
		if len(list) == before {
			t.Errorf("%s no longer finds a reason in %s", source.pattern, source.files)
		}
	}
	slices.Sort(list)
	return slices.Compact(list)
}

func TestEveryReasonForARefusalHasAScenario(t *testing.T) {
	all := reasons(t)
	covered := map[string]bool{}
	var names []string
	for _, s := range refusals() {
		names = append(names, s.name)
	}
	for _, s := range sourceStops() {
		kind, reason, _ := strings.Cut(strings.Fields(s.name)[0], "/")
		names = append(names, "type/"+kind, "source/"+reason)
	}
	for _, name := range names {
		if covered[name] = true; !slices.Contains(all, name) {
			t.Errorf("scenario %s names no reason", name)
		}
	}
	for _, reason := range all {
		if _, excused := withoutScenario[reason]; covered[reason] == excused {
			t.Errorf("%s needs either a scenario or an entry in withoutScenario", reason)
		}
	}
	for reason := range withoutScenario {
		if !slices.Contains(all, reason) {
			t.Errorf("withoutScenario lists %s, which is no reason", reason)
		}
	}
}
