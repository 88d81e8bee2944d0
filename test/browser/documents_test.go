//go:build integration && linux

package browser_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"
)

func documentsTour(t *testing.T) {
	s := newSite(t).withPartners()
	b := s.signedIn("ada", "admin")
	invoice := sample(t, "invoice.x12", "000000901", "2001")
	s.send("cedar-mill", invoice, 201)
	s.send("cedar-mill", sample(t, "invoice.x12", "000000902", "2002", "TDS*198160", "TDS*199160", "*P*>", "*T*>"), 201)
	s.send("muster-kaffee", sample(t, "invoice.edi", "4711", "1001"), 201)
	s.send("muster-kaffee", sample(t, "invoice.edi", "4712", "1003", "QTY+47:24", "QTY+47:dozen"), 422)
	s.send("papierwerk", sample(t, "despatch.edi", "77", "3001"), 201)

	b.open("/documents")
	b.sees("INV-2001", "1 981.60 USD", "1 warning", "Test", "Despatch advice")
	b.look("documents")
	b.submit("#search", "class", "despatch")
	b.lacks("INV-2001")
	b.follow("[data-row] a")
	if nested := eval[int](b, `() => document.querySelectorAll(".document-tree li li li").length`); nested == 0 {
		t.Error("the packages are not nested")
	}
	b.look("document-despatch")

	b.open("/documents?number_prefix=INV-2002")
	b.follow("[data-row] a")
	b.sees("test document", "Unexplained difference derived 10.00 USD")
	b.look("document-unexplained")

	b.open("/documents?number_prefix=INV-2001")
	b.follow("[data-row] a")
	b.sees("derived 1 488.00", "Freight 40.00 USD", "Amount due 1 981.60 USD", "Warehouse 2", "Net 30 days")
	b.lacks("Unexplained")
	if got := b.messagesDownload("#original"); strings.TrimSpace(got) != strings.TrimSpace(invoice) {
		t.Errorf("the original is %q", got)
	}

	const a4 = 720 // printable width in CSS pixels
	act(b, chromedp.EmulateViewport(a4, 1000))
	_, err := chromedp.Call(b.ctx, emulation.SetEmulatedMedia, emulation.SetEmulatedMediaParams{Media: "print"})
	check(t, err)
	b.sees("Line Item Quantity Price Tax Amount")
	if strings.Contains(b.text("main"), "Download") {
		t.Error("the download buttons are printed")
	}
	if *screenshots != "" {
		check(t, os.WriteFile(filepath.Join(*screenshots, "document-print.png"), act(b, chromedp.FullScreenshot(100)), 0o644))
	}
	_, err = chromedp.Call(b.ctx, emulation.SetEmulatedMedia, emulation.SetEmulatedMediaParams{})
	check(t, err)

	b.open("/messages?q=re-100")
	b.sees("RE-1001", "RE-1003")
	b.look("messages-prefix")
}
