package lab

import (
	"reflect"
	"slices"
	"strings"
)

// A field is a way from the Raft to a value: through fields, pointers, and first elements of
// lists.
type field struct {
	Name  string
	Steps []int
}

func followed(value reflect.Value) reflect.Value {
	for value.Kind() == reflect.Pointer || value.Kind() == reflect.Interface {
		value = value.Elem()
	}
	return value
}

// in returns the zero Value if the way ends early.
func (f field) in(value reflect.Value) reflect.Value {
	for _, step := range f.Steps {
		switch value = followed(value); {
		case value.Kind() == reflect.Struct && step < value.NumField():
			value = value.Field(step)
		case value.Kind() == reflect.Slice && step < value.Len():
			value = value.Index(step)
		case isList(value) && step < value.Len():
			value = elementsOf(value)[step]
		default:
			return reflect.Value{}
		}
	}
	return followed(value)
}

// A list is a slice, or a map by numbers.
func isList(value reflect.Value) bool {
	return value.Kind() == reflect.Slice ||
		value.Kind() == reflect.Map && isNumber(reflect.Zero(value.Type().Key()))
}

func isNumber(value reflect.Value) bool { return value.CanInt() || value.CanUint() }

// elementsOf is empty for what is no list.
func elementsOf(value reflect.Value) (elements []reflect.Value) {
	if value.Kind() == reflect.Slice {
		for i := range value.Len() {
			elements = append(elements, value.Index(i))
		}
	} else if isList(value) {
		keys := value.MapKeys()
		slices.SortFunc(keys, func(a, b reflect.Value) int { return numberOf(a) - numberOf(b) })
		for _, key := range keys {
			elements = append(elements, value.MapIndex(key))
		}
	}
	return elements
}

// numberOf returns -1 for what is no number, such as the target of nil.
func numberOf(value reflect.Value) int {
	if value.CanInt() {
		return int(value.Int())
	}
	if value.CanUint() {
		return int(value.Uint())
	}
	return -1
}

// walk visits the numbers, strings and lists below a value.
func (f field) walk(value reflect.Value, visit func(field, reflect.Value)) {
	below := func(name string, step int) field {
		return field{strings.TrimPrefix(f.Name+name, "."), append(slices.Clone(f.Steps), step)}
	}
	switch value = followed(value); {
	case len(f.Steps) > 4:
	case len(f.Steps) > 0 && value.IsValid() && value.Type().Name() == "Raft": // a pointer back
	case value.Kind() == reflect.Struct:
		for i := range value.NumField() {
			name := "." + value.Type().Field(i).Name
			if value.Type().PkgPath() == "sync/atomic" {
				name = ""
			}
			below(name, i).walk(value.Field(i), visit)
		}
	case isList(value):
		if all := elementsOf(value); len(all) > 0 && followed(all[0]).Kind() == reflect.Struct {
			visit(f, value)
			below("[0]", 0).walk(all[0], visit)
		}
	case isNumber(value) || value.Kind() == reflect.String:
		visit(f, value)
	}
}
