package api

import (
	"github.com/edigw/edigw/internal/source"
)

// SourceSpec is the body that creates, updates or tests a source. It requires either partner or partners, and exactly
// one of kafka, rabbitmq and sftp.
type SourceSpec struct {
	source.Spec `required:"false"`
	// Values of the secrets named `stored:NAME` in the settings, and of webhook headers (`header:` and the header name
	// in lower case). They are stored encrypted and never returned. An omitted secret keeps its value, unless the
	// address or TLS settings have changed.
	SecretValues map[string]string `json:"secret_values,omitempty"`
}

// SourcePause pauses a source.
type SourcePause struct {
	Reason string `json:"reason" required:"false"`
}
