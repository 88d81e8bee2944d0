package api

import (
	"github.com/edigw/edigw/internal/source"
)

// SourceSpec is the body that creates, updates or tests a source.
type SourceSpec struct {
	source.Spec
	SecretValues map[string]string `json:"secret_values,omitempty"`
}

// SourcePause pauses a source.
type SourcePause struct {
	Reason string `json:"reason"`
}
