package httpin

import (
	"crypto/sha256"
	"crypto/sha512"
	"encoding/base64"
	"errors"
	"fmt"
	"hash"
	"io"
	"net/http"
	"strings"
	"time"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/protocol/httpbody"
	"github.com/edigw/edigw/partners"
)

// Limits restricts the resources that a request may use. Zero values select the defaults.
type Limits struct {
	MaxBody  int64         // largest payload after decompression, in bytes; 0 means 2 GiB
	MaxRatio int64         // largest compression ratio after the first 16 MiB of output; 0 means 200
	Pace     time.Duration // timeout for reading each 32 KiB of the body; 0 means 30 seconds
}

// Default values for Limits.
const (
	DefaultMaxBody  = 2 << 30
	DefaultMaxRatio = 200
	DefaultPace     = httpbody.DefaultPace
)

func (l Limits) withDefaults() Limits {
	if l.MaxBody == 0 {
		l.MaxBody = DefaultMaxBody
	}
	if l.MaxRatio == 0 {
		l.MaxRatio = DefaultMaxRatio
	}
	if l.Pace == 0 {
		l.Pace = DefaultPace
	}
	return l
}

// body reads a request body within the limits, hashes it as sent and decompresses it.
type body struct {
	request *http.Request
	limits  Limits
	wire    *httpbody.Body
	from    io.Reader // the stream to spool: wire, or its decompressed form
	gzipped bool
	wants   digests
	sum256  hash.Hash // of the bytes as sent; nil if not needed
	sum512  hash.Hash
	spooled *gateway.Spooled
}

// body validates the content headers. It reads nothing, so a sender that waits for 100 Continue is rejected before it
// uploads.
func (h *Handler) body(w http.ResponseWriter, r *http.Request, wants digests) (*body, error) {
	b := &body{request: r, limits: h.Limits.withDefaults(), wants: wants}
	if r.ContentLength > b.limits.MaxBody {
		return nil, tooLarge(b.limits.MaxBody)
	}
	b.wire = httpbody.NewBody(w, r, b.limits.MaxBody, b.limits.Pace)
	b.from = b.wire
	switch coding := strings.ToLower(strings.TrimSpace(strings.Join(r.Header.Values("Content-Encoding"), ","))); coding {
	case "", "identity":
	case "gzip", "x-gzip": // RFC 9110 §8.4.1.3: the two are one
		b.gzipped = true
	default:
		return nil, &refusal{problem: "unsupported-content-encoding", detail: "The only supported Content-Encoding is gzip. Send the body uncompressed or gzip-compressed."}
	}
	_, trailer := r.Trailer["Content-Digest"]
	if trailer || wants.sha512 != nil {
		b.sum512 = sha512.New()
		b.wire.Copies = append(b.wire.Copies, b.sum512)
	}
	if b.gzipped && (trailer || wants.sha256 != nil) {
		b.sum256 = sha256.New()
		b.wire.Copies = append(b.wire.Copies, b.sum256)
	}
	if b.gzipped {
		b.from = unzip{&httpbody.Unzip{From: b.wire, Ratio: b.limits.MaxRatio}}
	}
	return b, nil
}

// take spools the body.
func (b *body) take(spool *gateway.Spool, from *partners.Partner) (*gateway.Spooled, error) {
	expect := b.request.ContentLength
	if b.gzipped {
		expect = -1
	}
	in, err := spool.Take(from, b.from, expect, b.limits.MaxBody)
	if err == nil && b.gzipped {
		err = drain(b.wire)
	}
	b.wire.Release()
	switch {
	case errors.Is(err, gateway.ErrTooLarge), errors.Is(err, httpbody.ErrLarge): // the limit also applies to the compressed size
		return in, tooLarge(b.limits.MaxBody)
	case errors.Is(err, httpbody.ErrSlow):
		return in, &refusal{problem: "request-timeout", cause: err}
	case errors.Is(err, httpbody.ErrIncomplete):
		return in, &refusal{problem: "incomplete-body", detail: fmt.Sprintf("The request body is incomplete after %d "+
			"bytes. Nothing was processed. Resend the message.", b.wire.Size()), cause: err}
	case errors.Is(err, gateway.ErrSpoolShare):
		return in, &refusal{problem: "too-many-at-once", reason: "spool-share", cause: gateway.ErrCrowded}
	case errors.Is(err, gateway.ErrSpoolFull):
		return in, &refusal{problem: "unavailable", reason: "spool-full", cause: err}
	case err != nil:
		return in, err
	}
	b.spooled = in
	if _, ok := b.request.Trailer["Content-Digest"]; ok {
		late, err := wantedDigests(b.request.Trailer.Values("Content-Digest"))
		if err != nil {
			return in, err
		}
		if late.any() {
			b.wants = late
		}
	}
	return in, nil
}

// verify checks the bytes as sent against Content-Digest, and returns nil if they match.
func (b *body) verify() *refusal {
	if !b.wants.any() {
		return nil
	}
	sum256, sum512 := b.spooled.SHA256[:], []byte(nil)
	if b.sum256 != nil {
		sum256 = b.sum256.Sum(nil)
	}
	if b.sum512 != nil {
		sum512 = b.sum512.Sum(nil)
	}
	name := b.wants.mismatch(sum256, sum512)
	if name == "" {
		return nil
	}
	got := sum256
	if name == "sha-512" {
		got = sum512
	}
	return &refusal{problem: "digest-mismatch", detail: fmt.Sprintf("The digest of the %d bytes received is %s=:%s:, which "+
		"does not match Content-Digest. Either the body was modified in transit or the digest was not computed "+
		"over the body as sent. Nothing was processed.",
		b.wire.Size(), name, base64.StdEncoding.EncodeToString(got))}
}

// drain reads past the gzip stream to reach the trailer. Further data is an error.
func drain(w *httpbody.Body) error {
	var b [1]byte
	for {
		n, err := w.Read(b[:])
		if n > 0 {
			return brokenGzip(errors.New("trailing data after the gzip stream"))
		}
		if err == io.EOF {
			return nil
		}
		if err != nil {
			return err
		}
	}
}

// unzip maps decompression errors to problems.
type unzip struct{ *httpbody.Unzip }

// Read implements io.Reader.
func (u unzip) Read(b []byte) (int, error) {
	n, err := u.Unzip.Read(b)
	switch {
	case errors.Is(err, httpbody.ErrRatio):
		err = &refusal{problem: "content-too-large", reason: "compression-ratio", detail: fmt.Sprintf("The body decompresses to more than %d times its size. Send it uncompressed.", u.Ratio)}
	case errors.Is(err, httpbody.ErrNotGzip) && u.Size() == 0: // reported as an empty body
		err = io.EOF
	case errors.Is(err, httpbody.ErrNotGzip):
		err = brokenGzip(err)
	}
	return n, err
}

func brokenGzip(err error) error {
	return &refusal{problem: "invalid-content-encoding", cause: err}
}

func tooLarge(limit int64) *refusal {
	return &refusal{problem: "content-too-large", limit: limit, detail: fmt.Sprintf("The body exceeds %d bytes. Split its interchanges across several requests.", limit)}
}
