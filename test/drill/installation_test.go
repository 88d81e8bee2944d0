//go:build integration && long && linux

package drill_test

import (
	"cmp"
	"context"
	"crypto/x509"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/bench/site"
	"github.com/edigw/edigw/internal/outbound/targets"
	"github.com/edigw/edigw/internal/testkit"
	"github.com/edigw/edigw/internal/testkit/dovecot"
	"github.com/edigw/edigw/internal/testkit/mailtest"
	testsite "github.com/edigw/edigw/internal/testkit/site"
	"github.com/edigw/edigw/internal/testkit/wait"
	"github.com/edigw/edigw/internal/transport/client"
	"github.com/edigw/edigw/partners"
	"github.com/edigw/edigw/partners/keys"
)

// gateway keeps its addresses and data directory across restarts.
type gateway struct {
	program, dir, ingress, operations string
	process                           *testsite.Gateway // nil while it is stopped
}

// clockSQL makes the database's clock, which the gateways follow, run behind the real one.
func clockSQL(behind time.Duration) string {
	return fmt.Sprintf(`
		create schema if not exists clock;
		create or replace function clock.now() returns timestamptz language sql stable
			return pg_catalog.now() - interval '%d seconds';
		create or replace function clock.clock_timestamp() returns timestamptz language sql volatile
			return pg_catalog.clock_timestamp() - interval '%[1]d seconds'`, behind/time.Second)
}

func (r *run) now() time.Time { return time.Now().Add(-r.behind) }

// install sets up PostgreSQL, the mailbox, the ERP and two gateways that run the given program.
func (r *run) install(program string) {
	t := r.t
	r.buyer = newIdentity(t, "buyer")
	r.seller = newIdentity(t, "seller")
	r.mail = dovecot.Start(t)
	erp := httptest.NewServer(r.erp.handler())
	t.Cleanup(erp.Close)
	r.erp.url = erp.URL

	r.behind = time.Since(r.workdays[0].date)
	var err error
	r.site, err = site.OpenWith(t.Context(), site.Options{
		Program: program, Prepare: clockSQL(r.behind),
		Partners: partnersYAML(r.vendors[:r.suppliers], partners.EncodeCertificate(r.seller.x509)),
		Settings: map[string]string{"search_path": "public,clock,pg_catalog", "shared_buffers": "", "max_wal_size": "128MB"},
	})
	must(t, err)
	t.Cleanup(r.uninstall)
	r.env = []string{
		"EDIGW_DATABASE_URL=" + r.site.URL(),
		"EDIGW_ALLOW_TARGETS=127.0.0.1", "EDIGW_WORK_LEASE=2s", "EDIGW_PURGE_EVERY=0", "EDIGW_ARCHIVE_DELAY=2s",
		"EDIGW_ARCHIVE=" + r.directory("archive"), "EDIGW_SECRET_IMAP=" + r.mail.Password,
		"EDIGW_SECRET_WEBHOOK=" + targets.NewWebhookSecret(),
		"EDIGW_MASTER_KEY=" + masterKey, "EDIGW_STOP_TIMEOUT=" + wait.Stall.String(),
	}
	r.importKey()
	for n := range 2 {
		r.gateways = append(r.gateways, &gateway{program: program, dir: r.directory(fmt.Sprint("gateway", n)),
			ingress: r.address(), operations: r.address()})
	}
	r.start(r.gateways...)
	r.addPeople()
	r.loadRegister(0, append([]*supplier{dormant}, r.vendors...)...)
	r.addMailbox()
	r.connectERP(program)
}

// connectERP uses the settings that a program knows.
func (r *run) connectERP(program string) {
	settings := object{"url": r.erp.url + "/invoices", "lookup_url": r.erp.url + "/invoices/{id}", "settle": "2s"}
	if program == r.program {
		settings["status_url"] = r.erp.url + "/statuses"
		settings["withdraw_url"] = r.erp.url + "/withdrawals/{id}"
	}
	for _, id := range []string{"north", "south"} {
		r.call(operator, http.MethodPut, "/erp/destinations/"+id, object{"kind": "http", "organisation": id, "settings": settings}, nil)
	}
}

func (r *run) uninstall() {
	_ = r.senders.Wait() // only a failed run has senders left, and they have been cancelled
	r.kill(r.gateways...)
	if *keep != "" || r.t.Failed() {
		r.keepEvidence()
	}
	must(r.t, r.site.Close(context.Background()))
}

// keepEvidence saves a dump of the database and the gateways' logs.
func (r *run) keepEvidence() {
	_, err := r.site.Dump(context.Background())
	must(r.t, err)
	dump, err := os.ReadFile(filepath.Join(r.site.Dir, "dump"))
	must(r.t, err)
	name := filepath.Join(cmp.Or(*keep, os.TempDir()), strings.ReplaceAll(r.t.Name(), "/", "-"))
	testkit.WriteFile(r.t, name+".dump", dump)
	testkit.WriteFile(r.t, name+".log", r.logs)
	r.t.Logf("the database dump and the gateways' logs are in %s.dump and .log", name)
}

func (r *run) directory(name string) string {
	path := filepath.Join(r.site.Dir, name)
	must(r.t, os.Mkdir(path, 0o700))
	return path
}

func (r *run) address() string {
	address, err := testkit.ReserveAddress()
	must(r.t, err)
	return address
}

const masterKey = "0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef"

// importKey uses the store, because `edigw keys import` dates a key by the machine's clock.
func (r *run) importKey() {
	master, err := keys.ParseMaster(masterKey)
	must(r.t, err)
	store := keys.Store{Pool: r.site.Pool, Master: master, Now: r.now}
	key := keys.New{Organisation: "north", Label: "drill", By: operator,
		Purposes: []string{keys.AS2Sign, keys.AS2Decrypt, keys.AS4Sign, keys.AS4Decrypt}}
	must(r.t, pgx.BeginFunc(r.t.Context(), store.Pool, func(tx pgx.Tx) error {
		_, err := store.ImportTx(r.t.Context(), tx, key, r.buyer.key, []*x509.Certificate{r.buyer.x509})
		return err
	}))
}

func (r *run) addPeople() {
	local, err := client.New(client.Endpoint{DataDir: r.gateways[0].dir})
	must(r.t, err)
	for person, role := range map[string]string{operator: "admin", clerk: "operator", controller: "approver"} {
		_, err := local.Call(r.t.Context(), http.MethodPost, "/users", nil, object{"person": person, "role": role}, nil)
		must(r.t, err)
		var issued struct{ Token string }
		_, err = local.Call(r.t.Context(), http.MethodPost, "/tokens", nil,
			object{"person": person, "role": role, "label": "drill", "expires_at": time.Now().AddDate(0, 1, 0)}, &issued)
		must(r.t, err)
		for _, g := range r.gateways {
			api, err := client.New(client.Endpoint{URL: "http://" + g.operations, Token: issued.Token})
			must(r.t, err)
			api.SetResponseTimeout(wait.Stall)
			r.clients[person] = append(r.clients[person], api)
		}
	}
}

func (r *run) addMailbox() {
	var ids, domains []string
	senders := object{}
	for _, s := range r.vendors {
		if s.transport == "email" {
			ids = append(ids, s.id())
			domains = append(domains, s.domain())
			senders[s.domain()] = s.id()
		}
	}
	r.call(operator, http.MethodPut, "/sources/mail", object{"name": "mail", "partners": ids, "imap": object{
		"host": r.mail.Address, "ca": r.mail.CA, "user": dovecot.User, "password_secret": "imap", "poll": "1s",
		"dns_server": mailtest.StartDNS(r.t, domains...).Address, "senders": senders}}, nil)
}

// command runs a command through the first gateway. It tries again, because an earlier fault can make a statement fail.
func (r *run) command(stdin string, args ...string) {
	r.call(operator, http.MethodGet, "/outgoing", nil, nil)
	for attempt := 1; ; attempt++ {
		cmd := testsite.Program{Binary: r.program, DataDir: r.gateways[0].dir}.Command(args...)
		cmd.Stdin = strings.NewReader(stdin)
		out, err := cmd.CombinedOutput()
		if err == nil {
			return
		}
		if attempt == 5 {
			r.t.Fatalf("day %d: edigw %s: %v\n%s", r.today, strings.Join(args, " "), err, out)
		}
		time.Sleep(time.Duration(attempt) * time.Second)
	}
}

func (r *run) launch(g *gateway) {
	edigw := testsite.Program{Binary: g.program, DataDir: g.dir, Env: r.env}
	g.process = edigw.Launch(r.t, "--listen", g.ingress, "--ops-listen", g.operations)
}

func (r *run) start(gateways ...*gateway) {
	for _, g := range gateways {
		r.launch(g)
	}
	for _, g := range gateways {
		if !g.process.AwaitReady(r.t) {
			r.t.Fatalf("a gateway exited during startup: %v", g.process.State())
		}
	}
}

func (r *run) kill(gateways ...*gateway) { r.end((*testsite.Gateway).Kill, gateways) }

func (r *run) stop(gateways ...*gateway) { r.end((*testsite.Gateway).Stop, gateways) }

func (r *run) end(how func(*testsite.Gateway, testing.TB), gateways []*gateway) {
	r.web.CloseIdleConnections() // an unused one would delay a shutdown
	for _, g := range gateways {
		if g.process == nil {
			continue
		}
		how(g.process, r.t)
		log := g.process.Log()
		if strings.Contains(log, "panic") {
			r.t.Errorf("a gateway panicked:\n%s", log)
		}
		r.logs = append(r.logs, log...)
		if !r.t.Failed() { // a long run has hundreds of logs
			must(r.t, g.process.DiscardLog())
		}
		g.process = nil
	}
}
