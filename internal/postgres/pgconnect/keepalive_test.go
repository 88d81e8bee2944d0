package pgconnect

import (
	"strings"
	"testing"
	"time"
)

func TestTheServerGivesUpASilentHostAfterTheTimeout(t *testing.T) {
	for name, c := range map[string]struct {
		parameters string
		pooled     bool
		timeout    time.Duration
		want       string // idle, interval, count and user timeout
	}{
		"the default lease":        {timeout: 30 * time.Second, want: "15 3 5 30000"},
		"a short lease":            {timeout: time.Second, want: "5 1 5 10000"},
		"a long lease":             {timeout: time.Hour, want: "60 12 5 120000"},
		"the URL takes precedence": {parameters: "?tcp_user_timeout=0", timeout: 30 * time.Second, want: "15 3 5 0"},
		"a pooler":                 {pooled: true, timeout: 30 * time.Second},
	} {
		config, err := Parse("postgres://edigw@127.0.0.1/edigw"+c.parameters, nil)
		if err != nil {
			t.Fatal(err)
		}
		config.Pooled = c.pooled
		config.SetHostTimeout(c.timeout)
		var got []string
		for _, setting := range []string{"keepalives_idle", "keepalives_interval", "keepalives_count", "user_timeout"} {
			got = append(got, config.ConnConfig.RuntimeParams["tcp_"+setting])
		}
		if got := strings.TrimSpace(strings.Join(got, " ")); got != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}
