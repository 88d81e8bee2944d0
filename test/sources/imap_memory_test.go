//go:build integration && long

package sources_test

import (
	"bytes"
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"testing"
	"time"

	"github.com/edigw/edigw/bench/site"
	"github.com/edigw/edigw/internal/testkit/dovecot"
	"github.com/edigw/edigw/internal/testkit/mailtest"
	"github.com/edigw/edigw/internal/testkit/pdftest"
	"github.com/edigw/edigw/internal/testkit/wait"
)

var mailedPDF = flag.Int("mailed-pdf", 2_000_000, "bytes of the PDF in TestMailedPDFStaysWithinTheMemoryLimit")

// The long form is `make big-mail`.
func TestMailedPDFStaysWithinTheMemoryLimit(t *testing.T) {
	server, g := dovecot.Start(t), newGateway(t)
	g.addMailSource(server)
	file := pdftest.PDF{Files: []pdftest.File{pdftest.Invoice(mailtest.CII("RE-1", mailtest.IBAN))}, Image: *mailedPDF}.Bytes()
	server.Deliver(mailtest.Sign(t, "muster.example", mailtest.Mail("billing@muster.example", "RE-1", mailtest.File("a.pdf", file))))
	pid := g.process.Pid()
	stopSampling := sampleMemory(t, pid)
	wait.Until(t, "the email is processed", func() bool { return len(server.Messages("Processed")) > 0 })
	together := stopSampling()
	alone, err := site.PeakMemory(pid)
	check(t, err)
	t.Logf("PDF of %d bytes: %d MiB for the gateway, %d MiB with its worker", len(file), alone>>20, together>>20)
	if max(alone, together) > 256<<20 {
		t.Error("the peak memory exceeds 256 MiB")
	}
	g.awaitCount(1, "document where state = 'live'")
	var posted struct {
		Items []struct {
			ID string `json:"document_id"`
		}
	}
	check(t, json.Unmarshal(g.run("", "documents", "list", "-o", "json"), &posted))
	if !bytes.Equal(g.run("", "documents", "pdf", posted.Items[0].ID), file) {
		t.Error("the stored PDF differs")
	}
}

// sampleMemory samples the resident size of a process and its children. stop returns the largest sum in bytes.
func sampleMemory(t *testing.T, pid int) (stop func() int64) {
	ctx, cancel := context.WithCancel(t.Context())
	result := make(chan int64, 1)
	go func() {
		var peak int64
		for ; ctx.Err() == nil; time.Sleep(10 * time.Millisecond) {
			children, _ := site.Children(pid) // a process may exit at any time, which only loses a sample
			sum := residentMemory(pid)
			for _, child := range children {
				worker, _ := site.PeakMemory(child)
				sum += worker
			}
			peak = max(peak, sum)
		}
		result <- peak
	}()
	return func() int64 {
		cancel()
		return <-result
	}
}

// residentMemory returns the current resident size of a running process in bytes.
func residentMemory(pid int) int64 {
	var total, resident int64
	text, _ := os.ReadFile(fmt.Sprintf("/proc/%d/statm", pid)) // site.PeakMemory reports a process that has exited
	_, _ = fmt.Sscan(string(text), &total, &resident)
	return resident * int64(os.Getpagesize())
}
