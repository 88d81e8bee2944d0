//go:build integration

package trade_test

import (
	"context"
	"reflect"

	"github.com/edigw/edigw/gateway"
)

// This file lets the simulation also run on release 0.8, whose drifts do not settle, and whose decisions select neither
// messages nor an original.

func hasField(name string) bool {
	_, ok := reflect.TypeFor[gateway.Decision]().FieldByName(name)
	return ok
}

func setField(d *gateway.Decision, name string, value any) {
	field, v := reflect.ValueOf(d).Elem().FieldByName(name), reflect.ValueOf(value)
	if field.Kind() == reflect.Pointer {
		field.Set(reflect.New(v.Type()))
		field = field.Elem()
	}
	field.Set(v)
}

// settle closes the drifts that later messages have settled, as a server does in the background.
func (r *rig) settle() {
	g, ok := any(r.Gateway).(interface {
		SettleDrifts(context.Context) (bool, error)
	})
	for more := ok; more; {
		more = must(g.SettleDrifts(r.t.Context()))(r.t)
	}
}
