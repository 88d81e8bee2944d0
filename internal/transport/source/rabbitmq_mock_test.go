package source_test

import (
	"bytes"
	"encoding/binary"
	"io"
	"net"
	"sync"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"
)

// AMQP 0-9-1 methods: the class ID in the upper half, and the method ID in the lower.
const (
	connectionStart   uint32 = 10<<16 | 10
	connectionStartOK uint32 = 10<<16 | 11
	connectionTune    uint32 = 10<<16 | 30
	connectionOpen    uint32 = 10<<16 | 40
	connectionClose   uint32 = 10<<16 | 50
	channelOpen       uint32 = 20<<16 | 10
	channelClose      uint32 = 20<<16 | 40
	queueDeclare      uint32 = 50<<16 | 10
	basicQos          uint32 = 60<<16 | 10
	basicConsume      uint32 = 60<<16 | 20
	basicCancel       uint32 = 60<<16 | 30
	basicDeliver      uint32 = 60<<16 | 60
	basicAck          uint32 = 60<<16 | 80
)

const consumerTag = "edigw-in"

// queueState is the response to a passive declaration.
type queueState struct {
	deleted             bool
	messages, consumers uint32
}

// mockRabbit is a broker with one queue. It delivers its message to every subscription, and cancels one on request.
type mockRabbit struct {
	address, version string
	message          []byte // nil if the queue is empty

	mu          sync.Mutex
	conn        net.Conn
	channel     uint16       // of the subscription
	states      []queueState // the next responses; the last one repeats
	inspections int          // since the cancellation
	acks        int
}

func newMockRabbit(t *testing.T, version string, message []byte) *mockRabbit {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = listener.Close() })
	m := &mockRabbit{address: listener.Addr().String(), version: version, message: message, states: []queueState{{}}}
	go func() {
		for conn, err := listener.Accept(); err == nil; conn, err = listener.Accept() {
			m.serve(conn)
		}
	}()
	return m
}

func (m *mockRabbit) serve(conn net.Conn) {
	defer func() { _ = conn.Close() }()
	if _, err := io.CopyN(io.Discard, conn, 8); err != nil { // the protocol header
		return
	}
	m.mu.Lock()
	m.conn = conn
	properties := amqpFields("version", byte('S'), []byte(m.version))
	m.method(0, connectionStart, byte(0), byte(9), properties, []byte("PLAIN"), []byte("en_US"))
	m.mu.Unlock()
	for {
		var header struct {
			Type    byte
			Channel uint16
			Size    uint32
		}
		if binary.Read(conn, binary.BigEndian, &header) != nil {
			return
		}
		payload := make([]byte, header.Size+1)
		if _, err := io.ReadFull(conn, payload); err != nil {
			return
		}
		if header.Type == 1 {
			m.respond(header.Channel, binary.BigEndian.Uint32(payload), payload[4:])
		}
	}
}

// respond handles a method. The ID of each confirmation follows that of its request.
func (m *mockRabbit) respond(channel uint16, method uint32, arguments []byte) {
	m.mu.Lock()
	defer m.mu.Unlock()
	switch method {
	case connectionStartOK:
		m.method(0, connectionTune, uint16(2047), uint32(128<<10), uint16(0))
	case connectionOpen:
		m.method(0, method+1, "")
	case channelOpen:
		m.method(channel, method+1, []byte{})
	case connectionClose, channelClose, basicQos:
		m.method(channel, method+1)
	case queueDeclare:
		if passive := arguments[3+arguments[2]]&1 != 0; !passive {
			m.method(channel, channelClose, uint16(amqp.AccessRefused), "ACCESS_REFUSED", method)
			return
		}
		state := m.states[0]
		m.states = m.states[min(1, len(m.states)-1):]
		m.inspections++
		if state.deleted {
			m.method(channel, channelClose, uint16(amqp.NotFound), "NOT_FOUND", method)
		} else {
			m.method(channel, method+1, "in", state.messages, state.consumers)
		}
	case basicConsume:
		m.channel = channel
		m.method(channel, method+1, consumerTag)
		if m.message != nil {
			m.method(channel, basicDeliver, consumerTag, uint64(1), byte(0), "", "in")
			m.frame(2, channel, amqpFields(uint16(60), uint16(0), uint64(len(m.message)), uint16(0)))
			m.frame(3, channel, m.message)
		}
	case basicAck:
		m.acks++
	}
}

// cancel cancels the subscription, and sets the responses to the following passive declarations.
func (m *mockRabbit) cancel(states []queueState) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.states, m.inspections = states, 0
	m.method(m.channel, basicCancel, consumerTag, byte(1))
}

func (m *mockRabbit) counts() (inspections, acks int) {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.inspections, m.acks
}

func (m *mockRabbit) method(channel uint16, fields ...any) {
	m.frame(1, channel, amqpFields(fields...))
}

func (m *mockRabbit) frame(kind byte, channel uint16, payload []byte) {
	_, _ = m.conn.Write(amqpFields(kind, channel, payload, byte(0xce))) // the client may have disconnected
}

// amqpFields encodes a string as a short string, bytes as a long string, and integers in their own size.
func amqpFields(fields ...any) []byte {
	var b bytes.Buffer
	for _, field := range fields {
		switch field := field.(type) {
		case string:
			b.WriteByte(byte(len(field)))
			b.WriteString(field)
		case []byte:
			b.Write(binary.BigEndian.AppendUint32(nil, uint32(len(field))))
			b.Write(field)
		default:
			_ = binary.Write(&b, binary.BigEndian, field) // integers have a fixed size
		}
	}
	return b.Bytes()
}
