package outbox

import (
	"net/url"

	"github.com/edigw/edigw/internal/platform/display"
	"github.com/edigw/edigw/internal/protocol/header"
)

// microsoftScope is the scope of application permissions in Exchange Online.
const microsoftScope = "https://outlook.office365.com/.default"

// CompleteMailClient validates the OAuth client of a mailbox or mail server, and sets the default scope. section is the
// prefix of the keys, such as "imap".
func CompleteMailClient(section, tokenURL, clientID, clientSecret string, scope *string,
	fault func(key, format string, args ...any) error) error {
	if clientSecret == "" {
		if tokenURL+clientID+*scope != "" {
			return fault(section+".client_secret", "is required with token_url, client_id and scope")
		}
		return nil
	}
	u, err := url.Parse(tokenURL)
	switch {
	case !IsSecretName(clientSecret): // not quoted: it might be the secret itself
		return fault(section+".client_secret", "must be the name of a file in --secrets-dir, not a path or the secret itself")
	case err != nil || u.Host == "" || u.User != nil || u.Scheme != "https" && u.Scheme != "http":
		return fault(section+".token_url", "must be the token endpoint, such as https://login.microsoftonline.com/TENANT/oauth2/v2.0/token")
	case header.HasInvalidPort(tokenURL):
		return fault(section+".token_url", header.PortRule)
	case clientID == "" || len(clientID) > 1024 || display.Printable(clientID) != clientID:
		return fault(section+".client_id", "must be the ID of the application that is registered for the mailbox")
	case *scope == "" && u.Hostname() == "login.microsoftonline.com":
		*scope = microsoftScope
	}
	return nil
}
