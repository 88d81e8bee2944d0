//go:build integration && long

package docs_test

import (
	"cmp"
	"fmt"
	"io"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"os"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/edigw/edigw/internal/testkit/machine"
	"github.com/edigw/edigw/internal/testkit/wait"
)

// host is a virtual machine on which an administrator follows the manual.
type host struct {
	*machine.Machine
	t      *testing.T
	dir    string // the unpacked archive, in which scripts run
	prefix string // precedes an edigw command, to run it in a container
}

func newHost(t *testing.T, ports ...int) *host {
	t.Helper()
	h := &host{Machine: machine.Start(t, ports...), t: t, dir: "/"}
	t.Cleanup(func() {
		if t.Failed() && h.Running() {
			t.Log(h.Try("journalctl --no-pager -n 80 -u 'edigw*' -u 'podman*'", nil))
		}
	})
	h.awaitBoot()
	return h
}

// awaitBoot fails the test if a unit fails to start.
func (h *host) awaitBoot() {
	h.t.Helper()
	h.run("systemctl is-system-running --wait || { systemctl --failed; false; }")
}

// unpack copies a release archive to the machine, and makes it the working directory.
func (h *host) unpack(archive string) {
	h.t.Helper()
	f, err := os.Open(archive)
	if err != nil {
		h.t.Fatal(err)
	}
	defer f.Close()
	r := h.Try(`dir=$(mktemp -d -p /root); tar -xz --strip-components 1 -C "$dir"; sync; echo "$dir"`, f)
	if r.Status != 0 {
		h.t.Fatal(r)
	}
	h.dir = strings.TrimSpace(r.Stdout)
}

func (h *host) try(script string) machine.Result {
	h.t.Helper()
	return h.Try("cd "+h.dir+"\n"+script, nil)
}

// expect runs a script as root, and fails the test unless it ends with the status.
func (h *host) expect(status int, script string) machine.Result {
	h.t.Helper()
	start := time.Now()
	r := h.try(script)
	first, _, _ := strings.Cut(strings.TrimSpace(script), "\n")
	h.t.Logf("%3.0f s  %s", time.Since(start).Seconds(), first)
	if r.Status != status {
		h.t.Fatalf("%s\nwant status %d, got %v", script, status, r)
	}
	return r
}

// run returns the standard output of a script that must succeed.
func (h *host) run(script string) string {
	h.t.Helper()
	return strings.TrimSpace(h.expect(0, script).Stdout)
}

// script returns the page's only block that contains a text.
func (p *page) script(t *testing.T, text string) *block {
	t.Helper()
	var found []*block
	for _, b := range p.blocks {
		if (b.lang == "sh" || b.lang == "") && strings.Contains("\n"+b.text, text) {
			found = append(found, b)
		}
	}
	if len(found) != 1 {
		t.Fatalf("%s has %d blocks with %q, want 1", p.path, len(found), text)
	}
	return found[0]
}

// follow runs the page's block that contains a text, as written, and returns its standard output.
func (h *host) follow(p *page, text string) string {
	h.t.Helper()
	b := p.script(h.t, text)
	status, err := strconv.Atoi(cmp.Or(b.attrs["exit"], "0"))
	if err != nil {
		h.t.Fatal(err)
	}
	return h.expect(status, b.text).Stdout
}

// await repeats a script until it succeeds.
func (h *host) await(script string) {
	h.t.Helper()
	wait.Progress(h.t, script+" succeeds", func() (string, bool) {
		time.Sleep(time.Second) // each attempt takes processor time from the awaited work
		return "", h.try(script).Status == 0
	})
}

// client returns an HTTP client that connects from inside the machine, and keeps cookies.
func (h *host) client() *http.Client {
	jar, err := cookiejar.New(nil)
	if err != nil {
		h.t.Fatal(err)
	}
	transport := &http.Transport{DialContext: h.DialContext, DisableKeepAlives: true}
	return &http.Client{Transport: transport, Jar: jar, Timeout: wait.Stall}
}

const (
	console       = "http://127.0.0.1:8081"
	adminPassword = "seven backups of coffee invoices"
)

var welcomeLink = regexp.MustCompile(`http://\S+/welcome\?link=(\S+)`)

// choosePassword opens the link that a command has printed, and submits its form.
func (h *host) choosePassword(printed string) {
	h.t.Helper()
	link := welcomeLink.FindStringSubmatch(printed)
	if link == nil {
		h.t.Fatalf("no link in:\n%s", printed)
	}
	browser := h.client()
	h.arriveAt("/welcome")(browser.Get(link[0]))
	h.arriveAt("/")(browser.PostForm(console+"/welcome", url.Values{
		"link": {link[1]}, "person": {"admin"}, "password": {adminPassword}, "again": {adminPassword},
	}))
	h.signIn()
}

// signIn signs in with a new browser, and opens a page for administrators.
func (h *host) signIn() {
	h.t.Helper()
	h.arriveAt("/account")(h.client().PostForm(console+"/sign-in", url.Values{
		"person": {"admin"}, "password": {adminPassword}, "next": {"/account"},
	}))
}

// arriveAt returns a check that a request ends, after its redirects, with the page at path.
func (h *host) arriveAt(path string) func(*http.Response, error) {
	return func(response *http.Response, err error) {
		h.t.Helper()
		if err != nil {
			h.t.Fatal(err)
		}
		defer response.Body.Close()
		body, err := io.ReadAll(response.Body)
		if err != nil || response.StatusCode != http.StatusOK || response.Request.URL.Path != path {
			h.t.Fatalf("want %s, got %s from %s (%v):\n%s", path, response.Status, response.Request.URL, err, body)
		}
	}
}

// disableWriteback keeps written data in the page cache until a program syncs it, so that a power cut loses the rest.
// The administrator's earlier changes are synced first.
func (h *host) disableWriteback() {
	h.t.Helper()
	h.run("sync; echo 0 >/proc/sys/vm/dirty_writeback_centisecs")
}

const latestBackup = "/var/backups/edigw/latest"

// awaitBackup waits until the timer's service has replaced a backup as the latest, and returns the new one.
func (h *host) awaitBackup(previous string) string {
	h.t.Helper()
	h.await(fmt.Sprintf(`[ "$(readlink %s)" != %q ] && [ "$(systemctl is-active edigw-backup)" = inactive ]`, latestBackup, previous))
	return h.run("readlink " + latestBackup)
}

// elapseTimer moves the time of the nightly backup to the next seconds, in the way that the manual describes, and
// waits for the backup. The change lasts until the machine boots.
func (h *host) elapseTimer() {
	h.t.Helper()
	previous := h.run("readlink " + latestBackup)
	h.run(`mkdir -p /run/systemd/system/edigw-backup.timer.d
		printf '[Timer]\nOnCalendar=\nOnCalendar=%s\nAccuracySec=1s\n' "$(date -d '+10 seconds' '+%F %T')" \
			>/run/systemd/system/edigw-backup.timer.d/override.conf
		systemctl daemon-reload`)
	h.awaitBackup(previous)
}

// missNight shuts the machine down, and boots it as if it had been off at the time of the nightly backup. It waits for
// the backup that the timer then takes.
func (h *host) missNight() {
	h.t.Helper()
	previous := h.run("readlink " + latestBackup)
	h.run("touch -d '2 days ago' /var/lib/systemd/timers/stamp-edigw-backup.timer")
	h.ShutDown()
	h.Boot()
	h.awaitBoot()
	h.awaitBackup(previous)
}
