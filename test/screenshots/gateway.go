package main

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// The sets of data. The set despatch has one changed despatch advice, and no payment checks.
const history, empty, despatch = "history", "empty", "despatch"

// gateway is a running edigw.
type gateway struct {
	url, token string
	ingress    string
	dir        string
	cmd        *exec.Cmd // nil if it was already running
}

// startGateway starts a gateway with a temporary data directory and waits until it is ready.
func startGateway(ctx context.Context, set string) (_ *gateway, err error) {
	g := &gateway{dir: *running}
	if set != history || *running == "" {
		if g.dir, err = os.MkdirTemp("", "edigw-screenshots-"); err != nil {
			return nil, err
		}
		if err := g.start(ctx, set); err != nil {
			return nil, errors.Join(err, os.RemoveAll(g.dir))
		}
	}
	var access struct{ URL, Token, Ingress string }
	text, err := os.ReadFile(filepath.Join(g.dir, "api.json"))
	if err == nil {
		err = json.Unmarshal(text, &access)
	}
	if err != nil {
		return nil, errors.Join(err, g.stop())
	}
	g.url, g.token, g.ingress = access.URL, access.Token, access.Ingress
	if set == despatch {
		if err := g.changeDespatchAdvice(ctx); err != nil {
			return nil, errors.Join(err, g.stop())
		}
	}
	return g, nil
}

func (g *gateway) start(ctx context.Context, set string) error {
	if err := os.Chmod(g.dir, 0o711); err != nil { // for the postgres user
		return err
	}
	args, ready := []string{"serve", "--log-format", "text"}, "msg=ready"
	if set == history {
		args, ready = []string{"demo", "--history"}, "  console "
	}
	g.cmd = exec.CommandContext(ctx, *program, append(args, "--data-dir", g.dir, "--listen", "127.0.0.1:0", "--ops-listen", "127.0.0.1:0")...)
	g.cmd.Env = []string{"PATH=" + os.Getenv("PATH"), "EDIGW_PG_BIN=" + os.Getenv("EDIGW_PG_BIN")} // never a configured database
	g.cmd.Cancel = func() error { return g.cmd.Process.Signal(os.Interrupt) }
	output, err := g.cmd.StdoutPipe()
	if err != nil {
		return err
	}
	g.cmd.Stderr = g.cmd.Stdout
	if err := g.cmd.Start(); err != nil {
		return err
	}
	var last string
	for lines := bufio.NewScanner(output); lines.Scan(); {
		if last = lines.Text(); strings.Contains(last, ready) {
			go func() { _, _ = io.Copy(io.Discard, output) }() // it ends with the process
			return nil
		}
	}
	return errors.Join(fmt.Errorf("the gateway did not start: %s", last), g.cmd.Wait())
}

func (g *gateway) stop() error {
	if g.cmd == nil {
		return nil
	}
	_ = g.cmd.Process.Signal(os.Interrupt) // Wait reports a process that has already ended
	return errors.Join(g.cmd.Wait(), os.RemoveAll(g.dir))
}

// call sends a request to the API and decodes the response into v.
func (g *gateway) call(ctx context.Context, method, path, body string, v any) error {
	status, text, err := request(ctx, method, g.url+"/api/v1"+path, g.token, "application/json", body)
	if err != nil {
		return err
	}
	if status >= 300 {
		return fmt.Errorf("%s %s: status %d: %s", method, path, status, text)
	}
	return json.Unmarshal(text, v)
}

func request(ctx context.Context, method, url, token, contentType, body string) (status int, text []byte, err error) {
	r, err := http.NewRequestWithContext(ctx, method, url, strings.NewReader(body))
	if err != nil {
		return 0, nil, err
	}
	r.Header.Set("Authorization", "Bearer "+token)
	if body != "" {
		r.Header.Set("Content-Type", contentType)
	}
	resp, err := http.DefaultClient.Do(r)
	if err != nil {
		return 0, nil, err
	}
	text, err = io.ReadAll(resp.Body)
	return resp.StatusCode, text, errors.Join(err, resp.Body.Close())
}

// signInLink creates the user admin if necessary, and returns a link that sets their password.
func (g *gateway) signInLink(ctx context.Context) (string, error) {
	var link struct{ URL string }
	if g.call(ctx, http.MethodPost, "/users/admin/link", "", &link) == nil {
		return link.URL, nil
	}
	if err := g.call(ctx, http.MethodPost, "/users", `{"person": "admin", "role": "admin"}`, new(any)); err != nil {
		return "", err
	}
	err := g.call(ctx, http.MethodPost, "/users/admin/link", "", &link)
	return link.URL, err
}
