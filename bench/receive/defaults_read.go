package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"path"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/transport/client"
)

const (
	manyPartners = 500
	readInvoices = 500 // stored for each workload, and read in each round
	feedPage     = 500 // events, as in the manual's reader
)

// invoiceReader reads the invoices of a side through its API, and checks them.
type invoiceReader struct {
	*side
	api  *client.Client
	ids  []string
	seen map[string]bool // in the current pass
}

// readInvoice holds the checked fields of a document.
type readInvoice struct {
	ID    string `json:"document_id"`
	Lines []struct {
		Detail struct{ Dates []struct{} }
	}
}

// reading is one way to read all invoices.
type reading struct {
	name string
	read func(*invoiceReader, context.Context) error
}

func (b *bench) readSingly(ctx context.Context, sides []*side) error {
	return b.measureReading(ctx, sides, manyPartners,
		reading{"One invoice among 500 partners", (*invoiceReader).singly})
}

func (b *bench) readFeed(ctx context.Context, sides []*side) error {
	return b.measureReading(ctx, sides, costPartners,
		reading{"An invoice from the feed with its documents", (*invoiceReader).feedWithDocuments},
		reading{"An invoice from the feed and its own request", (*invoiceReader).feedAndRequests})
}

// readExport exports one partner's invoices, which fill the export's batches.
func (b *bench) readExport(ctx context.Context, sides []*side) error {
	return b.measureReading(ctx, sides, 1, reading{"An exported invoice of one partner", (*invoiceReader).export})
}

// readSparseExport exports partners that have less than one batch each.
func (b *bench) readSparseExport(ctx context.Context, sides []*side) error {
	return b.measureReading(ctx, sides, costPartners, reading{"An exported invoice of 20 partners", (*invoiceReader).export})
}

// measureReading stores invoices of some partners, and meters each way to read them after a round that warms up.
func (b *bench) measureReading(ctx context.Context, sides []*side, partners int, ways ...reading) error {
	readers := map[*side]*invoiceReader{}
	for _, s := range sides {
		readers[s] = &invoiceReader{side: s}
		if err := readers[s].fill(ctx, partners, b.scaled(readInvoices)); err != nil {
			return err
		}
	}
	for round := range 1 + b.rounds {
		for _, way := range ways {
			for _, s := range inTurn(sides, round) {
				used, err := readers[s].pass(ctx, way)
				if err != nil {
					return err
				}
				if round > 0 {
					s.record(way.name+", CPU ms", used.cpuEach())
					s.record(way.name+", gateway only", milliseconds(used.gateway)/float64(used.invoices))
				}
			}
		}
	}
	return nil
}

func (r *invoiceReader) fill(ctx context.Context, partners int, invoices int64) error {
	jobs, err := jobsOf(ctx, r.site)
	if err != nil {
		return err
	}
	r.sent = invoices
	_, err = load{Address: r.gateway.Address, Clients: limitClients, Seconds: 3600, Most: invoices, From: 1,
		Status: http.StatusCreated, Senders: partners, Random: true}.run()
	if err != nil {
		return err
	}
	if err := errors.Join(r.await(ctx, jobs...), r.meterAutovacuum(ctx, &resources{})); err != nil {
		return err
	}
	rows, err := r.site.Pool.Query(ctx, `select document_id::text from document order by document_id`)
	if err != nil {
		return err
	}
	if r.ids, err = pgx.CollectRows(rows, pgx.RowTo[string]); err != nil {
		return err
	}
	r.api, err = client.New(client.Endpoint{DataDir: r.gateway.DataDir()})
	return err
}

// pass reads every invoice once.
func (r *invoiceReader) pass(ctx context.Context, way reading) (used resources, err error) {
	r.seen = map[string]bool{}
	if err := r.meter(ctx, &used, r.sent, func() error { return way.read(r, ctx) }); err != nil {
		return used, err
	}
	for _, id := range r.ids {
		if !r.seen[id] {
			return used, fmt.Errorf("invoice %s was not read", id)
		}
	}
	return used, nil
}

func (r *invoiceReader) take(d readInvoice) error {
	if r.seen[d.ID] || len(d.Lines) != 20 || len(d.Lines[19].Detail.Dates) == 0 {
		return fmt.Errorf("invoice %q with %d lines is repeated or incomplete", d.ID, len(d.Lines))
	}
	r.seen[d.ID] = true
	return nil
}

func (r *invoiceReader) fetch(ctx context.Context, id string) error {
	var d readInvoice
	if _, err := r.api.Call(ctx, http.MethodGet, "/documents/"+id, nil, nil, &d); err != nil {
		return err
	}
	return r.take(d)
}

func (r *invoiceReader) singly(ctx context.Context) error {
	for _, id := range r.ids {
		if err := r.fetch(ctx, id); err != nil {
			return err
		}
	}
	return nil
}

// feedWithDocuments falls back to one request for each document if the gateway does not know include_document.
func (r *invoiceReader) feedWithDocuments(ctx context.Context) error {
	err := r.feed(ctx, url.Values{"include_document": {"true"}})
	if p, ok := errors.AsType[*client.Problem](err); ok && path.Base(p.Type) == "unknown-parameter" {
		return r.feedAndRequests(ctx)
	}
	return err
}

func (r *invoiceReader) feedAndRequests(ctx context.Context) error { return r.feed(ctx, url.Values{}) }

func (r *invoiceReader) feed(ctx context.Context, query url.Values) error {
	query.Set("type", "document.*")
	query.Set("limit", fmt.Sprint(feedPage))
	for more := true; more; {
		var page struct {
			Items []struct {
				Data struct {
					ID       string `json:"document_id"`
					Document readInvoice
				}
			}
			Next string
			More bool
		}
		_, err := r.api.Call(ctx, http.MethodGet, "/events", query, nil, &page)
		for i := 0; i < len(page.Items) && err == nil; i++ {
			if data := page.Items[i].Data; query.Has("include_document") {
				err = r.take(data.Document)
			} else {
				err = r.fetch(ctx, data.ID)
			}
		}
		if err != nil {
			return err
		}
		query.Set("after", page.Next)
		more = page.More
	}
	return nil
}

func (r *invoiceReader) export(ctx context.Context) error {
	text, err := r.api.Call(ctx, http.MethodGet, "/documents/export", nil, nil, nil)
	if err != nil {
		return err
	}
	for line := range bytes.Lines(text) {
		var d readInvoice
		if err := json.Unmarshal(line, &d); err != nil {
			return err
		}
		if err := r.take(d); err != nil {
			return err
		}
	}
	return nil
}
