package rollback

import (
	"reflect"
	"testing"
)

type section struct {
	Name string `json:"name,omitempty"`
}

type settings struct {
	section
	Limit    int                `json:"limit,omitempty"`
	Fixed    section            `json:"fixed,omitzero"`
	Optional *section           `json:"optional,omitempty"`
	ByName   map[string]section `json:"by_name,omitempty"`
	List     []section          `json:"list,omitempty"`
}

func TestAnEditKeepsOnlyUnknownKeys(t *testing.T) {
	for name, c := range map[string]struct{ stored, edited, want string }{
		"known keys are removed":   {`{"name":"a","limit":1,"fixed":{"name":"b"},"list":[{}]}`, `{}`, `{}`},
		"at the top":               {`{"limit":1,"x":9007199254740993,"y":null}`, `{"limit":2}`, `{"limit":2,"x":9007199254740993,"y":null}`},
		"in an omitted section":    {`{"fixed":{"name":"a","x":1}}`, `{}`, `{"fixed":{"x":1}}`},
		"in an optional section":   {`{"optional":{"name":"a","x":1}}`, `{"optional":{}}`, `{"optional":{"x":1}}`},
		"not in a removed section": {`{"optional":{"x":1}}`, `{}`, `{}`},
		"in remaining map entries": {`{"by_name":{"a":{"x":1},"b":{"x":2}}}`, `{"by_name":{"a":{}}}`, `{"by_name":{"a":{"x":1}}}`},
		"in unchanged list items": {`{"list":[{"name":"a","x":1},{"name":"b","x":2}]}`, `{"list":[{"name":"b"},{"name":"c"}]}`,
			`{"list":[{"name":"b","x":2},{"name":"c"}]}`},
	} {
		got, err := merge(reflect.TypeFor[settings](), []byte(c.stored), []byte(c.edited))
		if err != nil || string(got) != c.want {
			t.Errorf("%s: got %s, %v; want %s", name, got, err, c.want)
		}
	}
}
