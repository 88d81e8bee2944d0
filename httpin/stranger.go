package httpin

import (
	"context"
	"errors"
	"net/http"
	"slices"

	"github.com/go-chi/chi/v5"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/proxy"
)

// journalled are the reasons for which a request without an authenticated partner
// gets a line in the journal of the partner whose name it used: somebody pretends
// to be it, or it is it and its certificate is not what it should be. What a
// wrong token says about its sender is in the log alone.
var journalled = []string{proxy.ReasonForged, proxy.ReasonDoubtful, "expired-certificate", "certificate-not-yet-valid", "certificate-not-for-this"}

// stranger has a request that was refused journalled under the partner it claimed
// to be from, within that partner's cap of the day (gateway.Receive of a Fault),
// and after the answer: whether there is such a partner makes no difference to it.
func (h *Handler) stranger(r *http.Request, remote string, refused error) {
	reason, _ := reasonOf(refused)
	if !slices.Contains(journalled, reason) || h.Partner == nil {
		return
	}
	p := h.Partner(chi.URLParam(r, "partner"))
	if p == nil {
		return
	}
	var theirs *gateway.Rejection
	_, err := h.Receive(context.WithoutCancel(r.Context()), &gateway.Delivery{
		Transport: Transport, Partner: p, Received: h.now(), Remote: remote,
		Fault: &gateway.Rejection{Answer: gateway.ToldUnproven, Reason: reason, Detail: told[reason]},
	})
	if err != nil && !errors.As(err, &theirs) {
		h.log().WarnContext(r.Context(), "journalling a failed authentication failed", "claimed", p.ID, "reason", reason, "error", err)
	}
}

// told is what the journal says of each, to our own people.
var told = map[string]string{
	proxy.ReasonForged: "A client that is not a trusted proxy sent the client certificate header. If it " +
		"is your proxy, add its address to --trusted-proxies. Otherwise someone tried to impersonate this " +
		"partner.",
	proxy.ReasonDoubtful: "The header from the trusted proxy does not contain exactly one client " +
		"certificate. See the log for details.",
	"expired-certificate":       "The client certificate has expired. Add its replacement to the partner's certificates.",
	"certificate-not-yet-valid": "The client certificate is not yet valid.",
	"certificate-not-for-this":  "The key usage of the client certificate does not allow TLS client authentication.",
}
