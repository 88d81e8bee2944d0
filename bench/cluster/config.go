package main

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/edigw/edigw/internal/testkit"
)

// network maps the addresses and paths of deploy/cluster to the loopback interface and a temporary directory.
type network struct {
	source   string            // deploy/cluster
	postgres string            // directory of the PostgreSQL binaries
	etcd     string            // name of Patroni's section for etcd
	ports    map[string]string // loopback address by production address
}

// etcdSection returns the replacement for @ETCD@ that suits the installed Patroni.
func etcdSection(ctx context.Context, patroni string) (string, error) {
	out, err := exec.CommandContext(ctx, patroni, "--version").Output()
	version := make([]int, 3)
	if err == nil {
		_, err = fmt.Sscanf(string(out), "patroni %d.%d.%d", &version[0], &version[1], &version[2])
	}
	if err != nil {
		return "", fmt.Errorf("read the version of Patroni: %w", err)
	}
	if slices.Compare(version, []int{3, 0, 3}) < 0 {
		return "etcd", nil
	}
	return "etcd3", nil
}

// address returns the loopback address that replaces a production address such as 10.0.0.11:5432.
func (n *network) address(production string) (address string, err error) {
	if n.ports[production] == "" {
		n.ports[production], err = testkit.ReserveAddress()
	}
	return n.ports[production], err
}

var (
	endpointPattern = regexp.MustCompile(`(10\.0\.0\.\d+)(:| port )(\d+)`)
	networkPattern  = regexp.MustCompile(`10\.0\.0\.\d+(/\d+)?`)
	pathPattern     = regexp.MustCompile(`/(etc|var|run)/`)
	accountPattern  = regexp.MustCompile(`(?m)^ +(user|group) haproxy\n`)
)

// render returns a file of deploy/cluster with the addresses, ports and paths of the drill.
func (n *network) render(file string, h *host) (text string, err error) {
	source, err := os.ReadFile(filepath.Join(n.source, file))
	if err != nil {
		return "", err
	}
	text = strings.NewReplacer("@HOST@", h.name, "@ADDRESS@", h.ip, "@ETCD@", n.etcd).Replace(string(source))
	text = endpointPattern.ReplaceAllStringFunc(text, func(endpoint string) string {
		m := endpointPattern.FindStringSubmatch(endpoint)
		address, reserveErr := n.address(net.JoinHostPort(m[1], m[3]))
		err = errors.Join(err, reserveErr)
		return strings.Replace(address, ":", m[2], 1)
	})
	text = networkPattern.ReplaceAllStringFunc(text, func(network string) string {
		if strings.Contains(network, "/") {
			return "127.0.0.1/32"
		}
		return "127.0.0.1"
	})
	text = pathPattern.ReplaceAllStringFunc(text, func(path string) string { return h.dir + path })
	text = strings.ReplaceAll(text, "/usr/lib/postgresql/15/bin", n.postgres)
	// Only root can change its account, and HAProxy's exists only if the package is installed.
	if _, unknown := user.Lookup("haproxy"); unknown != nil || os.Geteuid() != 0 {
		text = accountPattern.ReplaceAllString(text, "")
	}
	return text, err
}

// install renders a file to a path on the host.
func (n *network) install(file string, h *host, path string) error {
	text, err := n.render(file, h)
	if err != nil {
		return err
	}
	return h.write(path, []byte(text))
}

// environment renders a file of variables.
func (n *network) environment(file string, h *host) (env []string, err error) {
	text, err := n.render(file, h)
	for line := range strings.SplitSeq(text, "\n") {
		if line != "" && !strings.HasPrefix(line, "#") {
			env = append(env, line)
		}
	}
	return env, err
}
