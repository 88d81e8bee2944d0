package api

// GapDismissal closes a gap in control references.
type GapDismissal struct {
	Reason string `json:"reason" minLength:"1"` // An explanation of why the references are missing
}
