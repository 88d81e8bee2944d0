package cli

import (
	"fmt"
	"runtime"
	"runtime/debug"
)

type versionCommand struct{}

// Run prints the version, the Go release and the platform.
func (versionCommand) Run(a *app) error {
	_, err := fmt.Fprintln(a.stdout, a.versionLine())
	return err
}

func (a *app) versionLine() string {
	return fmt.Sprintf("edigw %s %s %s/%s", a.programVersion(), runtime.Version(), runtime.GOOS, runtime.GOARCH)
}

// programVersion returns the version set by the linker, or else the one in the build information.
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
