package server

import (
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/edigw/edigw/as2"
	"github.com/edigw/edigw/internal/api/locale"
	"github.com/edigw/edigw/internal/outbound/channel"
	"github.com/edigw/edigw/internal/protocol/header"
	"github.com/edigw/edigw/partners"
)

func TestProbeThatIsRejectedWithoutAMICSuggestsASample(t *testing.T) {
	t.Parallel()
	peer := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "multipart/report; report-type=disposition-notification; boundary=b")
		fmt.Fprintf(w, "--b\r\nContent-Type: text/plain\r\n\r\nNot EDI.\r\n--b\r\nContent-Type: message/disposition-notification\r\n\r\n"+
			"Final-Recipient: rfc822; THEM\r\nOriginal-Message-ID: %s\r\n"+
			"Disposition: automatic-action/MDN-sent-automatically; processed/error: unexpected-processing-error\r\n\r\n--b--\r\n",
			r.Header.Get("Message-ID"))
	}))
	defer peer.Close()
	p := &partners.Partner{ID: "acme"}
	send := &p.AS2.Send
	send.URL, send.From, send.To, send.Signature, send.Encryption, send.MDN = peer.URL, "US", "THEM", "none", "none", "unsigned"
	_, err := probeAS2(t.Context(), &as2.Sender{Client: peer.Client()}, p, &channel.Message{Header: &header.Header{}})
	if !errors.Is(err, as2.ErrUnexplained) || !strings.HasPrefix(explainChannelError(err), locale.Say("stage.failure.as2_unexplained")) {
		t.Errorf("got %v, want a failure with the remedy", err)
	}
}
