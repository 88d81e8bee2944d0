// Package rabbitmq connects to RabbitMQ over AMQP 0-9-1 and publishes with confirms. The event target and the source
// both use it.
package rabbitmq

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
)

const (
	connectTimeout = 30 * time.Second // per node, including the TLS and AMQP handshakes
	closeTimeout   = 5 * time.Second
	heartbeat      = 10 * time.Second
	frameSize      = 128 << 10
)

// Broker describes how to connect to a cluster. It has the fields of the setting outbox.RabbitMQBroker, which converts to it.
type Broker struct {
	Brokers     []string // host:port of each node, tried in order
	VHost       string
	TLS         bool
	User        string // empty if the client certificate identifies the user
	Secret      string // name of the secret that holds the password
	CA          string // PEM
	Certificate string // PEM
	Key         string // name of the secret that holds the private key
}

// Egress is the egress policy.
type Egress interface {
	DialContext(ctx context.Context, network, address string) (net.Conn, error)
	Allows(host string) bool
}

// ErrPlaintext reports a connection without TLS to a host that the egress policy does not list.
var ErrPlaintext = errors.New("would receive the password unencrypted: set tls: true, or list the host in --allow-targets")

// CheckPlaintext returns ErrPlaintext unless b uses TLS or the policy lists the host of address.
func CheckPlaintext(b Broker, address string, egress Egress) error {
	host, _, err := net.SplitHostPort(address)
	if err == nil && !b.TLS && !egress.Allows(host) {
		return fmt.Errorf("%s %w", host, ErrPlaintext)
	}
	return err
}

// Dialer opens connections to a cluster. It reads the secrets for every connection, so they can be replaced while the
// gateway runs.
type Dialer struct {
	Broker Broker
	Name   string // connection name shown by the broker's management tools
	Secret func(name string) (string, error)
	Egress Egress
}

// Conn is a connection that can be closed even if the broker has stopped reading from it.
type Conn struct {
	*amqp.Connection
	socket net.Conn
}

// Abort closes the socket, which fails all calls in progress. The client library ignores contexts, so this is the only
// way to interrupt them.
func (c *Conn) Abort() { _ = c.socket.Close() } // it may be closed already

// Shutdown closes the connection gracefully, or aborts it if the broker does not respond.
func (c *Conn) Shutdown() {
	timer := time.AfterFunc(closeTimeout, c.Abort)
	defer timer.Stop()
	_ = c.Close() // the connection is closed whatever the result
}

// Check reports whether the secrets and certificates are usable, without connecting.
func (d *Dialer) Check() error {
	_, err := d.config()
	return err
}

// Dial connects to the first node that accepts the connection.
func (d *Dialer) Dial(ctx context.Context) (*Conn, error) {
	err := errors.New("no broker is configured")
	for i, address := range d.Broker.Brokers {
		conn, failure := d.dial(ctx, address)
		if failure == nil {
			return conn, nil
		}
		if failure = fmt.Errorf("connect to %s: %w", address, failure); i == 0 {
			err = failure
		} else {
			err = fmt.Errorf("%w; %w", err, failure)
		}
	}
	return nil, err
}

func (d *Dialer) config() (amqp.Config, error) {
	b := &d.Broker
	c := amqp.Config{Vhost: b.VHost, Heartbeat: heartbeat, FrameSize: frameSize, Locale: "en_US",
		SASL: []amqp.Authentication{&amqp.ExternalAuth{}}, Properties: amqp.Table{"product": "edigw"}}
	c.Properties.SetClientConnectionName(d.Name)
	if b.User != "" {
		password, err := d.Secret(b.Secret)
		if err != nil {
			return c, err
		}
		c.SASL = []amqp.Authentication{&amqp.PlainAuth{Username: b.User, Password: password}}
	}
	if !b.TLS {
		return c, nil
	}
	c.TLSClientConfig = &tls.Config{MinVersion: tls.VersionTLS12}
	if b.CA != "" {
		c.TLSClientConfig.RootCAs = x509.NewCertPool()
		if !c.TLSClientConfig.RootCAs.AppendCertsFromPEM([]byte(b.CA)) {
			return c, errors.New("the \"ca\" setting contains no certificate")
		}
	}
	if b.Certificate != "" {
		key, err := d.Secret(b.Key)
		if err != nil {
			return c, err
		}
		pair, err := tls.X509KeyPair([]byte(b.Certificate), []byte(key))
		if err != nil {
			return c, fmt.Errorf("load the client certificate with the key in secret %s: %w", b.Key, err)
		}
		c.TLSClientConfig.Certificates = []tls.Certificate{pair}
	}
	return c, nil
}

func (d *Dialer) dial(ctx context.Context, address string) (*Conn, error) {
	if err := CheckPlaintext(d.Broker, address, d.Egress); err != nil {
		return nil, err
	}
	config, err := d.config() // once per node, because the library erases the password after using it
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, connectTimeout)
	defer cancel()
	c := &Conn{}
	if c.socket, err = d.Egress.DialContext(ctx, "tcp", address); err != nil {
		return nil, err
	}
	stop := context.AfterFunc(ctx, c.Abort)
	c.Connection, err = d.handshake(c.socket, address, config)
	if !stop() {
		err = fmt.Errorf("no AMQP handshake: %w", context.Cause(ctx))
	}
	if err != nil {
		c.Abort()
		return nil, err
	}
	return c, nil
}

func (d *Dialer) handshake(socket net.Conn, address string, config amqp.Config) (_ *amqp.Connection, err error) {
	if secure := config.TLSClientConfig; secure != nil {
		if secure.ServerName, _, err = net.SplitHostPort(address); err != nil {
			return nil, err
		}
		client := tls.Client(socket, secure)
		if err := client.Handshake(); err != nil {
			return nil, fmt.Errorf("TLS handshake: %w; check the port and the \"ca\" setting", err)
		}
		socket = client
	}
	conn, err := amqp.Open(socket, config)
	switch {
	case err == nil:
		return conn, nil
	case errors.Is(err, amqp.ErrSASL) && d.Broker.User == "":
		return nil, fmt.Errorf("%w; enable the EXTERNAL mechanism on the broker, or set \"user\" and \"secret\"", err)
	case errors.Is(err, amqp.ErrVhost), HasCode(err, amqp.NotAllowed):
		return nil, fmt.Errorf("%w; check that vhost %q exists and that the user has permissions on it", err, d.Broker.VHost)
	case HasCode(err, amqp.AccessRefused):
		return nil, fmt.Errorf("%w; check the credentials", err)
	}
	return nil, fmt.Errorf("%w; check that this is the broker's AMQP port and that the \"tls\" setting is correct for that port", err)
}

// HasCode reports whether err is an AMQP error with the given reply code.
func HasCode(err error, code int) bool {
	e, ok := errors.AsType[*amqp.Error](err)
	return ok && e.Code == code
}
