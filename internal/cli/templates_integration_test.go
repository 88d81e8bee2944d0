//go:build integration

package cli

import (
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/testkit/wait"
)

// Each template is used as its comments say, with its servers replaced by a loopback port that refuses connections.
func TestEveryTemplateCanBeAppliedAndTested(t *testing.T) {
	t.Parallel()
	master := strings.Repeat("ab", 32)
	g := subscriptionsServe(t, "--master-key", master, "--export-dir", t.TempDir(), "--send-dir", t.TempDir())
	server := regexp.MustCompile(`\b[a-z0-9]+\.[a-z]+\.example(:\d+)?`)
	secret := g.write("secret.txt", g.secret+"\n")
	template := func(args ...string) string {
		return strings.NewReplacer("password.txt", secret, "signing.txt", secret, "api_key.txt", secret,
			"acme-token", "key", "secret: acme-sftp", "secret: key").
			Replace(server.ReplaceAllString(g.must(nil, args...).out, g.closed))
	}
	// A folder works, and every other kind must get as far as connecting.
	wantResult := func(t *testing.T, kind string, r ran) {
		t.Helper()
		if works := kind == "folder"; works != (r.code == exitOK) || !works && !strings.Contains(r.out+r.stderr, "refused") {
			t.Errorf("exit %d: %s%s", r.code, r.out, r.stderr)
		}
	}

	for _, command := range []string{"sources", "subscriptions"} {
		for _, kind := range templateKinds(t, command) {
			t.Run(command+" "+kind, func(t *testing.T) {
				text := template(command, "template", kind)
				if command == "sources" && kind == "folder" {
					drops := t.TempDir()
					lines := regexp.MustCompile(`(?m)^[a-z].*`).FindAllString(strings.ReplaceAll(text, "/srv/drops", drops), -1)
					if err := os.MkdirAll(argumentsOf(lines[0])[1], 0o700); err != nil {
						t.Fatal(err)
					}
					wantResult(t, kind, g.do(argumentsOf(lines[1])...))
					requireExitCode(t, exitOK, g.do(append(argumentsOf(lines[2]), "--once")...))
					return
				}
				if strings.Contains(text, "document.*") && !strings.Contains(text, "payment.*") {
					t.Error("the template delivers invoices without payment events")
				}
				steps := regexp.MustCompile(`(?m)^#   (edigw .* FILE.*)`).FindAllStringSubmatch(text, -1)
				file := g.write("template.yaml", text)
				wantResult(t, kind, g.do(argumentsOf(strings.Replace(steps[0][1], "FILE", file, 1))...))
				requireExitCode(t, exitOK, g.do(argumentsOf(strings.Replace(steps[1][1], "FILE", file, 1))...))
				name := regexp.MustCompile(`(?m)^name: (\S+)`).FindStringSubmatch(text)[1]
				wantResult(t, kind, g.do(command, "test", name)) // with the stored secret
				requireExitCode(t, exitOK, g.do(command, "delete", name))
			})
		}
	}

	var kinds api.Page[api.ERPKind]
	g.call(t, http.MethodGet, "/erp/kinds", nil, &kinds)
	for _, kind := range kinds.Items {
		t.Run("erp "+kind.Name, func(t *testing.T) {
			text := strings.ReplaceAll(template("erp", "template", kind.Name), "\\\n", "")
			steps := regexp.MustCompile(`(?m)^edigw .*`).FindAllString(text, -1)
			if lookup := regexp.MustCompile(`(?m)^#  ( '?lookup_url=.*)`).FindStringSubmatch(text); lookup != nil {
				steps[0] += lookup[1] // without it, the test has nothing to request
			}
			requireExitCode(t, exitOK, g.do(argumentsOf(steps[0])...))
			wantResult(t, kind.Name, g.do(argumentsOf(steps[1])...))
			requireExitCode(t, exitOK, g.do("erp", "delete", "books"))
		})
	}

	g.apply(t, "partners", "kind: Organisation\nid: nordhandel\nas2: {names: [NORDHANDEL]}\n---\nkind: Organisation\nid: other\n", exitOK)
	for _, organisation := range []string{"nordhandel", "other"} { // the second supplies the partners' certificate
		g.must(nil, "keys", "create", organisation, "all", "--for", "as2_sign,as2_decrypt,as4_sign,as4_decrypt", "--algorithm", "rsa-2048",
			"--database-url", g.url, "--master-key", master)
	}
	certificate := g.write("acme.pem", g.must(nil, "keys", "show", "other", "all", "--database-url", g.url, "--master-key", master).out)
	for _, kind := range templateKinds(t, "partners") {
		t.Run("partners "+kind, func(t *testing.T) {
			text := strings.NewReplacer("id: acme", "id: by-"+kind, "9520001000010", kind, "acme.pem", certificate).
				Replace(template("partners", "template", kind))
			g.apply(t, "partners", text, exitOK)
			var r ran
			wait.Until(t, "the gateway has loaded the partner and the key", func() bool {
				r = g.do("partners", "ping", "by-"+kind)
				return r.code == exitOK || strings.Contains(r.out, "refused") || kind == "sftp" && r.code == exitFindings
			})
			if kind != "sftp" { // whose secret is not a private key
				wantResult(t, kind, r)
			}
		})
	}
}

func TestFolderTestNamesEachFault(t *testing.T) {
	t.Parallel()
	g := subscriptionsServe(t)
	g.must(nil, "partners", "add", "idle", "--set", "state=paused")
	test := func(code int, args ...string) string {
		t.Helper()
		return requireExitCode(t, code, g.do(append([]string{"sources", "test", "--folder"}, args...)...)).out
	}
	drops := t.TempDir()
	test(exitFindings, drops)
	test(exitFindings, filepath.Join(drops, "missing"))
	test(exitOK, drops, "--partner", "acme")
	for _, name := range []string{"acme", "idle", "nobody", ".hidden"} {
		if err := os.Mkdir(filepath.Join(drops, name), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	out := test(exitFindings, drops)
	if !regexp.MustCompile(`^.*acme: passed\n.*idle: failed: .*paused\n.*nobody: failed: .*\n$`).MatchString(out) {
		t.Error(out)
	}
	if left, err := os.ReadDir(filepath.Join(drops, "acme")); err != nil || len(left) > 0 {
		t.Errorf("left behind: %v, %v", left, err)
	}
}
