package as2

import (
	"cmp"
	"slices"
	"strings"

	"github.com/edigw/edigw/internal/protocol/cms"
	"github.com/edigw/edigw/internal/store/journal"
)

// Causes that are more specific than a Reason.
const (
	unknownSigner  = "unknown-signer"
	wrongRecipient = "wrong-recipient-certificate"
	undecryptable  = "undecryptable"
)

// maxRecipientsShown bounds the recipients that a diagnosis lists.
const maxRecipientsShown = 4

// because sets a cause that is more specific than the reason.
func (f *Fault) because(cause string) *Fault {
	f.cause = cause
	return f
}

// diagnose finds the actual cause of f, which the MDN may hide behind decryption-failed.
func (o *opening) diagnose(f *Fault) *journal.Diagnosis {
	for inner := faultOf(f.Cause); inner != nil; inner = faultOf(f.Cause) {
		f = inner
	}
	d := &journal.Diagnosis{Cause: cmp.Or(f.cause, f.Reason), Detail: f.Detail}
	if o.signature != nil {
		d.Signer = o.signature.Signer()
	}
	if f.Reason == decryptionFailed {
		d.Cause, d.Detail = undecryptable, "The encrypted data is malformed."
	}
	if f.Cause != nil && f.cause == "" { // a specific cause is complete without the underlying error
		d.Detail = cmp.Or(cms.Detail(f.Cause), d.Detail+" ("+f.Cause.Error()+")")
	}
	// A wrong key can yield valid padding around garbage, so malformed content counts as a failed decryption.
	garbage := f.Reason == decryptionFailed || f.structural && o.signature == nil
	if garbage && o.envelope != nil && !slices.ContainsFunc(o.keys, func(k cms.Key) bool { return o.envelope.Names(k.Certificate) }) {
		var ours []string
		for _, k := range o.keys {
			ours = append(ours, k.Certificate.String())
		}
		theirs := o.envelope.Recipients()
		d.Cause = wrongRecipient
		d.Detail = "Encrypted for " + strings.Join(theirs[:min(len(theirs), maxRecipientsShown)], " and ") +
			". The gateway can decrypt for " + strings.Join(ours, " and ") + "."
	}
	return d
}

// diagnosis returns the AS2 names of a failed request, with the actual cause if the message was faulty. It returns nil
// if the request has no names.
func (o *opened) diagnosis() *journal.Diagnosis {
	if o.from.Plain == "" {
		return nil
	}
	var d journal.Diagnosis
	if f := o.fault; f != nil && f.diagnosis != nil {
		d = *f.diagnosis
	} else if f != nil {
		d.Cause, d.Detail = f.Reason, f.Detail
	}
	d.From, d.To = o.from.Plain, o.to.Plain
	return &d
}
