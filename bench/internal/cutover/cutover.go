// Package cutover tests the migration guide, docs/partners/import-keys.md. A third-party gateway receives a history of
// invoices. edigw imports its files and key through the command line, and takes its address. The sender, whose settings
// never change, then resends some invoices, changes others, and restarts its control references for new ones.
//
// The commands bench/as2 and bench/as4 supply the peers.
package cutover

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/edigw/edigw/bench/peers"
)

// size is the number of interchanges of each kind on one connection. The suppliers of a hub share them equally.
type size struct{ history, resent, changed, fresh int }

// sizeOf returns the size for `make interop` if short is set, and otherwise that for `make cutover`.
func sizeOf(short bool) size {
	if short {
		return size{history: 10, resent: 4, changed: 2, fresh: 4}
	}
	return size{history: 1000, resent: 100, changed: 10, fresh: 100}
}

// Response is the transport response that a sender must get.
type Response int

const (
	Accepted Response = iota // a signed, positive MDN or receipt for the content that was sent
	Rejected                 // a signed MDN or error that rejects the content
	TryLater                 // status 503
)

// Message is one transmission of an interchange.
type Message struct {
	TransportID string // the part of the Message-ID or MessageId before the @
	File        string // path of the payload
}

// Connection is a partner that has a transport: a supplier, or a hub.
type Connection struct {
	Name      string   // in the report
	Partner   string   // partner ID
	Flags     []string // of `partners add`, for the transport
	SpeaksFor []string // partner IDs of a hub's suppliers

	// Send sends a message to Previous.Address, and fails unless the sender verifies the wanted response.
	Send func(m Message, want Response) error

	// Acknowledgements returns the payloads that a hub has received since the last call.
	Acknowledgements func() ([][]byte, error)
}

// Previous is the running gateway that edigw replaces.
type Previous struct {
	Organisation string        // ID of the receiving organisation in edigw
	Address      string        // host:port
	Paths        string        // the environment variable with which edigw serves the same URL path, as NAME=VALUE
	Keys         []Key         // of the organisation
	Certificates []Certificate // of every connection

	// Files waits until the given number of messages is stored, and returns the folder to import.
	Files func(ctx context.Context, received int) (string, error)
	Stop  func() error
}

// Key is an entry of a PKCS#12 store.
type Key struct{ Store, Entry, Password, Purposes string }

// Certificate is a partner's certificate file.
type Certificate struct{ File, Purposes string }

// Test is one cut-over.
type Test struct {
	Program     string // edigw binary; "" builds the working tree
	Short       bool   // send only a few interchanges
	Previous    Previous
	Connections []Connection
	Tally       *peers.Tally
}

// run is the state of a Test.
type run struct {
	Test
	gateway  *gateway
	traffic  []*traffic // by connection
	received int        // by the previous gateway
}

// Run performs the cut-over, which includes stopping the previous gateway. It reports wrong results to the tally, and
// returns an error if a step of the migration fails.
func (t Test) Run(ctx context.Context) (err error) {
	r := &run{Test: t}
	r.Previous.Stop = sync.OnceValue(t.Previous.Stop)
	defer func() { err = errors.Join(err, r.Previous.Stop()) }()
	r.traffic = plan(t.Connections, sizeOf(t.Short), time.Now().UTC())
	if r.gateway, err = startGateway(ctx, t.Program); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, r.gateway.Close(context.WithoutCancel(ctx))) }()
	if err := r.migrate(ctx); err != nil {
		return fmt.Errorf("cut-over: %w", err)
	}
	for _, c := range r.traffic {
		r.report(c, "%d resent are accepted", len(c.resent), r.send(c, c.resent, Accepted))
		r.report(c, "%d changed are rejected", len(c.changed), r.send(c, c.changed, Rejected))
		r.report(c, "%d new with reused references are accepted", len(c.fresh), r.send(c, c.fresh, Accepted))
	}
	for _, c := range r.traffic {
		r.report(c, "the translator has only the %d new, unchanged", len(c.fresh), r.checkTranslator(ctx, c))
		if c.isHub() {
			r.report(c, "%d CONTRL return through the hub", len(c.fresh), r.checkAcknowledgements(ctx, c))
		}
		r.report(c, "the queue has only the %d changed", len(c.changed), r.checkQueue(ctx, c))
	}
	return ctx.Err()
}

// migrate follows steps 1 to 6 of the guide. The previous gateway goes on receiving after the first import.
func (r *run) migrate(ctx context.Context) error {
	g := r.gateway
	total := sizeOf(r.Short).history
	early := total * 9 / 10
	if err := r.sendHistory(0, early); err != nil {
		return err
	}
	if err := g.addPartners(ctx, r.Previous.Organisation, r.traffic); err != nil {
		return err
	}
	if err := g.importKeys(ctx, r.Previous, r.traffic); err != nil {
		return err
	}
	if err := r.importFiles(ctx); err != nil {
		return err
	}
	if err := g.feedTranslator(ctx, r.traffic); err != nil {
		return err
	}
	if err := g.continueControlNumbers(ctx, r.traffic); err != nil {
		return err
	}
	if err := r.sendHistory(early, total); err != nil {
		return err
	}
	return r.switchOver(ctx)
}

// switchOver is step 6 of the guide.
func (r *run) switchOver(ctx context.Context) error {
	if err := r.gateway.setState(ctx, r.traffic, "paused"); err != nil {
		return err
	}
	folder, err := r.Previous.Files(ctx, r.received)
	if err != nil {
		return err
	}
	if err := r.Previous.Stop(); err != nil {
		return err
	}
	if err := r.gateway.importFiles(ctx, folder, r.received); err != nil {
		return err
	}
	if err := r.gateway.takeAddress(ctx, r.Previous); err != nil {
		return err
	}
	for _, c := range r.traffic {
		r.report(c, "%d received and imported; 503 while paused", len(c.history), r.send(c, c.fresh[:1], TryLater))
	}
	return r.gateway.setState(ctx, r.traffic, "active")
}

func (r *run) importFiles(ctx context.Context) error {
	folder, err := r.Previous.Files(ctx, r.received)
	if err != nil {
		return err
	}
	return r.gateway.importFiles(ctx, folder, r.received)
}

// sendHistory sends a part of each connection's history to the previous gateway.
func (r *run) sendHistory(from, to int) error {
	for _, c := range r.traffic {
		if err := r.send(c, c.history[from:to], Accepted); err != nil {
			return fmt.Errorf("send to the previous gateway: %w", err)
		}
		r.received += to - from
	}
	return nil
}

// send sends the interchanges in order, and stops at the first wrong response.
func (r *run) send(c *traffic, list []interchange, want Response) error {
	for _, ic := range list {
		file := filepath.Join(r.gateway.Site.Dir, ic.transportID+".edi")
		if err := os.WriteFile(file, ic.content(), 0o600); err != nil {
			return err
		}
		if err := c.Send(Message{TransportID: ic.transportID, File: file}, want); err != nil {
			return fmt.Errorf("%s: %w", ic.transportID, err)
		}
	}
	return nil
}

func (r *run) report(c *traffic, format string, count int, failure error) {
	r.Tally.Says("cut-over, "+c.Name+": "+fmt.Sprintf(format, count), failure)
}
