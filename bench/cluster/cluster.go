package main

import (
	"context"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/bench/site"
	"github.com/edigw/edigw/internal/outbound/targets"
	"github.com/edigw/edigw/internal/postgres/embeddedpg"
	"github.com/edigw/edigw/internal/testkit"
)

// cluster is a running copy of deploy/cluster.
type cluster struct {
	network
	databases, gateways []*host
	balancer            *host

	programs map[string]string // paths by name
	password string            // of every database role
	ca       *identity
	client   *http.Client
}

const patroniConfig = "/etc/patroni/config.yml"

// newCluster builds the gateway and writes the files of every host below dir.
func newCluster(ctx context.Context, dir string) (c *cluster, err error) {
	c = &cluster{programs: map[string]string{"edigw": filepath.Join(dir, "edigw")}, password: rand.Text()}
	root, err := testkit.ModuleRoot()
	if err != nil {
		return nil, err
	}
	tools := filepath.Join(root, "bin", "cluster")
	for _, program := range []string{tools + "/etcd", tools + "/haproxy", "patroni", "patronictl"} {
		if c.programs[filepath.Base(program)], err = exec.LookPath(program); err != nil {
			return nil, fmt.Errorf("%w; run `test/install cluster`", err)
		}
	}
	c.source, c.ports = filepath.Join(root, "deploy", "cluster"), map[string]string{}
	if c.etcd, err = etcdSection(ctx, c.programs["patroni"]); err != nil {
		return nil, err
	}
	if c.postgres, err = embeddedpg.Bin(); err != nil {
		return nil, err
	}
	if c.ca, err = newIdentity("cluster CA", nil); err != nil {
		return nil, err
	}
	c.client = c.newClient(5 * time.Second)

	newHost := func(name string, n int) *host {
		return &host{name: name, ip: fmt.Sprint("10.0.0.", n), dir: filepath.Join(dir, name), services: map[string]*service{}}
	}
	const server, client = x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth
	errs := []error{os.Chmod(dir, 0o711)} // PostgreSQL may use another account
	for i := 1; i <= 3; i++ {
		db, gw := newHost(fmt.Sprint("db", i), 10+i), newHost(fmt.Sprint("gw", i), 20+i)
		c.databases, c.gateways = append(c.databases, db), append(c.gateways, gw)
		errs = append(errs,
			db.issue(c.ca, "/etc/etcd/tls", server, client), db.issue(c.ca, "/etc/patroni/tls", server, client),
			c.install("patroni.yml", db, patroniConfig),
			os.MkdirAll(db.path("/run/postgresql"), 0o700), os.MkdirAll(db.path("/var/lib/postgresql"), 0o700), db.dropRoot(),
			gw.issue(c.ca, "/etc/edigw/tls", server), c.install("edigw.yaml", gw, "/etc/edigw/edigw.yaml"),
			gw.write("/etc/edigw/pgpass", []byte("*:*:edigw:edigw:"+c.password+"\n")))
	}
	c.balancer = newHost("lb", 31)
	public, err := newIdentity("edi.example", c.ca, server)
	if err != nil {
		return nil, err
	}
	return c, errors.Join(append(errs,
		c.balancer.write("/etc/haproxy/tls/ca.pem", c.ca.certPEM),
		c.balancer.write("/etc/haproxy/tls/public.pem", slices.Concat(public.certPEM, public.keyPEM)),
		c.install("haproxy.cfg", c.balancer, "/etc/haproxy/haproxy.cfg"),
		site.Build(ctx, c.programs["edigw"]))...)
}

// newClient returns a client that trusts the cluster's CA.
func (c *cluster) newClient(timeout time.Duration, certificates ...tls.Certificate) *http.Client {
	roots := x509.NewCertPool()
	roots.AddCert(c.ca.Leaf)
	return &http.Client{Timeout: timeout, Transport: &http.Transport{
		TLSClientConfig: &tls.Config{RootCAs: roots, Certificates: certificates}, MaxIdleConnsPerHost: senders,
	}}
}

// endpoint returns the loopback address of a port that deploy/cluster configures on a host.
func (c *cluster) endpoint(h *host, port int) string { return c.ports[fmt.Sprint(h.ip, ":", port)] }

func (c *cluster) hosts() []*host { return slices.Concat([]*host{c.balancer}, c.gateways, c.databases) }

// start follows the steps of docs/operations/cluster.md and waits until the gateways are ready.
func (c *cluster) start(ctx context.Context) error {
	for _, h := range c.databases {
		if err := c.boot(h); err != nil {
			return err
		}
	}
	primary, err := c.awaitHealthy(ctx)
	if err != nil {
		return err
	}
	if err := c.connect(ctx, primary, "postgres", func(pool *pgxpool.Pool) error {
		_, roleErr := pool.Exec(ctx, `create role edigw login password '`+c.password+`'`)
		_, err := pool.Exec(ctx, `create database edigw owner edigw`)
		return errors.Join(roleErr, err)
	}); err != nil {
		return err
	}
	env := []string{"EDIGW_ALLOW_TARGETS=127.0.0.1", "EDIGW_SECRET_HOOK=" + targets.NewWebhookSecret()}
	for _, h := range c.gateways {
		if err := h.start(nil, env, c.programs["edigw"], "serve", "--config", h.path("/etc/edigw/edigw.yaml")); err != nil {
			return err
		}
	}
	for _, h := range c.gateways {
		if err := c.await(ctx, h.name+" to be ready", func() error {
			return c.get(ctx, c.endpoint(h, 8444)+"/readyz", nil)
		}); err != nil {
			return err
		}
	}
	return c.balancer.start(nil, nil, c.programs["haproxy"], "-db", "-f", c.balancer.path("/etc/haproxy/haproxy.cfg"))
}

// boot starts the services of a database host that are not running.
func (c *cluster) boot(h *host) error {
	env, err := c.environment("etcd.env", h)
	if err != nil {
		return err
	}
	passwords := []string{"PATRONI_SUPERUSER_PASSWORD=" + c.password, "PATRONI_REPLICATION_PASSWORD=" + c.password}
	return errors.Join(
		h.start(nil, env, c.programs["etcd"]),
		h.start(h.postgres, passwords, c.programs["patroni"], h.path(patroniConfig)))
}

func (c *cluster) stop() (err error) {
	for _, h := range c.hosts() {
		err = errors.Join(err, h.stop())
	}
	for _, h := range c.databases {
		for end := time.Now().Add(time.Minute); h.postmaster() != 0; time.Sleep(50 * time.Millisecond) {
			if time.Now().After(end) {
				return errors.Join(err, fmt.Errorf("PostgreSQL on %s (process %d) did not stop", h.name, h.postmaster()))
			}
		}
	}
	return err
}

// get requests an HTTPS URL, given without its scheme, and decodes the JSON response into result unless it is nil.
func (c *cluster) get(ctx context.Context, url string, result any) error {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, "https://"+url, nil)
	if err != nil {
		return err
	}
	resp, err := c.client.Do(req)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusOK {
		return fmt.Errorf("%s: %s", url, resp.Status)
	}
	if result == nil {
		return nil
	}
	return json.NewDecoder(resp.Body).Decode(result)
}

// connect calls use with a superuser connection to a database on a host.
func (c *cluster) connect(ctx context.Context, h *host, database string, use func(*pgxpool.Pool) error) error {
	pool, err := pgxpool.New(ctx, fmt.Sprintf("postgres://postgres:%s@%s/%s?connect_timeout=5&sslmode=verify-full&sslrootcert=%s",
		c.password, c.endpoint(h, 5432), database, url.QueryEscape(h.path("/etc/patroni/tls/ca.pem"))))
	if err != nil {
		return err
	}
	defer pool.Close()
	return use(pool)
}

// awaitHealthy waits until the cluster can survive a failover, and returns the primary: both standbys stream from it,
// and Patroni has recorded them as synchronous.
func (c *cluster) awaitHealthy(ctx context.Context) (primary *host, err error) {
	type member struct{ Name, Role, State string }
	err = c.await(ctx, "a primary with two standbys", func() error {
		var state struct{ Members []member }
		if err := c.get(ctx, c.endpoint(c.databases[0], 8008)+"/cluster", &state); err != nil {
			return err
		}
		byRole := map[string][]*host{}
		for _, m := range state.Members {
			i := slices.IndexFunc(c.databases, func(h *host) bool { return h.name == m.Name })
			if i >= 0 && (m.State == "running" || m.State == "streaming") {
				byRole[m.Role] = append(byRole[m.Role], c.databases[i])
			}
		}
		if len(byRole["leader"]) != 1 || len(byRole["sync_standby"]) != 2 {
			return fmt.Errorf("the members are %v", state.Members)
		}
		primary = byRole["leader"][0]
		return c.connect(ctx, primary, "postgres", func(pool *pgxpool.Pool) error {
			var n int
			err := pool.QueryRow(ctx, `select count(*) from pg_stat_replication where sync_state = 'sync'`).Scan(&n)
			if err == nil && n != 2 {
				err = fmt.Errorf("%d standbys are synchronous", n)
			}
			return err
		})
	})
	return primary, err
}

// waitTimeout bounds every wait for a condition.
const waitTimeout = 3 * time.Minute

// await calls check until it returns nil. It gives up early if a service exits unexpectedly.
func (c *cluster) await(ctx context.Context, what string, check func() error) error {
	for end := time.Now().Add(waitTimeout); ; time.Sleep(500 * time.Millisecond) {
		err := check()
		if err == nil {
			return nil
		}
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
		for _, h := range c.hosts() {
			if err := h.exited(); err != nil {
				return err
			}
		}
		if time.Now().After(end) {
			return fmt.Errorf("timed out waiting for %s: %w", what, err)
		}
	}
}
