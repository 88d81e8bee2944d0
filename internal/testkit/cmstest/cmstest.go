// Package cmstest creates whole CMS messages in memory, as a partner sends them.
package cmstest

import (
	"bytes"
	"encoding/asn1"

	"github.com/edigw/edigw/internal/protocol/cms"
)

// Compress creates a CompressedData in DER.
func Compress(content []byte) ([]byte, error) {
	return written(cms.CompressStream(cms.InMemory(content)))
}

// Encrypt creates an EnvelopedData or AuthEnvelopedData in DER.
func Encrypt(e *cms.Envelope, content []byte) ([]byte, error) {
	return written(e.EncryptStream(int64(len(content)), cms.InMemory(content)))
}

func written(s cms.Stream, err error) ([]byte, error) {
	if err != nil {
		return nil, err
	}
	der := bytes.NewBuffer(make([]byte, 0, s.Size))
	err = s.Write(der)
	return der.Bytes(), err
}

// SignAttached creates a SignedData in DER that includes the content (RFC 5652 §5.2).
func SignAttached(s *cms.Signature, content []byte) ([]byte, error) {
	detached, err := s.Sign(cms.InMemory(content))
	if err != nil {
		return nil, err
	}
	var info struct {
		Type   asn1.ObjectIdentifier
		Fields []asn1.RawValue `asn1:"explicit,tag:0"`
	}
	if _, err := asn1.Unmarshal(detached, &info); err != nil {
		return nil, err
	}
	encapsulated, err := asn1.Marshal(struct {
		Type    asn1.ObjectIdentifier
		Content []byte `asn1:"explicit,tag:0"`
	}{asn1.ObjectIdentifier{1, 2, 840, 113549, 1, 7, 1}, content})
	if err != nil {
		return nil, err
	}
	const encapContentInfo = 2
	info.Fields[encapContentInfo] = asn1.RawValue{FullBytes: encapsulated}
	return asn1.Marshal(info)
}
