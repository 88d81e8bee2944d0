package wssec

import (
	"strings"

	"github.com/beevik/etree"

	"github.com/edigw/edigw/as4/infoset"
)

// Envelope is a parsed SOAP envelope. Each of the elements below occurs at most once. Nothing in the envelope can be
// trusted until Verify has succeeded.
type Envelope struct {
	SOAP      string         // envelope namespace: SOAP12 or SOAP11 (the AS4 profile, §2.1, allows only SOAP12)
	Root      *etree.Element // S12:Envelope
	Header    *etree.Element // S12:Header; an empty element if there is none
	Body      *etree.Element // S12:Body
	Messaging *etree.Element // eb:Messaging; nil if there is none, as in a bare SOAP Fault
	Security  *etree.Element // wsse:Security; nil if there is none

	ids    map[string]*etree.Element
	proved *proved // cached by Authenticate
}

// Read parses the SOAP part of a message. The text must be UTF-8, must be within the limits in infoset.Header, and must
// not contain a DTD or processing instructions (SOAP 1.2 part 1 §5). Every error is a *Fault with reason Malformed.
//
// To prevent signature wrapping (McIntosh and Austel 2005), Read rejects a second Header, Body, eb:Messaging or
// wsse:Security anywhere in the document, and any ID that two elements share, regardless of the name of the ID
// attribute.
func Read(text []byte) (*Envelope, error) {
	doc, err := infoset.Parse(text, infoset.Header)
	if err != nil {
		return nil, &Fault{Reason: Malformed, Detail: "the SOAP part cannot be read: " + err.Error()}
	}
	e := &Envelope{Root: doc.Root(), ids: map[string]*etree.Element{}}
	e.SOAP = infoset.NameOf(e.Root).Space
	if e.Root.Tag != "Envelope" || e.SOAP != SOAP12 && e.SOAP != SOAP11 {
		return nil, malformed("the root element is %s, expected %s (SOAP 1.2)", infoset.NameOf(e.Root), infoset.Name{Space: SOAP12, Local: "Envelope"})
	}
	if err := e.places(); err != nil {
		return nil, err
	}
	return e, e.walk(e.Root, false)
}

// places locates the Header, Body, eb:Messaging and wsse:Security elements. An envelope must contain an optional
// Header, then a Body, and nothing else (SOAP 1.2 part 1 §5.1).
func (e *Envelope) places() error {
	for _, child := range e.Root.ChildElements() {
		switch {
		case infoset.Is(child, e.soap("Header")) && e.Header == nil && e.Body == nil:
			e.Header = child
		case infoset.Is(child, e.soap("Body")) && e.Body == nil:
			e.Body = child
		default:
			return malformed("the envelope contains an unexpected %s; expected one Header followed by one Body", infoset.NameOf(child))
		}
	}
	if e.Body == nil {
		return malformed("the envelope has no Body")
	}
	if e.Header == nil { // it is optional, and a bare Fault has none
		e.Header = etree.NewElement("Header")
		return nil
	}
	var err error
	if e.Messaging, err = infoset.Child(e.Header, messaging); err != nil {
		return malformed("%v", err)
	}
	// Several Security headers would have to address different actors (WSS 1.1 §5), which AS4 does not use.
	if e.Security, err = infoset.Child(e.Header, wsse("Security")); err != nil {
		return malformed("%v", err)
	}
	return nil
}

// walk indexes elements by ID, and rejects duplicate IDs and misplaced envelope elements. If copied is set, as it is
// within a receipt, placement is not checked.
func (e *Envelope) walk(at *etree.Element, copied bool) error {
	for i := range at.Attr {
		a := &at.Attr[i]
		if !identifies(a) {
			continue
		}
		if other := e.ids[a.Value]; other != nil && other != at {
			return malformed("the ID %q is used by both %s and %s: IDs must be unique", a.Value, other.FullTag(), at.FullTag())
		}
		e.ids[a.Value] = at
	}
	for _, child := range at.ChildElements() {
		if !copied && e.misplaced(child) {
			return malformed("%s is not allowed within %s", infoset.NameOf(child), at.FullTag())
		}
		// QUIRK: a receipt may contain a complete copy of the message that it acknowledges.
		isReceipt := infoset.Is(child, infoset.Name{Space: EBMS3, Local: "Receipt"})
		if err := e.walk(child, copied || isReceipt); err != nil {
			return err
		}
	}
	return nil
}

// identifies reports whether any implementation might treat a as an ID: wsu:Id, xml:id or the Id of XML Signature and
// XML Encryption. Prefix and case are ignored.
func identifies(a *etree.Attr) bool {
	_, declaration := prefixOf(a)
	return !declaration && strings.EqualFold(a.Key, "id")
}

func prefixOf(a *etree.Attr) (string, bool) {
	if a.Space == "xmlns" {
		return a.Key, true
	}
	return "", a.Space == "" && a.Key == "xmlns"
}

// soap returns a name in the envelope's SOAP namespace.
func (e *Envelope) soap(local string) infoset.Name { return infoset.Name{Space: e.SOAP, Local: local} }

func (e *Envelope) misplaced(at *etree.Element) bool {
	switch at.Tag { // avoid the namespace lookup for other tags
	case "Envelope", "Header", "Body", "Security", "Messaging":
	default:
		return false
	}
	switch infoset.NameOf(at) {
	case e.soap("Envelope"), e.soap("Header"), e.soap("Body"), wsse("Security"), messaging:
		return at != e.Header && at != e.Body && at != e.Security && at != e.Messaging
	}
	return false
}
