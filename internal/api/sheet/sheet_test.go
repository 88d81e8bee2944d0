package sheet

import (
	"reflect"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/partners"
)

// Changing any one AS2 or AS4 field must change the page.
func TestSheetShowsEverySetting(t *testing.T) {
	t.Parallel()
	words := map[string]string{"AS2.MIC": "requested", "AS2.CompressedMIC": partners.AS2MICOfBody, "AS2.MDNDigest": "sha512", "AS2.Sends.Encryption": "none", "AS2.Sends.Signature": "none", "AS2.Sends.MDN": "none",
		"AS4.Errors": partners.AS4AsFault, "AS4.Token": "ski"}
	fresh := func() *connectionSheet {
		return &connectionSheet{
			AS2: &api.SheetAS2{Signature: "required", Encryption: "optional", MIC: "signature", CompressedMIC: partners.AS2MICOfEntity, MDNDigest: partners.AS2Requested, RSABits: 2048,
				Sends: &api.SheetAS2Send{Signature: "sha256", Encryption: "aes128-cbc", KeyEncryption: "rsa-oaep", MDN: "signed"}},
			AS4:   &api.SheetAS4{Agreement: "urn:agreed", Errors: partners.AS4AsSignal, Token: "bst", Sends: &api.SheetAS4Send{}},
			Route: &api.SheetRoute{}}
	}
	before := fresh().markdown()
	var change func(name string, field func(*connectionSheet) reflect.Value)
	change = func(name string, field func(*connectionSheet) reflect.Value) {
		s := fresh()
		v := field(s)
		switch v.Kind() {
		case reflect.Pointer:
			change(name, func(s *connectionSheet) reflect.Value { return field(s).Elem() })
			return
		case reflect.Struct:
			for i := range v.NumField() {
				change(name+"."+v.Type().Field(i).Name, func(s *connectionSheet) reflect.Value { return field(s).Field(i) })
			}
			return
		case reflect.Bool:
			v.SetBool(!v.Bool())
		case reflect.Int, reflect.Int64:
			v.SetInt(v.Int() + 1024)
		case reflect.String:
			word, ok := words[name]
			if !ok {
				word = "another"
			}
			v.SetString(word)
		case reflect.Slice:
			one := reflect.New(v.Type().Elem()).Elem()
			if one.Kind() == reflect.String {
				one.SetString("md5") // an old algorithm, and as good a name as any
			}
			v.Set(reflect.Append(v, one))
		case reflect.Map:
			v.Set(reflect.ValueOf(map[string]string{"X-Route": "another"}))
		default:
			t.Fatalf("%s is a %s, which is not changed here", name, v.Kind())
		}
		t.Run(name+" is on the page", func(t *testing.T) {
			if s.markdown() == before {
				t.Error("the page did not change")
			}
		})
	}
	change("AS2", func(s *connectionSheet) reflect.Value { return reflect.ValueOf(s).Elem().FieldByName("AS2") })
	change("AS4", func(s *connectionSheet) reflect.Value { return reflect.ValueOf(s).Elem().FieldByName("AS4") })
	change("Route", func(s *connectionSheet) reflect.Value { return reflect.ValueOf(s).Elem().FieldByName("Route") })
	t.Run("strict settings are stated", func(t *testing.T) {
		s := fresh()
		s.AS2.RSABits, s.AS2.CompressedMIC, s.AS2.Encryption, s.AS2.PSS = 1024, partners.AS2MICOfCompressed, "authenticated", true
		page := s.markdown()
		for _, want := range []string{"with at least 1024 bits", "covers the compressed part", "| Encryption | required, ", "in GCM mode only", "using RSASSA-PSS for an RSA key"} {
			if !strings.Contains(page, want) {
				t.Errorf("%q is not in\n%s", want, page)
			}
		}
	})
}
