package as4

import (
	"strings"

	"github.com/edigw/edigw/dedup"
)

// transportKeys returns the deduplication key of a MessageId, and the keys under which an earlier release may have
// stored it.
//
// A MessageId is an RFC 2822 msg-id without its angle brackets (core §5.2.2.1), but some senders include them, and not
// consistently across retries. The key therefore omits them. Earlier releases used the ID as sent, so either spelling
// may be stored; if both are, the one that was sent wins, and each message keeps its own response.
func transportKeys(to, id string) (key string, former []string) {
	bare := id
	if len(id) > 2 && id[0] == '<' && id[len(id)-1] == '>' {
		bare = id[1 : len(id)-1]
	}
	if strings.ContainsAny(bare, "<>") { // not a msg-id in either spelling
		return dedup.TransportKey(Transport, to, id), nil
	}
	key, bracketed := dedup.TransportKey(Transport, to, bare), dedup.TransportKey(Transport, to, "<"+bare+">")
	if id == bare {
		return key, []string{key, bracketed}
	}
	return key, []string{bracketed}
}
