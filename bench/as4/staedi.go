package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"github.com/edigw/edigw/bench/peers"
)

// startStaediServer is like startServer. Under the path /validated/, the server also validates each payload with StAEDI.
func (r *run) startStaediServer(ctx context.Context, folder string) (*server, error) {
	if out, err := exec.CommandContext(ctx, "test/install", "parsers").CombinedOutput(); err != nil {
		return nil, fmt.Errorf("install StAEDI: %w\n%s", err, out)
	}
	path := []string{filepath.Join(r.dir, "as4", "jars", "*"), filepath.Join(r.dir, "as4", "classes"), "bin/staedi/jars/*"}
	p, err := peers.Start(ctx, "phase4's server with StAEDI", "java", "-Xmx256m", "-Dorg.slf4j.simpleLogger.defaultLogLevel=error",
		"-Dschema=bench/as4/staedi/invoic.xml", "-cp", strings.Join(path, string(os.PathListSeparator)),
		"bench/as4/staedi/StaediServer.java", r.keys, receiver, sender, folder)
	if err != nil {
		return nil, err
	}
	return listening(p, folder)
}
