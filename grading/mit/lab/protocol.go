package lab

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"
)

const entriesPerSnapshot = 25

// An openCall waits for its reply. Its channel is closed if none comes.
type openCall struct {
	id, failsAt int64
	peer        int
	reply       chan []byte
}

type runningHandler struct {
	method    string
	goroutine uint64
	since     int64
}

// A host connects one server to the grader, or all clerks. Its times are milliseconds.
type host struct {
	server
	profile  profile
	names    []string
	stored   disk
	lastTick int64 // by the grader's clock
	uptime   int64 // without pauses
	woken    int64 // by the last tick
	lastCall int64
	calls    []openCall
	handlers []runningHandler
	part     string
	clerks   *clerks // nil in a server
	campaign campaign
	reported *state
}

// serve takes the descriptor of the first line, if restart has left one.
func serve(seed *uint64, firstLine string) {
	h := &host{profile: loadProfile()}
	source := io.Reader(os.Stdin)
	if descriptor, err := strconv.Atoi(firstLine); err == nil {
		file := os.NewFile(uintptr(descriptor), "init")
		text, err := io.ReadAll(file)
		check(errors.Join(err, file.Close()))
		source = io.MultiReader(bytes.NewReader(text), source)
	}
	lines := bufio.NewReaderSize(source, 1<<16)
	for steps := 1; ; steps++ {
		text, err := lines.ReadBytes('\n')
		if err != nil {
			return
		}
		line := parse(text)
		if line.Type == "init" && steps > 1 {
			restart(text)
		}
		h.step(line, seed)
		if steps%32 == 0 {
			collectGarbage()
		}
	}
}

// restart lets a new run of this program take the line. That costs less than a new process, which
// may need a sandbox.
func restart(line []byte) {
	file, err := os.CreateTemp(".", "init")
	check(err)
	_, err = file.WriteAt(line, 0)
	check(errors.Join(err, os.Remove(file.Name())))
	descriptor, err := syscall.Dup(int(file.Fd()))
	check(err)
	check(syscall.Exec(program, []string{program, "serve", strconv.Itoa(descriptor)}, os.Environ()))
}

func (h *host) step(line input, seed *uint64) {
	if line.Type != "time" && line.Type != "init" {
		h.pass(min(line.Now-h.lastTick, h.idleTime()-1))
		// A pause that has just ended must not count against a timer that this line resets.
		h.lastTick = max(h.lastTick, line.Now-h.timeout()/10)
	}
	if h.runsService() && line.Type != "time" {
		time.Sleep(time.Microsecond) // the id of a request may be the time
	}
	switch {
	case line.Type == "init":
		*seed = uint64(line.Seed)
		h.init(line)
	case line.Type == "time":
		h.tick(line.Now)
	case line.Type == "message":
		h.receive(line.From, line.packet)
	case line.Type == "command" && h.clerks != nil:
		h.clerks.begin(line.ID, line.Command)
	case line.Type == "command" && !h.runsService():
		go h.raft.Start(line.Command)
	}
	settle()
	write(h.done(line.packet))
	check(output.Flush())
}

type doneLine struct {
	Type  string `json:"type"`
	Wake  int64  `json:"wake"`
	State *state `json:"state,omitzero"`
}

// The grader keeps a state until it gets another.
func (h *host) done(received packet) doneLine {
	line := doneLine{Type: "done"}
	if h.clerks == nil {
		if now := h.state(received); !reflect.DeepEqual(&now, h.reported) {
			h.reported, line.State = &now, &now
		}
	}
	line.Wake = h.wake()
	return line
}

func (h *host) runsService() bool { return strings.HasPrefix(h.part, "kv") }

// As in the course's tests, only the parts about snapshots take any.
func (h *host) init(line input) {
	p := h.profile
	write(object{"type": "ready", "reusable": true, "election": p.Election, "snapshots": p.Snapshots,
		"clerks": p.Clerks, "serviceSnapshots": p.ServiceSnapshots})
	// A lab may draw from the clock, and a late reply must fit no call after a restart.
	time.Sleep(time.Duration(line.Now)*time.Millisecond + time.Duration(line.Seed))
	h.names, h.stored, h.lastTick, h.lastCall = line.Nodes, line.Stored, line.Now, line.Seed<<20
	h.part, Call, OnSave = line.Part, h.call, h.store
	if p.Snapshots && (h.part == "D" || h.part == "") {
		h.snapshotInterval = entriesPerSnapshot
	}
	h.onApplied = func(index int, command any) {
		write(object{"type": "applied", "index": index, "command": fmt.Sprint(command)})
	}
	h.onRestored = func() { write(object{"type": "restored", "index": h.Applied, "state": h.Values}) }
	switch me, last := slices.Index(h.names, line.Node), len(h.names)-1; {
	case !h.runsService():
		h.start(me, len(h.names), h.stored)
	case me == last:
		h.clerks = &clerks{last, map[string]clerk{}, map[string]chan struct{}{}}
	case h.part == "kv":
		h.startService(me, last, h.stored, -1)
	default:
		h.startService(me, last, h.stored, maxRaftState)
	}
}

func (h *host) store() {
	now, changes := h.persisted(), object{}
	if !bytes.Equal(now.State, h.stored.State) {
		changes["state"] = now.State
	}
	if !bytes.Equal(now.Snapshot, h.stored.Snapshot) {
		changes["snapshot"] = now.Snapshot
	}
	if h.stored = now; len(changes) > 0 {
		write(object{"type": "store", "set": changes})
	}
}

func (h *host) timeout() int64 { return h.profile.Election[1] }

func (h *host) idleTime() int64 { return time.Duration(idleNanoseconds()).Milliseconds() }

// wake asks for no tick in which nothing is due, and for at most thirty in a timeout.
func (h *host) wake() int64 {
	idle := min(h.idleTime()+1, h.timeout())
	for _, call := range h.calls {
		idle = min(idle, call.failsAt-h.uptime)
	}
	return max(h.lastTick+idle, h.woken+h.timeout()/30)
}

func (h *host) pass(milliseconds int64) {
	if milliseconds > 0 {
		time.Sleep(time.Duration(milliseconds) * time.Millisecond)
		h.lastTick += milliseconds
		h.uptime += milliseconds
	}
}

// The lab's timers run out only here, so each step has one cause. After a pause it moves until the lab
// acts: a process that wakes does not hold all the elections that it has missed.
func (h *host) tick(now int64) {
	for before := h.lastCall; h.lastTick < now && h.lastCall == before; settle() {
		h.pass(min(now-h.lastTick, max(h.timeout()/10, h.idleTime())))
	}
	h.lastTick, h.woken = now, now
	h.calls = slices.DeleteFunc(h.calls, func(call openCall) bool {
		if call.failsAt <= h.uptime {
			close(call.reply)
		}
		return call.failsAt <= h.uptime
	})
	for _, handler := range h.handlers {
		// The handlers of a service may wait in line for as long as nothing commits.
		service, _ := serviceAndMethodOf(handler.method)
		isStuck := h.uptime-handler.since > 10*h.timeout() && awaitedLocks[handler.goroutine] != nil
		if isStuck && (service == "Raft" || !h.runsService()) {
			abortStuck(handler.method, handler.goroutine)
		}
	}
}

func (h *host) call(end any, name string, args, reply any) bool {
	h.lastCall++
	call := openCall{h.lastCall, h.uptime + 5*h.timeout(), routes[end].to, make(chan []byte, 1)}
	if h.clerks != nil {
		call.failsAt = h.uptime + 2*h.timeout()
	} else if h.profile.AwaitsReplies {
		call.failsAt = h.uptime + h.timeout()/4
	}
	h.calls, h.campaign.called = append(h.calls, call), name
	send(h.names[call.peer], packet{method: name, id: call.id}, args)
	encoded, isAnswered := <-call.reply
	if isAnswered {
		decode(encoded, reply)
	}
	return isAnswered
}

func (h *host) receive(from string, received packet) {
	isAnswered := func(c openCall) bool { return c.id == received.id }
	if !received.isReply {
		go h.answer(from, received)
	} else if at := slices.IndexFunc(h.calls, isAnswered); at >= 0 {
		h.calls[at].reply <- received.gob
		h.calls = slices.Delete(h.calls, at, at+1)
	}
}

func (h *host) answer(to string, request packet) {
	running := runningHandler{request.method, goroutineID(), h.uptime}
	h.handlers = append(h.handlers, running)
	reply := h.handle(request.method, request.gob)
	h.handlers = slices.DeleteFunc(h.handlers, func(r runningHandler) bool { return r == running })
	send(to, packet{method: request.method, id: request.id, isReply: true}, reply)
}
