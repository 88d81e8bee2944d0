package cms

import "bytes"

// Encryptions lists all content encryption algorithms.
var Encryptions = func() (names []Encryption) {
	for _, c := range ciphers {
		names = append(names, c.name)
	}
	return names
}()

// These helpers create whole messages in memory. Other packages use cmstest, which this package's tests cannot import.

func written(s Stream, err error) ([]byte, error) {
	if err != nil {
		return nil, err
	}
	der := bytes.NewBuffer(make([]byte, 0, s.Size))
	err = s.Write(der)
	return der.Bytes(), err
}

// Compress creates a CompressedData.
func Compress(content []byte) ([]byte, error) { return written(CompressStream(InMemory(content))) }

// Encrypt creates an EnvelopedData or AuthEnvelopedData.
func (e Envelope) Encrypt(content []byte) ([]byte, error) {
	return written(e.EncryptStream(int64(len(content)), InMemory(content)))
}

// SignAttached creates a SignedData that includes the content.
func (s Signature) SignAttached(content []byte) ([]byte, error) {
	detached, err := s.Sign(InMemory(content))
	if err != nil {
		return nil, err
	}
	var fields [][]byte
	err = open(detached, Limits{}, "SignedData", func(r *reader) error {
		for r.more() {
			field, err := r.skip()
			if err != nil {
				return err
			}
			fields = append(fields, field)
		}
		return nil
	}, oidSigned)
	if err != nil {
		return nil, err
	}
	const encapContentInfo = 2
	fields[encapContentInfo] = sequence(element(byte(tagOID), oidData), explicit(0, element(byte(tagOctetString), content)))
	return contentInfo(oidSigned, fields...), nil
}
