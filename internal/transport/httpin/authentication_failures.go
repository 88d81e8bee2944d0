package httpin

import (
	"context"
	"errors"
	"net/http"
	"slices"

	"github.com/go-chi/chi/v5"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/protocol/proxy"
	"github.com/edigw/edigw/internal/store/journal"
)

// journalled lists the authentication failures that are recorded in the claimed partner's journal: forged headers and
// invalid certificates. Wrong tokens are only logged.
var journalled = []string{proxy.ReasonForged, proxy.ReasonDoubtful, "expired-certificate", "certificate-not-yet-valid", "certificate-not-for-this"}

// journalAuthFailure journals a failed authentication under the claimed partner, within that partner's daily cap. It runs after
// the response, so timing does not reveal whether the partner exists.
func (h *Handler) journalAuthFailure(r *http.Request, line *gateway.Line) {
	reason := line.Reason
	if !slices.Contains(journalled, reason) || h.Partner == nil {
		return
	}
	p := h.Partner(chi.URLParam(r, "partner"))
	if p == nil {
		return
	}
	var rejection *gateway.Rejection
	_, err := h.Receive(context.WithoutCancel(r.Context()), &gateway.Delivery{
		Transport: Transport, Partner: p, TransportID: line.MessageID, Received: h.now(), Remote: line.Remote,
		Fault:     &gateway.Rejection{Answer: gateway.ToldUnproven, Reason: reason, Detail: journalDetails[reason]},
		Diagnosis: &journal.Diagnosis{Cause: reason, Detail: journalDetails[reason]},
	})
	if err != nil && !errors.As(err, &rejection) {
		h.log().WarnContext(r.Context(), "failed to record an authentication failure in the journal", "claimed", p.ID, "reason", reason, "error", err)
	}
}

// journalDetails holds the journal text for each reason, addressed to operators.
var journalDetails = map[string]string{
	proxy.ReasonForged: "A client that is not a trusted proxy sent the client certificate header. If that client " +
		"is your proxy, add its address to --trusted-proxies. Otherwise, someone may have tried to impersonate this " +
		"partner.",
	proxy.ReasonDoubtful: "The header from the trusted proxy does not contain exactly one client " +
		"certificate. See the log for details.",
	"expired-certificate":       "The client certificate has expired. Add its replacement to the partner's certificates.",
	"certificate-not-yet-valid": "The client certificate is not yet valid.",
	"certificate-not-for-this":  "The key usage of the client certificate does not allow TLS client authentication.",
}
