package cli

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/alecthomas/kong"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/cli/doctor"
	"github.com/edigw/edigw/partners/keys"
)

type configCommand struct {
	Show  configShow  `cmd:"" help:"Show every setting with its value and source. Secrets are hidden."`
	Check configCheck `cmd:"" help:"Validate the settings without a server or database."`
}

// configShow accepts the flags of serve, so that it can explain the same command line.
type configShow struct {
	Output string `short:"o" enum:"table,json" default:"table" help:"Output format: table or json."`
	serveCommand
}

// setting is an effective setting.
type setting struct {
	api.Setting
	fault error
}

// Run prints the effective settings, even if some are invalid.
func (c *configShow) Run(a *app) error {
	if err := a.known.unreadable; err != nil {
		return err
	}
	list := a.origins()
	if c.Output == "json" {
		return a.json(struct {
			Items []setting `json:"items"`
		}{list})
	}
	var rows [][]string
	for _, s := range list {
		rows = append(rows, []string{s.Key, s.Value, s.Origin})
	}
	return a.table([]string{"SETTING", "VALUE", "FROM"}, rows)
}

// hidden replaces the value of a secret.
const hidden = "(not shown)"

// origins returns every setting, sorted by its key in the configuration file.
func (a *app) origins() []setting {
	given := map[string]*kong.Flag{} // on the command line
	for _, p := range a.parsed.Path {
		if p.Flag != nil && !p.Resolved {
			given[p.Flag.Name] = p.Flag
		}
	}
	known := settingsOf(a.parsed.Model)
	var list []setting
	for _, key := range slices.Sorted(maps.Keys(known)) {
		f := known[key]
		s := setting{Setting: api.Setting{Key: key, Value: f.Default, Origin: "default", Secret: f.Tag.Has("secret")}}
		if key == "data_dir" {
			s.Value = a.grammar.DataDir
		}
		if g := given[f.Name]; g != nil {
			s.Value, s.Origin = flagText(g.Target), "flag"
		} else if value, origin, err := a.known.find(f); err != nil {
			s.fault = err
		} else if origin != "" {
			s.Value, s.Origin = value, origin
			s.fault = validateValue(f, value)
		}
		if s.Secret && s.Value != "" {
			s.Value = hidden
		}
		list = append(list, s)
	}
	return list
}

// effectiveSettings returns the effective settings for the API.
func (a *app) effectiveSettings() (list []api.Setting) {
	for _, s := range a.origins() {
		list = append(list, s.Setting)
	}
	return list
}

// flagText formats a flag's value as it would be typed.
func flagText(v reflect.Value) string {
	if list, ok := v.Interface().([]string); ok {
		return strings.Join(list, ",")
	}
	return fmt.Sprint(v.Interface())
}

// validateValue validates a value for f, which may belong to another command.
func validateValue(f *kong.Flag, value string) error {
	if allowed := f.EnumSlice(); f.Enum != "" && !slices.Contains(allowed, value) {
		return fmt.Errorf("must be one of %s, not %q", strings.Join(allowed, ", "), value)
	}
	target := reflect.New(f.Target.Type()).Elem()
	if err := f.Mapper.Decode(&kong.DecodeContext{Value: f.Value,
		Scan: kong.ScanFromTokens(kong.Token{Type: kong.FlagValueToken, Value: value})}, target); err != nil {
		return fmt.Errorf("invalid value %q: %w", value, err)
	}
	return nil
}

type configCheck struct {
	Output string `short:"o" enum:"table,json" default:"table" help:"Output format: table or json."`
	serveCommand
}

// Run performs the checks that need no database; doctor performs the rest. A failed check is a finding.
func (c *configCheck) Run(a *app) error {
	if err := a.known.unreadable; err != nil {
		return err
	}
	d := &doctor.Report{}
	if a.known.keys != nil {
		d.Pass("file", "%s", a.known.file)
	}
	for _, s := range a.origins() {
		if s.fault != nil {
			where := s.Origin
			if where == "default" {
				where = "environment"
			}
			d.Fail(s.Key, "correct the value", "%s: %v", where, s.fault)
		}
	}
	a.strayVariables(d)
	if _, err := a.tables(); err != nil {
		d.Fail("tables", "see docs/reference/structure.md", "%v", err)
	}
	if _, err := c.Guard(c.AllowTargets); err != nil {
		d.Fail("egress", "see docs/reference/events.md", "%v", err)
	}
	d.CheckExposure(c.ListenConfig, a.exposedSecrets())
	a.checkMasterKeys(d)
	if c.Listen == c.OpsListen && !strings.HasSuffix(c.Listen, ":0") {
		d.Fail("ops_listen", "use a different address for each listener", "%s is also the value of the listen setting", c.OpsListen)
	}
	if d.OK() {
		d.Pass("settings", "no problems found")
	}
	return a.printChecks(d, c.Output)
}

// strayVariables reports EDIGW_ variables that match no setting. A typo would otherwise silently leave the default in
// effect.
func (a *app) strayVariables(d *doctor.Report) {
	if a.environ == nil {
		return
	}
	names := map[string]bool{"EDIGW_CONFIG": true}
	for _, f := range settingsOf(a.parsed.Model) {
		names[environmentOf(f)] = true
		if f.Tag.Has("secret") {
			names[environmentOf(f)+"_FILE"] = true
		}
	}
	for _, line := range a.environ() {
		name, _, _ := strings.Cut(line, "=")
		if strings.HasPrefix(name, "EDIGW_") && !names[name] {
			d.Fail(name, "run `edigw system config show` to list the settings; a variable name is EDIGW_ followed by the setting's key in upper case",
				"is set but is not a known setting")
		}
	}
}

// checkMasterKeys validates the master keys without printing them.
func (a *app) checkMasterKeys(d *doctor.Report) {
	values := map[string]string{}
	for _, f := range settingsOf(a.parsed.Model) {
		if value, _, err := a.known.find(f); err == nil {
			values[f.Name] = value
		}
	}
	var former []string
	if values["former-master-keys"] != "" {
		former = strings.Split(values["former-master-keys"], ",")
	}
	if _, err := keys.ParseMaster(values["master-key"], former...); err != nil {
		d.Fail("master_key", "see docs/operations/keys.md", "%v", err)
	}
}
