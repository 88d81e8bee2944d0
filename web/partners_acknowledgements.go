package web

import (
	"net/url"
	"strings"
)

// partnersUnset holds the YAML values that mean "not set". A form shows them as an empty field.
var partnersUnset = map[string]string{
	"acknowledge_url": "none", "as2.send.url": "none", "as2.send.from": "only", "as2.send.to": "only",
	"acknowledge_secret": "none", "as2.send.mdn_to": "response",
	"as4.url": "none", "as4.reply.service": "none", "as4.reply.action": "none",
}

// acknowledgementKeys returns the settings that route acknowledgements over the transports that the partner uses.
func (p partnersView) acknowledgementKeys() []string {
	keys := []string{"acknowledge_by", "contrl", "advise_by", "advise_findings"}
	if p.uses("as4") {
		keys = append(keys, "as4.url")
	}
	if p.hasAS4Reply() { // otherwise the route has the service and action
		keys = append(keys, "as4.reply.service", "as4.reply.action")
	}
	return append(keys, "acknowledge_url", "acknowledge_secret")
}

// acknowledge routes a new partner's acknowledgements back over its transport, if the form has the partner's URL.
// Without one they are switched off, because the default channel, the response, cannot carry them over AS2 or AS4.
func (d *partnersDraft) acknowledge(document map[string]any) {
	switch transport := d.field("transport"); {
	case transport == "as2" && d.field("as2.send.url") != "":
		document["acknowledge_by"] = transport
		d.checkEgress("as2.send.url")
		if d.ourAS2Name != "" { // explicit, so that it stays the same when the organisation gains a name
			partnersSet(document, "as2.send.from", d.ourAS2Name)
		}
		if first, _, several := strings.Cut(d.field("as2.names"), "\n"); several {
			partnersSet(document, "as2.send.to", strings.TrimSpace(first))
		}
	case transport == "as4" && d.field("as4.url") != "":
		d.checkEgress("as4.url")
		d.needs("as4.reply.service", "as4.reply.action")
		if len(d.blank("as4.reply.service", "as4.reply.action")) == 0 {
			document["acknowledge_by"] = transport
		}
	case transport == "as2", transport == "as4":
		document["acknowledge_by"] = "none"
	}
}

// checkEgress reports a URL field that the egress policy is certain to block, so that the user learns of it before an
// acknowledgement fails. The policy itself is enforced when connecting.
func (d *partnersDraft) checkEgress(key string) {
	u, err := url.Parse(d.field(key))
	if err != nil || u.Host == "" || d.api.Partners.Refuses == nil { // the reader reports a malformed URL
		return
	}
	if key == "as2.send.url" {
		u.Scheme = "https" // AS2 protects the message itself, so plain HTTP is allowed
	}
	if err := d.api.Partners.Refuses(u.Scheme + "://" + u.Host); err != nil {
		d.wrong(key, say("partners.egress", err, u.Hostname()))
	}
}
