package lab

import (
	"bytes"
	"encoding/gob"
	"fmt"
	"reflect"
	"slices"
)

// As in labrpc, values travel as gob: labs rely on its rules, such as that an empty slice arrives
// as nil.
func encode(value any) []byte {
	checkExported(reflect.ValueOf(value), 8)
	encoder, isKept := encoders[reflect.TypeOf(value)]
	if !isKept {
		encoder.output = &bytes.Buffer{}
		encoder.Encoder = gob.NewEncoder(encoder.output)
	}
	if err := encoder.Encode(value); err != nil {
		abort("cannot send a %T: %v", value, err)
	}
	encoded := bytes.Clone(encoder.output.Bytes())
	delete(encoders, reflect.TypeOf(value))
	if start := startOfValue(encoded); start > 0 {
		encoder.output.Truncate(start)
		encoders[reflect.TypeOf(value)] = encoder
	}
	return encoded
}

// A new encoder or decoder costs more than the rest of a step. So one is kept for each type, and
// handles only the values of later messages that describe their types alike.
type keptEncoder struct {
	*gob.Encoder
	output *bytes.Buffer // begins with the descriptions
}

type decoderKey struct {
	into        reflect.Type
	description string
}

type keptDecoder struct {
	*gob.Decoder
	input *bytes.Reader
}

var (
	encoders = map[reflect.Type]keptEncoder{}
	decoders = map[decoderKey]keptDecoder{}
)

func decode(encoded []byte, into any) {
	start := startOfValue(encoded)
	key := decoderKey{reflect.TypeOf(into), string(encoded[:start])}
	decoder, isKept := decoders[key]
	if isKept {
		decoder.input.Reset(encoded[start:])
	} else {
		decoder.input = bytes.NewReader(encoded)
		decoder.Decoder = gob.NewDecoder(decoder.input)
	}
	if err := decoder.Decode(into); err != nil {
		abort("cannot read an RPC into a %T: %v; use the types of its handler", into, err)
	}
	if start > 0 {
		decoders[key] = decoder
	}
}

// startOfValue returns where the last block begins, if all before it describe types. Otherwise 0:
// the value describes a type within itself, as for a struct in an interface.
func startOfValue(encoded []byte) int {
	for rest := encoded; ; {
		length, block := gobNumber(rest)
		if id, _ := gobNumber(block); id%2 == 0 { // the sign is the last bit
			if length < len(block) {
				return 0
			}
			return len(encoded) - len(rest)
		}
		rest = block[length:]
	}
}

func gobNumber(encoded []byte) (number int, rest []byte) {
	if encoded[0] < 0x80 {
		return int(encoded[0]), encoded[1:]
	}
	end := 1 - int(int8(encoded[0]))
	for _, each := range encoded[1:end] {
		number = number<<8 | int(each)
	}
	return number, encoded[end:]
}

// Perhaps only its sender needs a lower-case field, so it fails nothing.
var (
	lostFields  []string
	onFieldLost = func(warning string) { fmt.Println(warning) }
)

func noteLost(name string) {
	if !slices.Contains(lostFields, name) {
		lostFields = append(lostFields, name)
		onFieldLost("The RPC field " + name + " never arrives: begin its name with a capital.")
	}
}

// checkExported notes the values that gob would drop.
func checkExported(value reflect.Value, depth int) {
	if depth == 0 {
		return
	}
	switch value.Kind() {
	case reflect.Pointer, reflect.Interface:
		checkExported(value.Elem(), depth-1)
	case reflect.Slice:
		for i := range value.Len() {
			checkExported(value.Index(i), depth-1)
		}
	case reflect.Struct:
		for i := range value.NumField() {
			if field := value.Field(i); field.CanInterface() {
				checkExported(field, depth-1)
			} else if !field.IsZero() && !encodesItself(value.Type()) {
				noteLost(value.Type().Name() + "." + value.Type().Field(i).Name)
			}
		}
	}
}

func encodesItself(kind reflect.Type) bool {
	return reflect.PointerTo(kind).Implements(reflect.TypeFor[gob.GobEncoder]())
}
