package web

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/apiserver"
	"github.com/edigw/edigw/internal/api/backend"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/testkit/wait"
)

func TestSlowOrFailingCountsDoNotStallAPage(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var q queueCounts
		expect := func(takes time.Duration, total int, err error, wantTotal int, wantWait time.Duration) {
			t.Helper()
			began := time.Now()
			got := q.get(func(context.Context) (api.QueueSummary, error) {
				time.Sleep(takes)
				return api.QueueSummary{Total: total}, err
			})
			if waited := time.Since(began); got.Total != wantTotal || waited != wantWait {
				t.Errorf("%d after %v, want %d after %v", got.Total, waited, wantTotal, wantWait)
			}
		}
		expect(0, 1, nil, 1, 0)
		expect(10*time.Second, 2, nil, 1, countsWait)
		expect(0, 3, nil, 1, 0) // the slow load is still running
		time.Sleep(2 * countsMaxAge)
		expect(time.Second, 4, nil, 0, countsWait)
		time.Sleep(time.Second)
		expect(0, 5, errors.New("no database"), 0, 0)
		expect(0, 6, nil, 6, 0)
	})
}

func TestNavigationShowsTheQueueCount(t *testing.T) {
	t.Parallel()
	r := filled(t)
	session := r.sessionOf(accounts.Viewer, 0, 0)
	rows := strings.Count(r.browse(session, http.MethodGet, "/queue", nil).Body, "<tr data-row")
	if rows == 0 {
		t.Fatal("the queue is empty")
	}
	wait.Progress(t, fmt.Sprint("the navigation counts ", rows), func() (string, bool) {
		got := captured(`id="count-work_queue"[^>]*>(\d+)`, r.browse(session, http.MethodGet, "/account", nil).Body)
		return got, got == strconv.Itoa(rows)
	})
}

func TestNavigationOffersThePagesOfEachRole(t *testing.T) {
	t.Parallel()
	c := &console{api: &apiserver.Server{Services: &backend.Services{}}}
	for _, role := range accounts.Roles {
		s := screen{Who: accounts.Identity{Role: role}, visit: &visit{console: c, r: &http.Request{URL: &url.URL{Path: "/"}}}}
		offered, keys := map[string]bool{}, map[string]bool{}
		for _, x := range s.Shortcuts() {
			if keys[x.Key] {
				t.Errorf("g %s has two targets", x.Key)
			}
			offered[x.Path], keys[x.Key] = true, true
		}
		for _, g := range navigation {
			for _, top := range g.Sections {
				for _, x := range append([]section{top}, top.tabs...) {
					least, exists := leastRoles["GET "+x.Path]
					hasShortcut := x.Key != "" && (top.shown == nil || top.shown(s.visit))
					if !exists || hasShortcut && offered[x.Path] != role.AtLeast(least) {
						t.Errorf("%s: exists %v, needs %s, offered to %s: %v", x.Path, exists, least, role, offered[x.Path])
					}
				}
			}
		}
	}
}

func TestTemplatesUseKnownIcons(t *testing.T) {
	t.Parallel()
	files, err := fs.Glob(consoleFiles, "templates/*.html")
	if err != nil {
		t.Fatal(err)
	}
	for _, file := range files {
		text, err := consoleFiles.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for name := range strings.FieldsSeq(captured(`\{\{icon "([^"]+)"`, string(text))) {
			if _, err := iconElement(name); err != nil {
				t.Errorf("%s: %v", file, err)
			}
		}
	}
}

func TestSuppliersBelongToTheSetupAndShowTheirTabs(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	operator := r.sessionOf(accounts.Operator, 0, 0)
	for _, path := range []string{"/suppliers", "/mappings", standingPath} {
		page := r.browse(operator, http.MethodGet, path, nil).Body
		tabs := captured(`(?s)<nav class="tabs section-tabs"(.*?)</nav>`, page)
		if got := captured(`href="([^"]+)"`, tabs); got != "/suppliers /mappings /standing-releases" {
			t.Errorf("%s has the tabs %q", path, got)
		}
		if got := captured(`href="([^"]+)" aria-current`, tabs); got != path {
			t.Errorf("%s marks the tab %q", path, got)
		}
		if _, setup, _ := strings.Cut(page, `id="group-setup"`); captured(`<li><a href="([^"]+)" aria-current`, setup) != "/suppliers" {
			t.Errorf("%s is not in the setup group", path)
		}
	}
	empty := captured(`(?s)id="no-register"(.*?)</div>`, r.browse(operator, http.MethodGet, "/suppliers", nil).Body)
	if got := captured(`href="([^"]+)"`, empty); got != "/invoices" {
		t.Errorf("the empty register links to %q", got)
	}
}
