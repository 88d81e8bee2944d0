package dedup

import (
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"strings"
	"unicode/utf8"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/store/stagekey"
)

// MaxKey is the maximum length of a key in bytes. A longer key is never truncated; it is replaced by "sha256:"
// followed by its digest.
const MaxKey = 200

// Shape holds the partner settings that determine the form of its interchange keys.
type Shape struct {
	ControlReference   string // unique, unique_per_day, unreliable
	IncludeApplication bool   // the key includes UNB 0026
}

// InterchangeKey returns the natural key of an interchange:
//
//	unb:[test:]<0004>:<0007>:<0010>:<0007>:<0020>
//	isa:[test:]<ISA05>:<ISA06>:<ISA07>:<ISA08>:<ISA13>
//	sbdh:<sender>:<scheme>:<receiver>:<scheme>:<InstanceIdentifier>
//	file:<SHA-256>[:<ControlReference>]
//
// The last is the key of an unparsed file, whose reference stands for its transport ID and part. s does not affect it.
// The key of an XML document without an InstanceIdentifier is its DigestKey.
// A backslash escapes separators inside values. If s.IncludeApplication is set, UNB 0026 is appended. If
// s.ControlReference is "unique_per_day", the date is appended last, as CCYYMMDD. If s.ControlReference is
// "unreliable", the whole key is instead the DigestKey of the interchange's bytes.
func InterchangeKey(ic *edi.Interchange, s Shape) string {
	if ic.Syntax == fileSyntax {
		return strings.TrimSuffix(filePrefix+hex.EncodeToString(ic.PayloadSHA256[:])+":"+ic.ControlReference, ":")
	}
	if s.ControlReference == "unreliable" || ic.Syntax == edi.SyntaxXML && ic.ControlReference == "" {
		return DigestKey(ic.PayloadSHA256)
	}
	var k strings.Builder
	switch ic.Syntax {
	case "x12":
		k.WriteString("isa")
	case edi.SyntaxXML:
		k.WriteString("sbdh")
	default:
		k.WriteString("unb")
	}
	if ic.Test && ic.Syntax != edi.SyntaxXML { // XML has the flag in the document, which is read after the key is chosen
		k.WriteString(":test")
	}
	if ic.Syntax == "x12" {
		field(&k, ic.Sender.Qualifier)
		field(&k, ic.Sender.ID)
		field(&k, ic.Recipient.Qualifier)
		field(&k, ic.Recipient.ID)
	} else {
		field(&k, ic.Sender.ID)
		field(&k, ic.Sender.Qualifier)
		field(&k, ic.Recipient.ID)
		field(&k, ic.Recipient.Qualifier)
	}
	field(&k, ic.ControlReference)
	if s.IncludeApplication && ic.Syntax != "x12" && ic.Syntax != edi.SyntaxXML {
		field(&k, ic.ApplicationReference)
	}
	if s.ControlReference == "unique_per_day" {
		field(&k, ic.Date)
	}
	return bounded(k.String())
}

// fileSyntax is the syntax of an unparsed file, and filePrefix starts its key.
const fileSyntax, filePrefix = "file", "file:"

// DroppedFileID returns the Idempotency-Key under which a drop folder delivers the file with the given SHA-256.
func DroppedFileID(digest []byte) string { return "file-" + hex.EncodeToString(digest) }

// IsFileKey reports whether key is the interchange key of an unparsed file, in production or in the testing stage.
func IsFileKey(key string) bool {
	return strings.HasPrefix(strings.TrimPrefix(key, stagekey.Prefix), filePrefix)
}

// TransportKey returns as2:<AS2-To>:<Message-ID>, as4:<to party>:<MessageId> or http:<organisation>:<Idempotency-Key>.
func TransportKey(transport, to, id string) string {
	var k strings.Builder
	k.WriteString(transport)
	field(&k, to)
	field(&k, id)
	return bounded(k.String())
}

// DigestKey returns the key that identifies a payload by its digest.
func DigestKey(d [32]byte) string { return "sha256:" + hex.EncodeToString(d[:]) }

// PayloadKey returns the key of a delivery that has neither a transport ID nor an interchange. It never equals a
// DigestKey.
func PayloadKey(d [32]byte) string { return "payload:" + DigestKey(d) }

func field(k *strings.Builder, v string) {
	k.WriteByte(':')
	for len(v) > 0 {
		r, n := utf8.DecodeRuneInString(v)
		switch c := v[0]; {
		case c == ':' || c == '\\':
			k.WriteByte('\\')
			k.WriteByte(c)
		case c < 0x20 || c == 0x7f, r == utf8.RuneError && n == 1: // a key is one printable line of UTF-8
			fmt.Fprintf(k, `\x%02x`, c)
		default:
			k.WriteString(v[:n])
		}
		v = v[n:]
	}
}

func bounded(k string) string {
	if len(k) <= MaxKey {
		return k
	}
	return DigestKey(sha256.Sum256([]byte(k)))
}

// PartsDigest returns the digest of a delivery. For a single part without labels, the result is the part's own SHA-256.
// Otherwise the result is computed over the length-prefixed part digests and labels (for AS4: Service, Action, From and
// To), in order.
func PartsDigest(parts [][32]byte, labels ...string) [32]byte {
	if len(parts) == 1 && len(labels) == 0 {
		return parts[0]
	}
	h := sha256.New()
	var n [8]byte
	frame := func(b []byte) {
		binary.BigEndian.PutUint64(n[:], uint64(len(b)))
		h.Write(n[:])
		h.Write(b)
	}
	for _, p := range parts {
		frame(p[:])
	}
	for _, l := range labels {
		frame([]byte(l))
	}
	return [32]byte(h.Sum(nil))
}

// SenderOf returns the sender ID from an interchange key, without unescaping it. It returns "" for any other key.
func SenderOf(key string) string {
	key = strings.TrimPrefix(key, stagekey.Prefix)
	var fields []string
	start := 0
	for i := 0; i < len(key) && len(fields) < 4; i++ {
		switch key[i] {
		case '\\':
			i++
		case ':':
			fields, start = append(fields, key[start:i]), i+1
		}
	}
	if len(fields) < 4 {
		return ""
	}
	at := 1
	if fields[1] == "test" {
		at++
	}
	switch fields[0] {
	case "unb", "sbdh":
		return fields[at]
	case "isa":
		return fields[at+1]
	}
	return ""
}
