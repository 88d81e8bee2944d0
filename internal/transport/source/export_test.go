package source

import (
	"bytes"
	"context"
	"time"

	"github.com/edigw/edigw/edi"
)

// SetInterval changes how often the runner polls.
func (r *Runner) SetInterval(d time.Duration) { r.interval = d }

// SetPoisonAttempts shortens the retries of a record that causes internal errors.
func (e *Env) SetPoisonAttempts(n int) { e.poisonAttempts = n }

// SetOverdueAfter changes how long a message must be held before RabbitMQ's consumer timeout can apply to it.
func (e *Env) SetOverdueAfter(d time.Duration) { e.overdueAfter = d }

// ErrConsumerTimeout ends a subscription that RabbitMQ has cancelled after its consumer timeout.
var ErrConsumerTimeout = errConsumerTimeout

// SetOpen replaces the connectors of all sources.
func (r *Runner) SetOpen(open func(*Env) (Connector, error)) { r.open = open }

// StoreMail receives an email from an authenticated partner.
func (e *Env) StoreMail(ctx context.Context, content []byte, partner string) error {
	m, err := newMail(edi.Bytes(content))
	if err != nil {
		return err
	}
	return e.storeMail(ctx, m, partner)
}

// RemovedFile returns the record of a file that its server has removed during the download.
func RemovedFile(content []byte) *Record {
	return &Record{Reader: bytes.NewReader(content), Size: -1, removed: func() bool { return true }}
}
