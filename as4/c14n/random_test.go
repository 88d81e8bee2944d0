//go:build integration

package c14n_test

import (
	"bufio"
	"bytes"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/beevik/etree"

	"github.com/edigw/edigw/as4/c14n"
	"github.com/edigw/edigw/as4/infoset"
)

// made is a document in which prefixes are bound, bound again, undone and used at
// random.
type made struct {
	*rand.Rand
	text     strings.Builder
	elements int
	named    int // the element that has the xml:id "t"; 0 is none
}

// element writes an element where the prefixes of bound are in scope.
func (m *made) element(bound map[string]string, depth int) {
	m.elements++
	scope := map[string]string{}
	for p, uri := range bound {
		scope[p] = uri
	}
	var attributes []string
	for range m.IntN(3) {
		p, uri := []string{"", "a", "b", "c"}[m.IntN(4)], []string{"urn:1", "urn:2", "urn:3"}[m.IntN(3)]
		if p == "" && m.IntN(3) == 0 {
			uri = ""
		}
		if _, twice := scope["declared "+p]; twice {
			continue
		}
		scope[p], scope["declared "+p] = uri, ""
		name := "xmlns"
		if p != "" {
			name += ":" + p
		}
		attributes = append(attributes, fmt.Sprintf("%s=%q", name, uri))
	}
	used := map[string]bool{}
	for range m.IntN(4) {
		p, local := []string{"", "a", "b", "c", "xml"}[m.IntN(5)], []string{"x", "y", "lang"}[m.IntN(3)]
		uri, declared := scope[p]
		if p == "" {
			uri, declared = "", true
		} else if p == "xml" {
			uri, declared = "xml", true
		}
		if !declared || used[uri+" "+local] {
			continue
		}
		used[uri+" "+local] = true
		name := local
		if p != "" {
			name = p + ":" + local
		}
		attributes = append(attributes, fmt.Sprintf("%s='%s'", name, []string{"", "1", "&#10; &lt;", "ä\"&amp;"}[m.IntN(4)]))
	}
	m.Shuffle(len(attributes), func(i, j int) { attributes[i], attributes[j] = attributes[j], attributes[i] })
	name := []string{"e", "f", "g"}[m.IntN(3)]
	if p := []string{"", "a", "b", "c"}[m.IntN(4)]; p != "" {
		if _, declared := scope[p]; declared {
			name = p + ":" + name
		}
	}
	m.text.WriteString("<" + name)
	if m.elements == m.named {
		m.text.WriteString(` xml:id="t"`)
	}
	for _, a := range attributes {
		m.text.WriteString([]string{" ", "\n", "\t "}[m.IntN(3)] + a)
	}
	for p := range scope {
		if strings.HasPrefix(p, "declared ") {
			delete(scope, p)
		}
	}
	if m.IntN(4) == 0 {
		m.text.WriteString("/>")
		return
	}
	m.text.WriteString(">")
	for range m.IntN(4) {
		switch {
		case depth < 6 && m.IntN(2) == 0:
			m.element(scope, depth+1)
		default:
			m.text.WriteString([]string{"text", "&gt;\r\n", "<!-- c -->", "<![CDATA[<&]]>", "<?p q?>", "&#13;é"}[m.IntN(6)])
		}
	}
	m.text.WriteString("</" + name + ">")
}

// TestRandomElementsAgreeWithLxml: elements deep in documents, with lists of prefixes,
// which xmllint does not take.
func TestRandomElementsAgreeWithLxml(t *testing.T) {
	type one struct {
		Document string   `json:"document"`
		Element  int      `json:"element"`
		Prefixes []string `json:"prefixes"`
		Comments bool     `json:"comments"`
	}
	var cases []one
	var in bytes.Buffer
	for seed := range uint64(400) {
		m := &made{Rand: rand.New(rand.NewPCG(seed, 1))}
		m.element(map[string]string{}, 0)
		for element := range min(m.elements, 8) {
			c := one{m.text.String(), m.IntN(m.elements), []string{}, m.IntN(2) == 0}
			if element == 0 {
				c.Element = 0
			}
			for _, p := range []string{"a", "b", "c", "nowhere"} { // lxml drops #default, which xmlsec1 is asked for
				if m.IntN(3) == 0 {
					c.Prefixes = append(c.Prefixes, p)
				}
			}
			cases = append(cases, c)
			line, err := json.Marshal(c)
			if err != nil {
				t.Fatal(err)
			}
			in.Write(append(line, '\n'))
		}
	}
	const python = "../../bin/signxml/bin/python"
	if _, err := exec.LookPath(python); err != nil {
		t.Fatal("lxml not found: run `test/install xmlsec`")
	}
	cmd := exec.Command(python, "testdata/with_lxml.py")
	cmd.Stdin = &in
	out, err := cmd.Output()
	if err != nil {
		t.Fatal(err)
	}
	lines := bufio.NewScanner(bytes.NewReader(out))
	lines.Buffer(nil, 1<<20)
	for _, c := range cases {
		var want string
		if !lines.Scan() {
			t.Fatal("lxml gives less than was asked for")
		}
		if err := json.Unmarshal(lines.Bytes(), &want); err != nil {
			t.Fatal(err)
		}
		doc, err := infoset.Parse([]byte(c.Document), infoset.Limits{Instructions: true})
		if err != nil {
			t.Fatalf("%v: %s", err, c.Document)
		}
		identifier := c14n.Exclusive
		if c.Comments {
			identifier = c14n.ExclusiveWithComments
		}
		var got bytes.Buffer
		if err := method(t, identifier, strings.Join(c.Prefixes, " ")).Element(&got, elements(doc.Root())[c.Element]); err != nil {
			t.Fatalf("%v: %s", err, c.Document)
		}
		if got.String() != want {
			t.Errorf("element %d of %s\nwith the prefixes %q is\nours %s\nlxml %s", c.Element, c.Document, c.Prefixes, got.String(), want)
		}
	}
	t.Logf("%d elements", len(cases))
}

// TestRandomElementsAgreeWithXmlsec1: the same with #default in the list. xmlsec1 digests
// them as what a signature covers.
func TestRandomElementsAgreeWithXmlsec1(t *testing.T) {
	path, err := exec.LookPath("xmlsec1")
	if err != nil {
		t.Fatal("xmlsec1 not found: run `test/install xmlsec`")
	}
	key, file := filepath.Join(t.TempDir(), "key"), filepath.Join(t.TempDir(), "message")
	if err := os.WriteFile(key, []byte("any"), 0o600); err != nil {
		t.Fatal(err)
	}
	for seed := range uint64(60) {
		m := &made{Rand: rand.New(rand.NewPCG(seed, 2))}
		m.element(map[string]string{}, 0)
		count := m.elements
		m = &made{Rand: rand.New(rand.NewPCG(seed, 2)), named: 1 + int(seed*7)%count}
		m.element(map[string]string{}, 0)
		prefixes := []string{"#default", "#default a", "b #default c", "#default nowhere a b c"}[seed%4]
		const template = `<r>%s<Signature xmlns="http://www.w3.org/2000/09/xmldsig#"><SignedInfo><CanonicalizationMethod Algorithm="http://www.w3.org/2001/10/xml-exc-c14n#"/><SignatureMethod Algorithm="http://www.w3.org/2001/04/xmldsig-more#hmac-sha256"/><Reference URI="#t"><Transforms><Transform Algorithm="http://www.w3.org/2001/10/xml-exc-c14n#"><InclusiveNamespaces xmlns="http://www.w3.org/2001/10/xml-exc-c14n#" PrefixList="%s"/></Transform></Transforms><DigestMethod Algorithm="http://www.w3.org/2001/04/xmlenc#sha256"/><DigestValue/></Reference></SignedInfo><SignatureValue/></Signature></r>`
		text := fmt.Sprintf(template, m.text.String(), prefixes)
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		out, err := exec.Command(path, "--sign", "--hmackey", key, file).Output()
		if err != nil {
			t.Fatalf("%v: %s", err, text)
		}
		_, rest, _ := strings.Cut(string(out), "<DigestValue>")
		want, _, _ := strings.Cut(rest, "</DigestValue>")
		doc, err := infoset.Parse([]byte(text), infoset.Limits{Instructions: true})
		if err != nil {
			t.Fatal(err)
		}
		var got bytes.Buffer
		for _, e := range elements(doc.Root()) {
			if id, ok := infoset.Attr(e, infoset.Name{Space: infoset.XMLNamespace, Local: "id"}); ok && id == "t" {
				if err := method(t, c14n.Exclusive, prefixes).Element(&got, e); err != nil {
					t.Fatal(err)
				}
			}
		}
		if sum := sha256.Sum256(got.Bytes()); base64.StdEncoding.EncodeToString(sum[:]) != want {
			t.Errorf("with the prefixes %q ours is\n%s\nwhose digest is not xmlsec1's, of\n%s", prefixes, got.String(), text)
		}
	}
}

// elements are those of a tree in document order.
func elements(e *etree.Element) []*etree.Element {
	all := []*etree.Element{e}
	for _, c := range e.ChildElements() {
		all = append(all, elements(c)...)
	}
	return all
}
