openapi: 3.1.0
info:
  title: edigw operations API
  version: "1"
  summary: What came in, what became of it, and who may send.
  description: |
    Served on the operations listener below /api/v1. Every route but this document needs a bearer token;
    x-role names the least role that may use it: viewer, operator, approver, admin, each including those before it.
    Lists are pages: "next", where it stands, is the cursor of the following page. Parameters that are not
    described are refused. Errors are application/problem+json (RFC 9457).
  license:
    name: Apache-2.0
    identifier: Apache-2.0
servers:
  - url: /api/v1
security:
  - token: []
paths:
  /openapi.json:
    get:
      operationId: openAPI
      summary: This document
      security: []
      responses:
        "200":
          description: OpenAPI 3.1
          content:
            application/json:
              schema: {type: object}
        default: {$ref: "#/components/responses/Problem"}
  /schemas/document.json:
    get:
      operationId: documentSchema
      summary: JSON Schema of a document
      description: Draft 2020-12. Each field has its description, and its business term of EN 16931 as title.
      security: []
      responses:
        "200":
          description: The schema
          content:
            application/schema+json:
              schema: {type: object}
        default: {$ref: "#/components/responses/Problem"}
  /partners:
    get:
      operationId: listPartners
      summary: Partners, by id
      x-role: viewer
      parameters:
        - name: organisation
          in: query
          schema: {type: string, minLength: 1}
        - name: state
          in: query
          schema: {type: string, enum: [active, paused]}
        - name: identifier
          in: query
          description: "Whose it is: an id, with its qualifier (14:9520001000010) or without"
          schema: {type: string, minLength: 1}
        - name: type
          in: query
          description: A message type that it may send
          schema: {type: string, minLength: 1}
        - name: with
          in: query
          description: Adds how the connection stands
          schema: {type: string, enum: [health]}
        - {$ref: "#/components/parameters/cursor"}
        - {$ref: "#/components/parameters/limit"}
      responses:
        "200":
          description: A page
          content:
            application/json:
              schema: {$ref: "#/components/schemas/PartnerPage"}
          links:
            next: {operationId: listPartners, parameters: {cursor: $response.body#/next}}
            item: {operationId: showPartner, parameters: {partner: $response.body#/items/0/id}}
        default: {$ref: "#/components/responses/Problem"}
    put:
      operationId: applyPartners
      summary: Bring partners and organisations to what the YAML says
      description: |
        One or several YAML documents, as docs/reference/partners.md describes them. What they do not name stays as
        it is; what they say already changes nothing. All of it is applied, or, where there is a fault, nothing.
        Tokens given as env or file are refused here: the command line resolves them before it sends. With If-Match it
        is applied only if the configuration is still what it was: the ETag of GET /configuration or of the difference.
        Else it is 412, and errors name who changed what meanwhile.
      x-role: admin
      parameters:
        - name: managed_by
          in: query
          description: Where all that the YAML names is kept from now on; without it, in a file
          schema: {type: string, enum: [file, console]}
        - name: If-Match
          in: header
          required: false
          schema: {type: string, pattern: '^"(0|[1-9][0-9]{0,17})"$'}
          example: '"3"'
      requestBody:
        required: true
        content:
          application/yaml:
            schema: {type: string}
            example: |
              kind: Partner
              id: acme
              name: ACME
              organisation: north
              identifiers: [{qualifier: "14", id: "9520001000010"}]
      responses:
        "200":
          description: What changed
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Changes"}
        default: {$ref: "#/components/responses/Problem"}
  /partners/{partner}:
    parameters:
      - {$ref: "#/components/parameters/partnerInPath"}
    get:
      operationId: showPartner
      summary: One partner with all its settings and its tokens
      x-role: viewer
      parameters:
        - name: with
          in: query
          description: Adds how the connection stands
          schema: {type: string, enum: [health]}
      responses:
        "200":
          description: The partner
          headers:
            ETag: {description: "Its revision, for If-Match", schema: {type: string}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Partner"}
        default: {$ref: "#/components/responses/Problem"}
    patch:
      operationId: patchPartner
      summary: Change single settings of a partner
      description: |
        A JSON merge patch (RFC 7396) of the partner's configuration: what it names changes, what it sets to null has
        its default again, the rest stays. If-Match says on which revision it was made: the ETag of the partner.
        Without it the answer is 428; where the partner has moved on, 412, and nothing is changed.
      x-role: admin
      parameters:
        - name: If-Match
          in: header
          required: true
          schema: {type: string, pattern: '^"(0|[1-9][0-9]{0,17})"$'}
          example: '"3"'
      requestBody:
        required: true
        content:
          application/merge-patch+json:
            schema: {type: object}
            example: {on_drift: hold, retention: {payloads: 60d}}
      responses:
        "200":
          description: What changed
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Changes"}
        default: {$ref: "#/components/responses/Problem"}
  /partners/{partner}/sheet:
    parameters:
      - {$ref: "#/components/parameters/partnerInPath"}
    get:
      operationId: partnerSheet
      summary: "What a partner needs to connect: address, ids, certificates, answers, limits"
      x-role: viewer
      responses:
        "200":
          description: The sheet
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Sheet"}
        default: {$ref: "#/components/responses/Problem"}
  /partners/{partner}/habits:
    parameters:
      - {$ref: "#/components/parameters/partnerInPath"}
    get:
      operationId: partnerHabits
      summary: What a partner usually does, and which settings that speaks for or against
      x-role: viewer
      responses:
        "200":
          description: What was seen, and on how much it rests
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Habits"}
        default: {$ref: "#/components/responses/Problem"}
  /partners/{partner}/test:
    parameters:
      - {$ref: "#/components/parameters/partnerInPath"}
    post:
      operationId: tryPartner
      summary: What would happen with this payload, or this certificate, of the partner
      description: |
        The payload is judged as if it came from the partner over plain HTTP at this moment, known documents and drifts
        included, and nothing of it is done. The certificate is looked up for every purpose.
      x-role: operator
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Trial"}
            example: {payload: "VU5CK1VOT0M6MytBOjE0K0I6MTQrMjYxMTI5OjEwMTUrUjEnVU5aKzArUjEn"}
      responses:
        "200":
          description: What would happen
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Tried"}
        default: {$ref: "#/components/responses/Problem"}
  /partners/{partner}/revisions:
    parameters:
      - {$ref: "#/components/parameters/partnerInPath"}
    get:
      operationId: listPartnerRevisions
      summary: What the partner's configuration was, the latest first
      x-role: viewer
      parameters:
        - {$ref: "#/components/parameters/cursor"}
        - {$ref: "#/components/parameters/limit"}
      responses:
        "200":
          description: A page
          content:
            application/json:
              schema: {$ref: "#/components/schemas/RevisionPage"}
        default: {$ref: "#/components/responses/Problem"}
  /partners/{partner}/revisions/{revision}:
    parameters:
      - {$ref: "#/components/parameters/partnerInPath"}
      - {$ref: "#/components/parameters/revisionInPath"}
    get:
      operationId: showPartnerRevision
      summary: The partner's configuration under one revision
      x-role: viewer
      responses:
        "200":
          description: The configuration
          content:
            application/json:
              schema: {$ref: "#/components/schemas/ConfigurationRevision"}
        default: {$ref: "#/components/responses/Problem"}
  /partners/{partner}/revisions/{revision}/restore:
    parameters:
      - {$ref: "#/components/parameters/partnerInPath"}
      - {$ref: "#/components/parameters/revisionInPath"}
    post:
      operationId: restorePartner
      summary: Make the configuration what it was, as a revision of its own
      description: Tokens and certificates stay as they are now; the labels of what the revision had beside them are told.
      x-role: admin
      parameters:
        - name: credentials
          in: query
          description: Make the tokens and certificates what they were, too. Tokens that were revoked since stay revoked
          schema: {enum: ["true"]}
        - name: If-Match
          in: header
          required: false
          description: The ETag of GET /configuration; nothing is restored if anything has changed since
          schema: {type: string, pattern: '^"(0|[1-9][0-9]{0,17})"$'}
          example: '"3"'
      responses:
        "200":
          description: What changed
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Changes"}
        default: {$ref: "#/components/responses/Problem"}
  /organisations:
    get:
      operationId: listOrganisations
      summary: The companies we receive for, by id
      x-role: viewer
      parameters:
        - {$ref: "#/components/parameters/cursor"}
        - {$ref: "#/components/parameters/limit"}
      responses:
        "200":
          description: A page
          content:
            application/json:
              schema: {$ref: "#/components/schemas/OrganisationPage"}
          links:
            next: {operationId: listOrganisations, parameters: {cursor: $response.body#/next}}
        default: {$ref: "#/components/responses/Problem"}
  /organisations/{organisation}/revisions:
    parameters:
      - name: organisation
        in: path
        required: true
        schema: {type: string}
    get:
      operationId: listOrganisationRevisions
      summary: What the organisation's configuration was, the latest first
      description: One that has not changed since before there were revisions has none, and is not found.
      x-role: viewer
      parameters:
        - {$ref: "#/components/parameters/cursor"}
        - {$ref: "#/components/parameters/limit"}
      responses:
        "200":
          description: A page
          content:
            application/json:
              schema: {$ref: "#/components/schemas/RevisionPage"}
        default: {$ref: "#/components/responses/Problem"}
  /configuration:
    get:
      operationId: exportConfiguration
      summary: Partners and organisations as YAML that changes nothing when it is applied
      description: The digests of declared tokens stand in it. Issued tokens are no part of the configuration.
      x-role: admin
      parameters:
        - name: partner
          in: query
          description: This partner and its organisation alone
          schema: {type: string, minLength: 1}
        - name: revision
          in: query
          description: With partner, that partner alone as it was under this revision, with the tokens and certificates of today. Applying it restores the revision
          schema: {type: string, pattern: "^[0-9]{1,12}$"}
      responses:
        "200":
          description: The YAML
          headers:
            ETag: {description: "The number of the whole configuration, for If-Match", schema: {type: string}}
          content:
            application/yaml:
              schema: {type: string}
        default: {$ref: "#/components/responses/Problem"}
  /configuration/diff:
    post:
      operationId: diffConfiguration
      summary: What it would change to apply this YAML
      x-role: admin
      requestBody:
        required: true
        content:
          application/yaml:
            schema: {type: string}
            example: |
              kind: Organisation
              id: north
      responses:
        "200":
          description: What would change; nothing was
          headers:
            ETag: {description: "The number of the configuration that it was compared with, for If-Match", schema: {type: string}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Changes"}
        default: {$ref: "#/components/responses/Problem"}
  /partners/{partner}/our-keys:
    parameters:
      - {$ref: "#/components/parameters/partnerInPath"}
    post:
      operationId: supplyKeys
      summary: Make the keys that the partner's organisation lacks for its AS2 and AS4
      description: A purpose that has a key gets no other; if that key does not fit the partner's AS4 profile, the request is refused and none is made. The gateway needs its master key for it; no private key is ever told.
      x-role: admin
      responses:
        "204": {description: None is missing now; their certificates are on the partner's sheet}
        default: {$ref: "#/components/responses/Problem"}
  /partners/{partner}/tokens:
    parameters:
      - {$ref: "#/components/parameters/partnerInPath"}
    post:
      operationId: issuePartnerToken
      summary: Make a token that the partner shows on plain HTTP
      x-role: admin
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/NewPartnerToken"}
            example: {label: warehouse, expires_at: "2099-12-31T00:00:00Z"}
      responses:
        "201":
          description: The token; its text is given this once
          content:
            application/json:
              schema: {$ref: "#/components/schemas/IssuedPartnerToken"}
          links:
            revoke: {operationId: revokePartnerToken, parameters: {partner: $response.body#/partner, label: $response.body#/label}}
        default: {$ref: "#/components/responses/Problem"}
  /partners/{partner}/tokens/{label}:
    parameters:
      - {$ref: "#/components/parameters/partnerInPath"}
      - name: label
        in: path
        required: true
        schema: {type: string}
    delete:
      operationId: revokePartnerToken
      summary: End a partner's token for good
      description: A file that still declares it is refused afterwards.
      x-role: admin
      responses:
        "204": {description: It is revoked}
        default: {$ref: "#/components/responses/Problem"}
  /messages:
    get:
      operationId: listMessages
      summary: The journal, the latest first
      description: One item for each interchange of each delivery; a retry is another delivery.
      x-role: viewer
      parameters:
        - {$ref: "#/components/parameters/partner"}
        - {$ref: "#/components/parameters/messageID"}
        - name: transport
          in: query
          schema: {enum: [http, as2, as4, worker]}
        - name: verdict
          in: query
          description: What the delivery was, judged against what was known; refused where it failed verification
          schema: {enum: [first, duplicate, retry, re-evaluation, correction, completion, reuse, drift, refused]}
        - name: outcome
          in: query
          description: What the partner was told
          schema: {enum: [accepted, partly, rejected, quarantined, received, dead]}
        - name: document
          in: query
          description: Number of a document that the interchange brought
          schema: {type: string, minLength: 1}
        - name: reference
          in: query
          description: What a partner quotes, a document number, Message-ID, eb:MessageId, Idempotency-Key or interchange control reference
          schema: {type: string, minLength: 1}
        - name: sha256
          in: query
          description: Digest of the interchange as it came, payload_sha256 of an item; not that of a file which holds more
          schema: {type: string, pattern: "^[0-9a-fA-F]{64}$"}
        - name: acknowledgement
          in: query
          description: It left in the response or was delivered; is still tried; was given up or has an unknown end. Of several the worst counts
          schema: {enum: [delivered, pending, failed]}
        - name: after
          in: query
          description: Received then or later
          schema: {type: string, format: date-time}
        - name: before
          in: query
          description: Received earlier than that
          schema: {type: string, format: date-time}
        - {$ref: "#/components/parameters/cursor"}
        - {$ref: "#/components/parameters/limit"}
      responses:
        "200":
          description: A page
          content:
            application/json:
              schema: {$ref: "#/components/schemas/DeliveryPage"}
          links:
            next: {operationId: listMessages, parameters: {cursor: $response.body#/next}}
            item: {operationId: showMessage, parameters: {partner: $response.body#/items/0/partner, message_id: $response.body#/items/0/message_id}}
        default: {$ref: "#/components/responses/Problem"}
  /messages/{partner}/{message_id}:
    parameters:
      - {$ref: "#/components/parameters/partnerInPath"}
      - {$ref: "#/components/parameters/messageIDInPath"}
    get:
      operationId: showMessage
      summary: A key with its variants, receptions, alerts, documents and acknowledgements
      x-role: viewer
      responses:
        "200":
          description: The message
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Message"}
        default: {$ref: "#/components/responses/Problem"}
  /messages/{partner}/{message_id}/raw:
    parameters:
      - {$ref: "#/components/parameters/partnerInPath"}
      - {$ref: "#/components/parameters/messageIDInPath"}
    get:
      operationId: rawMessage
      summary: The payload's bytes as they came
      description: Always an attachment. Reading a payload is a right of its own and is written to the audit log.
      x-role: operator
      parameters:
        - name: sha256
          in: query
          description: Digest of the variant; the current one if it is left out
          schema: {type: string, pattern: "^[0-9a-fA-F]{64}$"}
      responses:
        "200":
          description: The bytes
          content:
            application/octet-stream: {}
        default: {$ref: "#/components/responses/Problem"}
  /messages/{partner}/{message_id}/segments:
    parameters:
      - {$ref: "#/components/parameters/partnerInPath"}
      - {$ref: "#/components/parameters/messageIDInPath"}
    get:
      operationId: messageSegments
      summary: A stretch of the payload, parsed, with findings at their place
      description: |
        Up to 300 segments or 32 KiB, read by the partner's settings of today; a payload of more than 8 MiB as text alone.
        Reading a payload is a right of its own and is written to the audit log.
      x-role: operator
      parameters:
        - name: sha256
          in: query
          description: Digest of the variant; the current one if it is left out
          schema: {type: string, pattern: "^[0-9a-fA-F]{64}$"}
        - name: offset
          in: query
          description: The byte to begin at, as next_offset or a finding names it
          schema: {type: string, pattern: "^[0-9]{1,12}$"}
      responses:
        "200":
          description: The stretch
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Outline"}
        default: {$ref: "#/components/responses/Problem"}
  /messages/{partner}/{message_id}/events:
    parameters:
      - {$ref: "#/components/parameters/partnerInPath"}
      - {$ref: "#/components/parameters/messageIDInPath"}
    get:
      operationId: listMessageEvents
      summary: The events and notices about a key, the earliest first
      description: Up to 200 that were written within five seconds of a reception, a drift, an acknowledgement or an audited act that is recorded of it.
      x-role: viewer
      responses:
        "200":
          description: The events
          content:
            application/json:
              schema: {$ref: "#/components/schemas/MessageEvents"}
        default: {$ref: "#/components/responses/Problem"}
  /deliveries/{partner}/{delivery_id}:
    parameters:
      - {$ref: "#/components/parameters/partnerInPath"}
      - name: delivery_id
        in: path
        required: true
        schema: {type: string, format: uuid}
    get:
      operationId: showDelivery
      summary: A line of the journal, with the answer it was given
      x-role: viewer
      parameters:
        - name: seq
          in: query
          description: Which interchange of the delivery; the partner's first from there on
          schema: {type: string, pattern: "^[0-9]{1,12}$"}
      responses:
        "200":
          description: The line
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Reception"}
        default: {$ref: "#/components/responses/Problem"}
  /deliveries/{partner}/{delivery_id}/raw:
    parameters:
      - {$ref: "#/components/parameters/partnerInPath"}
      - name: delivery_id
        in: path
        required: true
        schema: {type: string, format: uuid}
    get:
      operationId: rawDelivery
      summary: What failed verification, as it came
      description: |
        The request's body of a delivery that is refused in the journal, encrypted and signed as it was, as long as it is
        kept. Always an attachment, and written to the audit log.
      x-role: operator
      parameters:
        - name: with
          in: query
          description: |
            header: before the body stand the fields of the request that it is read by, so that the whole is a MIME message
            which openssl and others verify and decrypt
          schema: {enum: [header]}
      responses:
        "200":
          description: The bytes
          content:
            application/octet-stream: {}
        default: {$ref: "#/components/responses/Problem"}
  /messages/{partner}/{message_id}/evidence:
    parameters:
      - {$ref: "#/components/parameters/partnerInPath"}
      - {$ref: "#/components/parameters/messageIDInPath"}
    get:
      operationId: evidenceOf
      summary: All that is kept of a message, as a zip that openssl can verify
      description: |
        Payloads as received, receipts as sent, the journal, documents, drifts, audit, and manifest.json with the SHA-256
        of each. A zip without its end broke off. Reading it is written to the audit log, and so is the digest of its
        manifest.
      x-role: operator
      responses:
        "200":
          description: The zip
          content:
            application/zip: {}
        default: {$ref: "#/components/responses/Problem"}
  /messages/refused:
    get:
      operationId: listRefused
      summary: Payloads of which refused messages were judged under older settings, by partner and key
      x-role: viewer
      parameters:
        - {$ref: "#/components/parameters/partner"}
        - {$ref: "#/components/parameters/messageID"}
        - {$ref: "#/components/parameters/cursor"}
        - {$ref: "#/components/parameters/limit"}
      responses:
        "200":
          description: A page; limit counts keys, of which a page may show none
          content:
            application/json:
              schema: {$ref: "#/components/schemas/RefusedPage"}
          links:
            next: {operationId: listRefused, parameters: {cursor: $response.body#/next}}
            item: {operationId: showMessage, parameters: {partner: $response.body#/items/0/partner, message_id: $response.body#/items/0/message_id}}
        default: {$ref: "#/components/responses/Problem"}
  /messages/re-evaluate:
    post:
      operationId: reevaluateMessages
      summary: Judge refused messages again under the settings that hold now, with dead ones beside them
      x-role: operator
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Letters"}
            example: {letters: [{partner: acme, message_id: "unb:9520001000010:14:9520002000019:14:REF000709"}]}
      responses:
        "200":
          description: What came of each
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Replayed"}
        default: {$ref: "#/components/responses/Problem"}
  /drift:
    get:
      operationId: listDrift
      summary: Known ids that came with other content, the latest first
      x-role: viewer
      parameters:
        - {$ref: "#/components/parameters/partner"}
        - {$ref: "#/components/parameters/messageID"}
        - name: state
          in: query
          description: undecided stands for open, in_review and awaiting_approval
          schema: {enum: [undecided, open, in_review, awaiting_approval, resolved, auto_resolved]}
        - name: kind
          in: query
          schema: {enum: [transport, interchange, document]}
        - name: class
          in: query
          schema: {enum: [formatting, envelope, business, different_document, unparseable, original_purged]}
        - name: severity
          in: query
          schema: {enum: [info, low, medium, high, critical]}
        - name: assignee
          in: query
          schema: {type: string, minLength: 1}
        - name: not_proposed_by
          in: query
          description: Without the alerts on which a proposal of this person waits
          schema: {type: string, minLength: 1}
        - name: alert_id
          in: query
          description: One alert, without the comparison for which its payloads are read
          schema: {type: string, format: uuid}
        - {$ref: "#/components/parameters/cursor"}
        - {$ref: "#/components/parameters/limit"}
      responses:
        "200":
          description: A page
          content:
            application/json:
              schema: {$ref: "#/components/schemas/AlertPage"}
          links:
            next: {operationId: listDrift, parameters: {cursor: $response.body#/next}}
            item: {operationId: showDrift, parameters: {alert_id: $response.body#/items/0/alert_id}}
        default: {$ref: "#/components/responses/Problem"}
  /drift/{alert_id}:
    parameters:
      - name: alert_id
        in: path
        required: true
        schema: {type: string, format: uuid}
    get:
      operationId: showDrift
      summary: A drift with the comparison by segment, in words
      description: |
        Values of the payloads are shown to operators and above, and the audit log says to whom. A viewer gets class,
        severity, words and counts, and of each change its kind and place: before, after, item and the text of segments
        are left out or empty.
      x-role: viewer
      parameters:
        - name: digest
          in: query
          description: Which of the alert's digests to compare; if it is left out, the one that a proposal is about, else the last undecided one, else the last one
          schema: {type: string, pattern: "^[0-9a-fA-F]{64}$"}
        - name: interchange
          in: query
          description: Which of the interchanges that differ to compare, from 1; the first if it is left out or 0
          schema: {type: string, pattern: "^[0-9]{1,12}$"}
      responses:
        "200":
          description: The drift
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Drift"}
        default: {$ref: "#/components/responses/Problem"}
  /drift/{alert_id}/assign:
    parameters:
      - name: alert_id
        in: path
        required: true
        schema: {type: string, format: uuid}
    post:
      operationId: assignDrift
      summary: Give an undecided drift to a person, or back to everybody
      x-role: operator
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Assignment"}
            example: {person: dora}
      responses:
        "200":
          description: How the alert stands now
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Ruling"}
        "202":
          description: A proposal still waits
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Ruling"}
        default: {$ref: "#/components/responses/Problem"}
  /drift/{alert_id}/decide:
    parameters:
      - name: alert_id
        in: path
        required: true
        schema: {type: string, format: uuid}
    post:
      operationId: decideDrift
      summary: Take a decision on a drift, once
      x-role: operator
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/NewDecision"}
            example: {decision: keep_original, reason: sent_by_mistake, note: Confirmed by telephone}
      responses:
        "200":
          description: It is applied
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Ruling"}
        "202":
          description: It waits for a second person; nothing else was changed
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Ruling"}
        default: {$ref: "#/components/responses/Problem"}
  /drift/{alert_id}/approve:
    parameters:
      - name: alert_id
        in: path
        required: true
        schema: {type: string, format: uuid}
    post:
      operationId: approveDrift
      summary: Apply what another person proposed
      x-role: approver
      parameters:
        - name: proposed_at
          in: query
          description: The `at` of the proposal that was seen; any other is not approved
          schema: {type: string, format: date-time}
        - name: dry_run
          in: query
          description: Tell what would come of it, and change nothing
          schema: {enum: ["true", "false"]}
      responses:
        "200":
          description: It is applied
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Ruling"}
        default: {$ref: "#/components/responses/Problem"}
  /drift/{alert_id}/withdraw:
    parameters:
      - name: alert_id
        in: path
        required: true
        schema: {type: string, format: uuid}
    post:
      operationId: withdrawDrift
      summary: Drop a proposal
      x-role: operator
      parameters:
        - name: proposed_at
          in: query
          description: The `at` of the proposal that was seen; any other is not withdrawn
          schema: {type: string, format: date-time}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Withdrawal"}
            example: {note: The partner looks into it}
      responses:
        "200":
          description: How the alert stands now
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Ruling"}
        default: {$ref: "#/components/responses/Problem"}
  /gaps:
    get:
      operationId: listGaps
      summary: Control references that did not come, the latest first
      x-role: viewer
      parameters:
        - {$ref: "#/components/parameters/partner"}
        - name: state
          in: query
          schema: {enum: [open, closed]}
        - {$ref: "#/components/parameters/cursor"}
        - {$ref: "#/components/parameters/limit"}
      responses:
        "200":
          description: A page
          content:
            application/json:
              schema: {$ref: "#/components/schemas/GapPage"}
          links:
            next: {operationId: listGaps, parameters: {cursor: $response.body#/next}}
        default: {$ref: "#/components/responses/Problem"}
  /gaps/{partner}/{gap_id}/dismiss:
    parameters:
      - {$ref: "#/components/parameters/partnerInPath"}
      - name: gap_id
        in: path
        required: true
        schema: {$ref: "#/components/schemas/UUID"}
    post:
      operationId: dismissGap
      summary: Close a gap by hand
      x-role: operator
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/GapDismissal"}
            example: {reason: The partner drew the number for a test and never sent it}
      responses:
        "204":
          description: It is closed
        default: {$ref: "#/components/responses/Problem"}
  /effects:
    get:
      operationId: listEffects
      summary: What events cause outside the database, the latest first
      x-role: viewer
      parameters:
        - {$ref: "#/components/parameters/partner"}
        - name: target
          in: query
          schema: {type: string, minLength: 1}
        - name: state
          in: query
          schema: {enum: [pending, started, done, given_up, unknown, stuck]}
        - {$ref: "#/components/parameters/cursor"}
        - {$ref: "#/components/parameters/limit"}
      responses:
        "200":
          description: A page; the state stuck stands for given_up and unknown
          content:
            application/json:
              schema: {$ref: "#/components/schemas/EffectPage"}
          links:
            next: {operationId: listEffects, parameters: {cursor: $response.body#/next}}
        default: {$ref: "#/components/responses/Problem"}
  /effects/resolve:
    post:
      operationId: resolveEffect
      summary: Say what became of an effect that was given up or that nobody knows of
      x-role: operator
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/EffectResolution"}
            example: {partner: acme, event_id: 01980c3e-1b2c-7d3e-8f40-5162738495a6, target: folder, as: done, note: The file is in the folder}
      responses:
        "204":
          description: It is as it was said
        default: {$ref: "#/components/responses/Problem"}
  /overview:
    get:
      operationId: showOverview
      summary: What waits for people, what arrived in 24 hours, and how the process stands
      x-role: viewer
      responses:
        "200":
          description: Drift as it is now; the rest may have been counted ten seconds ago
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Overview"}
        default: {$ref: "#/components/responses/Problem"}
  /settings:
    get:
      operationId: showSettings
      summary: Version and settings of the process that answers
      x-role: admin
      responses:
        "200":
          description: Every setting with its origin
          content:
            application/json:
              schema: {$ref: "#/components/schemas/ProcessSettings"}
        default: {$ref: "#/components/responses/Problem"}
  /outgoing:
    get:
      operationId: showOutgoing
      summary: Whether anything may leave, and what would
      x-role: viewer
      responses:
        "200":
          description: How it stands, for all processes
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Outgoing"}
        default: {$ref: "#/components/responses/Problem"}
  /outgoing/hold:
    post:
      operationId: holdOutgoing
      summary: Let nothing leave until it is confirmed; what is on its way still arrives
      x-role: operator
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/OutgoingHold"}
            example: {reason: The ERP is restored from a backup}
      responses:
        "200":
          description: How it stands now
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Outgoing"}
        default: {$ref: "#/components/responses/Problem"}
  /outgoing/confirm:
    post:
      operationId: confirmOutgoing
      summary: Let leave what is held
      description: >-
        After a restore it says that this is the database that others are to hear of. The
        answer and the audit log have what waited.
      x-role: admin
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/OutgoingConfirmation"}
            example: {note: The gateway that the backup was made of is switched off}
      responses:
        "200":
          description: How it stands now, and what waited
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Outgoing"}
        default: {$ref: "#/components/responses/Problem"}
  /recovery:
    get:
      operationId: showRecovery
      summary: What was acknowledged and does not stand in a database that went back
      description: >-
        Read from the log of receipts that the gateways of one data folder keep outside the
        database. What the partner sends again drops out. Where the database did not go
        back, nothing is looked for unless `since` says from when.
      x-role: viewer
      parameters:
        - name: since
          in: query
          description: Acknowledged from then on; since the points to which the database went back if left out
          schema: {type: string, format: date-time}
      responses:
        "200":
          description: What is missing, by partner
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Recovery"}
        default: {$ref: "#/components/responses/Problem"}
  /retention/status:
    get:
      operationId: showPurge
      summary: How the purge stands, in all processes, and what its last run did
      x-role: viewer
      responses:
        "200":
          description: How it stands
          content:
            application/json:
              schema: {$ref: "#/components/schemas/PurgeStanding"}
        default: {$ref: "#/components/responses/Problem"}
  /retention/runs:
    get:
      operationId: listPurgeRuns
      summary: Runs of the purge, the latest first; the steps of each are those of all partners together
      x-role: viewer
      parameters:
        - {$ref: "#/components/parameters/cursor"}
        - {$ref: "#/components/parameters/limit"}
      responses:
        "200":
          description: A page of runs
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required: [items]
                properties:
                  items: {type: array, items: {$ref: "#/components/schemas/PurgeRun"}}
                  next: {type: string}
        default: {$ref: "#/components/responses/Problem"}
  /retention/runs/{run_id}:
    parameters:
      - name: run_id
        in: path
        required: true
        schema: {$ref: "#/components/schemas/UUID"}
    get:
      operationId: showPurgeRun
      summary: A run of the purge, with what went and what stayed of each partner
      x-role: viewer
      responses:
        "200":
          description: The run
          content:
            application/json:
              schema: {$ref: "#/components/schemas/PurgeRun"}
        default: {$ref: "#/components/responses/Problem"}
  /retention/preview:
    get:
      operationId: previewPurge
      summary: What a purge would remove now, to the row, and what would stay and why
      description: >-
        It is counted by the functions that the purge judges by, as of one moment. That takes as
        long as reading all that is due; what cannot be counted within five minutes is answered
        with 503, never with an estimate.
      x-role: operator
      responses:
        "200":
          description: What would go
          content:
            application/json:
              schema: {$ref: "#/components/schemas/PurgePreview"}
        default: {$ref: "#/components/responses/Problem"}
    post:
      operationId: previewConfiguration
      summary: What a purge would remove if this YAML were applied
      description: >-
        Every partner is told whose windows it alters, by the partner's own document or by what its
        class or organisation says, with what a purge would do as it is, and under the windows that
        it would have when their grace has passed. Nothing is changed. With the ETag in If-Match
        PUT /partners applies it only if the configuration is still the one that it was judged on.
      x-role: operator
      requestBody:
        required: true
        content:
          application/yaml:
            schema: {type: string}
            example: |
              kind: Organisation
              id: north
              retention: {payloads: 60d}
      responses:
        "200":
          description: What would go; nothing did
          headers:
            ETag: {description: "The number of the configuration that it was judged on, for If-Match", schema: {type: string}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/RetentionChanges"}
        default: {$ref: "#/components/responses/Problem"}
  /retention/purge:
    post:
      operationId: beginPurge
      summary: Begin a run of the purge in this process
      description: The answer is the run's report as it begins; GET /retention/runs/{run_id} tells how it goes on.
      x-role: admin
      responses:
        "202":
          description: The run
          content:
            application/json:
              schema: {$ref: "#/components/schemas/PurgeRun"}
          links:
            run: {operationId: showPurgeRun, parameters: {run_id: $response.body#/run_id}}
        default: {$ref: "#/components/responses/Problem"}
  /retention/pause:
    post:
      operationId: pausePurge
      summary: Stop the purge between two of its transactions, and let none begin
      x-role: operator
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/PurgePause"}
            example: {reason: The auditors copy the archive this week}
      responses:
        "200":
          description: How it stands now
          content:
            application/json:
              schema: {$ref: "#/components/schemas/PurgeStanding"}
        default: {$ref: "#/components/responses/Problem"}
  /retention/resume:
    post:
      operationId: resumePurge
      summary: End a pause of the purge
      x-role: admin
      responses:
        "200":
          description: How it stands now
          content:
            application/json:
              schema: {$ref: "#/components/schemas/PurgeStanding"}
        default: {$ref: "#/components/responses/Problem"}
  /retention/holds:
    get:
      operationId: listLegalHolds
      summary: Messages that a person keeps from being purged
      x-role: viewer
      parameters:
        - {$ref: "#/components/parameters/partner"}
        - {$ref: "#/components/parameters/cursor"}
        - {$ref: "#/components/parameters/limit"}
      responses:
        "200":
          description: A page of holds
          content:
            application/json:
              schema: {$ref: "#/components/schemas/LegalHolds"}
        default: {$ref: "#/components/responses/Problem"}
    post:
      operationId: addLegalHold
      summary: Keep a message from being purged, with all that is its own
      x-role: admin
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/LegalHoldRequest"}
            example: {partner: muster-kaffee, message_id: "unb:9520001000010:14:9520002000019:14:0001", reason: The tax audit of 2026}
      responses:
        "200":
          description: What is held of this partner
          content:
            application/json:
              schema: {$ref: "#/components/schemas/LegalHolds"}
        default: {$ref: "#/components/responses/Problem"}
  /retention/holds/end:
    post:
      operationId: endLegalHold
      summary: End the hold of a message
      x-role: admin
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/LegalHoldRequest"}
            example: {partner: muster-kaffee, message_id: "unb:9520001000010:14:9520002000019:14:0001", reason: The audit is over}
      responses:
        "200":
          description: What is held of this partner still
          content:
            application/json:
              schema: {$ref: "#/components/schemas/LegalHolds"}
        default: {$ref: "#/components/responses/Problem"}
  /partners/{partner}/retention:
    parameters:
      - {$ref: "#/components/parameters/partnerInPath"}
    get:
      operationId: showRetention
      summary: How long what is kept of a partner is kept, by what is set and by what is in force
      x-role: viewer
      responses:
        "200":
          description: The windows
          content:
            application/json:
              schema: {$ref: "#/components/schemas/PartnerRetention"}
        default: {$ref: "#/components/responses/Problem"}
  /partners/{partner}/retention/preview:
    parameters:
      - {$ref: "#/components/parameters/partnerInPath"}
    post:
      operationId: previewRetention
      summary: What a purge would remove of a partner if its windows were changed so; nothing is changed
      x-role: operator
      requestBody:
        required: true
        content:
          application/json:
            schema: {type: object, description: "A merge patch of what stands under retention"}
            example: {payloads: 60d}
      responses:
        "200":
          description: What a purge would do now, and what by these windows
          content:
            application/json:
              schema: {$ref: "#/components/schemas/RetentionPreview"}
        default: {$ref: "#/components/responses/Problem"}
  /retention/confirm-clock:
    post:
      operationId: confirmClock
      summary: Say that the database's clock is right, which had jumped
      x-role: admin
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/ClockConfirmation"}
            example: {note: The gateway was switched off for a week; the clock is that of our time server}
      responses:
        "200":
          description: How the purge stands now
          content:
            application/json:
              schema: {$ref: "#/components/schemas/PurgeStanding"}
        default: {$ref: "#/components/responses/Problem"}
  /acknowledgements:
    get:
      operationId: listAcknowledgements
      summary: Functional acknowledgements that leave by another way than the response
      x-role: viewer
      parameters:
        - {$ref: "#/components/parameters/partner"}
        - {$ref: "#/components/parameters/messageID"}
        - name: reference
          in: query
          description: Control reference of our interchange
          schema: {type: string, minLength: 1}
        - name: state
          in: query
          description: Only those that are not known to have arrived
          schema: {enum: [undelivered]}
        - name: acceptance
          in: query
          description: What the partner's answers come to
          schema: {enum: [unknown, received, accepted, accepted with errors, partly accepted, rejected]}
        - name: answer_message_id
          in: query
          description: Key of an interchange of the partner's that answers them
          schema: {type: string, minLength: 1}
        - {$ref: "#/components/parameters/cursor"}
        - {$ref: "#/components/parameters/limit"}
      responses:
        "200":
          description: A page, the latest first
          content:
            application/json:
              schema: {$ref: "#/components/schemas/AcknowledgementPage"}
        default: {$ref: "#/components/responses/Problem"}
  /events:
    get:
      operationId: listEvents
      summary: The pull feed, events in order after a cursor that passes none over
      x-role: viewer
      parameters:
        - name: after
          in: query
          description: '"next" of the answer before; left out, from the oldest event'
          schema: {type: string, minLength: 1, pattern: "^[A-Za-z0-9_-]+$"}
        - {$ref: "#/components/parameters/partner"}
        - name: type
          in: query
          description: 'Types like document.created or document.*, with commas; notices like alert.* have to be named'
          schema: {type: string, minLength: 1}
        - {$ref: "#/components/parameters/limit"}
      responses:
        "200":
          description: A page; ask again with next, whether there were items or not
          content:
            application/json:
              schema: {$ref: "#/components/schemas/EventPage"}
          links:
            next: {operationId: listEvents, parameters: {after: $response.body#/next}}
        default: {$ref: "#/components/responses/Problem"}
  /events/{partner}/{event_id}:
    parameters:
      - {$ref: "#/components/parameters/partnerInPath"}
      - name: event_id
        in: path
        required: true
        schema: {type: string, format: uuid}
    get:
      operationId: showEvent
      summary: One event, and every attempt to deliver it
      x-role: viewer
      responses:
        "200":
          description: The event
          content:
            application/json:
              schema: {$ref: "#/components/schemas/ShownEvent"}
        default: {$ref: "#/components/responses/Problem"}
  /subscriptions:
    get:
      operationId: listSubscriptions
      summary: Who is told of events, and how far each has come, by name
      x-role: viewer
      parameters:
        - name: state
          in: query
          schema: {type: string, enum: [active, paused, held, failing]}
        - name: partner
          in: query
          description: Only those that are told of this partner's events
          schema: {type: string, minLength: 1}
        - name: type
          in: query
          description: "Only those that are told of a type like document.created, or of one of document.*"
          schema: {type: string, minLength: 1}
        - {$ref: "#/components/parameters/cursor"}
        - {$ref: "#/components/parameters/limit"}
      responses:
        "200":
          description: A page
          content:
            application/json:
              schema: {$ref: "#/components/schemas/SubscriptionPage"}
        default: {$ref: "#/components/responses/Problem"}
  /subscriptions/{subscription}:
    parameters:
      - {$ref: "#/components/parameters/subscriptionInPath"}
    get:
      operationId: showSubscription
      summary: One subscription
      x-role: viewer
      responses:
        "200":
          description: How it stands
          headers:
            ETag: {description: "Its revision, for If-Match", schema: {type: string}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Subscription"}
        default: {$ref: "#/components/responses/Problem"}
    put:
      operationId: putSubscription
      summary: Make a subscription, or change it; it goes on where it stands
      description: |
        With If-Match it is changed only if it is still at that revision: the ETag of the subscription. Else it is 412.
      x-role: admin
      parameters:
        - name: If-Match
          in: header
          required: false
          schema: {type: string, pattern: '^"(0|[1-9][0-9]{0,17})"$'}
          example: '"3"'
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/SubscriptionSpec"}
            example: {types: [document.*], from: now, webhook: {url: "https://erp.example/edigw", secrets: [erp]}}
      responses:
        "200":
          description: How it stands now
          headers:
            ETag: {description: "Its revision, for If-Match", schema: {type: string}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Subscription"}
        default: {$ref: "#/components/responses/Problem"}
    delete:
      operationId: deleteSubscription
      summary: End a subscription, with all it knew
      description: |
        With If-Match only if it is still at that revision, as for a change.
      x-role: admin
      parameters:
        - name: If-Match
          in: header
          required: false
          schema: {type: string, pattern: '^"(0|[1-9][0-9]{0,17})"$'}
          example: '"3"'
      responses:
        "204":
          description: It is gone
        default: {$ref: "#/components/responses/Problem"}
  /subscriptions/{subscription}/set-aside:
    parameters:
      - {$ref: "#/components/parameters/subscriptionInPath"}
    get:
      operationId: listSetAside
      summary: Events that the target refused, and those that are to be sent again
      x-role: viewer
      parameters:
        - {$ref: "#/components/parameters/partner"}
        - {$ref: "#/components/parameters/cursor"}
        - {$ref: "#/components/parameters/limit"}
      responses:
        "200":
          description: A page, the latest events first
          content:
            application/json:
              schema: {$ref: "#/components/schemas/AsidePage"}
          links:
            next: {operationId: listSetAside, parameters: {cursor: $response.body#/next, subscription: $request.path.subscription}}
        default: {$ref: "#/components/responses/Problem"}
  /subscriptions/{subscription}/pause:
    parameters:
      - {$ref: "#/components/parameters/subscriptionInPath"}
    post:
      operationId: pauseSubscription
      summary: Stop sending, to all or of one partner
      x-role: operator
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/SubscriptionRequest"}
            example: {partner: acme, reason: Their ERP moves}
      responses:
        "200":
          description: How it stands now
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Subscription"}
        default: {$ref: "#/components/responses/Problem"}
  /subscriptions/{subscription}/resume:
    parameters:
      - {$ref: "#/components/parameters/subscriptionInPath"}
    post:
      operationId: resumeSubscription
      summary: Go on where it stands
      x-role: operator
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/SubscriptionRequest"}
            example: {partner: acme}
      responses:
        "200":
          description: How it stands now
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Subscription"}
        default: {$ref: "#/components/responses/Problem"}
  /subscriptions/{subscription}/resend:
    parameters:
      - {$ref: "#/components/parameters/subscriptionInPath"}
    post:
      operationId: resendEvents
      summary: Send one event again, or all that were set aside
      x-role: operator
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/SubscriptionRequest"}
            example: {partner: acme}
      responses:
        "200":
          description: How it stands now
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Subscription"}
        default: {$ref: "#/components/responses/Problem"}
  /subscriptions/{subscription}/dismiss:
    parameters:
      - {$ref: "#/components/parameters/subscriptionInPath"}
    post:
      operationId: dismissEvent
      summary: Give up an event that was set aside
      x-role: operator
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/SubscriptionRequest"}
            example: {partner: acme, event_id: 01980c3e-1b2c-7d3e-8f40-5162738495a6, reason: Booked by hand}
      responses:
        "200":
          description: How it stands now
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Subscription"}
        default: {$ref: "#/components/responses/Problem"}
  /deadletters:
    get:
      operationId: listDeadLetters
      summary: Payloads of which a message is dead, by partner and key
      x-role: viewer
      parameters:
        - {$ref: "#/components/parameters/partner"}
        - {$ref: "#/components/parameters/messageID"}
        - {$ref: "#/components/parameters/cursor"}
        - {$ref: "#/components/parameters/limit"}
      responses:
        "200":
          description: A page; limit counts keys, which may have several payloads
          content:
            application/json:
              schema: {$ref: "#/components/schemas/DeadLetterPage"}
          links:
            next: {operationId: listDeadLetters, parameters: {cursor: $response.body#/next}}
            item: {operationId: showMessage, parameters: {partner: $response.body#/items/0/partner, message_id: $response.body#/items/0/message_id}}
        default: {$ref: "#/components/responses/Problem"}
  /deadletters/replay:
    post:
      operationId: replayDeadLetters
      summary: Run dead messages again, and refused ones under new settings
      x-role: operator
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Letters"}
            example: {letters: [{partner: acme, message_id: "unb:9520001000010:14:9520002000019:14:REF000709"}]}
      responses:
        "200":
          description: What came of each
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Replayed"}
        default: {$ref: "#/components/responses/Problem"}
  /deadletters/discard:
    post:
      operationId: discardDeadLetters
      summary: Give dead messages up, with a reason
      x-role: operator
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Letters"}
            example: {letters: [{partner: acme, message_id: "unb:9520001000010:14:9520002000019:14:REF000709"}], reason: our_fault, dry_run: true}
      responses:
        "200":
          description: What came of each
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Replayed"}
        default: {$ref: "#/components/responses/Problem"}
  /documents:
    get:
      operationId: listDocuments
      summary: Invoices and despatch advices, the latest first
      description: >-
        Without a partner each partner is asked in turn. number, number_prefix,
        message_id, order_reference and sscc find few documents by an index; class and
        live may stand alone. Any other condition needs one of these, or received_from
        with at most 366 days up to received_to or now: else 422. Where no index serves a
        condition, or more documents than that have such a prefix, order or SSCC, a page looks
        at 50,000 documents, and may be short, or empty, with next.
      x-role: viewer
      parameters:
        - {$ref: "#/components/parameters/partner"}
        - {$ref: "#/components/parameters/documentNumber"}
        - {$ref: "#/components/parameters/documentNumberPrefix"}
        - {$ref: "#/components/parameters/documentClass"}
        - {$ref: "#/components/parameters/documentTypeCode"}
        - {$ref: "#/components/parameters/messageID"}
        - {$ref: "#/components/parameters/documentOrderReference"}
        - {$ref: "#/components/parameters/documentLineOrder"}
        - {$ref: "#/components/parameters/documentItem"}
        - {$ref: "#/components/parameters/documentSscc"}
        - {$ref: "#/components/parameters/documentSupplier"}
        - {$ref: "#/components/parameters/documentBuyer"}
        - {$ref: "#/components/parameters/documentIssueFrom"}
        - {$ref: "#/components/parameters/documentIssueTo"}
        - {$ref: "#/components/parameters/documentReceivedFrom"}
        - {$ref: "#/components/parameters/documentReceivedTo"}
        - {$ref: "#/components/parameters/documentCurrency"}
        - {$ref: "#/components/parameters/documentAmountFrom"}
        - {$ref: "#/components/parameters/documentAmountTo"}
        - {$ref: "#/components/parameters/documentState"}
        - {$ref: "#/components/parameters/documentLive"}
        - {$ref: "#/components/parameters/documentReport"}
        - {$ref: "#/components/parameters/documentFinding"}
        - {$ref: "#/components/parameters/cursor"}
        - {$ref: "#/components/parameters/limit"}
      responses:
        "200":
          description: A page
          content:
            application/json:
              schema: {$ref: "#/components/schemas/DocumentPage"}
          links:
            next: {operationId: listDocuments, parameters: {cursor: $response.body#/next}}
            item: {operationId: showDocument, parameters: {document_id: $response.body#/items/0/document_id}}
        default: {$ref: "#/components/responses/Problem"}
  /documents/export:
    get:
      operationId: exportDocuments
      summary: All documents that a search finds, in one answer of any length
      description: >-
        By partner, the oldest first, each document that is there at the beginning
        once; what arrives meanwhile is not in it. An answer that broke off has no end:
        the connection is cut. It is written to the audit log before the first byte, and
        what left before the last one. The trailers Edigw-Documents and Edigw-Left-Out say
        how many documents are in it, and how many UBL has no form for; Edigw-Next, where a zip
        is full, behind which document to go on. Not over HTTP/1.0.
      x-role: consumer
      parameters:
        - {$ref: "#/components/parameters/partner"}
        - {$ref: "#/components/parameters/documentNumber"}
        - {$ref: "#/components/parameters/documentNumberPrefix"}
        - {$ref: "#/components/parameters/documentClass"}
        - {$ref: "#/components/parameters/documentTypeCode"}
        - {$ref: "#/components/parameters/messageID"}
        - {$ref: "#/components/parameters/documentOrderReference"}
        - {$ref: "#/components/parameters/documentLineOrder"}
        - {$ref: "#/components/parameters/documentItem"}
        - {$ref: "#/components/parameters/documentSscc"}
        - {$ref: "#/components/parameters/documentSupplier"}
        - {$ref: "#/components/parameters/documentBuyer"}
        - {$ref: "#/components/parameters/documentIssueFrom"}
        - {$ref: "#/components/parameters/documentIssueTo"}
        - {$ref: "#/components/parameters/documentReceivedFrom"}
        - {$ref: "#/components/parameters/documentReceivedTo"}
        - {$ref: "#/components/parameters/documentCurrency"}
        - {$ref: "#/components/parameters/documentAmountFrom"}
        - {$ref: "#/components/parameters/documentAmountTo"}
        - {$ref: "#/components/parameters/documentState"}
        - {$ref: "#/components/parameters/documentLive"}
        - {$ref: "#/components/parameters/documentReport"}
        - {$ref: "#/components/parameters/documentFinding"}
        - name: format
          in: query
          description: >-
            jsonl, the default, has a document a line, as /schemas/document.json
            describes it; csv has a header line (RFC 4180, UTF-8); ubl is a zip with a UBL 2.1
            file for each invoice and manifest.jsonl, which says what of it could not be UBL
          schema: {enum: [jsonl, csv, ubl]}
        - name: rows
          in: query
          description: Of CSV, a row a document, which is the default, or a row a line
          schema: {enum: [documents, lines]}
        - name: cells
          in: query
          description: >-
            Of CSV. guarded, the default, has an apostrophe before what a
            spreadsheet would take for a formula, at the beginning of a text and where it may split one
          schema: {enum: [guarded, as-sent]}
        - name: after
          in: query
          description: >-
            Go on behind this document: with those of its partner behind it, then with the
            partners that come then. An answer that was not all has it in the trailer Edigw-Next
          schema: {type: string, format: uuid}
      responses:
        "200":
          description: The documents
          content:
            application/jsonl: {}
            text/csv; charset=utf-8: {}
            application/zip: {}
        default: {$ref: "#/components/responses/Problem"}
  /documents/{document_id}:
    parameters:
      - name: document_id
        in: path
        required: true
        schema: {type: string, format: uuid}
    get:
      operationId: showDocument
      summary: One document with its lines and packages
      x-role: viewer
      responses:
        "200":
          description: The document
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Document"}
        default: {$ref: "#/components/responses/Problem"}
  /documents/{document_id}/report:
    parameters:
      - name: document_id
        in: path
        required: true
        schema: {type: string, format: uuid}
    post:
      operationId: reportDocument
      summary: Say what was done with a document where it is read
      description: >-
        A decision on a drift does not replace or cancel what was reported as
        posted or paid, until it is reported as refused. The same again is taken.
      x-role: consumer
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/NewReport"}
            example: {is: posted, note: Journal entry 2026/4711}
      responses:
        "200":
          description: The document
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Document"}
        default: {$ref: "#/components/responses/Problem"}
  /imports:
    get:
      operationId: listImports
      summary: Files of keys of a former gateway, the latest first
      x-role: admin
      parameters:
        - name: person
          in: query
          description: Who began it
          schema: {type: string, minLength: 1}
        - name: state
          in: query
          schema: {type: string, enum: [unfinished, finished]}
        - name: file_sha256
          in: query
          description: Of the file
          schema: {type: string, pattern: "^[0-9a-fA-F]{64}$"}
        - {$ref: "#/components/parameters/cursor"}
        - {$ref: "#/components/parameters/limit"}
      responses:
        "200":
          description: A page
          content:
            application/json:
              schema: {$ref: "#/components/schemas/ImportPage"}
          links:
            next: {operationId: listImports, parameters: {cursor: $response.body#/next}}
            item: {operationId: showImport, parameters: {import_id: $response.body#/items/0/import_id}}
        default: {$ref: "#/components/responses/Problem"}
    post:
      operationId: beginImport
      summary: Begin to import a file of keys, or find where its import stopped
      description: |
        A file is known by its digest: the same one again is the same import, whatever its name, and goes on behind
        rows_done. A dry run is always a new import, and writes nothing but its own row.
      x-role: admin
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/NewImport"}
            example: {name: keys.csv, file_sha256: 0f0f0f0f0f0f0f0f0f0f0f0f0f0f0f0f0f0f0f0f0f0f0f0f0f0f0f0f0f0f0f0f, dry_run: true}
      responses:
        "200":
          description: The file is known; rows are to come from rows_done + 1 on, or none if it is finished
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Import"}
        "201":
          description: It is begun
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Import"}
        default: {$ref: "#/components/responses/Problem"}
  /imports/{import_id}:
    parameters:
      - {$ref: "#/components/parameters/importInPath"}
    get:
      operationId: showImport
      summary: How far an import is
      x-role: admin
      responses:
        "200":
          description: The import
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Import"}
        default: {$ref: "#/components/responses/Problem"}
  /imports/{import_id}/rows:
    parameters:
      - {$ref: "#/components/parameters/importInPath"}
    post:
      operationId: importRows
      summary: Import the next rows of a file
      description: |
        All of them in one transaction. Rows that are not the next ones change nothing and are answered with
        not-the-next-row and rows_done: after an answer that was lost, go on from there.
      x-role: admin
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/ImportRows"}
            example: {first_row: 1, rows: [{partner: acme, kind: interchange, syntax: edifact, sender: "9520001000010", sender_qualifier: "14", recipient: "9520002000019", recipient_qualifier: "14", reference: "000708"}], last: true}
      responses:
        "200":
          description: What became of them
          content:
            application/json:
              schema: {$ref: "#/components/schemas/ImportedRows"}
        default: {$ref: "#/components/responses/Problem"}
  /audit:
    get:
      operationId: listAudit
      summary: Who did what to what, the latest first
      x-role: admin
      parameters:
        - name: person
          in: query
          schema: {type: string, minLength: 1}
        - name: action
          in: query
          description: Like drift.decided
          schema: {type: string, minLength: 1}
        - name: subject
          in: query
          description: The id or name of what it was done to
          schema: {type: string, minLength: 1}
        - {$ref: "#/components/parameters/partner"}
        - name: after
          in: query
          description: Done then or later
          schema: {type: string, format: date-time}
        - name: before
          in: query
          description: Done earlier than that
          schema: {type: string, format: date-time}
        - {$ref: "#/components/parameters/cursor"}
        - {$ref: "#/components/parameters/limit"}
      responses:
        "200":
          description: A page
          content:
            application/json:
              schema: {$ref: "#/components/schemas/AuditPage"}
          links:
            next: {operationId: listAudit, parameters: {cursor: $response.body#/next}}
        default: {$ref: "#/components/responses/Problem"}
  /users:
    get:
      operationId: listUsers
      summary: Everybody who may act, disabled people too, by name
      x-role: admin
      parameters:
        - name: role
          in: query
          schema: {type: string, enum: [viewer, consumer, operator, approver, admin]}
        - name: state
          in: query
          schema: {type: string, enum: [active, disabled]}
        - {$ref: "#/components/parameters/cursor"}
        - {$ref: "#/components/parameters/limit"}
      responses:
        "200":
          description: A page
          content:
            application/json:
              schema: {$ref: "#/components/schemas/UserPage"}
        default: {$ref: "#/components/responses/Problem"}
    post:
      operationId: addUser
      summary: Add a person
      x-role: admin
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/NewUser"}
            example: {person: vera, role: viewer}
      responses:
        "201":
          description: The person
          content:
            application/json:
              schema: {$ref: "#/components/schemas/User"}
          links:
            disable: {operationId: disableUser, parameters: {person: $response.body#/person}}
        default: {$ref: "#/components/responses/Problem"}
  /users/{person}/role:
    parameters:
      - {$ref: "#/components/parameters/personInPath"}
    post:
      operationId: setUserRole
      summary: Give a person another role
      description: >-
        The person's tokens allow no more than it from now on. The last
        administrator stays one.
      x-role: admin
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/NewRole"}
            example: {role: operator}
      responses:
        "200":
          description: The person
          content:
            application/json:
              schema: {$ref: "#/components/schemas/User"}
        default: {$ref: "#/components/responses/Problem"}
  /users/{person}/payloads:
    parameters:
      - {$ref: "#/components/parameters/personInPath"}
    post:
      operationId: setUserPayloads
      summary: Grant or withhold the right to see payloads
      x-role: admin
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [payloads]
              properties:
                payloads: {$ref: "#/components/schemas/PayloadRight"}
            example: {payloads: granted}
      responses:
        "200":
          description: The person
          content:
            application/json:
              schema: {$ref: "#/components/schemas/User"}
        default: {$ref: "#/components/responses/Problem"}
  /users/{person}/link:
    parameters:
      - {$ref: "#/components/parameters/personInPath"}
    post:
      operationId: createUserLink
      summary: Make a link by which a person chooses a password for the console
      description: It holds for a day and for one use, and takes the place of an earlier one.
      x-role: admin
      responses:
        "201":
          description: The link, this once
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required: [person, url, expires_at]
                properties:
                  person: {type: string}
                  url: {type: string}
                  expires_at: {$ref: "#/components/schemas/Time"}
        default: {$ref: "#/components/responses/Problem"}
  /users/{person}/disable:
    parameters:
      - {$ref: "#/components/parameters/personInPath"}
    post:
      operationId: disableUser
      summary: End what a person may do
      description: >-
        At once; the person's tokens are revoked. The last administrator cannot
        be disabled.
      x-role: admin
      responses:
        "200":
          description: The person
          content:
            application/json:
              schema: {$ref: "#/components/schemas/User"}
        default: {$ref: "#/components/responses/Problem"}
  /users/{person}/enable:
    parameters:
      - {$ref: "#/components/parameters/personInPath"}
    post:
      operationId: enableUser
      summary: Let a disabled person act again
      description: With new tokens; those from before stay revoked.
      x-role: admin
      responses:
        "200":
          description: The person
          content:
            application/json:
              schema: {$ref: "#/components/schemas/User"}
        default: {$ref: "#/components/responses/Problem"}
  /tokens:
    get:
      operationId: listTokens
      summary: API tokens, revoked ones too, the latest first
      x-role: admin
      parameters:
        - name: person
          in: query
          schema: {type: string, minLength: 1}
        - name: role
          in: query
          schema: {type: string, enum: [viewer, consumer, operator, approver, admin]}
        - name: state
          in: query
          description: One that was revoked is no longer told as expired
          schema: {type: string, enum: [valid, expired, revoked]}
        - {$ref: "#/components/parameters/cursor"}
        - {$ref: "#/components/parameters/limit"}
      responses:
        "200":
          description: A page
          content:
            application/json:
              schema: {$ref: "#/components/schemas/TokenPage"}
        default: {$ref: "#/components/responses/Problem"}
    post:
      operationId: createToken
      summary: Make an API token for a person
      x-role: admin
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/NewToken"}
            example: {person: dora, role: viewer, label: dashboard, expires_at: "2099-12-31T00:00:00Z"}
      responses:
        "201":
          description: The token; its text is given this once
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Token"}
          links:
            revoke: {operationId: revokeToken, parameters: {token_id: $response.body#/token_id}}
        default: {$ref: "#/components/responses/Problem"}
  /tokens/{token_id}:
    parameters:
      - name: token_id
        in: path
        required: true
        schema: {type: string, format: uuid}
    delete:
      operationId: revokeToken
      summary: End a token for good
      x-role: admin
      responses:
        "204": {description: It is revoked}
        default: {$ref: "#/components/responses/Problem"}
components:
  securitySchemes:
    token:
      type: http
      scheme: bearer
      description: Made by `edigw tokens create`
  parameters:
    partnerInPath:
      name: partner
      in: path
      required: true
      description: The partner's id
      schema: {type: string}
    revisionInPath:
      name: revision
      in: path
      required: true
      schema: {type: integer, minimum: 1, maximum: 2147483647}
    importInPath:
      name: import_id
      in: path
      required: true
      schema: {type: string, format: uuid}
    subscriptionInPath:
      name: subscription
      in: path
      required: true
      description: The subscription's name
      schema: {type: string}
    personInPath:
      name: person
      in: path
      required: true
      description: The person's name, escaped for a path
      schema: {type: string}
    messageIDInPath:
      name: message_id
      in: path
      required: true
      description: A key as message_id tells it, escaped for a path
      schema: {type: string}
    partner:
      name: partner
      in: query
      description: The partner's id
      schema: {type: string, minLength: 1}
    documentNumber:
      name: number
      in: query
      schema: {type: string, minLength: 1}
    documentNumberPrefix:
      name: number_prefix
      in: query
      description: Numbers that begin so; an index serves three bytes or more
      schema: {type: string, minLength: 1}
    documentClass:
      name: class
      in: query
      schema: {enum: [invoice, despatch, generic]}
    documentTypeCode:
      name: type_code
      in: query
      description: UNTDID 1001, such as 380 or 381
      schema: {type: string, minLength: 1}
    documentOrderReference:
      name: order_reference
      in: query
      description: Order reference of the document as a whole; an index serves 140 bytes or fewer
      schema: {type: string, minLength: 1}
    documentLineOrder:
      name: line_order
      in: query
      description: Order reference of a line
      schema: {type: string, minLength: 1}
    documentItem:
      name: item
      in: query
      description: GTIN of a line, or the supplier's or the buyer's number of its item
      schema: {type: string, minLength: 1}
    documentSscc:
      name: sscc
      in: query
      description: Despatch advices that name this logistic unit
      schema: {type: string, minLength: 1}
    documentSupplier:
      name: supplier
      in: query
      description: The supplier's id, or a part of the name in any case
      schema: {type: string, minLength: 1}
    documentBuyer:
      name: buyer
      in: query
      description: The buyer's id, or a part of the name in any case
      schema: {type: string, minLength: 1}
    documentIssueFrom:
      name: issue_from
      in: query
      description: Issued on this day or later
      schema: {type: string, format: date}
    documentIssueTo:
      name: issue_to
      in: query
      description: Issued on this day or before
      schema: {type: string, format: date}
    documentReceivedFrom:
      name: received_from
      in: query
      description: Received then or later
      schema: {type: string, format: date-time}
    documentReceivedTo:
      name: received_to
      in: query
      description: Received before
      schema: {type: string, format: date-time}
    documentCurrency:
      name: currency
      in: query
      schema: {type: string, minLength: 1}
    documentAmountFrom:
      name: amount_from
      in: query
      description: What is due, or the total with tax where that is not said, is this or more
      schema: {type: string, pattern: "^-?[0-9]{1,20}(\\.[0-9]{1,15})?$"}
    documentAmountTo:
      name: amount_to
      in: query
      description: It is this or less
      schema: {type: string, pattern: "^-?[0-9]{1,20}(\\.[0-9]{1,15})?$"}
    documentState:
      name: state
      in: query
      schema: {enum: [live, held]}
    documentLive:
      name: live
      in: query
      description: Only documents that count, neither replaced, cancelled, held nor test
      schema: {enum: ["true"]}
    documentReport:
      name: report
      in: query
      description: What was reported of it last
      schema: {enum: [none, taken, posted, paid, refused]}
    documentFinding:
      name: finding
      in: query
      description: Code of a finding that is kept with it
      schema: {type: string, minLength: 1}
    messageID:
      name: message_id
      in: query
      description: A key, of an interchange or of a transport
      schema: {type: string, minLength: 1}
    cursor:
      name: cursor
      in: query
      description: '"next" of the page before, and nothing else'
      schema: {type: string, minLength: 1, pattern: "^[A-Za-z0-9_-]+$"}
    limit:
      name: limit
      in: query
      description: Items of a page
      schema: {type: integer, minimum: 1, maximum: 500, default: 50}
  responses:
    Problem:
      description: What went wrong; docs/reference/api.md lists the types
      content:
        application/problem+json:
          schema: {$ref: "#/components/schemas/Problem"}
  schemas:
    SHA256: {type: string, pattern: "^[0-9a-f]{64}$"}
    Time: {type: string, format: date-time}
    Date: {type: string, format: date}
    UUID: {type: string, format: uuid}
    Number: {type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$", description: "A decimal as text, its scale kept"}
    Role: {enum: [viewer, consumer, operator, approver, admin]}
    Problem:
      type: object
      additionalProperties: false
      required: [type, title, status]
      properties:
        type: {type: string}
        title: {type: string}
        status: {type: integer}
        detail: {type: string}
        request_id: {$ref: "#/components/schemas/UUID"}
        rows_done: {type: integer, description: "not-the-next-row: rows of the file that are done"}
        errors:
          type: array
          items:
            type: object
            additionalProperties: false
            required: [detail]
            properties:
              line: {type: integer}
              column: {type: integer}
              key: {type: string}
              detail: {type: string}
    NewImport:
      type: object
      additionalProperties: false
      required: [name, file_sha256]
      properties:
        name: {type: string, minLength: 1, maxLength: 200, description: "The file's name, for people"}
        file_sha256: {$ref: "#/components/schemas/SHA256"}
        dry_run: {type: boolean, default: false, description: Count what would become of the rows}
        again: {type: boolean, default: false, description: Read a finished file from its start}
    ImportItem:
      type: object
      required: [import_id, name, file_sha256, person, dry_run, started_at, rows_done, added, known, differs, faulty, expired]
      properties:
        import_id: {$ref: "#/components/schemas/UUID"}
        name: {type: string}
        file_sha256: {$ref: "#/components/schemas/SHA256"}
        person: {type: string, description: Who imports}
        dry_run: {type: boolean}
        started_at: {$ref: "#/components/schemas/Time"}
        finished_at: {$ref: "#/components/schemas/Time"}
        rows_done: {type: integer, description: "Of the file, in its order"}
        added: {type: integer}
        known: {type: integer, description: The key was there already; it stays}
        differs: {type: integer, description: "It was there with another digest; it stays"}
        faulty: {type: integer}
        expired: {type: integer, description: Its window has passed}
        faults: {type: array, items: {$ref: "#/components/schemas/ImportFault"}}
      additionalProperties: false
    Import:
      allOf:
        - {$ref: "#/components/schemas/ImportItem"}
    ImportedRows:
      allOf:
        - {$ref: "#/components/schemas/ImportItem"}
        - {type: object, required: [faults]}
    ImportPage:
      type: object
      additionalProperties: false
      required: [items]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/Import"}}
        next: {type: string}
    ImportFault:
      type: object
      additionalProperties: false
      required: [row, detail]
      properties:
        row: {type: integer, description: "Of the file, from 1; the header is none"}
        column: {type: string}
        detail: {type: string, description: What is wrong and what to do}
    ImportRows:
      type: object
      additionalProperties: false
      required: [first_row, rows]
      properties:
        first_row: {type: integer, minimum: 1, maximum: 999999999999, description: rows_done + 1}
        rows: {type: array, maxItems: 5000, items: {$ref: "#/components/schemas/ImportRow"}}
        last: {type: boolean, default: false, description: Nothing follows}
    ImportRow:
      type: object
      description: A value for each column; docs/partners/import-keys.md
      additionalProperties: false
      properties:
        partner: {type: string}
        kind: {type: string, description: "One of interchange, transport, document. Any other value makes the row faulty."}
        message_id: {type: string, description: The key as edigw writes it}
        syntax: {type: string, description: "One of edifact, x12. Any other value makes the row faulty."}
        sender: {type: string}
        sender_qualifier: {type: string}
        recipient: {type: string}
        recipient_qualifier: {type: string}
        reference: {type: string}
        application: {type: string}
        transport: {type: string, description: "One of as2, as4, http. Any other value makes the row faulty."}
        to: {type: string}
        id: {type: string}
        class: {type: string, description: "One of invoice, despatch, generic. Any other value makes the row faulty."}
        type: {type: string}
        number: {type: string}
        issuer: {type: string}
        issuer_scheme: {type: string}
        date: {type: string}
        test: {type: string}
        payload_sha256: {type: string}
        received_at: {type: string}
        unread: {type: string, description: Why the line could not be read as a row; it is faulty}
    Identifier:
      type: object
      additionalProperties: false
      required: [qualifier, id]
      properties:
        qualifier: {type: string, description: "0007, ISA05"}
        id: {type: string, description: "0004, ISA06"}
    PartnerItem:
      type: object
      required: [id, name, state, organisation, managed_by, revision, connected_on, identifiers, types]
      properties:
        id: {type: string}
        name: {type: string}
        state: {enum: [active, paused]}
        organisation: {type: string}
        managed_by: {enum: [file, console], description: Where it is kept; what is kept in a file is read-only in the console}
        revision: {type: integer, description: Counts changes of the configuration}
        connected_on: {$ref: "#/components/schemas/Date"}
        identifiers: {type: array, items: {$ref: "#/components/schemas/Identifier"}}
        types: {type: array, items: {type: string}}
        configuration: {type: object, description: All settings under the keys of docs/reference/partners.md}
        tokens: {type: array, items: {$ref: "#/components/schemas/PartnerToken"}}
        health: {$ref: "#/components/schemas/PartnerHealth"}
      additionalProperties: false
    Partner:
      allOf:
        - {$ref: "#/components/schemas/PartnerItem"}
        - {type: object, required: [configuration, tokens]}
    PartnerHealth:
      type: object
      additionalProperties: false
      required: [last_try_refused, silent, open_gaps]
      properties:
        last_delivery_at: {type: string, format: date-time, description: Of the latest row in its journal}
        last_try_refused: {type: boolean, description: "The latest request under its name was refused or rejected, whoever sent it"}
        silent: {type: boolean}
        open_gaps: {type: integer}
        certificates_end_at: {type: string, format: date-time, description: From then on one of the purposes of its certificates has none}
        turned_away: {type: array, items: {$ref: "#/components/schemas/TurnedAway"}}
        strangers: {type: array, description: What could be put down to no partner; not in the list, items: {$ref: "#/components/schemas/TurnedAway"}}
    TurnedAway:
      type: object
      description: Requests refused without a receipt by the process that answers, since it started
      additionalProperties: false
      required: [transport, reason, count, last_at, remote]
      properties:
        transport: {type: string}
        reason: {type: string}
        count: {type: integer}
        last_at: {type: string, format: date-time}
        remote: {type: string, description: Of the last one}
    OrganisationPage:
      type: object
      additionalProperties: false
      required: [items]
      properties:
        items:
          type: array
          items:
            type: object
            additionalProperties: false
            required: [id, managed_by, configuration]
            properties:
              id: {type: string}
              managed_by: {enum: [file, console]}
              configuration: {type: object, description: All settings under the keys of docs/reference/partners.md}
        next: {type: string}
    PartnerPage:
      type: object
      additionalProperties: false
      required: [items]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/PartnerItem"}}
        next: {type: string}
    PartnerToken:
      type: object
      additionalProperties: false
      required: [token_id, label, declared, created_at]
      properties:
        token_id: {$ref: "#/components/schemas/UUID"}
        label: {type: string}
        declared: {type: boolean, description: It stands in the partner's YAML}
        created_at: {$ref: "#/components/schemas/Time"}
        expires_at: {$ref: "#/components/schemas/Time"}
        revoked_at: {$ref: "#/components/schemas/Time"}
    NewPartnerToken:
      type: object
      additionalProperties: false
      required: [label]
      properties:
        label: {type: string, minLength: 1, maxLength: 60}
        expires_at: {$ref: "#/components/schemas/Time"}
    IssuedPartnerToken:
      type: object
      additionalProperties: false
      required: [partner, label, token]
      properties:
        partner: {type: string}
        label: {type: string}
        expires_at: {$ref: "#/components/schemas/Time"}
        token: {type: string, pattern: "^edigw_p_"}
    Changes:
      type: object
      additionalProperties: false
      required: [changes]
      properties:
        changes:
          type: array
          items:
            type: object
            additionalProperties: false
            required: [kind, id, cause]
            properties:
              kind: {enum: [Organisation, Partner]}
              id: {type: string}
              revision: {type: integer}
              cause: {type: string}
              fields:
                type: array
                items:
                  type: object
                  additionalProperties: false
                  required: [key]
                  properties:
                    key: {type: string}
                    before: {type: string}
                    after: {type: string}
        tokens_left_out: {type: array, items: {type: string}, description: Labels of tokens that a restore did not bring back}
        certificates_left_out: {type: array, items: {type: string}, description: Labels of certificates that a restore did not bring back}
    Sheet:
      type: object
      additionalProperties: false
      required: [partner, name, state, organisation, url, credentials, tokens, certificates, our_certificates, identifiers, speaks_for, types, acknowledgements, limits]
      properties:
        partner: {type: string}
        name: {type: string}
        state: {enum: [active, paused]}
        organisation:
          type: object
          additionalProperties: false
          required: [id, name, identifiers]
          properties:
            id: {type: string}
            name: {type: string}
            identifiers: {type: array, items: {type: object}}
        url: {type: string}
        as4:
          type: object
          additionalProperties: false
          description: What is agreed for AS4; not there for who does not use it
          required: [url, profile, from, to, services, signatures, rsa_bits, encrypted, mpc, sha1, cbc, errors, token]
          properties:
            url: {type: string}
            profile: {enum: [edelivery-1.15, edelivery-2.0, peppol]}
            from: {type: object, additionalProperties: false, required: [id, type, role], properties: {id: {type: string}, type: {type: string}, role: {type: string}}}
            to: {type: object, additionalProperties: false, required: [id, type, role], properties: {id: {type: string}, type: {type: string}, role: {type: string}}}
            agreement: {type: string}
            agreement_type: {type: string}
            services:
              type: array
              items: {type: object, additionalProperties: false, required: [service, type, action], properties: {service: {type: string}, type: {type: string}, action: {type: string}}}
            signatures: {type: array, items: {type: string}}
            rsa_bits: {type: integer, description: Of the shortest RSA key that may sign}
            token: {enum: [bst, pkipath, ski, issuer-serial], description: How our signatures name our certificate}
            encrypted: {type: boolean, description: Parts have to be encrypted}
            mpc: {type: string}
            sha1: {type: boolean, description: SHA-1 is taken in signatures}
            cbc: {type: boolean, description: CBC is taken in encryption}
            errors: {enum: [signal, fault], description: "How an error is told: a signal alone, or with a SOAP Fault"}
            we_send:
              type: object
              description: How we send to the partner; not there where we do not
              additionalProperties: false
              required: [url, reply, compression]
              properties:
                url: {type: string}
                reply: {type: object, additionalProperties: false, required: [service, type, action], properties: {service: {type: string}, type: {type: string}, action: {type: string}}}
                compression: {type: boolean}
        server_certificate:
          type: object
          additionalProperties: false
          required: [subject, sha256_fingerprint, valid_until]
          properties:
            subject: {type: string}
            sha256_fingerprint: {type: string}
            valid_until: {$ref: "#/components/schemas/Time"}
        credentials: {enum: [any, token, certificate, both]}
        tokens:
          type: array
          items:
            type: object
            additionalProperties: false
            required: [label]
            properties:
              label: {type: string}
              expires_at: {$ref: "#/components/schemas/Time"}
        certificates:
          type: array
          items:
            type: object
            additionalProperties: false
            required: [label, purposes, sha256_fingerprint, use_from, use_until, pin]
            properties:
              label: {type: string}
              purposes: {type: array, items: {type: string}}
              sha256_fingerprint: {type: string}
              use_from: {$ref: "#/components/schemas/Time"}
              use_until: {$ref: "#/components/schemas/Time"}
              pin: {enum: [certificate, key]}
        our_certificates:
          type: array
          items:
            type: object
            additionalProperties: false
            required: [label, purposes, sha256_fingerprint, use_from, use_until, pem]
            properties:
              label: {type: string}
              purposes: {type: array, items: {type: string}}
              sha256_fingerprint: {type: string}
              use_from: {$ref: "#/components/schemas/Time"}
              use_until: {$ref: "#/components/schemas/Time"}
              pem: {type: string}
        identifiers: {type: array, items: {type: object}}
        speaks_for: {type: array, items: {type: string}}
        types: {type: array, items: {type: string}}
        acknowledgements:
          type: object
          additionalProperties: false
          required: [acknowledge_by, functional_acknowledgement, ta1, receipt_action, acceptance, refusing]
          properties:
            acknowledge_by: {type: string}
            functional_acknowledgement: {type: string}
            ta1: {type: string}
            receipt_action: {type: integer}
            acceptance: {type: string}
            refusing: {type: array, items: {type: string}, description: "Findings in documents that refuse a message, by their codes, beside those that always do"}
        limits:
          type: object
          additionalProperties: false
          required: [max_body_bytes, retry_window_days, dedup_window_days, share_percent]
          properties:
            max_body_bytes: {type: integer}
            retry_window_days: {type: integer}
            dedup_window_days: {type: integer}
            share_percent: {type: integer}
        as2:
          type: object
          description: Left out where either side has no AS2 name
          additionalProperties: false
          required: [url, as2_from, as2_to, signature, encryption, mdn_hosts, old_algorithms, rsa_bits, expired_certificates_accepted, mic, compressed_mic, mdn_digest, rsa_pss]
          properties:
            url: {type: string}
            as2_from: {type: array, items: {type: string}, description: The partner's names}
            as2_to: {type: array, items: {type: string}, description: Ours}
            signature: {enum: [required, optional]}
            encryption: {enum: [required, optional, authenticated]}
            mdn_hosts: {type: array, items: {type: string}, description: Where asynchronous MDNs may go}
            old_algorithms: {type: array, items: {type: string}, description: Those that are taken still}
            rsa_bits: {type: integer, description: Of the shortest RSA key that may sign}
            expired_certificates_accepted: {type: boolean, description: A signature counts by a certificate of the partner's that has ended}
            compressed_mic: {enum: [entity, body, compressed], description: Over what the check of a message is that is compressed and not signed}
            rsa_pss: {type: boolean, description: "RSA keys of ours sign by RSASSA-PSS, MDNs and what we send"}
            mic: {enum: [signature, requested], description: "The check of a signed message is by the signature's algorithm, or by the one that is asked for"}
            mdn_digest: {enum: [requested, sha256, sha384, sha512, sha1], description: What MDNs are signed by}
            we_send:
              type: object
              description: How we send to the partner; not there where we do not
              additionalProperties: false
              required: [url, as2_from, as2_to, signature, encryption, key_encryption, compression, mdn]
              properties:
                url: {type: string}
                as2_from: {type: string}
                as2_to: {type: string}
                signature: {type: string}
                encryption: {type: string}
                key_encryption: {type: string}
                compression: {type: boolean}
                mdn: {type: string, description: as2.send.mdn of the settings}
                mdn_to: {type: string, description: Where we want it; not there where that is the response}
    Trial:
      type: object
      additionalProperties: false
      properties:
        payload: {type: string, pattern: "^(?:[A-Za-z0-9+/]{4})*(?:[A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=)?$", description: The payload in base64}
        message_id: {type: string, description: The Idempotency-Key that it would be sent under}
        certificate: {type: string, description: "PEM, or DER in base64"}
    Tried:
      type: object
      additionalProperties: false
      required: [partner, state]
      properties:
        partner: {type: string}
        state: {enum: [active, paused]}
        certificate:
          type: object
          additionalProperties: false
          required: [subject, sha256_fingerprint, key_sha256, valid_from, valid_until, purposes]
          properties:
            subject: {type: string}
            sha256_fingerprint: {type: string}
            key_sha256: {type: string, description: "Of its SubjectPublicKeyInfo, in base64"}
            valid_from: {$ref: "#/components/schemas/Time"}
            valid_until: {$ref: "#/components/schemas/Time"}
            purposes:
              type: array
              items:
                type: object
                additionalProperties: false
                required: [purpose, taken]
                properties:
                  purpose: {type: string}
                  taken: {type: boolean}
                  label: {type: string, description: Of the partner's certificate that it is}
                  reason: {type: string}
                  detail: {type: string}
        delivery:
          type: object
          additionalProperties: false
          required: [status, outcome]
          properties:
            status: {type: integer, description: Of plain HTTP}
            verdict: {type: string}
            outcome: {type: string}
            rules: {type: array, items: {type: string}, description: Rows of the outcome table}
            detail: {type: string, description: Why it would be refused without a key}
            receipt: {description: What the partner would be told; its ids are made up}
            as2:
              type: object
              description: Of a partner who has AS2 names, what he would see there
              additionalProperties: false
              required: [mdn_signed, sound]
              properties:
                steps: {type: array, items: {type: string}}
                disposition: {type: string, description: Of the MDN}
                mdn_signed: {type: boolean}
                errors: {type: array, items: {type: string}, description: Of the MDN}
                sound: {type: boolean, description: "The MDN is positive, and has the check of what was sent"}
                failure: {type: string}
    RevisionPage:
      type: object
      additionalProperties: false
      required: [items]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/Revision"}}
        next: {type: string}
    Revision:
      type: object
      additionalProperties: false
      required: [revision, cause, applied_at]
      properties:
        revision: {type: integer}
        cause: {type: string}
        applied_by: {type: string, description: The person; not there where it was not written down}
        applied_at: {$ref: "#/components/schemas/Time"}
        fields:
          type: array
          items:
            type: object
            additionalProperties: false
            required: [key]
            properties:
              key: {type: string}
              before: {type: string}
              after: {type: string}
    ConfigurationRevision:
      type: object
      additionalProperties: false
      required: [partner, revision, configuration]
      properties:
        partner: {type: string}
        revision: {type: integer}
        configuration: {type: object, description: All settings under the keys of docs/reference/partners.md}
    Delivery:
      type: object
      additionalProperties: false
      required: [partner, delivery_id, seq, received_at, transport, verdict, outcome, rule, status, bytes, took_us]
      properties:
        partner: {type: string}
        delivery_id: {$ref: "#/components/schemas/UUID"}
        seq: {type: integer, description: "Which interchange of the delivery, from 0"}
        received_at: {$ref: "#/components/schemas/Time"}
        transport: {type: string, description: "http, or worker for the end of deferred work"}
        next_try: {type: string, format: date-time, description: Of what is pending still}
        transport_id: {type: string, description: The transport key}
        message_id: {type: string, description: The interchange key; absent where no interchange was read}
        payload_sha256: {$ref: "#/components/schemas/SHA256"}
        verdict: {type: string}
        outcome: {type: string}
        rule: {type: string, description: Row of the outcome table}
        status: {type: integer, description: HTTP status of the answer}
        bytes: {type: integer, description: Of the whole payload}
        took_us: {type: integer, description: Microseconds}
        payload_id: {$ref: "#/components/schemas/UUID"}
        acknowledgement_id: {$ref: "#/components/schemas/UUID"}
        alert_id: {$ref: "#/components/schemas/UUID"}
        remote: {type: string}
        filename: {type: string}
        detail: {type: string}
        signer: {type: string, description: Label of the partner's certificate that it was signed by}
        message: {type: string, description: Where to read more. Absent of what failed verification}
        states:
          type: object
          description: Where its content stands now
          additionalProperties: false
          required: [validation, processing, acknowledgement]
          properties:
            validation: {enum: [valid, partly, invalid, undecided, unverified]}
            processing: {enum: [processed, partly, pending, held, decided, dead, superseded, none]}
            acknowledgement: {enum: [delivered, pending, failed]}
        document_numbers: {type: array, items: {type: string}, description: Of up to three documents under its key}
        document_numbers_omitted: {type: boolean}
    Reception:
      type: object
      additionalProperties: false
      required: [delivery]
      properties:
        delivery: {$ref: "#/components/schemas/Delivery"}
        acknowledgement: {type: object, description: "As that of a variant; where it is kept, and for who may see payloads"}
    MessageEvents:
      type: object
      additionalProperties: false
      required: [items]
      properties:
        items:
          type: array
          items:
            type: object
            additionalProperties: false
            required: [event_id, type, at]
            properties:
              event_id: {$ref: "#/components/schemas/UUID"}
              type: {type: string}
              at: {$ref: "#/components/schemas/Time"}
        omitted: {type: boolean, description: There are later ones}
    Outline:
      type: object
      additionalProperties: false
      required: [bytes, parsed, segments]
      properties:
        bytes: {type: integer, description: Of the whole payload}
        parsed: {type: boolean}
        next_offset: {type: integer, description: Absent at the end}
        findings: {type: array, items: {type: object}, description: "Of the whole payload, in the form that a receipt has"}
        findings_omitted: {type: integer}
        segments:
          type: array
          items:
            type: object
            additionalProperties: false
            required: [offset, length, depth, text]
            properties:
              offset: {type: integer}
              length: {type: integer, description: "In bytes, with the line ends behind it"}
              number: {type: integer, description: In its message}
              depth: {type: integer, description: In the tree; the envelope has 0}
              tag: {type: string, description: Absent of text that is no segment}
              name: {type: string}
              text:
                type: array
                description: The raw text in pieces, marked where a finding is about one
                items: {type: object, required: [text], properties: {text: {type: string}, marked: {type: boolean}}}
              values:
                type: array
                items:
                  type: object
                  required: [element, value]
                  properties:
                    element: {type: integer}
                    repetition: {type: integer}
                    component: {type: integer}
                    name: {type: string}
                    value: {type: string}
                    meaning: {type: string}
              findings: {type: array, items: {type: object}}
    DeliveryPage:
      type: object
      additionalProperties: false
      required: [items]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/Delivery"}}
        next: {type: string}
    Reference:
      type: object
      additionalProperties: false
      required: [partner, message_id, message]
      properties:
        partner: {type: string}
        message_id: {type: string}
        payload_sha256: {$ref: "#/components/schemas/SHA256"}
        message: {type: string}
    Message:
      type: object
      additionalProperties: false
      required: [partner, message_id, kind, epoch, first_at, last_at, purge_on, kept_by, variants, receptions, alerts, documents]
      properties:
        partner: {type: string}
        message_id: {type: string}
        kind: {enum: [transport, interchange]}
        epoch: {type: integer, description: How often the number was used anew}
        first_at: {$ref: "#/components/schemas/Time"}
        last_at: {$ref: "#/components/schemas/Time"}
        purge_on: {$ref: "#/components/schemas/Date"}
        kept_by: {type: array, items: {enum: [open_drift, held_message, pending, dead]}}
        carried: {type: array, items: {$ref: "#/components/schemas/Reference"}}
        variants: {type: array, items: {$ref: "#/components/schemas/Variant"}}
        receptions: {type: array, items: {$ref: "#/components/schemas/Delivery"}}
        receptions_omitted: {type: boolean}
        alerts: {type: array, items: {$ref: "#/components/schemas/Alert"}}
        documents: {type: array, items: {$ref: "#/components/schemas/DocumentItem"}}
        documents_continued: {type: string}
        sent_acknowledgements: {type: array, items: {$ref: "#/components/schemas/SentAcknowledgement"}, description: "Functional acknowledgements of it that leave by another way than the response"}
        answers: {type: array, items: {$ref: "#/components/schemas/SentAcknowledgement"}, description: "Of an interchange that answers: the acknowledgements of ours that it says something of"}
    Variant:
      type: object
      additionalProperties: false
      required: [state, current, epoch, answer, delivery_id, bytes, messages]
      properties:
        payload_sha256: {$ref: "#/components/schemas/SHA256"}
        content_sha256: {$ref: "#/components/schemas/SHA256"}
        state: {enum: [received, accepted, partly, rejected, dead, quarantined, refused, superseded, imported]}
        current: {type: boolean}
        epoch: {type: integer}
        answer: {type: string, description: Outcome that the partner was told}
        delivery_id: {$ref: "#/components/schemas/UUID"}
        bytes: {type: integer}
        raw: {type: string, description: Where the payload is read}
        alert_id: {$ref: "#/components/schemas/UUID"}
        messages:
          type: array
          items:
            type: object
            additionalProperties: false
            required: [message_sha256, state]
            properties:
              message_sha256: {$ref: "#/components/schemas/SHA256"}
              state: {enum: [posted, absorbed, held, refused, dead, pending, discarded, undecided]}
              attempts: {type: integer}
        messages_omitted: {type: integer}
        pending:
          type: object
          additionalProperties: false
          description: What pending messages wait for
          required: [since, next_try, running, failures, passing]
          properties:
            since: {type: string, format: date-time}
            next_try: {type: string, format: date-time}
            running: {type: boolean, description: A worker has it; next_try is the end of its lease}
            failures: {type: integer}
            passing: {type: integer, description: 'Runs in a row that failed on what should pass: no attempts.'}
            failure: {type: string, description: The last one}
        acknowledgement:
          type: object
          additionalProperties: false
          properties:
            status: {type: integer}
            content_type: {type: string}
            receipt: {type: string, description: The bytes as they were sent}
            answer: {type: [object, array], description: An interchange's part of the receipt}
            functional: {type: string}
    AcknowledgementPage:
      type: object
      additionalProperties: false
      required: [items]
      properties:
        items:
          type: array
          items: {$ref: "#/components/schemas/SentAcknowledgement"}
        next: {type: string}
    SentAcknowledgement:
      type: object
      additionalProperties: false
      required: [partner, event_id, reference, type, by, message_id, created_at, state, attempts]
      properties:
        partner: {type: string}
        event_id: {$ref: "#/components/schemas/UUID"}
        reference: {type: string, description: Control reference of our interchange}
        type: {type: string, description: 'CONTRL, TA1, 997 or 999; of an application advice APERAK or 824'}
        by: {type: string, description: 'acknowledge_by of the partner, or advise_by'}
        message_id: {type: string, description: Key of the interchange that it is about}
        created_at: {type: string, format: date-time}
        state: {enum: [pending, started, done, given_up, unknown]}
        attempts: {type: integer, description: That failed}
        failure: {type: string}
        sent_at: {type: string, format: date-time}
        answered_by: {type: string, description: Kind of the partner's answer}
        acceptance: {type: string, description: What it says}
        answer_message_id: {type: string}
        answered_at: {type: string, format: date-time}
        group_reference: {type: string, description: GS06 of its first group}
        message_reference: {type: string, description: '0062 or ST02 of what stands first in it'}
        answers:
          type: array
          description: What the partner said of it, the latest first, 20 at most; the fields before are of the first
          items:
            type: object
            additionalProperties: false
            required: [kind, acceptance, told, message_id, at]
            properties:
              kind: {enum: [CONTRL, APERAK, TA1, "997", "999", "824"]}
              acceptance: {enum: [unknown, received, accepted, accepted with errors, partly accepted, rejected]}
              message_id: {type: string, description: Key of the interchange that held it}
              part: {type: string, description: "Of ours that it is about: GS06 of a group, GS06/ST02 of a set; absent where it is the whole"}
              at: {type: string, format: date-time}
              told:
                type: object
                additionalProperties: false
                required: [level]
                properties:
                  number: {type: string, description: "The answer's own number: BGM 1004, BGN02"}
                  level: {enum: [interchange, group, message, document]}
                  action: {type: string, description: The code as sent}
                  text: {type: string}
                  objections: {type: array, items: {$ref: "#/components/schemas/Objection"}}
                  objections_omitted: {type: integer}
                  doubts: {type: array, items: {type: string}, description: Codes of what is wrong with the answer itself}
    EventPage:
      type: object
      additionalProperties: false
      required: [items, next, more]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/CloudEvent"}}
        next: {type: string}
        more: {type: boolean, description: There may be more at once}
    CloudEvent:
      type: object
      description: CloudEvents 1.0 in its JSON format
      required: [specversion, id, source, type, subject, time, partnerid, datacontenttype, data]
      properties:
        specversion: {enum: ["1.0"]}
        id: {type: string, format: uuid, description: The same each time the event is told; the key to do a thing once}
        source: {type: string}
        type: {type: string}
        subject: {type: string}
        time: {type: string, format: date-time}
        partnerid: {type: string}
        datacontenttype: {type: string}
        data: {type: object}
    ShownEvent:
      type: object
      additionalProperties: false
      required: [event, attempts]
      properties:
        event: {$ref: "#/components/schemas/CloudEvent"}
        attempts:
          type: array
          items:
            type: object
            additionalProperties: false
            required: [subscription, event_id, at, status, took_ms]
            properties:
              subscription: {type: string}
              event_id: {$ref: "#/components/schemas/UUID"}
              at: {type: string, format: date-time}
              status: {type: integer, description: What the target answered; 0 is nothing}
              took_ms: {type: integer}
              failure: {type: string}
              answer: {type: string, description: The beginning of it}
    SubscriptionPage:
      type: object
      additionalProperties: false
      required: [items]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/Subscription"}}
        next: {type: string}
    SubscriptionSpec:
      type: object
      additionalProperties: false
      properties:
        name: {type: string}
        types: {type: array, items: {type: string}}
        partners: {type: array, items: {type: string}}
        from: {enum: [now, beginning]}
        refusals: {type: integer}
        webhook:
          type: object
          additionalProperties: false
          required: [url, secrets]
          properties:
            url: {type: string}
            secrets: {type: array, items: {type: string}, description: Their names}
            timeout: {type: string}
            ca: {type: string, description: "PEM: who issued its certificate, in place of the system's"}
        kafka:
          type: object
          additionalProperties: false
          required: [brokers, topic]
          properties:
            brokers: {type: array, items: {type: string}}
            topic: {type: string}
            tls: {type: boolean}
            mechanism: {type: string}
            user: {type: string}
            secret: {type: string}
            ca: {type: string, description: "PEM: who issued the brokers' certificates, in place of the system's"}
            certificate: {type: string, description: "PEM: ours, that the brokers ask for"}
            key: {type: string, description: Name of the secret that is its private key}
        mail:
          type: object
          additionalProperties: false
          required: [server, from, to]
          properties:
            server: {type: string}
            tls: {type: string}
            user: {type: string}
            secret: {type: string}
            from: {type: string}
            to: {type: array, items: {type: string}}
            every: {type: string}
            ca: {type: string, description: "PEM: who issued the server's certificate, in place of the system's"}
    Subscription:
      type: object
      additionalProperties: false
      required: [name, types, from, refusals, revision, state, streams, created_at, changed_at]
      properties:
        name: {type: string}
        types: {type: array, items: {type: string}}
        partners: {type: array, items: {type: string}}
        from: {enum: [now, beginning]}
        refusals: {type: integer}
        webhook: {type: object}
        kafka: {type: object}
        mail: {type: object}
        revision: {type: integer}
        state: {enum: [active, paused, held, failing]}
        paused_at: {type: string, format: date-time}
        paused_by: {type: string}
        reason: {type: string}
        failure: {type: string, description: Why a process cannot open its target}
        created_at: {type: string, format: date-time}
        changed_at: {type: string, format: date-time}
        streams:
          type: array
          items:
            type: object
            additionalProperties: false
            required: [partner, subscription, sent, attempts, set_aside]
            properties:
              partner: {type: string}
              subscription: {type: string}
              sent: {type: integer}
              sent_at: {type: string, format: date-time}
              attempts: {type: integer, description: That failed in a row}
              failure: {type: string}
              failing_since: {type: string, format: date-time}
              next_try: {type: string, format: date-time}
              paused_at: {type: string, format: date-time}
              set_aside: {type: integer}
              oldest_unsent_at: {type: string, format: date-time}
    SubscriptionRequest:
      type: object
      additionalProperties: false
      properties:
        partner: {type: string}
        event_id: {$ref: "#/components/schemas/UUID"}
        reason: {type: string}
    AsidePage:
      type: object
      additionalProperties: false
      required: [items]
      properties:
        items:
          type: array
          items:
            type: object
            additionalProperties: false
            required: [partner, subscription, event_id, state, attempts, since]
            properties:
              partner: {type: string}
              subscription: {type: string}
              event_id: {$ref: "#/components/schemas/UUID"}
              state: {enum: [to_be_sent, set_aside]}
              attempts: {type: integer}
              failure: {type: string}
              since: {type: string, format: date-time}
        next: {type: string}
    Habits:
      type: object
      additionalProperties: false
      required: [partner, rests_on, deliveries, days, transport_repeats, interchange_repeats, references_used_again, series, silence, advice, warnings]
      properties:
        partner: {type: string}
        rests_on: {type: string, description: On what advice rests}
        deliveries: {type: integer, description: Without those that failed verification}
        days: {type: integer, description: On which something came}
        first_at: {type: string, format: date-time}
        last_at: {type: string, format: date-time}
        transport_repeats: {$ref: "#/components/schemas/HabitRepeats"}
        interchange_repeats: {$ref: "#/components/schemas/HabitRepeats"}
        references_used_again:
          type: object
          description: Control references that came again with another content
          additionalProperties: false
          required: [within_a_week, later, shortest_seconds]
          properties:
            within_a_week: {type: integer, description: That is no cycle}
            later: {type: integer}
            shortest_seconds: {type: integer, description: "Of those that came later, since the delivery before"}
            shortest_at: {type: string, format: date-time}
        series:
          type: array
          description: "Series of control references: those that are counted first, up to 50"
          items:
            type: object
            additionalProperties: false
            required: [series, test, counts, numbers, settle_seconds, last_at]
            properties:
              series: {type: string, description: "The interchange key with # where the number stands"}
              test: {type: boolean}
              counts: {type: boolean, description: The partner is seen to count}
              last: {type: string, description: The highest reference}
              step: {type: integer}
              numbers: {type: integer, description: That came}
              settle_seconds: {type: integer, description: How long a number may be late}
              last_at: {type: string, format: date-time}
              wraps:
                type: array
                items:
                  type: object
                  additionalProperties: false
                  required: [at, numbers, days]
                  properties:
                    at: {type: string, format: date-time}
                    numbers: {type: integer, description: The highest before they began anew}
                    days: {type: number, description: From one use of a number to the next}
        silence:
          type: object
          additionalProperties: false
          required: [setting, hours_known]
          properties:
            setting: {type: string, description: "auto, off, hours like 72h, or paused"}
            hours_known: {type: integer, description: Hours in which something came that the rhythm is learned from}
            heard_at: {type: string, format: date-time}
            expected_at: {type: string, format: date-time, description: When the next delivery is usual}
            expected_by: {type: string, format: date-time, description: When the partner is silent}
            silent_since: {type: string, format: date-time}
        advice:
          type: array
          items:
            type: object
            additionalProperties: false
            required: [setting, now, suggest, because]
            properties:
              setting: {type: string}
              now: {type: string}
              suggest: {type: string}
              because: {type: string}
        warnings:
          type: array
          items:
            type: object
            additionalProperties: false
            required: [setting, text]
            properties:
              setting: {type: string}
              text: {type: string}
    HabitRepeats:
      type: object
      description: Copies of what was received before
      additionalProperties: false
      required: [count, longest_seconds]
      properties:
        count: {type: integer}
        longest_seconds: {type: integer, description: Between the first delivery and a copy}
        longest_at: {type: string, format: date-time}
    GapPage:
      type: object
      additionalProperties: false
      required: [items]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/Gap"}}
        next: {type: string}
    Gap:
      type: object
      additionalProperties: false
      required: [partner, gap_id, series, test, references, missing, before, after, since, opened_at]
      properties:
        partner: {type: string}
        gap_id: {$ref: "#/components/schemas/UUID"}
        series: {type: string, description: "The interchange key with # where the number stands"}
        test: {type: boolean}
        references: {type: array, items: {type: string}, description: All that were missing}
        missing: {type: array, items: {type: string}, description: Those that still are}
        before: {type: string, description: The reference before them}
        after: {type: string, description: The one behind them}
        since: {type: string, format: date-time, description: When the one behind them came}
        opened_at: {type: string, format: date-time}
        closed_at: {type: string, format: date-time}
        cause: {enum: [arrived, dismissed]}
        closed_by: {type: string}
        reason: {type: string}
    GapDismissal:
      type: object
      additionalProperties: false
      required: [reason]
      properties:
        reason: {type: string, minLength: 1, description: What became of the numbers}
    EffectPage:
      type: object
      additionalProperties: false
      required: [items]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/Effect"}}
        next: {type: string}
    Effect:
      type: object
      additionalProperties: false
      required: [partner, event_id, target, state, attempts, created_at]
      properties:
        partner: {type: string}
        event_id: {$ref: "#/components/schemas/UUID"}
        target: {type: string}
        state: {enum: [pending, started, done, given_up, unknown]}
        attempts: {type: integer, description: That failed}
        failure: {type: string, description: The last one}
        created_at: {type: string, format: date-time}
        started_at: {type: string, format: date-time}
        ended_at: {type: string, format: date-time}
        next_try: {type: string, format: date-time}
    Overview:
      type: object
      additionalProperties: false
      required: [drift, dead_letters, undelivered_acknowledgements, stuck_effects, events_set_aside, failing_streams, gaps, certificates, silent_partners, partners, received, hours, hours_complete, checks, purge, version]
      properties:
        drift:
          type: object
          additionalProperties: false
          required: [undecided, critical, assigned, to_approve]
          properties:
            undecided: {type: integer}
            critical: {type: integer}
            assigned: {type: integer, description: "To who asks"}
            to_approve: {type: integer, description: "Proposed by others, if who asks may approve"}
        dead_letters: {type: integer, description: "Keys with a dead message"}
        undelivered_acknowledgements: {type: integer}
        stuck_effects: {type: integer}
        events_set_aside: {type: integer}
        failing_streams: {type: integer, description: "Streams whose next event was not taken, and targets that cannot be opened"}
        gaps: {type: integer, description: "Open ones, without those of test interchanges"}
        certificates:
          type: array
          description: Those that end within 30 days and that none follows
          items:
            type: object
            additionalProperties: false
            required: [whose, ours, label, ends_at, ended]
            properties:
              whose: {type: string, description: "Partner or organisation"}
              ours: {type: boolean}
              label: {type: string}
              ends_at: {type: string, format: date-time}
              ended: {type: boolean}
        silent_partners:
          type: array
          description: Those that were expected and have sent nothing
          items:
            type: object
            additionalProperties: false
            required: [partner]
            properties:
              partner: {type: string}
              expected_by: {type: string, format: date-time}
        partners: {type: integer}
        received: {type: boolean, description: "Anything was received of them"}
        hours:
          type: array
          description: This hour and the 23 before it, the oldest first
          items:
            type: object
            additionalProperties: false
            required: [from, outcomes, duplicates]
            properties:
              from: {type: string, format: date-time}
              outcomes: {type: object, additionalProperties: {type: integer}, description: Interchanges by outcome; refused is what failed verification}
              duplicates: {type: integer, description: "Among them"}
        hours_complete: {type: boolean, description: "False while earlier hours are not counted yet; ask again"}
        checks:
          type: array
          description: Those of /readyz
          items:
            type: object
            additionalProperties: false
            required: [name, vital]
            properties:
              name: {type: string}
              failure: {type: string}
              vital: {type: boolean, description: "The process is not ready while it fails"}
        purge: {enum: [none, running, done, refused, failed, stopped, paused]}
        purged_at: {type: string, format: date-time, description: "When the last run ended that did all"}
        version: {type: string}
    ProcessSettings:
      type: object
      additionalProperties: false
      required: [version, ingress_url, console_url, settings]
      properties:
        version: {type: string}
        ingress_url: {type: string}
        console_url: {type: string}
        settings:
          type: array
          description: By key
          items:
            type: object
            additionalProperties: false
            required: [key, value, origin]
            properties:
              key: {type: string}
              value: {type: string, description: "Of a secret only that there is one"}
              origin: {type: string, description: "flag, $NAME, the file, or default"}
              secret: {type: boolean}
    Outgoing:
      type: object
      additionalProperties: false
      required: [held, waiting]
      properties:
        held: {type: boolean, description: Nothing leaves until it is confirmed}
        held_since: {type: string, format: date-time}
        held_by: {type: string, description: Left out where the gateway did it}
        reason: {type: string}
        confirmed_at: {type: string, format: date-time, description: The last time}
        confirmed_by: {type: string}
        waiting:
          type: array
          description: What would leave
          items:
            type: object
            additionalProperties: false
            required: [count, oldest_seconds]
            properties:
              target: {type: string, description: "Of effects, like folder"}
              subscription: {type: string, description: Of events}
              count: {type: integer}
              more: {type: boolean, description: There are more than were counted}
              oldest_seconds: {type: number}
              paused: {type: boolean, description: The subscription is; it stays so}
    Recovery:
      type: object
      additionalProperties: false
      required: [node_id, returns, other_nodes, looked, missing, partners]
      properties:
        node_id: {type: string, format: uuid, description: Which gateway answers}
        returns:
          type: array
          description: When the database went back within the last 90 days; the latest first
          items:
            type: object
            additionalProperties: false
            required: [return_id, node_id, found_at]
            properties:
              return_id: {type: string, format: uuid}
              node_id: {type: string, format: uuid, description: Who found it}
              found_at: {type: string, format: date-time}
              back_to: {type: string, format: date-time, description: The last mark that stood then; left out where none did}
              seen_at: {type: string, format: date-time, description: The last mark outside; left out where there was none}
        other_nodes:
          type: array
          description: Gateways that marked this database within 90 days; those of other data folders have a log of their own
          items:
            type: object
            additionalProperties: false
            required: [node_id, marked_at]
            properties:
              node_id: {type: string, format: uuid}
              marked_at: {type: string, format: date-time}
        since: {type: string, format: date-time, description: From when on it was looked; left out where it was not}
        until: {type: string, format: date-time}
        log_begins: {type: string, format: date-time, description: What was acknowledged before is not noted}
        log_off: {type: boolean, description: Nothing is noted}
        holes:
          type: array
          description: Times in which answers were not noted or not whole; more may be missing of them than is told
          items:
            type: object
            additionalProperties: false
            required: [from, until, answers]
            properties:
              from: {type: string, format: date-time}
              until: {type: string, format: date-time}
              answers: {type: integer}
        looked: {type: integer, description: Acknowledged messages that were looked for}
        missing: {type: integer, description: Those of them that do not stand}
        expired: {type: integer, description: Those that are taken for purged since their dedup_window has passed; not counted as missing}
        partners:
          type: array
          items:
            type: object
            additionalProperties: false
            required: [partner, missing, first_at, last_at, messages, text]
            properties:
              partner: {type: string}
              missing: {type: integer}
              first_at: {type: string, format: date-time}
              last_at: {type: string, format: date-time}
              more: {type: integer, description: Messages that are not listed}
              text: {type: string, description: What the partner may be told}
              messages:
                type: array
                items:
                  type: object
                  additionalProperties: false
                  required: [at, delivery_id, message_id, payload_sha256, outcome]
                  properties:
                    at: {type: string, format: date-time}
                    delivery_id: {type: string, format: uuid}
                    message_id: {type: string}
                    payload_sha256: {type: string}
                    outcome: {type: string}
                    more: {type: integer, description: Interchanges of it that are missing and not listed}
                    replaced: {type: boolean, description: Other content stands under an id of it}
                    interchanges:
                      type: array
                      description: The ids that are missing
                      items:
                        type: object
                        additionalProperties: false
                        required: [partner, message_id, payload_sha256]
                        properties:
                          partner: {type: string}
                          message_id: {type: string}
                          payload_sha256: {type: string}
    PurgeStanding:
      type: object
      additionalProperties: false
      required: [refuses]
      properties:
        run_id: {type: string, format: uuid, description: Of the run that is at work}
        node: {type: string, description: Which process has it}
        lease_until: {type: string, format: date-time, description: When another one may go on if nothing is heard of it}
        paused_at: {type: string, format: date-time}
        paused_by: {type: string}
        paused_for: {type: string, description: Why}
        clock_jumped_from: {type: string, format: date-time, description: The database's clock did and nobody has confirmed it}
        clock_jumped_to: {type: string, format: date-time}
        oldest_due: {type: string, format: date-time, description: The day that has passed of the key that is due longest}
        refuses: {type: boolean, description: Nothing is purged until a person has done something; last_run or clock_jumped_from say what}
        last_success_at: {type: string, format: date-time, description: When the last run ended that did all that was due}
        last_run: {$ref: "#/components/schemas/PurgeRun"}
    PurgeRun:
      type: object
      additionalProperties: false
      required: [run_id, started_at, state, node, steps]
      properties:
        run_id: {type: string, format: uuid}
        started_at: {type: string, format: date-time}
        ended_at: {type: string, format: date-time}
        state:
          type: string
          enum: [running, done, refused, failed, stopped]
          description: >-
            refused: nothing was purged, reason says why. stopped: by a pause, the end of the process or
            of its hours, or without a word; the next run goes on.
        node: {type: string, description: Which process}
        started_by: {type: string, description: The person; left out where the gateway did it}
        resumes: {type: string, format: uuid, description: A run that ended without a word and that this one went on with}
        reason: {type: string}
        steps:
          type: array
          description: What went, and what stayed; of this moment where the run is at work
          items: {$ref: "#/components/schemas/PurgeStep"}
    PurgeStep:
      type: object
      additionalProperties: false
      required: [kind, rows, bytes]
      properties:
        partner: {type: string, description: Left out where it is of all together}
        kind: {type: string, description: "Like keys, payloads or deliveries"}
        reason: {type: string, description: Why these rows stayed whose day has passed; left out where they went}
        rows: {type: integer}
        bytes: {type: integer, description: Of columns as they are stored}
    LegalHolds:
      type: object
      additionalProperties: false
      required: [items]
      properties:
        items:
          type: array
          items:
            type: object
            additionalProperties: false
            required: [partner, message_id, reason, held_by, held_at]
            properties:
              partner: {type: string}
              message_id: {type: string}
              reason: {type: string}
              held_by: {type: string}
              held_at: {type: string, format: date-time}
        next: {type: string}
    LegalHoldRequest:
      type: object
      additionalProperties: false
      required: [partner, message_id, reason]
      properties:
        partner: {type: string, minLength: 1, maxLength: 200}
        message_id: {type: string, minLength: 1, maxLength: 200}
        reason: {type: string, minLength: 1, maxLength: 500, description: It is shown and stands in the audit log}
    Windows:
      type: object
      description: Days, like 90d
      additionalProperties: false
      required: [dedup_window, retry_window, reuse_after, payloads, acknowledgements, quarantine, deliveries, documents, legal_hold]
      properties:
        grace: {type: string, description: How long a window that is made shorter goes on as it was}
        dedup_window: {type: string}
        retry_window: {type: string}
        reuse_after: {type: string}
        payloads: {type: string}
        acknowledgements: {type: string}
        quarantine: {type: string}
        deliveries: {type: string}
        documents:
          type: object
          additionalProperties: false
          required: [invoice, despatch, other]
          properties:
            invoice: {type: string}
            despatch: {type: string}
            other: {type: string}
        legal_hold: {type: boolean}
    PartnerRetention:
      type: object
      additionalProperties: false
      required: [partner, set, in_force, origin]
      properties:
        partner: {type: string}
        class: {type: string, description: The class of its organisation that it names; left out where that is none}
        set: {$ref: "#/components/schemas/Windows"}
        in_force: {$ref: "#/components/schemas/Windows"}
        from: {type: string, format: date-time, description: When all that is set is in force; left out where it is}
        origin: {type: object, additionalProperties: {type: string, pattern: "^(default|organisation|partner|class [a-z0-9][a-z0-9._-]*)$"}}
        grace: {type: string, description: How long a window that is made shorter now goes on as it was}
    RetentionPreview:
      type: object
      additionalProperties: false
      required: [partner, at, set, now, then]
      properties:
        partner: {type: string}
        at: {type: string, format: date-time}
        set: {$ref: "#/components/schemas/Windows"}
        now: {type: array, items: {$ref: "#/components/schemas/PurgeStep"}}
        then: {type: array, items: {$ref: "#/components/schemas/PurgeStep"}}
    RetentionChanges:
      type: object
      additionalProperties: false
      required: [at, partners]
      properties:
        at: {type: string, format: date-time}
        partners:
          type: array
          items:
            type: object
            additionalProperties: false
            required: [partner, fields, set, now, then]
            properties:
              partner: {type: string}
              class: {type: string, description: The class that it would name; left out where that is none}
              fields:
                type: array
                items:
                  type: object
                  additionalProperties: false
                  required: [key]
                  properties:
                    key: {type: string}
                    before: {type: string}
                    after: {type: string}
              set: {$ref: "#/components/schemas/Windows"}
              now: {type: array, items: {$ref: "#/components/schemas/PurgeStep"}}
              then: {type: array, items: {$ref: "#/components/schemas/PurgeStep"}}
    PurgePreview:
      type: object
      additionalProperties: false
      required: [at, steps]
      properties:
        at: {type: string, format: date-time, description: The moment that it is true of}
        steps: {type: array, items: {$ref: "#/components/schemas/PurgeStep"}}
    PurgePause:
      type: object
      additionalProperties: false
      required: [reason]
      properties:
        reason: {type: string, minLength: 1, maxLength: 500, description: It is shown and stands in the audit log}
    ClockConfirmation:
      type: object
      additionalProperties: false
      required: [note]
      properties:
        note: {type: string, minLength: 1, maxLength: 500, description: How it is known; it stands in the audit log}
    OutgoingHold:
      type: object
      additionalProperties: false
      required: [reason]
      properties:
        reason: {type: string, minLength: 1, description: It is shown}
    OutgoingConfirmation:
      type: object
      additionalProperties: false
      required: [note]
      properties:
        note: {type: string, minLength: 1, description: How it is known that it may leave}
    EffectResolution:
      type: object
      additionalProperties: false
      required: [partner, event_id, as, note]
      properties:
        partner: {type: string}
        event_id: {$ref: "#/components/schemas/UUID"}
        target: {type: string, description: "May be left out to repeat an acknowledgement or MDN, however it stands: each leaves by one"}
        as: {enum: [done, repeat]}
        note: {type: string, minLength: 1, description: How it was found out}
    AuditPage:
      type: object
      additionalProperties: false
      required: [items]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/AuditEntry"}}
        next: {type: string}
    AuditEntry:
      type: object
      additionalProperties: false
      required: [entry_id, at, person, role, action, subject, detail]
      properties:
        entry_id: {$ref: "#/components/schemas/UUID"}
        at: {$ref: "#/components/schemas/Time"}
        person: {type: string, description: Who acted; of what nobody asked for the part of the gateway that did it}
        role: {type: string, description: That the person acted in}
        action: {type: string}
        subject: {type: string}
        partner: {type: string, description: Whose data it touched}
        detail: {type: object}
    Alert:
      type: object
      additionalProperties: false
      required: [partner, alert_id, kind, message_id, state, class, severity, headline, receptions, opened_at, updated_at, digests, digests_seen, alert, message]
      properties:
        partner: {type: string}
        alert_id: {$ref: "#/components/schemas/UUID"}
        kind: {enum: [transport, interchange, document]}
        message_id: {type: string}
        state: {enum: [open, in_review, awaiting_approval, resolved, auto_resolved]}
        class: {enum: [formatting, envelope, business, different_document, unparseable, original_purged]}
        severity: {enum: [info, low, medium, high, critical]}
        headline: {type: string, description: "What changed, in words"}
        original_sha256: {$ref: "#/components/schemas/SHA256"}
        digests: {type: array, items: {$ref: "#/components/schemas/SHA256"}, description: "Those that drifted; of very many the first 50 and the last 50"}
        digests_seen: {type: integer, description: How many drifted}
        documents: {type: array, items: {type: string}}
        proposal: {type: string, description: A setting that the evidence speaks for}
        reason: {type: string, description: Why it was closed}
        assignee: {type: string, description: The person who looks at it}
        proposed: {$ref: "#/components/schemas/Proposal"}
        decided: {$ref: "#/components/schemas/Decided"}
        receptions: {type: integer}
        opened_at: {$ref: "#/components/schemas/Time"}
        updated_at: {$ref: "#/components/schemas/Time"}
        test: {type: boolean}
        alert: {type: string, description: Where to read more}
        message: {type: string, description: Where the message is}
    AlertPage:
      type: object
      additionalProperties: false
      required: [items]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/Alert"}}
        next: {type: string}
    Drift:
      type: object
      additionalProperties: false
      required: [partner, alert_id, kind, message_id, state, class, severity, headline, opened_at, updated_at, digests, digests_seen, compared_sha256, copies]
      properties:
        partner: {type: string}
        alert_id: {$ref: "#/components/schemas/UUID"}
        kind: {enum: [transport, interchange, document]}
        message_id: {type: string}
        state: {enum: [open, in_review, awaiting_approval, resolved, auto_resolved]}
        class: {enum: [formatting, envelope, business, different_document, unparseable, original_purged]}
        severity: {enum: [info, low, medium, high, critical]}
        headline: {type: string, description: "What changed, in words"}
        original_sha256: {$ref: "#/components/schemas/SHA256"}
        digests: {type: array, items: {$ref: "#/components/schemas/SHA256"}, description: "Those that drifted; of very many the first 50 and the last 50"}
        digests_seen: {type: integer, description: How many drifted}
        documents: {type: array, items: {type: string}}
        proposal: {type: string, description: A setting that the evidence speaks for}
        reason: {type: string, description: Why it was closed}
        assignee: {type: string, description: The person who looks at it}
        proposed: {$ref: "#/components/schemas/Proposal"}
        decided: {$ref: "#/components/schemas/Decided"}
        opened_at: {$ref: "#/components/schemas/Time"}
        updated_at: {$ref: "#/components/schemas/Time"}
        test: {type: boolean}
        alert: {type: string, description: Where to read more}
        message: {type: string, description: Where the message is}
        receptions: {type: integer}
        compared_sha256: {$ref: "#/components/schemas/SHA256"}
        compared_with: {$ref: "#/components/schemas/Reference"}
        comparison: {$ref: "#/components/schemas/Comparison"}
        comparison_note: {type: string, description: Why there is less than a comparison}
        comparison_incomplete: {type: boolean, description: A decision is about more than was compared; the note names it}
        values_withheld: {type: boolean, description: "The reader may not see payloads: the comparison says what changed and where, without values"}
        copies: {type: array, items: {$ref: "#/components/schemas/Delivery"}, description: "Every delivery under the key, the latest first"}
        copies_omitted: {type: boolean}
        assignees: {type: array, items: {type: string}, description: "The people who could decide it; for operators and above, while it is undecided"}
        interchanges:
          type: object
          description: Where a payload under a transport id holds several
          additionalProperties: false
          required: [differing, same, compared]
          properties:
            differing: {type: integer}
            same: {type: integer}
            compared: {type: integer, description: "Which of those that differ, from 1; 0 if none does"}
            original: {$ref: "#/components/schemas/ByteRange"}
            later: {$ref: "#/components/schemas/ByteRange"}
    ByteRange:
      type: object
      description: Where an interchange stands in its payload
      additionalProperties: false
      required: [offset, length]
      properties:
        offset: {type: integer}
        length: {type: integer}
    Proposal:
      type: object
      additionalProperties: false
      required: [decision, by, at, reason]
      properties:
        decision: {type: string}
        by: {type: string, description: The person}
        at: {$ref: "#/components/schemas/Time"}
        reason: {type: string}
        note: {type: string}
    Decided:
      type: object
      additionalProperties: false
      required: [decision, by, at, reason]
      properties:
        decision: {type: string}
        by: {type: string, description: The person}
        approved_by: {type: string, description: "The second person, where one was needed"}
        at: {$ref: "#/components/schemas/Time"}
        reason: {type: string}
        note: {type: string}
    Assignment:
      type: object
      additionalProperties: false
      required: [person]
      properties:
        person: {type: string, description: "Empty: back to everybody"}
    Withdrawal:
      type: object
      additionalProperties: false
      properties:
        note: {type: string}
    NewDecision:
      type: object
      additionalProperties: false
      required: [decision, reason]
      properties:
        decision: {enum: [keep_original, replace, process_as_new, complete, reject_and_notify, process, reject]}
        payload_sha256: {type: string, pattern: "^([0-9a-fA-F]{64})?$", description: "Which payload of the alert; needed where several are undecided and one is to be posted"}
        payloads: {type: integer, minimum: 1, maximum: 2147483647, description: "How many undecided payloads were seen: without payload_sha256 a decision that posts nothing takes them all, if they are as many still"}
        reason: {enum: [sent_by_mistake, corrected, number_reused, already_processed, wrong_content, confirmed_with_partner, our_fault, other]}
        note: {type: string, description: "Needed with the reason other"}
        dry_run: {type: boolean, description: "Tell what would come of it, and change nothing"}
        basis: {type: string, description: That of the dry run that was seen; on any other the decision is refused}
    Ruling:
      type: object
      additionalProperties: false
      required: [alert_id, state, posted, superseded, cancelled, absorbed, notices]
      properties:
        alert_id: {$ref: "#/components/schemas/UUID"}
        state: {enum: [open, in_review, awaiting_approval, resolved]}
        posted: {type: integer, description: Documents}
        superseded: {type: integer, description: Documents}
        cancelled: {type: integer, description: Documents}
        absorbed: {type: integer, description: Messages}
        notices: {type: integer, description: To the partner}
        documents: {type: array, items: {$ref: "#/components/schemas/UUID"}}
        advices: {type: integer, description: APERAK or 824 to the partner}
        needs: {type: string, description: "Who has to act next, in words"}
        dry_run: {type: boolean, description: "Nothing was changed; the counts are those after any approval"}
        basis: {type: string, description: "Of a decision's dry run: a digest of what it found"}
    DeadLetterPage:
      type: object
      additionalProperties: false
      required: [items]
      properties:
        items:
          type: array
          items:
            type: object
            additionalProperties: false
            required: [partner, message_id, payload_sha256, state, told, messages, dead, attempts, last_at, message]
            properties:
              partner: {type: string}
              message_id: {type: string}
              payload_sha256: {$ref: "#/components/schemas/SHA256"}
              state: {type: string}
              told: {type: string, description: What the partner was told}
              messages: {type: integer}
              dead: {type: integer}
              attempts: {type: integer, description: Failed runs of the worst message}
              last_at: {$ref: "#/components/schemas/Time"}
              message: {type: string, description: Where to read more}
        next: {type: string}
    RefusedPage:
      type: object
      additionalProperties: false
      required: [items]
      properties:
        items:
          type: array
          items:
            type: object
            additionalProperties: false
            required: [partner, message_id, payload_sha256, state, told, messages, refused, last_at, message]
            properties:
              partner: {type: string}
              message_id: {type: string}
              payload_sha256: {$ref: "#/components/schemas/SHA256"}
              state: {type: string}
              told: {type: string, description: What the partner was told}
              messages: {type: integer}
              refused: {type: integer}
              last_at: {$ref: "#/components/schemas/Time"}
              message: {type: string, description: Where to read more}
        next: {type: string}
    Letters:
      type: object
      additionalProperties: false
      required: [letters]
      properties:
        letters:
          type: array
          description: 1 to 100
          items:
            type: object
            additionalProperties: false
            required: [partner, message_id]
            properties:
              partner: {type: string}
              message_id: {type: string}
              payload_sha256: {type: string, pattern: "^([0-9a-fA-F]{64})?$", description: "Which payload; the current one if left out"}
        reason: {type: string, description: "Of discarding, as of a decision"}
        note: {type: string}
        dry_run: {type: boolean, description: Tell what would come of it and change nothing}
    Replayed:
      type: object
      additionalProperties: false
      required: [items]
      properties:
        items:
          type: array
          items:
            type: object
            additionalProperties: false
            properties:
              partner: {type: string}
              message_id: {type: string}
              payload_sha256: {$ref: "#/components/schemas/SHA256"}
              verdict: {enum: [retry, re-evaluation]}
              state: {type: string}
              posted: {type: integer, description: This time}
              held: {type: integer}
              refused: {type: integer}
              dead: {type: integer}
              discarded: {type: integer}
              notices: {type: integer}
              dry_run: {type: boolean}
              refused_because:
                type: object
                additionalProperties: false
                required: [partner, message_id, code, why]
                properties:
                  partner: {type: string}
                  message_id: {type: string}
                  code: {type: string}
                  why: {type: array, items: {type: string}}
    Comparison:
      type: object
      additionalProperties: false
      required: [class, severity, words, identical, counts]
      properties:
        class: {type: string}
        severity: {type: string}
        words: {type: string, description: "One line, the gravest change first"}
        identical: {type: boolean}
        fault: {type: string}
        partial: {type: string}
        formatting: {type: array, items: {type: string}}
        envelope: {type: array, items: {$ref: "#/components/schemas/Change"}}
        messages:
          type: array
          items:
            type: object
            additionalProperties: false
            required: [kind, type, reference, words]
            properties:
              kind: {enum: [added, removed, changed, moved]}
              type: {type: string}
              reference: {type: string}
              number: {type: string}
              before_type: {type: string}
              before_reference: {type: string}
              before_number: {type: string}
              words: {type: string}
              note: {type: string}
              changes: {type: array, items: {$ref: "#/components/schemas/Change"}}
        counts:
          type: object
          properties:
            facets: {type: object}
    Change:
      type: object
      additionalProperties: false
      required: [kind, facet, tag]
      properties:
        kind: {enum: [added, removed, changed, moved]}
        facet: {type: string}
        tag: {type: string}
        name: {type: string}
        package: {type: string}
        line: {type: string}
        item: {type: string}
        group: {type: string}
        element: {type: integer}
        component: {type: integer}
        repetition: {type: integer}
        code: {type: string}
        element_name: {type: string}
        qualifier: {type: string}
        before: {type: string}
        after: {type: string}
        before_text: {type: string}
        after_text: {type: string}
        same_value: {type: boolean}
        before_segment: {$ref: "#/components/schemas/SegmentText"}
        after_segment: {$ref: "#/components/schemas/SegmentText"}
        segments: {type: integer}
        content: {type: array, items: {$ref: "#/components/schemas/SegmentText"}}
    SegmentText:
      type: object
      additionalProperties: false
      required: [text, location]
      properties:
        text: {type: string}
        location: {$ref: "#/components/schemas/Location"}
    Objection:
      type: object
      additionalProperties: false
      description: One thing that the other side found wrong in what we sent
      required: [list, code, place, reported]
      properties:
        list: {type: string, description: "The data element whose codes these are: 0085, 9321, I18, 723, …"}
        code: {type: string}
        meaning: {type: string, description: Of the code}
        agency: {type: string, description: Whose list it is}
        text: {type: string, description: In their words}
        place: {$ref: "#/components/schemas/Location", description: In what we sent}
        loop: {type: string}
        element: {type: string, description: Number of the data element}
        value: {type: string, description: A copy of what we sent}
        new_value: {type: string, description: What they made of it}
        context: {type: array, items: {type: string}}
        about: {type: array, items: {$ref: "#/components/schemas/AnsweredReference"}}
        reported: {$ref: "#/components/schemas/Location", description: In the answer}
    AnsweredReference:
      type: object
      additionalProperties: false
      required: [qualifier, number]
      properties:
        qualifier: {type: string}
        number: {type: string}
        line: {type: string}
        version: {type: string}
        date: {type: string, description: CCYYMMDD}
        document: {type: boolean, description: The qualifier is a kind of document}
    Location:
      type: object
      additionalProperties: false
      required: [offset, segment]
      properties:
        offset: {type: integer, description: Bytes from the start of the payload}
        segment: {type: integer}
        tag: {type: string}
        element: {type: integer}
        component: {type: integer}
        repetition: {type: integer}
    Name:
      type: object
      additionalProperties: false
      properties:
        id: {type: string}
        name: {type: string}
    DocumentItem:
      type: object
      additionalProperties: false
      required: [document_id, partner, class, message_type, number, state, live, test, revision, line_count, message_id, received_at, document]
      properties:
        document_id: {$ref: "#/components/schemas/UUID"}
        partner: {type: string}
        class: {enum: [invoice, despatch, generic]}
        message_type: {type: string}
        number: {type: string}
        issue_date: {$ref: "#/components/schemas/Date"}
        state: {enum: [live, held]}
        live: {type: boolean, description: "It counts: neither replaced, cancelled, held nor test"}
        test: {type: boolean}
        revision: {type: integer}
        supplier: {$ref: "#/components/schemas/Name"}
        buyer: {$ref: "#/components/schemas/Name"}
        currency: {type: string}
        amount: {$ref: "#/components/schemas/Number", description: "BT-115, or BT-112 where that is not said"}
        line_count: {type: integer}
        package_count: {type: integer}
        message_id: {type: string}
        received_at: {$ref: "#/components/schemas/Time"}
        document: {type: string, description: Where to read more}
    DocumentPage:
      type: object
      additionalProperties: false
      required: [items]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/DocumentItem"}}
        next: {type: string}
    Document:
      type: object
      additionalProperties: false
      required: [document_id, partner, class, type_code, number, state, live, test, revision, message_type, line_count, message_id, received_at, detail]
      properties:
        document_id: {$ref: "#/components/schemas/UUID"}
        partner: {type: string}
        class: {enum: [invoice, despatch, generic]}
        type_code: {type: string, description: UNTDID 1001}
        number: {type: string, description: BT-1}
        issue_date: {$ref: "#/components/schemas/Date"}
        function_code: {type: string, description: 1225 as sent}
        test: {type: boolean}
        state: {enum: [live, held]}
        live: {type: boolean}
        revision: {type: integer}
        supersedes: {$ref: "#/components/schemas/UUID"}
        superseded_by: {$ref: "#/components/schemas/UUID"}
        cancelled_by: {$ref: "#/components/schemas/UUID"}
        stamp: {type: string, description: Orders the revisions of a document}
        report:
          type: object
          additionalProperties: false
          required: [is, at, by]
          properties:
            is: {enum: [taken, posted, paid, refused]}
            at: {$ref: "#/components/schemas/Time"}
            by: {type: string, description: Who reported it}
            note: {type: string}
        message_type: {type: string}
        issuer:
          type: object
          additionalProperties: false
          properties:
            value: {type: string}
            scheme: {type: string}
            raw: {type: string}
        supplier: {$ref: "#/components/schemas/Name"}
        buyer: {$ref: "#/components/schemas/Name"}
        order_reference: {type: string, description: BT-13}
        currency: {type: string, description: "BT-5, ISO 4217"}
        due_date: {$ref: "#/components/schemas/Date"}
        totals:
          type: object
          additionalProperties: false
          properties:
            lines: {$ref: "#/components/schemas/Number"}
            allowances: {$ref: "#/components/schemas/Number"}
            charges: {$ref: "#/components/schemas/Number"}
            tax_exclusive: {$ref: "#/components/schemas/Number"}
            tax: {$ref: "#/components/schemas/Number"}
            tax_inclusive: {$ref: "#/components/schemas/Number"}
            prepaid: {$ref: "#/components/schemas/Number"}
            rounding: {$ref: "#/components/schemas/Number"}
            payable: {$ref: "#/components/schemas/Number"}
        line_count: {type: integer}
        package_count: {type: integer}
        lines: {type: array, items: {$ref: "#/components/schemas/Line"}}
        packages: {type: array, items: {$ref: "#/components/schemas/Package"}}
        detail: {type: object, description: "Parties, references, dates, texts and whatever has no field of its own"}
        segments: {type: array, description: "The message itself, of a document kept without a mapping"}
        message_id: {type: string, description: Interchange key that brought it}
        epoch: {type: integer}
        message_sha256: {$ref: "#/components/schemas/SHA256"}
        message_reference: {type: string}
        message_index: {type: integer}
        received_at: {$ref: "#/components/schemas/Time"}
        purge_on: {$ref: "#/components/schemas/Date"}
    Line:
      type: object
      additionalProperties: false
      properties:
        line_no: {type: string}
        sub_of: {type: string}
        package: {type: integer}
        gtin: {type: string}
        supplier_item: {type: string}
        buyer_item: {type: string}
        description: {type: string}
        quantity: {$ref: "#/components/schemas/Number"}
        unit: {type: string}
        ordered_quantity: {$ref: "#/components/schemas/Number"}
        price: {$ref: "#/components/schemas/Number"}
        price_basis: {$ref: "#/components/schemas/Number"}
        price_unit: {type: string}
        net_amount: {$ref: "#/components/schemas/Number"}
        tax_category: {type: string}
        tax_rate: {$ref: "#/components/schemas/Number"}
        order_reference: {type: string}
        order_line: {type: string}
        batch: {type: string}
        best_before: {type: string}
        detail: {type: object}
    Package:
      type: object
      additionalProperties: false
      properties:
        parent: {type: integer}
        hierarchy_id: {type: string}
        hierarchy_parent: {type: string}
        level: {type: string}
        type: {type: string}
        quantity: {$ref: "#/components/schemas/Number"}
        sscc: {type: string}
        sscc_valid: {type: boolean}
        marks: {type: string}
        gross_weight: {$ref: "#/components/schemas/Number"}
        weight_unit: {type: string}
        detail: {type: object}
    NewReport:
      type: object
      additionalProperties: false
      required: [is]
      properties:
        is: {enum: [taken, posted, paid, refused]}
        note: {type: string, maxLength: 500}
    NewUser:
      type: object
      additionalProperties: false
      required: [person, role]
      properties:
        person: {type: string, minLength: 1, maxLength: 100}
        role: {$ref: "#/components/schemas/Role"}
    NewRole:
      type: object
      additionalProperties: false
      required: [role]
      properties:
        role: {$ref: "#/components/schemas/Role"}
    User:
      type: object
      additionalProperties: false
      required: [person, role, created_at, tokens, payloads, has_password]
      properties:
        person: {type: string, description: Names that differ in case alone are one person's}
        role: {$ref: "#/components/schemas/Role"}
        created_at: {$ref: "#/components/schemas/Time"}
        disabled_at: {$ref: "#/components/schemas/Time"}
        tokens: {type: integer, minimum: 0, description: That prove the person now}
        payloads: {$ref: "#/components/schemas/PayloadRight"}
        has_password: {type: boolean, description: The person can sign in to the console}
    PayloadRight:
      type: string
      enum: [by_role, granted, withheld]
      description: Whether the person sees what stands in payloads; by_role is from operator on
    UserPage:
      type: object
      additionalProperties: false
      required: [items]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/User"}}
        next: {type: string}
    NewToken:
      type: object
      additionalProperties: false
      required: [person, role, label]
      properties:
        person: {type: string, minLength: 1, maxLength: 100}
        role: {$ref: "#/components/schemas/Role"}
        label: {type: string, minLength: 1, maxLength: 60}
        expires_at: {$ref: "#/components/schemas/Time"}
    Token:
      type: object
      additionalProperties: false
      required: [token_id, person, role, label, created_at]
      properties:
        token_id: {$ref: "#/components/schemas/UUID"}
        person: {type: string, description: Who acts; two tokens of one person are not two people}
        role: {$ref: "#/components/schemas/Role"}
        label: {type: string}
        created_at: {$ref: "#/components/schemas/Time"}
        expires_at: {$ref: "#/components/schemas/Time"}
        last_used_at: {$ref: "#/components/schemas/Time"}
        revoked_at: {$ref: "#/components/schemas/Time"}
        token: {type: string, pattern: "^edigw_t_", description: Only where it was just made}
    TokenPage:
      type: object
      additionalProperties: false
      required: [items]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/Token"}}
        next: {type: string}
