package lab

import (
	"bytes"
	"encoding/gob"
	"encoding/json"
	"reflect"
	"strings"
	"time"
)

// What the labs of all years have in common.
type (
	raft interface {
		GetState() (int, bool)
		Start(command any) (int, int, bool)
	}
	persister interface {
		ReadRaftState() []byte
		ReadSnapshot() []byte
	}
)

type disk struct {
	State    []byte `json:"state"`
	Snapshot []byte `json:"snapshot"`
}

// A server is one Raft, with the key-value service above it.
type server struct {
	raft      raft
	persister persister
	peers     map[any]int // by their *ClientEnd

	snapshotInterval int // 0: never
	values           map[string]string
	applied, saved   int // the last index in values, and in a snapshot
	onApplied        func(index int, command any)
	onRestored       func()
}

func (s *server) start(me, servers int, stored disk) {
	takes := makeRaft.Type().In
	peers := reflect.MakeSlice(takes(0), servers, servers)
	s.peers, s.values = map[any]int{}, map[string]string{}
	for i := range servers {
		peers.Index(i).Set(reflect.New(takes(0).Elem().Elem()))
		s.peers[peers.Index(i).Interface()] = i
	}
	s.persister = reflect.New(takes(2).Elem()).Interface().(persister)
	switch given := s.persister.(type) {
	case interface{ Save(_, _ []byte) }:
		given.Save(stored.State, stored.Snapshot)
	case interface{ SaveStateAndSnapshot(_, _ []byte) }:
		given.SaveStateAndSnapshot(stored.State, stored.Snapshot)
	default:
		abort("has a Persister without Save or SaveStateAndSnapshot; restore the course's persister.go")
	}
	if len(stored.Snapshot) > 0 {
		s.restore(stored.Snapshot)
	}
	channel := reflect.MakeChan(reflect.ChanOf(reflect.BothDir, takes(3).Elem()), 0)
	await("Make", func() {
		arguments := []reflect.Value{peers, reflect.ValueOf(me), reflect.ValueOf(s.persister), channel}
		s.raft = makeRaft.Call(arguments)[0].Interface().(raft)
	})
	go func() {
		for message := range channel.Seq() {
			s.apply(message)
		}
	}()
	settle()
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

func fieldOf[T any](message reflect.Value, name string) (value T) {
	if field := message.FieldByName(name); field.IsValid() {
		value, _ = field.Interface().(T)
	}
	return value
}

// Like the course's tester, it reads no further message until Snapshot has returned.
func (s *server) apply(message reflect.Value) {
	if fieldOf[bool](message, "SnapshotValid") {
		s.install(fieldOf[int](message, "SnapshotTerm"), fieldOf[int](message, "SnapshotIndex"),
			fieldOf[[]byte](message, "Snapshot"))
		return
	}
	if !fieldOf[bool](message, "CommandValid") {
		return
	}
	s.applied = fieldOf[int](message, "CommandIndex")
	if key, value, isOurs := strings.Cut(fieldOf[string](message, "Command"), "="); isOurs {
		s.values[key] = value
	}
	s.onApplied(s.applied, fieldOf[any](message, "Command"))
	compacting, canCompact := s.raft.(interface{ Snapshot(int, []byte) })
	if canCompact && s.snapshotInterval > 0 && s.applied >= s.saved+s.snapshotInterval {
		s.saved = s.applied
		compacting.Snapshot(s.applied, s.snapshot())
	}
}

func (s *server) install(term, index int, snapshot []byte) {
	if index <= 0 && len(snapshot) == 0 {
		return // some labs pass on the empty one of their first start
	}
	asking, asks := s.raft.(interface{ CondInstallSnapshot(_, _ int, _ []byte) bool })
	if !asks || asking.CondInstallSnapshot(term, index, snapshot) {
		s.restore(snapshot)
	}
}

// As in the course's tester, it begins with its index, which some labs read.
func (s *server) snapshot() []byte {
	var buffer bytes.Buffer
	check(gob.NewEncoder(&buffer).Encode(s.applied))
	check(json.NewEncoder(&buffer).Encode(s.values))
	return buffer.Bytes()
}

func (s *server) restore(snapshot []byte) {
	buffer := bytes.NewBuffer(snapshot)
	clear(s.values)
	if gob.NewDecoder(buffer).Decode(&s.applied) != nil ||
		json.Unmarshal(buffer.Bytes(), &s.values) != nil {
		abort("gives the service a snapshot of %d bytes that no service has made; pass the latest "+
			"snapshot to each Save and InstallSnapshot, also after a restart", len(snapshot))
	}
	s.saved = s.applied
	s.onRestored()
}

// handle runs the handler of an RPC, and returns its reply.
func (s *server) handle(method string, args []byte) any {
	handler := reflect.ValueOf(s.raft).MethodByName(method)
	argument, reply := reflect.New(handler.Type().In(0)), reflect.New(handler.Type().In(1).Elem())
	decode(args, argument.Interface())
	handler.Call([]reflect.Value{argument.Elem(), reply})
	return reply.Interface()
}

// handlerOf takes a name such as "Raft.RequestVote", and ends the server if it has no such handler.
func (s *server) handlerOf(name string) string {
	for s.raft == nil {
		time.Sleep(time.Millisecond) // Make has not returned yet
	}
	method := name[strings.LastIndex(name, ".")+1:]
	handler, exists := reflect.TypeOf(s.raft).MethodByName(method)
	if !exists || handler.Type.NumIn() != 3 || handler.Type.In(2).Kind() != reflect.Pointer {
		abort("calls %q at %s, but has no such handler; it needs a capital, and a pointer as reply",
			name, here())
	}
	return method
}
