// Package raft is a correct lab with the interface of MIT 6.5840, for mit_test.py.
package raft

import (
	"bytes"
	"encoding/gob"
	"math/rand"
	"slices"
	"sync"
	"time"

	"6.5840/labrpc"
	"6.5840/raftapi"
	tester "6.5840/tester1"
)

type Entry struct {
	Index, Term int
	Command     any
}

type Raft struct {
	mu        sync.Mutex
	peers     []*labrpc.ClientEnd
	persister *tester.Persister
	me        int

	term, votedFor int
	log            []Entry // the first stands for the snapshot
	snapshot       []byte

	role        string
	deadline    time.Time
	commitIndex int
	committed   *sync.Cond
	next, match map[int]int
}

type VoteArgs struct{ Term, From, LastIndex, LastTerm int }

type AppendArgs struct {
	Term, Commit int
	Previous     Entry
	Entries      []Entry
	Snapshot     []byte // up to Previous
}

type Reply struct {
	Term, Committed int
	Agrees          bool
}

// Like many labs, it seeds a generator before any test, and ranges over a map.
var random = rand.New(rand.NewSource(time.Now().UnixNano()))

func Make(peers []*labrpc.ClientEnd, me int, persister *tester.Persister,
	applyCh chan raftapi.ApplyMsg) raftapi.Raft {
	rf := &Raft{peers: peers, persister: persister, me: me, role: "follower", votedFor: -1}
	rf.log, rf.snapshot, rf.committed = []Entry{{}}, persister.ReadSnapshot(), sync.NewCond(&rf.mu)
	decoder := gob.NewDecoder(bytes.NewReader(persister.ReadRaftState()))
	for _, each := range rf.durable() {
		decoder.Decode(each)
	}
	rf.commitIndex = rf.log[0].Index
	rf.resetTimer()
	go rf.ticker()
	go rf.applier(applyCh, rf.commitIndex)
	return rf
}

func (rf *Raft) durable() []any { return []any{&rf.term, &rf.votedFor, &rf.log} }

func (rf *Raft) persist() {
	var state bytes.Buffer
	encoder := gob.NewEncoder(&state)
	for _, each := range rf.durable() {
		encoder.Encode(each)
	}
	rf.persister.Save(state.Bytes(), rf.snapshot)
}

func (rf *Raft) last() Entry            { return rf.log[len(rf.log)-1] }
func (rf *Raft) from(index int) []Entry { return rf.log[index-rf.log[0].Index:] }

func (rf *Raft) has(entry Entry) bool {
	return entry.Index <= rf.log[0].Index ||
		entry.Index <= rf.last().Index && rf.from(entry.Index)[0].Term == entry.Term
}

func (rf *Raft) GetState() (int, bool) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	return rf.term, rf.role == "leader"
}

func (rf *Raft) Start(command any) (int, int, bool) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	if rf.role != "leader" {
		return -1, -1, false
	}
	rf.log = append(rf.log, Entry{rf.last().Index + 1, rf.term, command})
	rf.persist()
	rf.replicateToAll()
	return rf.last().Index, rf.term, true
}

func (rf *Raft) Snapshot(index int, snapshot []byte) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	if index > rf.log[0].Index {
		rf.log, rf.snapshot = rf.from(index), snapshot
		rf.persist()
	}
}

func (rf *Raft) resetTimer() {
	rf.deadline = time.Now().Add(time.Duration(300+random.Intn(300)) * time.Millisecond)
}

func (rf *Raft) ticker() {
	for {
		time.Sleep(20 * time.Millisecond)
		rf.mu.Lock()
		if isDue := time.Now().After(rf.deadline); isDue && rf.role == "leader" {
			rf.replicateToAll()
		} else if isDue {
			rf.stand()
		}
		rf.mu.Unlock()
	}
}

func (rf *Raft) observe(term int) {
	if term <= rf.term {
		return
	}
	if rf.role == "leader" {
		rf.resetTimer()
	}
	rf.term, rf.votedFor, rf.role = term, -1, "follower"
	rf.persist()
}

// call runs then under the lock, if the server still has its term and role.
func (rf *Raft) call(peer int, method string, args any, then func(Reply)) {
	term, role := rf.term, rf.role
	go func() {
		var reply Reply
		isAnswered := rf.peers[peer].Call("Raft."+method, args, &reply)
		rf.mu.Lock()
		defer rf.mu.Unlock()
		if rf.observe(reply.Term); isAnswered && rf.term == term && rf.role == role {
			then(reply)
		}
	}()
}

func (rf *Raft) stand() {
	rf.term, rf.votedFor, rf.role = rf.term+1, rf.me, "candidate"
	rf.persist()
	rf.resetTimer()
	rf.next, rf.match = map[int]int{}, map[int]int{}
	votes, args := 1, VoteArgs{rf.term, rf.me, rf.last().Index, rf.last().Term}
	for peer := range rf.peers {
		if peer == rf.me {
			continue
		}
		rf.next[peer] = rf.last().Index + 1
		rf.call(peer, "RequestVote", &args, func(reply Reply) {
			if reply.Agrees {
				votes++
			}
			if 2*votes > len(rf.peers) {
				tester.Annotate("leads")
				rf.role = "leader"
				rf.replicateToAll()
			}
		})
	}
}

func (rf *Raft) RequestVote(args *VoteArgs, reply *Reply) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	rf.observe(args.Term)
	last := rf.last()
	isBehind := args.LastTerm < last.Term || args.LastTerm == last.Term && args.LastIndex < last.Index
	isFree := rf.votedFor < 0 || rf.votedFor == args.From
	reply.Term, reply.Agrees = rf.term, args.Term == rf.term && isFree && !isBehind
	if reply.Agrees {
		rf.votedFor = args.From
		rf.persist()
		rf.resetTimer()
	}
}

func (rf *Raft) replicateToAll() {
	rf.deadline = time.Now().Add(90 * time.Millisecond)
	for peer := range rf.next {
		rf.replicate(peer)
	}
}

func (rf *Raft) replicate(peer int) {
	entries := slices.Clone(rf.from(max(rf.next[peer]-1, rf.log[0].Index)))
	method, args := "AppendEntries", AppendArgs{rf.term, rf.commitIndex, entries[0], entries[1:], nil}
	args.Previous.Command = nil
	if rf.next[peer] <= rf.log[0].Index {
		method, args.Snapshot, args.Entries = "InstallSnapshot", rf.snapshot, nil
	}
	rf.call(peer, method, &args, func(reply Reply) {
		if reply.Agrees {
			rf.match[peer] = max(rf.match[peer], args.Previous.Index+len(args.Entries))
			rf.commitIfCopied(rf.match[peer])
		}
		rf.next[peer] = max(rf.match[peer], reply.Committed) + 1
	})
}

func (rf *Raft) commitIfCopied(index int) {
	copies := 1
	for _, match := range rf.match {
		if match >= index {
			copies++
		}
	}
	if index > rf.commitIndex && 2*copies > len(rf.peers) && rf.from(index)[0].Term == rf.term {
		rf.commit(index)
	}
}

func (rf *Raft) commit(index int) {
	rf.commitIndex = max(rf.commitIndex, index)
	rf.committed.Signal()
}

func (rf *Raft) follows(term int, reply *Reply) bool {
	rf.observe(term)
	reply.Term, reply.Committed = rf.term, rf.commitIndex
	if term == rf.term {
		rf.role = "follower"
		rf.resetTimer()
	}
	return term == rf.term
}

func (rf *Raft) AppendEntries(args *AppendArgs, reply *Reply) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	if reply.Agrees = rf.follows(args.Term, reply) && rf.has(args.Previous); !reply.Agrees {
		return
	}
	for i, entry := range args.Entries {
		if !rf.has(entry) {
			rf.log = append(rf.log[:entry.Index-rf.log[0].Index], args.Entries[i:]...)
			rf.persist()
			break
		}
	}
	rf.commit(min(args.Commit, args.Previous.Index+len(args.Entries)))
}

func (rf *Raft) InstallSnapshot(args *AppendArgs, reply *Reply) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	reply.Agrees = rf.follows(args.Term, reply)
	if !reply.Agrees || args.Previous.Index <= rf.commitIndex {
		return
	}
	if rf.has(args.Previous) {
		rf.log = rf.from(args.Previous.Index)
	} else {
		rf.log = []Entry{args.Previous}
	}
	rf.snapshot = args.Snapshot
	rf.persist()
	rf.commit(args.Previous.Index)
}

func (rf *Raft) applier(applyCh chan raftapi.ApplyMsg, applied int) {
	for {
		rf.mu.Lock()
		for applied >= rf.commitIndex {
			rf.committed.Wait()
		}
		var message raftapi.ApplyMsg
		if applied++; applied <= rf.log[0].Index {
			applied = rf.log[0].Index
			message.SnapshotValid, message.SnapshotIndex, message.Snapshot = true, applied, rf.snapshot
		} else {
			message.CommandValid, message.CommandIndex = true, applied
			message.Command = rf.from(applied)[0].Command
		}
		rf.mu.Unlock()
		applyCh <- message
	}
}
