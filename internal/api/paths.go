package api

import (
	"fmt"
	"net/url"
	"slices"
	"strings"
)

// Prefix is the path prefix of every route.
const Prefix = "/api/v1"

// Path joins the escaped parts to the path of a console page, or of a route below Prefix.
func Path(parts ...any) string {
	var b strings.Builder
	for _, p := range parts {
		b.WriteString("/" + url.PathEscape(fmt.Sprint(p)))
	}
	return b.String()
}

// WithQuery sets query parameters of a URL, given as names and values in turn. An empty value removes the parameter.
func WithQuery(address string, pairs ...any) string {
	path, raw, _ := strings.Cut(address, "?")
	query, _ := url.ParseQuery(raw) // invalid parameters are dropped
	for pair := range slices.Chunk(pairs, 2) {
		query.Set(fmt.Sprint(pair[0]), fmt.Sprint(pair[1]))
	}
	for name := range query {
		if query.Get(name) == "" {
			query.Del(name)
		}
	}
	if len(query) == 0 {
		return path
	}
	return path + "?" + query.Encode()
}

// MessagePage returns the console path of the entry's message, or "" if the entry has no deduplication key.
func MessagePage(d JournalEntry) string {
	switch d.Key {
	case "":
		return ""
	case d.MessageID:
		return WithQuery(Path("messages", d.Partner, d.Key), "sha256", d.SHA256)
	}
	return Path("messages", d.Partner, d.Key)
}

// DeliveryPage returns the console path of a journal entry.
func DeliveryPage(d JournalEntry) string {
	return WithQuery(Path("deliveries", d.Partner, d.ID), "seq", d.Seq)
}

// DocumentsPath returns the URL of the list of a message's documents.
func DocumentsPath(partner, messageID string) string {
	return Prefix + "/documents?partner=" + url.QueryEscape(partner) + "&message_id=" + url.QueryEscape(messageID)
}

// MessagePath returns the URL of a message in the API.
func MessagePath(partner, messageID string) string {
	return Prefix + "/messages/" + url.PathEscape(partner) + "/" + url.PathEscape(messageID)
}
