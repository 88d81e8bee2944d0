package web

import (
	"slices"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"

	"github.com/edigw/edigw/partners"
)

// parseIdentifiers reads one identifier per line, each as qualifier:id.
func parseIdentifiers(typed string) []partners.Identifier {
	ids := []partners.Identifier{}
	for _, line := range nonBlankLines(typed) {
		qualifier, id, qualified := strings.Cut(line, ":")
		if !qualified {
			qualifier, id = "", line
		} else if len(qualifier) > 4 && len(id) <= 4 { // copied from UNB, where 0007, an..4, comes last
			qualifier, id = id, qualifier
		}
		ids = append(ids, partners.Identifier{Qualifier: strings.TrimSpace(qualifier), ID: strings.TrimSpace(id)})
	}
	return ids
}

// formatIdentifiers is the inverse of parseIdentifiers.
func formatIdentifiers(ids []partners.Identifier) string {
	var lines []string
	for _, id := range ids {
		if id.Qualifier == "" && strings.Contains(id.ID, ":") {
			id.ID = ":" + id.ID
		}
		lines = append(lines, id.String())
	}
	return strings.Join(lines, "\n")
}

func nonBlankLines(text string) []string {
	lines := []string{}
	for line := range strings.Lines(text) {
		if line = strings.TrimSpace(line); line != "" {
			lines = append(lines, line)
		}
	}
	return lines
}

// checkIdentifiers refuses the identifiers in a field that are probably mistyped, unless they are stored already or the
// user has confirmed them. A confirmation names its identifier, so it does not cover one that is typed afterwards.
func (d *partnersDraft) checkIdentifiers(field string, stored []partners.Identifier) {
	if d.unusual == nil {
		d.unusual = map[string][]string{}
	}
	for _, id := range parseIdentifiers(d.field(field)) {
		warning := id.Warning()
		if warning == "" || slices.Contains(stored, id) || slices.Contains(d.unusual[field], id.String()) {
			continue
		}
		d.unusual[field] = append(d.unusual[field], id.String())
		if !d.confirmedIdentifier(field, id.String()) {
			d.faults = append(d.faults, partners.Fault{Key: field, Text: say("partners.identifier_unusual", id, warning)})
		}
	}
}

func (v *visit) confirmedIdentifier(field, id string) bool {
	return slices.Contains(v.r.PostForm["confirmed."+field], id)
}

// unusualIdentifier is a checkbox that confirms an identifier.
type unusualIdentifier struct {
	Text      string
	Confirmed bool
}

// identifierScheme names the scheme of an identifier's qualifier.
func identifierScheme(id partners.Identifier) string {
	switch {
	case id.Qualifier == "":
		return say("organisation.scheme.none")
	case id.Qualifier == "ZZ", id.Qualifier == "ZZZ":
		return say("organisation.scheme.mutual")
	case id.Qualifier == "1", id.Qualifier == "01", id.Qualifier == "0060":
		return say("organisation.scheme.duns")
	case id.Qualifier == "07", id.Qualifier == "0088", id.Qualifier == "14" && id.Warning() == "":
		return say("organisation.scheme.gln")
	}
	return say("organisation.scheme.other", id.Qualifier)
}

// maxID is the length limit of a partner or organisation ID.
const maxID = 40

var spelledOut = strings.NewReplacer("ß", "ss", "æ", "ae", "œ", "oe", "ø", "o", "ł", "l")

// suggestID derives a partner or organisation ID from a name: "Müller & Söhne" becomes "muller-sohne". The result is
// empty if the name has no Latin letters or digits. partners.js suggests the same ID while the user types.
func suggestID(name string) string {
	plain := strings.Map(func(r rune) rune {
		switch {
		case unicode.Is(unicode.M, r):
			return -1
		case 'a' <= r && r <= 'z', '0' <= r && r <= '9':
			return r
		}
		return ' '
	}, norm.NFD.String(spelledOut.Replace(strings.ToLower(name))))
	id := strings.Join(strings.Fields(plain), "-")
	return strings.TrimRight(id[:min(len(id), maxID)], "-")
}

// defaultID fills an empty ID field from its name field.
func (v *visit) defaultID(prefix string) {
	if v.field(prefix+"id") == "" {
		id := suggestID(v.field(prefix + "name"))
		v.r.Form.Set(prefix+"id", id)
		v.r.PostForm.Set(prefix+"id", id)
	}
}
