// Package wssec implements AS4 message security: WS-Security 1.1 with the X.509 token profile and the SOAP with
// Attachments (SwA) profile, as restricted by eDelivery 1.15, eDelivery 2.0 and Peppol. Signatures cover eb:Messaging,
// the SOAP Body and every part. Only parts are encrypted.
//
// To receive a message, call [Read], [Envelope.Decrypt] and [Envelope.Verify], and use only the data that Verify
// returns. To send a message, call [Outgoing.Secure]. Parts are streamed in both directions; a decrypted part is a
// reader over the ciphertext, not a copy.
//
// Algorithms, transforms and token references are checked against fixed lists; anything else is rejected with an error
// that names it. SHA-1 and CBC are accepted only if they are enabled for the partner, and RSAES-PKCS1-v1_5 is never
// accepted. UsernameToken, Kerberos and SAML tokens, and XPath and XSLT transforms, are not supported. The caller uses
// Verification.Signer to decide which signers to trust.
package wssec
