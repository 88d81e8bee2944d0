openapi: 3.1.0
info:
  title: edigw operations API
  version: "1"
  summary: Manage partners, and inspect messages, documents and drift.
  description: >-
    The API is served on the operations listener under /api/v1. Every endpoint requires a bearer token, except those
    that return this OpenAPI document and the JSON Schemas. The x-role field gives the minimum role for an endpoint:
    viewer, consumer, operator, approver or admin. Each role includes the permissions of the roles before it. Lists
    are paginated. If a response has a "next" field, its value is the cursor for the next page. Unknown parameters are
    rejected. Errors are returned as application/problem+json (RFC 9457).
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
      summary: Get the OpenAPI document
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
      summary: Get the JSON Schema for business documents
      description: >-
        The schema uses JSON Schema draft 2020-12. Each field has a description, and its title, if any, is its EN
        16931 business term.
      security: []
      responses:
        "200":
          description: The schema
          content:
            application/schema+json:
              schema: {type: object}
        default: {$ref: "#/components/responses/Problem"}
  /schemas/events.json:
    get:
      operationId: eventSchema
      summary: Get the JSON Schemas for event data
      description: >-
        One JSON Schema (draft 2020-12) for each event type, under $defs. The dataschema attribute of an event is the
        $id of its schema.
      security: []
      responses:
        "200":
          description: The schemas
          content:
            application/schema+json:
              schema: {type: object}
        default: {$ref: "#/components/responses/Problem"}
  /partners:
    get:
      operationId: listPartners
      summary: List partners, ordered by ID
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
          description: >-
            Filter by the partner's interchange ID, with or without the qualifier (for example,
            14:9520001000010)
          schema: {type: string, minLength: 1}
        - name: type
          in: query
          description: Return only partners that are allowed to send this message type
          schema: {type: string, minLength: 1}
        - name: with
          in: query
          description: Include connection health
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
      summary: Create or update partners and organisations from YAML
      description: >-
        Accepts one or more YAML documents, as described in docs/reference/partners.md. Partners that are not in the
        YAML are left unchanged. If there is any error, nothing is applied. Tokens given as env or file references
        are rejected; the CLI resolves these references before sending the request. To guard against concurrent
        changes, set If-Match to the ETag from GET /configuration or POST /configuration/diff. If the configuration
        has changed since then, the request fails with status 412 and the errors field lists the changes.
      x-role: admin
      parameters:
        - name: managed_by
          in: query
          description: >-
            Whether these partners and organisations will be managed in a file (the default) or in the console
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
          description: The changes
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Changes"}
        default: {$ref: "#/components/responses/Problem"}
  /partners/{partner}:
    parameters:
      - {$ref: "#/components/parameters/partnerInPath"}
    get:
      operationId: showPartner
      summary: Get a partner with its settings and tokens
      x-role: viewer
      parameters:
        - name: with
          in: query
          description: Include connection health
          schema: {type: string, enum: [health]}
      responses:
        "200":
          description: The partner
          headers:
            ETag: {description: "The partner's revision, for use in If-Match", schema: {type: string}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Partner"}
        default: {$ref: "#/components/responses/Problem"}
    patch:
      operationId: patchPartner
      summary: Change individual settings of a partner
      description: >-
        Accepts a JSON merge patch (RFC 7396) of the partner's configuration. A null value resets a setting to its
        default. The If-Match header must contain the partner's ETag. Returns 428 if the header is missing, and 412
        if the partner has changed since the ETag was retrieved.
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
          description: The changes
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Changes"}
        default: {$ref: "#/components/responses/Problem"}
  /partners/{partner}/sheet:
    parameters:
      - {$ref: "#/components/parameters/partnerInPath"}
    get:
      operationId: partnerSheet
      summary: "Get the connection details for a partner: URLs, IDs, certificates, acknowledgements and limits"
      x-role: viewer
      responses:
        "200":
          description: The connection details
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Sheet"}
        default: {$ref: "#/components/responses/Problem"}
  /partners/{partner}/habits:
    parameters:
      - {$ref: "#/components/parameters/partnerInPath"}
    get:
      operationId: partnerHabits
      summary: Get a partner's traffic baseline and recommended settings
      x-role: viewer
      responses:
        "200":
          description: The traffic baseline and the amount of data used to calculate it
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Habits"}
        default: {$ref: "#/components/responses/Problem"}
  /partners/{partner}/test:
    parameters:
      - {$ref: "#/components/parameters/partnerInPath"}
    post:
      operationId: tryPartner
      summary: Test a payload or certificate in a dry run
      description: >-
        Evaluates the payload as if the partner had just sent it over plain HTTP, including duplicate and drift
        detection. Nothing is stored. For a certificate, the response shows whether it would be accepted for each
        purpose.
      x-role: operator
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Trial"}
            example: {payload: "VU5CK1VOT0M6MytBOjE0K0I6MTQrMjYxMTI5OjEwMTUrUjEnVU5aKzArUjEn"}
      responses:
        "200":
          description: The result of the dry run
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Tried"}
        default: {$ref: "#/components/responses/Problem"}
  /partners/{partner}/revisions:
    parameters:
      - {$ref: "#/components/parameters/partnerInPath"}
    get:
      operationId: listPartnerRevisions
      summary: List a partner's configuration revisions, newest first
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
      summary: Get a partner's configuration at a given revision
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
      summary: Restore an earlier revision as a new revision
      description: >-
        By default, the current tokens and certificates are kept. The response lists the labels of any tokens and
        certificates that were not restored.
      x-role: admin
      parameters:
        - name: credentials
          in: query
          description: Also restore tokens and certificates. Revoked tokens stay revoked
          schema: {enum: ["true"]}
        - name: If-Match
          in: header
          required: false
          description: >-
            The ETag from GET /configuration. If the configuration has changed since the ETag was retrieved, nothing
            is restored
          schema: {type: string, pattern: '^"(0|[1-9][0-9]{0,17})"$'}
          example: '"3"'
      responses:
        "200":
          description: The changes
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Changes"}
        default: {$ref: "#/components/responses/Problem"}
  /organisations:
    get:
      operationId: listOrganisations
      summary: List receiving organisations, ordered by ID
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
      summary: List an organisation's configuration revisions, newest first
      description: Returns 404 if no revisions have been recorded for the organisation.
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
      summary: Export partners and organisations as YAML
      description: >-
        The export can be applied again without causing any changes. It includes the digests of tokens declared in
        YAML, but not tokens issued by the gateway.
      x-role: admin
      parameters:
        - name: partner
          in: query
          description: Export only this partner and its organisation
          schema: {type: string, minLength: 1}
        - name: revision
          in: query
          description: >-
            The partner revision to export; use together with the partner parameter. The export contains the partner's
            current tokens and certificates. Applying the export restores the revision
          schema: {type: string, pattern: "^[0-9]{1,12}$"}
      responses:
        "200":
          description: The YAML
          headers:
            ETag: {description: "The version of the whole configuration, for use in If-Match", schema: {type: string}}
          content:
            application/yaml:
              schema: {type: string}
        default: {$ref: "#/components/responses/Problem"}
  /configuration/diff:
    post:
      operationId: diffConfiguration
      summary: Preview the changes that a YAML configuration would make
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
          description: The changes that would be made
          headers:
            ETag: {description: "The configuration version used for the comparison, for use in If-Match", schema: {type: string}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Changes"}
        default: {$ref: "#/components/responses/Problem"}
  /partners/{partner}/our-keys:
    parameters:
      - {$ref: "#/components/parameters/partnerInPath"}
    post:
      operationId: supplyKeys
      summary: Create the gateway keys required by a partner's AS2 and AS4 settings
      description: >-
        Creates a key for each purpose that does not have one yet. If an existing key is incompatible with the
        partner's AS4 profile, the request is rejected and no key is created. Requires a master key. Private keys
        are never returned.
      x-role: admin
      responses:
        "204": {description: All keys exist; their certificates are in the partner's connection details}
        default: {$ref: "#/components/responses/Problem"}
  /partners/{partner}/tokens:
    parameters:
      - {$ref: "#/components/parameters/partnerInPath"}
    post:
      operationId: issuePartnerToken
      summary: Issue a partner token for plain HTTP
      x-role: admin
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/NewPartnerToken"}
            example: {label: warehouse, expires_at: "2099-12-31T00:00:00Z"}
      responses:
        "201":
          description: The token, which is shown only once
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
      summary: Revoke a partner token permanently
      description: After the token is revoked, any partner YAML that still declares it is rejected.
      x-role: admin
      responses:
        "204": {description: Revoked}
        default: {$ref: "#/components/responses/Problem"}
  /messages:
    get:
      operationId: listMessages
      summary: List journal entries, newest first
      description: Returns one item for each interchange in each delivery. A retry counts as a separate delivery.
      x-role: viewer
      parameters:
        - {$ref: "#/components/parameters/partner"}
        - {$ref: "#/components/parameters/messageID"}
        - name: transport
          in: query
          schema: {enum: [http, as2, as4, kafka, rabbitmq, sftp, worker]}
        - name: verdict
          in: query
          description: >-
            Filter by how the delivery was classified, for example as a duplicate. The value "refused" means that the
            delivery failed verification
          schema: {enum: [first, duplicate, retry, re-evaluation, correction, completion, reuse, drift, refused]}
        - name: outcome
          in: query
          description: Filter by the outcome reported to the partner
          schema: {enum: [accepted, partly, rejected, quarantined, received, dead]}
        - name: document
          in: query
          description: Return only interchanges that contain a document with this number
          schema: {type: string, minLength: 1}
        - name: reference
          in: query
          description: >-
            Filter by document number (also of rejected documents), order number, SSCC, batch number, file name, alert ID, Message-ID,
            eb:MessageId, Idempotency-Key or interchange control reference. If more than 500 documents or 2,000 file
            names match, only some are considered, and the response has the header Edigw-Truncated
          schema: {type: string, minLength: 1}
        - name: match
          in: query
          description: >-
            With "prefix", reference matches document and order numbers in any letter case and, if it has at least
            three characters, by their start
          schema: {enum: [exact, prefix]}
        - name: sha256
          in: query
          description: >-
            Filter by the digest of the interchange as received (payload_sha256 in the response). If the received file
            contained anything besides the interchange, this is not the digest of the file
          schema: {type: string, pattern: "^[0-9a-fA-F]{64}$"}
        - name: acknowledgement
          in: query
          description: >-
            Filter by acknowledgement state: delivered (separately or in the response), pending (still being
            retried) or failed (delivery failed or its result is unknown). If an entry has several acknowledgements,
            the worst state applies
          schema: {enum: [delivered, pending, failed]}
        - name: after
          in: query
          description: Return only entries received at or after this time
          schema: {type: string, format: date-time}
        - name: before
          in: query
          description: Return only entries received before this time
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
      summary: Get a message with its payload variants, deliveries, alerts, documents and acknowledgements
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
      summary: Download a payload as received
      description: >-
        The payload is always returned as an attachment. Requires permission to view payloads. The download is
        recorded in the audit log.
      x-role: operator
      parameters:
        - name: sha256
          in: query
          description: The digest of the payload variant. Defaults to the current variant
          schema: {type: string, pattern: "^[0-9a-fA-F]{64}$"}
        - name: document_id
          in: query
          description: Select the payload variant from which this document was made, instead of giving its digest
          schema: {type: string, format: uuid}
      responses:
        "200":
          description: The payload
          content:
            application/octet-stream: {}
        default: {$ref: "#/components/responses/Problem"}
  /messages/{partner}/{message_id}/status:
    parameters:
      - {$ref: "#/components/parameters/partnerInPath"}
      - {$ref: "#/components/parameters/messageIDInPath"}
    get:
      operationId: showMessageStatus
      summary: Get the state of a message's transport receipt, functional acknowledgement and ERP delivery
      x-role: viewer
      parameters:
        - name: sha256
          in: query
          description: The digest of the payload variant. Defaults to the current variant
          schema: {type: string, pattern: "^[0-9a-fA-F]{64}$"}
      responses:
        "200":
          description: The three states
          content:
            application/json:
              schema: {$ref: "#/components/schemas/MessageStatus"}
        default: {$ref: "#/components/responses/Problem"}
  /messages/{partner}/{message_id}/segments:
    parameters:
      - {$ref: "#/components/parameters/partnerInPath"}
      - {$ref: "#/components/parameters/messageIDInPath"}
    get:
      operationId: messageSegments
      summary: Get part of a payload as parsed segments with their findings
      description: >-
        Returns up to 300 segments or 32 KiB, parsed with the partner's current settings. A payload over 8 MiB is
        returned as text only. Requires permission to view payloads. Access is recorded in the audit log.
      x-role: operator
      parameters:
        - name: sha256
          in: query
          description: The digest of the payload variant. Defaults to the current variant
          schema: {type: string, pattern: "^[0-9a-fA-F]{64}$"}
        - name: offset
          in: query
          description: Byte offset at which to start, taken from next_offset or a finding
          schema: {type: string, pattern: "^[0-9]{1,12}$"}
      responses:
        "200":
          description: The segments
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
      summary: List the events and notices about a message, oldest first
      description: >-
        Returns up to 200 events. An event is included if it was written within five seconds of a delivery, drift
        alert, acknowledgement or audit entry for the message.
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
      summary: Get a journal entry and the response sent to the partner
      x-role: viewer
      parameters:
        - name: seq
          in: query
          description: >-
            The index of the interchange in the delivery. If there is no journal entry for the partner at this index,
            the partner's next entry in the delivery is returned
          schema: {type: string, pattern: "^[0-9]{1,12}$"}
      responses:
        "200":
          description: The entry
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
      summary: Download a request that failed verification
      description: >-
        Returns the request body of a refused delivery exactly as received, still signed and encrypted. The body is
        available until it is purged, and is always returned as an attachment. The download is recorded in the audit
        log.
      x-role: operator
      parameters:
        - name: with
          in: query
          description: >-
            Set to "header" to prepend the request's MIME headers, so that OpenSSL and other tools can verify and
            decrypt the download
          schema: {enum: [header]}
      responses:
        "200":
          description: The request body
          content:
            application/octet-stream: {}
        default: {$ref: "#/components/responses/Problem"}
  /messages/{partner}/{message_id}/evidence:
    parameters:
      - {$ref: "#/components/parameters/partnerInPath"}
      - {$ref: "#/components/parameters/messageIDInPath"}
    get:
      operationId: evidenceOf
      summary: Download the evidence for a message as a zip file
      description: >-
        Contains the payloads as received, the receipts as sent, journal entries, documents, drift alerts, audit
        entries, and manifest.json with the SHA-256 digest of each file. An interrupted download is not a valid
        zip file. The download and the digest of its manifest are recorded in the audit log.
      x-role: operator
      responses:
        "200":
          description: The zip file
          content:
            application/zip: {}
        default: {$ref: "#/components/responses/Problem"}
  /messages/refused:
    get:
      operationId: listRefused
      summary: List payloads that contain messages rejected under earlier settings
      x-role: viewer
      parameters:
        - {$ref: "#/components/parameters/partner"}
        - {$ref: "#/components/parameters/messageID"}
        - {$ref: "#/components/parameters/cursor"}
        - {$ref: "#/components/parameters/limit"}
      responses:
        "200":
          description: >-
            A page of payloads, ordered by partner and key. The limit parameter counts the message keys examined, not
            the payloads returned, so a page may be empty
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
      summary: Re-evaluate rejected messages under the current settings, and replay dead letters in the same payloads
      x-role: operator
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Letters"}
            example: {letters: [{partner: acme, message_id: "unb:9520001000010:14:9520002000019:14:REF000709"}]}
      responses:
        "200":
          description: The result for each message
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Replayed"}
        default: {$ref: "#/components/responses/Problem"}
  /drift:
    get:
      operationId: listDrift
      summary: List drift alerts, newest first
      x-role: viewer
      parameters:
        - {$ref: "#/components/parameters/partner"}
        - {$ref: "#/components/parameters/messageID"}
        - name: state
          in: query
          description: Filter by state. The value "undecided" matches "open", "in_review" and "awaiting_approval"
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
          description: Omit alerts for which this user has proposed a decision that is awaiting approval
          schema: {type: string, minLength: 1}
        - name: alert_id
          in: query
          description: Return only the alert with this ID. Its payloads are not loaded or compared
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
      summary: Get a drift alert with a segment-level comparison
      description: >-
        Operators and higher roles can see payload values, and their access is recorded in the audit log. Viewers
        see only the class, severity, summary and counts, and the kind and location of each change. For viewers, the
        before, after and item fields and the segment text are omitted or empty.
      x-role: viewer
      parameters:
        - name: digest
          in: query
          description: >-
            The digest of the payload to compare. Defaults to the payload of the proposed decision. If there is no
            proposal, defaults to the latest undecided payload or, failing that, the latest payload
          schema: {type: string, pattern: "^[0-9a-fA-F]{64}$"}
        - name: interchange
          in: query
          description: >-
            If several interchanges differ, the number of the one to compare. The differing interchanges are numbered
            from 1. Defaults to 1
          schema: {type: string, pattern: "^[0-9]{1,12}$"}
      responses:
        "200":
          description: The drift alert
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
      summary: Assign or unassign an undecided drift alert
      x-role: operator
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Assignment"}
            example: {person: dora}
      responses:
        "200":
          description: The updated alert
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Ruling"}
        "202":
          description: The updated alert, which has a proposed decision that is still awaiting approval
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
      summary: Submit a decision on a drift alert
      x-role: operator
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/NewDecision"}
            example: {decision: keep_original, reason: sent_by_mistake, note: Confirmed by telephone}
      responses:
        "200":
          description: The decision was applied
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Ruling"}
        "202":
          description: The decision awaits approval by a second user; nothing else was changed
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
      summary: Approve a decision proposed by another user
      x-role: approver
      parameters:
        - name: proposed_at
          in: query
          description: >-
            The `at` timestamp of the proposal to approve. If the current proposal has a different timestamp, nothing
            is approved
          schema: {type: string, format: date-time}
        - name: dry_run
          in: query
          description: Preview the result without changing anything
          schema: {enum: ["true", "false"]}
      responses:
        "200":
          description: The decision was applied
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
      summary: Withdraw a proposed decision
      x-role: operator
      parameters:
        - name: proposed_at
          in: query
          description: >-
            The `at` timestamp of the proposal to withdraw. If the current proposal has a different timestamp, nothing
            is withdrawn
          schema: {type: string, format: date-time}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Withdrawal"}
            example: {note: The partner is investigating}
      responses:
        "200":
          description: The updated alert
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Ruling"}
        default: {$ref: "#/components/responses/Problem"}
  /gaps:
    get:
      operationId: listGaps
      summary: List gaps in control references, newest first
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
      summary: Dismiss a gap
      x-role: operator
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/GapDismissal"}
            example: {reason: The partner used this reference for a test that was never sent}
      responses:
        "204":
          description: The gap is closed
        default: {$ref: "#/components/responses/Problem"}
  /effects:
    get:
      operationId: listEffects
      summary: List outbound delivery tasks, newest first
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
          description: A page of delivery tasks. The filter state=stuck matches tasks in the given_up or unknown state
          content:
            application/json:
              schema: {$ref: "#/components/schemas/EffectPage"}
          links:
            next: {operationId: listEffects, parameters: {cursor: $response.body#/next}}
        default: {$ref: "#/components/responses/Problem"}
  /effects/resolve:
    post:
      operationId: resolveEffect
      summary: Resolve a delivery task that failed permanently or has an unknown result
      x-role: operator
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/EffectResolution"}
            example: {partner: acme, event_id: 01980c3e-1b2c-7d3e-8f40-5162738495a6, target: folder, as: done, note: The file is in the folder}
      responses:
        "204":
          description: Resolved
        default: {$ref: "#/components/responses/Problem"}
  /failures:
    get:
      operationId: listFailures
      summary: List current failures with their causes and remedies
      description: >-
        Returns up to 100 failures of each kind. Rejections and unknown senders cover the last 24 hours. Unknown senders
        and requests that left no journal entry are known only to the gateway process that refused them.
      x-role: viewer
      parameters:
        - name: kind
          in: query
          description: Return only failures of this kind
          schema: {type: string, enum: [partner, unknown_sender, rejection, unsent_acknowledgement, acknowledgement, subscription, source]}
      responses:
        "200":
          description: The failures, ordered by kind
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Failures"}
        default: {$ref: "#/components/responses/Problem"}
  /acknowledgements/send:
    post:
      operationId: sendAcknowledgement
      summary: Send a stored functional acknowledgement over the partner's current channel
      description: >-
        For an acknowledgement that was stored while the partner had no channel. The stored bytes are queued once; a
        second request is refused with 409.
      x-role: operator
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [partner, message_id]
              properties:
                partner: {type: string}
                message_id: {type: string, description: The interchange key}
                payload_sha256: {type: string, pattern: "^([0-9a-fA-F]{64})?$", description: Defaults to the current payload}
            example: {partner: acme, message_id: "unb:9520001000010:14:9520002000019:14:1"}
      responses:
        "202":
          description: The acknowledgement is queued
          content:
            application/json:
              schema: {$ref: "#/components/schemas/QueuedAcknowledgement"}
        default: {$ref: "#/components/responses/Problem"}
  /overview:
    get:
      operationId: showOverview
      summary: Get an overview of outstanding work, traffic in the last 24 hours, and process health
      x-role: viewer
      responses:
        "200":
          description: The overview. Drift counts are current; other counts may be up to ten seconds old
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Overview"}
        default: {$ref: "#/components/responses/Problem"}
  /settings:
    get:
      operationId: showSettings
      summary: Get the version and settings of the gateway process that handles the request
      x-role: admin
      responses:
        "200":
          description: All settings and where each value comes from
          content:
            application/json:
              schema: {$ref: "#/components/schemas/ProcessSettings"}
        default: {$ref: "#/components/responses/Problem"}
  /outgoing:
    get:
      operationId: showOutgoing
      summary: Get the state and backlog of outbound delivery
      x-role: viewer
      responses:
        "200":
          description: The outbound delivery state, which is shared by all gateway processes
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Outgoing"}
        default: {$ref: "#/components/responses/Problem"}
  /outgoing/hold:
    post:
      operationId: holdOutgoing
      summary: Put outbound delivery on hold, allowing requests in progress to finish
      x-role: operator
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/OutgoingHold"}
            example: {reason: The ERP system is being restored from a backup}
      responses:
        "200":
          description: The updated state
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Outgoing"}
        default: {$ref: "#/components/responses/Problem"}
  /outgoing/confirm:
    post:
      operationId: confirmOutgoing
      summary: Resume outbound delivery
      description: >-
        After a database restore, this request also confirms that the restored database is the production database.
        The backlog is returned in the response and recorded in the audit log.
      x-role: admin
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/OutgoingConfirmation"}
            example: {note: The original gateway has been shut down}
      responses:
        "200":
          description: The updated state and the backlog
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Outgoing"}
        default: {$ref: "#/components/responses/Problem"}
  /recovery:
    get:
      operationId: showRecovery
      summary: List acknowledged messages that are missing after a restore
      description: >-
        Checks the receipt log, which is stored outside the database and shared by all gateways that use the same
        data directory. Messages that have been resent are omitted. If no restore was detected, the check runs only
        when `since` is given.
      x-role: viewer
      parameters:
        - name: since
          in: query
          description: Check messages acknowledged since this time. By default, the check starts at each restore point
          schema: {type: string, format: date-time}
      responses:
        "200":
          description: The missing messages, by partner
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Recovery"}
        default: {$ref: "#/components/responses/Problem"}
  /retention/status:
    get:
      operationId: showPurge
      summary: Get the purge status and the latest purge run
      x-role: viewer
      responses:
        "200":
          description: The status
          content:
            application/json:
              schema: {$ref: "#/components/schemas/PurgeStanding"}
        default: {$ref: "#/components/responses/Problem"}
  /retention/runs:
    get:
      operationId: listPurgeRuns
      summary: List purge runs, newest first, with totals over all partners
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
      summary: Get a purge run with the rows deleted and kept for each partner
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
      summary: Preview what a purge would delete and keep
      description: >-
        Returns exact counts by applying the purge rules to a single database snapshot. The preview reads all expired
        data. If counting takes more than five minutes, the request fails with status 503.
      x-role: operator
      responses:
        "200":
          description: The preview
          content:
            application/json:
              schema: {$ref: "#/components/schemas/PurgePreview"}
        default: {$ref: "#/components/responses/Problem"}
    post:
      operationId: previewConfiguration
      summary: Preview how a YAML configuration change would affect the purge
      description: >-
        Lists each partner whose own or inherited retention periods would change. For each partner, the response has
        two purge previews: one for the current periods, and one for the new periods once the grace period has ended.
        Nothing is changed. To apply the YAML only if the configuration has not changed since the preview, pass the
        returned ETag to PUT /partners in If-Match.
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
          description: The preview
          headers:
            ETag: {description: "The configuration version used for the preview, for use in If-Match", schema: {type: string}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/RetentionChanges"}
        default: {$ref: "#/components/responses/Problem"}
  /retention/purge:
    post:
      operationId: beginPurge
      summary: Start a purge run in the gateway process that handles the request
      description: Returns the initial report of the run. Use GET /retention/runs/{run_id} to track its progress.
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
      summary: Pause the purge after its current transaction
      x-role: operator
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/PurgePause"}
            example: {reason: The auditors are copying the archive this week}
      responses:
        "200":
          description: The updated status
          content:
            application/json:
              schema: {$ref: "#/components/schemas/PurgeStanding"}
        default: {$ref: "#/components/responses/Problem"}
  /retention/resume:
    post:
      operationId: resumePurge
      summary: Resume the purge
      x-role: admin
      responses:
        "200":
          description: The updated status
          content:
            application/json:
              schema: {$ref: "#/components/schemas/PurgeStanding"}
        default: {$ref: "#/components/responses/Problem"}
  /retention/holds:
    get:
      operationId: listLegalHolds
      summary: List messages under a legal hold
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
      summary: Place a legal hold on a message and its data
      x-role: admin
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/LegalHoldRequest"}
            example: {partner: muster-kaffee, message_id: "unb:9520001000010:14:9520002000019:14:0001", reason: Tax audit for 2026}
      responses:
        "200":
          description: The partner's holds
          content:
            application/json:
              schema: {$ref: "#/components/schemas/LegalHolds"}
        default: {$ref: "#/components/responses/Problem"}
  /retention/holds/end:
    post:
      operationId: endLegalHold
      summary: Release the legal hold on a message
      x-role: admin
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/LegalHoldRequest"}
            example: {partner: muster-kaffee, message_id: "unb:9520001000010:14:9520002000019:14:0001", reason: The audit is over}
      responses:
        "200":
          description: The partner's remaining holds
          content:
            application/json:
              schema: {$ref: "#/components/schemas/LegalHolds"}
        default: {$ref: "#/components/responses/Problem"}
  /partners/{partner}/retention:
    parameters:
      - {$ref: "#/components/parameters/partnerInPath"}
    get:
      operationId: showRetention
      summary: Get a partner's configured and effective retention periods
      x-role: viewer
      responses:
        "200":
          description: The retention periods
          content:
            application/json:
              schema: {$ref: "#/components/schemas/PartnerRetention"}
        default: {$ref: "#/components/responses/Problem"}
  /partners/{partner}/retention/preview:
    parameters:
      - {$ref: "#/components/parameters/partnerInPath"}
    post:
      operationId: previewRetention
      summary: Preview what a purge would delete under different retention periods
      x-role: operator
      requestBody:
        required: true
        content:
          application/json:
            schema: {type: object, description: A merge patch of the partner's retention setting}
            example: {payloads: 60d}
      responses:
        "200":
          description: The previews under the current and the new periods
          content:
            application/json:
              schema: {$ref: "#/components/schemas/RetentionPreview"}
        default: {$ref: "#/components/responses/Problem"}
  /retention/confirm-clock:
    post:
      operationId: confirmClock
      summary: Confirm that the database clock is correct after a time jump
      x-role: admin
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/ClockConfirmation"}
            example: {note: The gateway was shut down for a week; the clock matches our time server}
      responses:
        "200":
          description: The updated purge status
          content:
            application/json:
              schema: {$ref: "#/components/schemas/PurgeStanding"}
        default: {$ref: "#/components/responses/Problem"}
  /acknowledgements:
    get:
      operationId: listAcknowledgements
      summary: List functional acknowledgements that are sent separately rather than in the response to a delivery
      x-role: viewer
      parameters:
        - {$ref: "#/components/parameters/partner"}
        - {$ref: "#/components/parameters/messageID"}
        - name: reference
          in: query
          description: Filter by the control reference of the outgoing interchange
          schema: {type: string, minLength: 1}
        - name: state
          in: query
          description: Return only acknowledgements whose delivery has not been confirmed
          schema: {enum: [undelivered]}
        - name: acceptance
          in: query
          description: Filter by the overall result of the partner's responses to the acknowledgement
          schema: {enum: [unknown, received, accepted, accepted with errors, partly accepted, rejected]}
        - name: answer_message_id
          in: query
          description: Filter by the key of the interchange in which the partner responded to the acknowledgement
          schema: {type: string, minLength: 1}
        - {$ref: "#/components/parameters/cursor"}
        - {$ref: "#/components/parameters/limit"}
      responses:
        "200":
          description: A page, newest first
          content:
            application/json:
              schema: {$ref: "#/components/schemas/AcknowledgementPage"}
        default: {$ref: "#/components/responses/Problem"}
  /events:
    get:
      operationId: listEvents
      summary: Read events in order from a cursor, without gaps
      x-role: viewer
      parameters:
        - name: after
          in: query
          description: The value of "next" from the previous response. Omit it to start at the oldest event
          schema: {type: string, minLength: 1, pattern: "^[A-Za-z0-9_-]+$"}
        - {$ref: "#/components/parameters/partner"}
        - name: type
          in: query
          description: >-
            A comma-separated list of event types, such as document.created or document.*. Notices, such as alert.*,
            are returned only if you list them explicitly
          schema: {type: string, minLength: 1}
        - {$ref: "#/components/parameters/limit"}
      responses:
        "200":
          description: A page of events. Use the "next" cursor to continue, even if the page is empty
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
      summary: Get an event with its delivery attempts
      x-role: viewer
      responses:
        "200":
          description: The event
          content:
            application/json:
              schema: {$ref: "#/components/schemas/ShownEvent"}
        default: {$ref: "#/components/responses/Problem"}
  /sources:
    get:
      operationId: listSources
      summary: List sources and their status, ordered by name
      x-role: viewer
      parameters:
        - {$ref: "#/components/parameters/cursor"}
        - {$ref: "#/components/parameters/limit"}
      responses:
        "200":
          description: A page
          content:
            application/json:
              schema: {$ref: "#/components/schemas/SourcePage"}
        default: {$ref: "#/components/responses/Problem"}
  /sources/{source}:
    parameters:
      - {$ref: "#/components/parameters/sourceInPath"}
    get:
      operationId: showSource
      summary: Get a source
      x-role: viewer
      responses:
        "200":
          description: The source
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Source"}
        default: {$ref: "#/components/responses/Problem"}
    put:
      operationId: putSource
      summary: Create or update a source
      x-role: admin
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/SourceSpec"}
            example:
              partner: muster-kaffee
              kafka: {brokers: ["kafka.example:9092"], topic: edi.in, tls: true, user: edigw, secret: kafka}
      responses:
        "200":
          description: The updated source
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Source"}
        default: {$ref: "#/components/responses/Problem"}
    delete:
      operationId: deleteSource
      summary: Delete a source, keeping its rejected records
      x-role: admin
      responses:
        "204":
          description: Deleted
        default: {$ref: "#/components/responses/Problem"}
  /sources/{source}/test:
    parameters:
      - {$ref: "#/components/parameters/sourceInPath"}
    post:
      operationId: testSource
      summary: Test the settings of a source without saving them
      description: Logs in and looks up the topics, queues or directory. Nothing is received.
      x-role: admin
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/SourceSpec"}
            example: {partner: muster-kaffee, kafka: {brokers: ["kafka.example:9092"], topic: edi.in, tls: true, user: edigw, secret: kafka}}
      responses:
        "200":
          description: The result
          content:
            application/json:
              schema: {$ref: "#/components/schemas/ConnectionTest"}
        default: {$ref: "#/components/responses/Problem"}
  /sources/{source}/pause:
    parameters:
      - {$ref: "#/components/parameters/sourceInPath"}
    post:
      operationId: pauseSource
      summary: Pause receiving from a source
      x-role: operator
      requestBody:
        required: true
        content:
          application/json:
            schema: {type: object, additionalProperties: false, properties: {reason: {type: string}}}
            example: {reason: Broker upgrade}
      responses:
        "200":
          description: The updated source
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Source"}
        default: {$ref: "#/components/responses/Problem"}
  /sources/{source}/resume:
    parameters:
      - {$ref: "#/components/parameters/sourceInPath"}
    post:
      operationId: resumeSource
      summary: Resume a source
      x-role: operator
      responses:
        "200":
          description: The updated source
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Source"}
        default: {$ref: "#/components/responses/Problem"}
  /sources/{source}/rejected:
    parameters:
      - {$ref: "#/components/parameters/sourceInPath"}
    get:
      operationId: listRejectedRecords
      summary: List rejected broker records
      x-role: viewer
      parameters:
        - {$ref: "#/components/parameters/cursor"}
        - {$ref: "#/components/parameters/limit"}
      responses:
        "200":
          description: A page, newest first
          content:
            application/json:
              schema: {$ref: "#/components/schemas/RejectedRecordPage"}
        default: {$ref: "#/components/responses/Problem"}
  /sources/{source}/rejected/{record_id}/raw:
    parameters:
      - {$ref: "#/components/parameters/sourceInPath"}
      - name: record_id
        in: path
        required: true
        schema: {type: string, format: uuid}
    get:
      operationId: rawRejectedRecord
      summary: Download a rejected record
      x-role: operator
      description: The download is recorded in the audit log.
      responses:
        "200":
          description: The record as it was received
          content:
            application/octet-stream: {}
        default: {$ref: "#/components/responses/Problem"}
  /subscriptions:
    get:
      operationId: listSubscriptions
      summary: List subscriptions and their progress, ordered by name
      x-role: viewer
      parameters:
        - name: state
          in: query
          schema: {type: string, enum: [active, paused, held, failing]}
        - name: partner
          in: query
          description: Return only subscriptions to this partner's events
          schema: {type: string, minLength: 1}
        - name: type
          in: query
          description: >-
            Return only subscriptions to this event type (such as document.created), or to any type that matches
            this pattern (such as document.*)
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
      summary: Get a subscription
      x-role: viewer
      responses:
        "200":
          description: The subscription
          headers:
            ETag: {description: "The subscription's revision, for use in If-Match", schema: {type: string}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Subscription"}
        default: {$ref: "#/components/responses/Problem"}
    put:
      operationId: putSubscription
      summary: Create or update a subscription, keeping its position in the event stream
      description: >-
        If the If-Match header is set and does not match the subscription's ETag, the request fails with status 412
        and nothing is changed.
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
          description: The updated subscription
          headers:
            ETag: {description: "The subscription's revision, for use in If-Match", schema: {type: string}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Subscription"}
        default: {$ref: "#/components/responses/Problem"}
    delete:
      operationId: deleteSubscription
      summary: Delete a subscription and its state
      description: If the If-Match header is set, it must match the subscription's ETag; otherwise nothing is deleted.
      x-role: admin
      parameters:
        - name: If-Match
          in: header
          required: false
          schema: {type: string, pattern: '^"(0|[1-9][0-9]{0,17})"$'}
          example: '"3"'
      responses:
        "204":
          description: Deleted
        default: {$ref: "#/components/responses/Problem"}
  /subscriptions/{subscription}/set-aside:
    parameters:
      - {$ref: "#/components/parameters/subscriptionInPath"}
    get:
      operationId: listSetAside
      summary: List parked events and pending resends
      x-role: viewer
      parameters:
        - {$ref: "#/components/parameters/partner"}
        - {$ref: "#/components/parameters/cursor"}
        - {$ref: "#/components/parameters/limit"}
      responses:
        "200":
          description: A page of events, newest first
          content:
            application/json:
              schema: {$ref: "#/components/schemas/AsidePage"}
          links:
            next: {operationId: listSetAside, parameters: {cursor: $response.body#/next, subscription: $request.path.subscription}}
        default: {$ref: "#/components/responses/Problem"}
  /subscriptions/{subscription}/test:
    parameters:
      - {$ref: "#/components/parameters/subscriptionInPath"}
    post:
      operationId: testSubscription
      summary: Test the settings of a subscription without saving them
      description: Sends an event of type `io.edigw.connection.test`, or for a folder writes and deletes a hidden file.
      x-role: admin
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/SubscriptionSpec"}
            example: {webhook: {url: "https://erp.example/edigw", secrets: [erp]}}
      responses:
        "200":
          description: The result
          content:
            application/json:
              schema: {$ref: "#/components/schemas/ConnectionTest"}
        default: {$ref: "#/components/responses/Problem"}
  /subscriptions/{subscription}/backfill:
    parameters:
      - {$ref: "#/components/parameters/subscriptionInPath"}
    post:
      operationId: backfillSubscription
      summary: Queue the document events that precede a subscription
      description: Queues the retained events from `since` onwards, at most 100,000 per request. No event is queued twice.
      x-role: admin
      requestBody:
        required: true
        content:
          application/json:
            schema: {type: object, additionalProperties: false, properties: {since: {type: string, format: date-time}}}
            example: {since: "2026-01-01T00:00:00Z"}
      responses:
        "200":
          description: The number of queued events
          content:
            application/json:
              schema: {type: object, additionalProperties: false, required: [queued], properties: {queued: {type: integer}}}
        default: {$ref: "#/components/responses/Problem"}
  /subscriptions/{subscription}/pause:
    parameters:
      - {$ref: "#/components/parameters/subscriptionInPath"}
    post:
      operationId: pauseSubscription
      summary: Pause a subscription for all partners or for one partner
      x-role: operator
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/SubscriptionRequest"}
            example: {partner: acme, reason: ERP migration}
      responses:
        "200":
          description: The updated subscription
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Subscription"}
        default: {$ref: "#/components/responses/Problem"}
  /subscriptions/{subscription}/resume:
    parameters:
      - {$ref: "#/components/parameters/subscriptionInPath"}
    post:
      operationId: resumeSubscription
      summary: Resume a subscription from its current position
      x-role: operator
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/SubscriptionRequest"}
            example: {partner: acme}
      responses:
        "200":
          description: The updated subscription
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Subscription"}
        default: {$ref: "#/components/responses/Problem"}
  /subscriptions/{subscription}/resend:
    parameters:
      - {$ref: "#/components/parameters/subscriptionInPath"}
    post:
      operationId: resendEvents
      summary: Resend one event, or all parked events
      x-role: operator
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/SubscriptionRequest"}
            example: {partner: acme}
      responses:
        "200":
          description: The updated subscription
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Subscription"}
        default: {$ref: "#/components/responses/Problem"}
  /subscriptions/{subscription}/dismiss:
    parameters:
      - {$ref: "#/components/parameters/subscriptionInPath"}
    post:
      operationId: dismissEvent
      summary: Dismiss a parked event
      x-role: operator
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/SubscriptionRequest"}
            example: {partner: acme, event_id: 01980c3e-1b2c-7d3e-8f40-5162738495a6, reason: Booked by hand}
      responses:
        "200":
          description: The updated subscription
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Subscription"}
        default: {$ref: "#/components/responses/Problem"}
  /deadletters:
    get:
      operationId: listDeadLetters
      summary: List payloads that contain dead letters, ordered by partner and key
      x-role: viewer
      parameters:
        - {$ref: "#/components/parameters/partner"}
        - {$ref: "#/components/parameters/messageID"}
        - {$ref: "#/components/parameters/cursor"}
        - {$ref: "#/components/parameters/limit"}
      responses:
        "200":
          description: >-
            A page of payloads. The limit parameter counts message keys, and each key may have several payloads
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
      summary: Replay dead letters, and re-evaluate rejected messages in the same payloads under the current settings
      x-role: operator
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Letters"}
            example: {letters: [{partner: acme, message_id: "unb:9520001000010:14:9520002000019:14:REF000709"}]}
      responses:
        "200":
          description: The result for each message
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Replayed"}
        default: {$ref: "#/components/responses/Problem"}
  /deadletters/discard:
    post:
      operationId: discardDeadLetters
      summary: Discard dead letters and record the reason
      x-role: operator
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Letters"}
            example: {letters: [{partner: acme, message_id: "unb:9520001000010:14:9520002000019:14:REF000709"}], reason: our_fault, dry_run: true}
      responses:
        "200":
          description: The result for each message
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Replayed"}
        default: {$ref: "#/components/responses/Problem"}
  /documents:
    get:
      operationId: listDocuments
      summary: List invoices and despatch advices, newest first
      description: >-
        If no partner is given, all partners are searched one after another. The filters number, number_prefix,
        message_id, order_reference, sscc and batch use an index. Any filter other than these, class, live, issue_from and
        issue_to must be combined with one of the indexed filters, or with a range of at most 366 days that starts
        at received_from or issue_from (its end defaults to now); otherwise the request fails with status 422. If no index
        applies, or if a very large number of documents match a prefix, order reference, SSCC or batch, at most 50,000
        documents are examined per page. A page may then be short or empty and still include a next cursor.
      x-role: viewer
      parameters:
        - {$ref: "#/components/parameters/partner"}
        - {$ref: "#/components/parameters/documentNumber"}
        - {$ref: "#/components/parameters/documentNumberPrefix"}
        - {$ref: "#/components/parameters/documentIgnoreCase"}
        - {$ref: "#/components/parameters/documentClass"}
        - {$ref: "#/components/parameters/documentTypeCode"}
        - {$ref: "#/components/parameters/messageID"}
        - {$ref: "#/components/parameters/documentOrderReference"}
        - {$ref: "#/components/parameters/documentLineOrder"}
        - {$ref: "#/components/parameters/documentItem"}
        - {$ref: "#/components/parameters/documentSscc"}
        - {$ref: "#/components/parameters/documentBatch"}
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
      summary: Export all matching documents in one streamed response
      description: >-
        Documents are ordered by partner, then from oldest to newest. Each document that exists when the export starts
        appears once; documents that arrive later are omitted. If the export fails, the connection is closed without
        completing the response. The export is recorded in the audit log before the first byte is sent, and its totals
        are recorded before the last byte is sent. The trailers Edigw-Documents and Edigw-Left-Out give the number of
        documents exported and the number that could not be converted to UBL. A UBL export stops when it reaches
        100,000 invoices or its manifest reaches 32 MiB. To continue, pass the value of the Edigw-Next trailer in the
        after parameter. HTTP/1.0 is not supported.
      x-role: consumer
      parameters:
        - {$ref: "#/components/parameters/partner"}
        - {$ref: "#/components/parameters/documentNumber"}
        - {$ref: "#/components/parameters/documentNumberPrefix"}
        - {$ref: "#/components/parameters/documentIgnoreCase"}
        - {$ref: "#/components/parameters/documentClass"}
        - {$ref: "#/components/parameters/documentTypeCode"}
        - {$ref: "#/components/parameters/messageID"}
        - {$ref: "#/components/parameters/documentOrderReference"}
        - {$ref: "#/components/parameters/documentLineOrder"}
        - {$ref: "#/components/parameters/documentItem"}
        - {$ref: "#/components/parameters/documentSscc"}
        - {$ref: "#/components/parameters/documentBatch"}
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
            The export format. "jsonl" (the default) has one document per line, as described by
            /schemas/document.json. "csv" has a header row (RFC 4180, UTF-8). "ubl" is a zip file that contains a UBL
            2.1 file for each invoice, and a manifest.jsonl file that lists the data that could not be represented
            in UBL
          schema: {enum: [jsonl, csv, ubl]}
        - name: rows
          in: query
          description: Whether a CSV export has one row per document (the default) or one row per line item
          schema: {enum: [documents, lines]}
        - name: cells
          in: query
          description: >-
            How CSV values are escaped. With "guarded" (the default), an apostrophe is inserted before text that a
            spreadsheet would treat as a formula. This applies at the start of a value and after a semicolon, tab or
            line break. With "as-sent", no apostrophes are inserted
          schema: {enum: [guarded, as-sent]}
        - name: include_tests
          in: query
          description: >-
            Also export test documents, which are omitted by default. In JSON, their test field is true. In CSV, their
            state is "test". In UBL, they contain a note and are placed in the test/ folder.
          schema: {enum: ["true"]}
        - name: after
          in: query
          description: >-
            Resume the export after the document with this ID. The export continues with the remaining documents of
            the same partner, followed by the remaining partners. An incomplete export returns this ID in the
            Edigw-Next trailer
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
      summary: Get a document with its lines and packages
      description: >-
        A large document is streamed. If the transfer fails, the connection is closed before the response ends. To read
        a document in pages, use `offset` and `count`; `line_count` and `package_count` always describe the whole
        document.
      x-role: viewer
      parameters:
        - name: offset
          in: query
          description: The number of lines, packages and segments to skip
          schema: {type: string, pattern: "^[0-9]{1,12}$"}
          example: "0"
        - name: count
          in: query
          description: The most lines, packages and segments to return, of each. The default is all of them.
          schema: {type: string, pattern: "^[0-9]{1,12}$"}
          example: "1000"
      responses:
        "200":
          description: The document
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Document"}
        default: {$ref: "#/components/responses/Problem"}
  /documents/{document_id}/attachments/{attachment}:
    parameters:
      - name: document_id
        in: path
        required: true
        schema: {type: string, format: uuid}
      - name: attachment
        in: path
        required: true
        description: The "attachment" number of an entry in the document's "supporting" list
        schema: {type: integer, minimum: 1}
    get:
      operationId: downloadAttachment
      summary: Download a file that an XML document embeds
      description: >-
        The file is decoded from the stored payload, so it is available until the payload is purged. The download is
        recorded in the audit log.
      x-role: consumer
      responses:
        "200":
          description: The file
          content:
            application/octet-stream: {}
        default: {$ref: "#/components/responses/Problem"}
  /documents/{document_id}/report:
    parameters:
      - name: document_id
        in: path
        required: true
        schema: {type: string, format: uuid}
    post:
      operationId: reportDocument
      summary: Report the ERP status of a document
      description: >-
        A drift decision cannot replace or cancel a document that has been reported as "posted" or "paid", unless the
        document is later reported as "refused". The same status can be reported more than once.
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
      summary: List imports of deduplication keys, newest first
      x-role: admin
      parameters:
        - name: person
          in: query
          description: Filter by the user who started the import
          schema: {type: string, minLength: 1}
        - name: state
          in: query
          schema: {type: string, enum: [unfinished, finished]}
        - name: file_sha256
          in: query
          description: Filter by the SHA-256 digest of the imported file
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
      summary: Start or resume importing deduplication keys from a file
      description: >-
        Files are identified by digest, not by name. Submitting the same content again resumes the existing import
        at row rows_done + 1. A dry run always starts a new import and stores no keys.
      x-role: admin
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/NewImport"}
            example: {name: keys.csv, file_sha256: 0f0f0f0f0f0f0f0f0f0f0f0f0f0f0f0f0f0f0f0f0f0f0f0f0f0f0f0f0f0f0f0f, dry_run: true}
      responses:
        "200":
          description: An import of this file already exists. If it is unfinished, continue at row rows_done + 1
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Import"}
        "201":
          description: The import was started
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Import"}
        default: {$ref: "#/components/responses/Problem"}
  /imports/{import_id}:
    parameters:
      - {$ref: "#/components/parameters/importInPath"}
    get:
      operationId: showImport
      summary: Get the progress of an import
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
      description: >-
        The rows are imported in one transaction. If they are not the next rows expected, nothing is changed and the
        request fails with a not-the-next-row error that includes rows_done. If a response is lost, use rows_done to
        find where to continue.
      x-role: admin
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/ImportRows"}
            example: {first_row: 1, rows: [{partner: acme, kind: interchange, syntax: edifact, sender: "9520001000010", sender_qualifier: "14", recipient: "9520002000019", recipient_qualifier: "14", reference: "000708"}], last: true}
      responses:
        "200":
          description: The progress of the import, with a list of any invalid rows
          content:
            application/json:
              schema: {$ref: "#/components/schemas/ImportedRows"}
        default: {$ref: "#/components/responses/Problem"}
  /audit:
    get:
      operationId: listAudit
      summary: List audit entries, newest first
      x-role: admin
      parameters:
        - name: person
          in: query
          schema: {type: string, minLength: 1}
        - name: action
          in: query
          description: Filter by action, such as drift.decided
          schema: {type: string, minLength: 1}
        - name: subject
          in: query
          description: Filter by the ID or name of the affected object
          schema: {type: string, minLength: 1}
        - {$ref: "#/components/parameters/partner"}
        - name: after
          in: query
          description: Return only entries recorded at or after this time
          schema: {type: string, format: date-time}
        - name: before
          in: query
          description: Return only entries recorded before this time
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
      summary: List users, including disabled ones, ordered by name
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
      summary: Add a user
      x-role: admin
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/NewUser"}
            example: {person: vera, role: viewer}
      responses:
        "201":
          description: The user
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
      summary: Change a user's role
      description: >-
        The user's existing tokens are limited to the permissions of the new role. The last administrator cannot be
        demoted.
      x-role: admin
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/NewRole"}
            example: {role: operator}
      responses:
        "200":
          description: The user
          content:
            application/json:
              schema: {$ref: "#/components/schemas/User"}
        default: {$ref: "#/components/responses/Problem"}
  /users/{person}/payloads:
    parameters:
      - {$ref: "#/components/parameters/personInPath"}
    post:
      operationId: setUserPayloads
      summary: Grant or deny a user permission to view payloads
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
          description: The user
          content:
            application/json:
              schema: {$ref: "#/components/schemas/User"}
        default: {$ref: "#/components/responses/Problem"}
  /users/{person}/amounts:
    parameters:
      - {$ref: "#/components/parameters/personInPath"}
    post:
      operationId: setUserAmounts
      summary: Withhold amounts from a user, or restore access to them
      description: >-
        Applies at once to the user's sessions and tokens. While amounts are withheld, responses omit them, and numbers
        in findings, drift summaries and other text are masked. Operations that could reveal amounts return 403. These
        include reading payloads, documents and events, searching by amount, dry runs, and changing users, tokens,
        sources and subscriptions. Amounts cannot be withheld from the last administrator.
      x-role: admin
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [amounts]
              properties:
                amounts: {type: string, enum: [granted, withheld]}
            example: {amounts: withheld}
      responses:
        "200":
          description: The user
          content:
            application/json:
              schema: {$ref: "#/components/schemas/User"}
        default: {$ref: "#/components/responses/Problem"}
  /users/{person}/unlink:
    parameters:
      - {$ref: "#/components/parameters/personInPath"}
    post:
      operationId: unlinkUser
      summary: Remove a user's single sign-on identity
      description: >-
        Ends the sessions that the identity started. The identity can then be linked to another user. To deny a person
        access, disable the user instead.
      x-role: admin
      responses:
        "200":
          description: The user
          content:
            application/json:
              schema: {$ref: "#/components/schemas/User"}
        default: {$ref: "#/components/responses/Problem"}
  /users/{person}/link:
    parameters:
      - {$ref: "#/components/parameters/personInPath"}
    post:
      operationId: createUserLink
      summary: Create a link for a user to set their console password
      description: The link expires after one day and can be used only once. It replaces any earlier link.
      x-role: admin
      responses:
        "201":
          description: The link, which is shown only once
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
      summary: Disable a user
      description: Takes effect immediately and revokes the user's tokens. The last administrator cannot be disabled.
      x-role: admin
      responses:
        "200":
          description: The user
          content:
            application/json:
              schema: {$ref: "#/components/schemas/User"}
        default: {$ref: "#/components/responses/Problem"}
  /users/{person}/enable:
    parameters:
      - {$ref: "#/components/parameters/personInPath"}
    post:
      operationId: enableUser
      summary: Enable a disabled user
      description: Tokens that were revoked when the user was disabled stay revoked.
      x-role: admin
      responses:
        "200":
          description: The user
          content:
            application/json:
              schema: {$ref: "#/components/schemas/User"}
        default: {$ref: "#/components/responses/Problem"}
  /tokens:
    get:
      operationId: listTokens
      summary: List API tokens, including revoked ones, newest first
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
          description: Filter by token state. A revoked token counts as revoked even if it has also expired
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
      summary: Create an API token for a user
      x-role: admin
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/NewToken"}
            example: {person: dora, role: viewer, label: dashboard, expires_at: "2099-12-31T00:00:00Z"}
      responses:
        "201":
          description: The token, which is shown only once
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
      summary: Revoke an API token permanently
      x-role: admin
      responses:
        "204": {description: Revoked}
        default: {$ref: "#/components/responses/Problem"}
components:
  securitySchemes:
    token:
      type: http
      scheme: bearer
      description: An API token created with `edigw access tokens create`
  parameters:
    partnerInPath:
      name: partner
      in: path
      required: true
      description: Partner ID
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
    sourceInPath:
      name: source
      in: path
      required: true
      description: Source name
      schema: {type: string}
    subscriptionInPath:
      name: subscription
      in: path
      required: true
      description: Subscription name
      schema: {type: string}
    personInPath:
      name: person
      in: path
      required: true
      description: User name, URL-escaped
      schema: {type: string}
    messageIDInPath:
      name: message_id
      in: path
      required: true
      description: A message_id value, URL-escaped
      schema: {type: string}
    partner:
      name: partner
      in: query
      description: Partner ID
      schema: {type: string, minLength: 1}
    documentNumber:
      name: number
      in: query
      schema: {type: string, minLength: 1}
    documentNumberPrefix:
      name: number_prefix
      in: query
      description: Filter by document number prefix. An index is used if the prefix is at least three bytes long
      schema: {type: string, minLength: 1}
    documentIgnoreCase:
      name: ignore_case
      in: query
      description: Match number_prefix in any letter case
      schema: {enum: ["true"]}
    documentClass:
      name: class
      in: query
      schema: {enum: [invoice, despatch, generic]}
    documentTypeCode:
      name: type_code
      in: query
      description: Filter by UNTDID 1001 document type code, such as 380 or 381
      schema: {type: string, minLength: 1}
    documentOrderReference:
      name: order_reference
      in: query
      description: >-
        Filter by the order reference in the document header. An index is used for references of up to 140 bytes
      schema: {type: string, minLength: 1}
    documentLineOrder:
      name: line_order
      in: query
      description: Filter by the order reference of a line item
      schema: {type: string, minLength: 1}
    documentItem:
      name: item
      in: query
      description: Filter by the GTIN, supplier item number or buyer item number of a line item
      schema: {type: string, minLength: 1}
    documentSscc:
      name: sscc
      in: query
      description: Return only despatch advices that contain the logistic unit with this SSCC
      schema: {type: string, minLength: 1}
    documentBatch:
      name: batch
      in: query
      description: Return only documents that have this batch or lot number on a line, on a package or in the header
      schema: {type: string, minLength: 1}
    documentSupplier:
      name: supplier
      in: query
      description: Filter by supplier ID or by part of the supplier name (case-insensitive)
      schema: {type: string, minLength: 1}
    documentBuyer:
      name: buyer
      in: query
      description: Filter by buyer ID or by part of the buyer name (case-insensitive)
      schema: {type: string, minLength: 1}
    documentIssueFrom:
      name: issue_from
      in: query
      description: Return only documents issued on or after this date
      schema: {type: string, format: date}
    documentIssueTo:
      name: issue_to
      in: query
      description: Return only documents issued on or before this date
      schema: {type: string, format: date}
    documentReceivedFrom:
      name: received_from
      in: query
      description: Return only documents received at or after this time
      schema: {type: string, format: date-time}
    documentReceivedTo:
      name: received_to
      in: query
      description: Return only documents received before this time
      schema: {type: string, format: date-time}
    documentCurrency:
      name: currency
      in: query
      schema: {type: string, minLength: 1}
    documentAmountFrom:
      name: amount_from
      in: query
      description: >-
        Return only documents whose amount due is at least this value. For documents without an amount due, the total
        including tax is used
      schema: {type: string, pattern: "^-?[0-9]{1,20}(\\.[0-9]{1,15})?$"}
    documentAmountTo:
      name: amount_to
      in: query
      description: >-
        Return only documents whose amount due is at most this value. For documents without an amount due, the total
        including tax is used
      schema: {type: string, pattern: "^-?[0-9]{1,20}(\\.[0-9]{1,15})?$"}
    documentState:
      name: state
      in: query
      schema: {enum: [live, held]}
    documentLive:
      name: live
      in: query
      description: Return only live documents, excluding replaced, cancelled, held and test documents
      schema: {enum: ["true"]}
    documentReport:
      name: report
      in: query
      description: Filter by the latest status reported by the ERP system
      schema: {enum: [none, taken, posted, paid, refused]}
    documentFinding:
      name: finding
      in: query
      description: Return only documents that have a finding with this code
      schema: {type: string, minLength: 1}
    messageID:
      name: message_id
      in: query
      description: Filter by interchange key or transport key
      schema: {type: string, minLength: 1}
    cursor:
      name: cursor
      in: query
      description: "The value of \"next\" from the previous page"
      schema: {type: string, minLength: 1, pattern: "^[A-Za-z0-9_-]+$"}
    limit:
      name: limit
      in: query
      description: Page size
      schema: {type: integer, minimum: 1, maximum: 500, default: 50}
  responses:
    Problem:
      description: An error. See docs/reference/api.md for the error types
      content:
        application/problem+json:
          schema: {$ref: "#/components/schemas/Problem"}
  schemas:
    SHA256: {type: string, pattern: "^[0-9a-f]{64}$"}
    Time: {type: string, format: date-time}
    Date: {type: string, format: date}
    UUID: {type: string, format: uuid}
    Number: {type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$", description: "A decimal number encoded as a string, with its decimal places preserved"}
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
        rows_done: {type: integer, description: The number of rows already processed; present in not-the-next-row errors}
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
        name: {type: string, minLength: 1, maxLength: 200, description: "File name, for display"}
        file_sha256: {$ref: "#/components/schemas/SHA256"}
        dry_run: {type: boolean, default: false, description: Validate and count the rows without importing them}
        again: {type: boolean, default: false, description: Whether to import the file again from the start if it has already been imported}
    ImportItem:
      type: object
      required: [import_id, name, file_sha256, person, dry_run, started_at, rows_done, added, known, differs, faulty, expired]
      properties:
        import_id: {$ref: "#/components/schemas/UUID"}
        name: {type: string}
        file_sha256: {$ref: "#/components/schemas/SHA256"}
        person: {type: string, description: The user who started the import}
        dry_run: {type: boolean}
        started_at: {$ref: "#/components/schemas/Time"}
        finished_at: {$ref: "#/components/schemas/Time"}
        rows_done: {type: integer, description: "The number of rows processed so far, counted from the start of the file"}
        added: {type: integer}
        known: {type: integer, description: The number of keys that already existed}
        differs: {type: integer, description: The number of keys that already existed with a different digest. These keys were left unchanged}
        faulty: {type: integer}
        expired: {type: integer, description: The number of keys older than the deduplication window}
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
        row: {type: integer, description: "The row number, where 1 is the first row after the header"}
        column: {type: string}
        detail: {type: string, description: The error and how to fix it}
    ImportRows:
      type: object
      additionalProperties: false
      required: [first_row, rows]
      properties:
        first_row: {type: integer, minimum: 1, maximum: 999999999999, description: The number of the first row in this request. Must equal rows_done + 1}
        rows: {type: array, maxItems: 5000, items: {$ref: "#/components/schemas/ImportRow"}}
        last: {type: boolean, default: false, description: Whether these are the last rows of the file}
    ImportRow:
      type: object
      description: A row of the import file, with one field per column. See docs/partners/import-keys.md
      additionalProperties: false
      properties:
        partner: {type: string}
        kind: {type: string, description: "One of interchange, transport or document. Any other value makes the row invalid."}
        message_id: {type: string, description: "The complete deduplication key, in the format that edigw displays"}
        syntax: {type: string, description: Either edifact or x12. Any other value makes the row invalid.}
        sender: {type: string}
        sender_qualifier: {type: string}
        recipient: {type: string}
        recipient_qualifier: {type: string}
        reference: {type: string}
        application: {type: string}
        transport: {type: string, description: "One of as2, as4 or http. Any other value makes the row invalid."}
        to: {type: string}
        id: {type: string}
        class: {type: string, description: "One of invoice, despatch or generic. Any other value makes the row invalid."}
        type: {type: string}
        number: {type: string}
        issuer: {type: string}
        issuer_scheme: {type: string}
        date: {type: string}
        test: {type: string}
        payload_sha256: {type: string}
        received_at: {type: string}
        unread: {type: string, description: "The reason why the line could not be parsed. If set, the row is reported as invalid"}
    Identifier:
      type: object
      additionalProperties: false
      required: [qualifier, id]
      properties:
        qualifier: {type: string, description: The ID qualifier (EDIFACT 0007 or X12 ISA05)}
        id: {type: string, description: "The interchange sender ID (EDIFACT 0004 or X12 ISA06)"}
    PartnerItem:
      type: object
      required: [id, name, state, organisation, managed_by, revision, connected_on, identifiers, types]
      properties:
        id: {type: string}
        name: {type: string}
        state: {enum: [active, paused]}
        organisation: {type: string}
        managed_by: {enum: [file, console], description: Where the partner is managed. Partners managed in a file are read-only in the console}
        revision: {type: integer, description: Incremented by each configuration change}
        connected_on: {$ref: "#/components/schemas/Date"}
        identifiers: {type: array, items: {$ref: "#/components/schemas/Identifier"}}
        types: {type: array, items: {type: string}}
        configuration: {type: object, description: "All settings, using the keys documented in docs/reference/partners.md"}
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
        last_delivery_at: {type: string, format: date-time, description: The time of the partner's latest journal entry}
        last_try_refused: {type: boolean, description: "Whether the latest request from this partner failed verification or was rejected. Unauthenticated requests that claim to be from the partner are included"}
        silent: {type: boolean}
        open_gaps: {type: integer}
        certificates_end_at: {type: string, format: date-time, description: The earliest time at which the partner will lack a valid certificate for a purpose such as signing or encryption}
        turned_away: {type: array, items: {$ref: "#/components/schemas/TurnedAway"}}
        strangers: {type: array, description: Rejected requests that could not be matched to any partner. Omitted when listing partners, items: {$ref: "#/components/schemas/TurnedAway"}}
    Diagnosis:
      type: object
      description: The cause of a failure and its remedy. Recorded causes require permission to view payloads
      additionalProperties: false
      required: [cause, summary, remedy]
      properties:
        cause: {type: string, description: "A code, such as unknown-signer"}
        summary: {type: string}
        remedy: {type: string}
        detail: {type: string, description: The underlying error}
        from: {type: string, description: The AS2-From or eb:From of the request}
        to: {type: string, description: The AS2-To or eb:To of the request}
        signer: {type: string, description: The certificate that the signature names; it may be unverified}
    Failures:
      type: object
      additionalProperties: false
      required: [items, counts]
      properties:
        counts: {type: object, additionalProperties: {type: integer}, description: The number of failures of each kind}
        items:
          type: array
          items:
            type: object
            additionalProperties: false
            required: [kind, diagnosis]
            properties:
              kind: {enum: [partner, unknown_sender, rejection, unsent_acknowledgement, acknowledgement, subscription, source]}
              partner: {type: string, description: "For an unknown sender, the partner with a similar ID"}
              name: {type: string, description: "The source, subscription or type of acknowledgement"}
              message_id: {type: string}
              transport: {type: string}
              remote: {type: string}
              at: {$ref: "#/components/schemas/Time"}
              count: {type: integer, description: The number of requests or attempts}
              diagnosis: {$ref: "#/components/schemas/Diagnosis"}
              console_path: {type: string}
    MessageStatus:
      type: object
      additionalProperties: false
      required: [receipt, functional_acknowledgement, erp]
      properties:
        receipt: {$ref: "#/components/schemas/StatusItem"}
        functional_acknowledgement: {$ref: "#/components/schemas/StatusItem"}
        erp: {type: array, items: {$ref: "#/components/schemas/StatusItem"}}
        diagnosis: {$ref: "#/components/schemas/Diagnosis"}
    StatusItem:
      type: object
      additionalProperties: false
      required: [state]
      properties:
        state: {enum: [returned, delivered, pending, retrying, paused, failed, not_sent, unknown, none]}
        type: {type: string}
        channel: {type: string, description: The transport or the name of the destination}
        explanation: {type: string}
        failure: {type: string}
        remedy: {type: string}
        delivered_at: {$ref: "#/components/schemas/Time"}
        message_id: {type: string, description: Present if the acknowledgement can be sent now}
        payload_sha256: {$ref: "#/components/schemas/SHA256"}
    QueuedAcknowledgement:
      type: object
      additionalProperties: false
      required: [event_id]
      properties:
        event_id: {$ref: "#/components/schemas/UUID"}
    TurnedAway:
      type: object
      description: Requests rejected without a receipt since this gateway process started
      additionalProperties: false
      required: [transport, reason, count, last_at, remote]
      properties:
        transport: {type: string}
        reason: {type: string}
        count: {type: integer}
        last_at: {type: string, format: date-time}
        remote: {type: string, description: The client address of the latest request}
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
              configuration: {type: object, description: "All settings, using the keys documented in docs/reference/partners.md"}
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
        declared: {type: boolean, description: Whether the token is declared in the partner's YAML}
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
        tokens_left_out: {type: array, items: {type: string}, description: Labels of tokens that were not restored}
        certificates_left_out: {type: array, items: {type: string}, description: Labels of certificates that were not restored}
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
          description: AS4 settings; absent if the partner does not use AS4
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
            rsa_bits: {type: integer, description: "The minimum size of an RSA signing key, in bits"}
            token: {enum: [bst, pkipath, ski, issuer-serial], description: How the gateway's signatures reference the signing certificate}
            encrypted: {type: boolean, description: Whether payload parts must be encrypted}
            mpc: {type: string}
            sha1: {type: boolean, description: Whether SHA-1 signatures are accepted}
            cbc: {type: boolean, description: Whether CBC encryption is accepted}
            errors: {enum: [signal, fault], description: "How errors are returned: as an error signal only, or with a SOAP Fault"}
            we_send:
              type: object
              description: Outbound settings; absent if the gateway does not send to the partner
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
            refusing: {type: array, items: {type: string}, description: The codes of the document findings that cause a message to be rejected}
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
          description: AS2 settings; present only if both the partner and the organisation have an AS2 name
          additionalProperties: false
          required: [url, as2_from, as2_to, signature, encryption, mdn_hosts, old_algorithms, rsa_bits, expired_certificates_accepted, mic, compressed_mic, mdn_digest, rsa_pss]
          properties:
            url: {type: string}
            as2_from: {type: array, items: {type: string}, description: The partner's AS2 names}
            as2_to: {type: array, items: {type: string}, description: The organisation's AS2 names}
            signature: {enum: [required, optional]}
            encryption: {enum: [required, optional, authenticated]}
            mdn_hosts: {type: array, items: {type: string}, description: Hosts allowed as asynchronous MDN destinations}
            old_algorithms: {type: array, items: {type: string}, description: Accepted legacy algorithms}
            rsa_bits: {type: integer, description: "The minimum size of an RSA signing key, in bits"}
            expired_certificates_accepted: {type: boolean, description: Whether signatures made with an expired partner certificate are accepted}
            compressed_mic: {enum: [entity, body, compressed], description: "The data over which the MIC of a compressed, unsigned message is computed"}
            rsa_pss: {type: boolean, description: Whether the gateway uses RSASSA-PSS when it signs MDNs and messages with an RSA key}
            mic: {enum: [signature, requested], description: Whether the MIC of a signed message uses the signature's algorithm or the algorithm requested by the partner}
            mdn_digest: {enum: [requested, sha256, sha384, sha512, sha1], description: Digest algorithm of MDN signatures}
            we_send:
              type: object
              description: Outbound settings; absent if the gateway does not send to the partner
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
                mdn: {type: string, description: The kind of MDN that the gateway requests (the as2.send.mdn setting)}
                mdn_to: {type: string, description: The URL to which asynchronous MDNs are sent; absent if MDNs are synchronous}
    Trial:
      type: object
      additionalProperties: false
      properties:
        payload: {type: string, pattern: "^(?:[A-Za-z0-9+/]{4})*(?:[A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=)?$", description: The payload in base64}
        message_id: {type: string, description: The Idempotency-Key value to use in the test}
        certificate: {type: string, description: "The certificate in PEM format or as base64-encoded DER"}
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
            key_sha256: {type: string, description: The base64-encoded digest of the certificate's SubjectPublicKeyInfo}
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
                  label: {type: string, description: Label of the matching partner certificate}
                  reason: {type: string}
                  detail: {type: string}
        delivery:
          type: object
          additionalProperties: false
          required: [status, outcome]
          properties:
            status: {type: integer, description: The status code that would be returned over plain HTTP}
            verdict: {type: string}
            outcome: {type: string}
            rules: {type: array, items: {type: string}, description: The rules applied; see docs/reference/outcomes.md}
            detail: {type: string, description: The reason why the delivery would be rejected before deduplication}
            receipt: {description: "The receipt that the partner would get, with placeholder IDs"}
            as2:
              type: object
              description: The AS2 result, if the partner has AS2 names
              additionalProperties: false
              required: [mdn_signed, sound]
              properties:
                steps: {type: array, items: {type: string}}
                disposition: {type: string, description: MDN disposition}
                mdn_signed: {type: boolean}
                errors: {type: array, items: {type: string}, description: MDN error fields}
                sound: {type: boolean, description: Whether the MDN is positive and its MIC matches}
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
        applied_by: {type: string, description: The user who applied the revision; absent if not recorded}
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
        effective: {$ref: "#/components/schemas/EffectiveSettings"}
    EffectiveSettings:
      type: array
      description: >-
        The settings that this release reads differently from the release that stored the revision. Absent if there are
        none.
      items:
        type: object
        additionalProperties: false
        required: [key]
        properties:
          key: {type: string}
          before: {type: string, description: "The stored value, as JSON"}
          after: {type: string, description: "The value that applies, as JSON"}
    ConfigurationRevision:
      type: object
      additionalProperties: false
      required: [partner, revision, configuration]
      properties:
        partner: {type: string}
        revision: {type: integer}
        configuration:
          type: object
          description: >-
            All settings as they were stored, using the keys documented in docs/reference/partners.md. Settings that
            were introduced later have their defaults.
        effective: {$ref: "#/components/schemas/EffectiveSettings"}
    Delivery:
      type: object
      additionalProperties: false
      required: [partner, delivery_id, seq, received_at, transport, verdict, outcome, rule, status, bytes, took_us]
      properties:
        partner: {type: string}
        delivery_id: {$ref: "#/components/schemas/UUID"}
        seq: {type: integer, description: "Index of the interchange in the delivery, from 0"}
        received_at: {$ref: "#/components/schemas/Time"}
        transport: {type: string, description: "The transport used for the delivery, or `worker` if the entry records the completion of deferred processing"}
        next_try: {type: string, format: date-time, description: "The time of the next attempt, if processing is pending"}
        transport_id: {type: string, description: The transport key}
        message_id: {type: string, description: The interchange key; absent if no interchange could be read}
        payload_sha256: {$ref: "#/components/schemas/SHA256"}
        verdict: {type: string}
        outcome: {type: string}
        rule: {type: string, description: The rule applied; see docs/reference/outcomes.md}
        status: {type: integer, description: HTTP status of the response}
        bytes: {type: integer, description: The size of the whole payload in bytes}
        took_us: {type: integer, description: The processing time in microseconds}
        payload_id: {$ref: "#/components/schemas/UUID"}
        acknowledgement_id: {$ref: "#/components/schemas/UUID"}
        alert_id: {$ref: "#/components/schemas/UUID"}
        remote: {type: string}
        filename: {type: string}
        detail: {type: string}
        signer: {type: string, description: The label of the partner certificate used to sign the delivery}
        message: {type: string, description: URL of the message; absent if verification failed}
        states:
          type: object
          description: The current validation, processing and acknowledgement states of the delivered content
          additionalProperties: false
          required: [validation, processing, acknowledgement]
          properties:
            validation: {enum: [valid, partly, invalid, undecided, unverified]}
            processing: {enum: [processed, partly, pending, held, decided, dead, superseded, none]}
            acknowledgement: {enum: [delivered, pending, failed], description: "`delivered` means only that no acknowledgement is queued or has failed"}
            receipt: {enum: [returned, delivered, pending, failed, unknown, none]}
            functional_acknowledgement: {enum: [returned, delivered, pending, failed, not_sent, unknown, none]}
        diagnosis: {$ref: "#/components/schemas/Diagnosis"}
        document_numbers: {type: array, items: {type: string}, description: The numbers of up to three documents received under the same key}
        document_numbers_omitted: {type: boolean}
    Reception:
      type: object
      additionalProperties: false
      required: [delivery]
      properties:
        delivery: {$ref: "#/components/schemas/Delivery"}
        acknowledgement: {type: object, description: "The acknowledgement, in the same format as in a payload variant. Present only if the acknowledgement is still stored and the user has permission to view payloads"}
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
        omitted: {type: boolean, description: Whether later events were omitted}
    Outline:
      type: object
      additionalProperties: false
      required: [bytes, parsed, segments]
      properties:
        bytes: {type: integer, description: The size of the whole payload in bytes}
        parsed: {type: boolean}
        next_offset: {type: integer, description: The byte offset of the next page of segments; absent at the end of the payload}
        findings: {type: array, items: {type: object}, description: "Findings for the whole payload, in the same format as the findings in a receipt"}
        findings_omitted: {type: integer}
        segments:
          type: array
          items:
            type: object
            additionalProperties: false
            required: [offset, length, depth, text]
            properties:
              offset: {type: integer}
              length: {type: integer, description: "The length in bytes, including trailing line breaks"}
              number: {type: integer, description: The position of the segment in its message}
              depth: {type: integer, description: Nesting depth; 0 for the envelope}
              tag: {type: string, description: The segment tag; absent for text outside a segment}
              name: {type: string}
              text:
                type: array
                description: The raw text, split into fragments. A fragment is marked if a finding refers to it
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
        epoch: {type: integer, description: How many times the reference has been reused}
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
        sent_acknowledgements: {type: array, items: {$ref: "#/components/schemas/SentAcknowledgement"}, description: The functional acknowledgements for this message that are delivered separately from the response}
        answers: {type: array, items: {$ref: "#/components/schemas/SentAcknowledgement"}, description: "If this interchange is a partner's response, the acknowledgements that it refers to"}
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
        answer: {type: string, description: The outcome reported to the partner}
        delivery_id: {$ref: "#/components/schemas/UUID"}
        bytes: {type: integer}
        raw: {type: string, description: URL of the payload}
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
          description: The background job that processes the pending messages
          required: [since, next_try, running, failures, passing]
          properties:
            since: {type: string, format: date-time}
            next_try: {type: string, format: date-time}
            running: {type: boolean, description: "Whether a worker is running the job. If true, next_try is the time when the worker's lease expires"}
            failures: {type: integer}
            passing: {type: integer, description: "The number of consecutive transient failures. These do not count as attempts"}
            failure: {type: string, description: The latest error}
        acknowledgement:
          type: object
          additionalProperties: false
          properties:
            status: {type: integer}
            content_type: {type: string}
            receipt: {type: string, description: The receipt as sent}
            answer: {type: [object, array], description: The part of the receipt that applies to this interchange}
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
        reference: {type: string, description: Control reference of the outgoing interchange}
        type: {type: string, description: "CONTRL, TA1, 997 or 999; APERAK or 824 for an application advice"}
        by: {type: string, description: "How the acknowledgement is sent: the value of the partner's acknowledge_by or advise_by setting, or `source` if it is sent back through the source that received the message"}
        message_id: {type: string, description: Key of the acknowledged interchange}
        created_at: {type: string, format: date-time}
        state: {enum: [pending, started, done, given_up, unknown]}
        attempts: {type: integer, description: Failed attempts}
        failure: {type: string}
        sent_at: {type: string, format: date-time}
        answered_by: {type: string, description: Type of the partner's response}
        acceptance: {type: string, description: Result of the partner's response}
        answer_message_id: {type: string}
        answered_at: {type: string, format: date-time}
        group_reference: {type: string, description: The control number (GS06) of the acknowledgement's first group}
        message_reference: {type: string, description: The reference (0062 or ST02) of the acknowledgement's first message}
        answers:
          type: array
          description: >-
            Up to 20 responses from the partner, newest first. The answered_by, acceptance, answer_message_id and
            answered_at fields describe the newest response
          items:
            type: object
            additionalProperties: false
            required: [kind, acceptance, told, message_id, at]
            properties:
              kind: {enum: [CONTRL, APERAK, TA1, "997", "999", "824"]}
              acceptance: {enum: [unknown, received, accepted, accepted with errors, partly accepted, rejected]}
              message_id: {type: string, description: Key of the interchange that contained the response}
              part: {type: string, description: "The part of the interchange that the response refers to: GS06 for a group, or GS06/ST02 for a transaction set. Absent if the response refers to the whole interchange"}
              at: {type: string, format: date-time}
              told:
                type: object
                additionalProperties: false
                required: [level]
                properties:
                  number: {type: string, description: "Document number of the response: BGM 1004 or BGN02"}
                  level: {enum: [interchange, group, message, document]}
                  action: {type: string, description: The action code as sent by the partner}
                  text: {type: string}
                  objections: {type: array, items: {$ref: "#/components/schemas/Objection"}}
                  objections_omitted: {type: integer}
                  doubts: {type: array, items: {type: string}, description: The codes of any findings in the response itself}
    EventPage:
      type: object
      additionalProperties: false
      required: [items, next, more]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/CloudEvent"}}
        next: {type: string}
        more: {type: boolean, description: Whether more events may be available immediately}
    CloudEvent:
      type: object
      description: An event in the CloudEvents 1.0 JSON format
      required: [specversion, id, source, type, subject, time, partnerid, datacontenttype, data]
      properties:
        specversion: {enum: ["1.0"]}
        id: {type: string, format: uuid, description: "The event ID, which is the same each time the event is delivered. Use it as an idempotency key"}
        source: {type: string}
        type: {type: string}
        subject: {type: string}
        time: {type: string, format: date-time}
        partnerid: {type: string}
        traceparent: {type: string, description: "W3C trace context of the transaction that wrote the event, if it was traced"}
        datacontenttype: {type: string}
        dataschema: {type: string, format: uri, description: "The $id of the schema in /schemas/events.json that describes the data field"}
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
              status: {type: integer, description: "The status returned by the destination, or 0 if there was no response"}
              took_ms: {type: integer}
              failure: {type: string}
              answer: {type: string, description: The first part of the destination's response}
    SourcePage:
      type: object
      additionalProperties: false
      required: [items]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/Source"}}
        next: {type: string}
    SecretValues:
      type: object
      additionalProperties: {type: string}
      description: >-
        Values of the secrets named `stored:NAME` in the settings, and of webhook headers (`header:` and the header name
        in lower case). They are stored encrypted and never returned. An omitted secret keeps its value, unless the
        address or TLS settings have changed.
    ConnectionTest:
      type: object
      additionalProperties: false
      required: [ok]
      properties:
        ok: {type: boolean}
        failure: {type: string, description: The cause of the failure}
    SourceSpec:
      type: object
      additionalProperties: false
      description: Requires either partner or partners, and exactly one of kafka, rabbitmq and sftp.
      properties:
        name: {type: string}
        partner: {type: string}
        partners: {type: array, items: {type: string}}
        partner_header: {type: string, description: "The header that identifies which of the `partners` sent a record. If set, the interchange sender is not used to select the partner"}
        id_header: {type: string, description: The header that holds the producer's message ID}
        replies: {type: array, items: {enum: [acknowledgements, receipts]}}
        secret_values: {$ref: "#/components/schemas/SecretValues"}
        kafka:
          type: object
          additionalProperties: false
          required: [brokers, topic]
          properties:
            brokers: {type: array, items: {type: string}}
            topic: {type: string}
            group: {type: string}
            from: {type: string, description: "Where a new consumer group starts reading: `beginning` or `now`"}
            dead_letter_topic: {type: string}
            reply_topic: {type: string}
            compression: {type: string, description: "`none`, `gzip`, `snappy`, `lz4` or `zstd`"}
            max_batch_bytes: {type: integer, description: The maximum size of a record batch in bytes before compression}
            tls: {type: boolean}
            mechanism: {type: string}
            user: {type: string}
            secret: {type: string, description: The name of the secret that contains the password}
            ca: {type: string, description: PEM-encoded CA certificates to trust instead of the system CA certificates}
            certificate: {type: string, description: PEM client certificate}
            key: {type: string, description: The name of the secret that contains the client certificate's private key}
        rabbitmq:
          type: object
          additionalProperties: false
          required: [brokers, queue]
          properties:
            brokers: {type: array, items: {type: string}}
            vhost: {type: string}
            queue: {type: string}
            prefetch: {type: integer}
            dead_letter_queue: {type: string}
            reply_queue: {type: string}
            tls: {type: boolean}
            user: {type: string}
            secret: {type: string, description: The name of the secret that contains the password}
            ca: {type: string, description: PEM-encoded CA certificates to trust instead of the system CA certificates}
            certificate: {type: string, description: PEM client certificate}
            key: {type: string, description: The name of the secret that contains the client certificate's private key}
        sftp:
          type: object
          additionalProperties: false
          required: [host, host_keys, user, directory]
          properties:
            host: {type: string, description: "The host name or address of the SFTP server, with an optional port"}
            host_keys: {type: array, items: {type: string}, description: SHA256 fingerprints or public keys of the server}
            user: {type: string}
            private_key_secret: {type: string}
            passphrase_secret: {type: string}
            password_secret: {type: string}
            directory: {type: string}
            after: {type: string, description: "What happens to a file on the server after the gateway has stored it: `archive` or `delete`"}
            move_to: {type: string, description: The directory in which the archive and error directories are created}
            reply_directory: {type: string}
            reply_upload: {type: string, description: "How replies are written: `rename` (under a temporary name first) or `direct`"}
            poll: {type: string, description: "The interval between polls, such as 1m"}
            settle: {type: string, description: How long a file's size and modification time must stay unchanged before the file is fetched}
            ready: {type: boolean, description: Whether to wait for a marker file called NAME.ready before fetching the file NAME}
    Source:
      type: object
      additionalProperties: false
      required: [name, revision, state, gateways, created_at, changed_at]
      properties:
        name: {type: string}
        partner: {type: string}
        partners: {type: array, items: {type: string}}
        partner_header: {type: string}
        id_header: {type: string}
        replies: {type: array, items: {type: string}}
        kafka: {type: object}
        rabbitmq: {type: object}
        sftp: {type: object}
        revision: {type: integer}
        state:
          enum: [active, failing, paused, waiting]
          description: The state is `failing` while any gateway is retrying the source, and `waiting` until a gateway has connected
        gateways: {type: integer, description: The number of gateway processes that are running this source}
        lag: {type: integer, description: The number of records or files waiting to be received}
        retention_seconds: {type: integer, description: "How many seconds the Kafka topic keeps records, or -1 for no time limit"}
        last_error: {type: string}
        last_error_at: {type: string, format: date-time}
        stalled: {type: boolean, description: Whether a backlog has waited for 15 minutes without progress}
        risks: {type: array, items: {type: string}, description: Settings of the broker that can lose messages}
        gaps:
          type: array
          description: Messages that the broker removed before they were read, newest first
          items:
            type: object
            additionalProperties: false
            required: [missing, cause, found_at]
            properties:
              missing: {type: string, description: "The range, such as topic=edi partition=0 offsets=5-9"}
              cause: {enum: [expired, compacted, queue-deleted, delivery-limit]}
              found_at: {type: string, format: date-time}
        paused_at: {type: string, format: date-time}
        paused_by: {type: string}
        reason: {type: string, description: The reason for the pause}
        created_at: {type: string, format: date-time}
        changed_at: {type: string, format: date-time}
    RejectedRecordPage:
      type: object
      additionalProperties: false
      required: [items]
      properties:
        items:
          type: array
          items:
            type: object
            additionalProperties: false
            required: [record_id, source, origin, reason, detail, bytes, received_at]
            properties:
              record_id: {type: string, format: uuid}
              source: {type: string}
              origin: {type: string, description: The position of the record in the broker}
              reason: {type: string}
              detail: {type: string}
              bytes: {type: integer}
              received_at: {type: string, format: date-time}
        next: {type: string}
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
        secret_values: {$ref: "#/components/schemas/SecretValues"}
        folder:
          type: object
          additionalProperties: false
          properties:
            name: {type: string, description: A subdirectory of the export directory. Defaults to the subscription name}
        webhook:
          type: object
          additionalProperties: false
          required: [url, secrets]
          properties:
            url: {type: string}
            secrets: {type: array, items: {type: string}, description: Secret names}
            headers: {type: array, items: {type: string}, description: Names of additional request headers}
            include_document: {type: boolean, description: Whether document events include the document}
            timeout: {type: string}
            ca: {type: string, description: PEM-encoded CA certificates to trust instead of the system CA certificates}
        kafka:
          type: object
          additionalProperties: false
          required: [brokers, topic]
          properties:
            brokers: {type: array, items: {type: string}}
            topic: {type: string}
            compression: {type: string, description: "`none`, `gzip`, `snappy`, `lz4` or `zstd`"}
            max_batch_bytes: {type: integer, description: The maximum size of a record batch in bytes before compression}
            tls: {type: boolean}
            mechanism: {type: string}
            user: {type: string}
            secret: {type: string}
            ca: {type: string, description: PEM-encoded CA certificates to trust instead of the system CA certificates}
            certificate: {type: string, description: PEM client certificate}
            key: {type: string, description: The name of the secret that contains the client certificate's private key}
        rabbitmq:
          type: object
          additionalProperties: false
          required: [brokers]
          properties:
            brokers: {type: array, items: {type: string}}
            vhost: {type: string}
            tls: {type: boolean}
            user: {type: string}
            secret: {type: string}
            ca: {type: string, description: PEM-encoded CA certificates to trust instead of the system CA certificates}
            certificate: {type: string, description: PEM client certificate}
            key: {type: string, description: The name of the secret that contains the client certificate's private key}
            queue: {type: string}
            exchange: {type: string}
            routing_key: {type: string, description: The routing key of published events. Defaults to the event type}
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
            token: {type: string, description: The name of the secret that contains an OAuth 2.0 access token}
            hello_name: {type: string, description: The name sent in EHLO}
            ca: {type: string, description: PEM-encoded CA certificates to trust instead of the system CA certificates}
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
        rabbitmq: {type: object}
        mail: {type: object}
        folder: {type: object}
        revision: {type: integer}
        state: {enum: [active, paused, held, failing]}
        paused_at: {type: string, format: date-time}
        paused_by: {type: string}
        reason: {type: string}
        failure: {type: string, description: The reason why the subscription's destination is unusable}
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
              attempts: {type: integer, description: Consecutive failures}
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
        rests_on: {type: string, description: A description of the data used for the recommendations}
        deliveries: {type: integer, description: "The number of deliveries, excluding those that failed verification"}
        days: {type: integer, description: The number of days with at least one delivery}
        first_at: {type: string, format: date-time}
        last_at: {type: string, format: date-time}
        transport_repeats: {$ref: "#/components/schemas/HabitRepeats"}
        interchange_repeats: {$ref: "#/components/schemas/HabitRepeats"}
        references_used_again:
          type: object
          description: Control references reused with different content
          additionalProperties: false
          required: [within_a_week, later, shortest_seconds]
          properties:
            within_a_week: {type: integer, description: The number of reuses that occurred too soon to be explained by counter wraparound}
            later: {type: integer}
            shortest_seconds: {type: integer, description: "The shortest interval in seconds between two uses of a reference, excluding the reuses counted in within_a_week"}
            shortest_at: {type: string, format: date-time}
        series:
          type: array
          description: Up to 50 series of control references, with sequential series listed first
          items:
            type: object
            additionalProperties: false
            required: [series, test, counts, numbers, settle_seconds, last_at]
            properties:
              series: {type: string, description: "The interchange key with # in place of the sequence number"}
              test: {type: boolean}
              counts: {type: boolean, description: Whether the references are sequential}
              last: {type: string, description: The highest reference}
              step: {type: integer}
              numbers: {type: integer, description: The number of references received}
              settle_seconds: {type: integer, description: How many seconds a number may be missing before a gap is reported}
              last_at: {type: string, format: date-time}
              wraps:
                type: array
                items:
                  type: object
                  additionalProperties: false
                  required: [at, numbers, days]
                  properties:
                    at: {type: string, format: date-time}
                    numbers: {type: integer, description: The highest number reached before the counter wrapped around}
                    days: {type: number, description: The number of days that the counter takes to return to the same value}
        silence:
          type: object
          additionalProperties: false
          required: [setting, hours_known]
          properties:
            setting: {type: string, description: "The silence detection setting: auto, off, a number of hours such as 72h, or paused"}
            hours_known: {type: integer, description: The number of hours with at least one delivery. The partner's schedule is learned from these hours}
            heard_at: {type: string, format: date-time}
            expected_at: {type: string, format: date-time, description: The time when the next delivery is expected}
            expected_by: {type: string, format: date-time, description: The time after which the partner is considered silent if no delivery has arrived}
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
      description: Duplicate deliveries
      additionalProperties: false
      required: [count, longest_seconds]
      properties:
        count: {type: integer}
        longest_seconds: {type: integer, description: The longest delay in seconds between a first delivery and its duplicate}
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
        series: {type: string, description: "The interchange key with # in place of the sequence number"}
        test: {type: boolean}
        references: {type: array, items: {type: string}, description: All references that were originally missing}
        missing: {type: array, items: {type: string}, description: References still missing}
        before: {type: string, description: The reference before the gap}
        after: {type: string, description: The reference after the gap}
        since: {type: string, format: date-time, description: The time when the first reference after the gap was received}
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
        reason: {type: string, minLength: 1, description: An explanation of why the references are missing}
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
        attempts: {type: integer, description: Failed attempts}
        failure: {type: string, description: The latest error}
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
            assigned: {type: integer, description: The number of alerts assigned to the authenticated user}
            to_approve: {type: integer, description: "The number of decisions proposed by other users that are awaiting approval; 0 if the authenticated user does not have permission to approve decisions"}
        dead_letters: {type: integer, description: The number of message keys that have a dead letter}
        undelivered_acknowledgements: {type: integer}
        stuck_effects: {type: integer}
        events_set_aside: {type: integer}
        failing_streams: {type: integer, description: "The number of event streams whose next event could not be delivered, plus the number of unusable destinations"}
        gaps: {type: integer, description: "The number of open gaps, excluding gaps in test interchanges"}
        failures: {type: object, additionalProperties: {type: integer}, description: The number of failures of each kind; see GET /failures}
        certificates:
          type: array
          description: Certificates that expire within 30 days and have no replacement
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
          description: Partners whose expected delivery is overdue
          items:
            type: object
            additionalProperties: false
            required: [partner]
            properties:
              partner: {type: string}
              expected_by: {type: string, format: date-time}
        partners: {type: integer}
        received: {type: boolean, description: Whether any delivery has been received}
        hours:
          type: array
          description: The current hour and the 23 before it, oldest first
          items:
            type: object
            additionalProperties: false
            required: [from, outcomes, duplicates]
            properties:
              from: {type: string, format: date-time}
              outcomes: {type: object, additionalProperties: {type: integer}, description: The number of interchanges with each outcome. The outcome "refused" means that verification failed}
              duplicates: {type: integer, description: The number of interchanges in this hour that were duplicates}
        hours_complete: {type: boolean, description: False while earlier hours are still being counted}
        checks:
          type: array
          description: The readiness checks reported by /readyz
          items:
            type: object
            additionalProperties: false
            required: [name, vital]
            properties:
              name: {type: string}
              failure: {type: string}
              vital: {type: boolean, description: Whether the process is reported as not ready when this check fails}
        purge: {enum: [none, running, done, refused, failed, stopped, paused]}
        purged_at: {type: string, format: date-time, description: The time when the latest complete purge run ended}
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
          description: The settings, ordered by key
          items:
            type: object
            additionalProperties: false
            required: [key, value, origin]
            properties:
              key: {type: string}
              value: {type: string, description: "The value of the setting. For a secret, shows only whether it is set"}
              origin: {type: string, description: "The source of the value: `flag`, an environment variable ($NAME), the configuration file, or `default`"}
              secret: {type: boolean}
    Outgoing:
      type: object
      additionalProperties: false
      required: [held, waiting]
      properties:
        held: {type: boolean, description: Whether outbound delivery is on hold}
        held_since: {type: string, format: date-time}
        held_by: {type: string, description: The user who placed the hold; absent if the gateway placed it automatically}
        reason: {type: string}
        confirmed_at: {type: string, format: date-time, description: The time when outbound delivery was last resumed}
        confirmed_by: {type: string}
        waiting:
          type: array
          description: The backlog
          items:
            type: object
            additionalProperties: false
            required: [count, oldest_seconds]
            properties:
              target: {type: string, description: "The destination, such as folder, if this is a backlog of delivery tasks"}
              subscription: {type: string, description: "The subscription name, if this is a backlog of events"}
              count: {type: integer}
              more: {type: boolean, description: "Whether counting stopped at a limit. If true, the backlog may be larger than the count field indicates"}
              oldest_seconds: {type: number}
              paused: {type: boolean, description: Whether the subscription is paused. Resuming outbound delivery does not resume a paused subscription}
    Recovery:
      type: object
      additionalProperties: false
      required: [node_id, returns, other_nodes, looked, missing, partners]
      properties:
        node_id: {type: string, format: uuid, description: ID of the responding gateway}
        returns:
          type: array
          description: Restores detected in the last 90 days, newest first
          items:
            type: object
            additionalProperties: false
            required: [return_id, node_id, found_at]
            properties:
              return_id: {type: string, format: uuid}
              node_id: {type: string, format: uuid, description: The ID of the gateway that detected the restore}
              found_at: {type: string, format: date-time}
              back_to: {type: string, format: date-time, description: "Latest checkpoint found in the database, if any"}
              seen_at: {type: string, format: date-time, description: "Latest checkpoint in the data directory, if any"}
        other_nodes:
          type: array
          description: >-
            Other gateways that used this database in the last 90 days. Gateways with a different data directory
            have their own receipt logs
          items:
            type: object
            additionalProperties: false
            required: [node_id, marked_at]
            properties:
              node_id: {type: string, format: uuid}
              marked_at: {type: string, format: date-time}
        since: {type: string, format: date-time, description: Start of the checked interval; absent if nothing was checked}
        until: {type: string, format: date-time}
        log_begins: {type: string, format: date-time, description: The start of the period covered by the receipt log. Acknowledgements sent before this time cannot be checked}
        log_off: {type: boolean, description: Whether the receipt log is disabled}
        holes:
          type: array
          description: >-
            Intervals for which the receipt log is incomplete. Messages lost during these intervals might not be listed
          items:
            type: object
            additionalProperties: false
            required: [from, until, answers]
            properties:
              from: {type: string, format: date-time}
              until: {type: string, format: date-time}
              answers: {type: integer}
        looked: {type: integer, description: The number of acknowledged messages that were checked}
        missing: {type: integer, description: The number of checked messages that are missing}
        expired: {type: integer, description: The number of checked messages that are assumed to have been purged because they are older than dedup_window. These are not counted as missing}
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
              more: {type: integer, description: The number of missing messages that are not listed}
              text: {type: string, description: "Text to send to the partner, asking it to resend the missing messages"}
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
                    more: {type: integer, description: The number of missing interchanges in this message that are not listed}
                    replaced: {type: boolean, description: Whether one of the message's IDs is now associated with different content}
                    interchanges:
                      type: array
                      description: The missing IDs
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
        run_id: {type: string, format: uuid, description: The ID of the purge run in progress}
        node: {type: string, description: The process that is running the purge}
        lease_until: {type: string, format: date-time, description: The time when another process may take over the purge unless the lease is renewed}
        paused_at: {type: string, format: date-time}
        paused_by: {type: string}
        paused_for: {type: string, description: Reason for the pause}
        clock_jumped_from: {type: string, format: date-time, description: The time on the database clock before it jumped; present until the jump is confirmed}
        clock_jumped_to: {type: string, format: date-time}
        oldest_due: {type: string, format: date-time, description: The time when the oldest expired message key became due for purging}
        refuses: {type: boolean, description: Whether the purge is blocked until an operator intervenes; see last_run or clock_jumped_from}
        last_success_at: {type: string, format: date-time, description: The time when the latest complete purge run ended}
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
            The state of the run. "refused" means that nothing was purged; the reason field explains why. "stopped"
            means that the run was interrupted by a pause, a shutdown, the end of the purge hours or a crash; the next
            run continues where it stopped.
        node: {type: string, description: The process that ran the purge}
        started_by: {type: string, description: The user who started the run; absent for a scheduled run}
        resumes: {type: string, format: uuid, description: The ID of the interrupted run that this run continues}
        reason: {type: string}
        steps:
          type: array
          description: The rows deleted and kept. For a run in progress, these are the counts so far
          items: {$ref: "#/components/schemas/PurgeStep"}
    PurgeStep:
      type: object
      additionalProperties: false
      required: [kind, rows, bytes]
      properties:
        partner: {type: string, description: The partner ID; absent for totals across all partners}
        kind: {type: string, description: "The kind of data, such as keys, payloads or deliveries"}
        reason: {type: string, description: The reason why these expired rows were kept; absent if they were deleted}
        rows: {type: integer}
        bytes: {type: integer, description: "The stored size of the data in these rows, in bytes"}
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
        reason: {type: string, minLength: 1, maxLength: 500, description: "The reason for placing or releasing the hold, which is shown to operators and stored in the audit log"}
    Windows:
      type: object
      description: Retention periods in days, such as 90d
      additionalProperties: false
      required: [dedup_window, retry_window, reuse_after, payloads, acknowledgements, quarantine, deliveries, documents, legal_hold]
      properties:
        grace: {type: string, description: How long the previous value stays in effect after a retention period is shortened}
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
        class: {type: string, description: "The partner's retention class, if any"}
        set: {$ref: "#/components/schemas/Windows"}
        in_force: {$ref: "#/components/schemas/Windows"}
        from: {type: string, format: date-time, description: The time when the configured periods take full effect; absent if they are already in effect}
        origin: {type: object, additionalProperties: {type: string, pattern: "^(default|organisation|partner|class [a-z0-9][a-z0-9._-]*)$"}}
        grace: {type: string, description: How long the previous value would stay in effect if a retention period were shortened now}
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
              class: {type: string, description: "The resulting retention class, if any"}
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
        at: {type: string, format: date-time, description: Time of the snapshot}
        steps: {type: array, items: {$ref: "#/components/schemas/PurgeStep"}}
    PurgePause:
      type: object
      additionalProperties: false
      required: [reason]
      properties:
        reason: {type: string, minLength: 1, maxLength: 500, description: "The reason for the pause, which is shown to operators and stored in the audit log"}
    ClockConfirmation:
      type: object
      additionalProperties: false
      required: [note]
      properties:
        note: {type: string, minLength: 1, maxLength: 500, description: How the clock was verified; stored in the audit log}
    OutgoingHold:
      type: object
      additionalProperties: false
      required: [reason]
      properties:
        reason: {type: string, minLength: 1, description: "The reason for the hold, which is shown to operators"}
    OutgoingConfirmation:
      type: object
      additionalProperties: false
      required: [note]
      properties:
        note: {type: string, minLength: 1, description: An explanation of why it is safe to resume outbound delivery}
    EffectResolution:
      type: object
      additionalProperties: false
      required: [partner, event_id, as, note]
      properties:
        partner: {type: string}
        event_id: {$ref: "#/components/schemas/UUID"}
        target: {type: string, description: "The destination of the delivery task. Optional when resending an acknowledgement or MDN, because these have only one destination. Acknowledgements and MDNs can be resent in any state"}
        as: {enum: [done, repeat]}
        note: {type: string, minLength: 1, description: How the result of the delivery was verified}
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
        person: {type: string, description: "The user who performed the action or, for an automatic action, the gateway component"}
        role: {type: string, description: The role in which the user acted}
        action: {type: string}
        subject: {type: string}
        partner: {type: string, description: The affected partner}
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
        headline: {type: string, description: Summary of the changes}
        original_sha256: {$ref: "#/components/schemas/SHA256"}
        digests: {type: array, items: {$ref: "#/components/schemas/SHA256"}, description: "Digests of the differing payloads. If there are more than 100, only the first 50 and the last 50 are listed"}
        digests_seen: {type: integer, description: Number of differing payloads}
        document_numbers: {type: array, items: {type: string}, description: "Up to three numbers of the held documents, or of the documents posted under the key. Present only in the list of alerts"}
        document_numbers_omitted: {type: boolean, description: Whether there are more numbers}
        documents: {type: array, items: {type: string}}
        changes: {type: array, items: {type: string}, description: "The kinds of value that differ, as in the facets of a comparison. It contains not_compared, or is absent, if the list may be incomplete"}
        payment_change: {type: boolean, description: "Whether the bank account or the payee changed, or may have changed because the payloads were not compared"}
        proposal: {type: string, description: A recommended setting}
        reason: {type: string, description: The reason why the alert was closed}
        assignee: {type: string, description: The assigned user}
        proposed: {$ref: "#/components/schemas/Proposal"}
        decided: {$ref: "#/components/schemas/Decided"}
        receptions: {type: integer}
        opened_at: {$ref: "#/components/schemas/Time"}
        updated_at: {$ref: "#/components/schemas/Time"}
        test: {type: boolean}
        alert: {type: string, description: URL of the alert}
        message: {type: string, description: URL of the message}
    Suspicion:
      type: object
      additionalProperties: false
      required: [message_index, number, code, text, reasons]
      properties:
        message_index: {type: integer, description: "Position of the held message in its interchange, counted from 0"}
        number: {type: string}
        code: {type: string, description: "The suspicion, such as possible-duplicate. See docs/identity.md"}
        text: {type: string}
        reasons:
          type: array
          items:
            type: object
            additionalProperties: false
            required: [code, text]
            properties:
              code: {type: string}
              text: {type: string}
        earlier:
          type: object
          additionalProperties: false
          description: The stored document that the held one was compared with
          required: [partner, document_id, number]
          properties:
            partner: {type: string}
            document_id: {$ref: "#/components/schemas/UUID"}
            number: {type: string}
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
        headline: {type: string, description: Summary of the changes}
        original_sha256: {$ref: "#/components/schemas/SHA256"}
        digests: {type: array, items: {$ref: "#/components/schemas/SHA256"}, description: "Digests of the differing payloads. If there are more than 100, only the first 50 and the last 50 are listed"}
        digests_seen: {type: integer, description: Number of differing payloads}
        documents: {type: array, items: {type: string}}
        changes: {type: array, items: {type: string}, description: "The kinds of value that differ, as in the facets of a comparison. It contains not_compared, or is absent, if the list may be incomplete"}
        payment_change: {type: boolean, description: "Whether the bank account or the payee changed, or may have changed because the payloads were not compared"}
        suspicions: {type: array, items: {$ref: "#/components/schemas/Suspicion"}, description: "Why documents are held, for up to 200 of them"}
        proposal: {type: string, description: A recommended setting}
        reason: {type: string, description: The reason why the alert was closed}
        assignee: {type: string, description: The assigned user}
        proposed: {$ref: "#/components/schemas/Proposal"}
        decided: {$ref: "#/components/schemas/Decided"}
        opened_at: {$ref: "#/components/schemas/Time"}
        updated_at: {$ref: "#/components/schemas/Time"}
        test: {type: boolean}
        alert: {type: string, description: URL of the alert}
        message: {type: string, description: URL of the message}
        receptions: {type: integer}
        compared_sha256: {$ref: "#/components/schemas/SHA256"}
        compared_with: {$ref: "#/components/schemas/Reference"}
        comparison: {$ref: "#/components/schemas/Comparison"}
        comparison_note: {type: string, description: The reason why the comparison is missing or incomplete}
        comparison_incomplete: {type: boolean, description: Whether a decision would also affect content that was not compared. See comparison_note for details}
        values_withheld: {type: boolean, description: Whether values were omitted because the user lacks permission to view payloads. The comparison still includes the location of each change}
        copies: {type: array, items: {$ref: "#/components/schemas/Delivery"}, description: "All deliveries with the same key, newest first"}
        copies_omitted: {type: boolean}
        assignees: {type: array, items: {type: string}, description: The users who can decide the alert. Shown to operators and higher roles while the alert is undecided}
        interchanges:
          type: object
          description: >-
            A summary of the interchanges in the two payloads. Present only if the alert is for a transport ID and a
            payload contains several interchanges
          additionalProperties: false
          required: [differing, same, compared]
          properties:
            differing: {type: integer}
            same: {type: integer}
            compared: {type: integer, description: "The number of the interchange that was compared. The differing interchanges are numbered from 1; 0 means that none differ"}
            original: {$ref: "#/components/schemas/ByteRange"}
            later: {$ref: "#/components/schemas/ByteRange"}
    ByteRange:
      type: object
      description: Position of an interchange in its payload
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
        by: {type: string, description: The user who proposed the decision}
        at: {$ref: "#/components/schemas/Time"}
        reason: {type: string}
        note: {type: string}
    Decided:
      type: object
      additionalProperties: false
      required: [decision, by, at, reason]
      properties:
        decision: {type: string}
        by: {type: string, description: The user who made the decision}
        approved_by: {type: string, description: "The user who approved the decision, if approval was required"}
        at: {$ref: "#/components/schemas/Time"}
        reason: {type: string}
        note: {type: string}
    Assignment:
      type: object
      additionalProperties: false
      required: [person]
      properties:
        person: {type: string, description: The user to assign the alert to. Pass an empty string to unassign the alert}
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
        payload_sha256: {type: string, pattern: "^([0-9a-fA-F]{64})?$", description: The digest of the payload that the decision applies to. Required if the decision posts a payload and several payloads are undecided}
        payloads: {type: integer, minimum: 1, maximum: 2147483647, description: "The number of undecided payloads that you reviewed. If this matches the current number and payload_sha256 is omitted, the decision applies to all undecided payloads. Allowed only for decisions that do not post any documents"}
        reason: {enum: [sent_by_mistake, corrected, number_reused, already_processed, wrong_content, confirmed_with_partner, our_fault, other]}
        note: {type: string, description: Required if reason is "other"}
        dry_run: {type: boolean, description: Preview the result without changing anything}
        basis: {type: string, description: The basis value returned by a dry run. The decision is rejected if the state has changed since that dry run}
    Ruling:
      type: object
      additionalProperties: false
      required: [alert_id, state, posted, superseded, cancelled, absorbed, notices]
      properties:
        alert_id: {$ref: "#/components/schemas/UUID"}
        state: {enum: [open, in_review, awaiting_approval, resolved]}
        posted: {type: integer, description: The number of documents posted}
        superseded: {type: integer, description: The number of documents superseded}
        cancelled: {type: integer, description: The number of documents cancelled}
        absorbed: {type: integer, description: The number of messages treated as duplicates}
        notices: {type: integer, description: The number of notices queued for the partner}
        documents: {type: array, items: {$ref: "#/components/schemas/UUID"}}
        advices: {type: integer, description: The number of APERAK or 824 messages queued for the partner}
        needs: {type: string, description: "A description of the next step required, such as approval by a second user"}
        dry_run: {type: boolean, description: "Whether this was a dry run, in which nothing is changed. The counts assume that any required approval is given"}
        basis: {type: string, description: "For a dry run, a digest of the state that the result is based on"}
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
              told: {type: string, description: The outcome reported to the partner}
              messages: {type: integer}
              dead: {type: integer}
              attempts: {type: integer, description: The highest number of failed attempts for any message in the payload}
              diagnosis: {$ref: "#/components/schemas/Diagnosis"}
              last_at: {$ref: "#/components/schemas/Time"}
              message: {type: string, description: URL of the message}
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
              told: {type: string, description: The outcome reported to the partner}
              messages: {type: integer}
              refused: {type: integer}
              last_at: {$ref: "#/components/schemas/Time"}
              message: {type: string, description: URL of the message}
        next: {type: string}
    Letters:
      type: object
      additionalProperties: false
      required: [letters]
      properties:
        letters:
          type: array
          description: The messages to act on (1 to 100)
          items:
            type: object
            additionalProperties: false
            required: [partner, message_id]
            properties:
              partner: {type: string}
              message_id: {type: string}
              payload_sha256: {type: string, pattern: "^([0-9a-fA-F]{64})?$", description: The digest of the payload. Defaults to the current payload}
        reason: {type: string, description: The reason for discarding the dead letters. Accepts the same values as the reason for a drift decision}
        note: {type: string}
        dry_run: {type: boolean, description: Preview the result without changing anything}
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
              posted: {type: integer, description: The number of documents posted by this request}
              held: {type: integer}
              refused: {type: integer}
              dead: {type: integer}
              discarded: {type: integer}
              notices: {type: integer}
              diagnosis: {$ref: "#/components/schemas/Diagnosis"}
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
        words: {type: string, description: "One-line summary, with the most severe change first"}
        identical: {type: boolean}
        fault: {type: string}
        partial: {type: string}
        formatting: {type: array, items: {type: string}}
        formats: {type: array, items: {enum: [EDIFACT, X12, UBL, CII]}, description: "The formats of both sides, if business facts were compared instead of segments."}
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
        field: {type: string, description: "The business fact that differs, if the documents are in different formats."}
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
      description: An error that the partner reported in a message sent by the gateway
      required: [list, code, place, reported]
      properties:
        list: {type: string, description: "The data element that defines the code, such as 0085, 9321, I18 or 723"}
        code: {type: string}
        meaning: {type: string, description: Description of the code}
        agency: {type: string, description: Agency responsible for the code list}
        text: {type: string, description: The error text provided by the partner}
        place: {$ref: "#/components/schemas/Location", description: The location of the error in the outgoing message}
        loop: {type: string}
        element: {type: string, description: Number of the data element}
        value: {type: string, description: "The value that the gateway sent, as quoted by the partner"}
        new_value: {type: string, description: The value that the partner used instead}
        context: {type: array, items: {type: string}}
        about: {type: array, items: {$ref: "#/components/schemas/AnsweredReference"}}
        reported: {$ref: "#/components/schemas/Location", description: The location in the partner's response where the error is reported}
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
        document: {type: boolean, description: Whether the qualifier identifies a document type}
    Location:
      type: object
      additionalProperties: false
      required: [offset, segment]
      properties:
        offset: {type: integer, description: The offset in bytes from the start of the payload}
        segment: {type: integer}
        tag: {type: string}
        element: {type: integer}
        component: {type: integer}
        repetition: {type: integer}
        line: {type: integer, description: "In XML, the line, counted from 1"}
        column: {type: integer, description: "In XML, the column in characters, counted from 1"}
        path: {type: string, description: "In XML, the path of the element"}
    Name:
      type: object
      additionalProperties: false
      properties:
        id: {type: string}
        name: {type: string}
    DocumentItem:
      type: object
      additionalProperties: false
      required: [document_id, partner, class, message_type, type_code, number, state, live, test, revision, line_count, message_id, received_at, document]
      properties:
        document_id: {$ref: "#/components/schemas/UUID"}
        partner: {type: string}
        class: {enum: [invoice, despatch, generic]}
        message_type: {type: string}
        type_code: {type: string, description: "The UNTDID 1001 document type code, such as 380 (invoice), 381 (credit note) or 351 (despatch advice)"}
        number: {type: string}
        issue_date: {$ref: "#/components/schemas/Date"}
        state: {enum: [live, held]}
        live: {type: boolean, description: "Whether the document is live. False for replaced, cancelled, held and test documents"}
        test: {type: boolean}
        revision: {type: integer}
        supplier: {$ref: "#/components/schemas/Name"}
        buyer: {$ref: "#/components/schemas/Name"}
        currency: {type: string}
        amount: {$ref: "#/components/schemas/Number", description: "The amount due (BT-115) or, if that is absent, the total including tax (BT-112)"}
        line_count: {type: integer}
        package_count: {type: integer}
        warning_count: {type: integer, description: Number of findings that are warnings}
        note_count: {type: integer, description: Number of findings that are notes}
        message_id: {type: string}
        received_at: {$ref: "#/components/schemas/Time"}
        document: {type: string, description: URL of the document}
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
        function_code: {type: string, description: The message function code (data element 1225) as sent by the partner}
        test: {type: boolean}
        state: {enum: [live, held]}
        live: {type: boolean}
        document_key: {$ref: "#/components/schemas/UUID", description: The key to book the document by. It is the same after a restore and resend}
        function: {enum: [original, replace, cancel, copy, partial]}
        effect: {enum: [debit, credit, not_payable, unknown], description: "For an invoice, its effect on the amount owed. It applies to the total without its sign"}
        revision: {type: integer}
        supersedes: {$ref: "#/components/schemas/UUID"}
        superseded_by: {$ref: "#/components/schemas/UUID"}
        cancelled_by: {$ref: "#/components/schemas/UUID"}
        stamp: {type: string, description: A value that sorts the revisions of a document into the order in which the partner sent them}
        report:
          type: object
          additionalProperties: false
          required: [is, at, by]
          properties:
            is: {enum: [taken, posted, paid, refused]}
            at: {$ref: "#/components/schemas/Time"}
            by: {type: string, description: The user who reported the status}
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
        currency: {type: string, description: The ISO 4217 currency code (BT-5)}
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
        detail: {type: object, description: "Parties, references, dates, texts and other data without a dedicated field"}
        segments: {type: array, description: The document's segments; present only if there is no mapping for the document type}
        message_id: {type: string, description: The key of the interchange that contained the document}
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
        person: {type: string, description: The user name (case-insensitive)}
        role: {$ref: "#/components/schemas/Role"}
        created_at: {$ref: "#/components/schemas/Time"}
        disabled_at: {$ref: "#/components/schemas/Time"}
        tokens: {type: integer, minimum: 0, description: Number of valid tokens}
        payloads: {$ref: "#/components/schemas/PayloadRight"}
        has_password: {type: boolean, description: Whether the user can sign in to the console with a password}
        amounts_withheld: {type: boolean, description: Present if amounts are withheld from the user}
        oidc_issuer: {type: string, description: The issuer of the user's single sign-on identity}
        oidc_subject: {type: string, description: The subject of the user's single sign-on identity}
    PayloadRight:
      type: string
      enum: [by_role, granted, withheld]
      description: >-
        Whether the user may view payloads. With "by_role", access is allowed if the user is an operator or has a
        higher role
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
        person: {type: string, description: The user who owns the token. A decision proposed with one token cannot be approved with another token of the same user}
        role: {$ref: "#/components/schemas/Role"}
        label: {type: string}
        created_at: {$ref: "#/components/schemas/Time"}
        expires_at: {$ref: "#/components/schemas/Time"}
        last_used_at: {$ref: "#/components/schemas/Time"}
        revoked_at: {$ref: "#/components/schemas/Time"}
        token: {type: string, pattern: "^edigw_t_", description: "The secret token value, returned only when the token is created"}
    TokenPage:
      type: object
      additionalProperties: false
      required: [items]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/Token"}}
        next: {type: string}
