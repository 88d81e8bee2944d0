package server

import (
	"context"
	"io"
	"net/http"

	"github.com/edigw/edigw/internal/outbound/targets"
	"github.com/edigw/edigw/internal/store/outbox"
)

// original returns the file that a subscription to originals delivers for an event. A connection test gets an empty one.
func (c *connections) original(ctx context.Context, r *outbox.Record) (*targets.Original, error) {
	if r.Type == testEventType {
		return &targets.Original{Name: testEventType, MediaType: "application/octet-stream",
			Open: func() io.Reader { return http.NoBody }, Close: func() {}}, nil
	}
	file, err := c.originals.Read(ctx, r)
	return (*targets.Original)(file), err
}
