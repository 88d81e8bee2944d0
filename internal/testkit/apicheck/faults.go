package apicheck

import (
	"encoding/json"
	"fmt"
	"net/http"
	"regexp"
	"strconv"
	"strings"

	"github.com/edigw/edigw/internal/api/apischema"
)

// arrayIndex matches the part of a location in which the faults of a list's items differ.
var arrayIndex = regexp.MustCompile(`\[\d+\]`)

// faults compares a response with the description of its operation. The path is that of the document, and is empty if
// the request matched no route.
func (c *checker) faults(method, path string, r *response) []string {
	if c.err != nil {
		return []string{c.err.Error()}
	}
	isHead := method == http.MethodHead
	if isHead {
		method = http.MethodGet
	}
	described := c.document.Member("paths", path, strings.ToLower(method), "responses", strconv.Itoa(r.status))
	if r.status >= http.StatusBadRequest {
		described = c.document.Member("components", "responses", "Problem")
	}
	content := apischema.Member(described, "content")
	schema := apischema.Member(content, r.contentType, "schema")
	switch {
	case described == nil:
		return []string{"the status is not documented for " + path}
	case content == nil && r.size == 0:
		return nil
	case schema == nil:
		return []string{fmt.Sprintf("the content type %q is not documented for %s", r.contentType, path)}
	case !r.isJSON(), r.incomplete, isHead && r.size == 0:
		return nil
	}
	return c.bodyFaults(schema, r.body.Bytes())
}

// bodyFaults validates a JSON body. Of the items of a list that have the same fault, it names the first.
func (c *checker) bodyFaults(schema any, body []byte) (faults []string) {
	var value any
	if err := json.Unmarshal(body, &value); err != nil {
		return []string{"the body is not JSON: " + err.Error()}
	}
	violations, err := c.document.Validate(schema, value)
	if err != nil {
		return []string{err.Error()}
	}
	ref, _ := apischema.Member(schema, "$ref").(string)
	component := strings.TrimPrefix(ref, "#/components/schemas/")
	named := map[string]bool{}
	for _, v := range violations {
		if fault := arrayIndex.ReplaceAllString(v.String(), ""); !named[fault] {
			named[fault] = true
			faults = append(faults, component+v.String())
		}
	}
	return faults
}
