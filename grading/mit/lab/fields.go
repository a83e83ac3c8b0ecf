package lab

import (
	"reflect"
	"slices"
	"strconv"
	"strings"
)

// A field is a way from the Raft to a value: through fields, pointers, and first elements of
// slices.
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
		default:
			return reflect.Value{}
		}
	}
	return followed(value)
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

func textOf(value reflect.Value) string {
	if value.Kind() == reflect.String {
		return value.String()
	}
	return strconv.Itoa(numberOf(value))
}

// walk visits the numbers, strings and slices below a value.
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
	case value.Kind() == reflect.Slice:
		visit(f, value)
		if value.Len() > 0 && followed(value.Index(0)).Kind() == reflect.Struct {
			below("[0]", 0).walk(value.Index(0), visit)
		}
	case value.CanInt() || value.CanUint() || value.Kind() == reflect.String:
		visit(f, value)
	}
}

// termFieldOf returns the only number of an entry whose name has "term", or nil.
func termFieldOf(entry reflect.Value) *field {
	var found []field
	field{}.walk(entry, func(each field, value reflect.Value) {
		if (value.CanInt() || value.CanUint()) && strings.Contains(strings.ToLower(each.Name), "term") {
			found = append(found, each)
		}
	})
	if len(found) != 1 {
		return nil
	}
	return &found[0]
}
