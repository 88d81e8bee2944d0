package as4

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	"github.com/beevik/etree"

	"github.com/edigw/edigw/as4/wssec"
	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/outbound/channel"
	"github.com/edigw/edigw/partners"
)

// notSOAP is an error in the envelope itself, which is answered with a SOAP Fault.
type notSOAP struct {
	code string // Sender, VersionMismatch, MustUnderstand: SOAP 1.2 part 1 §5.4.6
	text string
}

// Error implements error.
func (n *notSOAP) Error() string { return n.code + ": " + n.text }

// Content types and statuses of responses. ebMS errors are ordinary messages and have 200. A SOAP Fault has the status
// that the SOAP 1.2 HTTP binding gives it (part 2 §7.4.2).
const (
	answerType  = soapType + "; charset=UTF-8"
	statusError = 200
	statusFault = 400
	statusAgain = 503
)

// answering holds what is needed to render the responses to one message.
type answering struct {
	h       *Handler
	partner *partners.Partner // nil if unknown
	named   string            // MessageId that errors refer to
	signing *wssec.Signing    // nil for unsigned responses
}

// withKey loads the key that signs for the partner. Having none is not an error here; the caller decides.
func (a *answering) withKey(ctx context.Context) error {
	if a.signing != nil || a.partner == nil {
		return nil
	}
	ours, err := signingKeys{All: a.h.Signers, Named: a.h.NamedSigner, NotConfigured: ErrNotConfigured}.For(ctx, a.partner)
	if err != nil {
		return fmt.Errorf("load signing key: %w", err)
	}
	a.signing = signingFor(a.partner.AS4, ours)
	return nil
}

type signingKeys = channel.SigningKeys[*wssec.Signing]

// signingFor returns the first key that supports one of the partner's signature algorithms, or nil if there are no
// keys. An organisation may need several, because eDelivery 1.15 and 2.0 have no algorithm in common. If none matches,
// the first is used and `edigw doctor` reports it.
func signingFor(agreed *partners.AS4, ours []*wssec.Signing) *wssec.Signing {
	if len(ours) == 0 {
		return nil
	}
	named := *ours[0]
choice:
	for _, s := range ours {
		for _, name := range agreed.Signatures {
			if s.Signs(signatures[name]) {
				named = *s
				named.Method = signatures[name]
				break choice
			}
		}
	}
	named.Token = TokenForm(agreed.Token)
	return &named
}

// TokenForm returns the token reference form that corresponds to name, which is one of partners.AS4Tokens.
func TokenForm(name string) wssec.TokenForm {
	switch name {
	case "pkipath":
		return wssec.PKIPath
	case "ski":
		return wssec.SubjectKeyID
	case "issuer-serial":
		return wssec.IssuerSerial
	}
	return wssec.BinarySecurityToken
}

// errors renders an error signal. It adds a SOAP Fault if the partner is configured for one or the status is an error.
func (a *answering) errors(status int, errs ...*Error) (gateway.Rendered, error) {
	var body *etree.Element
	switch {
	case status == statusAgain:
		body = soapFault("Receiver", errs[0].Detail)
	case a.asFault():
		status, body = statusFault, soapFault("Sender", errs[0].Detail)
	}
	text, err := write(errorTo(a.named, a.h.messageID(), a.h.now(), errs...), body, a.signing)
	return gateway.Rendered{Status: status, ContentType: answerType, Body: text}, err
}

// asFault reports whether the partner expects errors with a SOAP Fault.
func (a *answering) asFault() bool {
	return a.partner != nil && a.partner.AS4.Errors == partners.AS4AsFault
}

// refused returns the HTTP status of a rejection.
func (a *answering) refused(*gateway.Rejection) int {
	if a.asFault() {
		return statusFault
	}
	return statusError
}

// notSOAP renders a SOAP Fault with the equivalent ebMS error.
func (a *answering) notSOAP(n *notSOAP) (gateway.Rendered, error) {
	text, err := write(errorTo(a.named, a.h.messageID(), a.h.now(), faulty(InvalidHeader, "%s", n.text)), soapFault(n.code, n.text), nil)
	return gateway.Rendered{Status: statusFault, ContentType: answerType, Body: text}, err
}

// receipt renders the receipt of a message.
func (a *answering) receipt(u *UserMessage, of *verifiedMessage) (gateway.Rendered, error) {
	if len(of.references) > 0 && a.signing == nil {
		return gateway.Rendered{}, errNoKey
	}
	text, err := write(receiptTo(u, of, a.h.messageID(), a.h.now()), nil, a.signing)
	return gateway.Rendered{Status: 200, ContentType: answerType, Body: text}, err
}

// errNoKey reports that a receipt must be signed but there is no key.
var errNoKey = errors.New("the organisation has no valid as4_sign key; create one with `edigw keys create`")

// render returns the Delivery.Render function. It caches each distinct response, because signing is costly and the
// stored response must be the one that is sent.
func (a *answering) render(u *UserMessage, of *verifiedMessage) func(*gateway.Receipt) (gateway.Rendered, error) {
	made := map[string]gateway.Rendered{}
	return func(r *gateway.Receipt) (gateway.Rendered, error) {
		signal, told := r.Signal()
		detail := ""
		if signal != gateway.SignalPositive {
			detail = detailOf(r, told)
		}
		key := fmt.Sprint(signal, told.AS4, detail)
		if known, ok := made[key]; ok {
			return known, nil
		}
		var rendered gateway.Rendered
		var err error
		switch signal {
		case gateway.SignalPositive:
			rendered, err = a.receipt(u, of)
		case gateway.SignalTryAgain:
			rendered, err = a.errors(statusAgain, &Error{Code: DeliveryFailure, Detail: detail})
		default:
			rendered, err = a.errors(statusError, &Error{Code: told.AS4, Detail: detail})
		}
		if err == nil {
			made[key] = rendered
		}
		return rendered, err
	}
}

// Limits on the text of an error.
const (
	maxTold   = 20   // interchanges
	maxDetail = 4000 // bytes
)

// detailOf describes the errors of each rejected interchange. For a drift it gives only the alert ID, never the
// original content.
func detailOf(r *gateway.Receipt, told gateway.Told) string {
	var lines []string
	omitted := 0
	for i, it := range r.Items {
		its := it.Answer.Told()
		if its.Problem == "" && it.Answer != gateway.ToldPartly {
			continue
		}
		if len(lines) == maxTold {
			omitted++
			continue
		}
		var ic gateway.InterchangeReceipt
		line := its.Title
		if json.Unmarshal(it.JSON, &ic) == nil { // on failure the title is enough
			line = interchangeLine(&ic, its.Title)
		}
		if len(r.Items) > 1 {
			line = fmt.Sprintf("Interchange %d of %d: %s", i+1, len(r.Items), line)
		}
		lines = append(lines, line)
	}
	if omitted > 0 {
		lines = append(lines, fmt.Sprintf("%d more interchanges omitted", omitted))
	}
	if len(lines) == 0 {
		lines = append(lines, told.Title)
	}
	if why := r.WhyNoAcknowledgement(); why != "" {
		lines = append(lines, why)
	}
	if r.Partial() { // first, so that it survives truncation
		lines = append([]string{gateway.PartialNotice}, lines...)
	}
	text := strings.Join(lines, "\n")
	if len(text) > maxDetail {
		text = strings.ToValidUTF8(text[:maxDetail], "") + " …"
	}
	return text
}

func interchangeLine(ic *gateway.InterchangeReceipt, title string) string {
	words := []string{}
	if ic.MessageID != "" {
		words = append(words, ic.MessageID)
	}
	switch {
	case ic.Detail != "":
		words = append(words, ic.Detail)
	case title != "":
		words = append(words, title)
	default:
		words = append(words, "some messages in the interchange were rejected")
	}
	if ic.Alert != "" {
		return strings.Join(append(words, "Support reference: "+ic.Alert), ": ")
	}
	for _, f := range ic.Findings {
		if f.Severity != edi.SeverityError.String() {
			continue
		}
		text := f.Message
		if l := f.Location; l != nil && l.Line > 0 {
			text = fmt.Sprintf("%s (%s)", text, l.InXML())
		} else if l != nil {
			text = fmt.Sprintf("%s (segment %d %s, at byte %d)", text, l.Segment, l.Tag, l.Offset)
		}
		words = append(words, text)
		break
	}
	return strings.Join(words, ": ")
}
