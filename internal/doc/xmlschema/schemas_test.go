//go:build integration

package xmlschema

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/beevik/etree"

	"github.com/edigw/edigw/internal/testkit/phive"
)

//go:generate go test . -run ^TestTablesMatchSchemas$ -update-tables

// TestTablesMatchSchemas compares the tables with the content models of the official schemas.
func TestTablesMatchSchemas(t *testing.T) {
	t.Parallel()
	const schemas = "external/schemas/"
	phive.CheckTable(t, "ubl-2.1.txt", derive(t, slices.Concat(
		phive.Resources(t, "ph-ubl21", schemas+"ubl21/common/*.xsd"),
		phive.Resources(t, "ph-ubl21", schemas+"ubl21/maindoc/UBL-Invoice-2.1.xsd"),
		phive.Resources(t, "ph-ubl21", schemas+"ubl21/maindoc/UBL-CreditNote-2.1.xsd"),
		phive.Resources(t, "ph-xsds-ccts-cct-schemamodule", "schemas/*.xsd"),
	), "Invoice", "CreditNote"))
	phive.CheckTable(t, "cii-d16b.txt", derive(t,
		phive.Resources(t, "ph-cii-d16b", schemas+"d16b/data/standard/Cross*.xsd"), "CrossIndustryInvoice"))
}

// derivation turns schemas into a table. It knows only the constructs that UBL and CII use.
type derivation struct {
	t           *testing.T
	definitions map[[3]string]*etree.Element // by "element" or "type", namespace and name
	names       map[*etree.Element]string
	entries     map[string][]string
}

func derive(t *testing.T, schemas [][]byte, roots ...string) (table string) {
	d := &derivation{t, map[[3]string]*etree.Element{}, map[*etree.Element]string{}, map[string][]string{}}
	var starts []*etree.Element
	for _, text := range schemas {
		doc := etree.NewDocument()
		if err := doc.ReadFromBytes(text); err != nil {
			t.Fatal(err)
		}
		for _, e := range doc.Root().ChildElements() {
			kind, name := "type", attr(e, "name")
			if e.Tag == "element" {
				if kind = "element"; slices.Contains(roots, name) {
					starts = append(starts, e)
				}
			}
			d.definitions[[3]string{kind, attr(doc.Root(), "targetNamespace"), name}] = e
		}
	}
	for _, e := range starts {
		d.typeOf(e)
	}
	for _, name := range slices.Sorted(maps.Keys(d.entries)) {
		table += phive.Wrap(append([]string{name}, d.entries[name]...), "  ")
	}
	return table
}

func attr(e *etree.Element, name string) string { return e.SelectAttrValue(name, "") }

// resolve returns the definition that a qualified name in e refers to, or nil for a built-in type, and the local name.
func (d *derivation) resolve(e *etree.Element, kind, qualified string) (*etree.Element, string) {
	declaration, local := "xmlns", qualified
	if prefix, rest, ok := strings.Cut(qualified, ":"); ok {
		declaration, local = "xmlns:"+prefix, rest
	}
	for e.Tag != "schema" {
		e = e.Parent()
	}
	for _, a := range e.Attr {
		if a.FullKey() != declaration {
			continue
		}
		if found := d.definitions[[3]string{kind, a.Value, local}]; found != nil || a.Value == "http://www.w3.org/2001/XMLSchema" {
			return found, local
		}
	}
	d.t.Fatalf("%s %s is not defined", kind, qualified)
	return nil, ""
}

// typeOf adds the type of an element declaration to the table, and returns its name there.
func (d *derivation) typeOf(element *etree.Element) string {
	typ, name := element.SelectElement("complexType"), attr(element, "name")
	if typ == nil {
		typ, name = d.resolve(element, "type", attr(element, "type"))
	}
	for typ != nil { // UBL wraps each data type in a type that adds nothing
		x := typ.FindElement("simpleContent/extension")
		if x == nil || x.SelectElement("attribute") != nil || !strings.HasPrefix(attr(x, "base"), "udt:") {
			break
		}
		typ, name = d.resolve(x, "type", attr(x, "base"))
	}
	if typ == nil {
		d.entries[name] = d.simple(nil, name)
		return name
	}
	if known := d.names[typ]; known != "" {
		return known
	}
	for name = strings.TrimSuffix(name, "Type"); d.entries[name] != nil; {
		name += "'"
	}
	d.names[typ], d.entries[name] = name, []string{}
	d.entries[name] = d.content(typ)
	return name
}

func (d *derivation) content(typ *etree.Element) []string {
	group := cmp.Or(typ.SelectElement("sequence"), typ.SelectElement("choice"))
	switch {
	case group == nil:
		return d.simple(typ, "")
	case group.SelectElement("any") != nil:
		return []string{"any"}
	}
	entry := []string{group.Tag}
	for _, e := range group.SelectElements("element") {
		occurs := e.SelectAttrValue("minOccurs", "1") + ".." + e.SelectAttrValue("maxOccurs", "1")
		suffix, ok := map[string]string{"1..1": "", "0..1": "?", "0..unbounded": "*", "1..unbounded": "+"}[occurs]
		if !ok {
			d.t.Fatalf("%s has an element that occurs %s times", attr(typ, "name"), occurs)
		}
		if ref := attr(e, "ref"); ref != "" {
			e, _ = d.resolve(e, "element", ref)
		}
		member := attr(e, "name") + suffix
		if name := d.typeOf(e); name != attr(e, "name") {
			member += ":" + name
		}
		entry = append(entry, member)
	}
	return entry
}

// simple returns the data type and attributes of a type with simple content or, if typ is nil, of a built-in type.
func (d *derivation) simple(typ *etree.Element, builtIn string) []string {
	if typ == nil {
		if slices.Contains([]string{"string", "normalizedString", "token"}, builtIn) {
			return []string{"string"}
		}
		if !slices.Contains([]string{"decimal", "boolean", "date", "time", "dateTime", "base64Binary"}, builtIn) {
			d.t.Fatalf("the data type %s is not supported", builtIn)
		}
		return []string{builtIn}
	}
	step := cmp.Or(typ.FindElement("simpleContent/*[@base]"), typ.SelectElement("restriction"))
	entry := d.simple(d.resolve(step, "type", attr(step, "base")))
	for _, a := range step.SelectElements("attribute") {
		member := "@" + attr(a, "name")
		entry = slices.DeleteFunc(entry, func(inherited string) bool { return inherited == member+"?" })
		if attr(a, "use") != "required" {
			member += "?"
		}
		entry = append(entry, member)
	}
	return entry
}
