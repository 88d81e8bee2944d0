//go:build integration && long

package en16931_test

import (
	"crypto/sha256"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/beevik/etree"
)

// mutationMark separates the name of a file from the description of its mutation.
const mutationMark = " with "

// oddValues are plausible in some elements and wrong in others.
var oddValues = strings.Fields("0 1 -1 0.01 19 1.005 1,50 true false X S E O AE EUR USD EURO DE DK GR IS IT NL NO SE XX " +
	"380 381 384 389 30 48 49 58 59 130 916 0088 0192 0208 9930 EM SEPA VAT VA C62 PCE 2026-01-31 20260131 31.01.2026")

// mutations returns n copies of a file with one random change each. The file's content is the seed.
func mutations(file planted, n int) (list []planted) {
	base := etree.NewDocument()
	if base.ReadFromBytes(file.text) != nil || base.Root() == nil || len(base.Root().ChildElements()) == 0 {
		return nil
	}
	r := rand.New(rand.NewChaCha8(sha256.Sum256(file.text)))
	for len(list) < n {
		doc := base.Copy()
		e := pickElement(r, doc.Root())
		path := e.Parent().Tag + "/" + e.Tag
		if change := mutate(r, e); change != "" {
			text, _ := doc.WriteToBytes() // writing to memory cannot fail
			list = append(list, planted{name: file.name + mutationMark + path + " " + change, text: text})
		}
	}
	return list
}

// pickElement gives each path the same chance, so that the lines of a long invoice do not dominate.
func pickElement(r *rand.Rand, root *etree.Element) *etree.Element {
	var paths []string
	byPath := map[string][]*etree.Element{}
	for _, e := range root.FindElements(".//*") {
		path := e.GetPath()
		if byPath[path] == nil {
			paths = append(paths, path)
		}
		byPath[path] = append(byPath[path], e)
	}
	candidates := byPath[paths[r.IntN(len(paths))]]
	return candidates[r.IntN(len(candidates))]
}

// mutate makes a random change to e and describes it. It returns "" if that change does not apply to e.
func mutate(r *rand.Rand, e *etree.Element) string {
	parent, leaf, value := e.Parent(), len(e.ChildElements()) == 0, oddValues[r.IntN(len(oddValues))]
	switch kind := r.IntN(16); {
	case kind < 3:
		parent.RemoveChild(e)
		return "removed"
	case kind < 4:
		parent.InsertChildAt(e.Index(), e.Copy())
		return "repeated"
	case kind < 5 && e.NextSibling() != nil:
		parent.InsertChildAt(e.Index(), e.NextSibling())
		return "swapped with the next element"
	case kind < 6 && leaf:
		e.SetText("")
		return "emptied"
	case kind < 9 && leaf:
		e.SetText(value)
		return "set to " + value
	case kind < 12 && leaf && strings.ContainsAny(e.Text(), "0123456789"):
		text := []byte(e.Text())
		i := r.IntN(len(text))
		for text[i] < '0' || text[i] > '9' {
			i = (i + 1) % len(text)
		}
		text[i] = '0' + (text[i]-'0'+1+byte(r.IntN(9)))%10
		e.SetText(string(text))
		return fmt.Sprintf("set to %.40q", text)
	case kind >= 12 && len(e.Attr) > 0:
		a := &e.Attr[r.IntN(len(e.Attr))]
		if a.Space != "" || a.Key == "xmlns" {
			return ""
		}
		if kind == 12 {
			return "without " + e.RemoveAttr(a.Key).Key
		}
		a.Value = value
		return a.Key + " set to " + value
	}
	return ""
}

// TestMutationsGiveWellFormedReports relies on violations, which checks each report.
func TestMutationsGiveWellFormedReports(t *testing.T) {
	t.Parallel()
	invalid := 0
	for _, p := range plantedProfiles(t) {
		for _, m := range mutations(p, 3) {
			invalid += min(1, len(violations(t, m.text)))
		}
	}
	if invalid == 0 {
		t.Error("no mutation breaks a rule")
	}
}
