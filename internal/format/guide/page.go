package guide

import (
	_ "embed"
	"encoding/base64"
	"fmt"
	"html/template"
	"io"
	"strings"
	"sync"

	"github.com/edigw/edigw/internal/doc/roles"
)

//go:embed page.html
var pageText string

var pageTemplate = sync.OnceValues(func() (*template.Template, error) {
	return template.New("guide").Funcs(template.FuncMap{"join": strings.Join}).Parse(pageText)
})

// page is the data of page.html.
type page struct {
	*Guide
	Title, FileName string
	Download        template.URL
	Facts           [][2]string
	Meanings        [][3]string // the list, the qualifier and its meaning
	Parts           []pagePart
	HasStructure    bool
}

type pagePart struct {
	Place    string
	Segments []Segment
}

// Label returns the name of an element of s.
func (p page) Label(s Segment, e Element) string { return p.label(s.Pattern.Tag, e.Position) }

// WritePage writes the guide as an HTML page for the partner. The page loads nothing, and contains the guide file.
func (g *Guide) WritePage(w io.Writer) error {
	t, err := pageTemplate()
	if err != nil {
		return err
	}
	p := page{Guide: g, Title: g.Name, FileName: strings.ToLower(g.Message) + "-guide.yaml", HasStructure: g.tables != nil,
		Download: template.URL("data:application/yaml;base64," + base64.StdEncoding.EncodeToString([]byte(g.Text)))}
	if p.Title == "" {
		p.Title = "Guide for " + g.Message
	}
	e := g.Envelope
	character := func(b byte) string {
		if b == 0 {
			return ""
		} else if b < ' ' {
			return fmt.Sprintf("0x%02X", b)
		}
		return string(rune(b))
	}
	for _, fact := range [][2]string{
		{"Message type", g.Message}, {"Version", g.Version}, {"Profile", g.Profile},
		{"Element separator", character(e.Delimiters.Element)}, {"Component separator (ISA16)", character(e.Delimiters.Component)},
		{"Repetition separator (ISA11)", character(e.Delimiters.Repetition)}, {"Segment terminator", character(e.Delimiters.Terminator)},
		{"Recipient's reference or password (UNB S005)", strings.TrimSuffix(e.Password+":"+e.PasswordQualifier, ":")},
		{"Application reference (UNB 0026)", e.ApplicationReference}, {"Agreement (UNB 0032)", e.Agreement},
		{"Item number qualifiers, in order", strings.Join(g.ItemNumbers, ", ")},
	} {
		if fact[1] != "" {
			p.Facts = append(p.Facts, fact)
		}
	}
	for kind, entries := range g.Qualifiers {
		list := roles.Lists[kind].EDIFACT
		if g.syntax == x12 {
			list = roles.Lists[kind].X12
		}
		for _, entry := range entries {
			p.Meanings = append(p.Meanings, [3]string{list, entry.Qualifier, strings.ReplaceAll(entry.Role, "_", " ")})
		}
	}
	index := map[string]int{}
	for _, s := range g.Segments {
		if _, seen := index[s.In]; !seen {
			index[s.In], p.Parts = len(p.Parts), append(p.Parts, pagePart{Place: "Segments " + s.Place()})
		}
		p.Parts[index[s.In]].Segments = append(p.Parts[index[s.In]].Segments, s)
	}
	return t.Execute(w, p)
}
