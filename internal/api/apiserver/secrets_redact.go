package apiserver

import (
	"bytes"
	"encoding/json"
	"net/http"
	"strconv"
	"strings"

	"github.com/goccy/go-yaml"
	"github.com/goccy/go-yaml/parser"

	"github.com/edigw/edigw/internal/platform/secrecy"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/internal/transport/source"
	"github.com/edigw/edigw/partners"
)

// seesSecrets reports whether the user gets the credentials that settings contain. An administrator does, and only an
// administrator can change settings, so no form or export that can be saved has a masked value.
func (c *call) seesSecrets() bool { return c.who.Role.AtLeast(accounts.Admin) }

// maskSetting masks the credentials in the value of a setting, given its dotted key.
func maskSetting(key, value string) string {
	switch {
	case value == "":
	case strings.HasSuffix(key, "url"), strings.HasSuffix(key, "mdn_to"):
		return secrecy.URL(value)
	case strings.HasPrefix(key, "route.headers."), key == "token_parameters":
		return secrecy.Mask
	case strings.HasPrefix(key, "guides."):
		return maskGuide(value)
	}
	return value
}

// maskGuide masks the interchange password in the text of a guide.
func maskGuide(text string) string {
	file, err := parser.ParseBytes([]byte(text), parser.ParseComments)
	if err != nil {
		return secrecy.Mask
	}
	path := (&yaml.PathBuilder{}).Root().Child("envelope").Child("password").Build()
	if node, _ := path.FilterFile(file); node == nil { // the error says that there is none
		return text
	}
	if err := path.ReplaceWithReader(file, strings.NewReader(strconv.Quote(secrecy.Mask))); err != nil {
		return secrecy.Mask
	}
	return file.String()
}

// maskSettings applies maskSetting to a decoded JSON object, in place.
func maskSettings(prefix string, settings map[string]any) {
	for key, value := range settings {
		switch value := value.(type) {
		case string:
			settings[key] = maskSetting(prefix+key, value)
		case map[string]any:
			maskSettings(prefix+key+".", value)
		}
	}
}

// maskedSettings returns a copy of some settings for a user who does not see secrets.
func maskedSettings(prefix string, settings map[string]string) map[string]string {
	if settings == nil {
		return nil
	}
	masked := make(map[string]string, len(settings))
	for key, value := range settings {
		masked[key] = maskSetting(prefix+key, value)
	}
	return masked
}

// shownChanges masks changed settings in place, unless the user sees secrets.
func (c *call) shownChanges(fields []partners.FieldChange) []partners.FieldChange {
	if c.seesSecrets() {
		return fields
	}
	for i, f := range fields {
		for _, encoded := range []*string{&fields[i].Before, &fields[i].After} {
			var value string
			if json.Unmarshal([]byte(*encoded), &value) != nil {
				continue
			}
			if masked := maskSetting(f.Key, value); masked != value {
				text, _ := json.Marshal(masked) // a string always encodes
				*encoded = string(text)
			}
		}
	}
	return fields
}

func (c *call) shownSubscription(s *outbox.Subscription) *outbox.Subscription {
	if c.seesSecrets() {
		return s
	}
	shown := *s
	if s.Webhook != nil {
		shown.Webhook = new(*s.Webhook)
		shown.Webhook.URL = secrecy.URL(s.Webhook.URL)
	}
	if s.Mail != nil {
		shown.Mail = new(*s.Mail)
		shown.Mail.TokenURL = secrecy.URL(s.Mail.TokenURL)
	}
	return &shown
}

func (c *call) shownSource(s *source.Source) *source.Source {
	if c.seesSecrets() || s.IMAP == nil {
		return s
	}
	shown := *s
	shown.IMAP = new(*s.IMAP)
	shown.IMAP.TokenURL = secrecy.URL(s.IMAP.TokenURL)
	return &shown
}

// withoutReceiptSecrets masks the URL to which a partner has asked for its MDN.
func withoutReceiptSecrets(stored []byte) ([]byte, error) {
	var body outbox.ReceiptBody
	if err := json.Unmarshal(stored, &body); err != nil {
		return nil, err
	}
	body.Address = secrecy.URL(body.Address)
	return json.Marshal(body)
}

// refuseMasked rejects settings that were copied from a masked response, because saving them would replace a credential.
func (c *call) refuseMasked(body []byte) error {
	resource, _, _ := strings.Cut(c.route.Path[1:], "/")
	isSettings := resource == "partners" || resource == "subscriptions" || resource == "sources" || resource == "erp"
	replaces := c.route.Method == http.MethodPut || c.route.Method == http.MethodPatch
	if isSettings && replaces && bytes.Contains(body, []byte(secrecy.Mask)) {
		return notAsAsked("nothing was changed: the settings contain " + secrecy.Mask +
			" in place of a secret; enter the secret, or export the settings as an administrator")
	}
	return nil
}
