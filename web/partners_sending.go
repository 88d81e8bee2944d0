package web

import (
	"slices"
	"strings"

	"github.com/edigw/edigw/partners"
)

// channelKeys lists the settings of each channel for documents that has its own.
var channelKeys = map[string][]string{
	"as4":  {"send.as4.service", "send.as4.action"},
	"http": {"send.http.url", "send.http.token_secret", "send.http.signing_secret"},
	"sftp": {"send.sftp.host", "send.sftp.host_keys", "send.sftp.user", "send.sftp.private_key_secret",
		"send.sftp.passphrase_secret", "send.sftp.password_secret", "send.sftp.directory", "send.sftp.upload"},
}

// channelNeeds lists the fields that each channel requires.
var channelNeeds = map[string][]string{
	"as2":  {"as2.send.url"},
	"as4":  {"as4.url", "send.as4.service", "send.as4.action"},
	"http": {"send.http.url"},
	"sftp": {"send.sftp.host", "send.sftp.host_keys", "send.sftp.user"},
}

// channelOf returns the channel to which a setting belongs, or "".
func channelOf(key string) string {
	for channel, keys := range channelKeys {
		if slices.Contains(keys, key) {
			return channel
		}
	}
	return ""
}

// uses reports whether the partner has settings for a transport. Only AS2, AS4 and a hub need any.
func (p partnersView) uses(transport string) bool {
	if transport == partners.SendVia {
		return p.route().Via != ""
	}
	return !(transport == "as2" && len(p.Spec.AS2.Names) == 0 || transport == "as4" && p.Spec.AS4.Profile == partners.AS4None)
}

// sendingKeys returns the settings for outbound documents. The details appear once the partner has a send section.
func (p partnersView) sendingKeys() []string {
	keys := []string{"send.by"}
	for _, channel := range []string{"as4", "http", "sftp"} {
		if channel == "as4" && !p.hasSendAS4() { // the route has its service and action
			continue
		}
		if p.uses(channel) && (p.Editable || channel == p.Setting("send.by")) {
			keys = append(keys, channelKeys[channel]...)
		}
	}
	if p.Spec.Send != nil {
		keys = append(keys, "send.format", "send.expect_acknowledgement",
			"send.acknowledge_within", "send.on_unknown", "send.repeat_within", "send.duplicate_codes", "send.on_rejection",
			"send.in_flight", "send.order", "send.batch.max_documents", "send.batch.max_wait")
	}
	return keys
}

var envelopeKeys = []string{"send.from", "send.to", "send.application_sender", "send.application_recipient", "send.charset",
	"send.first_control_number", "send.renumber", "send.test"}

// newChannel sets the channel of a new partner, and returns the keys of that channel's fields. With the choice "auto",
// documents go back over the partner's own transport if the form has its address.
func (d *partnersDraft) newChannel(document map[string]any) []string {
	by, agreed := d.field("send.by"), d.field("agreed_types.send") != ""
	if transport := d.field("transport"); by == "auto" {
		switch {
		case transport == "as2" && (agreed || d.field("as2.send.url") != ""),
			transport == "as4" && (agreed || d.field("send.as4.service") != ""):
			by = transport
		default:
			by = "none"
		}
	}
	if by == "none" && (agreed || !slices.Contains([]string{"", "none"}, d.field("send.format"))) {
		d.wrong("send.by", say("partners.channel_needed"))
	}
	if by == "none" || by == "" {
		return nil
	}
	if d.needs(channelNeeds[by]...); len(d.blank(slices.Clone(channelNeeds[by])...)) > 0 {
		return nil
	}
	partnersSet(document, "send.by", by)
	return append([]string{"send.format"}, channelKeys[by]...)
}

// checkChannel marks the empty fields that the chosen channel requires.
func (d *partnersDraft) checkChannel() {
	for _, key := range channelNeeds[d.field("send.by")] {
		if d.r.Form.Has(key) {
			d.needs(key)
		}
	}
}

// dropClearedChannels makes patch remove the settings of a channel whose address has been cleared, and turns
// batching off if its size has been cleared.
func dropClearedChannels(patch map[string]any) {
	send, _ := patch["send"].(map[string]any)
	for _, key := range []string{"http.url", "as4.service", "sftp.host", "batch.max_documents"} {
		channel, address, _ := strings.Cut(key, ".")
		settings, _ := send[channel].(map[string]any)
		if value, changed := settings[address]; changed && value == nil {
			send[channel] = nil
		}
	}
}
