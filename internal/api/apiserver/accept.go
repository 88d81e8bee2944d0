package apiserver

import (
	"mime"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/edigw/edigw/internal/api"
)

// acceptable rejects a request whose Accept header excludes all media types of the route (RFC 9110 §12.5.1). The error
// is sent as a problem regardless, which §15.5.7 permits.
func (c *call) acceptable() error {
	gives := c.route.response.mediaTypes
	if len(gives) == 0 || c.acceptsAny(gives...) {
		return nil
	}
	return &api.Problem{Status: http.StatusNotAcceptable, Type: "not-acceptable",
		Detail: "the response type is " + strings.Join(gives, " or ") + ", which the Accept header does not allow"}
}

// acceptsAny reports whether the Accept header allows one of the media types, whatever its parameters.
func (c *call) acceptsAny(mediaTypes ...string) bool {
	ranges := strings.Join(c.r.Header.Values("Accept"), ",")
	return slices.ContainsFunc(mediaTypes, func(t string) bool {
		t, _, _ = strings.Cut(t, ";")
		return accepts(ranges, t)
	})
}

// accepts reports whether a list of media ranges includes a type. The most specific matching range decides, and q=0
// excludes the type. Invalid ranges and the type of errors are ignored, and an empty list includes every type.
func accepts(ranges, mediaType string) bool {
	kind, _, _ := strings.Cut(mediaType, "/")
	best, takes, read := -1, false, false
	for part := range strings.SplitSeq(ranges, ",") {
		name, parameters, err := mime.ParseMediaType(part)
		// QUIRK: generated Java clients name only an operation's JSON type, which for a download is that of its errors.
		if err != nil || name == "application/problem+json" {
			continue
		}
		read = true
		fit := -1
		switch name {
		case mediaType:
			fit = 2
		case kind + "/*":
			fit = 1
		case "*/*", "*": // QUIRK: Java's URLConnection sends a bare star
			fit = 0
		}
		if fit > best {
			q, err := strconv.ParseFloat(parameters["q"], 64)
			best, takes = fit, err != nil || q > 0
		}
	}
	return takes || !read
}
