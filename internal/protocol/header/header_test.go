package header_test

import (
	"mime"
	"path/filepath"
	"strings"
	"testing"
	"time"
	"unicode"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"github.com/edigw/edigw/internal/protocol/header"
)

const id = "01a22c32-24d7-7726-a9df-2253aeb00000"

var invoice = header.Values{ID: id, Created: time.Date(2026, 12, 31, 0, 30, 5, 0, time.FixedZone("CET", 3600)), Partner: "dairy",
	Syntax: "edifact", Type: "INVOIC", Reference: "42", Number: "RE/2026 ü"}

func TestPlaceholdersAreExpanded(t *testing.T) {
	got := header.Templates{
		FileName: "{partner}_{type}_{reference}_{number}_{date}T{time}_{id}.{extension}", ContentType: "text/plain", Subject: "{type} {number}",
		Fields: map[string]string{"X-Route": "{partner}/{type}"}, ConversationID: "{number}", AS4: header.AS4{ContentID: "{reference}@north"},
	}.Expand(invoice)
	want := header.Header{
		Names:       header.Names{FileName: "dairy_INVOIC_42_RE_2026___20261230T233005_" + id + ".edi", ConversationID: new("RE/2026 ü")},
		ContentType: "text/plain", AS4: header.AS4{ContentID: "42@north", MimeType: "text/plain"},
		Fields: map[string]string{"X-Route": "dairy/INVOIC", "Subject": "=?utf-8?b?SU5WT0lDIFJFLzIwMjYgw7w=?="},
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
	if diff := cmp.Diff(header.Header{}, header.Templates{}.Expand(invoice)); diff != "" {
		t.Errorf("a route without settings changes the header:\n%s", diff)
	}
}

func TestConversationKeywords(t *testing.T) {
	reply := invoice
	reply.Answers = &header.Correlation{MessageID: "m1@forge", ConversationID: "c1"}
	continued := header.Templates{ConversationID: header.Received, RefToMessageID: header.Received}
	for name, c := range map[string]struct{ got, want header.Names }{
		"a reply by default":        {header.Templates{}.Names(reply), header.Names{}},
		"an empty one":              {header.Templates{ConversationID: header.None, RefToMessageID: header.None}.Names(reply), header.Names{ConversationID: new("")}},
		"a continued one":           {continued.Names(reply), header.Names{ConversationID: new("c1"), RefToMessageID: "m1@forge"}},
		"nothing to answer":         {continued.Names(invoice), header.Names{}},
		"a template without values": {header.Templates{ConversationID: "{number} {reference}"}.Names(header.Values{}), header.Names{}},
	} {
		if diff := cmp.Diff(c.want, c.got); diff != "" {
			t.Errorf("%s:\n%s", name, diff)
		}
	}
}

func TestValuesFromDocumentsStayText(t *testing.T) {
	pieces := rapid.SampledFrom([]string{"\r\n", "\x00", `"`, `\`, "/", "..", ".", "-", ";", " ", "part", "{id}", "=?utf-8?q?=0D=0A?=", "=", "?",
		"\u202e", "\u2028", "\xff", "ü", "日", strings.Repeat("long", 80)})
	value := rapid.Map(rapid.SliceOfN(pieces, 0, 5), func(list []string) string { return strings.Join(list, "") })
	templates := rapid.SampledFrom([]string{"{number}.{id}", "{id}.{number}", "{number}{type}{id}{reference}", "{type}{number}.{id}.edi"})
	rapid.Check(t, func(t *rapid.T) {
		v, template := invoice, templates.Draw(t, "template")
		v.Number, v.Type, v.Reference = value.Draw(t, "number"), value.Draw(t, "type"), value.Draw(t, "reference")
		if err := header.CheckFileName(template); err != nil {
			t.Fatal(err)
		}
		h := header.Templates{FileName: template, Subject: template, ConversationID: template}.Expand(v)

		name := h.FileName
		_, parameters, err := mime.ParseMediaType(header.Disposition(name))
		if err != nil || len(parameters) != 1 || parameters["filename"] != name || filepath.Base(name) != name || len(name) > 202 ||
			strings.Count(name, id) != 1 || strings.ContainsAny(name[:1], ".-") || strings.HasSuffix(name, ".part") || strings.HasSuffix(name, ".") {
			t.Fatalf("file name %q, %v", name, err)
		}
		subject := h.Fields["Subject"]
		decoded, err := new(mime.WordDecoder).DecodeHeader(subject)
		if err != nil || strings.ContainsFunc(subject, func(r rune) bool { return r < ' ' || r > '~' }) {
			t.Fatalf("Subject %q, %v", subject, err)
		}
		for _, text := range []string{decoded, *h.ConversationID} {
			if strings.ContainsAny(text, "\"\\;\u202e\u2028") || strings.ContainsFunc(text, unicode.IsControl) || len([]rune(text)) > 200 {
				t.Fatalf("text %q", text)
			}
		}
	})
}

func TestInvalidSettingsAreRefused(t *testing.T) {
	for name, c := range map[string]struct {
		check          func(string) error
		valid, invalid []string
	}{
		"file name": {header.CheckFileName, []string{"{id}", "NORTH_{type}_{date}{time}_{id}.{extension}"}, []string{
			"invoice.edi", "{type}-{reference}.edi", "{number}_{date}{time}.edi", "../{id}", `a\{id}`, ".{id}", "{id}.", "{id}.PART", `{id}"`,
			"{id} x", "ü{id}", "{ID}", "{id}{", "{id}" + strings.Repeat("x", 165), "",
		}},
		"text": {header.CheckText, []string{"Rechnung für {partner}", `kind="{type}"`},
			[]string{"a\r\nb", "a\tb", " ", "{amount}", "}", strings.Repeat("{number}", 6)}},
		"Content-ID": {header.CheckContentID, []string{"message", "{id}@north"}, []string{"cid:message", "<message>", "a b", "soap-part@edigw"}},
		"media type": {header.CheckMediaType, []string{"text/xml", "application/EDIFACT; charset=ISO-8859-1"},
			[]string{"edifact", "text/{type}", "text/plain;\r\n a=b", "multipart/mixed", "application/pkcs7-mime"}},
		"field name": {header.CheckFieldName, []string{"X-Route", "Recipient-Address", "SOAPAction"}, []string{
			"AS2-To", "as2_to", "Content-Length", "HOST", "Authorization", "Message-ID", "Subject", "Transfer-Encoding", "webhook-id",
			"Disposition-Notification-To", "Receipt-Delivery-Option", "Idempotency-Key", "X Route", "X:Y", "",
		}},
	} {
		for _, value := range c.valid {
			if err := c.check(value); err != nil {
				t.Errorf("%s %q: %v", name, value, err)
			}
		}
		for _, value := range c.invalid {
			if c.check(value) == nil {
				t.Errorf("%s %q is accepted", name, value)
			}
		}
	}
}

func TestMediaTypeOfAnotherSyntaxIsNotApplied(t *testing.T) {
	for configured, want := range map[string]string{
		"text/xml": "xml", "Application/XML ; charset=UTF-8": "xml", "application/ubl+xml": "xml",
		"application/EDIFACT": "edifact", "application/edi-x12": "x12", "text/plain": "edifact x12 xml",
	} {
		for _, syntax := range []string{"edifact", "x12", "xml"} {
			mediaType := ""
			if strings.Contains(want, syntax) {
				mediaType = configured
			}
			v := header.Values{Syntax: syntax}
			general, forAS4 := header.Templates{ContentType: configured}.Expand(v), header.Templates{AS4: header.AS4{MimeType: configured}}.Expand(v)
			if general.ContentType != mediaType || general.AS4.MimeType != mediaType || forAS4.AS4.MimeType != mediaType {
				t.Errorf("%s for %s: got %+v and %+v, want %q", configured, syntax, general, forAS4, mediaType)
			}
			if general.AS4.DeclaredType != "" || forAS4.AS4.DeclaredType != configured {
				t.Errorf("%s for %s: the MimeType properties are %q and %q", configured, syntax, general.AS4.DeclaredType, forAS4.AS4.DeclaredType)
			}
		}
	}
}
