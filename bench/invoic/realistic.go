package invoic

import (
	"bytes"
	"fmt"
	"strconv"
)

// Realistic returns the interchanges of this package with the details that suppliers usually send. Each line gets a
// delivery date and a delivery note, and every second line a gross price and an allowance of 20%. The totals stay the same.
func Realistic(text []byte) []byte {
	terminator := []byte("'")
	if bytes.Contains(text, []byte("'\n")) {
		terminator = []byte("'\n")
	}
	out := make([]byte, 0, len(text)*3/2)
	var note []byte
	var segments, line int // line is 0 outside the lines
	var amount float64
	add := func(format string, args ...any) {
		out = append(fmt.Appendf(out, format, args...), terminator...)
		segments++
	}
	for segment := range bytes.SplitSeq(bytes.TrimSuffix(text, terminator), terminator) {
		values := bytes.FieldsFunc(segment, func(r rune) bool { return r == '+' || r == ':' })
		tag := string(values[0])
		if tag == "UNT" {
			add("UNT+%d+%s", segments+1, values[2])
			continue
		}
		add("%s", segment)
		discounted := line > 0 && line%2 == 0
		switch {
		case tag == "UNH":
			segments = 1
		case tag == "BGM":
			note = append([]byte("LS"), bytes.TrimLeft(values[2], "RE0")...)
		case tag == "RFF" && string(values[1]) == "DQ":
			note = values[2]
		case tag == "LIN":
			line++
		case tag == "UNS":
			line = 0
		case tag == "QTY":
			add("DTM+35:20261126:102")
		case tag == "RFF" && line > 0:
			add("RFF+DQ:%s", note)
		case tag == "MOA":
			amount, _ = strconv.ParseFloat(string(values[2]), 64) // this package wrote it
		case tag == "PRI" && discounted:
			net, _ := strconv.ParseFloat(string(values[2]), 64) // likewise
			add("PRI+AAB:%.4f:::1:PCE", net*1.25)
		case tag == "TAX" && discounted:
			add("ALC+A++++DI")
			add("PCD+3:20")
			add("MOA+204:%.2f", amount/4)
		}
	}
	return out
}
