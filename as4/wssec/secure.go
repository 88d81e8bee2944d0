package wssec

import (
	"bytes"
	"errors"
	"fmt"

	"github.com/beevik/etree"

	"github.com/edigw/edigw/as4/c14n"
	"github.com/edigw/edigw/as4/infoset"
)

// Outgoing is a message to be sent.
type Outgoing struct {
	Messaging *etree.Element // eb:Messaging with its namespace declarations; a missing wsu:Id is added
	Body      *etree.Element // the only child of the SOAP Body, such as S12:Fault; if nil, the Body is empty
	Parts     []Part         // already compressed
}

// Secured is a message that is ready to send.
type Secured struct {
	SOAP       []byte      // the envelope, in UTF-8 without an XML declaration; identical on every retry
	Parts      []Part      // the parts as transmitted; for an encrypted part, Open returns the nonce, ciphertext and tag
	References []Reference // the references that a receipt must list; empty if unsigned
}

// IDs of the elements of an outbound message. They are constant, so that signing a message again yields the same
// references and the receipt for the first attempt still matches.
const (
	messagingID = "messaging"
	bodyID      = "body"
	signerID    = "signer"    // wsse:BinarySecurityToken
	recipientID = "recipient" // wsse:BinarySecurityToken
	keyID       = "key"       // xenc:EncryptedKey
	partIDs     = "part-%d"   // xenc:EncryptedData, from 1
)

// Secure builds the envelope. It signs eb:Messaging, the Body and every part, and then encrypts every part. If the
// signing or encrypting argument is nil, the corresponding step is skipped. Signed parts are read twice: once by Secure
// and again when they are sent.
//
// wsse:Security lists its children in processing order, as WSS4J expects: key, encrypted parts, signature (WSS 1.1
// §5). The envelope is written as canonical XML.
func (o Outgoing) Secure(signing *Signing, encrypting *Encrypting) (*Secured, error) {
	e, err := o.envelope(signing != nil || encrypting != nil)
	if err != nil {
		return nil, err
	}
	s := &Secured{Parts: o.Parts}
	var signature *etree.Element
	if signing != nil {
		if signature, s.References, err = signing.sign(e, o.Parts); err != nil {
			return nil, fmt.Errorf("sign: %w", err)
		}
	}
	if encrypting != nil && len(o.Parts) > 0 {
		if s.Parts, err = encrypting.encrypt(e.Security, o.Parts); err != nil {
			return nil, fmt.Errorf("encrypt: %w", err)
		}
	}
	if signing != nil {
		if token := signing.binaryToken(); token != nil {
			e.Security.AddChild(token)
		}
		e.Security.AddChild(signature)
	}
	e.ids = map[string]*etree.Element{}
	if err := e.walk(e.Root, false); err != nil {
		return nil, err // for example, one of the caller's IDs collides with a generated ID
	}
	s.SOAP, err = canonical(e.Root, c14n.Inclusive)
	return s, err
}

// canonical serialises e with the given canonicalisation method.
func canonical(e *etree.Element, method string) ([]byte, error) {
	m, err := c14n.New(method, "")
	if err != nil {
		return nil, err
	}
	var b bytes.Buffer
	err = m.Element(&b, e)
	return b.Bytes(), err
}

// envelope builds the SOAP envelope, with an empty Security header if secured is set.
func (o Outgoing) envelope(secured bool) (*Envelope, error) {
	if o.Messaging == nil {
		return nil, errors.New("there is no eb:Messaging element to send")
	}
	ids := map[string]bool{"": true}
	for _, p := range o.Parts {
		if ids[p.ContentID] {
			return nil, fmt.Errorf("the Content-ID %q is empty or duplicated; each part needs a unique Content-ID", p.ContentID)
		}
		ids[p.ContentID] = true
	}
	e := &Envelope{SOAP: SOAP12, Root: etree.NewElement("S12:Envelope")}
	e.Root.CreateAttr("xmlns:S12", SOAP12)
	e.Header = e.Root.CreateElement("S12:Header")
	if secured {
		e.Security = e.Header.CreateElement("wsse:Security")
		e.Security.CreateAttr("xmlns:wsse", WSSE)
		e.Security.CreateAttr("xmlns:wsu", WSU)
		e.Security.CreateAttr("S12:mustUnderstand", "true")
	}
	e.Messaging = o.Messaging.Copy()
	e.Header.AddChild(e.Messaging)
	if !infoset.Is(e.Messaging, messaging) {
		return nil, fmt.Errorf("cannot send %s: expected %s", infoset.NameOf(e.Messaging), messaging)
	}
	identify(e.Messaging, messagingID)
	if _, ok := infoset.Attr(e.Messaging, e.soap("mustUnderstand")); !ok { // ebMS 3.0 core §5.2.1
		e.Messaging.CreateAttr("S12:mustUnderstand", "true")
	}
	e.Body = e.Root.CreateElement("S12:Body")
	identify(e.Body, bodyID)
	if o.Body != nil {
		e.Body.AddChild(o.Body.Copy())
	}
	return e, nil
}

// identify gives e a wsu:Id if it has none.
func identify(e *etree.Element, id string) {
	if _, ok := infoset.Attr(e, infoset.Name{Space: WSU, Local: "Id"}); ok {
		return
	}
	if infoset.Namespace(e, "wsu") != WSU {
		e.CreateAttr("xmlns:wsu", WSU)
	}
	e.CreateAttr("wsu:Id", id)
}
