// Package locale holds the texts that the console and the API show to people, by key.
package locale

import (
	"embed"
	"fmt"
	"io/fs"
	"strconv"
	"strings"
	"sync"

	"github.com/goccy/go-yaml"
)

//go:embed en
var textFiles embed.FS

// All returns all texts by key. The directory en has one file for each group of pages. In a text, {0} and {1} are
// placeholders for arguments.
var All = sync.OnceValues(func() (map[string]string, error) {
	all := map[string]string{}
	return all, fs.WalkDir(textFiles, "en", func(file string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		var some map[string]string
		text, err := textFiles.ReadFile(file)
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

// Text returns a text with its arguments filled in, or the key and an error if there is no such text.
func Text(key string, args ...any) (string, error) {
	all, err := All()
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

// Say is like Text, but ignores the error. A test of package web checks the keys.
func Say(key string, args ...any) string {
	text, _ := Text(key, args...)
	return text
}

// Count returns the text key.one or key.other, with n as {0}.
func Count(key string, n any, args ...any) string {
	count, form := Number(n), ".other"
	if count == "1" {
		form = ".one"
	}
	return Say(key+form, append([]any{count}, args...)...)
}

// Word returns the text group.value. A value without a text, which a newer release may have stored, is returned as it
// is, with spaces for underscores.
func Word(group string, value any) string {
	text, err := Text(group + "." + fmt.Sprint(value))
	if err != nil {
		return strings.ReplaceAll(fmt.Sprint(value), "_", " ")
	}
	return text
}

// Number formats a number with thousands separators, as in 1 670.76.
func Number(number any) string {
	text := fmt.Sprint(number)
	whole, _, _ := strings.Cut(text, ".")
	for i := len(whole) - 3; i > 0 && text[i-1] != '-'; i -= 3 {
		text = text[:i] + "\u00a0" + text[i:]
	}
	return text
}

// Optional returns the text with the given key, or "" if there is none.
func Optional(key string) string {
	if text, err := Text(key); err == nil {
		return text
	}
	return ""
}
