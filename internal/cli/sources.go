package cli

import (
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"strings"

	"github.com/goccy/go-yaml"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/platform/display"
	"github.com/edigw/edigw/internal/transport/source"
	"github.com/edigw/edigw/partners"
)

type sourcesCommand struct {
	Template sourcesTemplate `cmd:"" help:"Print the settings for a kind of source, ready to edit."`
	Test     sourcesTest     `cmd:"" help:"Test the connection of a source, without receiving anything."`
	Apply    sourcesApply    `cmd:"" help:"Create or update sources from YAML."`
	List     sourcesList     `cmd:"" help:"List sources with their state, lag and current error."`
	Show     sourcesShow     `cmd:"" help:"Print a source as YAML, with its status in comments."`
	Pause    sourcesPause    `cmd:"" help:"Stop receiving from a source."`
	Resume   sourcesResume   `cmd:"" help:"Resume a source."`
	Delete   sourcesDelete   `cmd:"" help:"Delete a source."`
	Rejected sourcesRejected `cmd:"" help:"List rejected broker records, and emails that need an operator."`
	Raw      sourcesRaw      `cmd:"" help:"Print a rejected record as it was received."`
	Preview  sourcesPreview  `cmd:"" help:"Show the suppliers, amounts and bank accounts in an email, and whether they fit a partner."`
	Approve  sourcesApprove  `cmd:"" help:"Approve the assignment of an email that another user proposed."`
	Dismiss  sourcesDismiss  `cmd:"" help:"Dismiss rejected records or emails."`
	Watch    watchCommand    `cmd:"" help:"Submit files as they appear in a local directory."`
}

type sourcesList struct{ fullListing }

func (c *sourcesList) Run(a *app) error {
	titles := []string{"NAME", "TYPE", "STATE", "LAG", "PARTNERS", "FROM", "ERROR"}
	l := c.listing()
	return list(a, l, "/sources", l.filters(), titles, func(s source.Source) []string {
		lag, failure := "-", "-"
		if s.Lag != nil {
			lag = strconv.FormatInt(*s.Lag, 10)
		}
		if s.State == source.StateFailing {
			failure = s.LastError
		}
		return []string{s.Name, s.Type(), s.State, lag, strings.Join(s.PartnerIDs(), ","), s.Traits().Address, failure}
	})
}

// sourceNamed holds the arguments of the commands that act on one source.
type sourceNamed struct {
	Name string `arg:"" help:"Source name."`
	connection
}

func sourcePath(name string) string { return "/sources/" + url.PathEscape(name) }

// post performs an action and confirms it.
func (n *sourceNamed) post(a *app, action, done string, body any) error {
	var s source.Source
	if _, err := a.call(n.connection, http.MethodPost, sourcePath(n.Name)+action, nil, body, &s); err != nil {
		return err
	}
	_, err := fmt.Fprintf(a.stdout, "%s: %s\n", s.Name, done)
	return err
}

// sourceSummary confirms that a source was applied.
func sourceSummary(s *source.Source) string {
	state := "applied"
	if s.Paused != nil {
		state = "applied and still paused"
	}
	return fmt.Sprintf("%s: %s, from %s %s", s.Name, state, s.Type(), display.Printable(s.Traits().Address))
}

type sourcesShow struct {
	sourceNamed
	Output string `short:"o" enum:"yaml,json" default:"yaml" help:"Output format: yaml or json."`
}

func (c *sourcesShow) Run(a *app) error {
	var s source.Source
	text, err := a.call(c.connection, http.MethodGet, sourcePath(c.Name), nil, nil, &s)
	if err != nil {
		return err
	}
	if c.Output == "json" {
		return a.rawJSON(text)
	}
	status := fmt.Sprintf("# state: %s\n# gateways: %d\n", s.State, s.Gateways)
	if s.Paused != nil {
		status += fmt.Sprintf("# paused by %s at %s: %s\n", display.Printable(s.PausedBy), display.Time(*s.Paused), display.Printable(s.Reason))
	}
	if s.Lag != nil {
		status += fmt.Sprintf("# lag: %d\n", *s.Lag)
	}
	if s.UnresolvedMail > 0 {
		status += fmt.Sprintf("# unresolved emails: %d\n", s.UnresolvedMail)
	}
	if s.LastError != "" {
		status += fmt.Sprintf("# last error at %s: %s\n", formatOptionalTime(s.LastErrorAt), display.Printable(s.LastError))
	}
	for _, risk := range s.Risks {
		status += fmt.Sprintf("# risk: %s\n", display.Printable(risk))
	}
	for _, gap := range s.Gaps {
		status += fmt.Sprintf("# gap found at %s: %s\n", display.Time(gap.Found), display.Printable(gap.String()))
	}
	if text, err = yaml.MarshalWithOptions(s.Spec, yaml.IndentSequence(true)); err != nil {
		return err
	}
	_, err = fmt.Fprintf(a.stdout, "%s%s", status, text)
	return err
}

type sourcesApply struct {
	File string `short:"f" required:"" placeholder:"FILE" help:"YAML file with one document per source, or - for standard input."`
	secretFlags
	connection
}

func (c *sourcesApply) Run(a *app) error {
	specs, err := a.readSources(c.File)
	if err != nil {
		return err
	}
	requests, err := c.sourceRequests(a, specs)
	if err != nil {
		return err
	}
	gw, err := a.client(c.connection)
	if err != nil {
		return err
	}
	for i, spec := range requests {
		var s source.Source
		if _, err := gw.Call(a.ctx, http.MethodPut, sourcePath(spec.Name), nil, spec, &s); err != nil {
			if i == 0 {
				return err
			}
			return &exit{exitPartly, fmt.Errorf("%w; of the %d sources in the file, only those before %s were applied",
				err, len(specs), spec.Name)}
		}
		if _, err := fmt.Fprintln(a.stdout, sourceSummary(&s)); err != nil {
			return err
		}
	}
	return nil
}

// readSources reads and validates the whole file before anything is changed.
func (a *app) readSources(file string) (specs []source.Spec, err error) {
	text, err := a.readAll(file)
	if err != nil {
		return nil, err
	}
	documents, err := partners.Documents(text)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", file, err)
	}
	seen := map[string]bool{}
	for _, document := range documents {
		var labelled struct {
			Kind        string `yaml:"kind"` // optional, for files that follow the style of partners.yaml
			source.Spec `yaml:",inline"`
		}
		if err := decodeStrictly(document, &labelled); err != nil {
			return nil, fmt.Errorf("%s: %w", file, explainSourceYAML(document, err))
		}
		if labelled.Kind != "" && labelled.Kind != "Source" {
			return nil, fmt.Errorf("%s: kind must be \"Source\" or omitted, not %q", file, labelled.Kind)
		}
		spec := labelled.Spec
		if err := spec.Complete(); err != nil {
			return nil, fmt.Errorf("%s: %w", file, err)
		}
		if seen[spec.Name] {
			return nil, fmt.Errorf("%s: source %s is defined twice", file, spec.Name)
		}
		seen[spec.Name] = true
		specs = append(specs, spec)
	}
	if len(specs) == 0 {
		return nil, fmt.Errorf("%s: no sources found", file)
	}
	return specs, nil
}

// explainSourceYAML adds a remedy to the error for a list of partners under partner.
func explainSourceYAML(document []byte, err error) error {
	var loose struct {
		Partner []string `yaml:"partner"`
	}
	if yaml.Unmarshal(document, &loose) == nil && loose.Partner != nil {
		return errors.New(`"partner" must be a single partner ID; use "partners" for a list`)
	}
	return err
}

type sourcesPause struct {
	sourceNamed
	Reason string `placeholder:"TEXT" help:"Reason for the pause, shown with the source and recorded in the audit log."`
}

func (c *sourcesPause) Run(a *app) error {
	return c.post(a, "/pause", "paused", api.SourcePause{Reason: c.Reason})
}

type sourcesResume struct{ sourceNamed }

func (c *sourcesResume) Run(a *app) error { return c.post(a, "/resume", "resumed", nil) }

type sourcesDelete struct{ sourceNamed }

func (c *sourcesDelete) Run(a *app) error {
	_, err := a.call(c.connection, http.MethodDelete, sourcePath(c.Name), nil, nil, nil)
	return err
}

type sourcesRejected struct {
	Name  string `arg:"" help:"Source name."`
	State string `enum:"unresolved,resolved" default:"unresolved" help:"Which records to list: unresolved or resolved."`
	listing
}

func (c *sourcesRejected) Run(a *app) error {
	titles := []string{"RECEIVED", "RECORD", "REASON", "BYTES", "ORIGIN", "DETAIL"}
	return list(a, c.listing, sourcePath(c.Name)+"/rejected", c.filters("state", c.State), titles, func(r source.Rejected) []string {
		if r.Resolved != nil {
			r.Detail = strings.TrimSuffix(strings.TrimSuffix(r.Resolution+" by "+r.ResolvedBy, " by ")+": "+r.Note, ": ")
		}
		if p := r.Proposal; p != nil {
			r.Detail = "awaiting approval: " + p.By + " proposed partner " + p.Partner
		}
		return []string{display.Time(r.Received), r.ID.String(), r.Reason, strconv.FormatInt(r.Bytes, 10), r.Origin, r.Detail}
	})
}

type sourcesRaw struct {
	sourceNamed
	Record string `arg:"" help:"Record ID, as shown by \"sources rejected\"."`
}

func (c *sourcesRaw) Run(a *app) error {
	return a.download(c.connection, api.Path("sources", c.Name, "rejected", c.Record, "raw"), nil)
}
