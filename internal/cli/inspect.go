package cli

import (
	"fmt"
	"strings"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/api/inspect"
	"github.com/edigw/edigw/internal/doc/roles"
	"github.com/edigw/edigw/internal/format/codec"
	"github.com/edigw/edigw/internal/platform/usage"
)

type inspectCommand struct {
	File     string `arg:"" help:"File to read, or - for standard input."`
	Segments bool   `xor:"detail" help:"List every segment with its number, name and group."`
	Tree     bool   `xor:"detail" help:"Show segments nested by group and level (CPS, HL), with the name and meaning of each value."`
	Guide    string `help:"Validate against this implementation guide instead of the one named in each message."`
	Profile  string `default:"automatic" help:"Map documents with this profile instead of selecting a profile automatically for each message."`
	Output   string `short:"o" enum:"table,json" default:"table" help:"Output format: table or json."`
}

// Run reads the whole file, continuing after errors.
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
	o := inspect.Options{Reading: codec.Reading{Tolerance: edi.Tolerance{Guide: c.Guide}}}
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

// profile returns the named document profile.
func profile(name string) (*roles.Set, error) {
	by, ok := roles.New(name, roles.Settings{})
	if !ok {
		return nil, usage.Errorf("--profile %s: unknown profile; choose from %s, %s", name, roles.Automatic,
			strings.Join(roles.Names(), ", "))
	}
	return by, nil
}
