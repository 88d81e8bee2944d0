package difference

import "testing"

func TestOnlyDescriptiveSegmentsAreGrouped(t *testing.T) {
	for headline, want := range map[string]string{
		"FTX+REG added":                    "FTX+REG added",
		"FTX+REG added in 2 of 3 messages": "FTX+REG added",
		"N1*ST added, PER*IC removed":      "N1*ST added, PER*IC removed",
		"RFF+VA added":                     "RFF+VA added",
		"Note added":                       "Note added",
		"DTM+13 added":                     "",
		"PAT+1 removed":                    "",
		"ITD*01 added":                     "",
		"RFF+ON added":                     "",
		"REF*PO added":                     "",
		"FTX+AAB added":                    "",
		"DueDate added":                    "",
		"FTX+REG added, RFF+ON removed":    "",
		"1 price, FTX+REG added":           "",
	} {
		if got := segmentsIn(headline); got != want {
			t.Errorf("%q: %q, want %q", headline, got, want)
		}
	}
}
