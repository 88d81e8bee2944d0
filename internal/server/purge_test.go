package server

import (
	"testing"
	"time"
)

func TestPurgeHours(t *testing.T) {
	t.Parallel()
	at := func(clock string) time.Time {
		v, err := time.Parse("15:04", clock)
		if err != nil {
			t.Fatal(err)
		}
		return time.Date(2026, 7, 9, v.Hour(), v.Minute(), 0, 0, time.UTC)
	}
	for _, c := range []struct {
		hours, at string
		left      time.Duration
	}{
		{"", "12:00", 24 * time.Hour},
		{"22:00-05:00", "21:59", 0},
		{"22:00-05:00", "22:00", 7 * time.Hour},
		{"22:00-05:00", "04:30", 30 * time.Minute},
		{"22:00-05:00", "05:00", 0},
		{"01:00-05:00", "00:59", 0},
		{"01:00-05:00", "01:00", 4 * time.Hour},
		{"01:00-05:00", "23:00", 0},
	} {
		h, err := parseDailyWindow(c.hours)
		if err != nil {
			t.Fatal(err)
		}
		if got := h.remaining(at(c.at)); got != c.left {
			t.Errorf("of %q at %s %v is left, want %v", c.hours, c.at, got, c.left)
		}
	}
	for _, wrong := range []string{"22-5", "22:00", "24:00-05:00", "22:00-22:00", "22:00-05:60", "22:00-05:00x", "-1:00-05:00", "a", "22:00 05:00"} {
		if _, err := parseDailyWindow(wrong); err == nil {
			t.Errorf("%q is taken", wrong)
		}
	}
}
