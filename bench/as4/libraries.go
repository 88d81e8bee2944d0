package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"github.com/edigw/edigw/bench/invoic"
	"github.com/edigw/edigw/bench/peers"
)

// library is an AS4 implementation whose wrapper sends and receives in one process. The wrapper's arguments are the key
// folder, the key prefixes of itself and of edigw, and the folder for arrivals. It receives like a [server], at the path
// of each party. For each input line "URL FROM TO MESSAGE-ID FILE", separated by tabs, it sends the file, replaces the
// file with the payload that it sent, verifies the receipt, and prints "ok" or the failure.
type library struct {
	command []string
	parties []string // one partner each
	peppol  bool     // it exchanges UBL in an SBDH under the Peppol profile, instead of EDIFACT
}

var libraries = []library{
	{command: []string{"bin/pyas4/bin/python", "bench/as4/pyas4/peer.py"}, parties: []string{"python-as4"}, peppol: true},
	{
		command: []string{"java", "-Xmx256m", "-cp", "bin/cxf/jars/*", "bench/as4/cxf/Peer.java"},
		parties: []string{"cxf-bst", "cxf-pkipath", "cxf-issuer-serial", "cxf-ski"}, // named after as4.token
	},
}

// The gateway's side in the exchanges with libraries.
const libraryOrganisation = receiver + "-rsa"

var libraryOrganisationGLN = gln(101)

// The Peppol process and document type of an invoice.
const (
	peppolProcess  = "urn:fdc:peppol.eu:2017:poacc:billing:01:1.0"
	peppolDocument = "urn:oasis:names:specification:ubl:schema:xsd:Invoice-2::Invoice##urn:cen.eu:en16931:2017::2.1"
	peppolScopes   = `<BusinessScope>
<Scope><Type>DOCUMENTID</Type><InstanceIdentifier>` + peppolDocument + `</InstanceIdentifier></Scope>
<Scope><Type>PROCESSID</Type><InstanceIdentifier>` + peppolProcess + `</InstanceIdentifier></Scope>
<Scope><Type>COUNTRY_C1</Type><InstanceIdentifier>DE</InstanceIdentifier></Scope>
</BusinessScope>`
)

// withLibraries has each library and edigw send to each other. All combinations are part of -short.
func (r *run) withLibraries(ctx context.Context, g *gateway) error {
	install := exec.CommandContext(ctx, "test/install", "as4-peers")
	install.Stdout, install.Stderr = os.Stderr, os.Stderr
	if err := install.Run(); err != nil {
		return fmt.Errorf("install the AS4 peers: %w", err)
	}
	for i, l := range libraries {
		if err := r.withLibrary(ctx, g, l, 400+10*i); err != nil {
			return err
		}
	}
	return nil
}

// withLibrary runs the combinations of one library. Its partners' location numbers start at first.
func (r *run) withLibrary(ctx context.Context, g *gateway, l library, first int) (err error) {
	folder, err := os.MkdirTemp(r.work, "received-")
	if err != nil {
		return err
	}
	process, err := peers.Start(ctx, l.parties[0], append(l.command, r.keys, sender+"-rsa", libraryOrganisation, folder)...)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, process.Stop()) }()
	s, err := listening(process, folder)
	if err != nil {
		return err
	}
	var settings []string
	for i, party := range l.parties {
		settings = append(settings, l.settings(r.keys, party, gln(first+i), s.address+"/"+party))
	}
	file := filepath.Join(r.work, "library-partners.yaml")
	if err := os.WriteFile(file, []byte(strings.Join(settings, "---\n")), 0o600); err != nil {
		return err
	}
	if err := g.Apply(ctx, file); err != nil {
		return err
	}
	for i, party := range l.parties {
		in := l.message(party, libraryOrganisation, gln(first+i), libraryOrganisationGLN, first+i)
		r.Says(party+" to edigw: signed; encrypted; compressed; again", r.libraryToGateway(ctx, g, process, in))
		out := l.message(libraryOrganisation, party, libraryOrganisationGLN, gln(first+i), first+i)
		r.Says("document to "+party+": signed; encrypted; compressed", submitAndVerify(ctx, g, s, out, libraryCertificate(r.keys, "sign")))
	}
	return nil
}

// libraryCertificate returns the file with the libraries' certificate for signing or encryption.
func libraryCertificate(keys, purpose string) string {
	return filepath.Join(keys, sender+"-rsa-"+purpose+".cert.pem")
}

// settings returns the partner for one of the library's parties. Nothing else is configured for it.
func (l library) settings(keys, party, location, url string) string {
	profile := fmt.Sprintf("profile: edelivery-1.15, from: {id: %s, type: %q}, to: {id: %s, type: %[2]q}, token: %[4]s",
		party, unregistered, libraryOrganisation, strings.TrimPrefix(party, "cxf-"))
	certificates := fmt.Sprintf("{label: sign, purposes: [as4_sign], file: %q}, {label: encrypt, purposes: [as4_encrypt], file: %q}",
		libraryCertificate(keys, "sign"), libraryCertificate(keys, "encrypt"))
	if l.peppol {
		profile = fmt.Sprintf(`profile: peppol, from: {id: %s}, to: {id: %s}, properties: [
  {name: originalSender, type: iso6523-actorid-upis, value: "0088:%s"},
  {name: finalRecipient, type: iso6523-actorid-upis, value: "0088:%s"}]`, party, libraryOrganisation, libraryOrganisationGLN, location)
		certificates = fmt.Sprintf("{label: both, purposes: [as4_sign, as4_encrypt], file: %q}", libraryCertificate(keys, "sign"))
	}
	m := l.message(libraryOrganisation, party, libraryOrganisationGLN, location, 0)
	return fmt.Sprintf(`kind: Partner
id: %s
organisation: %s
identifiers: [{qualifier: "14", id: %q}]
certificates: [%s]
as4: {url: %q, %s}
send: {by: as4, expect_acknowledgement: never, as4: {service: %q, type: %q, action: %q}}
`, party, libraryOrganisation, location, certificates, url, profile, m.Service, m.ServiceType, m.Action)
}

// message returns a message with invoice n between the parties with these location numbers.
func (l library) message(from, to, fromGLN, toGLN string, n int) message {
	m := message{From: from, To: to, MessageID: fmt.Sprintf("%d@%s", n, from), Service: service, ServiceType: serviceType, Action: action}
	mediaType, content := "application/EDIFACT", string(invoic.TwentyLines(int64(n)))
	if l.peppol {
		m.Service, m.ServiceType, m.Action = peppolProcess, "cenbii-procid-ubl", "busdox-docid-qns::"+peppolDocument
		const end = "</StandardBusinessDocumentHeader>"
		mediaType, content = "application/xml", strings.Replace(string(invoic.UBL(int64(n), 20, nil)), end, peppolScopes+end, 1)
	}
	content = strings.NewReplacer(invoic.Sender, fromGLN, invoic.Recipient, toGLN).Replace(strings.TrimSpace(content))
	m.Payloads = []payload{{Type: mediaType, content: []byte(content)}}
	return m
}

// libraryToGateway has a library send m twice, and checks that edigw posts its invoice once.
func (r *run) libraryToGateway(ctx context.Context, g *gateway, from *peers.Process, m message) error {
	before, err := g.documents(ctx)
	if err != nil {
		return err
	}
	file := filepath.Join(r.work, "payload-"+m.From)
	if err := os.WriteFile(file, m.Payloads[0].content, 0o600); err != nil {
		return err
	}
	for attempt := range 2 {
		result, err := from.Ask(strings.Join([]string{"http://" + g.Running.Address + "/as4", m.From, m.To, m.MessageID, file}, "\t"))
		if err != nil {
			return err
		}
		if result != "ok" {
			return fmt.Errorf("attempt %d: %s", attempt+1, result)
		}
	}
	sent, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	m.Payloads[0].interchanges = [][]byte{sent}
	return g.holds(ctx, m, before)
}
