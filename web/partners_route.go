package web

import (
	"maps"
	"slices"
	"strings"

	"github.com/edigw/edigw/partners"
)

// routeOptions lists the values of the route settings that are choices. The first is the default.
var routeOptions = map[string][]string{
	"route.as4.ref_to_message_id": {"none", "received"},
	"route.as4.encryption":        {"aes128-gcm", "aes192-gcm", "aes256-gcm"},
	"route.as4.key_transport":     {"rsa-oaep", "rsa-oaep-mgf1p"},
	"route.as4.key_derivation":    {"hkdf", "concat-kdf"},
}

const routeHeaders = "route.headers"

// route returns the partner's route section, which may be empty.
func (p partnersView) route() partners.RouteSpec {
	if p.Spec.Route == nil {
		return partners.RouteSpec{}
	}
	return *p.Spec.Route
}

// routeKeys returns the settings of the route that apply to every channel.
func (p partnersView) routeKeys() []string {
	keys := []string{"route.via"}
	if p.uses("as2") || p.uses("as4") {
		keys = append(keys, "route.key")
	}
	return append(keys, "route.file_name", "route.content_type", "route.subject", routeHeaders)
}

// routeAS4Keys returns the AS4 settings of the route, or nil if they cannot apply. The service and action are omitted
// while the form shows them under their older keys.
func (p partnersView) routeAS4Keys() []string {
	if !p.uses("as4") && p.route().Via == "" {
		return nil
	}
	keys := []string{"route.as4.from_role", "route.as4.to_role", "route.as4.agreement"}
	if !p.hasSendAS4() || p.Setting("route.as4.service") != "" {
		keys = append(keys, "route.as4.service", "route.as4.service_type", "route.as4.action")
	}
	if !p.hasAS4Reply() || p.Setting("route.as4.acknowledgements.service") != "" {
		keys = append(keys, "route.as4.acknowledgements.service", "route.as4.acknowledgements.action")
	}
	return append(keys, "route.as4.conversation_id", "route.as4.ref_to_message_id", "route.as4.content_id", "route.as4.mime_type",
		"route.as4.encryption", "route.as4.key_transport", "route.as4.key_derivation")
}

func (p partnersView) hasSendAS4() bool { return p.Spec.Send != nil && p.Spec.Send.AS4 != nil }

func (p partnersView) hasAS4Reply() bool {
	return p.uses("as4") && p.Spec.AS4.Reply.Service != partners.AS4None
}

// headerLines returns route.headers with one "Name: value" on each line.
func (p partnersView) headerLines() string {
	var lines []string
	headers := p.route().Headers
	for _, name := range slices.Sorted(maps.Keys(headers)) {
		lines = append(lines, name+": "+headers[name])
	}
	return strings.Join(lines, "\n")
}

// parseHeaderLines is the reverse of headerLines. The reader reports a line without a value.
func parseHeaderLines(typed string) map[string]any {
	headers := map[string]any{}
	for _, line := range nonBlankLines(typed) {
		name, value, _ := strings.Cut(line, ":")
		headers[strings.TrimSpace(name)] = strings.TrimSpace(value)
	}
	return headers
}

// dropClearedRoute makes patch remove the headers that are no longer listed, and the service of acknowledgements if it
// has been cleared. A merge patch keeps whatever it does not name.
func (p partnersView) dropClearedRoute(patch map[string]any) {
	route, _ := patch["route"].(map[string]any)
	if headers, changed := route["headers"].(map[string]any); changed {
		for name := range p.route().Headers {
			if _, kept := headers[name]; !kept {
				headers[name] = nil
			}
		}
	}
	as4, _ := route["as4"].(map[string]any)
	own, _ := as4["acknowledgements"].(map[string]any)
	if service, changed := own["service"]; changed && service == nil {
		as4["acknowledgements"] = nil
	}
}
