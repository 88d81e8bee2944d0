//go:build integration

package secrets_test

import (
	"bufio"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/base64"
	"encoding/binary"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
	"golang.org/x/crypto/ssh"
)

// The servers in this file refuse every login, and record it in installation.requests. Those with a text protocol repeat the
// credentials in their refusal.

// logins has the addresses of those servers.
type logins struct {
	smtp, imap, kafka, rabbitMQ, ssh, https string
	ca, hostKey                             string
}

func (in *installation) newKey() *ecdsa.PrivateKey {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	check(in.t, err)
	return key
}

// keyPair returns a new private key and its self-signed certificate for 127.0.0.1, as PEM.
func (in *installation) keyPair(name string) (key, certificate string) {
	private := in.newKey()
	template := &x509.Certificate{Subject: pkix.Name{CommonName: name}, IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)},
		NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().AddDate(1, 0, 0)}
	der, err := x509.CreateCertificate(rand.Reader, template, template, private.Public(), private)
	check(in.t, err)
	pkcs8, err := x509.MarshalPKCS8PrivateKey(private)
	check(in.t, err)
	return string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: pkcs8})),
		string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}))
}

// knownKey treats the end of each full line of a PEM key as a secret. The start of the first line is the same in all keys.
func (in *installation) knownKey(name, key string) string {
	for line := range strings.Lines(key) {
		if len(line) > 64 {
			in.known(name, line[48:64])
		}
	}
	return key
}

// clientKey stores a TLS key as a secret with the given name, expects a server to see it, and returns its certificate.
func (in *installation) clientKey(name string) string {
	key, certificate := in.keyPair(name)
	check(in.t, os.WriteFile(filepath.Join(in.secrets, name), []byte(in.knownKey(name, key)), 0o600))
	in.expect("certificate of " + name)
	return certificate
}

// sshKey returns the names of the secrets for an encrypted SSH key and its passphrase, with which the user must log in.
func (in *installation) sshKey(user string) (key, passphrase string) {
	key, passphrase = user+"-key", in.secret(user+"-passphrase")
	block, err := ssh.MarshalPrivateKeyWithPassphrase(in.newKey(), "", []byte(in.marker(passphrase)))
	check(in.t, err)
	text := string(pem.EncodeToMemory(block))
	lines := strings.Split(text, "\n")
	in.knownKey(key, strings.Join(lines[4:], "\n")) // the first lines are public
	check(in.t, os.WriteFile(filepath.Join(in.secrets, key), []byte(text), 0o600))
	in.expect("key of " + user)
	return key, passphrase
}

// password is like secret, and expects a server to see the secret.
func (in *installation) password(name string) string {
	in.expect(in.marker(name))
	return in.secret(name)
}

func (in *installation) expect(text string) { in.expected = append(in.expected, text) }

// decoded returns a line followed by the decoded form of its last word, if that is base64.
func decoded(line string) string {
	plain, _ := base64.StdEncoding.DecodeString(line[strings.LastIndexByte(line, ' ')+1:])
	return line + " " + strings.Join(strings.FieldsFunc(string(plain), func(r rune) bool { return r < ' ' || r > '~' }), " ")
}

func (in *installation) startLogins() (l logins) {
	key, ca := in.keyPair("server")
	pair, err := tls.X509KeyPair([]byte(ca), []byte(key))
	check(in.t, err)
	config := &tls.Config{Certificates: []tls.Certificate{pair}, ClientAuth: tls.RequestClientCert, VerifyConnection: func(s tls.ConnectionState) error {
		for _, c := range s.PeerCertificates {
			fmt.Fprintln(&in.requests, "certificate of", c.Subject.CommonName)
		}
		return nil
	}}
	serve := func(handle func(net.Conn)) string {
		return serveTCP(in.t, func(c net.Conn) { handle(tls.Server(c, config)) })
	}
	l = logins{ca: ca, smtp: serve(in.refuseSMTP), imap: serve(in.refuseIMAP), kafka: serve(in.refuseKafka),
		rabbitMQ: serve(in.refuseAMQP), https: serve(in.refuseHTTP)}

	host, err := ssh.NewSignerFromKey(in.newKey())
	check(in.t, err)
	refuse := func(login string) (*ssh.Permissions, error) {
		fmt.Fprintln(&in.requests, login)
		return nil, errors.New("refused")
	}
	sshd := &ssh.ServerConfig{
		PasswordCallback: func(_ ssh.ConnMetadata, password []byte) (*ssh.Permissions, error) { return refuse(string(password)) },
		PublicKeyCallback: func(c ssh.ConnMetadata, _ ssh.PublicKey) (*ssh.Permissions, error) {
			return refuse("key of " + c.User())
		},
	}
	sshd.AddHostKey(host)
	l.hostKey = ssh.FingerprintSHA256(host.PublicKey())
	l.ssh = serveTCP(in.t, func(c net.Conn) { _, _, _, _ = ssh.NewServerConn(c, sshd) })
	return l
}

// refuseHTTP is a proxy, or a partner's server.
func (in *installation) refuseHTTP(c net.Conn) {
	if r, err := http.ReadRequest(bufio.NewReader(c)); err == nil {
		login := decoded(r.Header.Get("Proxy-Authorization"))
		fmt.Fprintln(&in.requests, login)
		fmt.Fprintf(c, "HTTP/1.1 407 %s\r\nConnection: close\r\n\r\n%[1]s", login)
	}
}

func (in *installation) refuseSMTP(c net.Conn) {
	fmt.Fprint(c, "220 mail\r\n")
	for lines := bufio.NewScanner(c); lines.Scan(); {
		if line := lines.Text(); strings.HasPrefix(line, "EHLO") {
			fmt.Fprint(c, "250-mail\r\n250 AUTH PLAIN XOAUTH2\r\n")
		} else {
			fmt.Fprintln(&in.requests, decoded(line))
			fmt.Fprintf(c, "535 refused: %s\r\n", decoded(line))
		}
	}
}

func (in *installation) refuseIMAP(c net.Conn) {
	fmt.Fprint(c, "* OK [CAPABILITY IMAP4rev1 SASL-IR AUTH=XOAUTH2] ready\r\n")
	for lines := bufio.NewScanner(c); lines.Scan(); {
		tag, command, _ := strings.Cut(lines.Text(), " ")
		fmt.Fprintln(&in.requests, decoded(command))
		fmt.Fprintf(c, "%s NO refused: %s\r\n", tag, decoded(command))
	}
}

// refuseAMQP offers PLAIN, and closes the connection after the client's response, as RabbitMQ does.
func (in *installation) refuseAMQP(c net.Conn) {
	const start = "\x00\x0a\x00\x0a\x00\x09" + "\x00\x00\x00\x00" + "\x00\x00\x00\x05PLAIN" + "\x00\x00\x00\x05en_US"
	var header [8]byte
	if _, err := io.ReadFull(c, header[:]); err != nil {
		return
	}
	fmt.Fprintf(c, "\x01\x00\x00\x00\x00\x00%c%s\xce", len(start), start)
	if _, err := io.ReadFull(c, header[:7]); err == nil {
		in.record(c, binary.BigEndian.Uint32(header[3:]))
	}
}

// record reads and records n bytes. It returns nil if there are fewer.
func (in *installation) record(c net.Conn, n uint32) []byte {
	data := make([]byte, n)
	if _, err := io.ReadFull(c, data); err != nil {
		return nil
	}
	fmt.Fprintf(&in.requests, "%s\n", data)
	return data
}

func (in *installation) refuseKafka(c net.Conn) {
	for {
		var size uint32
		if binary.Read(c, binary.BigEndian, &size) != nil {
			return
		}
		request := in.record(c, size)
		if request == nil {
			return
		}
		var response kmsg.Response
		switch kmsg.Key(binary.BigEndian.Uint16(request)) {
		case kmsg.ApiVersions:
			versions := kmsg.NewPtrApiVersionsResponse()
			for _, key := range []kmsg.Key{kmsg.Produce, kmsg.Metadata, kmsg.FindCoordinator, kmsg.SASLHandshake, kmsg.SASLAuthenticate} {
				versions.ApiKeys = append(versions.ApiKeys, kmsg.ApiVersionsResponseApiKey{ApiKey: int16(key), MaxVersion: 1})
			}
			response = versions
		case kmsg.SASLHandshake:
			response = kmsg.NewPtrSASLHandshakeResponse()
		case kmsg.SASLAuthenticate:
			response = &kmsg.SASLAuthenticateResponse{ErrorCode: kerr.SaslAuthenticationFailed.Code}
		default:
			return
		}
		response.SetVersion(int16(binary.BigEndian.Uint16(request[2:])))
		body := response.AppendTo(request[4:8:8]) // after the correlation ID
		_, _ = c.Write(append(binary.BigEndian.AppendUint32(nil, uint32(len(body))), body...))
	}
}
