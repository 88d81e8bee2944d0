package cli

import (
	"net/http"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/internal/testkit"
	"github.com/edigw/edigw/internal/transport/source"
)

// templateKinds returns the kinds that a template command accepts.
func templateKinds(t *testing.T, command string) []string {
	t.Helper()
	node, err := findCommand(commandTree(t), []string{command, "template"})
	if err != nil {
		t.Fatal(err)
	}
	return node.Positional[0].EnumSlice()
}

func TestEveryKindOfConnectionHasATemplate(t *testing.T) {
	t.Parallel()
	for command, spec := range map[string]reflect.Type{
		"sources": reflect.TypeFor[source.Spec](), "subscriptions": reflect.TypeFor[outbox.Spec](),
	} {
		for key, field := range yamlFields(spec) {
			if field.Kind() == reflect.Pointer && field.Elem().Kind() == reflect.Struct && !slices.Contains(templateKinds(t, command), key) {
				t.Errorf("%s has no template for %s", command, key)
			}
		}
	}
	r := edigw(t, "kind: Partner\nid: a\norganisation: b\nsend: {by: pigeon}\n", nil, "partners", "apply", "-f", "-")
	channels := regexp.MustCompile(`must be (.*), not`).FindStringSubmatch(r.stderr)
	if channels == nil {
		t.Fatal(r.stderr)
	}
	for _, channel := range regexp.MustCompile(`, | or `).Split(channels[1], -1) {
		if channel != "none" && channel != "via" && !slices.Contains(templateKinds(t, "partners"), channel) {
			t.Errorf("partners has no template for %s", channel)
		}
	}
}

func TestWebhookSecretsAreCheckedWhenApplied(t *testing.T) {
	t.Parallel()
	g := subscriptionsServe(t)
	hook := subscriptionsListen(t, g.secret, http.StatusNoContent)
	spec := func(secret string) string {
		return "name: erp\nwebhook: {url: \"" + hook.url + "\", secrets: [" + secret + "]}\n"
	}
	if r := g.apply(t, "subscriptions", spec("absent"), exitOK); !strings.Contains(r.out, "failing") || !strings.Contains(r.stderr, "absent") {
		t.Errorf("a missing secret is not reported: %+v", r)
	}
	requireExitCode(t, exitFindings, g.do("subscriptions", "test", "erp"))
	file := g.write("erp.yaml", spec("key"))
	requireExitCode(t, exitOK, g.do("subscriptions", "test", "-f", file))
	requireExitCode(t, exitUsage, g.do("subscriptions", "apply", "-f", file, "--secret", "unused="+file))
}

func TestUnknownKeysListTheValidOnes(t *testing.T) {
	t.Parallel()
	const partner, source = "kind: Partner\nid: a\norganisation: b\n", "name: in\npartner: a\n"
	for _, c := range []struct{ command, text, valid string }{
		{"partners", partner + "acceptence: message\n", "on_drift"},
		{"partners", partner + "dedup_window: 9d\n", "on_drift"},
		{"partners", partner + "as2: {send: {colour: red}}\n", "key_encryption"},
		{"partners", partner + "checks: {colour: note}\n", "invoice-total"},
		{"partners", "kind: Organisation\nid: b\nnme: B\n", "vat_id"},
		{"sources", source + "colour: red\n", "rabbitmq"},
		{"sources", source + "kafka: {topik: t}\n", "dead_letter_topic"},
		{"sources", source + "sftp:\n  topic: t\n", "host_keys"},
		{"sources", source + "imap:\n  senders: {acme.example: a}\n  colour: red\n", "token_url"},
		{"subscriptions", "name: erp\nurl: x\n", "refusals"},
		{"subscriptions", "name: erp\nwebhook: {secret: x}\n", "include_document"},
		{"subscriptions", "name: erp\nrabbitmq: {colour: red}\n", "vhost"},
	} {
		r := edigw(t, c.text, nil, c.command, "apply", "-f", "-")
		if r.code != exitFailed || !regexp.MustCompile(`(?i)valid keys .*\b`+c.valid+`\b`).MatchString(r.stderr) {
			t.Errorf("%s: exit %d: %s", c.text, r.code, r.stderr)
		}
	}
	config := filepath.Join(t.TempDir(), "edigw.yaml")
	testkit.WriteFile(t, config, []byte("lisen: 127.0.0.1:8080\n"))
	if r := edigw(t, "", nil, "version", "--config", config); !strings.Contains(r.stderr, "ops_listen") {
		t.Errorf("exit %d: %s", r.code, r.stderr)
	}
}
