package adapter

import (
	"errors"
	"maps"
	"reflect"
	"testing"

	"github.com/edigw/edigw/internal/outbound/targets"
)

var example = Kind{Name: "example", Fields: []Field{
	{Name: "url", Type: URL, Required: true, Place: true},
	{Name: "user", Type: Text},
	{Name: "password", Type: Secret},
	{Name: "mode", Type: Choice, Choices: []string{"draft", "post"}, Default: "draft"},
	{Name: "wait", Type: Duration},
}}

func TestCompleteNamesTheInvalidSetting(t *testing.T) {
	guard, err := targets.NewGuard(nil)
	if err != nil {
		t.Fatal(err)
	}
	const url = "https://erp.example/invoices/{id}"
	for _, c := range []struct {
		field string
		given Settings
	}{
		{"url", Settings{}},
		{"url", Settings{"url": "erp.example"}},
		{"url", Settings{"url": "http://erp.example"}},
		{"url", Settings{"url": "https://me:secret@erp.example"}},
		{"usr", Settings{"url": url, "usr": "me"}},
		{"user", Settings{"url": url, "user": "a\nb"}},
		{"password", Settings{"url": url, "password": "The Secret"}},
		{"mode", Settings{"url": url, "mode": "pay"}},
		{"wait", Settings{"url": url, "wait": "soon"}},
	} {
		_, err := example.Complete(c.given, Env{Guard: guard})
		if fault, ok := errors.AsType[*SettingError](err); !ok || fault.Field != c.field {
			t.Errorf("%v: got %v, want an error for %s", c.given, err, c.field)
		}
	}
	got, err := example.Complete(Settings{"url": " " + url, "user": ""}, Env{Guard: guard})
	if want := (Settings{"url": url, "mode": "draft"}); err != nil || !maps.Equal(got, want) {
		t.Errorf("got %v, %v; want %v", got, err, want)
	}
}

func TestAnotherURLIsAnotherPlaceAndEndpoint(t *testing.T) {
	base := Settings{"url": "https://a.example", "user": "me", "password": "stored:password"}
	for field, same := range map[string]bool{"url": false, "user": true} {
		changed := maps.Clone(base)
		changed[field] += "x"
		if got := example.Place(base) == example.Place(changed); got != same {
			t.Errorf("another %s: same place is %v", field, got)
		}
		if got := example.Secrets(base)[0] == example.Secrets(changed)[0]; got != same {
			t.Errorf("another %s: same endpoint is %v", field, got)
		}
	}
}

func TestThePaymentMeansSettingKeepsStoredSecrets(t *testing.T) {
	k := Kind{Name: "http", Fields: []Field{{Name: "token", Type: Secret}, PaymentMeansField}}
	without := k.Secrets(Settings{"token": "stored:token"})
	if with := k.Secrets(Settings{"token": "stored:token", PaymentMeansField.Name: "on"}); len(with) != 1 || !reflect.DeepEqual(with, without) {
		t.Errorf("got %v, want %v", with, without)
	}
}
