//go:build integration && long && linux

package crash_test

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"net/http"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/edigw/edigw/as2"
	"github.com/edigw/edigw/internal/testkit/wait"
)

// atOnce crosses what a partner whose share is one percent may have on its way.
func (l limitsSite) atOnce(t *testing.T, p, other partner) {
	has := func(t *testing.T, gauge string, n int) {
		t.Helper()
		line := fmt.Sprintf("%s{partner=%q} %d\n", gauge, p.id(), n)
		wait.Until(t, line, func() bool { return strings.Contains(l.gateway.metrics(t), line) })
	}
	run(t, "deliveries at once of a partner", func(t *testing.T) {
		const share = 11 // of 1,024
		token := "Authorization: Bearer " + p.token()
		for range share {
			stalled(t, l.gateway, "/in/"+p.id(), token, 1000)
		}
		has(t, "edigw_partner_deliveries", share)
		payload := p.interchange("REF1", "RG-1")
		p.mustSend(t, l.gateway, payload, "").says(t, http.StatusServiceUnavailable, "too-many-at-once")
		l.postAS2(t, p, l.overAS2.compose(t, p, "m1", payload).Composed).says(t, http.StatusServiceUnavailable)
		l.overAS4.tryAgain(t, l.gateway, l.overAS4.message(t, p, 1).composed)
		other.retry(t, l.gateway, other.interchange("REF1", "RG-1"), "").is(t, http.StatusCreated, "first")
		p.nothing(t, l.pool)
	})
	run(t, "deliveries at once that only use its name", func(t *testing.T) {
		const share = 3 // of 256
		has(t, "edigw_partner_deliveries", 0)
		answers := make(chan answer, share+1)
		for range share + 1 {
			response := stalled(t, l.gateway, "/as2", p.as2Names(), 1000)
			go func() { answers <- response() }()
		}
		(<-answers).says(t, http.StatusServiceUnavailable)
		has(t, "edigw_partner_unproved", share)
		l.genuine(t, p)
	})
}

// rate crosses one of a delivery an hour by what is refused before its signature is looked at.
func (l limitsSite) rate(t *testing.T, p partner) {
	run(t, "who is not proved is told nothing of the rate", func(t *testing.T) {
		l.genuine(t, p)
		contentType, body := l.composeAS4(t, p, p.interchange("REF2", "RG-2"), 1)
		for over, a := range map[string]answer{
			"AS2": stalled(t, l.gateway, "/as2", p.as2Names(), 2<<20)(),
			"AS4": l.postAS4(t, contentType, io.MultiReader(strings.NewReader(body))), // in chunks: it may be large
		} {
			a.says(t, http.StatusServiceUnavailable)
			if after, err := strconv.Atoi(a.header.Get("Retry-After")); err != nil || after > 30 || strings.Contains(a.body, " 1/h") || strings.Contains(a.body, " seconds") {
				t.Errorf("%s: Retry-After %q: %s", over, a.header.Get("Retry-After"), a.body)
			}
		}
		l.postAS4(t, contentType, strings.NewReader(body)).says(t, http.StatusServiceUnavailable, "EBMS:0202", "rate limit of 1/h")
	})
}

// quarantine crosses what is kept of forged messages under one name in a day.
func (l limitsSite) quarantine(t *testing.T) {
	type kept struct{ Rows, Bytes int }
	for _, c := range []struct {
		name       string
		sent, size int
		want       kept
	}{
		{"rows of the quarantine", 1005, 10, kept{1000, 1000 * 10}},
		{"bytes of the quarantine", 70, 1_000_000, kept{70, 67_000_000}}, // one more is over 64 MiB
	} {
		run(t, c.name, func(t *testing.T) {
			forged := as2.Composed{ContentType: "application/EDIFACT", Body: []byte("UNB+" + strings.Repeat("x", c.size-4))}
			var p partner
			for day := ""; day != l.today(t); { // the caps begin anew at midnight, and then so does this
				day, p = l.today(t), l.partner(t)
				for range c.sent {
					l.postAS2(t, p, forged).says(t, http.StatusOK, "processed/error: insufficient-message-security")
				}
			}
			var got kept
			if err := l.pool.QueryRow(t.Context(), `
				select count(*), coalesce(sum(bytes) filter (where payload_id is not null), 0)
				from delivery where partner_id = $1`, p.id()).Scan(&got.Rows, &got.Bytes); err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(c.want, got); diff != "" {
				t.Errorf("what is kept (-want +got):\n%s", diff)
			}
			if got, want := p.rows(t, l.pool)["payload"], c.want.Bytes/c.size; got != want {
				t.Errorf("%d payloads are stored, want %d", got, want)
			}
			l.genuine(t, p)
		})
	}
}

// today is the day that the quarantine counts by.
func (l limitsSite) today(t *testing.T) (day string) {
	t.Helper()
	if err := l.pool.QueryRow(t.Context(), `select (now() at time zone 'utc')::date::text`).Scan(&day); err != nil {
		t.Fatal(err)
	}
	return day
}

// as2Names are the fields of a header that say that a message is the partner's.
func (p partner) as2Names() string { return "AS2-From: " + p.id() + "-AS2\r\nAS2-To: NORTH-AS2" }

// stalled begins a request whose body does not come until the test ends. What it gives waits
// for the answer, which has no status and an error for its body if there is none.
func stalled(t *testing.T, to *program, path, fields string, size int) func() answer {
	t.Helper()
	c, err := net.Dial("tcp", strings.TrimPrefix(to.ingress, "http://"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = c.Close() }) // nothing more of it is wanted
	if err := c.SetDeadline(time.Now().Add(wait.Stall)); err != nil {
		t.Fatal(err)
	}
	if _, err := fmt.Fprintf(c, "POST %s HTTP/1.1\r\nHost: x\r\n%s\r\nContent-Type: application/EDIFACT\r\nContent-Length: %d\r\n\r\nUNB+", path, fields, size); err != nil {
		t.Fatal(err)
	}
	return func() answer {
		response, err := http.ReadResponse(bufio.NewReader(c), nil)
		if err != nil {
			return answer{body: err.Error()}
		}
		body, err := io.ReadAll(response.Body)
		if err != nil {
			return answer{body: err.Error()}
		}
		return answer{status: response.StatusCode, header: response.Header, body: string(body)}
	}
}
