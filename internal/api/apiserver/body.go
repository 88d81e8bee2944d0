package apiserver

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"mime"
	"net/http"
	"os"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/apischema"
	"github.com/edigw/edigw/internal/platform/jsonkeys"
)

// MaxBody is the default size limit of a request body, in bytes. A configuration may have partners.MaxText, so that
// every export can be applied again.
const MaxBody = 64 << 10

// body reads the request's body, which must have a media type that the route declares, or one of the synonyms.
func (c *call) body(limit int64, synonyms ...string) ([]byte, error) {
	types := slices.Concat(c.route.request.mediaTypes, synonyms)
	sent, _, err := mime.ParseMediaType(c.r.Header.Get("Content-Type"))
	if err != nil || !slices.Contains(types, sent) {
		return nil, &api.Problem{Status: http.StatusUnsupportedMediaType, Type: "bad-body", Detail: fmt.Sprintf("send the body with `Content-Type: %s`, not %q", types[0], c.r.Header.Get("Content-Type"))}
	}
	if err := c.requireUncompressed(); err != nil {
		return nil, err
	}
	text, err := io.ReadAll(http.MaxBytesReader(c.w, c.r.Body, limit))
	if err != nil {
		if b, ok := c.r.Body.(*pacedBody); ok {
			b.leave()
		}
		if tooLarge := (*http.MaxBytesError)(nil); errors.As(err, &tooLarge) {
			return nil, err
		}
		if errors.Is(err, os.ErrDeadlineExceeded) {
			return nil, slowBody()
		}
		return nil, &api.Problem{Status: http.StatusBadRequest, Type: "bad-body", Detail: "the body is truncated"}
	}
	return text, c.refuseMasked(text)
}

func (c *call) requireUncompressed() error {
	if coded := c.r.Header.Get("Content-Encoding"); coded != "" && !strings.EqualFold(coded, "identity") {
		c.w.Header().Set("Accept-Encoding", "identity") // RFC 9110 §12.5.3
		return &api.Problem{Status: http.StatusUnsupportedMediaType, Type: "bad-body", Detail: fmt.Sprintf("send the body uncompressed, without `Content-Encoding: %s`", coded)}
	}
	return nil
}

func slowBody() *api.Problem {
	return badBody("timed out reading the body: at least %d KiB must arrive every %v; send the request again", paceBytes>>10, DefaultPace)
}

// decode validates a JSON body and reads it into the type that the route declares.
func (c *call) decode(into any) error { return c.decodeUpTo(MaxBody, into) }

// decodeUpTo is decode with a limit of its own, in bytes.
func (c *call) decodeUpTo(limit int64, into any) error {
	if declared := c.route.request.body; reflect.TypeOf(into).Elem() != declared {
		return fmt.Errorf("%s %s declares a body of type %v, but decodes into %T", c.route.Method, c.route.Path, declared, into)
	}
	text, err := c.body(limit)
	if err != nil {
		return err
	}
	value, err := c.fits(text)
	if err != nil {
		return err
	}
	err = strict(text, into)
	if wrongType := (*json.UnmarshalTypeError)(nil); errors.As(err, &wrongType) {
		// It fits its schema, for which 1.0 is an integer (JSON Schema 2020-12 §6.1.1).
		if text, err = json.Marshal(value); err == nil {
			err = strict(text, into)
		}
	}
	if err != nil {
		return badBody("invalid JSON: %v", err)
	}
	return nil
}

func badBody(format string, args ...any) *api.Problem {
	return &api.Problem{Status: http.StatusBadRequest, Type: "bad-body", Detail: fmt.Sprintf(format, args...)}
}

// maxViolations limits the validation errors that are reported for one body.
const maxViolations = 20

// fits validates a JSON body against the route's schema and returns its value. Package json alone would accept null for
// any field, names in another case, and missing fields.
func (c *call) fits(text []byte) (value any, err error) {
	if !utf8.Valid(text) {
		return nil, badBody("the JSON is not valid UTF-8")
	}
	if at, twice := jsonkeys.Twice(text); twice {
		p := badBody("duplicate key %s in the JSON; remove one", at)
		p.Faults = []api.Fault{{Key: at, Detail: "duplicate key"}}
		return nil, p
	}
	if err := strict(text, &value); err != nil {
		return nil, badBody("invalid JSON: %v", err)
	}
	d, err := strictDocument()
	if err != nil {
		return nil, err
	}
	operation := d.Member("paths", c.route.Path, strings.ToLower(c.route.Method))
	schema := apischema.Member(operation, "requestBody", "content", "application/json", "schema")
	if schema == nil {
		return nil, fmt.Errorf("openapi.json has no body for %s %s; regenerate it", c.route.Method, c.route.Path)
	}
	found, err := d.Validate(schema, value)
	if err != nil {
		return nil, err
	}
	if at, ok := findNUL(value, ""); ok {
		found = append(found, apischema.Violation{At: at, Detail: "contains a NUL character"})
	}
	if len(found) == 0 {
		return value, nil
	}
	p := badBody("the body does not match the schema")
	for i, f := range found {
		f.At = strings.TrimPrefix(f.At, ".")
		if i == 0 {
			p.Detail += ": " + strings.TrimPrefix(f.String(), ": ")
		}
		if i == maxViolations {
			p.Faults = append(p.Faults, api.Fault{Detail: fmt.Sprintf("and %d more", len(found)-i)})
			break
		}
		p.Faults = append(p.Faults, api.Fault{Key: f.At, Detail: f.Detail})
	}
	return nil, p
}

// findNUL returns the location of a NUL character in a JSON value. PostgreSQL cannot store it in text.
func findNUL(value any, at string) (string, bool) {
	switch v := value.(type) {
	case string:
		return at, strings.ContainsRune(v, 0)
	case []any:
		for i, x := range v {
			if where, ok := findNUL(x, at+"["+strconv.Itoa(i)+"]"); ok {
				return where, true
			}
		}
	case map[string]any:
		for name, x := range v {
			if where, ok := findNUL(x, at+"."+name); ok {
				return where, true
			}
		}
	}
	return "", false
}

// strict decodes exactly one JSON value and rejects unknown fields.
func strict(text []byte, into any) error {
	d := json.NewDecoder(bytes.NewReader(text))
	d.DisallowUnknownFields()
	if err := d.Decode(into); err != nil {
		return err
	}
	// Not More, which takes a ] or } behind the value for the end of an outer one.
	if _, err := d.Token(); !errors.Is(err, io.EOF) {
		return errors.New("unexpected data after the JSON value")
	}
	return nil
}

func orZero[T any](p *T) (value T) {
	if p != nil {
		value = *p
	}
	return value
}
