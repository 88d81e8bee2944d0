package apiserver

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"github.com/shopspring/decimal"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/platform/secrecy"
)

// Fields are classified by their JSON name, so that typed values and stored JSON are treated alike. Amounts also occur
// in findings, drift headlines, errors and notes, where they look like any other number. Every string that
// contains a space is therefore masked, unless its field is known to be an identifier.
var (
	// omittedField holds an amount.
	omittedField = regexp.MustCompile(`^((.*_)?(amount|price)s?|totals)$`)
	// rawField is emptied if it is a string, which is then an acknowledgement as it was sent.
	rawField = regexp.MustCompile(`^(receipt|functional|content|.*_base64)$`)
	// textField is masked even if it contains no space.
	textField = regexp.MustCompile(`^(.*_)?(detail|failure|fault|error|note|text|why|answer|headline|words|value|before|after)$`)
	// identifierField is never masked.
	identifierField = regexp.MustCompile(`^(.*_)?(id|by|person|assignees?|approvers|name|filename|label|numbers?|documents|` +
		`reference|type|signer|subject|key)$`)

	// numberPattern matches a number with any grouping, or the name of a standard that contains digits.
	numberPattern = regexp.MustCompile(`\b(?:AS[24]|X12)\b|\d+(?:[.,'\x{a0} ]\d+)*`)
)

// maskNumbers replaces every number in text with a placeholder that does not reveal its length.
func maskNumbers(text string) string {
	return numberPattern.ReplaceAllStringFunc(text, func(found string) string {
		if found[0] > '9' {
			return found
		}
		return "•••"
	})
}

// withoutAmounts returns a copy of a response without decimal values, without the fields that match omittedField or are
// tagged `amounts:"omit"`, and with the numbers in its text masked. A field that holds only the gateway's own wording
// and nothing from a payload can be tagged `amounts:"keep"`. The original may be shared and is not modified.
func withoutAmounts(response any) (any, error) {
	err := ofAmounts.redact(reflect.ValueOf(&response).Elem(), "")
	return response, err
}

// withoutAccounts returns a copy of a response in which the bank accounts that a text quotes are masked.
func withoutAccounts(response any) (any, error) {
	err := ofAccounts.redact(reflect.ValueOf(&response).Elem(), "")
	return response, err
}

// withoutRequestURLs returns a copy of a response without the credentials in the URLs of failed requests, which earlier
// releases stored whole.
func withoutRequestURLs(response any) (any, error) {
	err := ofRequestURLs.redact(reflect.ValueOf(&response).Elem(), "")
	return response, err
}

// redaction says what is removed from a response.
type redaction int

const (
	ofAmounts redaction = iota // which includes accounts, because they consist of numbers
	ofAccounts
	ofRequestURLs
)

// redact modifies v, which is or belongs to the named field, after copying whatever v refers to.
func (r redaction) redact(v reflect.Value, name string) error {
	if v.IsZero() {
		return nil
	}
	t := v.Type()
	if v.Kind() != reflect.Struct && !v.CanSet() {
		return fmt.Errorf("cannot redact an embedded %s", t)
	}
	switch {
	case r == ofAccounts && v.Kind() == reflect.String:
		v.SetString(maskAccounts(v.String()))
		return nil
	case r == ofRequestURLs && v.Kind() == reflect.String:
		v.SetString(secrecy.Failure(v.String()))
		return nil
	case t == reflect.TypeFor[model.Number](), t == reflect.TypeFor[decimal.Decimal]():
		if r == ofAmounts {
			v.SetZero()
		}
		return nil
	case r != ofAmounts: // stored JSON quotes no payment reason or request
	case t == reflect.TypeFor[json.RawMessage]():
		return r.redactJSON(v, name)
	case t == reflect.TypeFor[json.Number](): // a count or code; redactEntries omits amounts by name
		return nil
	}
	switch v.Kind() {
	case reflect.String:
		if rawField.MatchString(name) {
			v.SetZero()
		} else if textField.MatchString(name) || strings.ContainsAny(v.String(), " \u00a0\n") && !identifierField.MatchString(name) {
			v.SetString(maskNumbers(v.String()))
		}
	case reflect.Struct:
		return r.redactFields(v)
	case reflect.Pointer:
		own := reflect.New(t.Elem())
		own.Elem().Set(v.Elem())
		v.Set(own)
		return r.redact(own.Elem(), name)
	case reflect.Interface:
		own, err := r.redactedCopy(v.Elem(), name)
		v.Set(own)
		return err
	case reflect.Slice, reflect.Array:
		return r.redactElements(v, name)
	case reflect.Map:
		return r.redactEntries(v)
	}
	return nil
}

func (r redaction) redactedCopy(v reflect.Value, name string) (reflect.Value, error) {
	own := reflect.New(v.Type()).Elem()
	own.Set(v)
	return own, r.redact(own, name)
}

func (r redaction) redactFields(v reflect.Value) error {
	for i := range v.NumField() {
		f := v.Type().Field(i)
		name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
		name = cmp.Or(strings.TrimPrefix(name, "-"), strings.ToLower(f.Name))
		if r == ofAmounts && f.IsExported() && (f.Tag.Get("amounts") == "omit" || omittedField.MatchString(name)) {
			v.Field(i).SetZero()
		} else if (f.IsExported() || f.Anonymous) && f.Tag.Get("amounts") != "keep" {
			if err := r.redact(v.Field(i), name); err != nil {
				return err
			}
		}
	}
	return nil
}

func (r redaction) redactElements(v reflect.Value, name string) error {
	if v.Type().Elem().Kind() == reflect.Uint8 {
		if r == ofAmounts && v.Kind() == reflect.Slice && v.Len() != 32 { // anything but a digest may be a payload
			v.SetZero()
		}
		return nil
	}
	if v.Kind() == reflect.Slice {
		v.Set(reflect.AppendSlice(reflect.MakeSlice(v.Type(), 0, v.Len()), v))
	}
	for i := range v.Len() {
		if err := r.redact(v.Index(i), name); err != nil {
			return err
		}
	}
	return nil
}

func (r redaction) redactEntries(v reflect.Value) error {
	own := reflect.MakeMapWithSize(v.Type(), v.Len())
	for key, value := range v.Seq2() {
		name := fmt.Sprint(key)
		if r == ofAmounts && omittedField.MatchString(name) {
			continue
		}
		value, err := r.redactedCopy(value, name)
		if err != nil {
			return err
		}
		own.SetMapIndex(key, value)
	}
	v.Set(own)
	return nil
}

func (r redaction) redactJSON(v reflect.Value, name string) error {
	var value any
	d := json.NewDecoder(bytes.NewReader(v.Bytes()))
	d.UseNumber()
	if err := d.Decode(&value); err != nil {
		return fmt.Errorf("redact %s: %w", name, err)
	}
	if _, isText := value.(string); !isText {
		name = "" // the members have names of their own
	}
	if err := r.redact(reflect.ValueOf(&value).Elem(), name); err != nil {
		return err
	}
	text, err := json.Marshal(value)
	v.SetBytes(text)
	return err
}

// redactError masks the reasons for a refused decision, which can quote findings and the notes of an ERP system.
func redactError(err error) error {
	no, ok := errors.AsType[*gateway.Refusal](err)
	if !ok || !slices.Contains([]gateway.RefusalCode{gateway.DoesNotPost, gateway.InBooks}, no.Code) {
		return err
	}
	no = no.WithoutValues()
	for i, why := range no.Why {
		no.Why[i] = maskNumbers(why)
	}
	return no
}
