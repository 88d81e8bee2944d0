package unwrap

import (
	"bytes"
	"crypto"
	"encoding/base64"
	"errors"
	"path"
	"regexp"
	"strings"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/format/unwrap/filekind"
	"github.com/edigw/edigw/internal/protocol/cms"
)

// FormatSigned is the Value of the findings about a CMS SignedData: a .p7m file, or opaque S/MIME.
const FormatSigned = "CMS"

// The PEM labels of CMS (RFC 7468 §8 and §9), and those that older programs write.
var (
	pemBegin = regexp.MustCompile(`^-----BEGIN (PKCS7|CMS|PKCS #7 SIGNED DATA|P7M|SIGNED MESSAGE)-----`)
	pemEnd   = regexp.MustCompile(`^-----END [A-Z0-9# ]+-----$`)
)

// locateSigned finds a SignedData in BER, base64 or PEM, which always extends to the end of in.
func locateSigned(in input) (from, to int64, err error) {
	const enough = 32 // characters of base64
	head, err := in.head(128)
	if head = edi.SkipLead(head); len(head) > 0 && (head[0] == 'M' || head[0] == '-') {
		text := bytes.Join(bytes.Fields(head[len(pemBegin.Find(head)):]), nil)
		head, _ = base64.StdEncoding.AppendDecode(nil, text[:min(len(text), enough)]) // other text fails the next test
	}
	if !filekind.HasCMSType(head, filekind.CMSSigned) {
		return 0, 0, err
	}
	return in.from, in.to, nil
}

// openSigned returns the content of a SignedData. A detached signature has none.
func openSigned(left *allowance, container member) (contents, error) {
	const what = "signed file (CMS)"
	data, err := loadWhole(container.input, what)
	if err != nil {
		return contents{}, err
	}
	if data = edi.SkipLead(data); data[0] != 0x30 { // not a SEQUENCE
		if data = decodeArmour(data); data == nil {
			return contents{}, damaged(what)
		}
	}
	signed, err := cms.ParseSigned(data, cms.Limits{})
	switch {
	case errors.Is(err, cms.ErrLimit):
		return contents{}, exceeds("the %s is too complex (%.200s)", what, err)
	case err != nil:
		return contents{}, damaged(what)
	case signed.Content == nil:
		return contents{}, errDetached
	}
	detail, err := checkSignature(signed)
	if err != nil {
		return contents{}, err
	}
	name := container.name
	if name == "smime.p7m" { // the content is the body of an email
		name = ""
	} else if strings.EqualFold(path.Ext(name), ".p7m") {
		name = name[:len(name)-len(".p7m")]
	}
	content := signed.Content.Bytes()
	in, err := left.extract(bytes.NewReader(content), int64(len(content)), what)
	return contents{members: []member{{input: in, name: name, signed: true}}, detail: detail}, err
}

// errDetached is returned for a signature without content, such as smime.p7s.
var errDetached = errors.New("detached signature")

// decodeArmour decodes base64 or one PEM block. It returns nil if text has anything else.
func decodeArmour(text []byte) []byte {
	text = bytes.TrimRight(text, padding)
	if begin := pemBegin.Find(text); begin != nil {
		end := bytes.Index(text, []byte("-----END"))
		if end < len(begin) || !pemEnd.Match(text[end:]) {
			return nil
		}
		text = text[len(begin):end]
	}
	compact := make([]byte, 0, len(text))
	for _, c := range text {
		if c > ' ' {
			compact = append(compact, c)
		}
	}
	der, err := base64.RawStdEncoding.AppendDecode(nil, bytes.TrimRight(compact, "="))
	if err != nil {
		return nil
	}
	return der
}

// anyAlgorithm allows weak algorithms too, because the signature is used only to detect damage.
var anyAlgorithm = cms.Policy{Old: []crypto.Hash{crypto.MD5, crypto.SHA1, crypto.SHA224, crypto.SHA512_224, crypto.SHA3_224}, RSA: 1024}

// checkSignature describes the result of verifying a signature with the certificate that came with it. That shows that
// the content is intact, but not who signed it, because anyone can make a certificate. Only the transport authenticates
// the sender, so a signature that cannot be checked is no reason to refuse the content.
func checkSignature(signed *cms.Signed) (string, error) {
	const maxCandidates = 8 // bounds the time for verification
	verified, err := signed.Verify(nil, signed.Certificates[:min(len(signed.Certificates), maxCandidates)], anyAlgorithm)
	switch {
	case err == nil:
		return "signed; the content matches the signature of the enclosed " + verified.Certificate.String() +
			", whose trust and validity were not checked", nil
	case errors.Is(err, cms.ErrDigest), errors.Is(err, cms.ErrSignature):
		return "", unreadable("the content of the signed file does not match its signature; send the original file, in binary mode")
	}
	return "signed; the signature was not checked: " + err.Error(), nil
}
