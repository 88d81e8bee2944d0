package cases_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/edigw/edigw/as4"
)

// partSenders send the parts as one message, and report whether the response is positive.
var partSenders = map[string]struct {
	settings func() string
	send     func(r *rig, id string, parts ...string) bool
}{
	"AS2": {func() string { return "as2: {names: [TALQUIST-AS2], signature: optional}\n" }, func(r *rig, id string, parts ...string) bool {
		const start = "--b\r\nContent-Type: application/octet-stream\r\n\r\n"
		body := start + strings.Join(parts, "\r\n"+start) + "\r\n--b--\r\n"
		return r.rawBytes(fmt.Appendf(nil, "POST /as2 HTTP/1.1\r\nHost: gw\r\nAS2-From: TALQUIST-AS2\r\nAS2-To: NORDHAFEN-AS2\r\n"+
			"Message-ID: <%s@talquist.example>\r\nDisposition-Notification-To: edi@talquist.example\r\n"+
			"Content-Type: multipart/related; boundary=b\r\nContent-Length: %d\r\n\r\n%s", id, len(body), body)).String() == positive
	}},
	"AS4": {signedAS4, func(r *rig, id string, parts ...string) bool {
		var payloads []as4.Payload
		for _, text := range parts {
			payloads = append(payloads, zipped(text))
		}
		return strings.Contains(string(r.pushed(composeAS4Parts(r.t, id, payloads, talquistAP(), oursAP())).body), "Receipt>")
	}},
}

func TestEveryTransportSelectsTheSameAttachments(t *testing.T) {
	t.Parallel()
	binary := strings.Repeat("\x01\x02\x80\xfe", 50)
	for transport, sender := range partSenders {
		t.Run(transport, func(t *testing.T) {
			t.Parallel()
			r := newRig(t, sender.settings())
			number, posted, warned := 0, 0, 0
			invoice := func() string {
				number++
				return invoic(fmt.Sprint("REF", number), fmt.Sprint("R-", number), fmt.Sprint(number, ".00"))
			}
			for _, c := range []struct {
				name, part string
				documents  int // that the message posts; with one, the part is an attachment
			}{
				{"BMP", "BM" + binary, 1},
				{"HEIC", "\x00\x00\x00\x18ftypheic" + binary, 1},
				{"WebP", "RIFF\x10\x00\x00\x00WEBP" + binary, 1},
				{"JPEG", "\xff\xd8\xff\xe0" + binary + "\xff\xd9", 1},
				{"opaque", binary, 1},
				{"text", "Delivery note attached", 1},
				{"interchange", invoice(), 2},
				{"interchange after text", "Invoices\n" + invoice(), 2},
				{"unsupported archive", "7z\xbc\xaf\x27\x1c" + binary, 0},
			} {
				id, document := strings.ReplaceAll(c.name, " ", "-"), invoice()
				posted += c.documents
				if c.documents == 1 {
					warned++
				}
				for range 2 { // the retry posts nothing
					if accepted := sender.send(r, id, c.part, document); accepted != (c.documents > 0) {
						t.Errorf("%s: accepted is %t", c.name, accepted)
					}
				}
				if got := r.count(`select count(*) from document`); got != posted {
					t.Fatalf("%s: %d documents, want %d", c.name, got, posted)
				}
				if got := r.count(`select count(*) from acknowledgement where position('has attachments' in answer) > 0`); got != warned {
					t.Fatalf("%s: %d receipts warn of attachments, want %d", c.name, got, warned)
				}
			}
		})
	}
}
