// Package x12 parses, acknowledges and writes ASC X12 interchanges of control versions 00200 to 00801 (X12.5, X12.6).
//
// [Reader.Split] locates an interchange and reads its header. [Reader.Scan] validates the envelope and the characters,
// and passes each transaction set to a visitor. [Acknowledge] writes TA1, 997 and 999, and [Advise] writes 824. The
// business content of a transaction set is interpreted by the documents package. Security segments such as S1S are
// rejected, as is a release character declared in ISX.
//
// I18, 715, 716, 718, 720 and 723 are the data elements that hold the codes of TA1, AK9, AK5, AK3 and AK4. The
// standard is under copyright, so its descriptions are paraphrased here.
package x12
