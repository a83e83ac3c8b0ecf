// Package kvraft is a correct key-value lab, for mit_service_test.py. With appends.go it has the
// interface until 2024, and with versions.go the later one.
package kvraft

import (
	"bytes"
	"encoding/gob"
	"sync"
	"time"
)

type Op struct {
	Method, Key, Value string
	Version            uint64
	Clerk              int64
	Number             int
}

type Result struct {
	IsDone     bool
	Value, Err string
	Version    uint64
}

type outcome struct {
	op     Op
	result Result
}

type KVServer struct {
	mu           sync.Mutex
	rf           *consensus
	persister    *persister
	maxraftstate int

	values  map[string]Result
	latest  map[int64]int // the number of each clerk's last write
	waiting map[int]chan outcome
}

func (kv *KVServer) start(applyCh chan message) {
	gob.Register(Op{})
	kv.values, kv.latest = map[string]Result{}, map[int64]int{}
	kv.waiting = map[int]chan outcome{}
	kv.restore(kv.persister.ReadSnapshot())
	go func() {
		for each := range applyCh {
			kv.take(each)
		}
	}()
}

func (kv *KVServer) Do(op *Op, reply *Result) {
	applied := make(chan outcome, 1)
	kv.mu.Lock()
	index, _, leads := kv.rf.Start(*op)
	kv.waiting[index] = applied
	kv.mu.Unlock()
	if !leads {
		return
	}
	select {
	case done := <-applied:
		if done.op == *op {
			*reply = done.result
		}
	case <-time.After(800 * time.Millisecond):
	}
}

func (kv *KVServer) take(each message) {
	kv.mu.Lock()
	defer kv.mu.Unlock()
	if each.SnapshotValid {
		kv.restore(each.Snapshot)
		return
	}
	op := each.Command.(Op)
	result := kv.apply(op)
	if applied, isAwaited := kv.waiting[each.CommandIndex]; isAwaited {
		applied <- outcome{op, result}
		delete(kv.waiting, each.CommandIndex)
	}
	if kv.maxraftstate >= 0 && kv.persister.RaftStateSize() >= kv.maxraftstate {
		kv.rf.Snapshot(each.CommandIndex, kv.snapshot())
	}
}

func (kv *KVServer) read(key string) Result {
	return Result{true, kv.values[key].Value, "OK", kv.values[key].Version}
}

func (kv *KVServer) apply(op Op) Result {
	old := kv.read(op.Key)
	isRetry := op.Number <= kv.latest[op.Clerk]
	switch {
	case op.Method == "Get":
		return old
	case op.Method == "PutIf" && op.Version != old.Version:
		return Result{IsDone: true, Err: "ErrVersion"}
	case isRetry:
		return old
	case op.Method == "Append":
		op.Value = old.Value + op.Value
	}
	kv.latest[op.Clerk] = op.Number
	kv.values[op.Key] = Result{Value: op.Value, Version: old.Version + 1}
	return old
}

func (kv *KVServer) durable() []any { return []any{&kv.values, &kv.latest} }

func (kv *KVServer) snapshot() []byte {
	var saved bytes.Buffer
	encoder := gob.NewEncoder(&saved)
	for _, each := range kv.durable() {
		encoder.Encode(each)
	}
	return saved.Bytes()
}

func (kv *KVServer) restore(snapshot []byte) {
	decoder := gob.NewDecoder(bytes.NewReader(snapshot))
	for _, each := range kv.durable() {
		decoder.Decode(each)
	}
}

type Clerk struct {
	call                    func(server int, op *Op, reply *Result) bool
	id                      int64
	servers, leader, number int
}

// Like some labs, it takes the time as its id.
func newClerk(servers int, call func(int, *Op, *Result) bool) *Clerk {
	return &Clerk{call: call, id: time.Now().UnixNano(), servers: servers}
}

func (ck *Clerk) do(op Op) (reply Result, tries int) {
	ck.number++
	op.Clerk, op.Number = ck.id, ck.number
	for tries = 1; !ck.call(ck.leader, &op, &reply) || !reply.IsDone; tries++ {
		ck.leader = (ck.leader + 1) % ck.servers
		time.Sleep(10 * time.Millisecond)
	}
	return reply, tries
}
