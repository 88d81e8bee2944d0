//go:build integration

package cli

import (
	"cmp"
	"fmt"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/outbound"
	"github.com/edigw/edigw/internal/testkit/wait"
)

// thirdParty has an unpacked export, and nothing else.
type thirdParty struct {
	t           *testing.T
	dir, readme string
}

func newThirdParty(t *testing.T, export string) thirdParty {
	t.Helper()
	root := t.TempDir()
	unpack := exec.Command("sh", "-c", "tar -x && sha256sum -c SHA256SUMS")
	unpack.Dir, unpack.Stdin = root, strings.NewReader(export)
	if out, err := unpack.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	dirs, _ := filepath.Glob(filepath.Join(root, "*/*/*/*/evidence")) // the pattern is valid
	if len(dirs) != 1 {
		t.Fatalf("the export has the evidence directories %q", dirs)
	}
	return thirdParty{t: t, dir: dirs[0], readme: read(t, filepath.Join(root, "README.txt"))}
}

// follow runs the commands of the README's section with the given heading, and returns their output. Like a reader's
// shell, it does not set pipefail.
func (p thirdParty) follow(heading string) (string, error) {
	_, section, _ := strings.Cut(p.readme, "\n"+heading+":")
	paragraphs := strings.Split(section, "\n\n")
	if len(paragraphs) < 2 {
		p.t.Fatalf("the README has no commands for %s", heading)
	}
	cmd := exec.Command("bash", "-ec", `ORIGINAL=$(ls ../*.* | grep -v history.json) RECEIPT=$(ls *.mime)`+"\n"+paragraphs[1])
	cmd.Dir = p.dir
	out, err := cmd.CombinedOutput()
	return string(out), err
}

// verifies reports whether the receipt is authentic and confirms the digest of the content.
func (p thirdParty) verifies(channel, form string) bool {
	receipt, err1 := p.follow(channel)
	digest, err2 := p.follow(channel + ", " + form)
	p.t.Logf("%s%v\n%s%v", receipt, err1, digest, err2)
	return cmp.Or(err1, err2) == nil && len(digest) > 40 && strings.Contains(receipt, strings.TrimSpace(digest))
}

// as4Forgeries are shell commands that make the AS4 receipt in receipt.xml name the digest $FORGED.
var as4Forgeries = map[string]string{
	"an unsigned digest": `sed -E "s#</[^<>]*Header>#<Receipt><DigestValue>$FORGED</DigestValue></Receipt>&#" receipt.xml`,
	"an altered digest":  `sed -E "s#</[^<>]*Receipt>#<DigestValue>$FORGED</DigestValue>&#" receipt.xml`,
	"a receipt with its own key": `openssl genrsa -out forger.pem 2048
		sed -E -e "s#</[^<>]*Receipt>#<DigestValue>$FORGED</DigestValue>&#" \
			-e 's#<ds:KeyInfo.*</ds:KeyInfo>#<ds:KeyInfo><ds:KeyValue/></ds:KeyInfo>#' receipt.xml > template.xml
		xmlsec1 --sign --privkey-pem forger.pem --id-attr:Id Messaging --id-attr:Id Body --id-attr:Id Timestamp template.xml`,
	"a second header with the signed ID": `ID=$(xmllint --xpath 'string(//*[local-name()="Messaging"]/@*[local-name()="Id"])' receipt.xml)
		sed -E "s#</[^<>]*Header>#<Messaging Id='$ID'><Receipt><DigestValue>$FORGED</DigestValue></Receipt></Messaging>&#" receipt.xml`,
	"a second header with its own reference": `sed -E -e "s|</ds:Signature>|<ds:Object><ds:Reference URI='#x'/></ds:Object>&|" \
		-e "s#</[^<>]*Header>#<Messaging Id='x'><Receipt><DigestValue>$FORGED</DigestValue></Receipt></Messaging>&#" receipt.xml`,
	"a digest in the signature's ID": `sed -E "s#<ds:Signature #&Id=\"\&\#10;== SignedInfo References List\&\#10;\&lt;DigestValue>$FORGED\&lt;\" #" receipt.xml`,
}

// signTemplate replaces the partner's certificate, and its response with template.xml signed by that certificate.
const signTemplate = `
	openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=partner -keyout key.pem -out certificate.pem
	sed -i 's#<ds:KeyInfo.*</ds:KeyInfo>##' template.xml
	{ printf 'Content-Type: application/soap+xml\n\n'
	xmlsec1 --sign --privkey-pem key.pem --id-attr:Id Messaging --id-attr:Id Body --id-attr:Id Timestamp template.xml; } > *.mime`

// as4ReceiptsOfNothing are shell commands after which the response is authentic, but does not confirm messaging.xml.
var as4ReceiptsOfNothing = map[string]string{
	"another message":           `echo >> messaging.xml`,
	"a receipt without digests": `sed -E 's#(<[^<>]*:Receipt>).*(</[^<>]*:Receipt>)#\1\2#' receipt.xml > template.xml` + signTemplate,
	"a digest added to an enveloped signature": `ENVELOPED='<ds:Transform Algorithm="http://www.w3.org/2000/09/xmldsig#enveloped-signature"/>'
		SIGNATURE=$(grep -o '<ds:Signature .*</ds:Signature>' receipt.xml | sed "s|<ds:Transforms>|&$ENVELOPED|g")
		sed -E -e 's#<ds:Signature .*</ds:Signature>##' -e "s|(<[^<>]*:Receipt>).*(</[^<>]*:Receipt>)|\1$SIGNATURE\2|" \
			receipt.xml > template.xml` + signTemplate + `
		DIGEST=$(openssl dgst -sha256 -binary messaging.xml | base64)
		sed -i "s|</ds:Signature>|<ds:Object><DigestValue>$DIGEST</DigestValue></ds:Object>&|" *.mime`,
	"a header that is not signed": `ID=$(xmllint --xpath 'string(//*[local-name()="Messaging"]/@*[local-name()="Id"])' receipt.xml)
		BODY=$(xmllint --xpath 'string(//*[local-name()="Body"]/@*[local-name()="Id"])' receipt.xml)
		sed "s|URI=\"#$ID\"|URI=\"#$BODY\"|" receipt.xml > template.xml` + signTemplate,
}

// checkAS4Forgeries checks that the README's commands confirm no digest that the partner did not sign.
func checkAS4Forgeries(t *testing.T, export string) {
	t.Helper()
	const forged = "Rm9yZ2VkRGlnZXN0"
	for name, commands := range as4Forgeries {
		p := newThirdParty(t, export)
		if out, err := p.follow("AS4"); err != nil { // this writes receipt.xml
			t.Fatalf("%v: %s", err, out)
		}
		forge := exec.Command("bash", "-ec", "FORGED="+forged+"\n"+
			`{ printf 'Content-Type: application/soap+xml\n\n'; `+commands+`; } > *.mime; grep -q $FORGED *.mime`)
		forge.Dir = p.dir
		if out, err := forge.CombinedOutput(); err != nil {
			t.Fatalf("%s: %v: %s", name, err, out)
		}
		if out, err := p.follow("AS4"); slices.Contains(strings.Fields(out), forged) {
			t.Errorf("%s is confirmed (%v):\n%s", name, err, out)
		}
	}

	for name, commands := range as4ReceiptsOfNothing {
		p := newThirdParty(t, export)
		if out, err := p.follow("AS4"); err != nil { // this writes receipt.xml
			t.Fatalf("%v: %s", err, out)
		}
		change := exec.Command("bash", "-ec", commands)
		change.Dir = p.dir
		if out, err := change.CombinedOutput(); err != nil {
			t.Fatalf("%s: %v: %s", name, err, out)
		}
		if out, err := p.follow("AS4"); err == nil || !strings.Contains(out, "OK\n") {
			t.Errorf("%s: want a valid signature that confirms nothing, got %v:\n%s", name, err, out)
		}
	}
}

func TestAThirdPartyCanTieTheReceiptToTheSentFile(t *testing.T) {
	t.Parallel()
	master := strings.Repeat("ab", 32)
	g := serveGateway(t, "--master-key", master, "--allow-targets", "127.0.0.1")
	sides := [][2]string{{"north", "south"}, {"south", "north"}}
	for _, side := range sides {
		g.must(nil, "partners", "apply", "-f", g.write("organisation.yaml", fmt.Sprintf(
			"{kind: Organisation, id: %s, payment_checks: off, identifiers: [{qualifier: ZZ, id: %[1]s}], as2: {names: [%[1]s]}}", side[0])))
		g.must(nil, "keys", "create", side[0], "all", "--for", "as2_sign,as2_decrypt,as4_sign,as4_decrypt", "--algorithm", "rsa-2048",
			"--database-url", g.url, "--master-key", master)
		g.write(side[0]+".pem", g.must(nil, "keys", "show", side[0], "all", "--database-url", g.url, "--master-key", master).out)
	}
	for _, side := range sides {
		g.must(nil, "partners", "apply", "-f", g.write("partner.yaml", fmt.Sprintf(`
kind: Partner
id: to-%[2]s
organisation: %[1]s
identifiers: [{qualifier: ZZ, id: %[2]s}]
certificates: [{label: all, file: %[2]s.pem, purposes: [as2_sign, as2_encrypt, as4_sign, as4_encrypt]}]
as2: {names: [%[2]s], send: {url: "%[3]s/as2"}}
as4: {profile: edelivery-1.15, from: {id: %[2]s}, to: {id: %[1]s}, url: "%[3]s/as4"}
route: {as4: {service: "urn:edi", action: Deliver}}
acknowledge_by: none
advise_by: none
send: {by: as2}
`, side[0], side[1], g.at.Ingress)))
	}

	const invoice = "UNH+1+INVOIC:D:96A:UN'BGM+380+RE-#+9'DTM+137:20261127:102'NAD+SU+north::92'NAD+BY+south::92'CUX+2:EUR:4'" +
		"LIN+1++#:SA'QTY+47:1'MOA+203:#'PRI+AAA:#'UNS+S'MOA+77:#'MOA+79:#'UNT+14+1'"
	for i, c := range []struct{ channel, form, settings, content string }{
		{"AS2", "not compressed", "send.by=as2", invoice},
		{"AS2", "compressed", "as2.send.compression=true", invoice},
		{"AS2", "compressed", "as2.send.mdn_to=" + g.at.Ingress + "/as2", invoice},
		{"AS4", "compressed", "send.by=as4", invoice},
		{"AS4", "not compressed", "as4.compression=none", invoice},
		{"AS4", "XML that is not compressed", "as4.compression=none", read(t, "../../docs/examples/invoice.xml")},
	} {
		g.must(nil, "partners", "set", "to-south", c.settings)
		content := c.content
		if content == invoice {
			content = strings.ReplaceAll(invoice, "#", fmt.Sprint(i+1))
		}
		var result struct{ Files []sentFile }
		g.must(&result, "send", "--partner", "to-south", "-o", "json", g.write("document", content))
		id := result.Files[0].Submission.ID.String()
		var m api.OutboundMessageDetail
		wait.Until(t, "the receipt has arrived", func() bool {
			g.must(&m, "outbound", "messages", "show", id, "-o", "json")
			return m.Failure != "" || m.Transport == outbound.Delivered
		})
		if m.Transport != outbound.Delivered || m.TransportID != id+"@edigw" {
			t.Fatalf("%s: message ID %q, %+v", c.settings, m.TransportID, m.Progress)
		}
		for _, quoted := range []string{m.TransportID, "Message-ID: <" + m.TransportID + ">"} {
			var found api.Page[outbound.Message]
			g.must(&found, "outbound", "messages", "list", "--search", quoted, "-o", "json")
			if len(found.Items) != 1 || found.Items[0].ID != m.ID {
				t.Errorf("a search for %s finds %+v", quoted, found.Items)
			}
		}

		export := g.must(nil, "outbound", "messages", "export", id).out
		if c.channel == "AS4" {
			checkAS4Forgeries(t, export)
		}
		p := newThirdParty(t, export)
		if !p.verifies(c.channel, c.form) {
			t.Errorf("%s: the export proves nothing", c.settings)
		}
		alter := exec.Command("sh", "-c", "sed -i s/2026/2025/ ../*.*")
		alter.Dir = p.dir
		if err := alter.Run(); err != nil || p.verifies(c.channel, c.form) {
			t.Errorf("%s: an altered file is proved too: %v", c.settings, err)
		}
	}

	// After the purge, the archive has the same evidence.
	id := g.one(t, `select min(outbound_id::text) from outbound_message`)
	g.one(t, `with m as (update outbound_message set finished_at = now() - interval '100 days', due_at = null) select ''`)
	g.must(nil, "retention", "purge")
	wait.Until(t, "the content is purged", func() bool {
		return g.one(t, `select count(content_id)::text from outbound_message`) == "0"
	})
	if n := g.one(t, `select count(*)::text from outbound_exhibit`); n != "0" {
		t.Errorf("%s exhibits outlast the content", n)
	}
	if !newThirdParty(t, g.must(nil, "outbound", "messages", "export", id).out).verifies("AS2", "not compressed") {
		t.Error("the export from the archive proves nothing")
	}
}
