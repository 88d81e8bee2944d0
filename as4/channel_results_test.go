package as4_test

import (
	"context"
	"crypto/x509"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/as4"
	"github.com/edigw/edigw/as4/wssec"
	"github.com/edigw/edigw/internal/outbound/channel"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/partners"
)

// sendInvoice makes one attempt to send a document to the partner of newTheirSide, after change has modified either.
func sendInvoice(t *testing.T, change func(*theirSide, *partners.Partner)) (channel.Receipt, error) {
	t.Helper()
	side, a, p := newTheirSide(t)
	p.Send.AS4 = p.AS4.Reply
	change(side, p)
	m := &channel.Message{ID: uuid.New(), Created: time.Now(), Syntax: "edifact", Type: "INVOIC"}
	m.SetContent([]byte(strings.Repeat("LIN+1++A2306:SA'", 5000)))
	return (&as4.Channel{Pusher: as4.Pusher{Signers: a.Signers, Now: a.Now}, Private: a.Private}).Send(t.Context(), p, m)
}

var errMayHaveArrived = errors.New("the message may have arrived, and is repeated")

func checkResult(t *testing.T, receipt channel.Receipt, err, want error) {
	t.Helper()
	for _, class := range []error{outbox.ErrNotDone, outbox.ErrFinal, outbox.ErrUnexplained, outbox.ErrInconclusive} {
		if (err == nil) != (want == nil) || errors.Is(err, class) != (class == want) || receipt.Confirmed != (want == nil) {
			t.Fatalf("got %v, confirmed %t; want %v", err, receipt.Confirmed, want)
		}
	}
}

func TestReceiptsHaveTheSameSignersAsMessages(t *testing.T) {
	renewed := newIdentity("talquist, renewed", talquist().key, x509.KeyUsageDigitalSignature)
	for name, c := range map[string]struct {
		signer  identity
		pinsKey bool
		want    error
	}{
		"a renewed certificate for a pinned key":      {renewed, true, nil},
		"a renewed certificate without a key pin":     {renewed, false, outbox.ErrInconclusive},
		"an unannounced key":                          {mallory(), false, outbox.ErrInconclusive},
		"an unannounced key in place of a pinned one": {mallory(), true, outbox.ErrInconclusive},
	} {
		t.Run(name, func(t *testing.T) {
			receipt, err := sendInvoice(t, func(side *theirSide, p *partners.Partner) {
				p.Certificates[0].PinsKey = c.pinsKey
				side.handler.Signers = func(context.Context, string) ([]*wssec.Signing, error) {
					return []*wssec.Signing{signedBy(c.signer)}, nil
				}
			})
			checkResult(t, receipt, err, c.want)
			if receipt.Signed != (c.want == nil) || !strings.Contains(string(receipt.Evidence), "<eb:Receipt>") {
				t.Errorf("signed %t, evidence %s", receipt.Signed, receipt.Evidence)
			}
		})
	}
}

func TestResponseWithoutAReceiptIsExplainedAndStored(t *testing.T) {
	const (
		soap   = "application/soap+xml"
		reason = "The signing certificate is not in the trust store"
		fault  = `<s:Fault xmlns:s="http://www.w3.org/2003/05/soap-envelope"><s:Code><s:Value>s:Receiver</s:Value></s:Code>
<s:Reason><s:Text xml:lang="en">` + reason + `</s:Text></s:Reason></s:Fault>`
		fault12 = `<s:Envelope xmlns:s="http://www.w3.org/2003/05/soap-envelope"><s:Body>` + fault + `</s:Body></s:Envelope>`
		fault11 = `<s:Envelope xmlns:s="http://schemas.xmlsoap.org/soap/envelope/"><s:Body><s:Fault><faultcode>s:Server</faultcode>
<faultstring>` + reason + `</faultstring></s:Fault></s:Body></s:Envelope>`
	)
	signal := func(code, severity, content string) string {
		return errorSignal(`<eb:Error errorCode="` + code + `" severity="` + severity + `">` + content + `</eb:Error>`)
	}
	detail := "<eb:ErrorDetail>Rejected:\n  " + reason + "</eb:ErrorDetail>"
	for name, c := range map[string]struct {
		status            int
		kind, body, shows string
		want              error
	}{
		"202 before a callback receipt":        {202, "", "", "callback", outbox.ErrInconclusive},
		"202 from a P-Mode without receipts":   {202, "", "", "no receipt", outbox.ErrInconclusive},
		"202 after a failure of the back end":  {202, "", "", "back end", outbox.ErrInconclusive},
		"200 with a login page":                {200, "text/html", "<html><style>p {}</style><p>Log &amp; go</p></html>", `"Log & go"`, outbox.ErrInconclusive},
		"200 with only a warning":              {200, soap, signal("EBMS:0006", "warning", detail), reason, outbox.ErrInconclusive},
		"200 with an unsigned transient error": {200, soap, signal("EBMS:0202", "failure", detail), reason, outbox.ErrInconclusive},
		"503 with an unsigned transient error": {503, soap, signal("EBMS:0202", "failure", detail), reason, errMayHaveArrived},
		"200 with a SOAP Fault":                {200, soap, fault12, reason, outbox.ErrInconclusive},
		"500 with a SOAP Fault":                {500, soap, fault12, reason, errMayHaveArrived},
		"500 with a SOAP 1.1 Fault":            {500, "text/xml", fault11, `Fault: "` + reason, errMayHaveArrived},
		"an error whose reason is in a SOAP Fault": {500, soap,
			strings.Replace(signal("EBMS:0101", "failure", ""), "<S12:Body/>", "<S12:Body>"+fault+"</S12:Body>", 1), reason, outbox.ErrInconclusive},
		"an error with a stack trace": {500, soap, signal("EBMS:0004", "failure",
			"<eb:ErrorDetail>"+reason+strings.Repeat("\n at a.B.c(B.java:1)", 80)+"</eb:ErrorDetail>"), reason, outbox.ErrInconclusive},
		"400 with a text":               {400, "text/plain", reason, reason, outbox.ErrFinal},
		"400 with a text labelled SOAP": {400, soap, reason, reason, outbox.ErrFinal},
		"400 that reports a duplicate":  {400, "text/plain", strings.Repeat("x", 2000) + " duplicate", "400", outbox.ErrInconclusive},
		"403":                           {403, "text/plain", reason, reason, outbox.ErrNotDone},
	} {
		t.Run(name, func(t *testing.T) {
			receipt, err := sendInvoice(t, func(_ *theirSide, p *partners.Partner) { p.AS4.URL = answering(t, c.status, c.kind, c.body) })
			checkResult(t, receipt, err, c.want)
			if shown, _, _ := strings.Cut(err.Error(), "\n"); !strings.Contains(shown, c.shows) || strings.Contains(shown, "Content-Type") {
				t.Errorf("the error is %q, want %q in it", err, c.shows)
			}
			if !strings.HasSuffix(string(receipt.Evidence), "\r\n\r\n"+c.body) {
				t.Errorf("the evidence is %q", receipt.Evidence)
			}
		})
	}
}

func TestRequestsHaveAContentLength(t *testing.T) {
	for _, compression := range []string{"gzip", "none"} {
		receipt, err := sendInvoice(t, func(side *theirSide, p *partners.Partner) {
			server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				if r.ContentLength < 0 {
					w.WriteHeader(http.StatusLengthRequired)
					return
				}
				side.handler.ServeHTTP(w, r)
			}))
			t.Cleanup(server.Close)
			p.AS4.URL, p.AS4.Compression = server.URL, compression
		})
		checkResult(t, receipt, err, nil)
	}
}

func TestReceiptThatIsCutOffIsNotRepeated(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body) // a failure shows in the result
		w.Header().Set("Content-Length", "1000")
		_, _ = io.WriteString(w, "<S12:Envelope")
	}))
	defer server.Close()
	receipt, err := sendInvoice(t, func(_ *theirSide, p *partners.Partner) { p.AS4.URL = server.URL })
	checkResult(t, receipt, err, outbox.ErrInconclusive)
}
