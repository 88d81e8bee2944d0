package cli

import (
	"cmp"
	"io"

	"github.com/edigw/edigw/internal/cli/doctor"
	"github.com/edigw/edigw/internal/server"
)

type doctorCommand struct {
	Output string `short:"o" enum:"table,json" default:"table" help:"Output format: table or json."`
	server.ListenConfig
	server.DatabaseConfig
	server.MasterKeyConfig
}

func (c *doctorCommand) Run(a *app) error {
	if err := a.known.unreadable; err != nil {
		return err
	}
	o := doctor.Options{
		ListenConfig: c.ListenConfig, DatabaseConfig: c.DatabaseConfig, MasterKeyConfig: c.MasterKeyConfig,
		Version: a.programVersion(), Log: a.logger("text", "warn"), Secrets: a.exposedSecrets(),
	}
	for _, s := range a.origins() {
		if s.Origin == "default" {
			o.Unset = append(o.Unset, s.Key)
		}
	}
	if err := a.dropPrivileges(); err != nil {
		return err
	}
	o.DataDir = a.grammar.DataDir
	o.DatabaseErr = cmp.Or(a.findDatabase(&o.DatabaseConfig), a.findMasterKey(&o.MasterKeyConfig))
	report := doctor.Run(a.ctx, o)
	return a.printChecks(&report, c.Output)
}

// printChecks prints a report. A failed check is a finding.
func (a *app) printChecks(r *doctor.Report, output string) (err error) {
	if output == "json" {
		err = a.json(r)
	} else {
		_, err = io.WriteString(a.stdout, r.Text())
	}
	if err == nil && !r.OK() {
		return findings()
	}
	return err
}
