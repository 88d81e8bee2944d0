package cli

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/client"
	"github.com/edigw/edigw/internal/display"
	"github.com/edigw/edigw/partners"
	"github.com/edigw/edigw/targets"
)

type partnersCommand struct {
	Apply  partnersApply  `cmd:"" help:"Create or update partners and organisations from YAML files."`
	Diff   partnersDiff   `cmd:"" help:"Preview the changes that applying YAML files would make."`
	Export partnersExport `cmd:"" help:"Export partners and organisations as YAML."`
	Set    partnersSet    `cmd:"" help:"Change individual settings of a partner."`

	History partnersHistory `cmd:"" help:"List the revisions of a partner's configuration."`
	Restore partnersRestore `cmd:"" help:"Restore an earlier revision of a partner's configuration."`

	Sheet partnersSheet `cmd:"" help:"Print the connection sheet to send to a partner."`
	Test  partnersTest  `cmd:"" help:"Test a partner's file or certificate without storing anything."`

	Baseline partnersBaseline `cmd:"" help:"Show a partner's traffic baseline and suggest settings."`

	List  partnersList  `cmd:"" help:"List partners."`
	Show  partnersShow  `cmd:"" help:"Show a partner's settings and tokens."`
	Token partnersToken `cmd:"" help:"Issue a token for the HTTP ingress. The token will be shown only once."`

	Revoke partnersRevoke `cmd:"" help:"Revoke a partner's token."`
}

type partnersApply struct {
	File      []string `short:"f" required:"" placeholder:"FILE" help:"YAML file, directory of YAML files, or - for standard input. Repeatable."`
	Overwrite bool     `help:"Overwrite changes that others made after the file was exported."`
	Output    string   `short:"o" enum:"table,json" default:"table" help:"Output format: table or json."`
	connection
}

// Run resolves env: and file: references locally and sends the result. The update is conditional on the configuration
// that was compared, so a concurrent change makes it fail.
func (c *partnersApply) Run(a *app) error {
	gw, specs, err := a.partnersOf(c.connection, c.File)
	if err != nil {
		return err
	}
	found, err := a.sendPartners(gw, specs, http.MethodPost, "/configuration/diff", "")
	if err != nil {
		return err
	}
	if err := a.checkLostUpdates(gw, specs, found.Changes, c.Overwrite); err != nil {
		return err
	}
	answer, err := a.sendPartners(gw, specs, http.MethodPut, "/partners", found.tag)
	if err != nil {
		return err
	}
	if err := answer.print(a, c.Output, "no changes"); err != nil || c.Output == "json" {
		return err
	}
	if slices.ContainsFunc(specs, func(s partners.Spec) bool {
		return s.Partner != nil &&
			s.Partner.HandOver == targets.FolderName
	}) {
		a.progress("the setting `hand_over: folder` requires a gateway started with --hand-over-dir; `edigw doctor` reports documents that are waiting to be exported")
	}
	return nil
}

// readPartners reads files, directories (*.yaml and *.yml) and standard input, and reports all errors together.
func (a *app) readPartners(names []string) ([]partners.Spec, error) {
	files, err := yamlFiles(names)
	if err != nil {
		return nil, err
	}
	reader := partners.Reader{Getenv: a.env, ReadFile: os.ReadFile}
	var specs []partners.Spec
	var faults partners.Faults
	for _, name := range files {
		var text []byte
		if name == "-" {
			text, err = io.ReadAll(a.stdin)
		} else {
			text, err = os.ReadFile(name)
		}
		if err != nil {
			return nil, err
		}
		read, err := reader.Read(name, text)
		if wrong := (partners.Faults)(nil); errors.As(err, &wrong) {
			faults = append(faults, wrong...)
		} else if err != nil {
			return nil, err
		}
		specs = append(specs, read...)
	}
	if len(faults) > 0 {
		return nil, fmt.Errorf("nothing was changed:\n%w", faults)
	}
	return specs, nil
}

func yamlFiles(names []string) ([]string, error) {
	var files []string
	for _, name := range names {
		st, err := os.Stat(name)
		if name == "-" || err == nil && !st.IsDir() {
			files = append(files, name)
			continue
		}
		if err != nil {
			return nil, err
		}
		// WalkDir does not follow symbolic links, and the directory itself may be one.
		folder, err := filepath.EvalSymlinks(name)
		if err != nil {
			return nil, err
		}
		err = filepath.WalkDir(folder, func(path string, d fs.DirEntry, err error) error {
			// Kubernetes mounts a ConfigMap as links into a hidden directory, where each file would be found again.
			if err == nil && d.IsDir() && path != folder && strings.HasPrefix(d.Name(), ".") {
				return fs.SkipDir
			}
			if ext := filepath.Ext(path); err == nil && !d.IsDir() && (ext == ".yaml" || ext == ".yml") {
				files = append(files, path)
			}
			return err
		})
		if err != nil {
			return nil, err
		}
	}
	return files, nil
}

// faultsInFiles maps errors in the combined YAML that was sent back to the original files.
func faultsInFiles(p *client.Problem, specs []partners.Spec) error {
	var starts []int // first line of each spec in the combined text
	line := 1
	for _, s := range specs {
		text, err := partners.Write([]partners.Spec{s})
		if err != nil {
			return p
		}
		starts = append(starts, line)
		line += bytes.Count(text, []byte("\n")) + 1 // plus the document separator
	}
	var faults partners.Faults
	for _, f := range p.Errors {
		out := partners.Fault{Key: f.Key, Text: f.Detail}
		if i, exact := slices.BinarySearch(starts, f.Line); f.Line > 0 {
			if !exact {
				i--
			}
			out.File, out.Line, out.Column = specs[max(i, 0)].File, specs[max(i, 0)].Line, 1
		}
		faults = append(faults, out)
	}
	return fmt.Errorf("nothing was changed:\n%w", faults)
}

type partnersList struct {
	Organisation string `placeholder:"ID" help:"Filter by organisation."`
	State        string `placeholder:"WORD" help:"Filter by state: active or paused."`
	Identifier   string `placeholder:"ID" help:"Filter by interchange ID, with or without its qualifier, such as 14:9520001000010."`
	Type         string `placeholder:"TYPE" help:"Filter by permitted message type."`
	fullListing
}

func (c *partnersList) Run(a *app) error {
	titles := []string{"PARTNER", "NAME", "STATE", "ORGANISATION", "REVISION", "CONNECTED", "IDENTIFIERS", "TYPES"}
	l := c.listing()
	return list(a, l, "/partners", l.filters("organisation", c.Organisation, "state", c.State, "identifier", c.Identifier,
		"type", c.Type), titles, func(p api.PartnerItem) []string {
		var ids []string
		for _, id := range p.Identifiers {
			ids = append(ids, id.String())
		}
		return []string{p.ID, p.Name, p.State, p.Organisation, strconv.Itoa(int(p.Revision)), p.Connected, strings.Join(ids, " "),
			strings.Join(p.Types, " ")}
	})
}

type partnersShow struct {
	Partner string `arg:"" help:"Partner ID."`
	Output  string `short:"o" enum:"yaml,json" default:"yaml" help:"Output format: yaml or json."`
	connection
}

func (c *partnersShow) Run(a *app) error {
	return a.show(c.connection, "/partners/"+url.PathEscape(c.Partner), c.Output)
}

type partnersToken struct {
	Partner string        `arg:"" help:"Partner ID."`
	Label   string        `required:"" help:"Name that distinguishes this token from the partner's other tokens."`
	Expires time.Duration `placeholder:"DURATION" help:"Lifetime, such as 2160h (default: no expiry)."`
	Output  string        `short:"o" enum:"table,json" default:"table" help:"Output format: table or json."`
	connection
}

func (c *partnersToken) Run(a *app) error {
	gw, err := a.client(c.connection)
	if err != nil {
		return err
	}
	expires, err := expiry(c.Expires)
	if err != nil {
		return err
	}
	body, token, err := gw.IssuePartnerToken(a.ctx, c.Partner, c.Label, expires)
	if err != nil {
		return err
	}
	if c.Output == "json" {
		return a.rawJSON(body)
	}
	_, err = fmt.Fprintln(a.stdout, token)
	return err
}

type partnersRevoke struct {
	Partner string `arg:"" help:"Partner ID."`
	Label   string `arg:"" help:"Token label, as shown by \"partners show\"."`
	connection
}

func (c *partnersRevoke) Run(a *app) error {
	path := "/partners/" + url.PathEscape(c.Partner) + "/tokens/" + url.PathEscape(c.Label)
	if _, err := a.call(c.connection, http.MethodDelete, path, nil, nil, nil); err != nil {
		return err
	}
	a.progress("token %s of %s has been revoked", display.Printable(c.Label), display.Printable(c.Partner))
	return nil
}
