// Package as4 sends and receives ebMS 3.0 messages by AS4. It implements OASIS ebXML Messaging Services 3.0 Part 1
// ("core"), the AS4 Profile 1.0, eDelivery AS4 1.15 and 2.0, and Peppol AS4.
//
// A message is a SOAP 1.2 envelope with payloads as multipart/related attachments. [Handler] parses the ebMS and
// WS-Security headers, finds the partner and its P-Mode, decrypts, verifies and decompresses the payloads, passes them
// to the gateway and returns a signed receipt or error. A duplicate gets the stored receipt if its signed references
// are the same, and a new receipt otherwise. The MessageIds <x> and x identify the same message.
//
// [Compose] builds outbound messages, and [Sender] sends them and verifies their receipts.
//
// The package does not parse EDI or access the database. Pull and split/join are not supported.
package as4
