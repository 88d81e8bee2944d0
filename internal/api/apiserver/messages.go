package apiserver

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/google/uuid"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/status"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/store/journal"
)

var messageRoutes = []Route{{
	Method: http.MethodGet, Path: "/messages", Role: accounts.Viewer, amounts: redactsAmounts,
	id: "listMessages", do: (*call).listMessages, Query: MessageFilters,
	summary:     "List journal entries, newest first",
	description: "Returns one item for each interchange in each delivery. A retry counts as a separate delivery.",
	response: ok[api.Page[api.JournalEntry]]("A page").
		linked("item", "showMessage", "partner", "/items/0/partner", "message_id", "/items/0/message_id"),
}, {
	Method: http.MethodGet, Path: "/messages/{partner}/{message_id}", Role: accounts.Viewer, amounts: redactsAmounts,
	id: "showMessage", do: (*call).showMessage,
	Query: []Parameter{
		{"messages_from", Whole, nil, "List each variant's messages from this position, counted from 0. At most 200 are listed"},
	},
	summary:  "Get a message with its payload variants, deliveries, alerts, documents and acknowledgements",
	response: ok[api.MessageDetail]("The message"),
}, {
	Method: http.MethodGet, Path: "/messages/{partner}/{message_id}/raw", Role: accounts.Operator,
	amounts: revealsAmounts, exposes: wholePayloads,
	id: "rawMessage", do: (*call).rawMessage,
	Query: []Parameter{
		payloadVariant,
		{"document_id", ID, nil, "Select the payload variant from which this document was made, instead of giving its digest"},
	},
	summary: "Download a payload as received",
	description: "The payload is always returned as an attachment. Requires permission to view payloads. The " +
		"download is recorded in the audit log.",
	response: file("The payload", "application/octet-stream"),
}, {
	Method: http.MethodGet, Path: "/messages/{partner}/{message_id}/segments", Role: accounts.Operator,
	amounts: revealsAmounts, exposes: wholePayloads,
	id: "messageSegments", do: (*call).messageSegments,
	Query: []Parameter{
		payloadVariant,
		{"offset", Whole, nil, "Byte offset at which to start, taken from next_offset or a finding"},
	},
	summary: "Get part of a payload as parsed segments with their findings",
	description: "Returns up to 300 segments or 32 KiB, parsed with the partner's current settings. A payload over " +
		"8 MiB is returned as text only. Requires permission to view payloads. Access is recorded in the audit " +
		"log.",
	response: ok[api.Outline]("The segments"),
}, {
	Method: http.MethodGet, Path: "/messages/{partner}/{message_id}/events", Role: accounts.Viewer, amounts: redactsAmounts,
	id: "listMessageEvents", do: (*call).listMessageEvents,
	summary: "List the events and notices about a message, oldest first",
	description: "Returns up to 200 events. An event is included if it was written within five seconds of a " +
		"delivery, drift alert, acknowledgement or audit entry for the message.",
	response: ok[api.MessageEvents]("The events"),
}, {
	Method: http.MethodGet, Path: "/messages/{partner}/{message_id}/status", Role: accounts.Viewer, amounts: redactsAmounts,
	id: "showMessageStatus", do: (*call).showMessageStatus, Query: []Parameter{payloadVariant},
	summary:  "Get the state of a message's transport receipt, functional acknowledgement and onward delivery",
	response: ok[api.MessageStatus]("The three states"),
}, {
	Method: http.MethodGet, Path: "/deliveries/{partner}/{delivery_id}", Role: accounts.Viewer, amounts: redactsAmounts,
	id: "showDelivery", do: (*call).showDelivery,
	Query: []Parameter{
		{"seq", Whole, nil, "The index of the interchange in the delivery. If there is no journal entry for the partner " +
			"at this index, the partner's next entry in the delivery is returned"},
	},
	summary:  "Get a journal entry and the response sent to the partner",
	response: ok[api.JournalEntryDetail]("The entry"),
}, {
	Method: http.MethodGet, Path: "/deliveries/{partner}/{delivery_id}/raw", Role: accounts.Operator,
	amounts: revealsAmounts, exposes: wholePayloads,
	id: "rawDelivery", do: (*call).rawDelivery,
	Query: []Parameter{
		{"with", Text, []string{"header"}, `Set to "header" to prepend the request's MIME headers, so that OpenSSL and ` +
			"other tools can verify and decrypt the download"},
	},
	summary: "Download a request that failed verification",
	description: "Returns the request body of a refused delivery exactly as received, still signed and encrypted. " +
		"The body is available until it is purged, and is always returned as an attachment. The download is " +
		"recorded in the audit log.",
	response: file("The request body", "application/octet-stream"),
}, {
	Method: http.MethodGet, Path: "/messages/{partner}/{message_id}/evidence", Role: accounts.Operator,
	amounts: revealsAmounts, exposes: wholePayloads,
	id: "evidenceOf", do: (*call).evidenceOf,
	summary: "Download the evidence for a message as a zip file",
	description: "Contains the payloads as received, the receipts as sent, journal entries, documents, drift " +
		"alerts, audit entries, and manifest.json with the SHA-256 digest of each file. An interrupted download " +
		"is not a valid zip file. The download and the digest of its manifest are recorded in the audit log.",
	response: file("The zip file", "application/zip"),
}}

// Transports lists the channels that a delivery can arrive on. Each is also the prefix of its transport keys.
var Transports = []string{"http", "as2", "as4", "kafka", "rabbitmq", "sftp", "imap"}

// MessageFilters are the parameters of GET /messages.
var MessageFilters = append([]Parameter{
	partnerFilter,
	messageIDFilter,
	{"transport", Text, slices.Concat(Transports, []string{"worker"}), ""},
	{"verdict", Text, verdicts, "Filter by how the delivery was classified. " +
		`A retry has the verdict "duplicate", and a new attempt at a dead letter has "retry". ` +
		`The value "refused" means that the delivery failed verification`},
	{"result", Text, append(slices.Clip(results), transportRetry), "Filter by what became of the delivery, as GET /reports/activity counts it. Unlike outcome, " +
		"it separates retries, and an accepted interchange with a held document is held, also after the decision. " +
		"Accepted includes interchanges whose documents were duplicates. " +
		`"transport_retry" selects the retries that GET /reports/prevented counts: those over a transport that the interchange had used`},
	{"outcome", Text, Outcomes, "Filter by the outcome reported to the partner"},
	{"document", Text, nil, "Return only interchanges that contain a document with this number"},
	{"reference", Text, nil, "Filter by document number (also of rejected documents), order number, SSCC, batch " +
		"number, file name, alert ID, Message-ID, eb:MessageId, Idempotency-Key or interchange control reference. " +
		"If more than 500 documents or 2,000 file names match, only some are considered, and the response has " +
		"the header Edigw-Truncated"},
	{"q", Text, nil, "Search by anything that reference, message_id or sha256 accepts, by part of a partner's or " +
		`seller's name, or by a name and a number, as in "muster kaffee RE-4711". Numbers match as with match=prefix, ` +
		"and stored documents also by part of their number or by amount, as in GET /documents, unless match is exact. If more than 20 names match, only some are considered. Cannot be combined with reference"},
	{"with", Text, []string{"summary"}, `Set to "summary" to add each delivery's own result, its document and the ERP status`},
	{"match", Text, []string{"exact", "prefix"}, `With "prefix", reference matches document and order numbers in ` +
		"any letter case and, if it has at least three characters, by their start. The parameter document then also ignores case"},
	{"sha256", Digest, nil, "Filter by the digest of the interchange as received (payload_sha256 in the response). " +
		"If the received file contained anything besides the interchange, this is not the digest of the file"},
	{"acknowledgement", Text, []string{"delivered", "pending", "failed"}, "Filter by acknowledgement state: " +
		"delivered (separately or in the response), pending (still being retried) or failed (delivery failed or " +
		"its result is unknown). If an entry has several acknowledgements, the worst state applies"},
	{"after", Time, nil, "Return only entries received at or after this time"},
	{"before", Time, nil, "Return only entries received before this time"},
}, paging...)

// verdicts and outcomes are the words of the outcome table, and of what failed verification.
var (
	verdicts = []string{string(gateway.First), string(gateway.Duplicate), string(gateway.Retry), string(gateway.Reevaluation),
		string(gateway.Correction), string(gateway.Completion), string(gateway.Reuse), string(gateway.Drift), "refused"}
	Outcomes = []string{"accepted", "partly", "rejected", "quarantined", "received", "dead"}
)

// listMessages gives the journal, the latest first.
func (c *call) listMessages() error {
	f := journal.Filter{
		Transport: c.text["transport"], Verdict: c.text["verdict"], Outcome: c.text["outcome"], SHA256: c.digest,
		After: c.times["after"], Before: c.times["before"], Limit: c.limit + 1,
	}
	var err error
	if f.Partners, err = c.partners(); err != nil {
		return err
	}
	if f.From, err = position(c.cursor); err != nil {
		return err
	}
	if err := c.applyKeyOrDigest(&f); err != nil {
		return err
	}
	c.indexLatestNumbers()
	if id := c.text["message_id"]; id != "" {
		if err := c.searchByKey(&f, id); err != nil {
			return err
		}
	}
	if number := c.text["document"]; number != "" {
		if err := c.searchByDocument(&f, number); err != nil {
			return err
		}
	}
	if state := c.text["acknowledgement"]; state != "" {
		if err := c.searchByAcknowledgement(&f, state); err != nil {
			return err
		}
	}
	list, err := c.findByResult(f)
	if err != nil {
		return err
	}
	items := make([]api.JournalEntry, len(list))
	for i, d := range list {
		items[i] = status.EntryOf(d)
	}
	if err := c.status().AddStates(c.ctx(), items); err != nil {
		return err
	}
	addUnacceptedNumbers(items, cmp.Or(c.text["reference"], c.text["q"]))
	if c.text["with"] == "summary" {
		sought := append(strings.Fields(c.text["q"]), c.text["q"], c.text["reference"], c.text["document"])
		if err := c.status().AddSummaries(c.ctx(), items, sought...); err != nil {
			return err
		}
		if err := c.describeHeld(items); err != nil {
			return err
		}
	}
	if err := c.status().AddNextTries(c.ctx(), items); err != nil {
		return err
	}
	return c.reply(http.StatusOK, pageOf(&c.query, items, func(d api.JournalEntry) string {
		return d.ID.String() + "." + strconv.Itoa(int(d.Seq))
	}))
}

// partners gives the one asked for, else all: every statement names them.
func (c *call) partners() ([]string, error) {
	if p := c.text["partner"]; p != "" {
		return []string{p}, nil
	}
	return c.api.Partners.IDs(c.ctx())
}

func underKey(f *journal.Filter, k *dedup.Key) {
	f.MessageIDs = []string{k.ID}
	if k.Kind == dedup.Interchange {
		return
	}
	for _, carried := range k.Carried {
		f.MessageIDs = append(f.MessageIDs, carried.ID)
	}
	if strings.HasPrefix(k.ID, "payload:") { // the journal has a dedup.PayloadKey as the message ID, and no transport ID
		return
	}
	f.Under = k.ID
}

func position(cursor string) (*journal.Position, error) {
	if cursor == "" {
		return nil, nil
	}
	id, seq, _ := strings.Cut(cursor, ".")
	u, err := uuid.Parse(id)
	n, err2 := strconv.ParseInt(seq, 10, 32)
	if err != nil || err2 != nil {
		return nil, badCursor()
	}
	return &journal.Position{ID: u, Seq: int32(n)}, nil
}

// key reads the key that the path names.
func (c *call) key() (*dedup.Key, error) {
	partner, err := c.path("partner")
	if err != nil {
		return nil, err
	}
	id, err := c.path("message_id")
	if err != nil {
		return nil, err
	}
	k, err := c.api.Inbox.Get(c.ctx(), dedup.Ref{Partner: partner, ID: id})
	if err != nil {
		return nil, err
	}
	if k == nil {
		return nil, &api.Problem{Status: http.StatusNotFound, Type: "not-found",
			Detail: fmt.Sprintf("partner %s has no message %q; use a URL-escaped message_id from the message list", partner, id)}
	}
	return k, nil
}
