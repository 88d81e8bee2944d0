package source

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/edigw/edigw/internal/store/outbox"
)

// Spec is the configuration of a source: where records come from and which partner they belong to.
type Spec struct {
	Name string `json:"name" yaml:"name"`

	// Direction is Outbound for a source whose records are documents to send. Its partners are their recipients.
	Direction string `json:"direction,omitempty" yaml:"direction,omitempty"`

	// Either Partner or Partners is set. One of Partners is selected by PartnerHeader or, without it, by the sender of
	// the record's first interchange.
	Partner       string   `json:"partner,omitempty" yaml:"partner,omitempty"`
	Partners      []string `json:"partners,omitempty" yaml:"partners,omitempty"`
	PartnerHeader string   `json:"partner_header,omitempty" yaml:"partner_header,omitempty"`

	// IDHeader names the header that holds the producer's message ID. The default is the CloudEvents source and id,
	// and then the protocol's own message ID.
	IDHeader string `json:"id_header,omitempty" yaml:"id_header,omitempty"`
	// Replies lists what is sent to the block's reply destination. The default is acknowledgements.
	Replies []string `json:"replies,omitempty" yaml:"replies,omitempty"`

	Blocks `yaml:",inline"`
}

// The values of Spec.Replies.
const (
	ReplyAcknowledgements = "acknowledgements"
	ReplyReceipts         = "receipts"
)

// SpecError is a validation error in a Spec.
type SpecError struct {
	Name string // source name
	Key  string // dotted path of the setting
	Text string
}

// Error returns a message such as "source orders: kafka.topic: must be …".
func (e *SpecError) Error() string { return fmt.Sprintf("source %s: %s: %s", e.Name, e.Key, e.Text) }

// faultFunc returns the *SpecError for a setting.
type faultFunc = func(key, format string, args ...any) error

var (
	// plainName matches the names of sources, partners and secrets.
	plainName  = regexp.MustCompile(`^[a-z0-9][a-z0-9._-]{0,39}$`)
	headerName = regexp.MustCompile(`^[!-~]{1,100}$`)
)

// Complete sets defaults and validates the spec. The error is a *SpecError.
func (s *Spec) Complete() error {
	fault := func(key, format string, args ...any) error {
		return &SpecError{s.Name, key, fmt.Sprintf(format, args...)}
	}
	if !plainName.MatchString(s.Name) {
		return fault("name", "must be a name of up to 40 lowercase letters, digits, dots, hyphens and underscores, not %q",
			s.Name)
	}
	if err := s.completePartners(fault); err != nil {
		return err
	}
	for _, h := range []Header{{"partner_header", s.PartnerHeader}, {"id_header", s.IDHeader}} {
		if h.Value != "" && !headerName.MatchString(h.Value) {
			return fault(h.Name, "must be a header name of up to 100 ASCII characters without spaces, not %q", h.Value)
		}
	}
	var names, set []string
	for _, t := range s.types() {
		if names = append(names, t.name); t.set {
			set = append(set, t.name)
		}
	}
	if len(set) != 1 {
		return fault(names[0], "exactly one of %s must be set; found %d", strings.Join(names, ", "), len(set))
	}
	if err := s.sourceType().block.complete(s, fault); err != nil {
		return err
	}
	if err := s.completeDirection(fault); err != nil {
		return err
	}
	return s.completeReplies(fault)
}

func (s *Spec) completePartners(fault faultFunc) error {
	switch {
	case (s.Partner == "") == (len(s.Partners) == 0):
		return fault("partner", "set either partner (a single partner ID) or partners (a list of IDs), but not both")
	case s.Partner != "" && s.PartnerHeader != "":
		return fault("partner_header", "has no effect with a single partner: remove it, or use partners")
	}
	slices.Sort(s.Partners)
	s.Partners = slices.Compact(s.Partners)
	for _, id := range s.PartnerIDs() {
		if !plainName.MatchString(id) {
			return fault(s.PartnersKey(), "invalid partner ID %q", id)
		}
	}
	return nil
}

func (s *Spec) completeReplies(fault faultFunc) error {
	switch replies := s.Traits().Replies; {
	case !replies && len(s.Replies) > 0:
		return fault("replies", "has no effect without a reply destination in the %s block", s.Type())
	case replies && len(s.Replies) == 0:
		s.Replies = []string{ReplyAcknowledgements}
	}
	slices.Sort(s.Replies)
	s.Replies = slices.Compact(s.Replies)
	for _, kind := range s.Replies {
		if kind != ReplyAcknowledgements && kind != ReplyReceipts {
			return fault("replies", `must list "acknowledgements", "receipts" or both, not %q`, kind)
		}
	}
	return nil
}

// PartnerIDs returns the partners that may send through the source.
func (s *Spec) PartnerIDs() []string {
	if s.Partner != "" {
		return []string{s.Partner}
	}
	return s.Partners
}

// PartnersKey returns the setting that PartnerIDs come from.
func (s *Spec) PartnersKey() string {
	if s.Partner != "" {
		return "partner"
	}
	return "partners"
}

// sourceType returns the type whose block is set, or the zero value for a type that this version does not know.
func (s *Spec) sourceType() sourceType {
	for _, t := range s.types() {
		if t.set {
			return t
		}
	}
	return sourceType{}
}

// Type returns the name of the source's type, such as kafka.
func (s *Spec) Type() string { return s.sourceType().name }

// Secrets returns the secrets that a completed spec refers to.
func (s *Spec) Secrets() []outbox.SecretUse {
	if t := s.sourceType(); t.set {
		return t.block.secrets()
	}
	return nil
}

// Traits describes a completed spec.
func (s *Spec) Traits() Traits {
	if t := s.sourceType(); t.set {
		return t.block.traits()
	}
	return Traits{}
}
