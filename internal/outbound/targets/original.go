package targets

import (
	"context"
	"io"
	"strconv"
	"time"

	"github.com/edigw/edigw/internal/protocol/header"
	"github.com/edigw/edigw/internal/store/outbox"
)

// Original is a posted interchange as a file.
type Original struct {
	Name      string // safe in a path and in a quoted header value
	MediaType string
	Rewritten bool // it has only some of the messages that were received
	Size      int64
	Open      func() io.Reader // returns the content from its start
	Close     func()
}

// Headers of a request that carries an original.
const (
	PartnerHeader   = "Edigw-Partner"
	RewrittenHeader = "Edigw-Rewritten"
)

// originalRate is the lowest transfer rate, in bytes per second, that the timeout of a request allows for.
const originalRate = 128 << 10

// postOriginal completes p with the original of r, and sends it.
func (w *Webhook) postOriginal(ctx context.Context, r *outbox.Record, p *posting) (response, error) {
	o, err := w.Original(ctx, r)
	if err != nil {
		return response{}, err
	}
	defer o.Close()
	p.at = w.Now() // reading a large original takes time, and the signature expires
	p.contentType, p.size, p.open = o.MediaType, o.Size, o.Open
	p.header.Set("Idempotency-Key", `"`+p.id+`"`)
	p.header.Set("Content-Disposition", header.Disposition(o.Name))
	p.header.Set(PartnerHeader, r.Partner)
	p.header.Set(RewrittenHeader, strconv.FormatBool(o.Rewritten))
	client := *w.client
	if client.Timeout > 0 {
		client.Timeout += time.Duration(o.Size/originalRate) * time.Second
	}
	return p.send(ctx, &client)
}
