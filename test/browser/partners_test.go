//go:build integration && linux

package browser_test

import (
	"crypto/rand"
	"crypto/rsa"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

func partnersTour(t *testing.T) {
	s := newSite(t)
	b := s.signedIn("ada", "admin")
	partnersFirstMessage(t, s, b)
	partnersSecured(t, s, b)
	partnersChanged(t, s, b)
	organisationCorrected(t, s, b)
	partnersFromFiles(t, s, b)
}

// partnersFirstMessage goes from an empty gateway to a message that is seen arriving.
func partnersFirstMessage(t *testing.T, s *site, b *browser) {
	b.open("/organisation")
	b.look("organisation-empty")
	b.open("/partners")
	b.sees("No partners yet")
	b.look("partners-empty")
	b.follow("#new")
	b.click("[name=name]")
	b.press("Groß & Co.")
	if id := eval[string](b, `() => document.querySelector("[name=id]").value`); id != "gross-co" {
		t.Errorf("the suggested ID is %q, want gross-co", id)
	}
	b.submit("#partner", "name", "Muster Kaffee & Söhne", "id", "Muster Kaffee", "stage", "live", "our.name", "Nordhandel AG", "our.identifiers", "14:9520002000019",
		"certificates", "-----BEGIN PRIVATE KEY-----\nc2VjcmV0\n-----END PRIVATE KEY-----")
	b.sees("Partner ID: ", "Identifiers: this is required", "contains a private key")
	b.lacks("c2VjcmV0")
	b.look("partner-new-faults")
	b.submit("#partner", "id", "muster-kaffee", "identifiers", "9520001000010:14\nZZ:MUSTER", "our.id", "nordhandel")
	b.sees("going live needs a second approver")
	b.submit("#partner", "stage", "testing")
	b.sees("Token for Muster Kaffee & Söhne")
	b.look("partner-token")
	s.goLiveAlone("muster-kaffee")
	token, invoice := b.text("#secret code"), sample(t, "invoice.edi", "4711", "RE-20931")
	s.tokens["muster-kaffee"] = token

	b.open("/partners/muster-kaffee/test")
	b.partnersDrop("payload", []byte(invoice))
	b.submit("#test")
	b.sees("Accepted", "201")

	b.open("/partners/muster-kaffee")
	b.sees("Waiting for the first message", "Nothing has arrived")
	b.lacks(token)
	s.request("POST", s.ingress+"/in/muster", token, invoice)
	s.request("POST", s.ingress+"/in/muster-kaffee", token[:20], invoice)
	s.send("muster-kaffee", sample(t, "invoice.edi", "4710", "RE-20930", "9520001000010", "9520001000999"), http.StatusForbidden)
	b.awaits("9520001000999")
	b.awaits("The token is wrong")
	b.sees("Waiting for the first message", "an unknown partner ID")
	b.awaits("Traffic blocked")
	b.look("partner-waiting")
	s.send("muster-kaffee", invoice, http.StatusCreated)
	b.until("the partner is no longer blocked", func() bool { return !strings.Contains(b.text("main"), "Traffic blocked") })
	b.sees("Accepted")
	b.lacks("Waiting for the first message")

	b.submit("#state")
	b.look("partner-pause")
	s.send("muster-kaffee", invoice, http.StatusOK)
	b.submit("#confirm-pause")
	s.send("muster-kaffee", invoice, http.StatusServiceUnavailable)
	b.submit("#state")
	s.send("muster-kaffee", invoice, http.StatusOK)

	b.open("/partners/muster-kaffee/tokens")
	b.click("tbody summary")
	b.follow("[name=revoke]")
	s.send("muster-kaffee", invoice, http.StatusUnauthorized)
	b.look("partner-tokens")
	b.submit("#issue", "label", "second", "days", "365")
	s.tokens["muster-kaffee"] = b.text("#secret code")
	s.send("muster-kaffee", invoice, http.StatusOK)
}

// goLiveAlone switches off dual approval for the organisation and one partner, and takes that partner live.
func (s *site) goLiveAlone(partner string) {
	s.command("partners", "set", "--organisation", "nordhandel", "four_eyes=off")
	s.command("partners", "set", partner, "four_eyes=off")
	s.api("POST", "/partners/"+partner+"/go-live", `{"reason": "Tested elsewhere"}`, nil)
}

// partnersSecured makes partners for AS2 and AS4, and changes a certificate.
func partnersSecured(t *testing.T, s *site, b *browser) {
	key, err := rsa.GenerateKey(rand.Reader, 2048)
	check(t, err)
	old, next := partnersCertificate(t, key, 12), partnersCertificate(t, key, 600)
	pasted := string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: old}))
	b.open("/partners/_new")
	b.submit("#partner", "name", "Papierwerk Lindau Verpackungs- und Wellpappenerzeugnisse GmbH & Co. KG <Werk Süd>", "id", "muster-kaffee",
		"identifiers", "14:9520001000010", "stage", "live", "transport", "as2", "as2.names", "PAPIERWERK", "as2.encryption", "required", "certificates", pasted)
	b.sees("muster-kaffee already exists", "Our AS2 name: this is required")
	b.submit("#partner", "id", "papierwerk", "our.as2.names", "NORDHANDEL")
	b.sees("belongs to partner muster-kaffee")
	b.submit("#partner", "identifiers", "14:9520001000027")
	b.sees("Certificate expires in 12 days", "is missing a private key")
	b.submit("#our-keys")
	b.sees("restarted with a master key")
	b.look("partner-no-key")
	s.start("EDIGW_MASTER_KEY=MDEyMzQ1Njc4OWFiY2RlZmdoaWprbG1ub3BxcnN0dXY=")
	b.open("/partners/papierwerk")
	b.submit("#our-keys")
	ours := eval[string](b, `() => document.querySelector("main pre:last-child code").textContent`)
	b.open("/partners/papierwerk")
	s.request("POST", s.ingress+"/as2", "", sample(t, "despatch.edi", "1", "LS-1"),
		"AS2-From", "PAPIERWERK", "AS2-To", "NORDHANDEL", "AS2-Version", "1.2", "Message-ID", "<1@papierwerk.example>", "Content-Type", "application/EDIFACT")
	b.awaits("not signed or encrypted as agreed")
	partnersSendSecured(s, key, pasted, ours)
	b.awaits("Accepted")

	b.open("/partners/papierwerk/certificates")
	b.partnersDrop("certificates", next)
	b.submit("#add", "label", "successor", "from", "2999-01-01")
	b.sees("would never be used")
	b.submit("#add", "from", "") // the file need not be dropped again
	b.sees("Expires in 12 days", "overlaps with that of successor")
	b.click(".partners-certificate summary")
	b.look("partner-certificates")
	b.follow("[value=retire]")
	b.open("/partners/papierwerk/test")
	b.submit("#test", "certificates", pasted, "payload", sample(t, "despatch.edi", "2", "LS-2"))
	b.sees("Recognised as New", "MDN disposition: processed", "AS2 signatures Refused The certificate has expired or was retired")
	b.look("partner-test")
	b.open("/partners/papierwerk/certificates")
	b.click(".partners-certificate summary")
	b.follow("[value=remove]")
	b.lacks("Ended")
	b.open("/partners/papierwerk/sheet")
	b.sees(s.ingress+"/as2", "(AS2-To) NORDHANDEL", "Your certificate “successor”", "BEGIN CERTIFICATE")
	b.sees("256.0 MiB over AS2")
	b.lacks("is missing a private key")
	b.look("partner-sheet")

	b.open("/partners/_new")
	b.submit("#partner", "name", "Fjord Access Point", "id", "fjord", "identifiers", "ZZ:FJORD", "transport", "as4", "as4.profile", "peppol",
		"as4.from.id", "PNO000101", "as4.to.id", "PDE000202", "certificates", pasted)
	b.open("/partners/fjord/sheet")
	b.sees("PNO000101 Type: urn:fdc:peppol.eu", "AS4 signatures", "only certificates that it has issued")

	s.apply(`{kind: Partner, id: curves, organisation: nordhandel, as4: {profile: edelivery-2.0, from: {id: "urn:a"}, to: {id: "urn:b"}}}`)
	for _, partner := range []string{"curves", "curves", "papierwerk"} { // only the first lacks any
		s.api("POST", "/partners/"+partner+"/our-keys", "", nil)
	}
	if status, answer := s.request("POST", s.console+"/api/v1/partners/fjord/our-keys", s.admin, ""); status != 422 || !strings.Contains(answer, "different AS4 profile") {
		t.Errorf("keys for a second profile: %d %s", status, answer)
	}
	if kinds, made := s.count(`select count(distinct algorithm) from private_key`), s.count(`select count(*) from audit_entry where action = 'key.created'`); kinds != 3 || made != 3 {
		t.Errorf("%d keys of %d kinds, want one each of RSA, Ed25519 and X25519", made, kinds)
	}
	b.open("/partners/fjord/sheet")
	b.sees("created for a different profile")
	b.lacks("AS2 encryption")
}

// partnersSendSecured has OpenSSL sign as papierwerk, and encrypt to the certificate ours.
func partnersSendSecured(s *site, key *rsa.PrivateKey, theirs, ours string) {
	theirs += string(pem.EncodeToMemory(&pem.Block{Type: "RSA PRIVATE KEY", Bytes: x509.MarshalPKCS1PrivateKey(key)}))
	check(s.t, os.WriteFile(filepath.Join(s.dir, "theirs.pem"), []byte(theirs), 0o600))
	check(s.t, os.WriteFile(filepath.Join(s.dir, "ours.pem"), []byte(ours), 0o600))
	signed := s.openssl("Content-Type: application/EDIFACT\r\n\r\n"+sample(s.t, "despatch.edi", "3", "LS-3"), "cms -sign -binary -crlfeol -md sha256 -signer theirs.pem")
	status, mdn := s.request("POST", s.ingress+"/as2", "", s.openssl(signed, "cms -encrypt -binary -aes256 -outform DER ours.pem"),
		"AS2-From", "PAPIERWERK", "AS2-To", "NORDHANDEL", "AS2-Version", "1.2", "Message-ID", "<3@papierwerk.example>",
		"Content-Type", "application/pkcs7-mime; smime-type=enveloped-data", "Disposition-Notification-To", "edi@papierwerk.example",
		"Disposition-Notification-Options", "signed-receipt-protocol=required, pkcs7-signature; signed-receipt-micalg=required, sha-256")
	if status != http.StatusOK || !strings.Contains(mdn, "; processed\r\n") || !strings.Contains(mdn, "application/pkcs7-signature") {
		s.t.Fatalf("no signed MDN that says processed: %d\n%s", status, mdn)
	}
}

// partnersChanged changes a partner by form, by YAML and by going back.
func partnersChanged(t *testing.T, s *site, b *browser) {
	b.open("/partners/muster-kaffee/settings")
	b.submit("#settings", "on_drift", "hold", "silence", "soon")
	b.sees("Report silence after: must be")
	b.look("partner-settings")
	b.submit("#settings", "silence", "72h")
	s.api("PATCH", "/partners/muster-kaffee", `{"share": 40}`, nil, "If-Match", `"6"`)
	b.submit("#settings", "name", "Too late")
	b.sees("Someone changed this partner")

	b.open("/partners/muster-kaffee/yaml")
	text := eval[string](b, `() => document.querySelector("[name=yaml]").value`)
	b.submit("#yaml", "yaml", text+"---\nkind: Partner\nid: fjord\norganisation: nordhandel\n")
	b.sees("changes only the partner muster-kaffee")
	b.submit("#yaml", "yaml", strings.Replace(text, "attempts: 5", "attempts: 6", 1))
	b.sees("attempts 5 6")
	b.look("partner-yaml")
	b.fill("#yaml", "yaml", strings.Replace(text, "attempts: 5", "attempts: 7", 1))
	b.follow("[name=seen]")
	b.sees("Nothing was applied", "attempts 5 7")
	b.follow("[name=seen]")

	b.open("/partners/muster-kaffee/revisions")
	b.sees("attempts 5 7", `on_drift "reject" "hold"`)
	b.click("summary:has(+ form)")
	b.look("partner-revisions")
	b.follow("[name=restore]")
	b.sees("What would change", "attempts 7 5")
	b.look("partner-restore")
	b.submit("#confirm")
	b.sees("attempts 7 5", "attempts 5 7")
	if status, _ := s.request("POST", s.console+"/api/v1/partners/muster-kaffee/revisions/1/restore", s.admin, "", "If-Match", `"1"`); status != http.StatusPreconditionFailed {
		t.Errorf("a restore on a configuration of before: %d", status)
	}
	if n := s.count(`select count(*) from audit_entry where action = 'partner.restored'`); n != 1 {
		t.Errorf("%d restores in the audit log", n)
	}
}

// organisationCorrected follows the remedy of a rejection for an unknown recipient.
func organisationCorrected(t *testing.T, s *site, b *browser) {
	invoice := sample(t, "invoice.edi", "4720", "RE-20940", "+9520002000019:14+", "+NORDHANDEL:ZZZ+")
	s.send("muster-kaffee", invoice, http.StatusUnprocessableEntity)
	b.open("/failures")
	b.follow("[data-cause=recipient-unknown] a")
	b.submit("#organisation", "organisation.identifiers", "14:9520002000019\nZZZ NORDHANDEL")
	b.sees("did you mean ZZZ:NORDHANDEL?", "AS2 signatures", "AS4 signatures")
	b.look("organisation")
	b.submit("#organisation", "organisation.identifiers", "14:9520002000019\nZZZ:NORDHANDEL")
	s.send("muster-kaffee", invoice, http.StatusCreated)

	b.submit("#legal-entity", "entity.name", "Nordhandel <b>Logistik</b>", "entity.identifiers", "ZZ:LOGISTIK")
	b.follow(`#identifiers a[href$="#legal-entity"]`)
	b.sees("Change Nordhandel <b>Logistik</b>", "ZZ:LOGISTIK")
	b.look("organisation-entity")
}

// partnersFromFiles has a file take a partner over while each form is open: it is the server
// that refuses.
func partnersFromFiles(t *testing.T, s *site, b *browser) {
	_, file := s.request("GET", s.console+"/api/v1/configuration?partner=papierwerk", s.admin, "")
	const revisions = `select count(*) from partner_revision`
	before := s.count(revisions)
	for tab, button := range map[string]string{"settings": "#settings button", "yaml": "#yaml button", "certificates": "[value=remove]", "revisions": "[name=restore]"} {
		s.api("PUT", "/partners?managed_by=console", file, nil, "Content-Type", "application/yaml")
		b.open("/partners/papierwerk/" + tab)
		s.apply(file)
		eval[bool](b, `(s) => !!document.querySelector(s).closest("details")?.toggleAttribute("open")`, button)
		b.follow(button)
		b.sees("cannot be changed here", "Managed in a file")
		if forms := b.text("main form"); b.status != http.StatusConflict || forms != "" {
			t.Errorf("%s of a partner from a file: %d, with the forms %q", tab, b.status, forms)
		}
	}
	if after := s.count(revisions); after != before {
		t.Errorf("%d revisions, and %d before", after, before)
	}
	b.open("/partners/papierwerk/settings")
	b.look("partner-read-only")
	b.open("/partners/fjord/yaml")
	b.lacks("kind: Organisation")
	b.submit("#yaml", "yaml", "kind: Organisation\nid: nordhandel\nas2: {names: [NORDHANDEL]}\n")
	b.sees("nordhandel is managed in a file")

	b.open("/partners/papierwerk")
	b.submit("#state")
	b.submit("#confirm-pause")
	b.sees("is paused.", "Managed in a file")
	b.open("/partners")
	b.sees("Needs attention", "No messages yet", "Certificate expires in 12 days")
	b.look("partners")

	before = s.count(revisions)
	b.open("/partners/papierwerk")
	b.click("#take-over summary")
	b.look("partner-take-over")
	b.follow("#take-over [value=partner]")
	b.sees("papierwerk is now managed in the console", "Managed in the console")
	b.click("#take-over summary")
	b.follow("#take-over [value=organisation]")
	b.lacks("instead of in a file")
	if after := s.count(revisions); after != before {
		t.Errorf("taking over made %d revisions", after-before)
	}
}

// partnersDrop drops a file on a field.
func (b *browser) partnersDrop(field string, content []byte) {
	eval[bool](b, `(field, base64) => {
		const dataTransfer = new DataTransfer();
		dataTransfer.items.add(new File([Uint8Array.from(atob(base64), (c) => c.charCodeAt(0))], "dropped"));
		return document.getElementsByName(field)[0].dispatchEvent(new DragEvent("drop", {dataTransfer, bubbles: true, cancelable: true}));
	}`, field, content)
}

// partnersCertificate is one in DER that ends within so many days.
func partnersCertificate(t *testing.T, key *rsa.PrivateKey, days time.Duration) []byte {
	end := time.Now().Add((24*days - 1) * time.Hour)
	c := &x509.Certificate{Subject: pkix.Name{CommonName: "edi.papierwerk.example"}, NotBefore: end.AddDate(0, 0, -620), NotAfter: end}
	der, err := x509.CreateCertificate(rand.Reader, c, c, key.Public(), key)
	check(t, err)
	return der
}
