// Package sshkey parses the forms in which an SSH host key can be pinned.
package sshkey

import (
	"encoding/base64"
	"errors"
	"strings"

	"golang.org/x/crypto/ssh"
)

// Parse accepts a SHA-256 fingerprint, a public key or a line of known_hosts. It returns the key's fingerprint, and its
// type if that is known. The error does not quote text, which might be a private key.
func Parse(text string) (fingerprint, typ string, err error) {
	text = strings.TrimSpace(text)
	if digest, ok := strings.CutPrefix(strings.TrimRight(text, "="), "SHA256:"); ok {
		if b, err := base64.RawStdEncoding.DecodeString(digest); err == nil && len(b) == 32 {
			return "SHA256:" + digest, "", nil
		}
	} else if key, _, _, rest, err := ssh.ParseAuthorizedKey([]byte(text)); err == nil && len(rest) == 0 && text[0] != '@' {
		return ssh.FingerprintSHA256(key), key.Type(), nil
	}
	return "", "", errors.New("expected a fingerprint like SHA256:… or one public key like ssh-ed25519 AAAA…")
}
