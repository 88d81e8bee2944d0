package web

import (
	"bytes"
	"encoding/json"
	"fmt"
	"html/template"
	"io/fs"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/goccy/go-yaml"
)

// consoleTexts are all words of the console by their keys: texts/en, a file for each group of pages.
// {0}, {1} stand for values, in whatever order a language needs them.
var consoleTexts = sync.OnceValues(func() (map[string]string, error) {
	all := map[string]string{}
	return all, fs.WalkDir(consoleFiles, "texts/en", func(file string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		var some map[string]string
		text, err := consoleFiles.ReadFile(file)
		if err == nil {
			err = yaml.Unmarshal(text, &some)
		}
		if err != nil {
			return fmt.Errorf("%s: %w", file, err)
		}
		for key, text := range some {
			if _, twice := all[key]; twice {
				return fmt.Errorf("%s: %s is also defined in another file", file, key)
			}
			all[key] = text
		}
		return nil
	})
})

func textOf(key string, args ...any) (string, error) {
	all, err := consoleTexts()
	if err != nil {
		return key, err
	}
	text, ok := all[key]
	if !ok {
		return key, fmt.Errorf("unknown console text key %q", key)
	}
	if len(args) == 0 {
		return text, nil
	}
	var pairs []string
	for i, arg := range args {
		pairs = append(pairs, "{"+strconv.Itoa(i)+"}", fmt.Sprint(arg))
	}
	return strings.NewReplacer(pairs...).Replace(text), nil
}

// say gives a text with its values.
func say(key string, args ...any) string {
	text, _ := textOf(key, args...) // its key then; a test holds the keys against the texts
	return text
}

// sayCount gives key.one or key.other, with the number as {0}.
func sayCount(key string, n any, args ...any) string {
	count, form := grouped(n), ".other"
	if count == "1" {
		form = ".one"
	}
	return say(key+form, append([]any{count}, args...)...)
}

// wordOf gives the text group.value, and a value that has none as it is: a newer process may
// have written it.
func wordOf(group string, value any) string {
	text, err := textOf(group + "." + fmt.Sprint(value))
	if err != nil {
		return strings.ReplaceAll(fmt.Sprint(value), "_", " ")
	}
	return text
}

var templateFuncs = template.FuncMap{
	"t": textOf, "tn": sayCount, "word": wordOf, "unbroken": unbroken, "splitAfter": strings.SplitAfter,
	"when": timeElement, "dated": wholeDays, "number": grouped, "size": sizeInWords, "json": indented,
	"at": at, "link": link, "options": optionElements,
	"roleLabel": roleLabel, "adjustmentLabel": adjustmentLabel,
	"list":  func(values ...any) []any { return values },
	"join":  func(between string, list []string) string { return strings.Join(list, between) },
	"has":   slices.Contains[[]string],
	"asset": func(name string) string { return link("/assets/"+name, "v", assets()[name].version) },
}

// timeElement shows a time.Time, a pointer to one or RFC 3339 in UTC; the script makes it
// local, and leaves UTC for who points at it.
func timeElement(value any) template.HTML {
	var t time.Time
	switch v := value.(type) {
	case time.Time:
		t = v
	case *time.Time:
		t = orZero(v)
	case string:
		t, _ = time.Parse(time.RFC3339, v) // none then
	}
	if t.IsZero() {
		return "–"
	}
	return template.HTML(fmt.Sprintf(`<time datetime="%s" title="%[2]s UTC">%[2]s UTC</time>`, t.UTC().Format(time.RFC3339), t.UTC().Format(time.DateTime)))
}

var dayInText = regexp.MustCompile(`\d{4}-\d\d-\d\d`)

// wholeDays keeps the days in a sentence from breaking at their hyphens.
func wholeDays(text string) template.HTML {
	return template.HTML(dayInText.ReplaceAllString(template.HTMLEscapeString(text), "<time>$0</time>"))
}

// optionElements are those of a select: a list of values in the words of a group.
func optionElements(group string, values, chosen any) template.HTML {
	var b strings.Builder
	for _, value := range reflect.ValueOf(values).Seq2() {
		text, selected := fmt.Sprint(value), ""
		if text == fmt.Sprint(chosen) {
			selected = " selected"
		}
		fmt.Fprintf(&b, `<option value="%s"%s>%s</option>`, template.HTMLEscapeString(text), selected, template.HTMLEscapeString(wordOf(group, text)))
	}
	return template.HTML(b.String())
}

// grouped writes a number with its thousands apart: 1 670.76.
func grouped(number any) string {
	text := fmt.Sprint(number)
	whole, _, _ := strings.Cut(text, ".")
	for i := len(whole) - 3; i > 0 && text[i-1] != '-'; i -= 3 {
		text = text[:i] + "\u00a0" + text[i:]
	}
	return text
}

func sizeInWords(bytes int64) string {
	size, unit := float64(bytes), ""
	for _, larger := range []string{"size.kib", "size.mib", "size.gib"} {
		if size >= 1024 {
			size, unit = size/1024, larger
		}
	}
	if unit == "" {
		return say("size.bytes", bytes)
	}
	return say(unit, strconv.FormatFloat(size, 'f', 1, 64))
}

func indented(value any) (string, error) {
	var b bytes.Buffer
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false) // the template does
	e.SetIndent("", "  ")
	err := e.Encode(value)
	return b.String(), err
}
