package cli

import (
	"fmt"
	"io"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/api/inspect"
	codes "github.com/edigw/edigw/internal/doc/checks"
	"github.com/edigw/edigw/internal/format/codec"
	"github.com/edigw/edigw/internal/format/guide"
	"github.com/edigw/edigw/internal/platform/display"
	"github.com/edigw/edigw/internal/platform/usage"
	"github.com/edigw/edigw/partners"
)

type validateCommand struct {
	Files     []string `arg:"" help:"Files to read, or - for standard input."`
	Structure string   `enum:"off,note,refuse" default:"refuse" help:"How to handle structure violations: \"off\", \"note\" or \"refuse\", as in the partner setting reading.structure."`
	Guide     []string `sep:"none" placeholder:"FILE" help:"Check against this guide file. Repeatable. A value without an extension that is not a file names a structure table instead, as in the partner setting reading.guide."`
	Profile   string   `default:"automatic" help:"Map documents with this profile instead of selecting a profile automatically for each message."`
	Refuse    []string `placeholder:"CODE" help:"Document findings to treat as errors: comma-separated codes, or \"all\". This corresponds to the partner setting \"checks\"."`
	Quiet     bool     `short:"q" help:"Show only errors and the files that contain them."`
	Output    string   `short:"o" enum:"table,json" default:"table" help:"Output format: table or json."`
}

// Run validates every file, continuing after findings.
func (c *validateCommand) Run(a *app) error {
	tables, err := a.tables()
	if err != nil {
		return err
	}
	policy, err := errorPolicy(c.Refuse)
	if err != nil {
		return err
	}
	by, err := profile(c.Profile)
	if err != nil {
		return err
	}
	guides, table, err := a.guideOptions(c.Guide, c.Profile)
	if err != nil {
		return err
	}
	o := codec.Reading{Tolerance: edi.Tolerance{Guide: table}, Undigested: true, Guides: guides}
	switch c.Structure {
	case "refuse":
		o.Structure = edi.StructureRefused
	case "off":
		o.Structure = edi.StructureIgnored
	}
	if guides != nil {
		policy[guide.CodeSegment], policy[guide.CodeRule] = codes.Refuse, codes.Refuse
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
		_, err = fmt.Fprintf(a.stdout, "%s, %d rejected: %s (%s)\n", display.Plural(len(c.Files), "file"), refused,
			display.Plural(findingsCount, "finding"), display.Plural(errors, "error"))
	}
	if err == nil && refused > 0 {
		return findings()
	}
	return err
}

// file validates one file.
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

// errorPolicy returns a check policy that turns the listed findings into errors.
func errorPolicy(list []string) (map[string]string, error) {
	policy := map[string]string{}
	for _, code := range list {
		c, known := codes.Find(code)
		switch near := partners.Nearest(code, codes.Settable()); {
		case code == "all":
			policy[codes.Default] = codes.Refuse
		case known && c.Settable():
			policy[code] = codes.Refuse
		case known:
			return nil, usage.Errorf("--refuse %s: the severity of this finding is not configurable", code)
		case near != "":
			return nil, usage.Errorf("--refuse %s: unknown finding; did you mean %s?", code, near)
		default:
			return nil, usage.Errorf("--refuse %s: unknown finding; see docs/reference/documents.md", code)
		}
	}
	return policy, nil
}

func (c *validateCommand) table(w io.Writer, f *inspect.Validation) error {
	if c.Quiet && !f.Refused {
		return nil
	}
	if _, err := fmt.Fprintf(w, "%s: %s, %s\n", display.Printable(f.File), f.State(), display.Plural(f.Messages, "message")); err != nil {
		return err
	}
	return f.WriteDetails(w)
}
