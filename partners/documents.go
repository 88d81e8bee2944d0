package partners

import (
	"encoding/json"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/goccy/go-yaml"
	"github.com/goccy/go-yaml/ast"
	"github.com/goccy/go-yaml/token"

	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/doc/roles"
)

// DocumentsSpec configures the mapping of a partner's documents: an implementation guide profile and exceptions to it.
type DocumentsSpec struct {
	Profile string    `yaml:"profile" json:"profile"`
	Roles   RolesSpec `yaml:"roles" json:"roles"`

	// OptIn lists the optional document classes that are accepted and mapped, such as order.
	OptIn []string `yaml:"opt_in,omitempty" json:"opt_in,omitempty"`

	// RequireOrder blocks payment of an invoice unless it cites an order that is on record.
	RequireOrder bool `yaml:"require_order,omitempty" json:"require_order,omitempty"`
}

// RolesSpec overrides the roles that the profile assigns to qualifiers.
type RolesSpec struct {
	Parties    Roles `yaml:"parties" json:"parties"`
	References Roles `yaml:"references" json:"references"`
	Dates      Roles `yaml:"dates" json:"dates"`
	Amounts    Roles `yaml:"amounts" json:"amounts"`
	Totals     Roles `yaml:"totals" json:"totals"`
	Quantities Roles `yaml:"quantities" json:"quantities"`
	Prices     Roles `yaml:"prices" json:"prices"`
	Texts      Roles `yaml:"texts" json:"texts"`

	Types     Roles `yaml:"types,omitempty" json:"types,omitempty"`
	Functions Roles `yaml:"functions,omitempty" json:"functions,omitempty"`
}

// Roles maps a qualifier to a role name from package roles.
type Roles map[string]string

// of returns the field that holds the roles of kind k.
func (s *RolesSpec) of(k roles.Kind) *Roles {
	return [...]*Roles{
		roles.Parties: &s.Parties, roles.References: &s.References, roles.Dates: &s.Dates, roles.Amounts: &s.Amounts,
		roles.Totals: &s.Totals, roles.Quantities: &s.Quantities, roles.Prices: &s.Prices, roles.Texts: &s.Texts,
		roles.Types: &s.Types, roles.Functions: &s.Functions,
	}[k]
}

// String returns the mapping in YAML notation.
func (r Roles) String() string {
	var list []string
	for _, q := range slices.Sorted(maps.Keys(r)) {
		list = append(list, q+": "+r[q])
	}
	return "{" + strings.Join(list, ", ") + "}"
}

// MarshalYAML writes the qualifiers in sorted order.
func (r Roles) MarshalYAML() (any, error) {
	m := yaml.MapSlice{}
	for _, q := range slices.Sorted(maps.Keys(r)) {
		m = append(m, yaml.MapItem{Key: q, Value: r[q]})
	}
	return m, nil
}

// MarshalJSON writes an object, even if r is empty.
func (r Roles) MarshalJSON() ([]byte, error) {
	if len(r) == 0 {
		return []byte("{}"), nil
	}
	return json.Marshal(map[string]string(r))
}

// normalise puts s in canonical form, so that equivalent specs compare equal.
func (s *DocumentsSpec) normalise() {
	sortSet(&s.OptIn)
	for _, list := range roles.Lists {
		if r := s.Roles.of(list.Kind); len(*r) == 0 {
			*r = nil
		}
	}
}

func (s DocumentsSpec) settings() (settings roles.Settings) {
	for _, list := range roles.Lists {
		settings[list.Kind] = *s.Roles.of(list.Kind)
	}
	return settings
}

// set returns the role set that the mappers use. If the profile is unknown because a later release stored it, the
// profile is detected from each message instead.
func (s DocumentsSpec) set() *roles.Set {
	settings := s.settings()
	set, ok := roles.New(s.Profile, settings)
	if !ok {
		set, _ = roles.New(roles.Automatic, settings) // this profile always exists
	}
	return set
}

// documents reads a partner's documents section.
func (d *document) documents(into *DocumentsSpec) func(ast.Node, string) {
	return func(n ast.Node, path string) {
		d.mapping(n, path,
			field{"profile", d.documentProfile(&into.Profile)},
			field{"roles", d.roles(&into.Roles)},
			field{"opt_in", d.list(&into.OptIn, optInClass, or(msgtype.OptIns()))},
			field{"require_order", d.boolean(&into.RequireOrder)},
		)
	}
}

var optInClass = regexp.MustCompile("^(" + strings.Join(msgtype.OptIns(), "|") + ")$")

func (d *document) documentProfile(into *string) func(ast.Node, string) {
	return func(n ast.Node, path string) {
		names := append([]string{roles.Automatic}, roles.Names()...)
		s, ok := d.scalar(n, path)
		if ok && !slices.Contains(names, s) {
			if near := nearest(s, names); near != "" {
				d.fault(n.GetToken(), path, "unknown profile %q; did you mean %s?", s, near)
			} else {
				d.fault(n.GetToken(), path, "must be %s, not %q", or(names), s)
			}
		}
		*into = s
	}
}

func (d *document) roles(into *RolesSpec) func(ast.Node, string) {
	return func(n ast.Node, path string) {
		var fields []field
		for i := range roles.Lists {
			list := &roles.Lists[i]
			fields = append(fields, field{list.Name, d.rolesOf(into.of(list.Kind), list)})
		}
		d.mapping(n, path, fields...)
	}
}

// qualifier matches a value of the data elements that roles.List names, all of which have the format an..3.
var qualifier = regexp.MustCompile(`^[A-Z0-9]{1,3}$`)

// rolesOf reads a mapping of qualifiers to role names.
func (d *document) rolesOf(into *Roles, list *roles.List) func(ast.Node, string) {
	return func(n ast.Node, path string) {
		*into = Roles{}
		if !d.plain(n, path) {
			return
		}
		switch n.(type) {
		case *ast.MappingNode, *ast.MappingValueNode:
		default:
			d.fault(n.GetToken(), path, "must be a mapping of qualifiers to roles, like {%s: %s}", "XX", list.Words[0].Role)
			return
		}
		entries := entriesOf(n)
		if len(entries) > maxItems {
			d.fault(n.GetToken(), path, "has %d items; the limit is %d", len(entries), maxItems)
			return
		}
		at := map[string]*token.Token{}
		for _, e := range entries {
			key, tok := keyOf(e), e.Key.GetToken()
			full := join(path, key)
			switch {
			case at[key] != nil:
				d.fault(tok, full, "duplicate key; the first is on line %d", d.before+at[key].Position.Line)
			case !qualifier.MatchString(key):
				d.fault(tok, full, "must be a qualifier for %s or %s (1 to 3 upper-case letters or digits)", list.EDIFACT, list.X12)
			default:
				at[key] = tok
				if word, ok := d.role(e.Value, full, list); ok {
					(*into)[key] = word
				}
			}
		}
	}
}

// role reads a role name, which must be in list.
func (d *document) role(n ast.Node, path string, list *roles.List) (string, bool) {
	s, ok := d.scalar(n, path)
	if !ok || list.Has(s) {
		return s, ok
	}
	words := []string{roles.None}
	for _, w := range list.Words {
		words = append(words, w.Role)
	}
	if near := nearest(s, words); near != "" {
		d.fault(n.GetToken(), path, "unknown role %q for %s; did you mean %s?", s, list.Name, near)
	} else {
		d.fault(n.GetToken(), path, "must be %s, not %q", or(words), s)
	}
	return "", false
}
