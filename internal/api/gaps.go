package api

// GapDismissal closes a gap in control references.
type GapDismissal struct {
	Reason string `json:"reason"`
}
