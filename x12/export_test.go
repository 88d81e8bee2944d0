package x12

import "strconv"

// Binary writes a BIN segment with arbitrary data (X12.6).
func (w *Writer) Binary(data []byte) {
	d := w.envelope.Delimiters
	w.out = append(append(w.out, "BIN"...), d.Element)
	w.out = append(strconv.AppendInt(w.out, int64(len(data)), 10), d.Element)
	w.out = append(append(append(w.out, data...), d.Terminator), w.envelope.LineEnd...)
	w.segments++
}
