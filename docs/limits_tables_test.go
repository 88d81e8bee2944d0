package docs_test

import (
	"fmt"
	"strconv"
)

// limit is a row of docs/reference/limits.md.
type limit struct {
	label     string
	constants string // one or more, as "directory.name", which must be equal
	format    func(int64) string
	exceeded  string // empty if the page states the result for the whole table
}

func asCount(n int64) string {
	if n < 1000 {
		return strconv.FormatInt(n, 10)
	}
	return fmt.Sprintf("%s,%03d", asCount(n/1000), n%1000)
}

func inSeconds(n int64) string { return asCount(n) + " s" }

func inBytes(n int64) string {
	units := []string{"bytes", "KiB", "MiB", "GiB"}
	for n%1024 == 0 && len(units) > 1 {
		n /= 1024
		units = units[1:]
	}
	return asCount(n) + " " + units[0]
}

// limitTables holds the rows of each generated block.
var limitTables = map[string][]limit{
	"time": {
		{"Delivery deadline, base", "gateway.defaultTimeout", inSeconds, "503"},
		{"Payload size that extends the deadline by one second", "gateway.minThroughput", inBytes, "503"},
		{"Total wait for an earlier copy and a connection", "gateway.defaultWait", inSeconds, "HTTP 409 if waiting for a copy, otherwise 503"},
		{"Wait for memory", "internal/inbound/admission.MemoryWait", inSeconds, "503"},
		{"Time to receive the request headers", "internal/server.readHeaderTimeout", inSeconds, "Connection closed"},
		{"Time to receive each 32 KiB of a body", "internal/protocol/httpbody.DefaultPace", inSeconds, "408"},
	},
	"requests": {
		{"Request headers", "internal/server.maxHeaderBytes", inBytes, "431"},
		{"API request body, unless the route allows more", "internal/api/apiserver.MaxBody", inBytes, "413"},
		{"Distinct API tokens tried per minute from one address", "internal/api/apiserver.maxTries", asCount, "429"},
		{"Concurrent authenticated deliveries", "gateway.maxDeliveries", asCount, "503, body unread"},
		{"Concurrent unauthenticated deliveries", "gateway.maxUnauthenticated", asCount, "503 for the address with the most requests"},
		{"Concurrent unauthenticated copies of a large message", "gateway.maxUnauthenticatedCopies", asCount, "503, body unread"},
		{"`Idempotency-Key` length in characters", "internal/transport/httpin.longestID", asCount, "400"},
		{"Failed requests quarantined per partner per day, across processes", "gateway.quarantineRows", asCount, "Same response, not journalled. New signed messages may use twice the limit."},
		{"Bytes quarantined per partner per day, across processes", "gateway.quarantineBytes", inBytes, "Journalled without the body. New signed messages may use twice the limit."},
	},
	"compression": {
		{"gzip ratio, HTTP and AS4", "internal/transport/httpin.DefaultMaxRatio as4.DefaultMaxRatio", asCount, "413; EBMS:0303"},
		{"Decompressed size exempt from the gzip ratio limit", "internal/protocol/httpbody.freeRatio", inBytes, "The ratio applies"},
		{"zlib ratio, AS2", "as2.ratio", asCount, "`decompression-failed`"},
		{"Decompressed size exempt from the zlib ratio limit", "as2.freeRatio", inBytes, "The ratio applies"},
		{"HTTP body, or all payloads of an AS4 message", "internal/transport/httpin.DefaultMaxBody as4.DefaultMaxBody", inBytes, "413; EBMS:0010"},
		{"AS2 message that needs decoding", "as2.defaultMaxBytes", inBytes, "413 or a negative MDN"},
	},
	"as2": {
		{"MIME nesting depth", "as2.maxLayers", asCount, ""},
		{"Attachments", "as2.maxAttachments", asCount, ""},
		{"MIME entities", "as2.maxEntities", asCount, ""},
		{"Parts of one multipart body", "internal/protocol/mimeentity.MaxParts", asCount, ""},
		{"MIME header size", "internal/protocol/mimeentity.MaxHeader", inBytes, ""},
		{"MIME header fields", "internal/protocol/mimeentity.MaxFields", asCount, ""},
		{"`Message-ID` length in characters (longer IDs are ignored)", "as2.longestID", asCount, ""},
		{"AS2 name length in characters (status 400 if exceeded)", "as2.longestName", asCount, ""},
		{"CMS nesting depth", "internal/protocol/cms.Depth", asCount, ""},
		{"Certificates per SignedData structure", "internal/protocol/cms.Certificates", asCount, ""},
		{"Signers", "internal/protocol/cms.Signers", asCount, ""},
		{"Recipients per EnvelopedData structure", "internal/protocol/cms.Recipients", asCount, ""},
		{"Private key operations per message (additional operations are skipped)", "internal/protocol/cms.mostPairs", asCount, ""},
		{"Signed attributes", "internal/protocol/cms.mostAttributeBytes", inBytes, ""},
		{"Algorithm parameters", "internal/protocol/cms.mostParameters", inBytes, ""},
		{"RSA key bits", "internal/protocol/cms.mostRSA", asCount, ""},
	},
	"as4": {
		{"MIME parts other than the SOAP part", "as4.maxParts", asCount, "EBMS:0007"},
		{"Parts listed in `eb:PayloadInfo` (checked as soon as the SOAP part is read)", "as4.maxParts", asCount, "EBMS:0010"},
		{"MIME preamble or epilogue", "internal/protocol/mimeentity.maxPreamble as4.maxEpilogue", inBytes, "EBMS:0007"},
		{"Boundary length in bytes", "internal/protocol/mimeentity.maxBoundary", asCount, "EBMS:0007"},
		{"Part header size", "internal/protocol/mimeentity.maxPartHeader", inBytes, "EBMS:0007"},
		{"Folded lines in a part header", "internal/protocol/mimeentity.maxFolds", asCount, "EBMS:0007"},
		{"SOAP part", "as4.maxSOAP", inBytes, "EBMS:0009"},
		{"XML nesting depth", "as4/infoset.Depth", asCount, "EBMS:0009"},
		{"XML nodes", "as4/infoset.Items", asCount, "EBMS:0009"},
		{"Attributes per element", "as4/infoset.Attributes", asCount, "EBMS:0009"},
		{"XML name bytes", "as4/infoset.Names", asCount, "EBMS:0009"},
		{"Attribute bytes per element", "as4/infoset.Values", inBytes, "EBMS:0009"},
		{"XML comment", "as4/infoset.Notes", inBytes, "EBMS:0009"},
		{"Namespace declarations in scope", "as4/infoset.maxBindings", asCount, "EBMS:0009"},
		{"Characters per value in `eb:Messaging`", "as4.maxValue", asCount, "EBMS:0009"},
		{"Prefixes in a `PrefixList`", "as4/c14n.maxPrefixes", asCount, "EBMS:0103"},
		{"Transforms per reference", "as4/wssec.maxTransforms", asCount, "EBMS:0101"},
		{"References per signature", "as4/wssec.maxReferences", asCount, "EBMS:0103"},
		{"Encrypted keys", "as4/wssec.maxKeys", asCount, "EBMS:0103"},
		{"Certificates in a PKIPath", "as4/wssec.maxPath", asCount, "EBMS:0101"},
	},
	"xml": {
		{"Document size", "internal/format/xmldoc.maxBytes", inBytes, ""},
		{"Nesting depth", "internal/format/xmldoc.maxDepth", asCount, ""},
		{"Elements, attributes and comments", "internal/format/xmldoc.maxItems", asCount, ""},
		{"Text and attribute values, excluding attachments", "internal/format/xmldoc.maxText gateway.maxXMLText", inBytes, ""},
		{"Embedded files", "internal/format/xmldoc.maxFiles", asCount, ""},
		{"Attributes of one element", "internal/format/xmldoc.maxAttributes", asCount, ""},
		{"Attribute values per element", "internal/format/xmldoc.maxValues", inBytes, ""},
		{"Name length in bytes", "internal/format/xmldoc.maxName", asCount, ""},
		{"Comment or processing instruction", "internal/format/xmldoc.maxComment", inBytes, ""},
		{"Bytes before the business document", "internal/format/xmldoc.maxHeader", inBytes, ""},
		{"SBDH sender, receiver or instance identifier in bytes (`invalid-sbdh`)", "internal/format/xmldoc.maxEnvelope", asCount, ""},
	},
	"pdf": {
		{"PDF size", "internal/format/unwrap/pdf.maxSize", inBytes, ""},
		{"PDFs per payload", "internal/format/unwrap.maxPDFs", asCount, ""},
		{"PDFs of a payload that may exceed a limit before the rest are rejected unopened", "internal/format/unwrap.maxOversizedPDFs", asCount, ""},
		{"Attachments per PDF", "internal/format/unwrap/pdf.maxAttachments", asCount, ""},
		{"Levels of the attachment name tree", "internal/format/unwrap/pdf.maxTreeDepth", asCount, ""},
		{"Nodes of the attachment name tree", "internal/format/unwrap/pdf.maxTreeNodes", asCount, ""},
		{"Decompressed size of an object stream, or of all invoices in a PDF", "internal/format/unwrap/pdf.maxDecoded", inBytes, ""},
		{"Bytes of an attachment within which an invoice's root element must begin", "internal/format/unwrap/pdf.headSize", inBytes, ""},
		{"PDF objects (`pdf-unreadable`)", "internal/format/unwrap/pdf.maxObjects", asCount, ""},
		{"Nesting of PDF arrays and dictionaries (`pdf-unreadable`)", "internal/format/unwrap/pdf.maxNesting", asCount, ""},
		{"CPU time to read a PDF", "internal/format/unwrap/pdf.maxCPU", inSeconds, ""},
		{"Memory of a worker, in addition to twice the size of the PDF", "internal/format/unwrap/pdf.baseMemory", inBytes, ""},
		{"Worker processes", "internal/format/unwrap/pdf.maxWorkers", asCount, ""},
		{"Size above which PDFs are read one at a time", "internal/format/unwrap/pdf.largeSize", inBytes, ""},
	},
	"email": {
		{"Email size", "internal/format/unwrap/email.MaxBytes", inBytes, ""},
		{"Header of an email", "internal/format/unwrap/email.MaxHeaderBytes", inBytes, ""},
		{"Parts of an email, including those of forwarded emails", "internal/format/unwrap/email.MaxParts", asCount, ""},
		{"Levels of nested parts", "internal/format/unwrap/email.MaxDepth", asCount, ""},
		{"DKIM signatures that are checked", "internal/transport/source/mailauth.maxSignatures", asCount, ""},
		{"Size of a DKIM signature (`unauthenticated`)", "internal/transport/source/mailauth.maxSignatureBytes", inBytes, ""},
		{"Header fields of a signed email (`unauthenticated`)", "internal/transport/source/mailauth.maxFields", asCount, ""},
	},
	"containers": {
		{"Files and email parts at all levels", "internal/format/unwrap.maxFiles", asCount, ""},
		{"Levels of nested containers", "internal/format/unwrap.maxNesting", asCount, ""},
		{"Extracted bytes, counted at each level", "internal/format/unwrap.maxExtracted", inBytes, ""},
		{"Text and unknown data that is searched for documents", "internal/format/unwrap.maxExamined", inBytes, ""},
		{"Directory of a ZIP archive", "internal/format/unwrap.maxDirectory", inBytes, ""},
		{"Size of a signed file or `winmail.dat`", "internal/format/unwrap.maxParsed", inBytes, ""},
		{"Header of an SBDH envelope with a PDF (`unsupported-format`)", "internal/format/unwrap.maxEnvelopeHead", inBytes, ""},
	},
	"edifact-and-x12": {
		{"Interchanges per payload", "gateway.maxInterchanges", asCount, ""},
		{"Text between interchanges", "edi.maxIgnored", inBytes, ""},
		{"Message or transaction set size", "edifact.MaxMessage x12.MaxMessage", inBytes, ""},
		{"Segments per message", "edifact.MaxSegments x12.MaxSegments", asCount, ""},
		{"Delimiters per message", "edi.maxMarks", asCount, ""},
		{"Messages per interchange", "edifact.MaxMessages x12.MaxMessages", asCount, ""},
		{"Groups per interchange", "edifact.MaxGroups x12.MaxGroups", asCount, ""},
		{"Message types per interchange", "edifact.MaxTypes x12.MaxTypes", asCount, ""},
		{"UNB, UNG, UNH, ISA, GS or ST segment", "edifact.MaxHeader x12.MaxHeader", inBytes, ""},
	},
	"sending": {
		{"Submission size (status 413)", "internal/transport/submit.MaxSize", inBytes, ""},
		{"Groups per submission", "internal/transport/submit.maxGroups", asCount, ""},
		{"Idempotency key of a submission, in bytes", "internal/transport/submit.maxKeyLength", asCount, ""},
	},
}
