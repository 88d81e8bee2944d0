package cli

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/doc/guideset"
	"github.com/edigw/edigw/internal/doc/roles"
	"github.com/edigw/edigw/internal/format/guide"
	"github.com/edigw/edigw/internal/platform/display"
	"github.com/edigw/edigw/internal/platform/textfile"
	"github.com/edigw/edigw/internal/platform/usage"
	"github.com/edigw/edigw/internal/transport/client"
	"github.com/edigw/edigw/partners"
)

type guideCommand struct {
	Set    guideSet    `cmd:"" help:"Add or replace a partner's guide, and show its effect on recent documents."`
	Show   guideShow   `cmd:"" help:"Print a partner's guide, as its file or as an HTML page for the partner."`
	Remove guideRemove `cmd:"" help:"Remove a partner's guide."`
}

type guideSet struct {
	Partner string `arg:"" help:"Partner ID."`
	File    string `arg:"" help:"Guide file, or - for standard input."`
	DryRun  bool   `help:"Only show what the guide would have changed for recent documents."`
	connection
}

func (c *guideSet) Run(a *app) error {
	g, err := a.readGuide(c.File)
	if err != nil {
		return err
	}
	return a.changeGuide(c.connection, c.Partner, g.Message, g.Text, c.DryRun)
}

type guideRemove struct {
	Partner string `arg:"" help:"Partner ID."`
	Type    string `arg:"" help:"Message type, such as INVOIC or 810."`
	DryRun  bool   `help:"Only show what the removal would have changed for recent documents."`
	connection
}

func (c *guideRemove) Run(a *app) error {
	if _, err := a.storedGuide(c.connection, c.Partner, c.Type); err != nil {
		return err
	}
	return a.changeGuide(c.connection, c.Partner, strings.ToUpper(c.Type), "", c.DryRun)
}

type guideShow struct {
	Partner string `arg:"" help:"Partner ID."`
	Type    string `arg:"" help:"Message type, such as INVOIC or 810."`
	Output  string `short:"o" enum:"yaml,html,json" default:"yaml" help:"Output format: yaml, html, or json with the fields partner, type and text."`
	connection
}

func (c *guideShow) Run(a *app) error {
	text, err := a.storedGuide(c.connection, c.Partner, c.Type)
	if err != nil {
		return err
	}
	switch c.Output {
	case "yaml":
		_, err = io.WriteString(a.stdout, text)
		return err
	case "json":
		return a.json(map[string]string{"partner": c.Partner, "type": strings.ToUpper(c.Type), "text": text})
	}
	g, err := parseGuide(c.Type, text)
	if err != nil {
		return err
	}
	return g.WritePage(a.stdout)
}

func (a *app) storedGuide(to connection, partner, messageType string) (string, error) {
	var p api.PartnerDetail
	if _, err := a.call(to, http.MethodGet, "/partners/"+url.PathEscape(partner), nil, nil, &p); err != nil {
		return "", err
	}
	var spec struct{ Guides map[string]string }
	if err := json.Unmarshal(p.Configuration, &spec); err != nil {
		return "", err
	}
	text, ok := spec.Guides[strings.ToUpper(messageType)]
	if !ok {
		return "", fmt.Errorf("partner %s has no guide for %s; it has guides for %v", partner, messageType, slices.Sorted(maps.Keys(spec.Guides)))
	}
	return text, nil
}

func (a *app) readGuide(name string) (*guide.Guide, error) {
	text, err := a.readAll(name)
	if err != nil {
		return nil, err
	}
	if text, err = textfile.Decode(text); err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	return parseGuide(name, string(text))
}

func parseGuide(name, text string) (*guide.Guide, error) {
	g, found := guide.Parse(text)
	if g != nil {
		return g, nil
	}
	var faults partners.Faults
	for _, f := range found {
		faults = append(faults, partners.Fault{File: name, Line: f.Line, Column: f.Column, Key: f.Key, Text: f.Text})
	}
	return nil, fmt.Errorf("the guide is not valid:\n%w", faults)
}

// guideOptions reads the values of --guide: guide files, and at most one name of a structure table.
func (a *app) guideOptions(values []string, profile string) (set *guideset.Set, name string, err error) {
	texts := map[string]string{}
	for _, value := range values {
		if a.namesTable(value) {
			if name = value; a.grammar.Tables == "" { // no built-in table has a name
				a.progress("warning: --guide %s was not applied: there is no such file, and no --tables to define the name", value)
			}
			continue
		}
		g, err := a.readGuide(value)
		if err != nil {
			return nil, "", err
		}
		if texts[g.Message] != "" {
			return nil, "", usage.Errorf("--guide %s: there is already a guide for %s", value, g.Message)
		}
		texts[g.Message] = g.Text
	}
	return guideset.New(texts, profile, roles.Settings{}), name, nil
}

// namesTable reports whether a value of --guide is the name of a structure table. A name with a point can only come
// from --tables, so that otherwise a mistyped file name is reported.
func (a *app) namesTable(value string) bool {
	extension := strings.ToLower(filepath.Ext(value))
	if value == "-" || filepath.Base(value) != value || extension == ".yaml" || extension == ".yml" {
		return false
	}
	file, err := os.Stat(value)
	if err != nil || file.IsDir() {
		return extension == "" || a.grammar.Tables != ""
	}
	tables, err := os.Stat(a.grammar.Tables)
	return extension == "" && err == nil && os.SameFile(file, tables)
}

// changeGuide shows the effect of a guide, and saves it unless dryRun is set. An empty text removes the guide.
func (a *app) changeGuide(to connection, partner, messageType, text string, dryRun bool) error {
	gw, err := a.client(to)
	if err != nil {
		return err
	}
	path := "/partners/" + url.PathEscape(partner)
	var now api.PartnerItem
	if _, err := gw.Call(a.ctx, http.MethodGet, path, nil, nil, &now); err != nil {
		return err
	}
	if err := a.tryGuides(gw, partner, map[string]string{messageType: text}); err != nil {
		return err
	}
	if dryRun {
		a.progress("dry run: nothing was saved")
		return nil
	}
	var value any // null removes it
	if text != "" {
		value = text
	}
	patch, err := json.Marshal(map[string]any{"guides": map[string]any{messageType: value}})
	if err != nil {
		return err
	}
	var answer configChange
	if _, err = gw.CallBody(a.ctx, http.MethodPatch, path, nil, "application/merge-patch+json", bytes.NewReader(patch), &answer,
		"If-Match", strconv.Quote(strconv.Itoa(int(now.Revision)))); err != nil {
		return err
	}
	return answer.print(a, "table", "no changes")
}

// tryChangedGuides prints the effect of the guides that changes would add, replace or remove.
func (a *app) tryChangedGuides(gw *client.Client, changes partners.Changes) error {
	for _, ch := range changes {
		if texts := api.ProposedGuides(ch); len(texts) > 0 {
			if err := a.tryGuides(gw, ch.ID, texts); err != nil {
				return err
			}
		}
	}
	return nil
}

func (a *app) tryGuides(gw *client.Client, partner string, texts map[string]string) error {
	var result api.TrialResult
	if _, err := gw.Call(a.ctx, http.MethodPost, "/partners/"+url.PathEscape(partner)+"/test", nil, api.Trial{Guides: texts}, &result); err != nil {
		return err
	}
	var b strings.Builder
	line := func(format string, args ...any) {
		b.WriteString(display.Printable(fmt.Sprintf(format, args...)) + "\n")
	}
	for _, t := range result.Guides {
		line("%s %s: checked %d received and %d sent documents; the result differs for %d", partner, t.Message, t.Received, t.Sent, len(t.Changed))
		if t.Skipped > 0 {
			line("  not checked, because the original is purged or too large: %d", t.Skipped)
		}
		for _, e := range t.Changed {
			line("  %s %s: would be %s", e.Direction, e.Number, map[bool]string{true: "refused", false: "accepted"}[e.Refused])
			for _, text := range e.Added {
				line("    + %s", text)
			}
			for _, text := range e.Removed {
				line("    - %s", text)
			}
			if len(e.Fields) > 0 {
				line("    mapped differently: %s", strings.Join(e.Fields, ", "))
			}
		}
	}
	_, err := io.WriteString(a.stdout, b.String())
	return err
}
