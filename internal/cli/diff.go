package cli

import (
	"fmt"

	"github.com/edigw/edigw/internal/api/inspect"
	"github.com/edigw/edigw/internal/doc/compare"
	"github.com/edigw/edigw/internal/platform/display"
	"github.com/edigw/edigw/internal/platform/usage"
)

type diffCommand struct {
	A          string `arg:"" help:"Original file, or - for standard input."`
	B          string `arg:"" help:"File to compare with the original, or - for standard input."`
	Output     string `short:"o" enum:"table,json" default:"table" help:"Output format: table or json."`
	SideBySide bool   `short:"y" help:"Show the files in two columns."`
	Color      string `enum:"auto,always,never" default:"auto" help:"Coloured output: auto, always or never. With \"auto\", setting NO_COLOR turns colour off."`
}

// Run compares the files. Any difference is a finding.
func (c *diffCommand) Run(a *app) (err error) {
	if c.A == "-" && c.B == "-" {
		return usage.Errorf("only one of the two files can be standard input")
	}
	before, closeA, err := a.source(c.A)
	if err != nil {
		return err
	}
	defer func() {
		if e := closeA(); err == nil {
			err = e
		}
	}()
	after, closeB, err := a.source(c.B)
	if err != nil {
		return err
	}
	defer func() {
		if e := closeB(); err == nil {
			err = e
		}
	}()
	pairs, err := inspect.Compare(before, after)
	if err != nil {
		return fmt.Errorf("compare %s with %s: %w", c.A, c.B, err)
	}
	if c.Output == "json" {
		err = a.json(struct {
			Interchanges []inspect.Pair `json:"interchanges"`
		}{pairs})
	} else {
		err = c.table(a, pairs)
	}
	if err != nil {
		return err
	}
	for _, p := range pairs {
		if !p.Result.Identical {
			return findings()
		}
	}
	return nil
}

func (c *diffCommand) table(a *app, pairs []inspect.Pair) error {
	layout := compare.Unified
	if c.SideBySide {
		layout = compare.SideBySide
	}
	for i, p := range pairs {
		if i > 0 {
			if _, err := fmt.Fprintln(a.stdout); err != nil {
				return err
			}
		}
		if len(pairs) > 1 {
			if _, err := fmt.Fprintf(a.stdout, "interchange %d: %s\n", i+1, display.Printable(p.After)); err != nil {
				return err
			}
		}
		if err := p.Result.Text(unfiltered(a.stdout), layout, a.color(c.Color)); err != nil {
			return err
		}
	}
	return nil
}

// color resolves the --color flag.
func (a *app) color(when string) bool {
	if when != "auto" {
		return when == "always"
	}
	if v, ok := a.env("NO_COLOR"); ok && v != "" { // https://no-color.org
		return false
	}
	return terminal(a.stdout)
}
