//go:build integration

package cli

import (
	"io"
	"net/http"
	"net/http/httptest"
	"reflect"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/alecthomas/kong"
	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/apiserver"
)

// Every command that takes --api runs with sample values against a server that knows only the route table. The server
// answers with an empty object, which no command may crash on.
func TestCommandsRequestOnlyDeclaredRoutesAndParameters(t *testing.T) {
	t.Parallel()
	var mu sync.Mutex
	requested := map[string]bool{}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		route, ok := findRoute(r.Method, strings.TrimPrefix(r.URL.Path, api.Prefix))
		if !ok {
			t.Errorf("%s %s is not a route", r.Method, r.URL.Path)
		}
		for name := range r.URL.Query() {
			if ok && !slices.ContainsFunc(route.Query, func(p apiserver.Parameter) bool { return p.Name == name }) {
				t.Errorf("%s %s has no parameter %s", route.Method, route.Path, name)
			}
		}
		mu.Lock()
		requested[route.Method+" "+route.Path] = true
		mu.Unlock()
		if _, err := io.WriteString(w, `{"items": [{}]}`); err != nil {
			t.Error(err)
		}
	}))
	defer server.Close()
	dir := t.TempDir()
	env := []string{"EDIGW_DATA_DIR=" + dir, "EDIGW_API=" + server.URL, "EDIGW_TOKEN=test"}
	for _, command := range commandTree(t).Leaves(false) {
		if flagOf(command, "api") == nil {
			continue
		}
		required, optional := strings.Fields(command.Path()), []string(nil)
		for _, arg := range command.Positional {
			required = append(required, sampleValue(arg))
		}
		for _, f := range command.Flags {
			arg := "--" + f.Name + "=" + sampleValue(f.Value)
			if f.PlaceHolder == "FILE" {
				arg = "--" + f.Name + "=" + dir + "/file"
			}
			if f.Required {
				required = append(required, arg)
			} else if !f.Tag.Has("setting") {
				optional = append(optional, arg)
			}
		}
		edigw(t, "", env, required...)
		edigw(t, "", env, append(required, optional...)...)
	}
	if t.Logf("%d of %d routes requested", len(requested), len(apiserver.Routes)); len(requested) < len(apiserver.Routes)/2 {
		t.Error("most commands rejected the sample values before they sent a request")
	}
}

// findRoute returns the route that serves a request. A fixed path segment takes precedence over a variable.
func findRoute(method, path string) (found apiserver.Route, ok bool) {
	for _, route := range apiserver.Routes {
		matches := slices.EqualFunc(strings.Split(route.Path, "/"), strings.Split(path, "/"), func(pattern, segment string) bool {
			return pattern == segment || strings.HasPrefix(pattern, "{")
		})
		if matches && route.Method == method && (!ok || strings.Count(route.Path, "{") < strings.Count(found.Path, "{")) {
			found, ok = route, true
		}
	}
	return found, ok
}

// sampleValue returns a valid value for a flag or argument.
func sampleValue(v *kong.Value) string {
	if v.Enum != "" {
		return v.EnumSlice()[0]
	}
	if v.Tag.PlaceHolder == "TIME" && v.Target.Type() != reflect.TypeFor[time.Duration]() {
		return "2026-11-28T09:14:00Z"
	}
	switch v.Target.Interface().(type) {
	case time.Duration:
		return "1s"
	case bool:
		return "true"
	case map[string]string:
		return "key=1"
	case uuid.UUID, []uuid.UUID:
		return firstID
	}
	if v.Flag == nil && strings.Contains(v.Help, " ID") && strings.Contains(v.Help, " number") {
		return firstID
	}
	return "1"
}
