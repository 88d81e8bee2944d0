partners.group.route: Route of everything that we send
partners.field.route.via: Through the hub
partners.hint.route.via: The ID of a partner that delivers on behalf of this one. Its channels then carry all documents and acknowledgements. Without it, only acknowledgements return through the hub that delivered the interchange.
partners.field.route.key: Our signing key
partners.hint.route.key: The label of the key whose certificate the partner trusts. Empty means the newest key.
partners.field.route.file_name: File name
partners.hint.route.file_name: "Must contain {id}. It can also contain {type}, {reference}, {number}, {partner}, {date}, {time} and {extension}."
partners.field.route.content_type: Content-Type
partners.hint.route.content_type: Empty means the standard type of the document's syntax.
partners.field.route.subject: Subject
partners.hint.route.subject: "Some partners route by it. It takes the same placeholders as the file name, such as {type}."
partners.field.route.headers: Additional HTTP headers
partners.hint.route.headers: "One on each line, as “X-Route: invoices”. They are not stored as secrets."
partners.option.send.by.via: The channel of its hub

partners.group.route_as4: Header of the AS4 messages that we send
partners.field.route.as4.from_role: Our role
partners.hint.route.as4.from_role: The eb:Role in eb:From, such as Sender. Empty means the standard initiator role, or our own role in received messages.
partners.field.route.as4.to_role: Their role
partners.hint.route.as4.to_role: The eb:Role in eb:To, such as Receiver. Empty means the standard responder role, or their own role in received messages.
partners.field.route.as4.agreement: Agreement
partners.hint.route.as4.agreement: The eb:AgreementRef, which must be a URI unless the agreement has a type. Empty means the agreement of received messages, and "none" omits it.
partners.field.route.as4.service: Service
partners.hint.route.as4.service: The eb:Service that the partner expects.
partners.field.route.as4.service_type: Type of the service
partners.hint.route.as4.service_type: Needed if the service is not a URI.
partners.field.route.as4.action: Action
partners.hint.route.as4.action: The eb:Action that the partner expects.
partners.field.route.as4.acknowledgements.service: Other service for acknowledgements
partners.hint.route.as4.acknowledgements.service: Empty means the same as for documents.
partners.field.route.as4.acknowledgements.action: Other action for acknowledgements
partners.hint.route.as4.acknowledgements.action: Needed with that service.
partners.field.route.as4.conversation_id: ConversationId
partners.hint.route.as4.conversation_id: A value, “none” for an empty one, or “received” to continue the conversation in acknowledgements. Empty means the message's own ID.
partners.field.route.as4.ref_to_message_id: RefToMessageId of acknowledgements
partners.hint.route.as4.ref_to_message_id: Send it only if the partner has agreed to a two-way exchange.
partners.option.route.as4.ref_to_message_id.none: None
partners.option.route.as4.ref_to_message_id.received: The MessageId that was received
partners.field.route.as4.content_id: Content-ID of the payload
partners.hint.route.as4.content_id: Such as “message”, if the partner expects cid:message. Empty means a new one for each message.
partners.field.route.as4.mime_type: MimeType of the payload
partners.hint.route.as4.mime_type: Empty means the Content-Type of the route.
partners.field.route.as4.encryption: Content encryption
partners.hint.route.as4.encryption: eDelivery uses AES-128-GCM.
partners.option.route.as4.encryption.aes128-gcm: AES-128-GCM
partners.option.route.as4.encryption.aes192-gcm: AES-192-GCM
partners.option.route.as4.encryption.aes256-gcm: AES-256-GCM
partners.field.route.as4.key_transport: Key transport
partners.hint.route.as4.key_transport: Applies if the partner's certificate has an RSA key.
partners.option.route.as4.key_transport.rsa-oaep: RSA-OAEP, MGF1 with SHA-256
partners.option.route.as4.key_transport.rsa-oaep-mgf1p: RSA-OAEP, MGF1 with SHA-1
partners.field.route.as4.key_derivation: Key derivation
partners.hint.route.as4.key_derivation: Applies if the partner's certificate has an elliptic-curve key.
partners.option.route.as4.key_derivation.hkdf: HKDF
partners.option.route.as4.key_derivation.concat-kdf: ConcatKDF

partners.sheet.route_title: Messages from us
partners.sheet.route_placeholders: A name in braces is replaced with a value of each message.
partners.sheet.route.via: Sent through
partners.sheet.route.key: Signed with our certificate
partners.sheet.route.file_name: File name
partners.sheet.route.content_type: Content-Type
partners.sheet.route.subject: Subject
partners.sheet.route.header: HTTP header
partners.sheet.route.from_role: eb:Role in eb:From
partners.sheet.route.to_role: eb:Role in eb:To
partners.sheet.route.agreement: eb:AgreementRef
partners.sheet.route.service: eb:Service of documents
partners.sheet.route.service_type: Type of that service
partners.sheet.route.action: eb:Action of documents
partners.sheet.route.conversation_id: eb:ConversationId
partners.sheet.route.ref_to_message_id: eb:RefToMessageId of acknowledgements
partners.sheet.route.content_id: Content-ID
partners.sheet.route.mime_type: MimeType
partners.sheet.route.encryption: Content encryption
partners.sheet.route.key_transport: Key transport
partners.sheet.route.key_derivation: Key derivation

messages.delivered_by: Delivered by
messages.conversation: AS4 conversation
