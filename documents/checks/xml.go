package checks

// xmlChecks lists the findings that only UBL and CII documents can have.
var xmlChecks = []Check{
	{"element-repeated", "warning", "35", duplicate, "An XML element that holds one value occurs more than once; the first is used."},
	{"elements-omitted", "warning", "12", outOfRange, "An XML document has more than 50,000 unmapped values, or 4 MiB of them. The rest remain only in the payload."},
	{"attachment-invalid", "warning", "12", incorrect, "An embedded attachment is not valid base64, so it cannot be downloaded."},
	{"invalid-indicator", "error", "12", incorrect, "The ChargeIndicator of an XML allowance or charge is missing, or is neither true nor false."},
	{"en16931-rule", "warning", "12", incorrect, "A UBL or CII invoice breaks an EN 16931 rule that its profile adopts and that has no code of its own."},
	{"profile-without-lines", "note", "13", missing, "The invoice declares Factur-X MINIMUM or BASIC WL, which have no lines."},
}
