//go:build integration

package c14n_test

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/edigw/edigw/as4/c14n"
	"github.com/edigw/edigw/as4/infoset"
)

// xmllint canonicalises a document by libxml2.
func xmllint(t testing.TB, how string, text []byte) ([]byte, error) {
	t.Helper()
	path, err := exec.LookPath("xmllint")
	if err != nil {
		t.Fatal("xmllint not found: run `test/install xmlsec` (Debian's libxml2-utils)")
	}
	cmd := exec.Command(path, "--nonet", how, "-")
	cmd.Stdin = bytes.NewReader(text)
	return cmd.Output()
}

func TestAgreesWithXmllint(t *testing.T) {
	for _, path := range documents(t) {
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		for _, how := range []struct{ flag, identifier string }{
			{"--exc-c14n", c14n.ExclusiveWithComments},
			{"--c14n", c14n.InclusiveWithComments},
		} {
			t.Run(strings.TrimSuffix(filepath.Base(path), ".xml")+" "+how.flag, func(t *testing.T) {
				want, err := xmllint(t, how.flag, text)
				if err != nil {
					t.Fatal(err)
				}
				got, err := stream(text, method(t, how.identifier, ""))
				if err != nil {
					t.Fatal(err)
				}
				if diff := cmp.Diff(string(want), string(got)); diff != "" {
					t.Errorf("streamed (-xmllint +ours):\n%s", diff)
				}
				// Comments and instructions beside the root are none of the element.
				doc, err := infoset.Parse(text, infoset.Limits{Depth: 64, Instructions: true, Encodings: true})
				if err != nil {
					t.Fatal(err)
				}
				var tree bytes.Buffer
				if err := method(t, how.identifier, "").Element(&tree, doc.Root()); err != nil {
					t.Fatal(err)
				}
				if !strings.Contains("\n"+string(want)+"\n", "\n"+tree.String()+"\n") {
					t.Errorf("as an element it is\n%s\nnot within\n%s", tree.String(), want)
				}
			})
		}
	}
}

// FuzzCanonical: what is canonical stays as it is, whichever way it is written, and
// libxml2 takes it for the same document.
func FuzzCanonical(f *testing.F) {
	for _, path := range documents(f) {
		text, err := os.ReadFile(path)
		if err != nil {
			f.Fatal(err)
		}
		if len(text) < 4<<10 {
			f.Add(text)
		}
	}
	f.Fuzz(func(t *testing.T, text []byte) {
		for _, identifier := range []string{c14n.ExclusiveWithComments, c14n.InclusiveWithComments} {
			m := method(t, identifier, "")
			once, err := stream(text, m)
			if err != nil {
				continue
			}
			twice, err := stream(once, m)
			if err != nil || !bytes.Equal(once, twice) {
				t.Errorf("%s of %q is %q, and of that %q, %v", identifier, text, once, twice, err)
			}
			doc, err := infoset.Parse(once, infoset.Limits{Depth: 512, Names: 1024, Attributes: 1024, Instructions: true})
			if err != nil {
				continue // beyond what a tree may be
			}
			var tree bytes.Buffer
			if err := m.Element(&tree, doc.Root()); err != nil || !bytes.Contains(once, tree.Bytes()) {
				t.Errorf("%s of the tree of %q is %q, %v", identifier, once, tree.Bytes(), err)
			}
		}
		// A process each: a sample of what is read.
		if len(text) == 0 || text[len(text)-1]%16 != 0 {
			return
		}
		ours, err := stream(text, method(t, c14n.ExclusiveWithComments, ""))
		if err != nil {
			return
		}
		theirs, err := xmllint(t, "--exc-c14n", text)
		if err != nil || bytes.Equal(ours, theirs) {
			return
		}
		// QUIRK: libxml2 escapes nothing in a namespace, so that what it writes is another
		// document or none.
		if again, err := stream(theirs, method(t, c14n.ExclusiveWithComments, "")); err == nil && bytes.Equal(again, theirs) {
			t.Errorf("of %q ours is %q, xmllint's %q", text, ours, theirs)
		}
	})
}
