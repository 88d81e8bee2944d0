//go:build integration && long && linux

package postgres_test

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/edigw/edigw/internal/postgres/embeddedpg"
	"github.com/edigw/edigw/internal/testkit"
	"github.com/edigw/edigw/internal/testkit/pgtest"
	testsite "github.com/edigw/edigw/internal/testkit/site"
	"github.com/edigw/edigw/internal/testkit/wait"
)

// The two ends of a link that exists only between the test's own network namespaces (RFC 5737).
const (
	databaseAddress = "192.0.2.1"
	doomedAddress   = "192.0.2.2"
)

func runTool(t *testing.T, args ...string) {
	t.Helper()
	if out, err := exec.Command(args[0], args[1:]...).CombinedOutput(); err != nil {
		t.Fatalf("%s: %v; run `test/install netns`\n%s", strings.Join(args, " "), err, out)
	}
}

// inOwnNetwork reports whether the test runs in a network namespace of its own. If not, it has run the test again in one.
func inOwnNetwork(t *testing.T) bool {
	const marker = "EDIGW_TEST_OWN_NETWORK"
	if os.Getenv(marker) != "" {
		runTool(t, "ip", "link", "set", "lo", "up")
		return true
	}
	testkit.Binary(t) // modules cannot be downloaded in the namespace
	cmd := exec.Command(os.Args[0], "-test.v", "-test.run", "^"+t.Name()+"$")
	cmd.Env = append(os.Environ(), marker+"=1")
	cmd.SysProcAttr = &syscall.SysProcAttr{Cloneflags: syscall.CLONE_NEWNET}
	out, err := cmd.CombinedOutput()
	t.Logf("%s", out)
	if err != nil {
		t.Fatalf("the test failed in its network namespace, which only root can create: %v", err)
	}
	return false
}

// newHost creates a network namespace that is linked to the test's, and returns the command prefix that enters it.
func newHost(t *testing.T) (enter []string) {
	holder := exec.Command("sleep", "infinity")
	holder.SysProcAttr = &syscall.SysProcAttr{Cloneflags: syscall.CLONE_NEWNET}
	pid := fmt.Sprint(testsite.Start(t, holder).Pid())
	enter = []string{"nsenter", "--target", pid, "--net"}
	runTool(t, "ip", "link", "add", "database", "type", "veth", "peer", "name", "gateway", "netns", pid)
	runTool(t, "ip", "address", "add", databaseAddress+"/30", "dev", "database")
	runTool(t, "ip", "link", "set", "database", "up")
	for _, command := range []string{"address add " + doomedAddress + "/30 dev gateway", "link set gateway up", "link set lo up"} {
		runTool(t, append(enter, strings.Fields("ip "+command)...)...)
	}
	return enter
}

func onHost(enter []string, cmd *exec.Cmd) *exec.Cmd {
	wrapped := exec.Command(enter[0], append(enter[1:], cmd.Args...)...)
	wrapped.Env = cmd.Env
	return wrapped
}

// largeInvoice returns an invoice that is padded to 800 kB, so that its payload is the only large statement of its batch.
func largeInvoice(reference string) string {
	return strings.Replace(invoice(reference), "UNS+S", strings.Repeat("\n", 800_000)+"UNS+S", 1)
}

func TestEventsResumeWhenAnotherGatewaysHostDiesInABatch(t *testing.T) {
	if !inOwnNetwork(t) {
		return
	}
	enter := newHost(t)
	dir := pgtest.Cluster(t)
	testkit.WriteFile(t, filepath.Join(dir, "data", "pg_hba.conf"), []byte("local all all trust\nhost all all "+doomedAddress+"/32 trust\n"))
	pg, err := embeddedpg.Start(t.Context(), embeddedpg.Options{DataDir: dir, Settings: map[string]string{"listen_addresses": databaseAddress}})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { pgtest.Stop(t, pg) })
	direct := pgtest.Pool(t, pg.URL())

	var created atomic.Int32
	consumer := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		if _, err := io.Copy(io.Discard, r.Body); err == nil {
			created.Add(1)
		}
	}))
	defer consumer.Close()
	healthy := newGateway(t, pg.URL()).serve()
	healthy.apply("subscriptions", "name: erp\ntypes: [document.created]\nwebhook: {url: \""+consumer.URL+"\", secrets: [erp]}\n")
	healthy.deliver(invoice("BEFORE"), http.StatusCreated)
	wait.Until(t, "the first event arrives", func() bool { return created.Load() == 1 })

	server := direct.Config().ConnConfig
	program := newGateway(t, fmt.Sprintf("postgres://%s@%s:%d/%s?sslmode=disable", server.User, databaseAddress, server.Port, server.Database)).program()
	// It delivers no events, because the consumer is not in its network.
	doomed := &testsite.Gateway{Program: program, Process: testsite.Start(t, onHost(enter, program.ServeCommand("--event-workers", "0")))}
	if !doomed.AwaitReady(t) {
		t.Fatal("the second gateway has not started")
	}

	// The link fails permanently in the middle of the next large transfer.
	runTool(t, "nft", `add table inet power; add chain inet power in { type filter hook input priority 0; };
		add rule inet power in iifname "database" quota over 400 kbytes drop`)
	large, file := largeInvoice("LARGE"), filepath.Join(t.TempDir(), "large.edi")
	testkit.WriteFile(t, file, []byte(large))
	sender := testsite.Start(t, onHost(enter, exec.Command("curl", "--silent", "--noproxy", "*", "--data-binary", "@"+file,
		"--header", "Authorization: Bearer "+token, "--header", "Content-Type: application/edifact", doomed.Ingress+"/in/acme")))
	const abandoned = `select exists (select from pg_stat_activity where client_addr = '` + doomedAddress + `'
		and backend_xid is not null and state = 'active' and wait_event = 'ClientRead' and state_change < now() - interval '1 second')`
	const transactions = `select coalesce(string_agg(concat_ws(', ', state, wait_event, backend_xid, left(query, 200)), '; '), '')
		from pg_stat_activity where client_addr = '` + doomedAddress + `' and xact_start is not null`
	seen := ""
	wait.Until(t, "a transaction waits for the rest of its batch", func() bool {
		if open := query[string](t, direct, transactions); open != "" {
			seen = open
		}
		if sender.State() != nil {
			t.Fatalf("the request has ended; its transaction was last %q", seen)
		}
		return query[bool](t, direct, abandoned)
	})
	cut := time.Now().Add(-time.Second)
	doomed.Kill(t)

	healthy.deliver(invoice("AFTER"), http.StatusCreated)
	if created.Load() != 1 || !query[bool](t, direct, abandoned) {
		t.Fatal("the abandoned transaction has not withheld the event")
	}
	wait.Until(t, "the events resume, or a minute has passed", func() bool { return created.Load() == 2 || time.Since(cut) > time.Minute })
	if created.Load() != 2 {
		t.Fatal("the events have not resumed within a minute")
	}
	t.Logf("the events resumed %.1f seconds after the cut", time.Since(cut).Seconds())

	healthy.deliver(large, http.StatusCreated)
	wait.Until(t, "the interrupted invoice arrives", func() bool { return created.Load() == 3 })
}
