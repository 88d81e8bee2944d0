package as4

import (
	"bytes"
	"encoding/pem"
	"errors"
	"io"

	"github.com/edigw/edigw/as4/c14n"
	"github.com/edigw/edigw/as4/wssec"
	"github.com/edigw/edigw/internal/outbound/channel"
)

// exhibits returns the bytes whose digests a receipt repeats, apart from the payload itself: the canonical eb:Messaging
// element, and the compressed payload, because gzip output is not reproducible. c must have one payload.
func (c *Composed) exhibits() ([]channel.Exhibit, error) {
	envelope, err := wssec.Read(c.secured.SOAP)
	if err != nil {
		return nil, err
	}
	method, err := c14n.New(c14n.Exclusive, "")
	if err != nil {
		return nil, err
	}
	var messaging bytes.Buffer
	if err := method.Element(&messaging, envelope.Messaging); err != nil {
		return nil, err
	}
	list := []channel.Exhibit{{Name: "messaging.xml", Body: messaging.Bytes()}}
	if !c.payloads[0].Compress {
		return list, nil
	}
	r, err := compressed(c.payloads[0].Open)()
	if err != nil {
		return nil, err
	}
	body, err := io.ReadAll(io.LimitReader(r, channel.MaxExhibit+1))
	if len(body) <= channel.MaxExhibit {
		list = append(list, channel.Exhibit{Name: "payload.gz", Body: body})
	}
	return list, errors.Join(err, r.Close())
}

// signerExhibits returns the certificate that verifies the response, if it is signed.
func (a *Answered) signerExhibits() []channel.Exhibit {
	if a.Signer == nil {
		return nil
	}
	return []channel.Exhibit{{Name: channel.CertificateName, Body: pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: a.Signer.Raw})}}
}
