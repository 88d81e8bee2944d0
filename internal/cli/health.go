package cli

import (
	"context"
	"fmt"
	"io"
	"time"

	"github.com/edigw/edigw/internal/client"
)

// healthCommand asks the gateway of this machine for its health: for a container's health
// check and a probe, where there is no curl.
type healthCommand struct {
	Live bool `help:"Only whether the process answers (/livez), and not whether deliveries can be taken (/readyz)."`
}

// healthPatience is longer than /readyz takes for all its checks.
const healthPatience = 8 * time.Second

// Run shows what the gateway says and fails where it is not well.
func (c healthCommand) Run(a *app) error {
	at, err := client.ReadLocalAccess(a.grammar.DataDir)
	if err != nil {
		return fmt.Errorf("no gateway found on this machine: %w; start one with `edigw serve`, or name its data folder with --data-dir", err)
	}
	path := "/readyz"
	if c.Live {
		path = "/livez"
	}
	ctx, cancel := context.WithTimeout(a.ctx, healthPatience)
	defer cancel()
	said, err := client.Health(ctx, at, path)
	if err != nil {
		return err
	}
	_, err = io.WriteString(a.stdout, said)
	return err
}
