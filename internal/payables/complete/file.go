package complete

import (
	"bytes"
	"encoding/base64"
	"encoding/xml"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/doc/amounts"
	"github.com/edigw/edigw/internal/doc/codelist"
	"github.com/edigw/edigw/internal/doc/en16931"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/format/docwrite/ubl"
	"github.com/edigw/edigw/internal/format/xmldoc"
)

// The marks by which a reader of the file finds what the gateway has added.
const (
	KeyDescription = "document_key" // describes the supporting document whose ID is the key
	OriginalID     = "original"     // is the ID of the supporting document that embeds the original
	DerivedNote    = "Derived by edigw, not stated by the supplier:"

	InstalmentDescription = "instalment"    // its ID is a date and an amount, such as "2027-01-10 59.50"
	TaxSchemeDescription  = "tax_scheme"    // its ID is GST; it is absent for VAT
	TermsDescription      = "payment_terms" // its ID is "unread"; see Result.UnreadTerms
)

var markDescriptions = []string{KeyDescription, InstalmentDescription, TaxSchemeDescription, TermsDescription}

// maxNoted limits the derived values that the note lists. Each mapped item is one.
const maxNoted = 50

// The usual sizes of the parts of a file.
const (
	headerBytes = 5000
	lineBytes   = 800
)

// write writes and checks the file. The note of derived values includes the writer's own, so it is filled in afterwards.
func (c *completion) write() error {
	texts, warnings := c.d.Detail.Texts, c.r.Warnings
	additions := ubl.Additions{VendorNumber: c.r.VendorNumber, Attachments: c.attachments()}
	var draft bytes.Buffer
	draft.Grow(headerBytes + lineBytes*len(c.d.Lines) + base64.StdEncoding.EncodedLen(int(c.in.Original.size())))
	c.d.Detail.Texts = append(texts, model.Text{Role: "note", Text: DerivedNote})
	remarks, err := ubl.WriteWith(&draft, c.d, additions)
	c.d.Detail.Texts = texts
	if err != nil {
		return err
	}
	if c.takeRemarks(remarks); !c.r.Complete() {
		c.r.Warnings = warnings // there is no file that could lack its original
		return nil
	}
	placeholder := noteElement(DerivedNote)
	at := bytes.LastIndex(draft.Bytes(), placeholder) // it follows the sender's notes
	if at < 0 {
		return errors.New("the file has no note of derived values")
	}
	file := slices.Replace(draft.Bytes(), at, at+len(placeholder), c.addNote()...)
	if err := c.check(file); err != nil || !c.r.Complete() {
		return err
	}
	c.r.UBL, c.r.Document = file, c.d
	return nil
}

// noteElement returns a note of the document as package ubl writes it. The notes of lines are indented further.
func noteElement(text string) []byte {
	element := bytes.NewBufferString("\n  <cbc:Note>")
	_ = xml.EscapeText(element, []byte(text)) // writing to a buffer cannot fail
	element.WriteString("</cbc:Note>")
	return element.Bytes()
}

var totalNames = map[string]string{
	"BT-106": "the line total is not the sum of the lines",
	"BT-107": "the allowance total is not the sum of the allowances",
	"BT-108": "the charge total is not the sum of the charges",
	"BT-109": "the total without tax is not the lines minus allowances plus charges",
	"BT-110": "the tax total is not the sum of the taxes",
	"BT-112": "the total with tax is not the total without tax plus the tax",
	"BT-115": "the amount due does not follow from the other totals",
	"BG-22":  "its amounts are in different currencies",
}

// takeRemarks records the writer's derived values, and the first contradiction. The others follow from it.
func (c *completion) takeRemarks(remarks []ubl.Remark) {
	for _, r := range remarks {
		switch {
		case r.Kind == ubl.Derived:
			c.derive(r.Term, FromInvoice, "%s", r.Text)
		case r.Term == "BT-117": // completeTaxes has verified it, and allows for rounding in each of many lines
		case r.Kind == ubl.Inconsistent && !slices.ContainsFunc(c.r.Missing, func(g Gap) bool { return g.Code == GapTotals }):
			c.miss(Gap{Code: GapTotals, Term: r.Term, Text: "the invoice does not add up: " + totalNames[r.Term], Remedy: askSupplier})
		}
	}
}

// addNote adds the note of derived values to the document, if there are any, and returns its element.
func (c *completion) addNote() []byte {
	if len(c.r.Derived) == 0 {
		return nil
	}
	lines := []string{DerivedNote}
	for _, v := range c.r.Derived[:min(len(c.r.Derived), maxNoted)] {
		lines = append(lines, "- "+v.String())
	}
	if more := len(c.r.Derived) - maxNoted; more > 0 {
		lines = append(lines, fmt.Sprintf("- and %d more", more))
	}
	note := model.Text{Role: "note", Text: strings.Join(lines, "\n")}
	conformText(&note)
	c.d.Detail.Texts = append(c.d.Detail.Texts, note)
	if note.Subject != "" {
		return noteElement("#" + note.Subject + "#" + note.Text)
	}
	return noteElement(note.Text)
}

// attachments returns the marks, the original, and the files that an XML original embeds.
func (c *completion) attachments() []ubl.Attachment {
	list := []ubl.Attachment{{ID: c.in.Key.String(), Description: KeyDescription}}
	for _, i := range c.r.Instalments {
		list = append(list, ubl.Attachment{ID: i.String(), Description: InstalmentDescription})
	}
	if c.r.TaxScheme != "VAT" {
		list = append(list, ubl.Attachment{ID: c.r.TaxScheme, Description: TaxSchemeDescription})
	}
	if c.r.UnreadTerms {
		list = append(list, ubl.Attachment{ID: "unread", Description: TermsDescription})
	}
	o, v := c.in.Original, c.d.Detail.Invoice
	// A sender must not be able to supply a mark or an original of its own.
	v.Supporting = slices.DeleteFunc(slices.Clone(v.Supporting), func(s model.Supporting) bool {
		return slices.Contains(markDescriptions, strings.TrimSpace(s.Description)) || strings.TrimSpace(s.ID) == OriginalID
	})
	switch {
	case o == nil:
		c.warn(Gap{Code: GapOriginal, Term: "BT-125", Text: "the original is not attached, because its payload is not available",
			Remedy: "take it from your archive if the ERP needs it"})
		return list
	case o.Content == nil || len(o.Content) > MaxOriginal:
		c.warn(Gap{Code: GapOriginal, Term: "BT-125", Text: "the original is not attached, because it is too large",
			Remedy: "download it from the document's message"})
		return append(list, ubl.Attachment{ID: OriginalID, Description: "The invoice as received is too large to attach"})
	}
	original := ubl.Attachment{ID: OriginalID, Description: "The invoice as received (" + o.MediaType + ")",
		FileName: o.Name, MediaType: o.MediaType, Content: o.Content}
	if o.Excerpt {
		original.Description += ", without the other messages of its interchange"
	}
	if !codelist.MediaTypes.Has(o.MediaType) {
		original.MediaType = "text/csv" // the only type of text that BR-CL-24 allows
	}
	list = append(list, original)
	if o.MediaType != mediaXML || o.Excerpt {
		return list
	}
	room := int64(MaxOriginal - len(o.Content))
	v.Supporting = slices.DeleteFunc(v.Supporting, func(s model.Supporting) bool {
		var content bytes.Buffer
		if s.Attachment == 0 || s.ID == "" || s.Size > room || !codelist.MediaTypes.Has(s.MediaType) ||
			xmldoc.Extract(&content, bytes.NewReader(o.Content), s.Attachment) != nil {
			return false // it remains a reference, and its content remains in the original
		}
		room -= s.Size
		list = append(list, ubl.Attachment{ID: s.ID, Description: s.Description, MediaType: s.MediaType, Content: content.Bytes(),
			FileName: fmt.Sprintf("attachment-%d%s", s.Attachment, extensions[s.MediaType])})
		return true
	})
	return list
}

var extensions = map[string]string{
	mediaPDF: ".pdf", "image/png": ".png", "image/jpeg": ".jpg", "text/csv": ".csv",
	"application/vnd.oasis.opendocument.spreadsheet":                    ".ods",
	"application/vnd.openxmlformats-officedocument.spreadsheetml.sheet": ".xlsx",
}

// check reads the file back, compares its amount due with the stored document's, and validates it.
func (c *completion) check(file []byte) error {
	if c.in.SkipRules && len(file) <= smallBytes { // far below the limits of an XML document, so it need not be parsed
		_, totals, _ := bytes.Cut(file, []byte("<cac:LegalMonetaryTotal>"))
		c.checkTotal(firstText(totals, "PayableAmount"))
		return nil
	}
	p := edi.Bytes(file)
	ic, err := xmldoc.Split(p, 0, func() (*edi.Interchange, error) { return nil, errors.New("the file is not UBL") })
	read := false
	if err == nil {
		err = xmldoc.Scan(p, ic, func(_ int, b *edi.Body) error {
			read = true
			c.checkTotal(b.XML.Root.Child("LegalMonetaryTotal", "PayableAmount").Text())
			if !c.in.SkipRules {
				c.validate(b.XML.Root)
			}
			return nil
		})
	}
	if err != nil && edi.AsError(err) == nil {
		return fmt.Errorf("read the completed file: %w", err)
	}
	if !read {
		c.miss(Gap{Code: GapDocument, Text: "the UBL file exceeds the limits of an XML document", Remedy: enterByHand})
	}
	return nil
}

// firstText returns the text of the first basic component with a name. It relies on the prefixes and escaping of package ubl.
func firstText(file []byte, name string) string {
	before, _, found := bytes.Cut(file, []byte("</cbc:"+name+">"))
	if !found {
		return ""
	}
	return string(before[bytes.LastIndexByte(before, '>')+1:])
}

func (c *completion) checkTotal(text string) {
	totals := &c.in.Document.Totals
	stated := totals.Payable
	if !stated.Valid() && totals.TaxInclusive.Valid() {
		stated = amounts.DueOf(totals)
	}
	written, fault := model.ParseNumber(text)
	if c.reversed {
		written = model.Neg(written)
	}
	if fault != nil || stated.Valid() && model.Sub(stated, written).Sign() != 0 {
		c.miss(Gap{Code: GapTotals, Term: "BT-115", Text: "the invoice does not add up to its total", Remedy: askSupplier})
	}
}

var needsTaxID = regexp.MustCompile(`^BR-(S|Z|E|G|AF|AG)-0[234]$`)
var needsBothIDs = regexp.MustCompile(`^BR-(AE|IC)-0[234]$`)

func (c *completion) validate(root edi.Element) {
	c.r.Conforms = true
	en16931.Core.Validate(root, func(en16931.Set) bool { return false }, func(v en16931.Violation) {
		if v.Advisory {
			return
		}
		c.r.Conforms = false
		register, organisation := "add it to the supplier register", "add it to the organisation's settings"
		if c.foreignBuyer {
			organisation = "if the buyer is your company, add its identifier to the organisation"
		}
		g := Gap{Code: GapSupplier, Term: v.Rule, Remedy: register}
		switch rule := v.Rule; {
		case rule == "BR-06":
			g.Text = "EN 16931 requires the seller's name"
		case rule == "BR-08" || rule == "BR-09":
			g.Text = "EN 16931 requires the seller's country"
		case rule == "BR-CO-26":
			g.Text = "EN 16931 requires an identifier of the seller"
		case needsTaxID.MatchString(rule):
			g.Text = "EN 16931 requires the seller's VAT identifier"
		case needsBothIDs.MatchString(rule):
			g.Text, g.Remedy = "EN 16931 requires the VAT identifiers of seller and buyer", "add them to the supplier register and the organisation"
		case rule == "BR-07":
			g.Code, g.Text, g.Remedy = GapBuyer, "EN 16931 requires the buyer's name", organisation
		case rule == "BR-10" || rule == "BR-11":
			g.Code, g.Text, g.Remedy = GapBuyer, "EN 16931 requires the buyer's country", organisation
		case slices.ContainsFunc(c.r.Warnings, func(g Gap) bool { return g.Term == rule }):
			return
		default:
			g.Code, g.Text, g.Remedy = GapRule, v.Text(), "ask the supplier to correct it if the ERP refuses the file"
		}
		c.warn(g)
	})
}
