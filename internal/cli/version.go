package cli

import (
	"fmt"
	"runtime"
	"runtime/debug"
)

type versionCommand struct{}

// Run prints version, commit and Go release on one line.
func (versionCommand) Run(a *app) error {
	_, err := fmt.Fprintf(a.stdout, "edigw %s %s %s/%s\n", a.programVersion(), runtime.Version(), runtime.GOOS, runtime.GOARCH)
	return err
}

// programVersion is what the linker said, else what Go noted of the source.
func (a *app) programVersion() string {
	if a.version != "" {
		return a.version
	}
	b, ok := debug.ReadBuildInfo()
	if !ok {
		return "unknown"
	}
	for _, s := range b.Settings {
		if s.Key == "vcs.revision" {
			return s.Value[:min(12, len(s.Value))]
		}
	}
	return b.Main.Version
}
