package as2

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/outbound/channel"
	"github.com/edigw/edigw/internal/protocol/mimeentity"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/partners"
)

func document(content []byte) *channel.Message {
	m := &channel.Message{ID: uuid.New(), Created: noon.Add(-time.Hour), Syntax: "edifact", Type: "ORDERS", Reference: "42"}
	m.SetContent(content)
	m.Remember = func(_ context.Context, notes []string) error { m.Notes = notes; return nil }
	return m
}

// verifyEvidence checks the signature of a stored MDN, and returns the MDN.
func verifyEvidence(t *testing.T, p *partners.Partner, evidence []byte) *Notification {
	t.Helper()
	e, err := mimeentity.Parse(evidence)
	if err != nil {
		t.Fatal(err)
	}
	m, err := (&Opener{Partner: p, Now: noon}).Open(e, Wanted{})
	if err != nil || !m.Signed {
		t.Fatalf("the evidence does not verify: %v\n%s", err, evidence)
	}
	n, err := ParseReport(m.Report)
	if err != nil {
		t.Fatal(err)
	}
	return n
}

func TestChannelRepeatsTheSameMessage(t *testing.T) {
	in := theirs(t)
	var dates []string
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		dates = append(dates, r.Header.Get("Date"))
		in.ServeHTTP(w, r)
	}))
	defer server.Close()
	m, p := document(contrl.Content), sendsTo(server.URL)
	var mics []MIC
	for attempt := range 2 {
		s := sender()
		s.Now = func() time.Time { return noon.Add(time.Duration(attempt) * time.Minute) }
		receipt, err := (&Channel{Sender: s}).Send(t.Context(), p, m)
		if err != nil || !receipt.Confirmed || !receipt.Signed {
			t.Fatalf("got %+v, %v", receipt, err)
		}
		mics = append(mics, verifyEvidence(t, p, receipt.Evidence).MIC)
		d := in.got[attempt]
		if d.TransportID != "as2:TALQUIST-AS2:"+m.ID.String()+"@edigw" || d.Filename != "ORDERS-42.edi" || dates[attempt] != m.Created.Format(http.TimeFormat) {
			t.Errorf("attempt %d: %s, %s, %s", attempt, d.TransportID, d.Filename, dates[attempt])
		}
	}
	if !mics[0].Equal(mics[1]) {
		t.Errorf("the MICs differ: %v", mics)
	}
}

func TestChannelStreamsAcrossBufferBoundaries(t *testing.T) {
	in := theirs(t)
	for _, encryption := range []string{"aes256-cbc", "aes128-gcm", "3des"} {
		p := sendsTo(in.url, func(s *partners.AS2Send) { s.Signature, s.Encryption = "none", encryption })
		header := len(Composed{ContentType: "application/EDIFACT", Encoding: "binary", Disposition: `attachment; filename="ORDERS-42.edi"`}.header())
		for _, size := range []int{32<<10 - 16, 32<<10 - 1, 32 << 10, 32<<10 + 1, 300_001} {
			content := string(contrl.Content) + strings.Repeat("\n", size-header-len(contrl.Content))
			if _, err := (&Channel{Sender: sender()}).Send(t.Context(), p, document([]byte(content))); err != nil || in.payloads[len(in.payloads)-1] != content {
				t.Errorf("%s, %d bytes: %v", encryption, size, err)
			}
		}
	}
}

type zeros struct{}

func (zeros) Read(p []byte) (int, error) { clear(p); return len(p), nil }

func TestChannelDoesNotHoldTheContent(t *testing.T) {
	const size = 16 << 20
	var received int64
	server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		received, _ = io.Copy(io.Discard, r.Body) // a short read fails the comparison below
	}))
	defer server.Close()
	for _, encryption := range []string{"aes128-cbc", "aes128-gcm"} {
		p := sendsTo(server.URL, func(s *partners.AS2Send) { s.Encryption, s.MDN = encryption, "none" })
		m := document(nil)
		m.Size, m.Open = size, func() io.Reader { return io.LimitReader(zeros{}, size) }
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		receipt, err := (&Channel{Sender: sender()}).Send(t.Context(), p, m)
		runtime.ReadMemStats(&after)
		if allocated := after.TotalAlloc - before.TotalAlloc; err != nil || receipt.Confirmed || received < size || allocated > size/4 {
			t.Errorf("%s: sent %d bytes and allocated %d: %+v, %v", encryption, received, allocated, receipt, err)
		}
	}
}

func TestChannelClassifiesResponses(t *testing.T) {
	m := document(contrl.Content)
	id := "<" + m.ID.String() + "@edigw>"
	with := func(modifier string) *MDN { return &MDN{Original: id, Disposition: Disposition{"processed", modifier}} }
	mayHaveArrived := errors.New("no class")
	for name, c := range map[string]struct {
		status int
		body   string
		shows  string // in the error
		mdn    *MDN
		want   error
	}{
		"duplicate warning without a MIC": {mdn: with("warning: duplicate-document")},
		"other warning without a MIC":     {mdn: with("warning: something"), want: outbox.ErrInconclusive},
		"another MIC":                     {mdn: &MDN{Original: id, Disposition: processed, MIC: MIC{make([]byte, 32), "sha256"}}, want: outbox.ErrInconclusive},
		"no MDN":                          {status: 200, want: outbox.ErrInconclusive},
		"a text instead of the MDN":       {status: 200, body: "Mailbox\nfull", shows: "Mailbox full", want: outbox.ErrInconclusive},
		"400 with a reason":               {status: 400, body: "Unknown AS2-To", shows: "Unknown AS2-To", want: outbox.ErrFinal},
		"rejected content":                {mdn: with("error: unexpected-processing-error"), want: outbox.ErrFinal},
		"rejected signature":              {mdn: with("error: authentication-failed"), want: outbox.ErrFinal},
		"403":                             {status: 403, want: outbox.ErrNotDone},
		"404":                             {status: 404, want: outbox.ErrNotDone},
		"400":                             {status: 400, want: outbox.ErrFinal},
		"409":                             {status: 409, want: mayHaveArrived},
		"406":                             {status: 406, want: mayHaveArrived},
		"499":                             {status: 499, want: mayHaveArrived},
		"400 with a long error page":      {status: 400, body: strings.Repeat("<style></style>", 400) + "Duplicate", want: outbox.ErrInconclusive},
		"result withheld":                 {mdn: &MDN{Original: id, Disposition: Disposition{Kind: "denied"}}, want: outbox.ErrInconclusive},
		"unknown modifier":                {mdn: with("superseded"), want: outbox.ErrInconclusive},
		"303":                             {status: 303, want: mayHaveArrived},
		"rejected as a duplicate":         {mdn: with("error: duplicate-document"), want: outbox.ErrInconclusive},
		"408":                             {status: 408, want: outbox.ErrNotDone},
		"503":                             {status: 503, want: mayHaveArrived},
		"504":                             {status: 504, want: mayHaveArrived},
	} {
		t.Run(name, func(t *testing.T) {
			server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
				if c.mdn == nil {
					w.WriteHeader(c.status)
					_, _ = io.WriteString(w, c.body) // a failure shows in the result
					return
				}
				r, err := c.mdn.Render(signature(known().partner))
				if err := errors.Join(err, write(w, r)); err != nil {
					t.Error(err)
				}
			}))
			defer server.Close()
			p := sendsTo(server.URL)
			receipt, err := (&Channel{Sender: sender()}).Send(t.Context(), p, m)
			for _, class := range []error{outbox.ErrNotDone, outbox.ErrFinal, outbox.ErrInconclusive} {
				if (err == nil) != (c.want == nil) || errors.Is(err, class) != (class == c.want) || receipt.Confirmed != (err == nil) {
					t.Fatalf("got %v, confirmed %t; want %v", err, receipt.Confirmed, c.want)
				}
			}
			if c.mdn == nil && (!strings.Contains(err.Error(), c.shows) || !bytes.HasSuffix(receipt.Evidence, []byte("\r\n\r\n"+c.body))) {
				t.Errorf("got %v with the evidence %.200q", err, receipt.Evidence)
			}
			if err == nil && receipt.Warning != c.mdn.Disposition.Modifier {
				t.Errorf("the warning is %q", receipt.Warning)
			}
			if c.mdn != nil && verifyEvidence(t, p, receipt.Evidence).Disposition != c.mdn.Disposition {
				t.Errorf("the evidence is another MDN: %s", receipt.Evidence)
			}
		})
	}
}

func TestChannelSettlesAsynchronousMDNs(t *testing.T) {
	partner := theirs(t)
	partner.partner.AS2.MDNHosts = []string{"edi.nordhafen.example"}
	m, p := document(contrl.Content), sendsTo(partner.url, func(s *partners.AS2Send) { s.MDNTo = "https://edi.nordhafen.example/as2" })
	var receipt channel.Receipt
	var result error
	c := &Channel{Sender: sender(), Settle: func(_ context.Context, _ string, id uuid.UUID, verify func([]string) (channel.Receipt, error)) (bool, error) {
		receipt, result = verify(m.Notes)
		return id == m.ID, nil
	}}
	_, err := c.Send(t.Context(), p, m)
	if _, later := errors.AsType[*outbox.Later](err); !later {
		t.Fatalf("got %v", err)
	}
	in := newIngress(t)
	p.Active, in.ByName, in.Notify = true, func(string, string) *partners.Partner { return p }, c.Notify
	id, mic := "<"+m.ID.String()+"@edigw>", micsOf(m.Notes)[0]
	for name, c := range map[string]struct {
		mdn  MDN
		want error
	}{
		"positive":    {MDN{Original: id, Disposition: processed, MIC: mic}, nil},
		"negative":    {MDN{Original: id, Disposition: Disposition{"processed", "error: decryption-failed"}}, outbox.ErrFinal},
		"another MIC": {MDN{Original: id, Disposition: processed, MIC: MIC{make([]byte, 32), "sha256"}}, outbox.ErrInconclusive},
	} {
		r, err := c.mdn.Render(signature(known().partner))
		if err != nil {
			t.Fatal(err)
		}
		in.send(Composed{ContentType: r.ContentType, Body: r.Body}, "Disposition-Notification-To: -")
		in.logged() // waits for the handler
		if !errors.Is(result, c.want) || receipt.Confirmed != (c.want == nil) || !bytes.HasSuffix(receipt.Evidence, r.Body) {
			t.Errorf("%s: got %v, confirmed %t", name, result, receipt.Confirmed)
		}
		verifyEvidence(t, p, receipt.Evidence)
	}
}

func TestMDNThatIsCutOffIsNotRepeated(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body) // a failure shows in the result
		w.Header().Set("Content-Length", "1000")
		_, _ = io.WriteString(w, "--boundary")
	}))
	defer server.Close()
	c, p := &Channel{Sender: sender()}, sendsTo(server.URL)
	receipt, err := c.Send(t.Context(), p, document(contrl.Content))
	if !errors.Is(err, outbox.ErrInconclusive) || !bytes.HasSuffix(receipt.Evidence, []byte("--boundary")) {
		t.Errorf("got %v with evidence %q", err, receipt.Evidence)
	}
	p.AS2.Send.MDNTo = server.URL
	_, err = c.Send(t.Context(), p, document(contrl.Content))
	if _, awaited := errors.AsType[*outbox.Later](err); !awaited {
		t.Errorf("with an asynchronous MDN: got %v", err)
	}
}
