# The organisation page, and the validation of identifiers.
organisation.lead: Your company, as partners address it.
organisation.none: No organisation yet
organisation.none_means: An administrator enters your company's name and identifiers during setup.
organisation.set_up: Start setup
organisation.in_file: This organisation is managed in a file, so it is read-only here. Change the file and apply it again.
organisation.details: Name and identifiers
organisation.approval_limits: A release needs two people above
organisation.recipients: Accepted recipients
organisation.as2_name: AS2 name
organisation.check: Check this identifier
organisation.any_recipient: The organisation has no identifiers, so interchanges to any recipient are accepted.
organisation.reevaluate: Messages that were rejected for an unknown recipient can now be re-evaluated; find them under Failures.
organisation.moved: Someone changed the organisation after you opened the page, so nothing was saved. Open the page again and repeat your change.
organisation.entity.add: Add a legal entity
organisation.entity.change: "Change {0}"
organisation.entity.lead: A sister company that shares your partners.
organisation.entity.lead.payables: Another name of your own company needs no entry. Enter your VAT identifier under “Name and identifiers”, or release one invoice to that name; later ones then pass.
organisation.entity.remove: Remove the legal entity
organisation.entity.save: Save the legal entity
organisation.defaults: Defaults for partners
organisation.change: Change
organisation.partners.one: 1 partner
organisation.partners.other: "{0} partners"
organisation.keys: Keys and certificates
organisation.certificate: Certificate
organisation.keys_hint: A partner's connection sheet offers only the certificates that the partner needs. To import or rotate a key, use “edigw keys”.
organisation.no_keys: No keys yet
organisation.no_keys_means: Only AS2 and AS4 need them. Create them on the page of the first partner that uses either, or import yours with “edigw keys import”.
organisation.open: Open the organisation
organisation.scheme.gln: GLN
organisation.scheme.duns: D-U-N-S
organisation.scheme.mutual: Mutually defined
organisation.scheme.none: No qualifier
organisation.scheme.other: Qualifier {0}

partners.field.organisation.name: Name
partners.hint.organisation.name: Shown in connection sheets.
partners.field.organisation.identifiers: Identifiers
partners.hint.organisation.identifiers: "The recipient IDs in UNB or ISA, one per line, as qualifier:ID. For example: 14:9520002000019 (a GLN) or ZZ:NORDHANDEL. Delete a line to remove its identifier."
partners.field.organisation.as2.names: AS2 names
partners.hint.organisation.as2.names: The values that partners send as AS2-To, one per line.
partners.field.organisation.vat_id: VAT identifier
partners.hint.organisation.vat_id: With its country code.
partners.hint.organisation.vat_id.payables: This and the address are filled into invoices that lack them before they go to an ERP.
partners.field.organisation.street: Street
partners.hint.organisation.street: With the house number.
partners.field.organisation.postcode: Postcode
partners.hint.organisation.postcode: Or ZIP code.
partners.field.organisation.city: City
partners.hint.organisation.city: Of the billing address.
partners.field.organisation.country: Country
partners.hint.organisation.country: The two-letter code, such as DE or US.
partners.identifier_unusual: "“{0}”: {1}"
partners.identifier_confirm: Save “{0}” exactly as typed
partners.need.always: Required
partners.need.for_edi: Required for EDIFACT and X12
partners.need.with_url: Required with an AS4 URL

partners.field.entity.name: Legal name
partners.hint.entity.name: As it appears on invoices, with its legal form.
partners.field.entity.id: Entity ID
partners.hint.entity.id: Leave empty to derive it from the name. It cannot be changed later.
partners.field.entity.vat_id: VAT identifier of the entity
partners.hint.entity.vat_id: With its country code.
partners.field.entity.identifiers: Identifiers of the entity
partners.hint.entity.identifiers: Its recipient IDs in UNB or ISA, one per line, as qualifier:ID.
partners.field.entity.country: Country of the entity
partners.hint.entity.country: The two-letter code, such as DE or US.
