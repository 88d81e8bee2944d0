package sftp

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"golang.org/x/crypto/ssh"

	"github.com/edigw/edigw/internal/protocol/sshkey"
)

// hostKeyAlgorithms lists the accepted host key algorithms in order of preference.
var hostKeyAlgorithms = []string{
	ssh.KeyAlgoED25519, ssh.KeyAlgoECDSA256, ssh.KeyAlgoECDSA384, ssh.KeyAlgoECDSA521,
	ssh.KeyAlgoRSASHA512, ssh.KeyAlgoRSASHA256, ssh.KeyAlgoRSA,
}

// keyType returns the type of the keys that an algorithm uses. RSA keys have several algorithms (RFC 8332).
func keyType(algorithm string) string {
	if algorithm == ssh.KeyAlgoRSASHA512 || algorithm == ssh.KeyAlgoRSASHA256 {
		return ssh.KeyAlgoRSA
	}
	return algorithm
}

// algorithmsPreferring returns hostKeyAlgorithms with those for the given key types first.
func algorithmsPreferring(types []string) []string {
	rank := func(algorithm string) int {
		if slices.Contains(types, keyType(algorithm)) {
			return 0
		}
		return 1
	}
	return slices.SortedStableFunc(slices.Values(hostKeyAlgorithms), func(a, b string) int {
		return cmp.Compare(rank(a), rank(b))
	})
}

// HostKeyError reports that none of a server's host keys is pinned. No credentials were sent.
type HostKeyError struct {
	Address   string
	Presented []ssh.PublicKey
}

// Error names the presented keys and the remedy.
func (e *HostKeyError) Error() string {
	keys := make([]string, len(e.Presented))
	for i, key := range e.Presented {
		keys[i] = fmt.Sprintf("%s (%s)", ssh.FingerprintSHA256(key), key.Type())
	}
	return fmt.Sprintf("the host key of %s is not in host_keys, so the gateway did not log in. Either the key was "+
		"replaced or the connection is being intercepted. Ask the server's operator to confirm the fingerprint, then "+
		"put it in host_keys and apply the source or partner again. The server presented %s", e.Address, strings.Join(keys, ", "))
}

// CheckHostKey returns an error unless text is a SHA-256 fingerprint, a public key or a line of known_hosts.
func CheckHostKey(text string) error {
	_, _, err := sshkey.Parse(text)
	return err
}
