package msgtype_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/doc/compare"
	"github.com/edigw/edigw/internal/format/xmldoc"
)

// The tests add a format that exists only as a table entry. It has unqualified elements, a shared header, several
// bodies, attachments and a signature.
var _ = func() bool {
	msgtype.Types = append(msgtype.Types, msgtype.Type{
		Name: "TEST-BATCH", Format: "Batch", Class: msgtype.Invoice,
		XML: &msgtype.XML{
			Namespace: "urn:example:batch", Root: "Batch", Line: "Row", LineNumber: msgtype.Path{"Position"},
			Vocabulary: &msgtype.Vocabulary{
				Namespaces: []string{""}, Body: "Bill", Detached: []string{msgtype.Signature}, Files: []string{"File"},
				Number: msgtype.Path{"Bill", "No"}, Order: msgtype.Path{"Bill", "PO"}, LineParent: msgtype.Path{"Bill", "Rows"},
				Identifying: []msgtype.Path{{"Bill", "No"}}, Ignored: []msgtype.Path{{"Head", "Sequence"}},
				Comparison: msgtype.Comparison{Items: []string{"Article"}, Facets: []msgtype.FacetRule{
					{Facet: "control", Words: []string{"Sequence"}}, {Facet: "total", Words: []string{"Sum"}},
					{Facet: "payee", Words: []string{"Seller"}},
				}},
			},
		},
	})
	return true
}()

const signature = `<Signature xmlns="http://www.w3.org/2000/09/xmldsig#"><SignatureValue>AA==</SignatureValue></Signature>`

func bill(number, sum string) string {
	return fmt.Sprintf("<Bill><No>%s</No><Sum>%s</Sum></Bill>\n", number, sum)
}

func batchOf(sequence string, children ...string) string {
	return `<t:Batch xmlns:t="urn:example:batch"><Head><Sequence>` + sequence + "</Sequence><Seller>ACME</Seller></Head>\n" +
		strings.Join(children, "") + "</t:Batch>"
}

// scan returns the messages of a file, and checks that Again repeats them.
func scan(t *testing.T, text string) (ic *edi.Interchange, messages []*edi.XML) {
	t.Helper()
	p := edi.Bytes([]byte(text))
	ic, err := xmldoc.Split(p, 0, nil)
	if err != nil {
		t.Fatal(err)
	}
	if err := xmldoc.Scan(p, ic, func(_ int, b *edi.Body) error { messages = append(messages, b.XML); return nil }); err != nil {
		t.Fatal(err)
	}
	again := xmldoc.Again(p, ic)
	for i, x := range slices.Backward(messages) {
		if b, err := again(i); err != nil || b.XML.Content != x.Content {
			t.Fatalf("message %d differs when it is read again (error %v)", i, err)
		}
	}
	return ic, messages
}

func TestEachBodyIsAMessage(t *testing.T) {
	t.Parallel()
	text := batchOf("1", bill("A", "10"), bill("B", "10"), bill("A", "10"), signature)
	ic, messages := scan(t, text)
	if len(ic.Messages) != 3 || len(messages) != 3 {
		t.Fatalf("%d messages, errors %v", len(messages), ic.Errors)
	}
	digests := map[[32]byte]bool{}
	for i, number := range []string{"A", "B", "A"} {
		x, m := messages[i], ic.Messages[i]
		digests[m.SHA256] = true
		if x.Number() != number || x.Root.Size() != 7 || x.Root.Child("Head", "Seller").Text() != "ACME" ||
			x.Root.Child("Bill").Location().Line != i+2 || m.Reference != fmt.Sprint(i+1) ||
			!strings.HasPrefix(text[m.Offset:][:m.Length], bill(number, "10")) {
			t.Errorf("message %d is %+v with the number %s and %d elements", i, m, x.Number(), x.Root.Size())
		}
	}
	if len(digests) != 3 || messages[0].Content == messages[1].Content || messages[0].Undated != messages[1].Undated {
		t.Error("the digests do not distinguish the messages by position and number alone")
	}
	if _, alone := scan(t, batchOf("2", bill("B", "10"))); alone[0].Content != messages[1].Content {
		t.Error("the content depends on the other bodies, the signature or the sequence number")
	}
	if _, other := scan(t, strings.Replace(text, "ACME", "Bolt", 1)); other[1].Content == messages[1].Content {
		t.Error("the content does not cover the header")
	}
	if other, _ := scan(t, strings.Replace(text, ">B<", ">C<", 1)); other.ContentSHA256 == ic.ContentSHA256 {
		t.Error("the content of the interchange does not cover every body")
	}
	if _, empty := scan(t, batchOf("1")); len(empty) != 1 {
		t.Errorf("a file without a body has %d messages, want one for its reader to reject", len(empty))
	}
}

func TestBodiesAreComparedByNumber(t *testing.T) {
	t.Parallel()
	a, b := bill("A", "10"), bill("B", "20")
	original := batchOf("1", a, b)
	for name, c := range map[string]struct {
		text           string
		class          compare.Class
		changed, added int
	}{
		"signed":         {batchOf("1", a, b, signature), compare.Formatting, 0, 0},
		"sent again":     {batchOf("2", a, b), compare.Envelope, 0, 0},
		"one total":      {batchOf("1", a, bill("B", "21")), compare.Business, 1, 0},
		"inserted body":  {batchOf("1", bill("C", "5"), a, b), compare.Business, 0, 1},
		"another seller": {strings.Replace(original, "ACME", "Bolt", 1), compare.Business, 2, 0},
	} {
		r := diff(t, original, c.text)
		if r.Class != c.class || r.Counts.MessagesChanged != c.changed || r.Counts.MessagesAdded != c.added ||
			(r.Severity == compare.Critical) != (c.class == compare.Business) {
			t.Errorf("%s: %s, %s, %+v", name, r.Class, r.Severity, r.Counts)
		}
	}
}

func TestFilesAreNumberedAcrossBodies(t *testing.T) {
	t.Parallel()
	text := batchOf("1", "<Bill><File>b25l</File></Bill>", "<Bill><File>dHdv</File></Bill>")
	_, messages := scan(t, text)
	file, _ := messages[1].Root.Child("Bill", "File").Binary()
	var out strings.Builder
	if err := xmldoc.Extract(&out, strings.NewReader(text), file.Number); err != nil || out.String() != "two" {
		t.Errorf("file %d is %q (error %v)", file.Number, out.String(), err)
	}
}

func TestBatchThatWouldExpandIsRejected(t *testing.T) {
	t.Parallel()
	for name, text := range map[string]string{
		"many bodies":  batchOf("1", strings.Repeat("<Bill/>", 10_001)),
		"large header": batchOf(strings.Repeat("9", 1<<20), strings.Repeat("<Bill/>", 40)),
	} {
		if ic, messages := scan(t, text); len(messages) > 0 || len(ic.Errors) != 1 || ic.Errors[0].Code != xmldoc.CodeMalformed {
			t.Errorf("%s: %d messages, errors %v", name, len(messages), ic.Errors)
		}
	}
}
