package lab

import (
	"bytes"
	"encoding/gob"
	"encoding/json"
	"reflect"
	"strings"
)

// A machine reads applyCh in the place of the course's tester.
type machine struct {
	contents
	snapshotInterval int // 0: never
	saved            int // the last index in a snapshot
	onApplied        func(index int, command any)
	onRestored       func()
}

type contents struct {
	Applied int // the last index in Values
	Values  map[string]string
}

const snapshotMark = "raftlab snapshot"

func fieldOf[T any](message reflect.Value, name string) (value T, exists bool) {
	if field := message.FieldByName(name); field.IsValid() {
		return reflect.TypeAssert[T](field)
	}
	return value, false
}

func valueOf[T any](message reflect.Value, name string) T {
	value, _ := fieldOf[T](message, name)
	return value
}

// Like the course's tester, it reads no further message until Snapshot has returned.
func (m *machine) apply(rf raft, message reflect.Value) {
	if valueOf[bool](message, "SnapshotValid") {
		m.install(rf, valueOf[int](message, "SnapshotTerm"), valueOf[int](message, "SnapshotIndex"),
			valueOf[[]byte](message, "Snapshot"))
		return
	}
	index := "CommandIndex"
	isCommand, hasFlag := fieldOf[bool](message, "CommandValid")
	if !hasFlag { // as until 2017
		index, isCommand = "Index", !valueOf[bool](message, "UseSnapshot")
	}
	if !isCommand {
		return
	}
	m.Applied = valueOf[int](message, index)
	command := valueOf[any](message, "Command")
	if text, isText := command.(string); isText {
		if key, value, isOurs := strings.Cut(text, "="); isOurs {
			m.Values[key] = value
		}
	}
	m.onApplied(m.Applied, command)
	compacting, canCompact := rf.(interface{ Snapshot(int, []byte) })
	if canCompact && m.snapshotInterval > 0 && m.Applied >= m.saved+m.snapshotInterval {
		m.saved = m.Applied
		compacting.Snapshot(m.Applied, m.snapshot())
	}
}

func (m *machine) install(rf raft, term, index int, snapshot []byte) {
	if index <= 0 && len(snapshot) == 0 {
		return // some labs pass on the empty one of their first start
	}
	asking, asks := rf.(interface{ CondInstallSnapshot(_, _ int, _ []byte) bool })
	if asks && !asking.CondInstallSnapshot(term, index, snapshot) {
		return
	}
	found, isFound := contentsIn(snapshot)
	if !isFound || !bytes.Equal(found.snapshot(), snapshot) {
		abort("sends a snapshot of %d bytes on applyCh that no service has made; keep the bytes that "+
			"Snapshot gets, and pass them to each Save and InstallSnapshot, also after a restart",
			len(snapshot))
	}
	m.restore(found)
}

// restoreStored also finds a snapshot that the lab has wrapped in data of its own. Without one,
// Raft has to send it on applyCh.
func (m *machine) restoreStored(stored []byte) {
	m.Values = map[string]string{}
	if found, isFound := contentsIn(stored); isFound {
		m.restore(found)
	}
}

func (m *machine) restore(found contents) {
	m.contents, m.saved = found, found.Applied
	m.onRestored()
}

// As in the course's tester, it begins with its index, which some labs read.
func (c contents) snapshot() []byte {
	var buffer bytes.Buffer
	check(gob.NewEncoder(&buffer).Encode(c.Applied))
	buffer.WriteString(snapshotMark)
	check(json.NewEncoder(&buffer).Encode(c))
	return buffer.Bytes()
}

func contentsIn(snapshot []byte) (found contents, isFound bool) {
	_, rest, _ := bytes.Cut(snapshot, []byte(snapshotMark))
	err := json.NewDecoder(bytes.NewReader(rest)).Decode(&found)
	return found, err == nil
}
