package server

import (
	"bytes"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log"
	"log/slog"
	"net"
	"net/http"
	"net/netip"
	"regexp"
	"slices"
	"time"

	"github.com/edigw/edigw/internal/platform/usage"
	"github.com/edigw/edigw/internal/protocol/proxy"
)

// Limits on a connection before a handler runs. There is no overall timeout, because large bodies take time; handlers
// set deadlines as they read.
const (
	readHeaderTimeout = 10 * time.Second
	maxHeaderBytes    = 64 << 10 // a proxy may forward a certificate chain: four RSA 4096 certificates take 40 KB
	// A load balancer must be the one to close an idle connection, or it can send a request into a closing one and return
	// 502. Google Cloud's keeps them for ten minutes.
	idleTimeout = 11 * time.Minute
)

// ListenConfig holds the listen addresses and TLS settings.
type ListenConfig struct {
	Listen           string   `setting:"" default:"127.0.0.1:8080" placeholder:"ADDRESS" help:"Listen address for partners: /in/{partner}, /as2 and /as4."`
	AS2Paths         []string `setting:"" name:"as2-paths" placeholder:"PATH" help:"Comma-separated paths at which AS2 is received in addition to /as2, such as /as2/HttpReceiver or /."`
	AS4Paths         []string `setting:"" name:"as4-paths" placeholder:"PATH" help:"Comma-separated paths at which AS4 is received in addition to /as4, such as /domibus/services/msh."`
	TLSCert          string   `setting:"" placeholder:"FILE" help:"PEM certificate chain for --listen. It is reloaded when the file changes."`
	TLSKey           string   `setting:"" placeholder:"FILE" help:"PEM private key for --tls-cert."`
	TLSSuites        string   `setting:"" name:"tls-suites" enum:"modern,compatible" default:"modern" help:"TLS 1.2 cipher suites for --listen: modern (ECDHE with GCM or ChaCha20), or compatible, which adds CBC for Windows Server 2012."`
	TrustedProxies   []string `setting:"" placeholder:"NETWORK" help:"Comma-separated addresses and networks of the proxies whose X-Forwarded-For header is trusted, such as 10.0.0.0/24."`
	ClientCertHeader string   `setting:"" placeholder:"NAME" help:"Header in which trusted proxies forward the client certificate, such as X-Forwarded-Client-Cert. Requests that contain this header are rejected unless they come from a trusted proxy."`
	ClientCertChain  bool     `setting:"" help:"Accept a PEM certificate chain in --client-cert-header and use its first certificate."`
	OpsListen        string   `setting:"" default:"127.0.0.1:8081" placeholder:"ADDRESS" help:"Listen address for the console, API, metrics and health checks."`
	OpsTLSCert       string   `setting:"" name:"ops-tls-cert" placeholder:"FILE" help:"PEM certificate chain for --ops-listen."`
	OpsTLSKey        string   `setting:"" name:"ops-tls-key" placeholder:"FILE" help:"PEM private key for --ops-tls-cert."`
	PrivateAmounts   bool     `setting:"" hidden:"" help:"Has no effect: amounts in metrics always need a token."`
	Pprof            bool     `setting:"" help:"Serve /debug/pprof/profile, heap, allocs and goroutine on --ops-listen, for administrator tokens with access to amounts."`
}

// fieldName matches an HTTP field name (RFC 9110 §5.6.2).
var fieldName = regexp.MustCompile("^[!#$%&'*+.^_`|~0-9A-Za-z-]+$")

// Proxies returns the rule for trusting proxies.
func (f ListenConfig) Proxies() (proxy.Rule, error) {
	trusted, err := proxy.ParseTrusted(f.TrustedProxies)
	if err != nil {
		return proxy.Rule{}, usage.Errorf("--trusted-proxies: %w", err)
	}
	switch {
	case f.ClientCertHeader == "" && f.ClientCertChain:
		return proxy.Rule{}, usage.Errorf("--client-cert-chain requires --client-cert-header")
	case f.ClientCertHeader == "":
	case len(trusted) == 0:
		return proxy.Rule{}, usage.Errorf("--client-cert-header %s requires --trusted-proxies", f.ClientCertHeader)
	case !fieldName.MatchString(f.ClientCertHeader):
		return proxy.Rule{}, usage.Errorf("--client-cert-header: %q is not a valid header name; use a name such as X-Forwarded-Client-Cert", f.ClientCertHeader)
	}
	return proxy.Rule{Trusted: trusted, Header: f.ClientCertHeader, Chain: f.ClientCertChain}, nil
}

// listen binds both addresses and starts serving. The ingress requests a client certificate, which handlers verify
// against the partner's pins.
func (s *Server) listen(f ListenConfig, ingress, operations http.Handler) (err error) {
	passed := s.config.Sockets
	if passed.Ingress != nil {
		f.Listen = passed.Ingress.Addr().String()
	}
	if passed.Operations != nil {
		f.OpsListen = passed.Operations.Addr().String()
	}
	if s.ingress, err = listen("--listen", f.Listen, passed.Ingress, ingress, f.TLSCert, f.TLSKey, s.log); err != nil {
		return err
	}
	if s.operations, err = listen("--ops-listen", f.OpsListen, passed.Operations, operations, f.OpsTLSCert, f.OpsTLSKey, s.log); err != nil {
		return err
	}
	if s.ingress.secure {
		s.ingress.server.TLSConfig.ClientAuth = tls.RequestClientCert
		if f.TLSSuites == "compatible" {
			s.ingress.server.TLSConfig.CipherSuites = append(slices.Clone(modernSuites), compatibleSuites...)
		}
	}
	for _, exposure := range f.Unencrypted() {
		s.log.Warn("listener is not encrypted", "flag", exposure.Flag, "address", exposure.Address, "do", exposure.Remedy)
	}
	s.ingress.serve(s.failed)
	s.operations.serve(s.failed)
	s.Access.URL, s.Access.Certificate = s.operations.url(), f.OpsTLSCert
	s.Access.Ingress, s.Access.IngressCertificate = s.ingress.url(), f.TLSCert
	return nil
}

// modernSuites are the TLS 1.2 suites with forward secrecy and authenticated encryption (RFC 9325 §4.2).
var modernSuites = []uint16{
	tls.TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256, tls.TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256,
	tls.TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384, tls.TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384,
	tls.TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256, tls.TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256,
}

// compatibleSuites serve Schannel on Windows Server 2012 R2, which cannot combine RSA certificates, ECDHE and GCM.
// They still provide forward secrecy.
var compatibleSuites = []uint16{
	tls.TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA, tls.TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA,
	tls.TLS_ECDHE_ECDSA_WITH_AES_256_CBC_SHA, tls.TLS_ECDHE_RSA_WITH_AES_256_CBC_SHA,
}

// reloadCertificates checks the certificate files immediately. Existing connections are not affected.
func (s *Server) reloadCertificates() {
	for _, l := range []*listener{s.ingress, s.operations} {
		if l != nil && l.pair != nil {
			l.pair.reload()
		}
	}
}

// listener is an HTTP server on one address.
type listener struct {
	flag   string // for error messages
	socket net.Listener
	server *http.Server
	pair   *reloadingCertificate // nil without TLS
	secure bool                  // whether it uses TLS; net/http sets server.TLSConfig in either case
	ended  chan struct{}         // closed when serving ends; nil before it starts
}

// listen loads the certificate and, if socket is nil, binds the address. Without certFile and keyFile, it uses plain
// HTTP.
func listen(flag, address string, socket net.Listener, h http.Handler, certFile, keyFile string,
	to *slog.Logger) (*listener, error) {
	l := &listener{flag: flag, socket: socket, server: &http.Server{
		Handler:           h,
		ReadHeaderTimeout: readHeaderTimeout,
		IdleTimeout:       idleTimeout,
		MaxHeaderBytes:    maxHeaderBytes,
		ErrorLog:          log.New(&serverLog{to}, "", 0),
	}}
	if (certFile == "") != (keyFile == "") {
		return nil, fmt.Errorf("%s %s: a certificate and its key must be set together", flag, address)
	}
	if certFile != "" {
		c, err := loadCertificate(certFile, keyFile, to)
		if err != nil {
			return nil, fmt.Errorf("%s %s: %w", flag, address, err)
		}
		l.pair, l.secure = c, true
		l.server.TLSConfig = &tls.Config{MinVersion: tls.VersionTLS12, CipherSuites: modernSuites, GetCertificate: c.get}
	}
	if socket != nil {
		return l, nil
	}
	var err error
	if l.socket, err = net.Listen("tcp", address); err != nil {
		return nil, fmt.Errorf("%s %s: %w", flag, address, err)
	}
	return l, nil
}

// url returns the URL of the bound address.
func (l *listener) url() string {
	if l.secure {
		return "https://" + l.socket.Addr().String()
	}
	return "http://" + l.socket.Addr().String()
}

// serve starts serving and sends an error to failed if the server stops unexpectedly.
func (l *listener) serve(failed chan<- error) {
	l.ended = make(chan struct{})
	go func() {
		defer close(l.ended)
		serve := l.server.Serve
		if l.secure {
			serve = func(s net.Listener) error { return l.server.ServeTLS(s, "", "") }
		}
		if err := serve(l.socket); !errors.Is(err, http.ErrServerClosed) {
			failed <- fmt.Errorf("%s %s: %w", l.flag, l.socket.Addr(), err)
		}
	}()
}

// stop stops accepting connections and waits for active requests until ctx is done. Interrupted requests get no
// response, so their senders retry.
func (l *listener) stop(ctx context.Context) error {
	if l == nil {
		return nil
	}
	if l.ended == nil {
		return l.socket.Close()
	}
	err := l.server.Shutdown(ctx)
	if err != nil {
		err = errors.Join(fmt.Errorf("%s: requests in progress were interrupted: %w", l.flag, err), l.server.Close())
	}
	<-l.ended
	return err
}

// serverLog adapts net/http's error log. Anyone can cause a failed handshake, so those are logged at debug level.
type serverLog struct{ log *slog.Logger }

func (s *serverLog) Write(line []byte) (int, error) {
	level, text := slog.LevelError, bytes.TrimSpace(line)
	if bytes.HasPrefix(text, []byte("http: TLS handshake error")) {
		level = slog.LevelDebug
	}
	s.log.Log(context.Background(), level, string(text))
	return len(line), nil
}

// Exposure describes an unencrypted listener and how to fix it.
type Exposure struct{ Flag, Address, Remedy string }

// Unencrypted returns the listeners that use plain HTTP on a non-loopback address with no trusted proxy to terminate
// TLS.
func (f ListenConfig) Unencrypted() (list []Exposure) {
	for _, l := range []struct{ flag, address, cert, certFlag string }{
		{"--listen", f.Listen, f.TLSCert, "--tls-cert and --tls-key"},
		{"--ops-listen", f.OpsListen, f.OpsTLSCert, "--ops-tls-cert and --ops-tls-key"},
	} {
		if l.cert == "" && len(f.TrustedProxies) == 0 && !isLoopback(l.address) {
			list = append(list, Exposure{l.flag, l.address,
				"set " + l.certFlag + ", listen on 127.0.0.1, or list the TLS proxy in --trusted-proxies"})
		}
	}
	return list
}

// isLoopback reports whether a listen address is reachable only from this machine.
func isLoopback(address string) bool {
	host, _, err := net.SplitHostPort(address)
	if err != nil {
		return false
	}
	a, err := netip.ParseAddr(host)
	return host == "localhost" || err == nil && a.Unmap().IsLoopback()
}
