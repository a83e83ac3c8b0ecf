package lab

import (
	"fmt"
	"os"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"
)

// As in the course's tests of snapshots.
const maxRaftState = 1000

// serviceErrors returns what the compiler has said of the key-value lab, in one line.
func serviceErrors() string {
	text, _ := os.ReadFile("service-errors")
	lines := strings.Split(strings.TrimSpace(string(text)), "\n")
	lines = slices.DeleteFunc(lines, func(line string) bool { return strings.HasPrefix(line, "#") })
	return strings.Join(lines[:min(len(lines), 3)], "; ")
}

// Since 2025, Put takes a version, and MakeClerk the servers' names.
func hasVersions() bool {
	return code.MakeClerk != nil && takes(code.MakeClerk, reflect.Pointer, reflect.Slice)
}

// startService takes -1 for a service without snapshots.
func (s *server) startService(me, servers int, stored disk, maxState int) {
	if code.StartKVServer == nil && serviceErrors() == "" {
		abort("cannot run this test, since the directory has no key-value lab")
	} else if code.StartKVServer == nil {
		abort("cannot run the key-value lab, which does not build: %s", serviceErrors())
	}
	hasGroup := takes(code.StartKVServer, reflect.Slice, reflect.Int, reflect.Int, reflect.Pointer,
		reflect.Int)
	if !hasGroup && !takes(code.StartKVServer, reflect.Slice, reflect.Int, reflect.Pointer, reflect.Int) {
		abort("has a StartKVServer that the course's tests cannot call; restore its parameters")
	}
	start := reflect.ValueOf(code.StartKVServer)
	parameter, count := start.Type().In, start.Type().NumIn()
	arguments := []reflect.Value{endsOf(parameter(0), me, servers), reflect.ValueOf(me),
		s.newPersister(parameter(count-2), stored), reflect.ValueOf(maxState)}
	if hasGroup {
		arguments = slices.Insert(arguments, 1, reflect.Zero(parameter(1)))
	}
	await("StartKVServer", func() { s.setServices(start.Call(arguments)[0]) })
}

// As in the course's tester, a server has its Raft in the field rf, or comes in a list with it.
func (s *server) setServices(made reflect.Value) {
	var all []reflect.Value
	if made.Kind() == reflect.Slice {
		for _, each := range made.Seq2() {
			all = append(all, each.Elem())
		}
	} else if rf := made.Elem().FieldByName("rf"); rf.IsValid() {
		all = []reflect.Value{made, reflect.NewAt(rf.Type(), rf.Addr().UnsafePointer()).Elem()}
	}
	if len(all) < 2 || !all[len(all)-1].IsValid() {
		abort("has a StartKVServer without a Raft; return it last, or keep it in the field rf")
	}
	s.services = map[string]reflect.Value{}
	for _, each := range all {
		s.services[followed(each).Type().Name()] = each
	}
	s.setRaft(all[len(all)-1].Interface())
}

type clerk struct{ reflect.Value }

func newClerk(servers int) clerk {
	time.Sleep(time.Microsecond) // its id may be the time
	if code.MakeClerk == nil || !hasVersions() && !takes(code.MakeClerk, reflect.Slice) {
		abort("has a MakeClerk that the course's tests cannot call; restore its parameters")
	}
	makeClerk := reflect.ValueOf(code.MakeClerk)
	first := makeClerk.Type().In(0)
	if !hasVersions() {
		return clerk{makeClerk.Call([]reflect.Value{endsOf(first, -1, servers)})[0]}
	}
	var names []string
	for to := range servers {
		names = append(names, fmt.Sprint("server-0-", to))
		routes[names[to]] = route{-1, to}
	}
	return clerk{makeClerk.Call([]reflect.Value{reflect.New(first.Elem()), reflect.ValueOf(names)})[0]}
}

// call takes such as "Put", "x", "[7]", "3". It returns the results as the grader reads them.
func (c clerk) call(name string, words []string) (result any) {
	method := c.MethodByName(name)
	if !method.IsValid() || method.Type().NumIn() != len(words) {
		abort("has no Clerk.%s with %d parameters; restore that of the course", name, len(words))
	}
	var arguments []reflect.Value
	for i, word := range words {
		argument := reflect.ValueOf(word)
		if method.Type().In(i).Kind() != reflect.String {
			version, _ := strconv.ParseUint(word, 10, 64)
			argument = reflect.ValueOf(version)
		}
		arguments = append(arguments, argument.Convert(method.Type().In(i)))
	}
	results := method.Call(arguments)
	switch {
	case hasVersions() && name == "Get":
		if errorOf(name, results[2], "OK", "ErrNoKey") == "ErrNoKey" {
			return " 0"
		}
		return fmt.Sprint(results[0].String(), " ", numberOf(results[1]))
	case hasVersions():
		return errorOf(name, results[0], "OK", "ErrNoKey", "ErrVersion", "ErrMaybe")
	case name == "Get":
		return results[0].String()
	}
	return nil
}

func errorOf(method string, result reflect.Value, allowed ...string) string {
	if !slices.Contains(allowed, result.String()) {
		abort("has a Clerk.%s that returned %q; a clerk tries again until it has one of %s", method,
			result.String(), strings.Join(allowed, ", "))
	}
	return result.String()
}

// clerks runs the commands of the grader, such as "c1 Get x" (autograder/clerks.h).
type clerks struct {
	servers int
	byName  map[string]clerk
	latest  map[string]chan struct{} // each is closed when that clerk's last call has returned
}

func (all *clerks) begin(id int64, command string) {
	words := strings.Fields(command)
	if len(words) < 3 {
		abort("cannot run %q; a clerk's command is such as: c1 Get x", command)
	}
	name, done := words[0], make(chan struct{})
	previous := all.latest[name]
	all.latest[name] = done
	if previous == nil {
		await("MakeClerk", func() { all.byName[name] = newClerk(all.servers) })
	}
	go func() {
		if previous != nil {
			<-previous
		}
		write(object{"type": "reply", "id": id, "value": all.byName[name].call(words[1], words[2:])})
		close(done)
	}()
}
