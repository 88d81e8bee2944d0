package as2

import (
	"bytes"
	"crypto"
	"crypto/sha256"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/format/unwrap"
	"github.com/edigw/edigw/internal/inbound/refusals"
	"github.com/edigw/edigw/internal/protocol/cms"
	"github.com/edigw/edigw/internal/protocol/httpbody"
	"github.com/edigw/edigw/internal/protocol/proxy"
	"github.com/edigw/edigw/internal/store/journal"
	"github.com/edigw/edigw/partners"
)

// deliver builds the gateway delivery. For a fault, its payload is the body as received.
func (h *Handler) deliver(r *http.Request, client proxy.Client, o *opened) (err error) {
	d := &gateway.Delivery{Transport: Transport, Partner: o.partner, TransportID: o.key, Received: h.now(), Remote: client.Address,
		Payload: o.spooled.Payload, MaxBody: h.Limits.withDefaults().MaxBody}
	decoded := o.fault == nil && o.m.Parts[0].Body != nil
	if !decoded {
		if d.SHA256, err = d.Payload.Hash(); err != nil {
			return err
		}
	}
	o.delivery = d
	if o.m != nil && o.m.Signer != nil {
		d.Signer = o.m.Signer.Label
	}
	d.Render, d.Refusal = o.render, o.refused
	o.elsewhere(d)
	if f := o.fault; f != nil {
		d.Filename = outerEntity(r.Header, nil).Filename()
		d.Evidence = []journal.Exhibit{gateway.AsRequest(httpbody.ReadingHeader(r.Header), d.Payload)}
		d.Diagnosis = o.diagnosis()
		d.Fault = &gateway.Rejection{Answer: gateway.ToldFaulty, Reason: f.Reason, Detail: f.Detail}
		switch f.Reason {
		case authenticationFailed:
			d.Fault.Answer = gateway.ToldUnproven
		case empty:
			d.Fault.Answer = gateway.ToldEmpty
		}
		return nil
	}
	d.Filename = o.m.Parts[0].Filename
	d.Charsets = []string{o.m.Parts[0].charset}
	if decoded {
		if err := o.payload(d, h.Leads); err != nil {
			return err
		}
	}
	d.Evidence = o.evidence()
	d.Signs = true
	if o.wanted.MDN {
		d.Binding = o.binding()
	}
	return nil
}

// elsewhere requests asynchronous delivery of the MDN, if the sender's URL is allowed.
func (o *opened) elsewhere(d *gateway.Delivery) {
	if o.wanted.Async == "" {
		return
	}
	if _, why := o.wanted.asyncURL(o.partner.AS2.MDNHosts); why != "" {
		o.asyncURLError = "The Receipt-Delivery-Option URL " + why + ". Please contact us to agree on a URL for asynchronous MDNs."
		if o.m == nil {
			o.m = &Opened{}
		}
		o.m.Notes = append(o.m.Notes, "the asynchronous MDN URL "+why)
		d.UnsentReceipt = o.wanted.asyncOrigin()
		return
	}
	d.Elsewhere = &gateway.Elsewhere{Type: "MDN", Target: MDNTarget, Address: o.wanted.Async}
}

// payload concatenates the parts that are not attachments. The digest covers all parts, in order.
func (o *opened) payload(d *gateway.Delivery, leads func([]byte) bool) error {
	parts := o.m.Parts
	if len(parts) == 1 {
		d.Payload, d.SHA256 = edi.HashBytes(parts[0].Body)
		return nil
	}
	var sums [][32]byte
	var ranges []unwrap.MessagePart
	for _, p := range parts {
		sums = append(sums, sha256.Sum256(p.Body))
		ranges = append(ranges, unwrap.MessagePart{Payload: edi.Bytes(p.Body), To: int64(len(p.Body)), Name: p.Filename})
	}
	d.SHA256 = dedup.PartsDigest(sums)
	attached, err := unwrap.FindAttachments(ranges, leads)
	if err != nil {
		return err
	}
	o.selectParts(d, attached)
	if attached != nil {
		if d.UnreadAttachments, err = unwrap.UnreadAttachments(ranges, attached); err != nil {
			return err
		}
		// Only the gateway can tell whether a part such as a ZIP archive holds a document.
		d.AddAttachments = func() {
			o.selectParts(d, nil)
			d.Evidence = o.evidence()
		}
	}
	return nil
}

// digests identifies the payload of a refused message, so that a resend is recognised under a new Message-ID too. It returns
// nil if the message was not opened, or has several EDI parts, of which one would not show that the others have arrived.
func (o *opened) digests() [][]byte {
	if o.m == nil || o.report != nil {
		return nil
	}
	parts := o.m.Parts
	if len(parts) > 1 {
		parts = slices.DeleteFunc(slices.Clone(parts), func(p Part) bool { return !p.EDI })
	}
	if len(parts) != 1 {
		return nil
	}
	if o.memory != nil { // it was decoded
		return refusals.Digests(parts[0].Body)
	}
	if body, ok := o.spooled.Payload.InMemory(); ok {
		return refusals.Digests(body)
	}
	return [][]byte{o.spooled.SHA256[:]}
}

// selectParts makes the parts that are not attached the payload of d. attached is nil if none is.
func (o *opened) selectParts(d *gateway.Delivery, attached []bool) {
	var selected []Part
	for i := range o.m.Parts {
		p := &o.m.Parts[i]
		if p.EDI = attached == nil || !attached[i]; p.EDI {
			selected = append(selected, *p)
		}
	}
	setPayload(d, selected)
}

// setPayload makes the concatenated parts the payload of d.
func setPayload(d *gateway.Delivery, parts []Part) {
	d.Filename = parts[0].Filename
	d.Charsets = nil
	for _, p := range parts {
		d.Charsets = append(d.Charsets, p.charset)
	}
	if len(parts) == 1 {
		d.Payload = edi.Bytes(parts[0].Body)
		return
	}
	var bodies [][]byte
	var end int64
	d.Parts, d.PartNames = nil, nil
	for _, p := range parts {
		bodies = append(bodies, p.Body)
		end += int64(len(p.Body))
		d.Parts = append(d.Parts, end)
		d.PartNames = append(d.PartNames, p.Filename)
	}
	d.Payload = edi.Bytes(bytes.Join(bodies, nil))
}

// evidence returns the signed entity and the certificate that verified it. For an unsigned message it returns the
// non-EDI attachments.
func (o *opened) evidence() (list []journal.Exhibit) {
	if o.m.Signed {
		x := journal.Exhibit{Name: "signed-entity.eml", MediaType: "multipart/signed"}
		switch {
		case o.m.Opaque:
			x = journal.Exhibit{Name: "signed-data.p7m", MediaType: "application/pkcs7-mime"}
		case o.m.Detached != nil:
			x = journal.Exhibit{Name: "signed-content", MediaType: "application/octet-stream"}
			list = append(list, journal.Exhibit{Name: "signature.p7s", MediaType: "application/pkcs7-signature", Body: edi.Bytes(o.m.Detached)})
		}
		x.Body, x.Stretches = without(o.m.Header, o.m.Entity, o.delivery.Payload)
		return append(list, x, journal.Exhibit{Name: "certificate.pem", MediaType: "application/x-pem-file", Body: edi.Bytes(certificatePEM(o.m))})
	}
	for i, p := range o.m.Parts {
		if !p.EDI && len(o.m.Parts) > 1 {
			list = append(list, journal.Exhibit{Name: fmt.Sprintf("part-%d-%s", i+1, p.Filename), MediaType: p.Type, Body: edi.Bytes(p.Body)})
		}
	}
	return list
}

// binding identifies the request options, MIC and signing key that an MDN depends on. A stored MDN is replayed only
// under the same binding.
func (o *opened) binding() []byte {
	cert := [32]byte{}
	if o.signing != nil {
		cert = sha256.Sum256(o.signing.Certificates[0].Raw)
	}
	kind := "now"
	if o.wanted.Async != "" {
		kind = "later"
	}
	tied := fmt.Appendf(nil, "%s %t %x %s %s", kind, o.signing != nil, cert[:8], digestName(o.mdnHash()), o.m.MIC)
	if o.partner.AS2.PSS {
		tied = append(tied, " pss"...)
	}
	return tied
}

// signature returns the parameters for signing the MDN, or nil if it is unsigned.
func (o *opened) signature() (*cms.Signature, error) {
	if o.signing == nil {
		return nil, nil
	}
	at := time.Time{}
	if o.delivery != nil {
		at = o.delivery.Received
	}
	return signatureBy(o.signing, digestName(o.mdnHash()), o.partner.AS2.PSS, at)
}

// mdnHash returns the digest for signing the MDN: the partner's setting, or else the first of signed-receipt-micalg
// that is SHA-256 or stronger (RFC 4130 §7.3). SHA-1 is used only if it is allowed and nothing better was requested.
func (o *opened) mdnHash() crypto.Hash {
	set := o.partner.AS2
	if set.MDNDigest != partners.AS2Requested {
		return signatureHash(set.MDNDigest)
	}
	asked := crypto.Hash(0)
	for _, name := range o.wanted.MICs {
		switch h := digestNamed(name); h {
		case crypto.SHA256, crypto.SHA384, crypto.SHA512:
			return h
		case crypto.SHA1:
			asked = h
		}
	}
	if asked != 0 && slices.Contains(set.OldAlgorithms, "sha1") {
		return asked
	}
	return crypto.SHA256
}

// signatureBy returns the parameters for signing with k. pss selects RSASSA-PSS for RSA keys.
func signatureBy(k *Key, digest string, pss bool, at time.Time) (*cms.Signature, error) {
	s := &cms.Signature{Key: k.Private, Hash: signatureHash(digest), PSS: pss, Time: at}
	for i, c := range k.Certificates {
		read, err := cms.CertificateOf(c)
		if err != nil {
			return nil, fmt.Errorf("certificate of key %q: %w", k.Label, err)
		}
		if i == 0 {
			s.Certificate = read
		} else {
			s.Issuers = append(s.Issuers, read)
		}
	}
	return s, nil
}

// signatureHash returns the named digest algorithm, or SHA-256 if the name is unknown.
func signatureHash(name string) crypto.Hash {
	if h := digestNamed(name); h != 0 {
		return h
	}
	return crypto.SHA256
}
