package strategy_test

import (
	"reflect"
	"testing"

	"github.com/lockchaos/simrun/sim/adapter"
	"github.com/lockchaos/simrun/sim/internal/strategy"
)

// A field that Of forgets would be ignored without a word.
func TestOfCopiesEachField(t *testing.T) {
	for field := range reflect.TypeFor[adapter.Strategy]().Fields() {
		var public adapter.Strategy
		fill(reflect.ValueOf(&public).Elem().FieldByIndex(field.Index))
		got := reflect.ValueOf(strategy.Of(public))
		if !got.FieldByName(field.Name).IsValid() {
			t.Errorf("strategy.Strategy lacks the field %s", field.Name)
		}
		for other, value := range got.Fields() {
			if isSet := !value.IsZero(); isSet != (other.Name == field.Name) {
				t.Errorf("with only %s set, Of sets %s: %t", field.Name, other.Name, isSet)
			}
		}
	}
}

// fill gives v a value other than zero.
func fill(v reflect.Value) {
	switch v.Kind() {
	case reflect.Bool:
		v.SetBool(true)
	case reflect.String:
		v.SetString("x")
	case reflect.Slice:
		v.Grow(1)
	case reflect.Func:
		v.Set(reflect.MakeFunc(v.Type(), nil))
	case reflect.Struct:
		fill(v.Field(0))
	default:
		v.SetInt(1)
	}
}
