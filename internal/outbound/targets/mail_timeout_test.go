package targets

import (
	"net"
	"strings"
	"testing"
	"time"

	"github.com/edigw/edigw/internal/store/outbox"
)

func TestOnlyTheReplyToTheContentMayOutlastTheSendingTime(t *testing.T) {
	const sendTime = 2 * time.Second
	for slow, delivered := range map[string]bool{"END": true, "RCPT": false} {
		t.Run(slow, func(t *testing.T) {
			t.Parallel()
			l, err := net.Listen("tcp", "127.0.0.1:0")
			if err != nil {
				t.Fatal(err)
			}
			defer l.Close()
			go func() {
				conn, err := l.Accept()
				if err != nil {
					return
				}
				takeMail(conn, func(line, _ string) string {
					if strings.HasPrefix(line, slow) {
						time.Sleep(sendTime + sendTime/4)
					}
					return "250 ok"
				})
			}()
			sink := mailTo(t, l.Addr().String(), func(m *Mail) { m.sendTime = sendTime })
			if _, _, err := sink.Send(t.Context(), []*outbox.Record{record()}); (err == nil) != delivered {
				t.Errorf("got %v, want delivered = %v", err, delivered)
			}
		})
	}
}
