package cli

import (
	"fmt"
	"runtime"

	"github.com/edigw/edigw/internal/platform/version"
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

// programVersion returns the release number and the commit of this build.
func (a *app) programVersion() string { return version.String(a.version) }
