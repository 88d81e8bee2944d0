package mailtest

import (
	"archive/zip"
	"bytes"
	"compress/gzip"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/base64"
	"encoding/binary"
	"fmt"
	"image"
	"image/png"
	"math/big"
	"slices"
	"sync"
	"unicode/utf16"

	"github.com/edigw/edigw/internal/protocol/cms"
	"github.com/edigw/edigw/internal/testkit/cmstest"
)

// Member is a file in a container.
type Member struct {
	Name    string
	Content []byte
	Stored  bool // in a ZIP archive, it is not compressed
}

// must panics if a builder fails, which writing to memory never does.
func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// ZIP returns an archive.
func ZIP(members ...Member) []byte {
	var b bytes.Buffer
	w := zip.NewWriter(&b)
	for _, m := range members {
		header := &zip.FileHeader{Name: m.Name, Method: zip.Deflate}
		if m.Stored {
			header.Method = zip.Store
		}
		must(must(w.CreateHeader(header)).Write(m.Content))
	}
	must(0, w.Close())
	return b.Bytes()
}

// Gzip compresses a file.
func Gzip(content []byte) []byte {
	var b bytes.Buffer
	w := gzip.NewWriter(&b)
	must(w.Write(content))
	must(0, w.Close())
	return b.Bytes()
}

// Workbook returns a file with the outline of an Excel workbook.
func Workbook() []byte {
	return ZIP(Member{Name: "[Content_Types].xml", Content: []byte("<Types/>")}, Member{Name: "xl/workbook.xml", Content: []byte("<workbook/>")})
}

// PNG returns a black image.
func PNG(width, height int) []byte {
	var b bytes.Buffer
	must(0, png.Encode(&b, image.NewGray(image.Rect(0, 0, width, height))))
	return b.Bytes()
}

// TNEF returns a winmail.dat file with a short text and the attachments.
func TNEF(members ...Member) []byte {
	le := binary.LittleEndian
	b := []byte("\x78\x9F\x3E\x22\x01\x00")
	attribute := func(level byte, id uint32, value []byte) {
		var sum uint16
		for _, c := range value {
			sum += uint16(c)
		}
		b = le.AppendUint16(append(le.AppendUint32(le.AppendUint32(append(b, level), id), uint32(len(value))), value...), sum)
	}
	attribute(1, 0x00089006, []byte{0, 0, 1, 0})
	attribute(1, 0x0002800C, []byte("Please find our invoice attached.\x00"))
	for _, m := range members {
		attribute(2, 0x00069002, make([]byte, 14))
		attribute(2, 0x00018010, []byte("SHORT~1\x00"))
		attribute(2, 0x0006800F, m.Content)
		name := must(binary.Append(nil, le, utf16.Encode([]rune(m.Name+"\x00"))))
		properties := must(binary.Append(nil, le, []uint32{1, 0x3707001F, 1, uint32(len(name))}))
		attribute(2, 0x00069005, slices.Concat(properties, name, make([]byte, len(name)%4)))
	}
	return b
}

var signature = sync.OnceValue(func() *cms.Signature {
	template := &x509.Certificate{SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: "Acme"}}
	der := must(x509.CreateCertificate(rand.Reader, template, template, key.Public(), key))
	return &cms.Signature{Key: key, Certificate: must(cms.ParseCertificate(der))}
})

// P7M returns a CMS SignedData that encloses content, in DER.
func P7M(content []byte) []byte { return must(cmstest.SignAttached(signature(), content)) }

// OpaqueSigned returns a part with an S/MIME signature that encloses it.
func OpaqueSigned(p Part) Part {
	return Base64(P7M([]byte(p)), `Content-Type: application/pkcs7-mime; smime-type=signed-data; name="smime.p7m"`)
}

// ClearSigned returns a part with a detached S/MIME signature.
func ClearSigned(p Part) Part {
	detached := must(signature().Sign(cms.InMemory([]byte(p))))
	return Multipart("signed", p, Base64(detached, `Content-Type: application/pkcs7-signature; name="smime.p7s"`))
}

// Envelope returns a Peppol envelope from GLN 9520001000010 with a PDF as its content.
func Envelope(instance string, pdf []byte) []byte {
	return fmt.Appendf(nil, `<?xml version="1.0" encoding="UTF-8"?>
<StandardBusinessDocument xmlns="http://www.unece.org/cefact/namespaces/StandardBusinessDocumentHeader">
<StandardBusinessDocumentHeader><HeaderVersion>1.0</HeaderVersion>
<Sender><Identifier Authority="iso6523-actorid-upis">0088:9520001000010</Identifier></Sender>
<DocumentIdentification><Standard>urn:peppol:doctype:pdf+xml</Standard><InstanceIdentifier>%s</InstanceIdentifier>
<Type>factur-x</Type></DocumentIdentification></StandardBusinessDocumentHeader>
<BinaryContent xmlns="http://peppol.eu/xsd/ticc/envelope/1.0" mimeType="application/pdf">
%s
</BinaryContent>
</StandardBusinessDocument>
`, instance, base64.StdEncoding.EncodeToString(pdf))
}
