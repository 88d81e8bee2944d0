package api

// OriginalsDecision decides all originals that a translator may have taken before a restore.
type OriginalsDecision struct {
	// "deliver" sends them, and withholds no further ones for this restore. "skip" discards them
	Decision string `json:"decision" enum:"deliver,skip"`
	// The number of files that you have checked. Required for "skip", so that no later arrival is discarded unseen
	Files int `json:"files,omitempty"`
}

// OriginalsDecided is the result of a decision on withheld originals.
type OriginalsDecided struct {
	Files int `json:"files"` // The number of files that were queued or discarded
}
