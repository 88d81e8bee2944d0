//go:build integration

package stops_test

import (
	"bytes"
	"compress/gzip"
	"crypto/x509"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/edigw/edigw/as4"
	"github.com/edigw/edigw/as4/wssec"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/protocol/cms"
	"github.com/edigw/edigw/internal/testkit/webtest"
)

// refusalsInCI has a pause, a refusal before authentication, and one that the journal records.
var refusalsInCI = []string{"http/paused", "http/unknown-token", "as2/authentication-failed"}

// loggedOutcomes has the outcome of the refusals that are logged without a reason.
var loggedOutcomes = map[string]string{"internal-error": "failed", "in-progress": "busy", "too-many-at-once": "crowded"}

// refusals returns a scenario for each reason for which ingress refuses a known partner. Its name is the transport and the
// reason, which the gateway must log.
func refusals() []scenario {
	list := slices.Concat(httpRefusals(), certificateRefusals(), rejections(), undecided(), overloads(), as2Refusals(), as4Refusals())
	for i, s := range list {
		list[i].inCI = slices.Contains(refusalsInCI, s.name)
		if s.recover == nil {
			list[i].recover = resend
		}
		list[i].send = func(r *rig, n int) {
			if s.send == nil {
				r.send(n)
			} else {
				s.send(r, n)
			}
			_, reason, _ := strings.Cut(s.name, "/")
			field := "reason"
			if outcome, ok := loggedOutcomes[reason]; ok {
				field, reason = "outcome", outcome
			}
			if n == stopped && r.gateway.Record(field, reason) == nil {
				r.t.Fatalf("no request was refused for this reason: %v", r.gateway.Record("level", "WARN"))
			}
		}
	}
	return list
}

// set returns a step that changes settings of the partner.
func set(settings ...string) func(*rig) {
	return func(r *rig) { r.run(append([]string{"partners", "set", "acme"}, settings...)...) }
}

// restartWith returns a step that changes settings of the gateway.
func restartWith(env ...string) func(*rig) {
	return func(r *rig) {
		r.program = r.program.With(env...)
		r.restart()
	}
}

func execute(statement string) func(*rig) {
	return func(r *rig) {
		_, err := r.db.Exec(r.t.Context(), statement)
		must(r.t, err)
	}
}

// withHeader sends a document over HTTP with another header field.
func withHeader(name, value string) func(*rig, int) {
	return func(r *rig, n int) {
		request := r.request(n)
		request.Header.Set(name, value)
		r.do(request)
	}
}

// withBody sends a changed document over HTTP.
func withBody(change func(text string) string) func(*rig, int) {
	return func(r *rig, n int) { r.do(r.requestWith(n, change(invoice(n)))) }
}

func padded(size int) func(string) string {
	return func(text string) string { return text + strings.Repeat("\n", size) }
}

func compressed(r *rig, text string) string {
	var b bytes.Buffer
	w := gzip.NewWriter(&b)
	_, err := w.Write([]byte(text))
	must(r.t, err)
	must(r.t, w.Close())
	return b.String()
}

// beyondRatio is a length of padding that compresses too well.
const beyondRatio = 17 << 20

var (
	pausePartner  = set("state=paused")
	resumePartner = set("state=active")
)

func httpRefusals() []scenario {
	issueToken := func(r *rig, partner string) string {
		_, token, err := r.api.IssuePartnerToken(r.t.Context(), partner, "second", time.Now().AddDate(1, 0, 0))
		must(r.t, err)
		return token
	}
	assumeDurable := func(value string) func(*rig) {
		return func(r *rig) {
			r.execSQL(fmt.Sprintf(`alter database %q set edigw.assume_durable = %s`, r.db.Config().ConnConfig.Database, value))
			r.restart()
		}
	}
	renewToken := func(r *rig) { r.token = issueToken(r, "acme") }
	return []scenario{
		{name: "http/paused", stop: pausePartner, repair: resumePartner},
		{name: "http/unknown-token", stop: func(r *rig) { r.run("partners", "revoke", "acme", "first") }, repair: renewToken,
			send: withHeader("Idempotency-Key", "file.edi")}, // so only the digests identify the resends
		{name: "http/no-credentials", send: withHeader("Authorization", "")},
		{name: "http/other-partner", repair: renewToken, stop: func(r *rig) {
			r.apply("partners", `{kind: Partner, id: bolt, organisation: north, identifiers: [{qualifier: "14", id: "9520001000027"}]}`)
			r.token = issueToken(r, "bolt")
		}},
		{name: "http/invalid-message-id", send: withHeader("EDI-Message-Id", "another")},
		{name: "http/invalid-content-digest", send: withHeader("Content-Digest", "sha-256=short")},
		{name: "http/digest-mismatch", send: withHeader("Content-Digest", "sha-256=:47DEQpj8HBSa+/TImW+5JCeuQeRkm5NMpJWZG3hSuFU=:")},
		{name: "http/invalid-content-encoding", send: withHeader("Content-Encoding", "gzip")},
		{name: "http/unsupported-content-encoding", send: withHeader("Content-Encoding", "br")},
		{name: "http/unsupported-content-type", send: withHeader("Content-Type", "multipart/form-data; boundary=x")},
		{name: "http/empty", send: withBody(func(string) string { return "" })},
		{name: "http/incomplete-body", send: func(r *rig, n int) { r.cutOff(r.request(n)) }},
		{name: "http/request-timeout", send: stalling((*rig).request)},
		{name: "http/content-too-large", setUp: restartWith("EDIGW_MAX_BODY=10000"), send: withBody(padded(10000))},
		{name: "http/compression-ratio", send: func(r *rig, n int) {
			request := r.requestWith(n, compressed(r, padded(beyondRatio)(invoice(n))))
			request.Header.Set("Content-Encoding", "gzip")
			r.do(request)
		}},
		{name: "http/rate-exceeded", repair: set("rate=off"), stop: func(r *rig) {
			set("rate=1/h")(r)
			r.send(0) // it uses up the limit
		}},
		{name: "http/disk-low", repair: restartWith("EDIGW_DISK_LOW=1"), stop: func(r *rig) {
			restartWith("EDIGW_DATABASE_VOLUME="+r.t.TempDir(), "EDIGW_DISK_LOW=4611686018427387904")(r)
		}},
		{name: "http/not-durable", stop: assumeDurable("off"), repair: assumeDurable("on")}, // the tests' server has fsync off
		{name: "http/internal-error", repair: execute(`drop trigger fails on inbox`),
			stop: execute(`create function fails() returns trigger language plpgsql as $$ begin raise 'no room' using errcode = 'disk_full'; end $$;
				create trigger fails before insert on inbox for each row execute function fails()`)},
	}
}

// certificateRefusals has the client certificates, which a proxy forwards.
func certificateRefusals() []scenario {
	const header = "X-Client-Cert"
	behindProxy := func(address, credentials string) func(*rig) {
		return func(r *rig) {
			restartWith("EDIGW_TRUSTED_PROXIES="+address, "EDIGW_CLIENT_CERT_HEADER="+header)(r)
			r.signer = r.identity(partnerKey, nil)
			r.apply("partners", strings.Replace(configuration, "http: {", "http: {credentials: "+credentials+", ", 1)+r.signer.register("tls_client"))
			if credentials == "both" {
				r.send = func(n int) { withHeader(header, r.signer.base64())(r, n) }
			}
		}
	}
	both := behindProxy("127.0.0.1", "both")
	showing := func(edit func(*x509.Certificate)) func(*rig, int) {
		return func(r *rig, n int) { withHeader(header, r.identity(partnerKey, edit).base64())(r, n) }
	}
	return []scenario{
		{name: "http/certificate-needed", setUp: both, send: func(r *rig, n int) { r.do(r.request(n)) }},
		{name: "http/token-needed", setUp: both, stop: func(r *rig) { r.token = "" }, repair: func(r *rig) { r.token = token }},
		{name: "http/unknown-certificate", setUp: both, send: func(r *rig, n int) { withHeader(header, r.identity(otherKey, nil).base64())(r, n) }},
		{name: "http/expired-certificate", setUp: both, send: showing(func(c *x509.Certificate) { c.NotAfter = time.Now().AddDate(0, -1, 0) })},
		{name: "http/certificate-not-yet-valid", setUp: both, send: showing(func(c *x509.Certificate) { c.NotBefore = time.Now().AddDate(0, 1, 0) })},
		{name: "http/certificate-not-for-this", setUp: both,
			send: showing(func(c *x509.Certificate) { c.ExtKeyUsage = []x509.ExtKeyUsage{x509.ExtKeyUsageCodeSigning} })},
		{name: "http/key-too-short", setUp: both, repair: both, stop: func(r *rig) { // it cannot be registered, but may be stored
			weak := r.weakCertificate()
			r.execSQL(fmt.Sprintf(`update partner set spec = replace(spec::text, '%s', '%s')::jsonb`, r.signer.base64(), weak.base64()))
			r.signer = weak
			r.restart()
		}},
		{name: "http/doubtful-certificate-header", setUp: both, send: withHeader(header, "damaged")},
		{name: "http/forged-certificate-header", setUp: behindProxy("127.0.0.2", "any"), send: showing(nil)},
	}
}

// reevaluate runs the action of each row.
func reevaluate(r *rig) {
	for _, row := range r.rows() {
		r.run("queue", "resolve", row.ID)
	}
}

// undecided has the payloads that are stored as a drift or dead letter.
func undecided() []scenario {
	failing := func(settings ...string) func(*rig) {
		return func(r *rig) {
			set(append(settings, "on_dead=refuse")...)(r)
			r.execSQL(`create function fails() returns trigger language plpgsql as $$ begin raise 'planted'; end $$;
				create trigger fails before insert on document for each row when (new.number like 'RE-%') execute function fails()`)
		}
	}
	working := execute(`drop trigger fails on document`)
	underFirstID := withHeader("Idempotency-Key", number(0))
	return []scenario{
		{name: "http/payload-drift", send: underFirstID, repair: set("transport_id=unreliable"), recover: func(r *rig) {
			for n := 1; n <= stopped; n++ {
				underFirstID(r, n)
			}
		}},
		{name: "http/try-again", stop: failing(), repair: working},
		{name: "http/not-processed", stop: failing("attempts=1"), repair: working, recover: reevaluate},
		{name: "http/replaced", stop: failing(), repair: working, dismissed: true,
			send: func(r *rig, n int) { // the sender uses the IDs of a failed invoice for another, and then retries the first
				r.send(n)
				withBody(func(text string) string { return strings.Replace(text, "RE-", "OTHER-", 1) })(r, n)
				r.send(n)
			},
			recover: func(r *rig) {
				for n := 1; n <= stopped; n++ {
					r.do(r.requestWith(100+n, webtest.Invoice{Reference: fmt.Sprint(2000 + n), Number: number(n), Total: "119.00"}.Text()))
				}
				r.awaitArrival("before the dead letters are discarded")
				var dead api.Page[api.DeadLetter]
				_, err := r.api.Call(r.t.Context(), http.MethodGet, "/deadletters", nil, nil, &dead)
				must(r.t, err)
				for _, l := range dead.Items {
					r.run("messages", "deadletters", "discard", "acme", l.MessageID, "--digest", l.SHA256, "--reason", "our_fault")
				}
			}},
	}
}

// rejections has the payloads that are stored, but not accepted.
func rejections() []scenario {
	// A correction needs a new transport ID.
	changed := func(old, new string) func(*rig, int) {
		return func(r *rig, n int) {
			request := r.requestWith(n, strings.Replace(invoice(n), old, new, 1))
			request.Header.Del("Idempotency-Key")
			r.do(request)
		}
	}
	identifier := func(id string) func(*rig) {
		return func(r *rig) { r.apply("partners", strings.Replace(configuration, "9520001000010", id, 1)) }
	}
	return []scenario{
		{name: "http/invalid-interchange", send: changed("UNT+14", "UNT+99")},
		{name: "http/unsupported", stop: set("types=DESADV"), repair: set("types=INVOIC"), recover: reevaluate},
		{name: "http/sender-not-allowed", stop: identifier("9520001000041"), repair: identifier("9520001000010"), recover: reevaluate},
		{name: "http/unreadable-interchange", send: changed("UNB+", "\x00\x01"), dismissed: true, recover: resendAndDismiss},
	}
}

func as2Refusals() []scenario {
	with := func(edit func(*rig, *as2Message)) func(*rig, int) {
		return func(r *rig, n int) { r.do(r.as2Request(n, func(m *as2Message) { edit(r, m) })) }
	}
	withField := func(name, value string) func(*rig, int) {
		return with(func(_ *rig, m *as2Message) { m.header.Set(name, value) })
	}
	ourNames := func(ours, theirs string) func(*rig) {
		return func(r *rig) {
			r.apply("partners", strings.Replace(configuration, "[NORTH]", ours, 1)+"as2: {names: "+theirs+"}\n"+r.signer.register("as2_sign"))
		}
	}
	rename := func(name string) func(*rig) { // the old name can be removed only after the new one has been added
		return func(r *rig) {
			ourNames("[NORTH, SOUTH]", "[ACME]")(r)
			ourNames("["+name+"]", "[ACME]")(r)
		}
	}
	const options = "Disposition-Notification-Options"
	list := []scenario{
		{name: "as2/paused", stop: pausePartner, repair: resumePartner},
		{name: "as2/unknown-trading-partner", stop: rename("SOUTH"), repair: rename("NORTH")},
		{name: "as2/sender-equals-receiver", stop: ourNames("[NORTH]", "[ACME, NORTH]"), send: withField("As2-From", "NORTH")},
		{name: "as2/authentication-failed", send: with(func(r *rig, m *as2Message) { m.Signature = r.identity(otherKey, nil).signature() })},
		{name: "as2/insufficient-message-security", send: with(func(_ *rig, m *as2Message) { m.Signature = nil })},
		{name: "as2/integrity-check-failed", send: with(func(_ *rig, m *as2Message) {
			m.tamper = func(body []byte) []byte { return bytes.Replace(body, []byte("119.00"), []byte("911.00"), 1) }
		})},
		{name: "as2/decryption-failed", send: with(func(r *rig, m *as2Message) {
			m.Envelope = &cms.Envelope{Recipients: []*cms.Certificate{r.identity(otherKey, nil).cms}}
		})},
		{name: "as2/decompression-failed", send: with(func(_ *rig, m *as2Message) {
			m.Compress, m.CompressAfter = true, true
			m.tamper = func(body []byte) []byte {
				clear(body[len(body)/2:][:20])
				return body
			}
		})},
		{name: "as2/unexpected-processing-error", send: withField("Content-Type", "multipart/signed; boundary=missing")},
		{name: "as2/empty", send: with(func(_ *rig, m *as2Message) { m.text = " " })},
		{name: "as2/unsupported-format", send: withField(options, "signed-receipt-protocol=required, pgp-signature")},
		{name: "as2/unsupported-mic-algorithms",
			send: withField(options, "signed-receipt-protocol=required, pkcs7-signature; signed-receipt-micalg=required, crc32")},
		{name: "as2/unsupported-content-encoding", send: withField("Content-Encoding", "gzip")},
		{name: "as2/content-too-large", stop: restartWith("EDIGW_MAX_BODY=10000"),
			send: with(func(_ *rig, m *as2Message) { m.text = padded(10000)(m.text) })},
		{name: "as2/request-timeout", send: stalling(func(r *rig, n int) *http.Request { return r.as2Request(n, func(*as2Message) {}) })},
		{name: "as2/incomplete-body", send: func(r *rig, n int) { r.cutOff(r.as2Request(n, func(*as2Message) {})) }},
	}
	for i := range list {
		list[i].setUp = useAS2
	}
	return list
}

const expiredTimestamp = `<u:Timestamp xmlns:u="http://docs.oasis-open.org/wss/2004/01/oasis-200401-wss-wssecurity-utility-1.0.xsd">` +
	`<u:Expires>2020-01-01T00:00:00Z</u:Expires></u:Timestamp>`

func as4Refusals() []scenario {
	with := func(edit func(*rig, *as4Message)) func(*rig, int) {
		return func(r *rig, n int) { r.do(r.as4Request(n, func(m *as4Message) { edit(r, m) })) }
	}
	replacing := func(pairs ...string) func(*rig, int) {
		return with(func(_ *rig, m *as4Message) { m.replace = pairs })
	}
	declaringGzip := func(content func(*rig) string) func(*rig, int) {
		return with(func(r *rig, m *as4Message) {
			m.payload = as4.Bytes([]byte(content(r)), "application/edifact")
			m.payload.Properties = []as4.Property{{Name: "CompressionType", Value: "application/gzip"}}
		})
	}
	addressed := func(to string) func(*rig) { return func(r *rig) { r.apply("partners", r.as4Configuration(to)) } }
	list := []scenario{
		{name: "as4/paused", stop: pausePartner, repair: resumePartner},
		{name: "as4/unknown-sender", stop: addressed("south"), repair: addressed("north")},
		{name: "as4/failed-authentication", send: with(func(r *rig, m *as4Message) {
			other := r.identity(otherKey, nil)
			m.signing = &wssec.Signing{Key: other.key, Certificate: other.x509}
		})},
		{name: "as4/failed-decryption", send: with(func(r *rig, m *as4Message) {
			m.encrypting = &wssec.Encrypting{Recipient: r.identity(otherKey, nil).x509}
		})},
		{name: "as4/policy-noncompliance", send: with(func(_ *rig, m *as4Message) { m.signing = nil })},
		{name: "as4/processing-mode-mismatch", send: with(func(_ *rig, m *as4Message) { m.From.Role = "urn:other" })},
		{name: "as4/value-not-recognized", send: with(func(_ *rig, m *as4Message) { m.MPC = "urn:other" })},
		{name: "as4/invalid-header", send: replacing("ConversationId", "Conversation")},
		{name: "as4/value-inconsistent", send: with(func(_ *rig, m *as4Message) {
			m.payload.Properties = []as4.Property{{Name: "CompressionType", Value: "application/zip"}}
		})},
		{name: "as4/external-payload-error", send: replacing("<payload-1.", "<payload-2.")},
		{name: "as4/mime-inconsistency", send: replacing("Content-Transfer-Encoding: binary\r\nContent-ID: <payload", "Content-Transfer-Encoding: other\r\nContent-ID: <payload")},
		{name: "as4/decompression-failure", send: declaringGzip(func(*rig) string { return "not compressed" })},
		{name: "as4/compression-ratio", send: declaringGzip(func(r *rig) string { return compressed(r, padded(beyondRatio)("UNB")) })},
		{name: "as4/message-expired", send: replacing("</wsse:Security>", expiredTimestamp+"</wsse:Security>")},
		{name: "as4/request-timeout", send: stalling(func(r *rig, n int) *http.Request { return r.as4Request(n, func(*as4Message) {}) })},
		{name: "as4/incomplete-body", send: func(r *rig, n int) { r.cutOff(r.as4Request(n, func(*as4Message) {})) }},
	}
	for i := range list {
		list[i].setUp = useAS4
	}
	return list
}
