package main

import (
	"encoding/json"
	"regexp"
	"strings"
)

// operation is what the OpenAPI document says about a request.
type operation struct {
	mediaType, example string
	needsETag          bool
}

// parseOperations reads an OpenAPI document. The keys are like "POST /users".
func parseOperations(document string) (map[string]operation, error) {
	var parsed struct {
		Paths map[string]map[string]struct {
			Parameters []struct {
				Name     string
				Required bool
			}
			RequestBody struct {
				Content map[string]struct{ Example json.RawMessage }
			}
		}
	}
	err := json.Unmarshal([]byte(document), &parsed)
	operations := map[string]operation{}
	for path, methods := range parsed.Paths {
		for method, described := range methods {
			var o operation
			for _, p := range described.Parameters {
				o.needsETag = o.needsETag || p.Name == "If-Match" && p.Required
			}
			for mediaType, content := range described.RequestBody.Content {
				if content.Example == nil {
					continue // a file has an example for one of its types
				}
				o.mediaType = mediaType
				if json.Unmarshal(content.Example, &o.example) != nil { // it is no string, but JSON
					o.example = string(content.Example)
				}
			}
			operations[strings.ToUpper(method)+" "+path] = o
		}
	}
	return operations, err
}

var (
	exampleHost    = regexp.MustCompile(`(https://)?[\w.]+\.example(:\d+)?`)
	exampleMessage = regexp.MustCompile(`unb:[\w:]+`)
	exampleID      = regexp.MustCompile(`"(\w+_id)": *"[0-9a-f-]{36}"`)
)

// example returns the example body of a route, adapted to this installation.
func (in *installation) example(operation string) string {
	text := strings.ReplaceAll(in.operations[operation].example, "muster-kaffee", mainPartner)
	text = exampleMessage.ReplaceAllString(text, in.subjects["message_id"])
	text = exampleID.ReplaceAllStringFunc(text, func(field string) string {
		name := exampleID.FindStringSubmatch(field)[1]
		return `"` + name + `": "` + in.subjects[name] + `"`
	})
	return exampleHost.ReplaceAllStringFunc(text, func(host string) string {
		if strings.HasPrefix(host, "https://") {
			return in.peer.URL
		}
		return in.peer.Listener.Addr().String()
	})
}
