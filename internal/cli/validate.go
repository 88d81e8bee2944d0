package cli

import (
	"fmt"
	"io"

	codes "github.com/edigw/edigw/documents/checks"
	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/display"
	"github.com/edigw/edigw/internal/inspect"
	"github.com/edigw/edigw/internal/usage"
	"github.com/edigw/edigw/partners"
)

type validateCommand struct {
	Files     []string `arg:"" help:"Files to read, or - for standard input."`
	Structure string   `enum:"off,note,refuse" default:"refuse" help:"What becomes of messages that depart from their directory: off, note or refuse."`
	Guide     string   `help:"Judge messages by this guide's tables, in place of the association code that they name."`
	Profile   string   `default:"automatic" help:"Read documents by this profile, in place of the one that messages name."`
	Refuse    []string `placeholder:"CODE" help:"Findings in documents that are errors here, as a partner's checks may have them: codes, or all."`
	Quiet     bool     `short:"q" help:"Only the files in which a finding is an error, and only their errors."`
	Output    string   `short:"o" enum:"table,json" default:"table" help:"table or json."`
}

// Run reads every file to its end, whatever is wrong with those before it.
func (c *validateCommand) Run(a *app) error {
	tables, err := a.tables()
	if err != nil {
		return err
	}
	policy, err := refusing(c.Refuse)
	if err != nil {
		return err
	}
	by, err := profile(c.Profile)
	if err != nil {
		return err
	}
	o := gateway.Reading{Tolerance: edi.Tolerance{Guide: c.Guide}, Undigested: true}
	switch c.Structure {
	case "refuse":
		o.Structure = edi.StructureRefused
	case "off":
		o.Structure = edi.StructureIgnored
	}
	var list []*inspect.Validation
	refused, errors, findingsCount := 0, 0, 0
	for _, name := range c.Files {
		f, err := c.file(a, name, inspect.Options{Tables: tables, Reading: o, Checks: policy, Roles: by})
		if err != nil {
			return fmt.Errorf("validate %s: %w", name, err)
		}
		errors, findingsCount = errors+f.Errors, findingsCount+len(f.Findings)+f.Omitted
		if f.Refused {
			refused++
		}
		if c.Quiet {
			f.DropWarnings()
		}
		if c.Output == "table" {
			if err := c.table(a.stdout, f); err != nil {
				return err
			}
			continue
		}
		list = append(list, f)
	}
	if c.Output == "json" {
		err = a.json(struct {
			Files []*inspect.Validation `json:"files"`
		}{list})
	} else {
		_, err = fmt.Fprintf(a.stdout, "%s, %d refused: %s (%s)\n", display.Plural(len(c.Files), "file"), refused,
			display.Plural(findingsCount, "finding"), display.Plural(errors, "error"))
	}
	if err == nil && refused > 0 {
		return findings()
	}
	return err
}

// file reads one file.
func (c *validateCommand) file(a *app, name string, o inspect.Options) (_ *inspect.Validation, err error) {
	p, closeSource, err := a.source(name)
	if err != nil {
		return nil, err
	}
	defer func() {
		if e := closeSource(); err == nil {
			err = e
		}
	}()
	return inspect.Validate(name, p, o)
}

// refusing is a policy by which findings refuse.
func refusing(list []string) (map[string]string, error) {
	policy := map[string]string{}
	for _, code := range list {
		c, known := codes.Find(code)
		switch near := partners.Nearest(code, codes.Settable()); {
		case code == "all":
			policy[codes.Default] = codes.Refuse
		case known && c.Settable():
			policy[code] = codes.Refuse
		case known:
			return nil, usage.Errorf("--refuse %s: what it finds is told as it is, whatever is set", code)
		case near != "":
			return nil, usage.Errorf("--refuse %s: there is no such finding; did you mean %s?", code, near)
		default:
			return nil, usage.Errorf("--refuse %s: there is no such finding; see docs/reference/documents.md", code)
		}
	}
	return policy, nil
}

func (c *validateCommand) table(w io.Writer, f *inspect.Validation) error {
	if c.Quiet && !f.Refused {
		return nil
	}
	state := "sound"
	if f.Refused {
		state = "refused"
	}
	if _, err := fmt.Fprintf(w, "%s: %s, %s\n", display.Printable(f.File), state, display.Plural(f.Messages, "message")); err != nil {
		return err
	}
	return f.WriteFindings(w)
}
