package checks

// conformance lists the findings that an invoice can have although its content is complete and adds up.
var conformance = []string{"xml-schema", "en16931-code-list", "en16931-syntax", "xrechnung-rule", "peppol-rule", "rule-advice"}

const onlyIfNamed = " It is rejected only if `checks` names this code."

// xmlChecks lists the findings that only UBL and CII documents can have.
var xmlChecks = []Check{
	{"element-repeated", "warning", "35", duplicate, "An XML element that holds one value occurs more than once; the first is used."},
	{"elements-omitted", "warning", "12", outOfRange, "An XML document has more than 50,000 unmapped values, or 4 MiB of them. The rest remain only in the payload."},
	{"attachment-invalid", "warning", "12", incorrect, "An embedded attachment is not valid base64, so it cannot be downloaded."},
	{"invalid-indicator", "error", "12", incorrect, "The ChargeIndicator of an XML allowance or charge is missing, or is neither true nor false."},
	{"en16931-rule", "warning", "12", incorrect, "A UBL or CII invoice breaks an EN 16931 rule that its profile adopts and that has no code of its own."},
	{"xml-schema", "warning", "12", incorrect, "A UBL or CII invoice violates its XML schema." + onlyIfNamed},
	{"en16931-code-list", "warning", "12", incorrect, "A UBL or CII invoice has a code that EN 16931 does not allow." + onlyIfNamed},
	{"en16931-syntax", "warning", "12", incorrect, "A UBL or CII invoice breaks a rule of its EN 16931 syntax binding." + onlyIfNamed},
	{"xrechnung-rule", "warning", "12", incorrect, "An invoice declares XRechnung and breaks one of its rules." + onlyIfNamed},
	{"peppol-rule", "warning", "12", incorrect, "An invoice declares Peppol BIS and breaks one of its rules." + onlyIfNamed},
	{"rule-advice", "note", "12", incorrect, "An invoice departs from a recommendation of XRechnung or Peppol BIS." + onlyIfNamed},
	{"profile-without-lines", "note", "13", missing, "The invoice declares Factur-X MINIMUM or BASIC WL, which have no lines."},
}
