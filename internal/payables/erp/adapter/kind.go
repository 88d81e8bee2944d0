package adapter

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"maps"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/edigw/edigw/internal/outbound/targets"
	"github.com/edigw/edigw/internal/platform/httppool"
	"github.com/edigw/edigw/internal/store/outbox"
)

// Kind describes an adapter. The API, the command line and the console's form are generated from it.
type Kind struct {
	Name   string // such as tryton
	Title  string // such as Tryton
	Help   string // one sentence
	Fields []Field
	// ListsSuppliers tells the console that the adapter is a SupplierLister.
	ListsSuppliers bool
	// ReadsBooks says that the adapter is a BooksReader. Invoices then wait until the books have been read.
	ReadsBooks bool

	// Check, if not nil, validates what Fields cannot express. It returns a *SettingError and does no I/O.
	Check func(Settings, Env) error
	// Open returns the adapter for completed settings. It must not contact the ERP.
	Open func(Settings, Env) (Adapter, error)

	// AdviceSettings is for a kind that sends a despatch advice like an invoice, but elsewhere. It maps a setting to the
	// one that replaces it for advices, or to "" if none does. Any other kind needs an AdviceReceiver.
	AdviceSettings map[string]string
}

// FieldType says how a setting is entered and validated.
type FieldType string

// The types of settings.
const (
	Text         FieldType = "text"         // one line
	URL          FieldType = "url"          // http or https, permitted by the egress policy; may contain {placeholders}
	Server       FieldType = "server"       // host:port, permitted by the egress policy
	Choice       FieldType = "choice"       // one of Field.Choices
	Duration     FieldType = "duration"     // such as 30s
	Certificates FieldType = "certificates" // PEM
	Secret       FieldType = "secret"       // the name of a connection secret; Env.Secret returns its value
)

// Field is one setting of a kind.
type Field struct {
	Name     string // in snake case, such as client_id
	Label    string
	Help     string
	Type     FieldType
	Required bool
	Default  string
	Choices  []string
	// Place marks the settings that identify the ERP's books, such as the URL, database and company. Once one of them has
	// changed, a lookup no longer proves that an earlier attempt is absent.
	Place bool
}

// Settings are the values of a kind's fields, by name.
type Settings map[string]string

// Duration returns a completed setting of that type, or 0 if it is not set.
func (s Settings) Duration(field string) time.Duration {
	d, _ := time.ParseDuration(s[field]) // validated by Complete
	return d
}

// AdvicesField is the setting with which a destination of any kind opts in to despatch advices.
var AdvicesField = Field{Name: "despatch_advices", Label: "Hand over despatch advices", Type: Choice, Choices: []string{"off", "on"},
	Help: "With on, each advice that is received from then on is handed over once. It never books a goods receipt."}

// PaymentMeansField is a setting of the kinds that pass a UBL file to an ERP of unknown behaviour.
var PaymentMeansField = Field{Name: "respects_payment_means", Label: "The ERP respects the payment means", Type: Choice,
	Choices: []string{"off", "on"},
	Help:    "Choose on only if the ERP makes no transfer for an invoice whose file states another means, such as a direct debit, card or cash. Such invoices then need no release."}

// ConfirmWithinField is a setting of the kinds whose ERP may confirm an invoice later than it is sent.
var ConfirmWithinField = Field{Name: "confirm_within", Label: "Confirmation deadline", Type: Duration,
	Help: "Invoices that the ERP has not confirmed after this time enter the work queue. The default is 24h; 0s means never."}

// ConfirmWithin returns the time after which a confirmation is overdue, or 0 if it never is.
func (s Settings) ConfirmWithin() time.Duration {
	if s[ConfirmWithinField.Name] == "" {
		return 24 * time.Hour
	}
	return s.Duration(ConfirmWithinField.Name)
}

// Env is what the gateway provides to an adapter.
type Env struct {
	Destination  string // its name
	Organisation string
	// Secret returns the value of a field of type Secret, or "" if the field is not set. Call it for each request, because
	// a secret in a file can be replaced while the gateway runs. It is nil in Kind.Check.
	Secret    func(field string) (string, error)
	Guard     *targets.Guard // every connection must be made through it
	ExportDir string         // the directory that contains folder destinations; "" if the gateway has none
}

// Client returns an HTTP client that obeys the egress policy and follows no redirects. ca is PEM text that replaces the
// system's root certificates, or empty.
func (e Env) Client(ca string) (*http.Client, error) {
	client := e.Guard.Client(Timeout)
	if ca == "" {
		return client, nil
	}
	trusted, err := outbox.Certificates(ca)
	if err != nil {
		return nil, fmt.Errorf("trusted certificates: %w", err)
	}
	config := &tls.Config{MinVersion: tls.VersionTLS12, RootCAs: x509.NewCertPool()}
	for _, c := range trusted {
		config.RootCAs.AddCert(c)
	}
	httppool.Settings(client.Transport).TLSClientConfig = config
	return client, nil
}

// SettingError reports an invalid setting.
type SettingError struct {
	Field string
	Text  string
}

func (e *SettingError) Error() string { return e.Field + ": " + e.Text }

const maxSetting = 2000 // bytes, except for certificates

// Complete returns the settings with defaults and without empty values, or a *SettingError.
func (k *Kind) Complete(given Settings, env Env) (Settings, error) {
	var names []string
	for _, f := range k.Fields {
		names = append(names, f.Name)
	}
	for _, name := range slices.Sorted(maps.Keys(given)) {
		if !slices.Contains(names, name) {
			return nil, &SettingError{name, fmt.Sprintf("is not a setting of %s; use %s", k.Name, strings.Join(names, ", "))}
		}
	}
	s := Settings{}
	for _, f := range k.Fields {
		value := strings.TrimSpace(given[f.Name])
		if value == "" {
			value = f.Default
		}
		if value == "" {
			if f.Required {
				return nil, &SettingError{f.Name, "is required"}
			}
			continue
		}
		if err := f.check(value, env.Guard); err != nil {
			return nil, &SettingError{f.Name, err.Error()}
		}
		s[f.Name] = value
	}
	if k.Check != nil {
		if err := k.Check(s, env); err != nil {
			return nil, err
		}
	}
	return s, nil
}

func (f *Field) check(value string, guard *targets.Guard) error {
	if f.Type == Certificates {
		_, err := outbox.Certificates(value)
		return err
	}
	if len(value) > maxSetting || !utf8.ValidString(value) || strings.ContainsFunc(value, unicode.IsControl) {
		return fmt.Errorf("must be one line of up to %d bytes", maxSetting)
	}
	switch f.Type {
	case URL:
		u, err := url.Parse(value)
		switch {
		case err != nil || u.Hostname() == "" || u.Scheme != "https" && u.Scheme != "http" || u.Fragment != "":
			return errors.New("must be a URL like https://erp.example/")
		case u.User != nil:
			return errors.New("must not contain a user name or password")
		}
		return guard.Refuse(value)
	case Server:
		if host, port, err := net.SplitHostPort(value); err != nil || host == "" || port == "" {
			return errors.New("must be a host and port, such as mail.example:587")
		}
		return guard.RefuseServer(value)
	case Choice:
		if !slices.Contains(f.Choices, value) {
			return fmt.Errorf("must be one of %s, not %q", strings.Join(f.Choices, ", "), value)
		}
	case Duration:
		if d, err := time.ParseDuration(value); err != nil || d < 0 {
			return fmt.Errorf("must be a duration such as 30s, not %q", value)
		}
	case Secret:
		if !outbox.IsSecretName(value) { // not quoted, because it may be the secret itself
			return fmt.Errorf("must be the name of a secret, such as %s%s, not the secret itself", outbox.StoredPrefix, f.Name)
		}
	}
	return nil
}

// Secrets returns the secrets that completed settings refer to. A stored secret must be entered again when a URL, server,
// certificate or choice changes, because these determine who can read it.
func (k *Kind) Secrets(s Settings) []outbox.SecretUse {
	endpoint, pairs := []string{k.Name}, []string{}
	for _, f := range k.Fields {
		switch f.Type {
		case Secret:
			pairs = append(pairs, "settings."+f.Name, s[f.Name])
		case URL, Server, Certificates, Choice:
			// PaymentMeansField affects no connection, and release 67662624 must derive the same endpoint without it.
			if s[f.Name] != "" && f.Name != PaymentMeansField.Name {
				endpoint = append(endpoint, f.Name, s[f.Name])
			}
		}
	}
	return outbox.SecretUses(endpoint, pairs...)
}

// Place identifies the books that completed settings lead to; see Field.Place.
func (k *Kind) Place(s Settings) string {
	place := k.Name
	for _, f := range k.Fields {
		if f.Place && s[f.Name] != "" {
			place += fmt.Sprintf(" %s=%q", f.Name, s[f.Name])
		}
	}
	return place
}
