package cli

import (
	"errors"
	"fmt"
	"net"
	"os"
	"time"

	"github.com/edigw/edigw/internal/demo"
	"github.com/edigw/edigw/internal/display"
	"github.com/edigw/edigw/internal/server"
)

// demoCommand runs a temporary gateway and shows how it responds to sample deliveries.
type demoCommand struct {
	Once     bool   `help:"Exit after sending the sample messages. The exit status is 0 only if every response was correct."`
	Color    string `enum:"auto,always,never" default:"auto" help:"Coloured output: auto, always or never. With \"auto\", setting NO_COLOR turns colour off."`
	LogLevel string `enum:"debug,info,warn,error" default:"error" help:"Log level of the gateway: debug, info, warn or error."`
	server.ListenConfig
}

// Run starts a gateway and sends it the samples. Unless --data-dir is set, its data is deleted on exit.
func (c *demoCommand) Run(a *app) (err error) {
	if a.grammar.dataDirDefault {
		dir, err := demoDir()
		if err != nil {
			return err
		}
		defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
		a.grammar.DataDir = dir
	}
	flags := server.ListenConfig{Listen: freeAddress(c.Listen), OpsListen: freeAddress(c.OpsListen)}
	master, err := demo.MasterKey(a.grammar.DataDir)
	if err != nil {
		return err
	}
	s, err := a.startServer(server.Config{
		ListenConfig:    flags,
		MasterKeyConfig: server.MasterKeyConfig{MasterKey: master},
		DatabaseConfig:  server.DatabaseConfig{DatabaseConnections: 20},
		IntakeConfig:    server.IntakeConfig{MaxBody: 64 << 20, SpoolCap: 1 << 30},
		WorkerConfig:    server.WorkerConfig{Workers: 1},
	}, a.logger("text", c.LogLevel))
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, s.Stop(10*time.Second)) }()
	failures, err := demo.Run(a.ctx, s, demo.Options{
		DataDir: a.grammar.DataDir, Out: a.stdout, Color: a.color(c.Color), NextSteps: !c.Once,
	})
	switch {
	case err != nil:
		return err
	case c.Once && failures > 0:
		return fmt.Errorf("the demo failed: %s did not pass", display.Plural(failures, "check"))
	case c.Once:
		return nil
	}
	select {
	case <-a.ctx.Done():
		return nil
	case err := <-s.Failed():
		return err
	}
}

// demoDir creates a temporary directory that the postgres user can traverse.
func demoDir() (string, error) {
	dir, err := os.MkdirTemp("", "edigw-demo-")
	if err != nil {
		return "", err
	}
	return dir, os.Chmod(dir, 0o711)
}

// freeAddress returns address, or the same host with port 0 if the address is in use.
func freeAddress(address string) string {
	ln, err := net.Listen("tcp", address)
	if err == nil {
		err = ln.Close()
	}
	if err == nil {
		return address
	}
	host, _, err := net.SplitHostPort(address)
	if err != nil {
		return address // the server reports the invalid address
	}
	return net.JoinHostPort(host, "0")
}
