package apiserver

import (
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/google/uuid"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/status"
	"github.com/edigw/edigw/journal"
)

// Transports lists the channels that a delivery can arrive on. Each is also the prefix of its transport keys.
var Transports = []string{"http", "as2", "as4", "kafka", "rabbitmq", "sftp"}

var MessageFilters = append([]Parameter{
	{"partner", Text, nil},
	{"message_id", Text, nil},
	{"transport", Text, slices.Concat(Transports, []string{"worker"})},
	{"verdict", Text, verdicts},
	{"outcome", Text, Outcomes},
	{"document", Text, nil},
	{"reference", Text, nil},
	{"match", Text, []string{"exact", "prefix"}},
	{"sha256", Digest, nil},
	{"acknowledgement", Text, []string{"delivered", "pending", "failed"}},
	{"after", Time, nil},
	{"before", Time, nil},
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
	list, err := c.findDeliveries(f, c.text["reference"])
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
	addUnacceptedNumbers(items, c.text["reference"])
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
	if strings.HasPrefix(k.ID, "sha256:") { // no id was sent
		for _, v := range k.Variants {
			f.Unkeyed = append(f.Unkeyed, v.SHA256[:])
		}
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
