# The folded parts of the form that adds a partner.
partner_new.certificate: Add the partner's certificate now
partner_new.more: "More settings: ID, testing, document types and sending"
