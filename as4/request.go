package as4

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"time"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/inbound/admission"
	"github.com/edigw/edigw/internal/protocol/httpbody"
	"github.com/edigw/edigw/internal/protocol/proxy"
)

// Limits bounds the resources used to receive a request. Zero values select the defaults.
type Limits struct {
	MaxBody  int64         // maximum size of the request, and maximum total size of its decompressed payloads; default 2 GiB
	MaxRatio int64         // maximum compression ratio, enforced after the first 16 MiB of output; default 200
	Pace     time.Duration // timeout for reading the envelope, and for each subsequent 32 KiB; default 30 s
	// MaxUnproved limits the total size in bytes of all requests whose envelope has not yet been authenticated. When
	// the limit is reached, requests from the client address that is using the most memory are rejected with HTTP 503.
	// The default is a third of the Go runtime's memory limit, or DefaultMaxUnproved if no memory limit is set.
	MaxUnproved int64
}

// Default values for the fields of Limits.
const (
	DefaultMaxBody     = 2 << 30
	DefaultMaxRatio    = 200
	DefaultPace        = httpbody.DefaultPace
	DefaultMaxUnproved = 64 << 20

	keptBytes   = 1 << 20  // largest request that is copied for the quarantine
	freeCapture = 32 << 10 // bytes of that copy that are outside the memory budget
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
	if l.MaxUnproved == 0 {
		l.MaxUnproved = admission.ProcessBudget().AS4Envelopes
	}
	return l
}

// request is a request body. Until its sender is authenticated, one timeout covers all of it and its bytes count
// against Limits.MaxUnproved.
type request struct {
	*httpbody.Body
	preAuth *gateway.Guest // nil once the sender is authenticated
	header  http.Header
	kept    []byte           // copy of the body for the quarantine; nil if it is too large
	capture *admission.Lease // memory of kept
	ended   bool
}

func (h *Handler) request(w http.ResponseWriter, r *http.Request, client proxy.Client, limits Limits) *request {
	q := &request{Body: httpbody.NewBody(w, r, limits.MaxBody, limits.Pace), preAuth: h.preAuth.Enter(nil, client.Address, 0, limits.MaxUnproved), header: r.Header}
	q.capture = h.captures.Lease("")
	if r.ContentLength <= keptBytes {
		q.kept = []byte{}
	}
	q.Whole, q.Steady = true, true
	q.preAuth.MayGo(q.cut)
	return q
}

// cut aborts the upload on eviction.
func (q *request) cut() { q.Cut(gateway.ErrCrowded) }

// authenticated leaves the pre-authentication pool and switches to the normal timeouts.
func (q *request) authenticated() {
	if q.preAuth != nil {
		q.preAuth.Leave()
		q.preAuth = nil
		q.Paced()
	}
}

// Read implements io.Reader.
func (q *request) Read(b []byte) (int, error) {
	n, err := q.Body.Read(b)
	if q.preAuth != nil && n > 0 && !q.preAuth.Take(int64(n)) {
		return 0, gateway.ErrCrowded
	}
	q.keep(b[:n])
	q.ended = q.ended || err == io.EOF
	return n, err
}

// keep appends data to the copy for the quarantine. The copy is dropped if it outgrows keptBytes or the upload budget;
// a failure is then journalled without the request.
func (q *request) keep(data []byte) {
	if q.kept == nil {
		return
	}
	q.kept = append(q.kept, data...)
	total := admission.ProcessBudget().Uploads
	if len(q.kept) > keptBytes || len(q.kept) > freeCapture && q.capture.Resize(int64(cap(q.kept)), admission.Limits{Total: total, Share: total}) != nil {
		q.kept = nil
		q.capture.Release()
	}
}

// spoolFault maps an error of reading or spooling to the one that is reported.
func (l Limits) spoolFault(err error) error {
	switch {
	case errors.Is(err, httpbody.ErrLarge), errors.Is(err, gateway.ErrTooLarge):
		return faulty(ProcessingModeMismatch, "the message or its decompressed payloads exceed %d bytes; split the "+
			"interchanges across several messages", l.MaxBody)
	case errors.Is(err, gateway.ErrSpoolShare):
		return fmt.Errorf("%w: %w", gateway.ErrCrowded, err)
	}
	return err
}
