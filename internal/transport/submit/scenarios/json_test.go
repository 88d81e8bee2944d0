package scenarios_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/outbound"
	"github.com/edigw/edigw/internal/transport/submit"
)

// jsonExample returns an example of the manual in which acme is the recipient, with further pairs of old and new text.
func jsonExample(t *testing.T, class string, replacements ...string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join("..", "..", "..", "..", "docs", "examples", class+".json"))
	if err != nil {
		t.Fatal(err)
	}
	if class != model.ClassOrder { // these go from the supplier to the buyer
		replacements = append(replacements, "9520001000010", "9520002000019", "9520002000019", "9520001000010")
	}
	return strings.NewReplacer(replacements...).Replace(string(text))
}

func TestJSONIsSentInThePartnersFormat(t *testing.T) {
	const name = `Käse*Öl~'+?:>^ & <Co>`
	for _, c := range []struct {
		settings, class, messageType, envelope string
	}{
		{"format: eancom-d96a", "order", "ORDERS D.96A EAN008", "UNB+UNOC:3+"},
		{"format: eancom-d01b, charset: UNOW", "despatch", "DESADV D.01B EAN007", "UNB+UNOW:4+"},
		{"format: x12-004010", "invoice", "810 004010", "ISA|"},
		{"format: x12-005010", "despatch", "856 005010", "|X|005010\n"},
		{"format: peppol-ubl", "invoice", "UBL-INVOICE", "poacc:billing:3.0"},
	} {
		t.Run(c.settings+" "+c.class, func(t *testing.T) {
			r := newRig(t, c.settings)
			text := "\ufeff\n" + jsonExample(t, c.class, "Nordhandel AG", name)
			var preview strings.Builder
			_, err := r.Submit(t.Context(), submit.Request{Partner: "acme", Body: strings.NewReader(text), Size: -1, Preview: &preview})
			r.check(err)
			m := r.submit("one", text, outbound.Queued)
			if again, err := r.try("acme", "one", text); err != nil || !again.Repeated || again.Message.ID != m.ID {
				t.Errorf("a retry returned %+v, %v", again, err)
			}
			r.drain()
			if len(r.channel.sent) != 1 || !strings.Contains(r.channel.sent[0].Content, c.envelope) || !strings.Contains(preview.String(), c.envelope) {
				t.Fatalf("sent %+v and previewed %s, want one message with %q", r.channel.sent, &preview, c.envelope)
			}
			var read []*model.Document
			r.check(r.Read(t.Context(), m, func(_ int, d *model.Document) error { read = append(read, d); return nil }))
			if len(read) != 1 {
				t.Fatalf("%d documents", len(read))
			}
			d := read[0]
			if !strings.HasPrefix(d.MessageType, c.messageType) || d.Class != c.class || d.Buyer.Name != name || d.Test ||
				d.OrderReference != "BE-55020" || len(d.Lines) != 2 || d.Lines[0].Quantity.String() != "120" {
				t.Errorf("the partner reads %+v", d)
			}
		})
	}
}

func TestJSONTestDocumentGetsATestEnvelope(t *testing.T) {
	for _, format := range []string{"eancom-d96a", "x12-004010"} {
		t.Run(format, func(t *testing.T) {
			r := newRig(t, "format: "+format)
			if m := r.submit("one", jsonExample(t, "order", `"class"`, `"test": true, "class"`), outbound.Queued); !m.Test {
				t.Errorf("the envelope is not a test: %s", r.content(m))
			}
		})
	}
}

func TestJSONIsRefusedWithItsFields(t *testing.T) {
	r := newRig(t, "format: eancom-d96a")
	_, err := r.try("acme", "one", jsonExample(t, "order", "Nordhandel AG", "Łódź", "BE-55020", strings.Repeat("9", 36)))
	var got []string
	for _, f := range r.refused(err, outbound.CodeInvalid).Findings {
		got = append(got, f.Path+" "+f.Code)
	}
	if want := []string{"buyer.name json-character", "number json-too-long"}; !slices.Equal(got, want) {
		t.Errorf("findings %q, want %q", got, want)
	}
	_, err = r.try("acme", "one", `{"class": "order"`+strings.Repeat(" ", 8<<20)+"}")
	if findings := r.refused(err, outbound.CodeInvalid).Findings; findings != nil {
		t.Errorf("an oversized document was read: %v", findings)
	}
	for _, partner := range []string{"", "bolt"} { // bolt has no format
		_, err = r.try(partner, "one", jsonExample(t, "order"))
		r.refused(err, outbound.CodeNotConfigured)
	}
	r.submit("one", jsonExample(t, "order"), outbound.Queued) // the refusals did not use up the key
}
