package ledgerfile

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"
)

func dateNotation(order string, from1904 bool) notation {
	epoch := time.Date(1899, 12, 30, 0, 0, 0, 0, time.UTC)
	if from1904 {
		epoch = time.Date(1904, 1, 1, 0, 0, 0, 0, time.UTC)
	}
	const maxCached = 4096 // a ledger has few different dates
	cache := map[string][2]string{}
	parse := func(text string) [2]string {
		readings, cached := cache[text]
		if !cached {
			if readings = parseDate(text, epoch, order == "mdy"); len(cache) < maxCached {
				cache[strings.Clone(text)] = readings
			}
		}
		return readings
	}
	return notation{parse: parse, typed: func(text string) string { return parse(text)[0] }, fields: []string{"date"},
		given: slices.Index([]string{"dmy", "mdy"}, order), what: "a date such as 2026-11-27",
		remedy: "set the date order (--dates) to dmy or mdy"}
}

var (
	timeOfDay    = regexp.MustCompile(`(?i),?[ T]\d\d?:\d\d(:\d\d([.,]\d+)?)? ?([AP]M|Z|UTC|[+-]\d\d:?\d\d)?$`)
	serialNumber = regexp.MustCompile(`^\d{5}([.,]\d+)?$`)

	monthNames = [...][]string{{"january"}, {"february"}, {"march", "märz", "mrz"}, {"april"}, {"may", "mai"},
		{"june", "juni"}, {"july", "juli"}, {"august"}, {"september"}, {"october", "oktober"}, {"november"},
		{"december", "dezember"}}
)

// parseDate reads a date with the day first and with the month first. Most forms have only one meaning: those with the
// year first, a month's name or dots, and a spreadsheet's serial number, which counts days from epoch. Dots put the
// day first unless monthFirst is set.
func parseDate(text string, epoch time.Time, monthFirst bool) [2]string {
	certain := func(date string) [2]string { return [2]string{date, date} }
	if serialNumber.MatchString(text) {
		days, _ := strconv.Atoi(text[:5]) // they are digits
		text = epoch.AddDate(0, 0, days).Format(time.DateOnly)
	}
	if strings.Contains(text, ":") {
		text = timeOfDay.ReplaceAllString(text, "")
	}
	p := strings.FieldsFunc(strings.ToLower(text), func(r rune) bool { return unicode.IsSpace(r) || strings.ContainsRune("-/.,", r) })
	switch {
	case len(p) == 1 && len(text) == 8:
		return certain(isoDate(text[:4], text[4:6], text[6:]))
	case len(p) != 3:
		return [2]string{}
	case namedMonth(p[0]) > 0:
		return certain(isoDate(p[2], p[0], p[1]))
	case len(p[0]) == 4:
		return certain(isoDate(p[0], p[1], p[2]))
	case namedMonth(p[1]) > 0, strings.Contains(text, ".") && !monthFirst:
		return certain(isoDate(p[2], p[1], p[0]))
	}
	return [2]string{isoDate(p[2], p[1], p[0]), isoDate(p[2], p[0], p[1])}
}

// namedMonth returns the number of the month whose name begins with word, or 0.
func namedMonth(word string) int {
	return 1 + slices.IndexFunc(monthNames[:], func(names []string) bool {
		return len(word) >= 3 && slices.ContainsFunc(names, func(name string) bool { return strings.HasPrefix(name, word) })
	})
}

// isoDate returns "" unless the parts make a date from 1969 to 2099.
func isoDate(year, month, day string) string {
	if n := namedMonth(month); n > 0 {
		month = strconv.Itoa(n)
	}
	layout := "2006 1 2"
	if len(year) == 2 {
		layout = "06 1 2"
	}
	t, err := time.Parse(layout, year+" "+month+" "+day)
	if err != nil || t.Year() < 1969 || t.Year() > 2099 {
		return ""
	}
	return t.Format(time.DateOnly)
}
