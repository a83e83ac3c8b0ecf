package lab

import (
	"bytes"
	"encoding/gob"
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
)

// As in labrpc, values travel as gob: labs rely on its rules, such as that an empty slice arrives
// as nil.
func encode(value any) []byte {
	checkExported(reflect.ValueOf(value), 8)
	var buffer bytes.Buffer
	if err := gob.NewEncoder(&buffer).Encode(value); err != nil {
		abort("cannot send a %T: %v", value, err)
	}
	return buffer.Bytes()
}

func decode(encoded []byte, into any) {
	if err := gob.NewDecoder(bytes.NewReader(encoded)).Decode(into); err != nil {
		abort("cannot read an RPC into a %T: %v; use the types of its handler", into, err)
	}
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

// A packet is a request or a reply.
type packet struct {
	Method  string `json:"method"`
	ID      int64  `json:"id"`
	IsReply bool   `json:"isReply"`
	Gob     []byte `json:"gob"`
}

// bodyOf puts the value's fields before the packet, so that stories can show them.
func bodyOf(sent packet, value any) json.RawMessage {
	sent.Gob = encode(value)
	body := []byte(`{"type":"` + sent.Method)
	if sent.IsReply {
		body = append(body, "Reply"...)
	}
	body = append(body, `",`...)
	if fields, _ := json.Marshal(value); bytes.HasPrefix(fields, []byte(`{"`)) {
		body = append(append(body, fields[1:len(fields)-1]...), ',')
	}
	rest, err := json.Marshal(object{"_rpc": sent})
	check(err)
	return append(body, rest[1:]...)
}
