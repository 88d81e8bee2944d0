//go:build integration && long && linux

package crash_test

import (
	"bytes"
	"compress/zlib"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/adler32"
	"io"
	"math/rand/v2"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/edigw/edigw/as2"
	ourkeys "github.com/edigw/edigw/partners/keys"
)

const (
	// securedBody is --max-body: more than AS4 decompresses before it asks for the ratio.
	securedBody = 20 << 20
	// securedMemory is exceeded if the zlib bomb is opened. Garbage up to the soft limit and the binary take 240 MiB, and
	// the rest allows for a few bodies that are allocated during a collection.
	securedMemory, zlibBomb = 320 << 20, 512 << 20
)

// limitsSite is a gateway whose partners send over HTTP, AS2 and AS4.
type limitsSite struct {
	*secured
	gateway *program
	overAS2 *as2Site
	overAS4 *as4Site
}

// TestLimitsOfWhatIsSecured is TestLimitsOfTheProgram for what needs an agreement: what is
// inside a message of AS2 or AS4, and what may be held and kept under a partner's name.
func TestLimitsOfWhatIsSecured(t *testing.T) {
	settings := map[int]string{1: "share: 1\n", 2: "rate: 1/h\n"}
	s := newSecured(t, 9, agreement{organisation: "as2: {names: [NORTH-AS2]}\n",
		purposes: []string{ourkeys.AS2Sign, ourkeys.AS2Decrypt, ourkeys.AS4Sign, ourkeys.AS4Decrypt},
		partner: func(p partner, certificate string) string {
			return settings[p.n] + fmt.Sprintf("as2: {names: [%s-AS2]}\nas4: {profile: edelivery-1.15, from: {id: %[1]s-ap, type: %q}, to: {id: north-ap, type: %[2]q}}\n"+
				"certificates: [{label: both, purposes: [as2_sign, as4_sign], certificate: %q}]\n", p.id(), as4Type, certificate)
		}})
	narrow, hasty, other := s.partner(t), s.partner(t), s.partner(t)
	l := limitsSite{s, s.start(t, fmt.Sprintf("EDIGW_MAX_BODY=%d", securedBody)), &as2Site{secured: s}, &as4Site{s}}
	unharmed := other.deliverAllTheTime(t, l.gateway)
	l.insideAS2(t, s.partner(t))
	l.insideAS4(t, s.partner(t))
	l.atOnce(t, narrow, other)
	l.rate(t, hasty)
	l.quarantine(t)
	unharmed(t)
	l.gateway.noPanic(t)
	peak := l.gateway.peak(t)
	t.Logf("the program had %d MiB in memory", peak>>20)
	if peak > securedMemory {
		t.Errorf("the program had %d MiB in memory, want %d at most", peak>>20, securedMemory>>20)
	}
}

// insideAS2 crosses the limits of MIME, CMS and zlib, which anybody can who knows the names.
func (l limitsSite) insideAS2(t *testing.T, p partner) {
	plain := as2.Composed{ContentType: "application/EDIFACT", Body: []byte(p.interchange("REF1", "RG-1"))}
	small, deep := deflated(t, 3, string(plain.Body)), plain
	for n := range 8 {
		deep = mixed(fmt.Sprint("layer", n, "x"), deep, 1)
	}
	const unexpected, decompression = "unexpected-processing-error", "decompression-failed"
	for _, c := range []struct {
		name           string
		message        as2.Composed
		modifier, says string
	}{
		{"layers of MIME", deep, unexpected, "more than 8 nested"},
		{"parts", mixed("a", plain, 101), unexpected, "more than 100 parts"},
		{"entities", mixed("a", mixed("b", mixed("c", plain, 0), 100), 10), unexpected, "more than 1000 MIME entities"},
		{"elements of CMS in each other, within the limit", compressed(small, 20), "insufficient-message-security", "must be signed"},
		{"elements of CMS in each other", compressed(small, 33), decompression, "is malformed"},
		{"a million elements of CMS in each other", compressed(small, 1_000_000), decompression, "is malformed"},
		{"the ratio of zlib", compressed(deflated(t, 2, mebibyte(0)), 0), decompression, "200 times"},
		{"the total of zlib", compressed(deflated(t, securedBody>>20+1, mebibyte(16<<10)), 0), decompression, fmt.Sprintf("larger than %d bytes", securedBody)},
		{"a bomb of zlib", compressed(deflated(t, zlibBomb>>20, mebibyte(0)), 0), decompression, "200 times"},
	} {
		run(t, "AS2: "+c.name, func(t *testing.T) {
			l.postAS2(t, p, c.message).says(t, http.StatusOK, "processed/error: "+c.modifier, c.says)
		})
	}
	run(t, "AS2: bytes of a body", func(t *testing.T) {
		stalled(t, l.gateway, "/as2", p.as2Names(), securedBody+1)().says(t, http.StatusRequestEntityTooLarge, fmt.Sprint(securedBody))
	})
	run(t, "AS2: the genuine message under the id of all these is the first", func(t *testing.T) { l.genuine(t, p) })
}

// insideAS4 crosses the limits of MIME, ids and gzip by messages that are signed as agreed.
func (l limitsSite) insideAS4(t *testing.T, p partner) {
	payload := p.interchange("REF1", "RG-1")
	run(t, "AS4: two elements of one Id", func(t *testing.T) {
		contentType, body := l.composeAS4(t, p, payload, 1)
		id := regexp.MustCompile(`<eb:Messaging [^>]*Id="([^"]+)"`).FindStringSubmatch(body)
		if id == nil {
			t.Fatalf("eb:Messaging has no id in\n%s", body)
		}
		body = strings.Replace(body, id[0], `<twin xmlns="urn:x" Id="`+id[1]+`"/>`+id[0], 1)
		l.postAS4(t, contentType, strings.NewReader(body)).says(t, http.StatusBadRequest, "EBMS:0009", "IDs must be unique")
	})
	run(t, "AS4: parts", func(t *testing.T) {
		contentType, body := l.composeAS4(t, p, payload, 1)
		end := strings.LastIndex(body, "\r\n--")
		var parts strings.Builder
		for i := range 100 {
			fmt.Fprintf(&parts, "%s\r\nContent-ID: <more%d>\r\n\r\nx", strings.TrimSuffix(body[end:], "--\r\n"), i)
		}
		l.postAS4(t, contentType, strings.NewReader(body[:end]+parts.String()+body[end:])).says(t, http.StatusOK, "EBMS:0007", "more than 100")
	})
	run(t, "AS4: the ratio of gzip", func(t *testing.T) {
		contentType, body := l.composeAS4(t, p, mebibyte(0), 18)
		l.postAS4(t, contentType, strings.NewReader(body)).says(t, http.StatusOK, "EBMS:0303", "more than 200 times")
	})
	run(t, "AS4: the total of gzip", func(t *testing.T) {
		contentType, body := l.composeAS4(t, p, mebibyte(16<<10), securedBody>>20+1)
		l.postAS4(t, contentType, strings.NewReader(body)).says(t, http.StatusOK, "EBMS:0010", fmt.Sprint(securedBody))
	})
	run(t, "AS4: the genuine message under the id of all these is the first", func(t *testing.T) {
		l.documents(t, p, 0)
		l.overAS4.until(t, l.gateway, l.overAS4.message(t, p, 1).composed)
		l.documents(t, p, 1)
	})
}

// genuine sends the first message of a partner's that is acknowledged and posted.
func (l limitsSite) genuine(t *testing.T, p partner) {
	t.Helper()
	l.documents(t, p, 0)
	l.overAS2.until(t, l.gateway, l.overAS2.compose(t, p, "m1", p.interchange("REF1", "RG-1")))
	l.documents(t, p, 1)
}

func (l limitsSite) documents(t *testing.T, p partner, want int) {
	t.Helper()
	if got := p.rows(t, l.pool)["document"]; got != want {
		t.Errorf("%d documents are posted, want %d", got, want)
	}
}

// postAS2 sends an entity as it is, as the message m1, and asks for an MDN that is not signed.
func (l limitsSite) postAS2(t *testing.T, p partner, c as2.Composed) answer {
	t.Helper()
	r, err := as2Message{Composed: c, from: p, id: "m1"}.request(l.gateway)
	if err != nil {
		t.Fatal(err)
	}
	r.Header.Del("Disposition-Notification-Options")
	a, err := posted(r)
	if err != nil {
		t.Fatal(err)
	}
	return a
}

// composeAS4 gives the message m1 as it is posted. It has a payload so many times, each a
// member of gzip (RFC 1952 §2.2), so that it is compressed once.
func (l limitsSite) composeAS4(t *testing.T, p partner, payload string, times int) (contentType, body string) {
	t.Helper()
	c := (&as4Message{site: l.overAS4, from: p, id: "m1", payload: strings.Repeat(bomb(t, payload, 0), times), gzipped: true}).anew(t)
	text, err := io.ReadAll(c.Body())
	if err != nil {
		t.Fatal(err)
	}
	return c.ContentType, string(text)
}

func (l limitsSite) postAS4(t *testing.T, contentType string, body io.Reader) answer {
	t.Helper()
	r, err := http.NewRequestWithContext(t.Context(), http.MethodPost, l.gateway.ingress+"/as4", body)
	if err != nil {
		t.Fatal(err)
	}
	r.Header.Set("Content-Type", contentType)
	a, err := posted(r)
	if err != nil {
		t.Fatal(err)
	}
	return a
}

// says checks the status, and that all of these words are told, however lines are folded.
func (a answer) says(t *testing.T, status int, words ...string) {
	t.Helper()
	told := strings.Join(strings.Fields(a.body), " ")
	if a.status != status || slices.ContainsFunc(words, func(w string) bool { return !strings.Contains(told, w) }) {
		t.Fatalf("%d, want %d and %q: %s", a.status, status, words, a.body)
	}
}

// mixed is a multipart entity that has one part so many times.
func mixed(boundary string, part as2.Composed, times int) as2.Composed {
	one := fmt.Sprintf("--%s\r\nContent-Type: %s\r\n\r\n%s\r\n", boundary, part.ContentType, part.Body)
	return as2.Composed{ContentType: "multipart/mixed; boundary=" + boundary, Body: []byte(strings.Repeat(one, times) + "--" + boundary + "--\r\n")}
}

// compressed is a CompressedData (RFC 3274) in BER of indefinite lengths, whose stream of
// zlib stands within so many constructed OCTET STRINGs.
func compressed(stream []byte, depth int) as2.Composed {
	const pkcs = "\x2a\x86\x48\x86\xf7\x0d\x01"
	ber := []byte("\x30\x80\x06\x0b" + pkcs + "\x09\x10\x01\x09\xa0\x80" + // ContentInfo, id-ct-compressedData
		"\x30\x80\x02\x01\x00\x30\x0d\x06\x0b" + pkcs + "\x09\x10\x03\x08" + // version, id-alg-zlibCompress
		"\x30\x80\x06\x09" + pkcs + "\x07\x01\xa0\x80" + // EncapsulatedContentInfo, id-data
		strings.Repeat("\x24\x80", depth) + "\x04\x84")
	ber = slices.Concat(binary.BigEndian.AppendUint32(ber, uint32(len(stream))), stream, make([]byte, 2*(depth+5)))
	return as2.Composed{ContentType: "application/pkcs7-mime; smime-type=compressed-data", Encoding: "binary", Body: ber}
}

// deflated is a stream of zlib (RFC 1950) of a text so many times. The text is compressed
// once: blocks that were flushed, and refer to nothing before them, may be repeated.
func deflated(t *testing.T, times int, text string) []byte {
	t.Helper()
	var b bytes.Buffer
	plain, w := []byte(text), zlib.NewWriter(&b)
	_, err := w.Write(plain)
	if err := errors.Join(err, w.Flush()); err != nil {
		t.Fatal(err)
	}
	// Adler-32 of the whole from that of one (RFC 1950 §8.2): the race detector takes
	// seconds to read a bomb.
	const base = 65521
	one, s1, s2 := uint64(adler32.Checksum(plain)), uint64(1), uint64(0)
	for range times {
		s1, s2 = (s1+one&0xffff+base-1)%base, (s2+one>>16+uint64(len(plain))*(s1+base-1))%base
	}
	header, blocks, last := b.Bytes()[:2], b.Bytes()[2:], []byte{3, 0}
	return binary.BigEndian.AppendUint32(slices.Concat(header, bytes.Repeat(blocks, times), last), uint32(s2<<16|s1))
}

// mebibyte is one of blanks, but for so many bytes that cannot be compressed.
func mebibyte(noise int) string {
	b := bytes.Repeat([]byte{' '}, 1<<20)
	_, _ = rand.NewChaCha8([32]byte{}).Read(b[:noise]) // it never fails
	return string(b)
}
