// Package as4 sends and receives ebMS 3.0 messages by AS4. It implements OASIS ebXML Messaging Services 3.0 Part 1
// ("core"), the AS4 Profile 1.0, eDelivery AS4 1.15 and 2.0, and Peppol AS4.
//
// A message is a SOAP 1.2 envelope with payloads as multipart/related attachments. [Handler] parses the ebMS and
// WS-Security headers, finds the partner and its P-Mode, decrypts, verifies and decompresses the payloads, passes them
// to the gateway and returns a signed receipt or error. A duplicate is answered with the stored receipt if its signed
// references match those of the original message, and with a new receipt otherwise. Angle brackets around a MessageId
// are ignored, so <x> and x identify the same message.
//
// [Compose] builds outbound messages, and [Sender] sends them and verifies their receipts.
//
// The package does not parse EDI or access the database. Pull mode and message splitting and joining are not supported.
package as4
