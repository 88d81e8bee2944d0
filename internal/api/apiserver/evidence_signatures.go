package apiserver

import (
	"fmt"
	"path"
	"regexp"
	"strings"

	"github.com/google/uuid"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/format/unwrap"
)

// signatures writes what proves who sent each payload: the exhibits that its transport
// kept, whole.
func (e *evidence) signatures() error {
	for _, v := range e.key.Variants {
		if v.NoDigest || v.Payload.ID == uuid.Nil {
			continue
		}
		list, err := e.archive().Evidence(e.ctx(), e.key.Partner, v.Payload.ID, v.Payload.Month)
		if err != nil {
			return err
		}
		for _, x := range list {
			name := "signatures/" + hexOf(v.SHA256) + "/" + plainName.ReplaceAllString(x.Name, "_")
			what := "signature evidence for payload " + hexOf(v.SHA256) + " (content type: " + x.MediaType + ")"
			if digest, ok := gateway.PDFOf(x.Name, v.SHA256); ok {
				name, what = fmt.Sprintf("pdfs/%x/%x.pdf", v.SHA256, digest), "the PDF that embeds payload "+hexOf(v.SHA256)
			}
			if x.Name == unwrap.FilesExhibit {
				name, what = fmt.Sprintf("parts/%x.json", v.SHA256), "the outcomes of the files that came with payload "+hexOf(v.SHA256)
			}
			if x.Name == gateway.PartEndsExhibit {
				name, what = fmt.Sprintf("parts/%x-ends.json", v.SHA256), "where the parts of the message with payload "+hexOf(v.SHA256)+" end"
			}
			err := e.file(name, what, x)
			if isPurged(err) {
				e.gap("%s is incomplete: part of it has been purged", name)
				continue
			}
			if err != nil {
				return err
			}
		}
	}
	return nil
}

// plainName are characters that a file's name in the zip does not have.
var plainName = regexp.MustCompile(`[^A-Za-z0-9._-]`)

// signedReadme tells how that is verified of what is there, and nothing of what is not.
func signedReadme(files []evidenceFile) string {
	var as2, as4 strings.Builder
	for _, f := range files {
		folder, name := path.Split(f.Name)
		form := ""
		switch {
		case !strings.HasPrefix(folder, "signatures/"):
			continue
		case name == "signed-entity.eml": // -binary alone would take the carriage returns out
			form = "-binary -crlfeol -inform SMIME -in "
		case name == "signed-data.p7m":
			form = "-binary -inform DER -in "
		case name == "signature.p7s":
			form = "-binary -inform DER -content " + folder + "signed-content -in "
		case name == "envelope.xml":
			fmt.Fprintf(&as4, "\n  AS4: %s is the signed SOAP envelope. The attachments that the signature\n"+
				"  references with \"cid:\" URLs are in the same directory.\n", f.Name)
			continue
		default:
			continue
		}
		fmt.Fprintf(&as2, "    openssl cms -verify %s%s -certfile %scertificate.pem -nointern -noverify -out content\n", form, f.Name, folder)
	}
	if as2.Len() > 0 {
		return `
  AS2: signed-entity.eml is a signed MIME entity. The directory may instead contain
  signed-data.p7m (a SignedData structure that includes the content) or signature.p7s (a
  detached signature for the file named signed-content). Verify each signature as shown
  below. The -noverify option skips validation of the certificate chain, because partners
  exchange their certificates directly. The -binary and -crlfeol options preserve line
  endings.

` + as2.String() + as4.String()
	}
	return as4.String()
}
