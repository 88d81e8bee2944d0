package cli

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"reflect"
	"slices"
	"strings"

	"github.com/alecthomas/kong"
	"github.com/goccy/go-yaml"
	"github.com/goccy/go-yaml/ast"
	"github.com/goccy/go-yaml/parser"

	"github.com/edigw/edigw/internal/platform/usage"
	"github.com/edigw/edigw/partners"
)

// settings resolves the flags tagged `setting` from the environment and the configuration file. The command line
// overrides the environment, which overrides the file. A flag tagged `secret` can also be read from the file named by
// EDIGW_<NAME>_FILE.
type settings struct {
	env  func(string) (string, bool)
	file string
	keys map[string]any // from the file

	// unreadable is set if this user may not read the default file. Only commands that depend on it fail.
	unreadable error
}

// settings reads the file named by --config or EDIGW_CONFIG. kong needs it before parsing, so the arguments are
// scanned manually.
func (a *app) settings(args []string) (*settings, error) {
	s := &settings{env: a.env}
	named := false
	s.file, named = a.env("EDIGW_CONFIG")
	for i, arg := range args {
		if arg == "--" {
			break
		}
		if v, ok := strings.CutPrefix(arg, "--config="); ok {
			s.file, named = v, true
		} else if arg == "--config" && i+1 < len(args) {
			s.file, named = args[i+1], true
		}
	}
	if !named {
		s.file = a.root + defaultConfig
	}
	text, err := os.ReadFile(s.file)
	if errors.Is(err, fs.ErrNotExist) && !named {
		return s, nil
	}
	if errors.Is(err, fs.ErrPermission) && !named {
		s.unreadable = usage.Errorf("read the configuration file: %w; run this command as root or as the gateway's user, "+
			"or specify another file with --config", err)
		return s, nil
	}
	if err != nil {
		return nil, fmt.Errorf("read the configuration file: %w; specify another file with --config", err)
	}
	documents, err := partners.Documents(text)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", s.file, err)
	}
	switch len(documents) {
	case 0:
		return s, nil
	case 1:
		text = documents[0]
	default: // the others would be silently ignored
		return nil, fmt.Errorf("%s: contains %d YAML documents; put all settings in one document", s.file, len(documents))
	}
	if err := yaml.Unmarshal(text, &s.keys); err != nil {
		return nil, fmt.Errorf("%s: expected YAML with one setting per line, such as `listen: 127.0.0.1:8080`: %w", s.file, err)
	}
	return s, s.asWritten(text)
}

// asWritten replaces parsed numbers and booleans with their source text, because a master key of digits or a mode such
// as 0600 must not be converted. It rejects null values and mappings.
func (s *settings) asWritten(text []byte) error {
	file, err := parser.ParseBytes(text, 0)
	if err != nil {
		return fmt.Errorf("%s: %w", s.file, err)
	}
	for _, doc := range file.Docs {
		var entries []*ast.MappingValueNode
		switch m := doc.Body.(type) {
		case *ast.MappingNode:
			entries = m.Values
		case *ast.MappingValueNode:
			entries = []*ast.MappingValueNode{m}
		}
		for _, e := range entries {
			key := e.Key.GetToken()
			switch n := e.Value.(type) {
			case *ast.NullNode:
				return fmt.Errorf("%s:%d: %s has no value; remove the line to use the default", s.file, key.Position.Line, key.Value)
			case *ast.MappingNode, *ast.MappingValueNode:
				return fmt.Errorf("%s:%d: %s must be a single value or a list, not a mapping", s.file, key.Position.Line, key.Value)
			case *ast.IntegerNode, *ast.FloatNode, *ast.BoolNode, *ast.InfinityNode, *ast.NanNode:
				s.keys[key.Value] = n.GetToken().Value
			}
		}
	}
	return nil
}

// Validate rejects unknown keys in the file.
func (s *settings) Validate(model *kong.Application) error {
	known := settingsOf(model)
	for _, key := range slices.Sorted(maps.Keys(s.keys)) {
		if known[key] == nil {
			return fmt.Errorf("%s: unknown setting %q; valid settings: %s", s.file, key,
				strings.Join(slices.Sorted(maps.Keys(known)), ", "))
		}
	}
	return nil
}

// settingsOf returns the settings of all commands, by their key in the file.
func settingsOf(model *kong.Application) map[string]*kong.Flag {
	known := map[string]*kong.Flag{}
	var walk func(n *kong.Node)
	walk = func(n *kong.Node) {
		for _, f := range n.Flags {
			if f.Tag.Has("setting") {
				known[keyOf(f)] = f
			}
		}
		for _, c := range n.Children {
			walk(c)
		}
	}
	walk(model.Node)
	return known
}

// Resolve implements kong.Resolver.
func (s *settings) Resolve(_ *kong.Context, _ *kong.Path, f *kong.Flag) (any, error) {
	if !f.Tag.Has("setting") {
		return nil, nil
	}
	v, origin, err := s.find(f)
	if err != nil || origin == "" {
		return nil, err
	}
	return v, nil
}

// find returns a setting's value from the environment or the file, and its source. origin is empty if it is not set.
func (s *settings) find(f *kong.Flag) (value, origin string, err error) {
	name := environmentOf(f)
	v, given := s.env(name)
	if f.Tag.Has("secret") {
		if file, ok := s.env(name + "_FILE"); ok {
			if given {
				return "", "", fmt.Errorf("both %s and %s_FILE are set; unset one", name, name)
			}
			text, err := os.ReadFile(file)
			if err != nil {
				return "", "", fmt.Errorf("%s_FILE: %w", name, err)
			}
			if value, origin = strings.TrimRight(string(text), "\r\n"), "$"+name+"_FILE, "+file; isEmptySecret(f, value) {
				return "", "", fmt.Errorf("%s_FILE: %s is empty: write the value to the file, or unset the variable", name, file)
			}
			return value, origin, nil
		}
	}
	if given {
		if isEmptySecret(f, v) {
			return "", "", fmt.Errorf("%s is set but empty: give it a value, or unset it", name)
		}
		return v, "$" + name, nil
	}
	if v, ok := s.keys[keyOf(f)]; ok {
		if list, ok := v.([]any); ok { // flags take comma-separated lists
			words := make([]string, len(list))
			for i, w := range list {
				words[i] = fmt.Sprint(w)
			}
			return strings.Join(words, ","), s.file, nil
		}
		if value = fmt.Sprint(v); isEmptySecret(f, value) {
			return "", "", fmt.Errorf("%s: %s is empty: give it a value, or remove the line", s.file, keyOf(f))
		}
		return value, s.file, nil
	}
	return "", "", nil
}

// isEmptySecret reports whether a secret is set but empty, for example because its file was only partly written. That must
// not count as unset: without --database-url, the gateway would create an empty embedded database and treat every
// message as new. An empty list is allowed.
func isEmptySecret(f *kong.Flag, value string) bool {
	return f.Tag.Has("secret") && !f.IsSlice() && strings.TrimSpace(value) == ""
}

// checkEmptySecrets rejects a secret that is empty on the command line.
func checkEmptySecrets(parsed *kong.Context) error {
	for _, p := range parsed.Path {
		if p.Flag != nil && !p.Resolved && p.Flag.Target.Kind() == reflect.String && isEmptySecret(p.Flag, p.Flag.Target.String()) {
			return usage.Errorf("--%s is empty: give it a value, or omit it", p.Flag.Name)
		}
	}
	return nil
}

func keyOf(f *kong.Flag) string { return strings.ReplaceAll(f.Name, "-", "_") }

func environmentOf(f *kong.Flag) string { return "EDIGW_" + strings.ToUpper(keyOf(f)) }

// helpOf appends a setting's environment variables to its help.
func helpOf(v *kong.Value) string {
	help := kong.DefaultHelpValueFormatter(v)
	if v.Flag == nil || !v.Tag.Has("setting") {
		return help
	}
	name := "$" + environmentOf(v.Flag)
	if v.Tag.Has("secret") {
		name += ", $" + environmentOf(v.Flag) + "_FILE"
	}
	return help + " (" + name + ")"
}
