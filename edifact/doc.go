// Package edifact parses, acknowledges and writes UN/EDIFACT batch interchanges (ISO 9735, syntax versions 1 to 4).
//
// [Reader.Split] locates an interchange and reads its header. [Reader.Scan] validates the envelope and the characters,
// and passes each message to a visitor. [Acknowledge] writes CONTRL and [Advise] writes APERAK. The business content of
// a message is interpreted by the documents package. Interactive EDI (UIB) is rejected.
//
// Four-digit numbers such as 0085 refer to data elements.
package edifact
