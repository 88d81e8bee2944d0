// Package wssec implements AS4 message security: WS-Security 1.1 with the X.509 token profile and the SOAP with
// Attachments (SwA) profile, as restricted by eDelivery 1.15, eDelivery 2.0 and Peppol. Signatures cover eb:Messaging,
// the SOAP Body and every part. Only parts are encrypted.
//
// To receive, call [Read], [Envelope.Decrypt] and [Envelope.Verify], and use only what Verify returns. To send, call
// [Outgoing.Secure]. Parts are streamed in both directions; a decrypted part is a reader over the ciphertext, not a
// copy.
//
// Algorithms, transforms and token references come from fixed lists, and anything else is rejected by name. SHA-1 and
// CBC must be enabled for a partner; RSAES-PKCS1-v1_5 is never accepted. UsernameToken, Kerberos and SAML tokens, and
// XPath and XSLT transforms, are not supported. The caller decides whom to trust, through Verification.Signer.
package wssec
