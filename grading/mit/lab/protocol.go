package lab

import (
	"bufio"
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"time"
)

const entriesPerSnapshot = 25

type object = map[string]any

var output = bufio.NewWriterSize(grader, 1<<16)

func write(line any) { check(json.NewEncoder(output).Encode(line)) }

// A line of the grader (docs/grading-protocol.md).
type input struct {
	Type, Node, From, Command string
	Nodes                     []string
	Now, Seed                 int64
	Stored                    disk
	Body                      struct {
		Packet packet `json:"_rpc"`
	}
}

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

// A host connects one server to the grader. Its times are milliseconds.
type host struct {
	server
	profile  profile
	names    []string
	stored   disk
	lastTick int64 // by the grader's clock
	uptime   int64 // without pauses
	lastCall int64
	calls    []openCall
	handlers []runningHandler
}

func serve(seed *uint64) {
	h := &host{profile: loadProfile()}
	lines := json.NewDecoder(os.Stdin)
	for steps := 1; ; steps++ {
		var line input
		if lines.Decode(&line) != nil {
			return
		}
		if line.Type != "time" {
			// A pause that has just ended must not count against a timer that this line resets.
			h.lastTick = max(h.lastTick, line.Now-h.timeout()/10)
		}
		switch line.Type {
		case "init":
			*seed = uint64(line.Seed)
			h.init(line)
		case "time":
			h.tick(line.Now)
		case "command":
			go h.raft.Start(line.Command)
		case "message":
			h.receive(line.From, line.Body.Packet)
		}
		settle()
		state, err := json.Marshal(h.profile.stateOf(&h.server, h.names))
		check(err)
		fmt.Fprintf(output, "{\"type\":\"done\",\"state\":%s}\n", state)
		check(output.Flush())
		if steps%32 == 0 {
			collectGarbage()
		}
	}
}

func (h *host) init(line input) {
	write(object{"type": "ready", "election": h.profile.Election, "snapshots": h.profile.Snapshots})
	// A lab may draw from the clock, and a late reply must fit no call after a restart.
	time.Sleep(time.Duration(line.Now)*time.Millisecond + time.Duration(line.Seed))
	h.names, h.stored, h.lastTick, h.lastCall = line.Nodes, line.Stored, line.Now, line.Seed<<20
	if h.profile.Snapshots {
		h.snapshotInterval = entriesPerSnapshot
	}
	h.onApplied = func(index int, command any) {
		write(object{"type": "applied", "index": index, "command": fmt.Sprint(command)})
	}
	h.onRestored = func() { write(object{"type": "restored", "index": h.applied, "state": h.values}) }
	Call, OnSave = h.call, h.store
	h.start(slices.Index(h.names, line.Node), len(h.names), h.stored)
}

func (h *host) store() {
	now, changes := disk{h.persister.ReadRaftState(), h.persister.ReadSnapshot()}, object{}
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

// The lab's clock moves only here, so each step has one cause. After a pause it moves until the lab
// acts: a process that wakes does not hold all the elections that it has missed.
func (h *host) tick(now int64) {
	for before := h.lastCall; h.lastTick < now && h.lastCall == before; settle() {
		span := min(now-h.lastTick, h.timeout()/10)
		time.Sleep(time.Duration(span) * time.Millisecond)
		h.lastTick += span
		h.uptime += span
	}
	h.lastTick = now
	h.calls = slices.DeleteFunc(h.calls, func(call openCall) bool {
		if call.failsAt <= h.uptime {
			close(call.reply)
		}
		return call.failsAt <= h.uptime
	})
	for _, handler := range h.handlers {
		if h.uptime-handler.since > 10*h.timeout() && awaitedLocks[handler.goroutine] != nil {
			abortStuck(handler.method, handler.goroutine)
		}
	}
}

func send(to string, sent packet, value any) {
	fmt.Fprintf(output, "{\"type\":\"send\",\"to\":%q,\"body\":%s}\n", to, bodyOf(sent, value))
}

func (h *host) call(end any, name string, args, reply any) bool {
	method := h.handlerOf(name)
	h.lastCall++
	call := openCall{h.lastCall, h.uptime + 5*h.timeout(), h.peers[end], make(chan []byte, 1)}
	if h.profile.AwaitsReplies {
		call.failsAt = h.uptime + h.timeout()/4
	}
	h.calls = append(h.calls, call)
	send(h.names[call.peer], packet{Method: method, ID: call.id}, args)
	encoded, isAnswered := <-call.reply
	if isAnswered {
		decode(encoded, reply)
	}
	return isAnswered
}

func (h *host) receive(from string, received packet) {
	isAnswered := func(c openCall) bool { return c.id == received.ID }
	if !received.IsReply {
		go h.answer(from, received)
	} else if at := slices.IndexFunc(h.calls, isAnswered); at >= 0 {
		h.calls[at].reply <- received.Gob
		h.calls = slices.Delete(h.calls, at, at+1)
	}
}

func (h *host) answer(to string, request packet) {
	running := runningHandler{request.Method, goroutineID(), h.uptime}
	h.handlers = append(h.handlers, running)
	reply := h.handle(request.Method, request.Gob)
	h.handlers = slices.DeleteFunc(h.handlers, func(r runningHandler) bool { return r == running })
	send(to, packet{Method: request.Method, ID: request.ID, IsReply: true}, reply)
}
