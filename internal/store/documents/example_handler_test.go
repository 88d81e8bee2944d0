package documents_test

import (
	"fmt"
	"log"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/edifact"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/format/mapping"
	"github.com/edigw/edigw/internal/format/readers"
	"github.com/edigw/edigw/internal/format/segments"
)

// mapMessages maps each message of an EDIFACT interchange with the handler for its type, as the gateway does, and
// passes the results to use.
func mapMessages(handlers []mapping.Handler, text string, use func(*model.Document, []*edi.Error)) {
	payload := edi.Bytes([]byte(text))
	var r edifact.Reader
	ic, err := r.Split(payload, 0)
	if err != nil {
		log.Fatal(err)
	}
	err = r.Scan(payload, ic, func(i int, b *edi.Body) error {
		for _, h := range handlers {
			if h.Type == ic.Messages[i].Type.Type {
				use(h.Map(ic, i, b, nil))
			}
		}
		return nil
	})
	if err != nil {
		log.Fatal(err)
	}
}

// The built-in handlers map an invoice in any supported format to the same Document.
func ExampleHandlers() {
	const invoic = "UNB+UNOC:3+SELLER+BUYER+261129:1015+REF1'UNH+1+INVOIC:D:96A:UN'" +
		"BGM+380+RE-1001+9'DTM+137:20261129:102'NAD+SU+9520001000010::9'NAD+BY+9520002000019::9'CUX+2:EUR:4'" +
		"LIN+1'IMD+F++:::Coffee'QTY+47:4'MOA+203:50'PRI+AAA:12.5'" +
		"UNS+S'MOA+77:50'UNT+14+1'UNZ+1+REF1'"

	mapMessages(readers.Handlers(), invoic, func(d *model.Document, findings []*edi.Error) {
		if d == nil {
			log.Fatal(findings) // at least one has severity error
		}
		fmt.Println(d.Class, d.Number, d.IssueDate, "from", d.Issuer.Value)
		for _, line := range d.Lines {
			fmt.Println(line.Quantity, "x", line.Description, "=", line.NetAmount, d.Currency)
		}
	})
	// Output:
	// invoice RE-1001 2026-11-29 from 9520001000010
	// 4 x Coffee = 50 EUR
}

// A custom handler adds a message type. This one builds on Generic, which keeps every segment, and rejects a price
// catalogue that has no number. To use it in a gateway, append it to Gateway.Handlers.
func ExampleHandler() {
	catalogue := mapping.Handler{
		Type:  "PRICAT",
		Class: model.ClassGeneric,
		Map: func(ic *edi.Interchange, i int, b *edi.Body, _ *mapping.Reading) (*model.Document, []*edi.Error) {
			d, findings := segments.Generic(ic, i, b)
			if d != nil && d.Number == "" {
				return nil, append(findings, &edi.Error{Severity: edi.SeverityError, Code: "catalogue-number-missing",
					Location: edi.Location{Tag: "BGM"}, Text: "the catalogue has no number"})
			}
			return d, findings
		},
	}

	const pricat = "UNB+UNOC:3+SELLER+BUYER+261129:1015+REF2'" +
		"UNH+1+PRICAT:D:96A:UN'BGM+9+CAT-7+9'UNT+3+1'" +
		"UNH+2+PRICAT:D:96A:UN'BGM+9++9'UNT+3+2'UNZ+2+REF2'"
	mapMessages(append(readers.Handlers(), catalogue), pricat, func(d *model.Document, findings []*edi.Error) {
		if d == nil {
			fmt.Println("rejected:", findings[len(findings)-1].Code)
			return
		}
		fmt.Println("mapped:", d.Number)
	})
	// Output:
	// mapped: CAT-7
	// rejected: catalogue-number-missing
}
