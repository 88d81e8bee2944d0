package broker

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"
)

// RabbitMQ is a single RabbitMQ node with the virtual host "/". It runs without epmd and without an Erlang
// distribution port, so rabbitmqctl cannot reach it. The largest message it accepts is RabbitMQMaxMessage.
type RabbitMQ struct {
	server
	Address    string // without TLS; PLAIN authentication
	TLSAddress string // TLS; PLAIN, or EXTERNAL with the client certificate
	APIAddress string // HTTP API, with Options.Management
}

// RabbitMQMaxMessage is the broker's max_message_size in bytes.
const RabbitMQMaxMessage = 4 << 20

var sharedRabbitMQ = sync.OnceValues(func() (*RabbitMQ, error) { return StartRabbitMQ(context.Background(), Options{}) })

// SharedRabbitMQ returns the broker that all tests of this process share. Use Name for queues, and do not kill it.
func SharedRabbitMQ(t testing.TB) *RabbitMQ {
	t.Helper()
	return must(t, sharedRabbitMQ)
}

// NewRabbitMQ starts a broker for one test, which may kill and restart it.
func NewRabbitMQ(t testing.TB) *RabbitMQ {
	t.Helper()
	r := must(t, func() (*RabbitMQ, error) { return StartRabbitMQ(t.Context(), Options{}) })
	closeAfter(t, &r.server)
	return r
}

// rabbitConfig is in Erlang terms, because translating the rabbitmq.conf format takes seconds at every start.
const rabbitConfig = `[{rabbit, [
  {tcp_listeners, [{"127.0.0.1", {plain}}]},
  {ssl_listeners, [{"127.0.0.1", {tls}}]},
  {ssl_options, [{cacertfile, "{dir}/ca.pem"}, {certfile, "{dir}/server.pem"}, {keyfile, "{dir}/server.pem"},
                 {verify, verify_peer}, {fail_if_no_peer_cert, false}]},
  {auth_mechanisms, ['PLAIN', 'EXTERNAL']},
  {ssl_cert_login_from, common_name},
  {default_user, <<"{user}">>},
  {default_pass, <<"{password}">>},
  {handshake_timeout, 120000},
  {ssl_handshake_timeout, 120000},
  {max_message_size, {max}},
  {log, [{console, [{enabled, true}, {level, warning}]}, {file, [{file, false}]}]}
]},
{rabbitmq_management, [{tcp_config, [{ip, "127.0.0.1"}, {port, {api}}]}]},
{ra, [{wal_max_size_bytes, 67108864}]}].
`

// StartRabbitMQ starts a broker and waits until it is ready. The caller must close it.
func StartRabbitMQ(ctx context.Context, o Options) (_ *RabbitMQ, err error) {
	erlang, err := installed("rabbitmq", "erlang")
	if err != nil {
		return nil, err
	}
	plugins, err := installed("rabbitmq", "plugins")
	if err != nil {
		return nil, err
	}
	runtimes, _ := filepath.Glob(filepath.Join(erlang, "erts-*", "bin")) // an error leaves the list empty
	if len(runtimes) == 0 {
		return nil, fmt.Errorf("no Erlang runtime in %s: remove bin/rabbitmq and run `test/install rabbitmq`", erlang)
	}
	addresses, err := reserveAddresses(4)
	if err != nil {
		return nil, err
	}
	r := &RabbitMQ{Address: addresses[0], TLSAddress: addresses[1], APIAddress: addresses[2]}
	defer func() {
		if err != nil {
			err = errors.Join(fmt.Errorf("start RabbitMQ: %w", err), r.Close())
		}
	}()
	if err := r.open("rabbitmq"); err != nil {
		return nil, err
	}
	port := func(address string) string { return strings.TrimPrefix(address, "127.0.0.1:") }
	config := strings.NewReplacer("{plain}", port(r.Address), "{tls}", port(r.TLSAddress), "{api}", port(r.APIAddress),
		"{dir}", r.dir, "{user}", User, "{password}", Password, "{max}", fmt.Sprint(RabbitMQMaxMessage)).Replace(rabbitConfig)
	enabled := "[rabbitmq_auth_mechanism_ssl].\n"
	if o.Management {
		enabled = "[rabbitmq_auth_mechanism_ssl, rabbitmq_management].\n"
	}
	if err := errors.Join(r.write("advanced.config", config), r.write("enabled", enabled),
		r.write("inetrc", "{lookup, [file]}.\n"), linkPlugins(plugins, r.path("plugins"))); err != nil {
		return nil, err
	}
	// The runtime is started directly, because the packaged scripts assume their installed location and start epmd.
	// RabbitMQ looks up its own distribution port; -erl_epmd_port answers that without epmd.
	unused := port(addresses[3])
	r.command = func() *exec.Cmd {
		cmd := exec.Command(filepath.Join(runtimes[0], "erlexec"), "-noinput", "-boot", "start_sasl",
			"-sname", "rabbit@localhost", "-start_epmd", "false", "-dist_listen", "false", "-setcookie", "test",
			"-erl_epmd_port", unused,
			"+sbwt", "none", "+sbwtdcpu", "none", "+sbwtdio", "none", "+Q", "4096",
			"-syslog", "logger", "[]", "-syslog", "syslog_error_logger", "false",
			"-syslog", "protocol", "{rfc3164,udp,[{ip,{127,0,0,1}}]}", "-s", "rabbit", "boot")
		cmd.Dir = r.dir
		cmd.Env = []string{
			"PATH=" + os.Getenv("PATH"), "HOME=" + r.dir, "LANG=C.UTF-8",
			"ROOTDIR=" + erlang, "BINDIR=" + runtimes[0], "EMU=beam", "PROGNAME=erl",
			"ERL_LIBS=" + r.path("plugins"), "ERL_EPMD_PORT=" + unused, "ERL_INETRC=" + r.path("inetrc"), "ERL_CRASH_DUMP_SECONDS=0",
			"SYS_PREFIX=" + r.dir, "RABBITMQ_HOME=" + filepath.Dir(plugins), "RABBITMQ_NODENAME=rabbit@localhost",
			"RABBITMQ_PLUGINS_DIR=" + r.path("plugins"), "RABBITMQ_ENABLED_PLUGINS_FILE=" + r.path("enabled"),
			"RABBITMQ_ADVANCED_CONFIG_FILE=" + r.path("advanced.config"),
		}
		return cmd
	}
	// The AMQP listeners open last, after the plugins have started.
	r.ready = func(context.Context) error { return r.Do(func(*amqp.Channel) error { return nil }) }
	return r, r.Start(ctx)
}

var neededPlugin = regexp.MustCompile(`^rabbitmq_(prelaunch|auth_mechanism_ssl|management|web_dispatch)`)

// linkPlugins links the broker, its libraries and the needed plugins into a new directory. Erlang searches every
// application for each module that it loads, which slows down the start on a busy machine.
func linkPlugins(from, to string) error {
	entries, err := os.ReadDir(from)
	if err != nil {
		return err
	}
	err = os.Mkdir(to, 0o700)
	for _, e := range entries {
		if name := e.Name(); !strings.HasPrefix(name, "rabbitmq_") || neededPlugin.MatchString(name) {
			err = errors.Join(err, os.Symlink(filepath.Join(from, name), filepath.Join(to, name)))
		}
	}
	return err
}

// Do calls f with a channel on a new connection, which it closes afterwards.
func (r *RabbitMQ) Do(f func(*amqp.Channel) error) error {
	conn, err := amqp.Dial("amqp://" + User + ":" + Password + "@" + r.Address + "/")
	if err != nil {
		return err
	}
	defer func() { _ = conn.Close() }() // f has had its replies
	ch, err := conn.Channel()
	if err != nil {
		return err
	}
	return f(ch)
}

// CreateQueue declares a quorum queue. The arguments may be nil, and may set another x-queue-type.
func (r *RabbitMQ) CreateQueue(name string, arguments amqp.Table) error {
	all := amqp.Table{"x-queue-type": "quorum"}
	maps.Copy(all, arguments)
	return r.Do(func(ch *amqp.Channel) error {
		_, err := ch.QueueDeclare(name, true, false, false, false, all)
		return err
	})
}

// Publish sends persistent messages to a queue and waits for the broker to confirm them.
func (r *RabbitMQ) Publish(ctx context.Context, queue string, messages ...amqp.Publishing) error {
	return r.Do(func(ch *amqp.Channel) (err error) {
		if err := ch.Confirm(false); err != nil {
			return err
		}
		confirms := make([]*amqp.DeferredConfirmation, len(messages))
		for i, m := range messages {
			m.DeliveryMode = amqp.Persistent
			if confirms[i], err = ch.PublishWithDeferredConfirm("", queue, false, false, m); err != nil {
				return err
			}
		}
		for i, c := range confirms {
			if ok, err := c.WaitContext(ctx); !ok {
				return errors.Join(fmt.Errorf("message %d to %s was not confirmed", i, queue), err)
			}
		}
		return nil
	})
}

// Ready returns the number of messages in a queue, not counting those that a consumer holds.
func (r *RabbitMQ) Ready(queue string) (n int, err error) {
	err = r.Do(func(ch *amqp.Channel) error {
		q, err := ch.QueueDeclarePassive(queue, true, false, false, false, nil)
		n = q.Messages
		return err
	})
	return n, err
}

// Take waits for n messages and removes them from a queue.
func (r *RabbitMQ) Take(ctx context.Context, queue string, n int) (messages []amqp.Delivery, err error) {
	ctx, cancel := context.WithTimeout(ctx, startTimeout)
	defer cancel()
	err = r.Do(func(ch *amqp.Channel) error {
		if err := ch.Qos(min(n, 1000), 0, false); err != nil {
			return err
		}
		deliveries, err := ch.Consume(queue, "", false, false, false, false, nil)
		if err != nil {
			return err
		}
		for len(messages) < n {
			select {
			case d, ok := <-deliveries:
				if !ok {
					return amqp.ErrClosed
				}
				messages = append(messages, d)
				if err := d.Ack(false); err != nil {
					return err
				}
			case <-ctx.Done():
				return fmt.Errorf("got %d of %d messages from %s: %w", len(messages), n, queue, ctx.Err())
			}
		}
		return ch.Close() // waits until the broker has seen the acknowledgements
	})
	return messages, err
}
