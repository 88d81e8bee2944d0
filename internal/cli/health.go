package cli

import (
	"context"
	"fmt"
	"io"
	"time"

	"github.com/edigw/edigw/internal/transport/client"
)

// healthCommand probes the local gateway. It serves as the health check of containers that have no curl.
type healthCommand struct {
	Live bool `help:"Check only that the process responds (/livez), not that it can accept deliveries (/readyz)."`
}

// healthTimeout exceeds the time that /readyz allows for its checks.
const healthTimeout = 8 * time.Second

// Run prints the gateway's response and fails unless the status is 200.
func (c healthCommand) Run(a *app) error {
	at, err := client.ReadLocalAccess(a.grammar.DataDir)
	if err != nil {
		return fmt.Errorf("no gateway found on this machine: %w; start one with `edigw serve`, or set --data-dir to its data directory", err)
	}
	path := "/readyz"
	if c.Live {
		path = "/livez"
	}
	ctx, cancel := context.WithTimeout(a.ctx, healthTimeout)
	defer cancel()
	said, err := client.Health(ctx, at, path)
	if err != nil {
		return err
	}
	_, err = io.WriteString(a.stdout, said)
	return err
}
