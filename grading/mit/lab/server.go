package lab

import (
	"reflect"
	"slices"
	"strings"
	"time"
)

// What the Rafts of all years have in common.
type raft interface {
	GetState() (int, bool)
	Start(command any) (int, int, bool)
}

type disk struct {
	State    []byte `json:"state"`
	Snapshot []byte `json:"snapshot"`
}

// A server is one Raft, below the adapter's state machine or the lab's key-value service.
type server struct {
	machine
	raft      raft
	persister any
	services  map[string]reflect.Value // besides the Raft, by the names of their types
}

// A route is where a *ClientEnd leads, or a server's name. A clerk's come from -1.
type route struct{ from, to int }

var routes = map[any]route{}

// endsOf returns a slice of this type, with an end to each server.
func endsOf(slice reflect.Type, from, servers int) reflect.Value {
	ends := reflect.MakeSlice(slice, servers, servers)
	for to := range servers {
		ends.Index(to).Set(reflect.New(slice.Elem().Elem()))
		routes[ends.Index(to).Interface()] = route{from, to}
	}
	return ends
}

// takes tells whether a function has a result, and parameters of these kinds.
func takes(function any, kinds ...reflect.Kind) bool {
	signature := reflect.TypeOf(function)
	if signature.Kind() != reflect.Func || signature.NumOut() != 1 {
		return false
	}
	var found []reflect.Kind
	for i := range signature.NumIn() {
		if !signature.IsVariadic() || i < signature.NumIn()-1 {
			found = append(found, signature.In(i).Kind())
		}
	}
	return slices.Equal(found, kinds)
}

func (s *server) start(me, servers int, stored disk) {
	if !takes(code.Make, reflect.Slice, reflect.Int, reflect.Pointer, reflect.Chan) {
		abort("has a Make that the course's tests cannot call; restore its parameters (peers, me, " +
			"persister, applyCh), and its one result")
	}
	parameter := reflect.TypeOf(code.Make).In
	s.restoreStored(stored.Snapshot)
	channel := reflect.MakeChan(reflect.ChanOf(reflect.BothDir, parameter(3).Elem()), 0)
	arguments := []reflect.Value{endsOf(parameter(0), me, servers),
		reflect.ValueOf(me).Convert(parameter(1)), s.newPersister(parameter(2), stored), channel}
	await("Make", func() { s.setRaft(reflect.ValueOf(code.Make).Call(arguments)[0].Interface()) })
	go func() {
		for message := range channel.Seq() {
			s.apply(s.raft, followed(message))
		}
	}()
	settle()
}

func (s *server) setRaft(made any) {
	var isRaft bool
	if s.raft, isRaft = made.(raft); !isRaft {
		abort("has a Raft that the course's tests cannot call; restore GetState() (int, bool) and " +
			"Start(command interface{}) (int, int, bool)")
	}
}

func (s *server) newPersister(pointer reflect.Type, stored disk) reflect.Value {
	if code.Persister != nil && pointer != reflect.TypeOf(code.Persister) {
		abort("takes a %v as its persister; take the course's %T", pointer, code.Persister)
	}
	made := reflect.New(pointer.Elem())
	s.persister = made.Interface()
	switch given := s.persister.(type) {
	case interface{ Save(_, _ []byte) }:
		given.Save(stored.State, stored.Snapshot)
	case interface{ SaveStateAndSnapshot(_, _ []byte) }:
		given.SaveStateAndSnapshot(stored.State, stored.Snapshot)
	case interface{ SaveRaftState([]byte) }:
		if snapshots, has := given.(interface{ SaveSnapshot([]byte) }); has {
			snapshots.SaveSnapshot(stored.Snapshot)
		}
		given.SaveRaftState(stored.State)
	default:
		abort("has a Persister without Save or SaveRaftState; restore the course's persister.go")
	}
	return made
}

func (s *server) persisted() (now disk) {
	if given, has := s.persister.(interface{ ReadRaftState() []byte }); has {
		now.State = given.ReadRaftState()
	}
	if given, has := s.persister.(interface{ ReadSnapshot() []byte }); has {
		now.Snapshot = given.ReadSnapshot()
	}
	return now
}

// await runs a function of the lab. If that waits for a sleeper, the lab's clock runs ahead.
func await(name string, function func()) {
	var goroutine uint64
	isDone := false
	go func() {
		goroutine = goroutineID()
		function()
		isDone = true
	}()
	settle()
	for start := time.Now(); !isDone; settle() {
		if time.Since(start) > 5*time.Second {
			abortStuck(name, goroutine)
		}
		time.Sleep(time.Millisecond)
	}
}

func (s *server) getState() (term int, leads bool) {
	await("GetState", func() { term, leads = s.raft.GetState() })
	return term, leads
}

func serviceAndMethodOf(name string) (string, string) {
	dot := strings.LastIndex(name, ".")
	return name[:max(dot, 0)], name[dot+1:]
}

// handle runs the handler of an RPC, such as "Raft.RequestVote", and returns its reply.
func (s *server) handle(name string, args []byte) any {
	service, method := serviceAndMethodOf(name)
	receiver, isKnown := s.services[service]
	if !isKnown {
		receiver = reflect.ValueOf(s.raft)
	}
	handler := receiver.MethodByName(method)
	if !handler.IsValid() || handler.Type().NumIn() != 2 ||
		handler.Type().In(1).Kind() != reflect.Pointer {
		abort("gets the call %q, but has no such handler; it needs a capital, and a pointer as reply",
			name)
	}
	argument, reply := reflect.New(handler.Type().In(0)), reflect.New(handler.Type().In(1).Elem())
	decode(args, argument.Interface())
	handler.Call([]reflect.Value{argument.Elem(), reply})
	return reply.Interface()
}
