package main

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"os"
	"os/exec"
	"regexp"
	"strings"

	"github.com/edigw/edigw/bench/invoic"
	"github.com/edigw/edigw/bench/site"
)

const (
	xmlClients = 32
	// largeAttachment makes an invoice of 50 MB once it is encoded in base64.
	largeAttachment = 37_500_000
)

// xml compares receiving UBL with receiving the same INVOIC, and measures how its cost grows with size.
func (b *bench) xml(ctx context.Context) error { return b.withSite(ctx, b.xmlRates, b.xmlMemory) }

// withSite runs each measurement against a gateway process of its own, on one new site.
func (b *bench) withSite(ctx context.Context, measurements ...func(context.Context) error) (err error) {
	if b.site, err = site.Open(ctx, nil); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, b.site.Close(context.WithoutCancel(ctx))) }()
	if b.program == "" {
		if b.program, err = b.site.Build(ctx); err != nil {
			return err
		}
	}
	for _, measure := range measurements {
		err = errors.Join(err, b.withGateway(ctx, measure))
	}
	return err
}

// withGateway runs measure against a new gateway process.
func (b *bench) withGateway(ctx context.Context, measure func(context.Context) error) (err error) {
	if b.gateway, err = b.site.Start(ctx, b.program); err != nil {
		return err
	}
	return errors.Join(measure(ctx), b.gateway.Stop())
}

func (b *bench) xmlRates(ctx context.Context) error {
	kinds := []struct {
		name                    string
		lines                   int
		rate, gateway, database []float64 // per round; CPU time in microseconds per invoice
	}{{name: "INVOIC, 20 lines"}, {name: "UBL, 20 lines", lines: 20}, {name: "UBL, 200 lines", lines: 200},
		{name: "UBL, 2,000 lines", lines: 2000}}
	next := int64(2) // 1 is the large invoice
	for round := range b.rounds + 1 {
		for i := range kinds {
			k := &kinds[i]
			l := load{Address: b.gateway.Address, Clients: xmlClients, Seconds: b.seconds, From: next, Status: 201, UBLLines: k.lines, BareLines: true}
			if k.lines > 200 {
				l.Clients = 2 // more would exceed the partner's share of memory
			}
			m, err := b.measure(ctx, l)
			if err != nil {
				return fmt.Errorf("%s: %w", k.name, err)
			}
			if next += m.Messages + xmlClients; round > 0 { // the first round warms up
				n := float64(m.Messages)
				k.rate = append(k.rate, n/m.Seconds)
				k.gateway = append(k.gateway, float64(m.gateway.Microseconds())/n)
				k.database = append(k.database, float64(m.database.Microseconds())/n)
			}
		}
	}
	fmt.Printf("%-18s %12s %14s %16s %16s\n", "", "invoices/s", "range", "gateway CPU, µs", "database CPU, µs")
	for _, k := range kinds {
		fmt.Printf("%-18s %12.0f %14s %16.0f %16.0f\n", k.name, median(k.rate), formatRange(k.rate, 0),
			median(k.gateway), median(k.database))
	}
	fmt.Printf("UBL rate / INVOIC rate: %.2f\n", median(kinds[1].rate)/median(kinds[0].rate))
	for i := 2; i < len(kinds); i++ {
		fmt.Printf("gateway CPU for %d lines / %d lines: %.1f\n", kinds[i].lines, kinds[i-1].lines,
			median(kinds[i].gateway)/median(kinds[i-1].gateway))
	}
	return nil
}

// xmlMemory posts a 50 MB invoice and downloads its attachment.
func (b *bench) xmlMemory(ctx context.Context) error {
	attachment := make([]byte, largeAttachment)
	_, _ = rand.NewChaCha8([32]byte{}).Read(attachment) // it never fails
	invoice := invoic.UBL(1, 20, attachment)
	if err := post(ctx, b.gateway.Address, invoice); err != nil {
		return err
	}
	received, err := site.PeakMemory(b.gateway.Pid)
	if err != nil {
		return err
	}
	var id string
	if err := b.site.Pool.QueryRow(ctx, `select document_id::text from document where number = 'RE000000000001'`).Scan(&id); err != nil {
		return err
	}
	sum := sha256.New()
	download := exec.CommandContext(ctx, b.program, "documents", "attachment", id, "--data-dir", b.gateway.DataDir())
	download.Stdout, download.Stderr = sum, os.Stderr
	if err := download.Run(); err != nil {
		return fmt.Errorf("download the attachment: %w", err)
	}
	if [32]byte(sum.Sum(nil)) != sha256.Sum256(attachment) {
		return errors.New("the downloaded attachment differs from the one that was sent")
	}
	downloaded, err := site.PeakMemory(b.gateway.Pid)
	fmt.Printf("peak memory for an invoice of %d MB: %d MiB after receiving, %d MiB after downloading its attachment\n",
		len(invoice)/1e6, received>>20, downloaded>>20)
	return err
}

// post delivers a new invoice as the default partner.
func post(ctx context.Context, address string, invoice []byte) error {
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, "http://"+address+"/in/"+site.Partner, bytes.NewReader(invoice))
	if err != nil {
		return err
	}
	request.Header.Set("Authorization", "Bearer "+site.Token)
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return err
	}
	text, err := io.ReadAll(response.Body)
	if err = errors.Join(err, response.Body.Close()); err == nil && response.StatusCode != http.StatusCreated {
		err = fmt.Errorf("post the large invoice: status %d: %.400s", response.StatusCode, text)
	}
	return err
}

// ublRequest is the request of the default partner for a UBL invoice. It is not safe for concurrent use.
type ublRequest struct {
	text    []byte
	key     int
	numbers []int // offsets of the digits of the instance identifier, the invoice number and the delivery note
}

// newUBLRequest embeds the invoice in a PDF if pdfSize is positive.
func newUBLRequest(address string, lines, pdfSize int) *ublRequest {
	const number = "RE000000000000"
	// Without a delivery note of its own, each invoice would be a possible duplicate of all the others.
	body := bytes.Replace(invoic.UBL(0, lines, nil), []byte(">LS-77120<"), []byte(">LS-"+number+"<"), 1)
	mediaType := "application/xml"
	if pdfSize > 0 {
		body, mediaType = hybridPDF(body, pdfSize), "application/pdf"
	}
	head := strings.Replace(requestHead(theOne, address, len(body)), "application/EDIFACT", mediaType, 1)
	text := append([]byte(head), body...)
	r := &ublRequest{text: text, key: strings.Index(head, keyTemplate) + 1}
	for _, at := range regexp.MustCompile(number).FindAllIndex(text, -1) {
		r.numbers = append(r.numbers, at[0]+len("RE"))
	}
	return r
}

// request returns invoice n under the key. The result is valid until the next call.
func (r *ublRequest) request(n, key int64) []byte {
	copy(r.text[r.key:], fmt.Sprintf("%012d", key))
	for _, at := range r.numbers {
		copy(r.text[at:], fmt.Sprintf("%012d", n))
	}
	return r.text
}
