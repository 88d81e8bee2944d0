package as4

import (
	"bytes"
	"errors"
	"fmt"
	"strings"

	"github.com/beevik/etree"

	"github.com/edigw/edigw/as4/infoset"
	"github.com/edigw/edigw/as4/wssec"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/outbound/channel"
)

// read parses the signal in the response. If there is none, the error has the partner's explanation.
func (a *Answered) read() error {
	r := a.response
	if r.OK() && len(bytes.TrimSpace(r.Body)) == 0 {
		return fmt.Errorf("the partner returned %s. Its P-Mode may define no receipt, or send receipts by callback, "+
			"which is not supported, or its back end may have failed to take the message. Ask the partner whether it has "+
			"the message, and to return a signed receipt in the response (reply pattern Response)", r)
	}
	// QUIRK: some receivers wrap the envelope in a single-part multipart/related.
	e, err := readEnvelope(r.Header.Get("Content-Type"), bytes.NewReader(r.Body), Limits{}.withDefaults(), &gateway.Spool{})
	if e != nil {
		defer e.close()
	}
	if err == nil {
		a.SOAP = e.soap
		a.Signal, err = signalIn(e.soap)
	}
	switch {
	case err == nil:
		return nil
	case a.faultReason() != "":
		return fmt.Errorf("the partner returned HTTP %d with a SOAP Fault: %.600q", r.Status, a.faultReason())
	case a.SOAP == nil:
		return fmt.Errorf("the partner returned %s", r.Explained())
	}
	return fmt.Errorf("%w; the partner returned %s", err, r)
}

func signalIn(soap []byte) (*SignalMessage, error) {
	env, err := wssec.Read(soap)
	if err != nil {
		return nil, err
	}
	if env.Messaging == nil {
		return nil, errors.New("the response has no eb:Messaging element")
	}
	if signals := infoset.Children(env.Messaging, eb("SignalMessage")); len(signals) > 1 {
		return mergeSignals(signals)
	}
	head, err := readHeader(env.Messaging)
	if err != nil {
		return nil, err
	}
	if head.signal == nil {
		return nil, errors.New("the response is a user message; expected a receipt")
	}
	return head.signal, nil
}

// mergeSignals reads a receipt and an error signal as one. A header may have one signal of each type (core §5.2.3).
func mergeSignals(elements []*etree.Element) (*SignalMessage, error) {
	var receipt, problems *SignalMessage
	for _, e := range elements {
		switch s, err := readSignal(e); {
		case err != nil:
			return nil, err
		case s.Receipt != nil && receipt == nil:
			receipt = s
		case len(s.Errors) > 0 && problems == nil:
			problems = s
		default:
			return nil, fmt.Errorf("the response has %d signals; expected at most one receipt and one error signal", len(elements))
		}
	}
	receipt.Errors = problems.Errors
	return receipt, nil
}

// faultReason returns the reason of a SOAP Fault in the response, or "" (SOAP 1.2 part 1 §5.4.2, SOAP 1.1 §4.4).
func (a *Answered) faultReason() string {
	soap := a.SOAP
	if soap == nil { // a SOAP 1.1 stack responds with text/xml
		soap = a.response.Body
	}
	env, err := wssec.Read(soap)
	if err != nil {
		return ""
	}
	for _, path := range []string{"Fault/Reason/Text", "Fault/faultstring"} {
		if e := env.Body.FindElement(path); e != nil {
			return channel.OneLine(e.Text())
		}
	}
	return ""
}

// withFaultReason adds the reason of a SOAP Fault that accompanies a signal to err, unless err has it.
func (a *Answered) withFaultReason(err error) error {
	if reason := a.faultReason(); !strings.Contains(err.Error(), reason) {
		return fmt.Errorf("%w (SOAP Fault: %.400q)", err, reason)
	}
	return err
}

// describeErrors lists errors or warnings with the partner's explanations, on one line.
func describeErrors(list []ErrorSignal) string {
	words := make([]string, len(list))
	for i, e := range list {
		words[i] = strings.TrimSpace(e.Code + " " + e.Short)
		description, detail := channel.OneLine(e.Description), channel.OneLine(e.Detail)
		if !strings.Contains(detail, description) && description != e.Short {
			words[i] += ": " + description
		}
		if detail != "" {
			words[i] += ": " + detail
		}
	}
	return strings.Join(words, "; ")
}
