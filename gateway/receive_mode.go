package gateway

// deliveryMode says why a payload is being processed.
type deliveryMode uint8

const (
	// modeStored processes one stored interchange for a deferred job, a replay or a decision. It is also the mode of
	// a state that is used only to read keys, as in a file import.
	modeStored deliveryMode = iota
	// modeLive receives a delivery from a partner; see Receive.
	modeLive
	// modeDryRun computes the receipt of a delivery, and stores nothing; see Foresee.
	modeDryRun
	// modeRecorded receives a delivery from the archive after a restore has lost it; see ReceiveRecorded.
	modeRecorded
	// modeReleased receives a whole payload that was held for transport drift, after an operator's decision.
	modeReleased
)

// modeOf returns the mode in which Receive processes d.
func modeOf(d *Delivery) deliveryMode {
	if d.Recorded != nil {
		return modeRecorded
	}
	return modeLive
}

func (m deliveryMode) isLive() bool     { return m == modeLive }
func (m deliveryMode) isDryRun() bool   { return m == modeDryRun }
func (m deliveryMode) isRecorded() bool { return m == modeRecorded }
func (m deliveryMode) isReleased() bool { return m == modeReleased }

// isLimited reports whether the work counts against the partner's share of connections and CPU, and has a wait budget.
// Deferred jobs and operator actions wait only for memory.
func (m deliveryMode) isLimited() bool { return m == modeLive || m == modeDryRun || m == modeRecorded }
