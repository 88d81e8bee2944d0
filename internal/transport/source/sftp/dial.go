package sftp

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/crypto/ssh"

	"github.com/edigw/edigw/internal/protocol/sshkey"
)

// stallTimeout is how long a server may take to complete the login, and then to send the next part of a response.
const stallTimeout = time.Minute

// Account is an account on an SFTP server. It is safe for concurrent use, and must not be copied.
type Account struct {
	Address, User string
	HostKeys      []string // see CheckHostKey

	// PrivateKey, Passphrase and Password are names of secrets. Either PrivateKey or Password may be empty.
	PrivateKey, Passphrase, Password string

	Secret  func(name string) (string, error)
	Dial    func(ctx context.Context, network, address string) (net.Conn, error)
	Timeout time.Duration // 0 means stallTimeout

	keyType atomic.Pointer[string] // of the host key that last matched
}

// connect logs in. The connection is closed when ctx ends.
//
// A server presents one host key per handshake, and a fingerprint does not reveal its key type. After a mismatch the
// server is therefore asked for its other keys.
func (a *Account) connect(ctx context.Context) (*conn, error) {
	auth, err := a.authMethods()
	if err != nil {
		return nil, err
	}
	var pinned, preferred []string
	for _, text := range a.HostKeys {
		fingerprint, typ, err := sshkey.Parse(text)
		if err != nil {
			return nil, fmt.Errorf("host_keys: %w", err)
		}
		pinned, preferred = append(pinned, fingerprint), append(preferred, typ)
	}
	if typ := a.keyType.Load(); typ != nil {
		preferred = []string{*typ}
	}
	mismatch := &HostKeyError{Address: a.Address}
	for algorithms := algorithmsPreferring(preferred); len(algorithms) > 0; {
		var verified bool
		var unknown ssh.PublicKey
		var mu sync.Mutex // the callback runs on the transport's goroutine, and again at each rekeying
		c, err := a.handshake(ctx, &ssh.ClientConfig{
			Config: ssh.Config{KeyExchanges: keyExchanges()},
			User:   a.User, Auth: auth, HostKeyAlgorithms: algorithms,
			HostKeyCallback: func(_ string, _ net.Addr, key ssh.PublicKey) error {
				mu.Lock()
				defer mu.Unlock()
				if verified = slices.Contains(pinned, ssh.FingerprintSHA256(key)); !verified {
					unknown = key
					return errors.New("the host key is not pinned")
				}
				a.keyType.Store(new(key.Type()))
				return nil
			},
		})
		mu.Lock()
		trusted, key := verified, unknown
		mu.Unlock()
		switch {
		case err == nil:
			return c, nil
		case trusted:
			return nil, fmt.Errorf("log in to %s as %s: %w; check the user name and the key or password, and "+
				"verify that the account is allowed to use SFTP", a.Address, a.User, err)
		case key == nil && len(mismatch.Presented) == 0:
			return nil, fmt.Errorf("connect to %s: %w", a.Address, err)
		case key == nil: // it has no other keys
			return nil, mismatch
		}
		mismatch.Presented = append(mismatch.Presented, key)
		before := len(algorithms)
		algorithms = slices.DeleteFunc(slices.Clone(algorithms), func(name string) bool { return keyType(name) == key.Type() })
		if len(algorithms) == before {
			break
		}
	}
	return nil, mismatch
}

// keyExchanges returns the library's default algorithms and the two secure ones that it offers only on request:
// diffie-hellman-group16-sha512 and diffie-hellman-group-exchange-sha256. Some servers support no others.
func keyExchanges() []string {
	return append(ssh.SupportedAlgorithms().KeyExchanges, ssh.InsecureKeyExchangeDH14SHA1)
}

// handshake opens one connection and starts the SFTP subsystem.
func (a *Account) handshake(ctx context.Context, config *ssh.ClientConfig) (*conn, error) {
	socket, err := a.Dial(ctx, "tcp", a.Address)
	if err != nil {
		return nil, err
	}
	c := newConn(ctx, socket, cmp.Or(a.Timeout, stallTimeout))
	err = c.do(func() error {
		transport, channels, requests, err := ssh.NewClientConn(socket, a.Address, config)
		if err != nil {
			return err
		}
		return c.start(ssh.NewClient(transport, channels, requests))
	})
	if err != nil {
		c.close()
		return nil, err
	}
	return c, nil
}

// authMethods reads the secrets, so that a replaced key or password takes effect at the next connection.
func (a *Account) authMethods() (methods []ssh.AuthMethod, err error) {
	if a.PrivateKey != "" {
		signer, err := a.signer()
		if err != nil {
			return nil, err
		}
		methods = append(methods, ssh.PublicKeys(signer))
	}
	if a.Password == "" {
		return methods, nil
	}
	password, err := a.Secret(a.Password)
	if err != nil {
		return nil, err
	}
	// QUIRK: many servers accept a password only as the answer to a keyboard-interactive prompt (RFC 4256).
	prompt := func(_, _ string, questions []string, echo []bool) ([]string, error) {
		switch {
		case len(questions) == 0:
			return nil, nil
		case len(questions) == 1 && !echo[0]:
			return []string{password}, nil
		}
		return nil, errors.New("the server prompted for credentials other than a password")
	}
	return append(methods, ssh.Password(password), ssh.KeyboardInteractive(prompt)), nil
}

func (a *Account) signer() (ssh.Signer, error) {
	text, err := a.Secret(a.PrivateKey)
	if err != nil {
		return nil, err
	}
	signer, err := ssh.ParsePrivateKey([]byte(text))
	if _, encrypted := errors.AsType[*ssh.PassphraseMissingError](err); !encrypted {
		if err != nil {
			return nil, fmt.Errorf("secret %s must be a private key in OpenSSH or PEM format: %w", a.PrivateKey, err)
		}
		return signer, nil
	}
	if a.Passphrase == "" {
		return nil, fmt.Errorf("the private key in secret %s is encrypted: set passphrase_secret", a.PrivateKey)
	}
	passphrase, err := a.Secret(a.Passphrase)
	if err != nil {
		return nil, err
	}
	if signer, err = ssh.ParsePrivateKeyWithPassphrase([]byte(text), []byte(passphrase)); err != nil {
		return nil, fmt.Errorf("decrypt the private key in secret %s with the passphrase in secret %s: %w", a.PrivateKey, a.Passphrase, err)
	}
	return signer, nil
}
