package sheet

import (
	"slices"
	"strings"

	"github.com/edigw/edigw/as4"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/platform/display"
	"github.com/edigw/edigw/partners"
	"github.com/edigw/edigw/partners/keys"
)

// ourCertificate refers to the gateway's certificate for a purpose, or says that it is missing.
func (s *connectionSheet) ourCertificate(purpose string) string {
	for _, k := range api.Sheet(*s).NeededKeys() {
		if slices.Contains(k.Purposes, purpose) {
			return "our certificate \"" + k.Label + "\" below"
		}
	}
	return "our " + purpose + " certificate (not created yet; please contact us)"
}

// quotedNames formats AS2 IDs for a Markdown table. They may contain spaces and vertical bars.
func quotedNames(list []string) string {
	return "`" + strings.ReplaceAll(strings.Join(list, "`, `"), "|", `\|`) + "`"
}

// as2 writes the AS2 section.
func (s *connectionSheet) as2(line func(format string, args ...any)) {
	v := s.AS2
	still := func(algorithms ...string) string {
		var taken []string
		for _, a := range algorithms {
			if slices.Contains(v.OldAlgorithms, a) {
				taken = append(taken, strings.ToUpper(a))
			}
		}
		if taken == nil {
			return ""
		}
		return "; legacy algorithms accepted: " + strings.Join(taken, ", ")
	}
	ended := ". The certificate must be valid, so send us a new one before it expires"
	if v.Expired {
		ended = ". Expired certificates are accepted"
	}
	line("\n## AS2\n\n| | |\n|---|---|")
	line("| Endpoint | `POST %s` |", v.URL)
	line("| Your AS2 IDs (AS2-From) | %s |", quotedNames(v.From))
	line("| Our AS2 IDs (AS2-To) | %s |", quotedNames(v.To))
	line("| Signature | %s, with one of your AS2 signing certificates below. Digest: SHA-256, SHA-384, SHA-512%s. "+
		"Signature algorithm: RSA (PKCS #1 v1.5 or PSS) with at least %d bits, or ECDSA%s |", v.Signature, still("sha1", "sha224", "md5"), v.RSABits, ended)
	needed, modes := v.Encryption, "CBC or GCM mode"+still("3des")
	if v.Encryption == "authenticated" {
		needed, modes = "required", "GCM mode only"
	}
	line("| Encryption | %s, using %s. Cipher: AES-128, AES-192 or AES-256 in %s. "+
		"Key transport: RSA PKCS #1 v1.5 or RSA-OAEP |",
		needed, s.ourCertificate(keys.AS2Decrypt), modes)
	line("| Compression | optional: zlib, before or after signing |")
	line("| Content | `application/EDIFACT`, `application/EDI-X12` or any other type. Content-Transfer-Encoding " +
		"defaults to binary. Put the file name in Content-Disposition |")
	digest := "the first digest algorithm in your request that we support (default SHA-256)"
	if v.MDNDigest != partners.AS2Requested {
		digest = strings.ToUpper(v.MDNDigest)
	}
	if v.PSS {
		digest += ", using RSASSA-PSS for an RSA key"
	}
	line("| MDN | request a signed MDN. It is signed with %s, using %s |", s.ourCertificate(keys.AS2Sign), digest)
	check := "the digest algorithm of your signature"
	if v.MIC != "signature" {
		check = "the first algorithm in signed-receipt-micalg that we support"
	}
	line("| Received-content-MIC | for signed messages, the MIC uses %s; for compressed unsigned messages, it covers %s |", check,
		compressedMICs[v.CompressedMIC])
	if len(v.MDNHosts) > 0 {
		line("| Asynchronous MDN | allowed hosts: %s |", strings.Join(v.MDNHosts, ", "))
	} else {
		line("| Asynchronous MDN | not configured; if you need asynchronous MDNs, tell us which host receives them. " +
			"Until a host is configured, the MDN is returned in the HTTP response |")
	}
	if w := v.Sends; w != nil {
		line("| Messages from us | `POST %s` with AS2-From `%s` and AS2-To `%s`: %s |", w.URL, w.From, w.To, securedAS2(w, v.PSS))
	}
	line("\nWait at least two minutes for the response. If the connection fails, there is no response, or the "+
		"status is 408 or 5xx, resend the same content with the same Message-ID after 5, 10, 20, 40 minutes "+
		"and so on, for up to %d days. The message is processed once, and each copy gets the original response. An "+
		"MDN is final: after `processed/error`, send the corrected message with a new Message-ID.", s.Limits.RetryDays)
	if v.Sends != nil {
		line("\nIf your response to one of our messages is lost, we send the message again with the same Message-ID and content. " +
			"**Eliminate duplicates** by Message-ID or control reference, or your application gets the document twice.")
	}
}

// compressedMICs describe what the MIC of a compressed, unsigned message covers.
var compressedMICs = map[string]string{
	partners.AS2MICOfEntity:     "the uncompressed content with its MIME headers (RFC 5402 §4.2)",
	partners.AS2MICOfBody:       "the uncompressed content without its MIME headers",
	partners.AS2MICOfCompressed: "the compressed part",
}

// securedAS2 describes the security and MDN options of outbound messages.
func securedAS2(w *api.SheetAS2Send, pss bool) string {
	words := []string{"not signed", "not encrypted", "no MDN"}
	if w.Signature != "none" {
		words[0] = "signed with " + w.Signature
		if pss {
			words[0] += ", using RSASSA-PSS for an RSA key"
		}
	}
	if w.Encryption != "none" {
		words[1] = "encrypted with " + w.Encryption + ", key transport " + w.KeyEncryption
	}
	if w.MDN != "none" {
		words[2] = w.MDN + " MDN"
		if w.MDNTo != "" {
			words[2] += ", to be returned to " + w.MDNTo
		}
	}
	if w.Compression {
		words = append([]string{"compressed"}, words...)
	}
	return strings.Join(words, "; ")
}

// as4Tokens describe how a signature refers to its certificate (WSS X.509 Token Profile §3.2). The keys are those of
// partners.AS4Tokens.
var as4Tokens = map[string]string{
	"bst": "a BinarySecurityToken (X509v3)", "pkipath": "a BinarySecurityToken (X509PKIPathv1)",
	"ski": "its SubjectKeyIdentifier", "issuer-serial": "its issuer and serial number",
}

// as4 writes the AS4 section.
func (s *connectionSheet) as4(line func(format string, args ...any)) {
	v := s.AS4
	typed := func(value, kind string) string {
		if kind == "" {
			return "`" + value + "`, without a type"
		}
		return "`" + value + "`, type `" + kind + "`"
	}
	party := func(p partners.AS4Party) string {
		text := typed(p.ID, p.Type)
		if p.Role != "" {
			text += ", role `" + p.Role + "`"
		}
		return text
	}
	serviced := func(v partners.AS4Service) string {
		text := typed(v.Service, v.Type)
		if v.Action == "" {
			return text + ", any action"
		}
		return text + ", action `" + v.Action + "`"
	}
	line("\n## AS4 (%s)\n", v.Profile)
	line("| | |\n|---|---|")
	line("| Endpoint | `POST %s` |", v.URL)
	line("| eb:From | %s |", party(v.From))
	line("| eb:To | %s |", party(v.To))
	if v.Agreement != "" {
		line("| eb:AgreementRef | %s |", typed(v.Agreement, v.AgreementType))
	} else {
		line("| eb:AgreementRef | none |")
	}
	for _, each := range v.Services {
		line("| eb:Service | %s |", serviced(each))
	}
	if len(v.Services) == 0 {
		line("| eb:Service | any |")
	}
	if v.MPC != "" { // otherwise the default MPC applies
		line("| MPC | `%s` |", v.MPC)
	}
	line("| Payloads | one or more, each in its own MIME part with a MimeType property; gzip (`application/gzip` " +
		"and CompressionType) is optional |")
	old := ""
	if v.SHA1 {
		old = "; SHA-1 is also accepted"
	}
	line("| Signature | with one of your AS4 signing certificates below, covering eb:Messaging, the Body and every "+
		"attachment. Algorithms: %s%s. RSA keys must have at least %d bits, and EC keys at least 256 bits |",
		strings.Join(v.Signatures, ", "), old, v.RSABits)
	encrypted, by := "optional", "RSA-OAEP (SHA-256, MGF1 with SHA-256) for an RSA certificate, otherwise "+
		"X25519 or ECDH-ES with HKDF and AES key wrap"
	if v.Encrypted {
		encrypted = "required"
	}
	if v.CBC {
		by += ". AES-CBC is also accepted as the cipher"
	}
	line("| Encryption | %s, using %s. Cipher: AES-GCM with a key of at least 128 bits. Key transport: %s |", encrypted,
		s.ourCertificate(keys.AS4Decrypt), by)
	line("| Receipt | in the response, with non-repudiation information, signed with %s. "+
		"The signature identifies the certificate by %s |",
		s.ourCertificate(keys.AS4Sign), as4Tokens[v.Token])
	if v.Errors == partners.AS4AsFault {
		line("| Errors | an eb:Error with a SOAP Fault, status 400 |")
	} else {
		line("| Errors | an eb:Error, status 200 |")
	}
	line("| Connection test | service `%s`, action `%s`: returns a receipt without processing the message |", as4.TestService, as4.TestAction)
	if w := v.Sends; w != nil {
		how := "uncompressed"
		if w.Compression {
			how = "compressed with gzip"
		}
		line("| Messages from us | `POST %s`, with eb:From and eb:To reversed; service %s; signed and encrypted; %s |",
			w.URL, serviced(w.Reply), how)
	}
	line("\nWait at least two minutes for the response. If the connection fails, there is no response, or the "+
		"status is 5xx (such as 503 with EBMS:0202), resend the message with the same eb:MessageId, for up "+
		"to %d days. The message is processed once, and each copy gets a receipt. Any other eb:Error is final: send "+
		"the corrected message with a new eb:MessageId.", s.Limits.RetryDays)
	line("\nIf you receive messages from us over AS4, your P-Mode must meet these requirements:\n")
	line("- **Eliminate duplicates** by eb:MessageId for at least %s. If your response is lost, we send the message again "+
		"with the same eb:MessageId. Without duplicate elimination, your application then gets the document twice.",
		display.Plural(v.RepeatHours, "hour"))
	line("- **Return a signed receipt in the HTTP response** (reply pattern Response), with non-repudiation information. " +
		"We do not accept receipts by callback, and cannot confirm a delivery without a receipt.")
	line("- **Accept our connection test,** which has the service `%s` and the action `%s`. It may need its own P-Mode.",
		as4.TestService, as4.TestAction)
}
