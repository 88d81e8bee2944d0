package cli

import (
	"fmt"
	"strings"

	"github.com/edigw/edigw/documents/roles"
	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/inspect"
	"github.com/edigw/edigw/internal/usage"
)

type inspectCommand struct {
	File     string `arg:"" help:"File to read, or - for standard input."`
	Segments bool   `xor:"detail" help:"List every segment of every message."`
	Tree     bool   `xor:"detail" help:"Show every segment below the one that opens its group, with every value and what it is."`
	Guide    string `help:"Place and judge segments by this guide's tables, in place of the association code that messages name."`
	Profile  string `default:"automatic" help:"Read documents by this profile, in place of the one that messages name."`
	Output   string `short:"o" enum:"table,json" default:"table" help:"table or json."`
}

// Run reads the file once, to its end whatever is wrong with it.
func (c *inspectCommand) Run(a *app) (err error) {
	p, closeSource, err := a.source(c.File)
	if err != nil {
		return err
	}
	defer func() {
		if e := closeSource(); err == nil {
			err = e
		}
	}()
	o := inspect.Options{Reading: gateway.Reading{Tolerance: edi.Tolerance{Guide: c.Guide}}}
	if o.Tables, err = a.tables(); err != nil {
		return err
	}
	if o.Roles, err = profile(c.Profile); err != nil {
		return err
	}
	errorCount, err := inspect.Inspect(a.stdout, p, o, inspect.Output{JSON: c.Output == "json", Segments: c.Segments, Tree: c.Tree})
	if err != nil {
		return fmt.Errorf("inspect %s: %w", c.File, err)
	}
	if errorCount > 0 {
		return findings()
	}
	return nil
}

// profile gives a profile of documents by its name.
func profile(name string) (*roles.Set, error) {
	by, ok := roles.New(name, roles.Settings{})
	if !ok {
		return nil, usage.Errorf("--profile %s: there is no such profile; there are %s and %s", name, roles.Automatic, strings.Join(roles.Names(), ", "))
	}
	return by, nil
}
