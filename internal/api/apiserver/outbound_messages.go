package apiserver

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"math"
	"mime"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/google/uuid"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/outbound"
	"github.com/edigw/edigw/internal/outbound/channel"
	"github.com/edigw/edigw/internal/projection/archive"
	"github.com/edigw/edigw/internal/store/accounts"
)

var outboundMessageRoutes = []Route{{
	Method: http.MethodPost, Path: "/outbound/messages", Role: accounts.Consumer, amounts: redactsAmounts,
	id: "submitOutboundMessage", do: (*call).submitOutbound, idempotent: true,
	summary: "Submit an interchange or document for sending",
	description: "The body is the file itself, of up to 2 GiB. Its format is detected from the content, whatever the " +
		"Content-Type. After a timeout or a 503 response, repeat the request with the same Idempotency-Key.",
	Query: []Parameter{
		{"partner", Text, nil, "The recipient's partner ID. Optional if the envelope of the interchange names the recipient"},
		{"dry_run", Text, []string{"true", "false"}, "Store nothing, and return the bytes that would be sent"},
		{"conversation_id", Text, nil, "The eb:ConversationId, if the document is sent over AS4"},
		{"ref_to_message_id", Text, nil, "The eb:MessageId of the AS4 message that the document answers"},
	},
	request: fileBody("UNH+1+ORDERS:D:96A:UN'BGM+220+PO-1001+9'DTM+137:20261127:102'UNS+S'UNT+5+1'"),
	response: replies[api.Submission](http.StatusCreated, "A new message, which is queued or held").
		or(http.StatusOK, "The stored message, if the key and content are known. For a dry run, the bytes that would be sent").
		orFile().linked("message", "showOutboundMessage", "outbound_id", "/outbound_id"),
}, {
	Method: http.MethodGet, Path: "/outbound/messages", Role: accounts.Viewer, amounts: redactsAmounts,
	id: "listOutboundMessages", do: (*call).listOutbound,
	summary: "List outbound messages, newest first",
	Query:   slices.Concat(outboundFilters, paging),
	response: ok[api.Page[*outbound.Message]]("A page of outbound messages").
		linked("message", "showOutboundMessage", "outbound_id", "/items/0/outbound_id"),
}, {
	Method: http.MethodGet, Path: "/outbound/messages/{outbound_id}", Role: accounts.Viewer, amounts: redactsAmounts,
	id: "showOutboundMessage", do: (*call).showOutbound,
	summary:  "Get an outbound message with its documents, history and allowed actions",
	Query:    []Parameter{{"documents_from", Whole, nil, "The index of the first document to return, counted from 0"}},
	response: ok[api.OutboundMessageDetail]("The message"),
}, {
	Method: http.MethodGet, Path: "/outbound/messages/{outbound_id}/content", Role: accounts.Operator,
	amounts: revealsAmounts, exposes: wholePayloads,
	id: "downloadOutboundContent", do: (*call).downloadOutboundContent,
	summary:  "Download the content of an outbound message",
	response: file("The bytes that are sent, before signing and encryption. The download is audited", octetStream),
}, {
	Method: http.MethodGet, Path: "/outbound/messages/{outbound_id}/evidence/{entry_id}", Role: accounts.Operator,
	amounts: revealsAmounts, exposes: wholePayloads,
	id: "downloadOutboundEvidence", do: (*call).downloadOutboundEvidence,
	summary:  "Download the MDN, receipt or response of a history entry",
	response: file("The partner's response as a MIME entity. The download is audited", octetStream),
}, {
	Method: http.MethodGet, Path: "/outbound/messages/{outbound_id}/export", Role: accounts.Operator,
	amounts: revealsAmounts, exposes: wholePayloads,
	id: "exportOutboundMessage", do: (*call).exportOutbound,
	summary:  "Download an outbound message with the evidence of its delivery",
	response: file("The content, the receipts and instructions for verifying them. The download is audited", "application/x-tar"),
},
	outboundActionRoute(outbound.Release, "Send a held message"),
	outboundActionRoute(outbound.Cancel, "Withdraw a message that has not reached the partner"),
	outboundActionRoute(outbound.Resend, "Send the same bytes again under the same identifiers"),
	outboundActionRoute(outbound.Reissue, "Send the same documents as a new message with new identifiers"),
	outboundActionRoute(outbound.Close, "Stop further attempts and mark the status as handled"),
}

// outboundFilters are the parameters that select outbound messages.
var outboundFilters = []Parameter{
	partnerFilter,
	{"status", Text, statusNames(), "Filter by status"},
	{"q", Text, nil, `Search by part of the recipient's name, by document number, or by both, as in "cedar PO-1001". ` +
		"A message ID that the partner quotes finds that message. " +
		"The list also matches part of a number and a total, as GET /documents does. An action matches only whole numbers"},
	{"needs_attention", Text, []string{"true"}, "Only messages on which an operator has to act"},
	{"number", Text, nil, "The number of any document in the message, ignoring case, punctuation and leading zeros"},
	{"idempotency_key", Text, nil, "The key of the submission. Requires partner"},
	{"control_reference", Text, nil, "The control number of the interchange or of an X12 group. Requires partner"},
}

func outboundActionRoute(action outbound.Action, summary string) Route {
	status, description := http.StatusOK, "The updated message"
	if action == outbound.Reissue {
		status, description = http.StatusCreated, "The new message"
	}
	return Route{
		Method: http.MethodPost, Path: "/outbound/messages/{outbound_id}/" + string(action), Role: accounts.Operator,
		amounts: redactsAmounts, id: string(action) + "OutboundMessage", summary: summary,
		do:       func(c *call) error { return c.actOnOutbound(action, status) },
		request:  jsonBody[api.OutboundAction](`{"note": "Agreed with the partner by phone"}`),
		response: replies[outbound.Message](status, description),
	}
}

func statusNames() (names []string) {
	for _, s := range outbound.Statuses {
		names = append(names, string(s))
	}
	return names
}

// outboundFilter reads outboundFilters and the page size.
func (c *call) outboundFilter() (outbound.Filter, error) {
	f := outbound.Filter{Partner: c.text["partner"], Status: outbound.Status(c.text["status"]),
		NeedsAttention: c.text["needs_attention"] != "", Number: c.text["number"], Key: c.text["idempotency_key"],
		ControlReference: c.text["control_reference"], Limit: c.limit + 1}
	if f.Partner == "" && f.Key+f.ControlReference != "" {
		return f, AsProblem(unfitParameter("idempotency keys and control numbers are unique only per partner; select a partner")).About("partner")
	}
	if strings.TrimSpace(c.text["q"]) != "" {
		partners, err := c.partners()
		if err != nil {
			return f, err
		}
		readings, err := c.readings(partners, false)
		if err != nil {
			return f, err
		}
		for _, r := range readings {
			f.AnyOf = append(f.AnyOf, outbound.Selection{Partners: r.partners, Number: r.reference})
		}
		if id, found := channel.QuotedID(c.text["q"]); found {
			f.AnyOf = append(f.AnyOf, outbound.Selection{Also: []uuid.UUID{id}})
		}
	}
	return f, nil
}

func (c *call) listOutbound() error {
	f, err := c.outboundFilter()
	if err != nil {
		return err
	}
	if f.Before, err = c.cursorID(); err != nil {
		return err
	}
	// Only the list matches loosely. An action on several messages must not extend to similar numbers.
	for i, s := range f.AnyOf {
		similar, gap, err := c.api.Submissions.Store.Find(c.ctx(), s.Partners, c.term(s.Number), f.Before)
		if err != nil {
			return err
		}
		f.AnyOf[i].Also = append(s.Also, similar...)
		c.noteGap(gap)
	}
	list, err := c.api.Submissions.Store.List(c.ctx(), f)
	if err == nil {
		err = c.api.Submissions.Store.AddAmounts(c.ctx(), list)
	}
	if err != nil {
		return err
	}
	return c.reply(http.StatusOK, pageOf(&c.query, list, func(m *outbound.Message) string { return m.ID.String() }))
}

// outboundMessage returns the message that the path names.
func (c *call) outboundMessage() (*outbound.Message, error) {
	id, err := c.pathID("outbound_id")
	if err != nil {
		return nil, err
	}
	return c.api.Submissions.Store.Get(c.ctx(), id)
}

func (c *call) showOutbound() error {
	m, err := c.outboundMessage()
	if err != nil {
		return err
	}
	store := c.api.Submissions.Store
	docs, err := store.Documents(c.ctx(), m, int(min(c.whole("documents_from"), math.MaxInt32)), api.MaxLimit)
	if err != nil {
		return err
	}
	history, err := store.History(c.ctx(), m)
	if err != nil {
		return err
	}
	archived := false
	if m.Purged() {
		if archived, err = c.addArchivedEvidence(m, history); err != nil {
			return err
		}
	}
	detail := api.OutboundMessageDetail{Message: m, ContentPurged: m.Purged() && !archived, Documents: []api.OutboundDocument{},
		History: append([]outbound.Entry{}, history...), Actions: m.Allowed(), TransportID: m.TransportMessageID(),
		NoteRequired: slices.DeleteFunc(m.Allowed(), func(a outbound.Action) bool { return !needsNote(m, a) })}
	for _, d := range docs {
		h := &d.Header
		detail.Documents = append(detail.Documents, api.OutboundDocument{Index: d.Index, Reference: d.Reference, Class: h.Class,
			Type: h.MessageType, TypeCode: h.TypeCode, Number: h.Number, IssueDate: h.IssueDate, Amount: outbound.AmountOf(h), Currency: h.Currency,
			Lines: h.LineCount, Acceptance: d.Acceptance})
	}
	return c.reply(http.StatusOK, detail)
}

// needsNote reports whether an action could make the partner pay twice. A message with documents of several classes
// may include a payable one.
func needsNote(m *outbound.Message, a outbound.Action) bool {
	return (a == outbound.Release || a == outbound.Reissue) && (m.Class == "" || msgtype.ClassOf(m.Class).Payable)
}

func checkNote(m *outbound.Message, action outbound.Action, note string) error {
	if note == "" && needsNote(m, action) && slices.Contains(m.Allowed(), action) {
		return (&api.Problem{Status: http.StatusUnprocessableEntity, Type: "not-as-asked", Detail: fmt.Sprintf(
			"a note is required to %s a payable document, because the partner could pay it twice; state why it is safe", action)}).About("note")
	}
	return nil
}

func (c *call) actOnOutbound(action outbound.Action, status int) error {
	var asked api.OutboundAction
	if err := c.decode(&asked); err != nil {
		return err
	}
	m, err := c.outboundMessage()
	if err != nil {
		return err
	}
	note := strings.TrimSpace(asked.Note)
	if err := checkNote(m, action, note); err != nil {
		return err
	}
	result, err := c.api.ActOnOutbound(c.ctx(), c.who, m, action, note)
	if err != nil {
		return err
	}
	return c.reply(status, result)
}

func errContentPurged() error {
	return &api.Problem{Status: http.StatusGone, Type: "no-longer-kept",
		Detail: "the content and evidence have been purged under the partner's retention settings; the status and history are still available"}
}

func (c *call) downloadOutboundContent() error {
	m, err := c.outboundMessage()
	if err != nil {
		return err
	}
	stored := c.api.Submissions.Store.Content(c.ctx(), m)
	if m.Purged() {
		if stored, err = c.archive().Original(c.ctx(), m.Partner, m.ID, 0, m.Size); isPurged(err) {
			return errContentPurged()
		} else if err != nil {
			return err
		}
	}
	content := bufio.NewReader(stored)
	if _, err := content.Peek(1); err != nil { // report a failure before the response begins
		return err
	}
	if err := c.recordOutboundRead(m, map[string]any{"payload_sha256": m.SHA256, "bytes": m.Size}); err != nil {
		return err
	}
	return c.download(m.Partner+"-"+m.ID.String()+extensionOf(m), m.Size, content)
}

func (c *call) downloadOutboundEvidence() error {
	m, err := c.outboundMessage()
	if err != nil {
		return err
	}
	entry, err := c.pathID("entry_id")
	if err != nil {
		return err
	}
	read := c.api.Submissions.Store.Evidence
	if m.Purged() {
		read = c.archive().SentEvidence
	}
	evidence, err := read(c.ctx(), m, entry)
	if isPurged(err) {
		return errContentPurged()
	}
	if err != nil {
		return fmt.Errorf("evidence of history entry %s: %w", entry, err)
	}
	if err := c.recordOutboundRead(m, map[string]any{"entry_id": entry, "bytes": len(evidence)}); err != nil {
		return err
	}
	return c.download(m.Partner+"-"+entry.String()+".mime", int64(len(evidence)), bytes.NewReader(evidence))
}

func (c *call) exportOutbound() error {
	m, err := c.outboundMessage()
	if err != nil {
		return err
	}
	if m.Status == outbound.Held || m.Status == outbound.Queued || m.Status == outbound.Cancelled {
		return &api.Problem{Status: http.StatusNotFound, Type: "not-found",
			Detail: fmt.Sprintf("the message is %s, so there is no evidence of a delivery; download its content instead", m.Status)}
	}
	if m.Purged() {
		if _, err := c.archive().SentEntries(c.ctx(), m); isPurged(err) {
			return errContentPurged()
		} else if err != nil {
			return err
		}
	}
	if err := c.recordOutboundRead(m, map[string]any{"payload_sha256": m.SHA256, "export": true}); err != nil {
		return err
	}
	return c.sendExport(m.Partner+"-"+m.ID.String()+".tar", archive.OfSent(m))
}

func (c *call) recordOutboundRead(m *outbound.Message, what map[string]any) error {
	detail, err := json.Marshal(what)
	if err != nil {
		return err
	}
	return c.api.Record(c.ctx(), accounts.Entry{Who: c.who.Person, Role: c.who.Role, Action: "payload.read",
		Subject: m.ID.String(), Partner: m.Partner, Detail: detail})
}

func extensionOf(m *outbound.Message) string {
	if m.Syntax == edi.SyntaxXML {
		return ".xml"
	}
	return ".edi"
}

// download sends a file that a browser saves and never displays.
func (c *call) download(name string, size int64, content io.Reader) error {
	out := &outflow{w: c.w, pace: cmp.Or(c.api.pace, DefaultPace), begin: func() {
		h := c.w.Header()
		h.Set("Content-Type", octetStream)
		h.Set("Content-Disposition", mime.FormatMediaType("attachment", map[string]string{"filename": name}))
		h.Set("Content-Length", strconv.FormatInt(size, 10))
	}}
	_, err := io.Copy(out, content)
	if err == nil {
		err = out.end()
	}
	if err != nil && out.begun {
		c.api.Log.WarnContext(c.ctx(), "download interrupted", "path", c.r.URL.Path, "err", err)
		panic(http.ErrAbortHandler) // the status has been sent, so only a broken connection shows that bytes are missing
	}
	return err
}
