package scan

import (
	"cmp"
	"errors"
	"slices"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/format/codec"
	"github.com/edigw/edigw/internal/format/mapping"
	"github.com/edigw/edigw/internal/format/readers"
	"github.com/edigw/edigw/internal/format/unwrap"
	"github.com/edigw/edigw/internal/format/unwrap/pdf"
	"github.com/edigw/edigw/internal/payables/matching/chain"
)

// delivery collects the content of a file that the gateway would receive as one payload.
type delivery struct {
	*pass
	file file
	text *gateway.Unwrapped // nil if nothing is wrapped

	messages int
	counts   map[string]int // of messages, by Source.Inside
	items    []*item
	others   int
	faults   []Unreadable
	unnamed  int // the faults about bytes whose format was not recognised
}

var errWrapped = errors.New("the file must be unwrapped")

func (p *pass) readDocuments(f file) {
	d := &delivery{pass: p, file: f, counts: map[string]int{}}
	container, err := unwrap.StartsWithContainer(f.Payload, nil)
	if err == nil && !container {
		err = gateway.Walk(f.Payload, p.formats, codec.Reading{}, d.readInterchange)
	}
	if container || errors.Is(err, errWrapped) {
		d = &delivery{pass: p, file: f, counts: map[string]int{}}
		err = d.readWrapped()
	}
	switch fault := edi.AsError(err); {
	case !p.first():
		return
	case fault != nil:
		d.addFault(f.source, BadContainer, fault.Text)
	case errors.Is(err, gateway.ErrTooMany):
		d.addFault(f.source, OverLimit, gateway.TooMany().Text)
	case err != nil:
		d.addFault(f.source, CannotOpen, describe(err))
	case d.messages > 0:
	case len(d.faults) == 0:
		d.addFault(f.source, UnknownFormat, "it contains no document")
	case !container && d.faults[0].Cause == UnknownFormat && p.hasLedgerHeader(f):
		p.readLedger(f)
		return
	case d.unnamed == len(d.faults):
		d.faults = []Unreadable{{f.source, UnknownFormat, "it is not an e-invoice, EDI file or ledger export"}}
	}
	d.commit()
}

func (d *delivery) readInterchange(format *codec.Format, ic *edi.Interchange, fault *edi.Error) error {
	if fault != nil {
		return d.skip(fault)
	}
	return d.readMessages(format, ic, d.file.Payload, d.file.source)
}

func (d *delivery) readMessages(format *codec.Format, ic *edi.Interchange, payload *edi.Payload, source Source) error {
	items, findings := map[int]*item{}, map[int]*edi.Error{}
	err := format.Scan(payload, ic, codec.Reading{}, func(i int, body *edi.Body) error {
		at := d.file.at.child(d.messages + i)
		known := d.wanted[at]
		if known == nil && !d.first() || !isCompared(ic, i) || firstError(ic.MessageErrors[i]) != nil {
			return nil
		}
		doc, found := readers.Map(ic, i, body, &mapping.Reading{})
		switch fault := firstError(found); {
		case doc == nil || fault != nil:
			findings[i] = fault
		case known == nil && !doc.Test:
			items[i] = d.itemOfDocument(doc, ic, i, at)
		case known != nil && known.content == doc.GuardContent():
			d.visit(known, doc)
		}
		return d.ctx.Err()
	})
	if err != nil {
		return err
	}
	before := d.counts[source.Inside]
	d.counts[source.Inside] += len(ic.Messages)
	d.messages += len(ic.Messages)
	if fault := firstError(ic.Errors); fault != nil {
		d.addFault(source, InvalidDocument, fault.Error())
		return nil
	}
	for i := range ic.Messages {
		source.Message = before + i + 1
		switch fault := cmp.Or(groupError(ic, i), firstError(ic.MessageErrors[i]), findings[i]); {
		case fault != nil:
			d.addFault(source, InvalidDocument, fault.Error())
		case items[i] == nil:
			d.others++
		default:
			items[i].Source = source
			d.items = append(d.items, items[i])
		}
	}
	return nil
}

func isCompared(ic *edi.Interchange, i int) bool {
	if ic.Messages[i].Type == nil {
		return false
	}
	class := msgtype.ClassOfType(ic.Messages[i].Type.Type)
	return class != nil && (class.Payable || slices.Contains(chain.Classes, class.Name))
}

// groupError returns the finding that rejects the functional group of message i, or nil.
func groupError(ic *edi.Interchange, i int) *edi.Error {
	if n := int(ic.Messages[i].Group); n >= 0 && n < len(ic.Groups) {
		return firstError(ic.Groups[n].Errors)
	}
	return nil
}

func firstError(findings []*edi.Error) *edi.Error {
	for _, e := range findings {
		if e.Severity >= edi.SeverityError {
			return e
		}
	}
	return nil
}

var causes = map[string]Cause{
	unwrap.CodeNoInvoice:           PlainPDF,
	unwrap.CodeNoDocument:          UnknownFormat,
	unwrap.CodeEmailWithoutInvoice: UnknownFormat,
	unwrap.CodeFileUnread:          UnknownFormat,
	unwrap.CodeAttachmentUnread:    UnknownFormat,
	unwrap.CodePDFAttachmentUnread: UnknownFormat,
	unwrap.CodeUnreadable:          BadContainer,
	unwrap.CodeEmailUnreadable:     BadContainer,
	pdf.CodeUnreadable:             BadContainer,
	unwrap.CodeLimit:               OverLimit,
	unwrap.CodeEmailLimit:          OverLimit,
	pdf.CodeLimit:                  OverLimit,
}

// skip records bytes that are no interchange, unless they are harmless text beside one.
func (d *delivery) skip(fault *edi.Error) error {
	switch {
	case d.text == nil && unwrap.Handles(fault):
		return errWrapped
	case fault.Outside() && fault.Code != edi.CodeFormat && fault.Severity < edi.SeverityError:
	case fault.Stray():
		if fault.Code != edi.CodeFormat {
			d.unnamed++
		}
		d.addFault(d.file.source, UnknownFormat, fault.Text)
	default:
		d.addFault(d.file.source, cmp.Or(causes[fault.Code], InvalidDocument), fault.Text)
	}
	return nil
}

func (d *delivery) addFault(source Source, cause Cause, detail string) {
	d.faults = append(d.faults, Unreadable{source, cause, detail})
}

// commit adds the content to the scan.
func (d *delivery) commit() {
	shorten := func(s Source) Source {
		if d.counts[s.Inside] == 1 {
			s.Message = 0
		}
		return s
	}
	for _, f := range d.faults {
		d.unreadable(shorten(f.Source), f.Cause, f.Detail)
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, x := range d.items {
		x.Source = shorten(x.Source)
		switch x.kind {
		case orderKind:
			d.result.Orders++
			d.orders = append(d.orders, x)
			continue
		case DespatchAdvice:
			d.result.Advices++
		default:
			d.result.Invoices++
		}
		d.documents = append(d.documents, x)
	}
	d.result.Others += d.others
}
