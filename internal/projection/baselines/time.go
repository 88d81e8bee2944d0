package baselines

import "time"

func latest(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}

func utc(t *time.Time) *time.Time {
	if t == nil {
		return nil
	}
	u := t.UTC()
	return &u
}

func nilIfZero(t time.Time) *time.Time {
	if t.IsZero() {
		return nil
	}
	return utc(&t)
}

func formatTime(t time.Time) string { return t.UTC().Format("2006-01-02 15:04:05Z") }
