package unwrap

import (
	"bytes"
	"cmp"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/format/unwrap/copies"
	"github.com/edigw/edigw/internal/format/unwrap/email"
	"github.com/edigw/edigw/internal/format/unwrap/filekind"
)

// unpacker writes the documents in one container, at any depth, and gives every file in it an outcome. One file never
// prevents the others from being read, unless it exhausts a limit.
type unpacker struct {
	out       *output
	entries   []*entry
	documents int
	scopes    int               // the number of messages and folders so far
	seen      map[[32]byte]bool // digests of the documents
	displayed map[reference]bool
	copies    copies.Index

	mayBeFile bool           // see Options.AcceptsFiles
	postponed []func() error // examine the text files, which is needed only beside a document
}

// reference is a content ID within one email.
type reference struct {
	message   int
	contentID string
}

// place is the position of a file among the containers.
type place struct {
	copies.Scope
	parent         *entry
	depth, nesting int // as listed, and without forwarded emails
}

// entry is a file with its outcome, which is provisional until the whole container has been read.
type entry struct {
	File
	place
	number    int // its value of Part.File
	name      string
	digest    [32]byte
	kind      filekind.Kind
	contentID string

	fault     *edi.Error // why it is unread; an error if it could hold a structured document, else a warning
	mayBeCopy bool
	quoted    *input // the text of an email with an interchange in it
}

func (e *entry) set(outcome, reason, detail string) {
	e.Outcome, e.Reason, e.Detail, e.fault = outcome, reason, displayable(detail, 500), nil
}

// skip records that a file is unread because of an *edi.Error. It returns any other error.
func (e *entry) skip(err error) error {
	fault := edi.AsError(err)
	if fault == nil {
		return err
	}
	e.set(Unread, reasonOf(fault), fault.Text)
	e.fault = fault
	return nil
}

// unpack unwraps the outermost container.
func (out *output) unpack(w wrapped) error {
	u := &unpacker{out: out, seen: map[[32]byte]bool{}, displayed: map[reference]bool{}}
	u.mayBeFile = out.AcceptsFiles && w.by.name == FormatZIP
	defer func(file int) { out.file = file }(out.file)
	root, inside := &entry{}, place{nesting: 1}
	if w.by.name != FormatEmail { // the list of an email starts with its parts
		root, inside.depth = u.add(member{}, place{}), 1
		root.Bytes = w.size()
	}
	if err := u.open(root, w.by.open, member{input: w.input}, inside); err != nil {
		return err
	}
	if err := u.readPostponed(); err != nil {
		return err
	}
	if err := u.resolve(); err != nil {
		return err
	}
	out.file = 0
	for _, e := range u.entries {
		out.files = append(out.files, e.File)
	}
	if root.fault != nil {
		return u.refuse(w, root.fault.Code, root.fault.Text)
	}
	return u.report(w)
}

func (u *unpacker) add(m member, at place) *entry {
	e := &entry{place: at, number: len(u.out.files) + len(u.entries) + 1, name: m.name, contentID: m.contentID}
	if m.outcome != nil {
		e.File = *m.outcome
	}
	e.Name, e.MediaType, e.Depth = displayable(m.name, 200), displayable(m.media, 100), at.depth
	u.entries = append(u.entries, e)
	return e
}

// open reads the files of container m, whose entry is e.
func (u *unpacker) open(e *entry, open func(*allowance, member) (contents, error), m member, inside place) error {
	if inside.nesting > maxNesting {
		return e.skip(exceeds("more than %d containers are nested", maxNesting))
	}
	left := u.out.left
	c, err := open(left, m)
	switch {
	case errors.Is(err, errDetached):
		e.set(Ignored, ReasonSignature, "a detached signature, which is not checked")
		return nil
	case errors.Is(err, errOffice):
		u.mayBeCopy(e)
		return e.skip(unsupported(filekind.Office))
	case err != nil:
		return e.skip(err)
	case len(c.members) > left.files:
		return e.skip(tooManyFiles())
	}
	left.files -= len(c.members)
	e.set(Opened, "", c.detail)
	if inside.parent = e; c.folder {
		u.scopes++
		inside.Folder = u.scopes
	}
	messages := map[int]int{0: inside.Message}
	for i, m := range c.members {
		if _, known := messages[m.message]; !known {
			u.scopes++
			messages[m.message] = u.scopes
		}
		at := inside
		at.Message, at.depth = messages[m.message], inside.depth+m.level
		if err := u.read(m, at); err != nil {
			return err
		}
		c.members[i] = member{} // releases its content
	}
	return nil
}

// read gives a file its entry.
func (u *unpacker) read(m member, at place) (err error) {
	e := u.add(m, at)
	switch {
	case m.outcome != nil:
		return nil
	case m.fault != nil:
		return e.skip(m.fault)
	case u.out.left.examined < 0:
		return e.skip(tooMuchText())
	case m.load != nil:
		if m.input, err = m.load(); err != nil {
			return e.skip(err)
		}
	}
	if e.digest, err = m.payload.Digest(m.from, m.size()); err != nil {
		return err
	}
	e.Bytes, e.SHA256 = m.size(), hex.EncodeToString(e.digest[:])
	head, err := m.head(filekind.HeadSize)
	if err != nil {
		return err
	}
	e.kind = filekind.Of(head)
	w, err := locate(m.input)
	inside := place{Scope: at.Scope, depth: at.depth + 1, nesting: at.nesting + 1}
	switch {
	case err != nil:
		return err
	case w.by != nil && w.by.open != nil:
		return u.open(e, w.by.open, m, inside)
	case bytes.HasPrefix(head, []byte(zipLocalHeader)): // an office document, or a damaged archive that starts like one
		return u.open(e, openZIP, m, inside)
	case m.signed && email.LeadsEntity(head):
		return u.open(e, openEmail, m, inside)
	case bytes.HasPrefix(head, []byte(gzipMagic)):
		return u.open(e, openGzip, m, inside)
	case w.by != nil:
		return u.readPDF(e, m, w.input)
	}
	return u.readFile(e, m)
}

// resolve settles the outcomes that depend on other files.
func (u *unpacker) resolve() error {
	// An interchange may follow a cover note. That is weak evidence, so it counts only if nothing else could be the document.
	onlyQuoted := u.documents == 0 && !slices.ContainsFunc(u.entries, func(e *entry) bool {
		return e.kind == filekind.PDF || e.kind == filekind.XML && e.Outcome == Unread
	})
	for _, e := range u.entries {
		switch {
		case e.quoted != nil && onlyQuoted:
			if err := u.write(e, *e.quoted); err != nil {
				return err
			}
			e.Reason = cmp.Or(e.Reason, ReasonInText)
		case e.kind == filekind.Image && e.mayBeCopy && u.displayed[reference{e.Message, e.contentID}]:
			e.set(Ignored, ReasonDisplayed, displayedImage)
		case e.fault == nil || e.Reason != ReasonUnsupported || e.kind == filekind.PDF && !e.mayBeCopy:
		case u.copies.IsEmbedded(e.digest):
			e.set(Copy, ReasonEmbedded, "a document of this delivery embeds the same file")
		case e.mayBeCopy && e.kind != filekind.Image && u.copies.IsNamedAfterDocument(e.copy()):
			e.set(Copy, ReasonNamed, "it is named after a document of this delivery; the contents are not compared")
		}
	}
	return nil
}

func (e *entry) copy() copies.File {
	return copies.File{Scope: e.Scope, Name: e.name, Digest: e.digest, PDF: e.kind == filekind.PDF}
}

// maxListed is the number of files that the finding about a container without a document describes.
const maxListed = 5

// report refuses a container without a document, or else reports each file that could be a further invoice.
func (u *unpacker) report(w wrapped) error {
	isEmail := w.by.name == FormatEmail
	unread := slices.DeleteFunc(slices.Clone(u.entries), func(e *entry) bool { return e.fault == nil })
	if u.documents > 0 {
		for _, e := range unread {
			fault := &edi.Error{Code: CodeFileUnread, Severity: e.fault.Severity, Value: w.by.name, Text: e.describe(isEmail)}
			if isEmail {
				fault.Code, fault.Severity = CodeAttachmentUnread, edi.SeverityWarning
			}
			u.out.endPart(Part{Source: &Source{SHA256: e.digest}, Fault: fault})
		}
		return nil
	}
	code, text := CodeNoDocument, ""
	for i, e := range unread {
		if i < maxListed {
			text += ". " + e.describe(isEmail)
		}
		switch {
		case e.Reason == ReasonLimit:
			code = CodeLimit
		case e.fault.Severity >= edi.SeverityError && code == CodeNoDocument:
			code = CodeUnreadable
		}
	}
	if isEmail {
		return u.refuse(w, CodeEmailWithoutInvoice, "the email has no attachment with a structured invoice"+text)
	}
	return u.refuse(w, code, "the "+w.by.name+" data has no file with a structured document"+text)
}

func (u *unpacker) refuse(w wrapped, code, text string) error {
	if code == edi.CodeFormat { // an office document
		code = CodeNoDocument
	}
	return u.out.refuse(w.input, &edi.Error{Code: code, Severity: edi.SeverityError, Value: w.by.name, Text: text})
}

// describe names an unread file and the reason.
func (e *entry) describe(inEmail bool) string {
	what := "A file"
	switch {
	case e.Name != "" && inEmail:
		what = fmt.Sprintf("Attachment %.100q", e.Name)
	case e.Name != "":
		what = fmt.Sprintf("File %.100q", e.Name)
	case inEmail:
		what = "A part of the email"
	}
	if e.parent != nil && e.parent.Name != "" {
		what += fmt.Sprintf(" in %.100q", e.parent.Name)
	}
	return what + " was not read: " + e.fault.Text
}
