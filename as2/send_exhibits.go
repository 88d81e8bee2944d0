package as2

import "github.com/edigw/edigw/internal/outbound/channel"

// micExhibits returns the bytes that a MIC can cover, apart from the content itself. compressed is the zero value unless
// the content was compressed. It is kept whole, because zlib output is not reproducible.
func micExhibits(content, compressed streamed) ([]channel.Exhibit, error) {
	list := []channel.Exhibit{{Name: "content.header", Body: []byte(content.fields.header())}}
	if compressed.body == nil || compressed.size > channel.MaxExhibit {
		return list, nil
	}
	c, err := compressed.composed()
	return append(list, channel.Exhibit{Name: "compressed.header", Body: []byte(c.header())},
		channel.Exhibit{Name: "compressed.p7z", Body: c.Body}), err
}

// signerExhibits returns the certificate that verifies an MDN, if it is signed.
func signerExhibits(m *Opened) []channel.Exhibit {
	if !m.Signed {
		return nil
	}
	return []channel.Exhibit{{Name: channel.CertificateName, Body: certificatePEM(m)}}
}
