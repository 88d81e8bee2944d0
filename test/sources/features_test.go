//go:build integration

package sources_test

import (
	"archive/zip"
	"bytes"
	"encoding/csv"
	"encoding/json"
	"encoding/xml"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/testkit/broker"
	"github.com/edigw/edigw/internal/testkit/mailtest"
	"github.com/edigw/edigw/internal/testkit/wait"
)

const x12Partner = `
kind: Organisation
id: nordhandel-us
payment_checks: off
identifiers: [{qualifier: ZZ, id: NORDHANDEL}]
---
kind: Partner
id: cedar-mill
organisation: nordhandel-us
identifiers: [{qualifier: ZZ, id: CEDARMILL}]
`

// createdEvent is the part of a document.created event that all destinations and the feed share.
type createdEvent struct {
	Data struct {
		DocumentID string `json:"document_id"`
	}
}

// This covers the formats and outputs in the README, except email, which test/browser covers. The retention markers
// travel over every transport.
func TestInvoiceInEveryFormatReachesEveryOutput(t *testing.T) {
	t.Parallel()
	exportDir := t.TempDir()
	g := newGateway(t, "EDIGW_EXPORT_DIR="+exportDir)
	g.apply("partners", x12Partner)
	g.run("", "partners", "set", partner, "types=[INVOIC, UBL-INVOICE, CII-INVOICE, FATTURAPA]")
	g.secret("webhook", "whsec_"+strings.Repeat("c2VjcmV0", 6))
	g.secret("broker", broker.Password)

	invoices := []struct {
		format, partner, number string
		file                    []byte
	}{
		{"EDIFACT", partner, "RE-1001", example(t, "invoice.edi")},
		{"X12", "cedar-mill", "INV-41", example(t, "invoice.x12")},
		{"UBL", partner, "RE-1005", example(t, "invoice.xml")},
		{"CII", partner, "RE-2001", []byte(mailtest.CII("RE-2001", mailtest.IBAN))},
		{"Factur-X", partner, "RE-1006", example(t, "invoice.pdf")},
		{"FatturaPA", partner, "FT-41", example(t, "fattura.xml")},
	}
	var numbers []string
	for _, invoice := range invoices {
		token := strings.TrimSpace(string(g.run("", "partners", "token", invoice.partner, "--label", invoice.format)))
		g.post("/in/"+invoice.partner, invoice.file, http.Header{"Authorization": {"Bearer " + token}})
		numbers = append(numbers, invoice.number)
	}
	g.awaitCount(len(invoices), "document where state = 'live'")

	posted := make(chan []byte, 100)
	webhook := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		if body, err := io.ReadAll(r.Body); err == nil { // otherwise the gateway retries
			posted <- body
		}
	}))
	t.Cleanup(webhook.Close)
	topic := newTopic(t, 1)
	queue := createQueue(t, nil)
	for kind, settings := range map[string]string{
		"webhook": fmt.Sprintf("url: %q, secrets: [webhook]", webhook.URL),
		"folder":  "name: documents",
		"kafka":   fmt.Sprintf("brokers: [%q], topic: %s", broker.SharedKafka(t).Address, topic.name),
		"rabbitmq": fmt.Sprintf("brokers: [%q], queue: %s, user: %s, secret: broker",
			broker.SharedRabbitMQ(t).Address, queue, broker.User),
	} {
		g.apply("subscriptions", fmt.Sprintf("{name: %s, types: [document.created], from: beginning, %[1]s: {%s}}", kind, settings))
	}

	// expect ignores repeats, because events arrive at least once.
	expect := func(output string, got []string) {
		t.Helper()
		got = slices.Compact(slices.Sorted(slices.Values(got)))
		if want := slices.Sorted(slices.Values(numbers)); !slices.Equal(got, want) {
			t.Errorf("%s has the invoices %q, want %q", output, got, want)
		}
	}
	g.run("", "access", "users", "add", "reader", "--role", "consumer")
	token := strings.TrimSpace(string(g.run("", "access", "tokens", "create", "--role", "consumer", "--person", "reader")))
	get := func(path string, into any) {
		t.Helper()
		request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, "http://"+g.operations+"/api/v1"+path, nil)
		check(t, err)
		request.Header.Set("Authorization", "Bearer "+token)
		response, err := http.DefaultClient.Do(request)
		check(t, json.Unmarshal([]byte(successfulBody(t, response, err)), into))
	}
	// numberOf fetches the document of an event from the API.
	numberOf := func(body []byte) string {
		t.Helper()
		var event createdEvent
		check(t, json.Unmarshal(body, &event))
		var document struct{ Number string }
		get("/documents/"+event.Data.DocumentID, &document)
		return document.Number
	}
	// expectEvents calls read until it has returned an event for as many documents as were sent.
	expectEvents := func(output string, read func() [][]byte) {
		t.Helper()
		var got []string
		wait.Until(t, output+" has every invoice", func() bool {
			for _, body := range read() {
				if number := numberOf(body); !slices.Contains(got, number) {
					got = append(got, number)
				}
			}
			return len(got) >= len(invoices)
		})
		expect(output, got)
	}

	expectEvents("the feed", func() (bodies [][]byte) {
		var page struct{ Items []json.RawMessage }
		get("/events?type=document.created", &page)
		for _, item := range page.Items {
			bodies = append(bodies, item)
		}
		return bodies
	})
	expectEvents("the webhook", func() [][]byte { return [][]byte{wait.Receive(t, "the webhook gets an event", posted)} })
	expectEvents("the folder", func() (bodies [][]byte) {
		files, err := filepath.Glob(filepath.Join(exportDir, "documents", "*", "[^.]*.json"))
		check(t, err)
		for _, file := range files {
			body, err := os.ReadFile(file)
			check(t, err)
			bodies = append(bodies, body)
		}
		return bodies
	})
	expectEvents("Kafka", func() (bodies [][]byte) {
		for _, record := range topic.read(len(invoices)) {
			bodies = append(bodies, record.Value)
		}
		return bodies
	})
	expectEvents("RabbitMQ", func() [][]byte { return [][]byte{take(t, queue, 1)[0].Body} })
	expect("the CSV export", csvColumn(t, g.run("", "documents", "export", "--format", "csv"), "number"))
	expect("the UBL export", ublNumbers(t, g.run("", "documents", "export", "--format", "ubl")))
}

func csvColumn(t *testing.T, text []byte, name string) (values []string) {
	t.Helper()
	rows, err := csv.NewReader(bytes.NewReader(text)).ReadAll()
	check(t, err)
	column := slices.Index(rows[0], name)
	if column < 0 {
		t.Fatalf("there is no column %s in %q", name, rows[0])
	}
	for _, row := range rows[1:] {
		values = append(values, row[column])
	}
	return values
}

// ublNumbers returns the numbers of the invoices in a ZIP archive.
func ublNumbers(t *testing.T, archive []byte) (numbers []string) {
	t.Helper()
	files, err := zip.NewReader(bytes.NewReader(archive), int64(len(archive)))
	check(t, err)
	for _, file := range files.File {
		if filepath.Ext(file.Name) != ".xml" {
			continue
		}
		content, err := file.Open()
		check(t, err)
		var invoice struct {
			XMLName xml.Name `xml:"urn:oasis:names:specification:ubl:schema:xsd:Invoice-2 Invoice"`
			ID      string
		}
		check(t, xml.NewDecoder(content).Decode(&invoice))
		numbers = append(numbers, invoice.ID)
	}
	return numbers
}
