package unwrap

import (
	"crypto/sha256"
	"encoding/hex"
	"strings"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/format/unwrap/filekind"
	"github.com/edigw/edigw/internal/format/unwrap/pdf"
)

// readPDF reads the PDF that occupies the range in of file m.
func (u *unpacker) readPDF(e *entry, m member, in input) error {
	e.kind = filekind.PDF
	u.copies.AddFile(e.copy())
	content, err := u.out.pdfs.read(in)
	if err == nil {
		err = u.writePDF(e, m, in, content)
	} else if err = e.skip(err); err == nil && e.fault.Code == CodeNoInvoice {
		e.fault.Severity, e.mayBeCopy = edi.SeverityWarning, len(content.Unread) == 0
	}
	if err != nil {
		return err
	}
	below := e.place
	below.parent, below.depth = e, e.depth+1
	for _, f := range content.Unread { // their findings are those of the PDF
		u.add(member{name: f.Name, outcome: &File{Outcome: Unread, Reason: ReasonUnsupported, Detail: "it is " + f.What,
			SHA256: hex.EncodeToString(f.SHA256[:])}}, below)
	}
	if in.to == m.to {
		return nil
	}
	if u.out.left.files--; u.out.left.files < 0 {
		return u.add(member{name: m.name}, below).skip(tooManyFiles())
	}
	// Whatever follows the PDF, such as a second one, is a file of its own.
	return u.read(member{input: input{m.payload, in.to, m.to}, name: strings.TrimSuffix(m.name, appended) + appended}, e.place)
}

const appended = " (appended data)"

// writePDF writes the invoices of a PDF. Unlike bare XML, a repeated invoice is written again, so that its PDF is stored
// with the document.
func (u *unpacker) writePDF(e *entry, m member, in input, content pdf.Content) error {
	for _, invoice := range content.Invoices {
		u.seen[sha256.Sum256(invoice.XML)] = true
		if err := u.copies.AddDocument(e.copy(), whole(edi.Bytes(invoice.XML)).section()); err != nil {
			return err
		}
	}
	e.set(Found, "", "")
	u.documents++
	u.out.file = e.number
	return u.out.writePDF(in, content, m.envelope)
}

// write writes a file with interchanges or an XML document.
func (u *unpacker) write(e *entry, in input) error {
	switch {
	case u.seen[e.digest]:
		e.set(Copy, ReasonDuplicate, "this delivery has the same document in another file")
	case u.out.n+in.size() > u.out.start+u.out.limit:
		return e.skip(u.out.left.tooLarge())
	default:
		e.set(Found, "", "")
		u.seen[e.digest], u.out.file = true, e.number
		u.documents++
		if err := u.out.copy(in); err != nil {
			return err
		}
		u.out.endFile()
	}
	return u.copies.AddDocument(e.copy(), in.section())
}

// splitting is the result of splitting a file as if it were a payload of its own.
type splitting struct {
	found   bool       // it has an interchange or an XML document, which may be invalid
	first   bool       // nothing precedes that
	stray   *edi.Error // the first finding about other bytes, or the first that would reject the payload
	rejects bool       // those bytes could hold an interchange
}

func (u *unpacker) split(in input) (s splitting, err error) {
	var skipped int64
	err = u.out.Split(in.payload.Until(in.to), in.from, func(ic *edi.Interchange, fault *edi.Error) error {
		if fault == nil || !fault.Stray() || fault.Value == edi.FormatUTF16 { // the next layer converts UTF-16
			s.first = s.first || s.stray == nil && (fault == nil || !fault.Stray())
			s.found = true
			return nil
		}
		if !fault.Outside() || fault.Code != edi.CodeFormat || fault.Value == edi.FormatXML {
			skipped += min(ic.Length, 1<<20) // the splitter searches no more than that
		}
		if s.stray == nil || !fault.Outside() {
			s.stray, s.rejects = fault, !fault.Outside()
		}
		if s.rejects {
			return fault
		}
		return nil
	})
	if u.out.left.examined -= skipped; s.rejects {
		return s, nil
	}
	return s, err
}

// maxSdIMetadata is the size in bytes of the largest metadata file that is ignored. It allows for a signature.
const maxSdIMetadata = 16 << 10

const displayedImage = "an image that the text of the email displays"

// readFile reads a file that is neither a container nor a PDF. The splitter decides whether it is a document. If it is
// not, it is ignored only with evidence that it cannot be an invoice.
func (u *unpacker) readFile(e *entry, m member) error {
	s, err := u.split(m.input)
	if err != nil {
		return err
	}
	if e.kind == filekind.XML && !s.found && m.size() <= maxSdIMetadata {
		text, err := m.head(m.size())
		if err != nil {
			return err
		}
		if filekind.IsSdIMetadata(text) {
			e.set(Ignored, ReasonMetadata, "the metadata that the Italian exchange system (SdI) sends with an invoice")
			return nil
		}
	}
	// The splitter also finds an interchange in the middle of other files, such as a stored member of an office document.
	readable := s.found && !s.rejects && e.kind != filekind.HTML
	switch {
	case readable && (s.first || e.kind == filekind.EDI || e.kind == filekind.Text && !m.body):
		return u.write(e, m.input)
	case !s.found && s.stray == nil && (m.body || m.size() > 0):
		e.set(Ignored, ReasonEmpty, "it has only white space")
		return nil
	case !s.found && s.stray == nil:
		return e.skip(unreadable("it is empty; send the file again"))
	case u.mayBeFile && e.kind == filekind.Text && !s.found && !m.body:
		u.postponed = append(u.postponed, func() error { return u.readText(e, m) })
		return e.skip(unsupported(e.kind))
	case e.kind.IsText() && e.kind != filekind.EDI && (e.kind != filekind.XML || m.body):
		if readable && m.body && m.media != "text/html" {
			e.quoted = &m.input
		}
		return u.readText(e, m)
	case s.found && !s.rejects:
		return e.skip(unreadable("it is %s with an interchange inside it; send that as a file of its own", e.kind))
	case e.kind == filekind.Metadata && m.size() <= maxHeld:
		e.set(Ignored, ReasonMetadata, string(e.kind))
		return nil
	case e.kind == filekind.Image && !s.found && (!s.rejects || s.stray.Code == edi.CodeUnreadable): // or of a type that it does not know
		return readImage(e, m)
	case e.kind == filekind.Encrypted:
		return e.skip(unreadable(sendUnencrypted))
	case s.rejects:
		return e.skip(unreadable("%s", s.stray.Text))
	case e.kind == filekind.XML:
		return e.skip(&edi.Error{Code: edi.CodeFormat, Severity: edi.SeverityWarning, Text: s.stray.Text})
	}
	return e.skip(unsupported(e.kind))
}

// mayBeCopy marks a file that only a person can read. It is ignored if it turns out to belong to a document.
func (u *unpacker) mayBeCopy(e *entry) {
	e.mayBeCopy = true
	u.copies.AddFile(e.copy())
}

func readImage(e *entry, m member) error {
	switch alone, err := filekind.EndsProperly(m.section()); {
	case err != nil:
		return err
	case !alone:
		return e.skip(unsupported(filekind.Image + " that may have further pages or other data"))
	case m.displayed:
		e.set(Ignored, ReasonDisplayed, displayedImage)
	case filekind.IsIcon(m.section()):
		e.set(Ignored, ReasonIcon, "an image that is too small to be a page")
	default:
		e.mayBeCopy = true
		return e.skip(unsupported(filekind.Image + ", and there is no text recognition"))
	}
	return nil
}

// readPostponed examines the text files of an archive that has turned out to hold a document.
func (u *unpacker) readPostponed() error {
	if u.documents == 0 {
		return nil
	}
	for _, read := range u.postponed {
		if err := read(); err != nil {
			return err
		}
	}
	return nil
}

// readText reads text that is not a document.
func (u *unpacker) readText(e *entry, m member) error {
	if m.size() > u.out.left.examined {
		return e.skip(tooMuchText())
	}
	u.out.left.examined -= m.size()
	text, err := m.head(m.size())
	if err != nil {
		return err
	}
	if m.body {
		for _, id := range filekind.References(text) {
			u.displayed[reference{e.Message, id}] = true
		}
	}
	armoured, err := filekind.EndsProperly(m.section()) // a card or a signature, whose photograph or key is in base64
	if err != nil {
		return err
	}
	switch {
	case e.quoted != nil || filekind.ConcealsFile(text) || !armoured && filekind.HasBase64(text):
		err := e.skip(unreadable("it is text with a document or an encoded file inside it; send that as a file of its own"))
		if m.body {
			e.Reason = ReasonInText
		}
		return err
	case m.body:
		e.set(Ignored, ReasonBody, "the text of the email")
	case armoured && e.kind == filekind.Card:
		e.set(Ignored, ReasonCard, string(e.kind))
	case armoured && e.kind == filekind.Signature:
		e.set(Ignored, ReasonSignature, string(e.kind)+", which is not checked")
	case filekind.IsProse(text):
		e.set(Ignored, ReasonProse, "text without amounts")
	default:
		u.mayBeCopy(e)
		return e.skip(unsupported(e.kind + " with figures"))
	}
	return nil
}

func tooMuchText() *edi.Error {
	return exceeds("the delivery has more than %d bytes of text and unknown data", maxExamined)
}

// reasonOf returns the File.Reason for a fault.
func reasonOf(fault *edi.Error) string {
	switch fault.Code {
	case CodeLimit, CodeEmailLimit, pdf.CodeLimit:
		return ReasonLimit
	case edi.CodeFormat, CodeNoInvoice:
		return ReasonUnsupported
	}
	return ReasonUnreadable
}

// unsupported explains why a file of a kind is not read.
func unsupported(kind filekind.Kind) *edi.Error {
	return &edi.Error{Code: edi.CodeFormat, Severity: edi.SeverityWarning, Text: "it is " + string(kind) + "; send a structured invoice"}
}
