package main

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"time"

	"github.com/edigw/edigw/bench/invoic"
	"github.com/edigw/edigw/bench/site"
	"github.com/edigw/edigw/internal/testkit/pdftest"
)

const (
	typicalPDF = 150_000
	largePDF   = 50_000_000
	// pdfMemoryBound applies to the gateway and its worker together, for the large PDF.
	pdfMemoryBound = 256 << 20
	// pdfObjects is the number of small objects in the typical PDF, such as fonts and structure elements.
	pdfObjects = 60
)

// hybridPDF returns a PDF of about the given size that embeds xml without compression, so that a request can change the
// invoice number in place.
func hybridPDF(xml []byte, size int) []byte {
	p := pdftest.PDF{Files: []pdftest.File{{Name: "xrechnung.xml", Content: xml, Plain: true}}}
	for i := range pdfObjects {
		p.Objects = append(p.Objects, fmt.Sprintf("<< /Type /StructElem /S /P /K [%d] /Lang (de-DE) >>", i))
	}
	p.Image = size - len(p.Bytes())
	return p.Bytes()
}

// pdf compares receiving a hybrid PDF with receiving its XML, and measures the memory for a large PDF.
func (b *bench) pdf(ctx context.Context) error {
	return b.withSite(ctx, b.pdfRates, func(ctx context.Context) error {
		peak, err := b.pdfMemory(ctx)
		fmt.Printf("peak memory of the gateway and its PDF worker for a PDF of %d MB: %d MiB (bound: %d)\n",
			largePDF/1_000_000, peak>>20, pdfMemoryBound>>20)
		if err == nil && peak > pdfMemoryBound {
			err = errors.New("the peak memory exceeds its bound")
		}
		return err
	})
}

func (b *bench) pdfRates(ctx context.Context) error {
	kinds := [...]struct {
		name                             string
		size                             int
		rate, gateway, workers, database []float64 // per round; CPU time in microseconds per invoice
	}{{name: "XML, 20 lines"}, {name: "in a 150 kB PDF", size: typicalPDF}}
	next := int64(2) // 1 is the large invoice
	for round := range b.rounds + 1 {
		for i := range kinds {
			k := &kinds[i]
			before, err := site.TreeCPU(b.gateway.Pid)
			if err != nil {
				return err
			}
			m, err := b.measure(ctx, load{Address: b.gateway.Address, Clients: xmlClients, Seconds: b.seconds, From: next, Status: 201,
				UBLLines: 20, PDFSize: k.size})
			if err != nil {
				return fmt.Errorf("%s: %w", k.name, err)
			}
			after, err := site.TreeCPU(b.gateway.Pid)
			if err != nil {
				return err
			}
			if next += m.Messages + xmlClients; round > 0 { // the first round warms up
				n := float64(m.Messages)
				k.rate = append(k.rate, n/m.Seconds)
				k.gateway = append(k.gateway, float64(m.gateway.Microseconds())/n)
				k.workers = append(k.workers, float64((after-before-m.gateway).Microseconds())/n)
				k.database = append(k.database, float64(m.database.Microseconds())/n)
			}
		}
	}
	fmt.Printf("%-16s %12s %14s %16s %16s %16s\n", "", "invoices/s", "range", "gateway CPU, µs", "worker CPU, µs", "database CPU, µs")
	for _, k := range kinds {
		fmt.Printf("%-16s %12.0f %14s %16.0f %16.0f %16.0f\n", k.name, median(k.rate), formatRange(k.rate, 0),
			median(k.gateway), median(k.workers), median(k.database))
	}
	fmt.Printf("PDF rate / XML rate: %.2f\n", median(kinds[1].rate)/median(kinds[0].rate))
	return nil
}

// pdfMemory posts and downloads a large PDF. It returns the peak memory of the gateway and its worker together.
func (b *bench) pdfMemory(ctx context.Context) (int64, error) {
	file := hybridPDF(invoic.UBL(1, 20, nil), largePDF)
	posted := make(chan error, 1)
	go func() { posted <- post(ctx, b.gateway.Address, file) }()
	var together int64 // the worker exits once it has read a large PDF, so it is sampled meanwhile
	for len(posted) == 0 {
		children, _ := site.Children(b.gateway.Pid) // a failure shows as no sample at all
		for _, pid := range children {
			gateway, _ := site.PeakMemory(b.gateway.Pid)         // a failure recurs below
			if worker, err := site.PeakMemory(pid); err == nil { // otherwise it has exited
				together = max(together, gateway+worker)
			}
		}
		time.Sleep(time.Millisecond)
	}
	if err := <-posted; err != nil {
		return 0, err
	}
	if together == 0 {
		return 0, errors.New("no PDF worker was seen")
	}
	var id string
	if err := b.site.Pool.QueryRow(ctx, `select document_id::text from document where number = 'RE000000000001'`).Scan(&id); err != nil {
		return 0, err
	}
	sum := sha256.New()
	download := exec.CommandContext(ctx, b.program, "documents", "pdf", id, "--data-dir", b.gateway.DataDir())
	download.Stdout, download.Stderr = sum, os.Stderr
	if err := download.Run(); err != nil {
		return 0, fmt.Errorf("download the PDF: %w", err)
	}
	if want := sha256.Sum256(file); !bytes.Equal(sum.Sum(nil), want[:]) {
		return 0, errors.New("the downloaded PDF differs from the one that was sent")
	}
	alone, err := site.PeakMemory(b.gateway.Pid)
	return max(together, alone), err
}
