package cli

import (
	"context"
	"io"
	"io/fs"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/testkit"
	"github.com/edigw/edigw/internal/testkit/wait"
)

// terminalLog is a log that claims to be a character device.
type terminalLog struct{ *testkit.LogBuffer }

func (terminalLog) Stat() (fs.FileInfo, error) { return os.Stat(os.DevNull) }

func TestSetupLinkIsShownOnlyOnATerminal(t *testing.T) {
	t.Parallel()
	database := withMonths(t)
	serve := func(stderr io.Writer, log *testkit.LogBuffer) string {
		ctx, cancel := context.WithCancel(t.Context())
		code := make(chan int, 1)
		args := []string{"serve", "--data-dir", t.TempDir(), "--database-url", database, "--listen", "127.0.0.1:0",
			"--ops-listen", "127.0.0.1:0", "--log-format", "json", "--log-level", "debug"}
		go func() { code <- Run(ctx, args, nil, io.Discard, stderr, lookup(nil)) }()
		wait.Until(t, "the gateway is ready", func() bool { return len(code) > 0 || strings.Contains(log.String(), `"msg":"ready"`) })
		if cancel(); <-code != 0 {
			t.Fatal(log)
		}
		return log.String()
	}

	service := &testkit.LogBuffer{}
	if log := serve(service, service); strings.Contains(log, "link=") || !strings.Contains(log, "edigw access users link") {
		t.Errorf("the log must name the command, and have no link:\n%s", log)
	}
	screen := &testkit.LogBuffer{}
	shown := serve(terminalLog{screen}, screen)
	if strings.Count(shown, "link=") != 1 || !regexp.MustCompile(`(?m)^  http://\S+/welcome\?link=\w+$`).MatchString(shown) {
		t.Errorf("the terminal must show the link once, outside the log records:\n%s", shown)
	}
}
