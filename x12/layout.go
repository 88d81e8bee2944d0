package x12

import "github.com/edigw/edigw/edi"

// layout returns the Layout of X12 segments.
func (r Reader) layout() edi.Layout {
	if r.SplitSimpleElements {
		return nil
	}
	return shape
}

// shape lists the simple elements of the envelope and of the segments of 810, 856, 997, 999 and
// 824 that are read. X12 has no release character, so senders cannot escape a separator.
func shape(tag []byte) edi.Shape {
	var composite uint
	switch string(tag) {
	case "GS", "GE", "ST", "SE", "IEA", "TA1", "AK1", "AK2", "AK3", "BGN", "OTI", "RED", "BEG", "PO1",
		"AMT", "BAL", "BIG", "BSN", "CAD", "CLD", "CTT", "CUR", "DTM", "ETD", "FOB", "HL", "ISS", "IT1", "IT3", "ITA", "ITD",
		"LIN", "MAN", "MSG", "N1", "N2", "N3", "N4", "NTE", "PAL", "PER", "PID", "PKG", "PO4", "PRF", "SAC", "SDQ", "SN1",
		"TC2", "TD1", "TD3", "TD4", "TD5", "TDS", "TSD", "TXI", "V1":
	case "AK4", "IK4":
		composite = 1
	case "INC":
		composite = 2
	case "QTY", "PAM":
		composite = 3
	case "REF", "MEA":
		composite = 4
	case "CTP", "SLN":
		composite = 5
	case "N9":
		composite = 7
	case "PWK":
		composite = 8
	default:
		return edi.Shape{}
	}
	return edi.Shape{Simple: ^uint64(1 | 1<<composite)}
}
