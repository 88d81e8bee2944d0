package client

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"strings"

	"github.com/edigw/edigw/internal/platform/display"
)

// Health returns the response of a health endpoint such as /readyz. Any status other than 200 is an error.
func Health(ctx context.Context, at LocalAccess, path string) (string, error) {
	c, err := NewHTTP(at.Certificate)
	if err != nil {
		return "", err
	}
	defer c.CloseIdleConnections()
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, at.URL+path, nil)
	if err != nil {
		return "", err
	}
	resp, err := c.Do(r)
	if err != nil {
		return "", fmt.Errorf("%w; is the gateway running?", err)
	}
	text, err := io.ReadAll(io.LimitReader(resp.Body, 64<<10))
	if e := resp.Body.Close(); err == nil {
		err = e
	}
	if err != nil {
		return "", fmt.Errorf("%s%s: %w", at.URL, path, err)
	}
	if resp.StatusCode != http.StatusOK {
		return "", fmt.Errorf("%s%s: %s\n%s", at.URL, path, resp.Status, strings.TrimSpace(display.PrintableLines(string(text))))
	}
	return string(text), nil
}
