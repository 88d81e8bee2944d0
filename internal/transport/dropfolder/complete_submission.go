package dropfolder

import (
	"bytes"
	"encoding/json"
	"errors"
	"regexp"

	"github.com/edigw/edigw/edi"
)

// bareHeader matches the first segment of messages without an envelope, through its terminator.
var bareHeader = regexp.MustCompile(`^(?:UNA.{5}((?s:.))\s*UNH.|UNH\+|ST([^\w\s])\d{3}[\w ]*(?:[*|^+][\w ]*)*([^\w ]))`)

// maxJSON is the size of the largest file that is examined as JSON, in bytes.
const maxJSON = 64 << 20

// inspectSubmission recognises the forms that only a document for sending can have: bare messages, which are complete
// if they end with a trailer, and JSON. It returns false for any other content.
func inspectSubmission(p *edi.Payload) (state Completeness, recognised bool, err error) {
	const sample = 256
	at, head, err := edi.Lead(p, 0, sample)
	if err != nil { // the caller's own reading reports any error other than the end of the file
		return Unfinished, false, nil
	}
	tail, err := p.Slice(p.Size()-min(p.Size(), sample), min(p.Size(), sample))
	if err != nil {
		return Unfinished, true, err
	}
	if bytes.HasPrefix(head, []byte("{")) {
		return completeIf(p.Size() <= maxJSON && isWholeJSON(p, at, tail)), true, nil
	}
	match := bareHeader.FindSubmatch(head)
	if match == nil {
		return Unfinished, false, nil
	}
	terminator, trailer := []byte("'"), []byte("UNT")
	switch {
	case len(match[1]) > 0:
		terminator = match[1]
	case len(match[3]) > 0:
		terminator, trailer = match[3], []byte("SE")
	}
	segments := bytes.Split(tail, terminator)
	last := len(segments) - 1
	if len(bytes.Trim(segments[last], padding)) > 0 {
		return Unfinished, true, nil
	}
	for last > 0 && len(bytes.Trim(segments[last], padding)) == 0 {
		last--
	}
	rest, found := bytes.CutPrefix(bytes.TrimLeft(segments[last], padding), trailer)
	return completeIf(found && last > 0 && len(rest) > 0 && !edi.Alphanumeric(rest[0])), true, nil
}

// isWholeJSON reports whether the value at the given offset is closed. Malformed JSON counts as whole once it ends with
// a brace, so that it is rejected without a long wait.
func isWholeJSON(p *edi.Payload, at int64, tail []byte) bool {
	in := json.NewDecoder(p.Reader(at, p.Size()-at))
	for depth := 0; ; {
		token, err := in.Token()
		if err != nil {
			_, malformed := errors.AsType[*json.SyntaxError](err)
			return malformed && bytes.HasSuffix(bytes.TrimRight(tail, padding), []byte("}"))
		}
		switch token {
		case json.Delim('{'), json.Delim('['):
			depth++
		case json.Delim('}'), json.Delim(']'):
			if depth--; depth == 0 {
				return true
			}
		}
	}
}
