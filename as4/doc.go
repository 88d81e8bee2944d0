// Package as4 sends and receives ebMS 3.0 messages by AS4. It implements OASIS ebXML Messaging Services 3.0 Part 1
// ("core"), the AS4 Profile 1.0, and eDelivery AS4 1.15 and 2.0. It accepts Peppol's header values, but is not a Peppol
// access point.
//
// A message is a SOAP 1.2 envelope with payloads as multipart/related attachments. [Handler] parses the ebMS and
// WS-Security headers and finds the partner and its P-Mode. It then decrypts, verifies and decompresses the payloads,
// passes them to the gateway and returns a signed receipt or error. If the signed references of a duplicate match those
// of the original message, the stored receipt is returned; otherwise a new receipt is created. Angle brackets around a
// MessageId are ignored, so <x> and x identify the same message.
//
// [Compose] builds outbound messages, and [Sender] sends them and verifies their receipts.
//
// The package does not parse EDI or access the database. It supports neither pull mode nor message splitting and
// joining.
package as4
