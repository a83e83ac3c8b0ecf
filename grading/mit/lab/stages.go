package lab

import (
	"bytes"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"time"
)

// A probeCluster has three servers in one process.
type probeCluster struct {
	profile   profile
	servers   [3]*server
	isCut     [3]bool
	lostCalls [3]int        // by their sender
	delay     time.Duration // until a lost call returns
	log       []entry       // what is committed
	commands  int
	requests  int
}

func newProbeCluster(runsService bool) *probeCluster {
	c := &probeCluster{profile: loadProfile(), isCut: [3]bool{true, true, true},
		delay: 50 * time.Millisecond}
	Call = c.call
	onFieldLost = func(warning string) {
		if !slices.Contains(c.profile.Warnings, warning) {
			c.profile.Warnings = append(c.profile.Warnings, warning)
			c.profile.save()
		}
	}
	for i := range c.servers {
		c.servers[i] = &server{machine: machine{onApplied: func(int, any) {}, onRestored: func() {}}}
		if runsService {
			c.servers[i].startService(i, len(c.servers), disk{}, maxRaftState)
		} else {
			c.servers[i].start(i, len(c.servers), disk{})
			c.observe(i, "", nil)
		}
	}
	return c
}

func (c *probeCluster) call(end any, name string, args, reply any) bool {
	from, to, request := routes[end].from, routes[end].to, encode(args)
	if from >= 0 && from != to && (c.isCut[from] || c.isCut[to]) {
		c.lostCalls[from]++
		time.Sleep(c.delay)
		return false
	}
	c.requests++
	time.Sleep(2*time.Millisecond + time.Duration(c.requests)) // in order, to provoke no bug
	decode(encode(c.servers[to].handle(name, request)), reply)
	return true
}

// runUntil returns whether the condition came true within so many milliseconds.
func runUntil(milliseconds int64, condition func() bool) bool {
	for ; !condition(); milliseconds -= 5 {
		if milliseconds <= 0 {
			return false
		}
		time.Sleep(5 * time.Millisecond)
		settle()
		collectGarbage()
	}
	return true
}

func (c *probeCluster) wait(timeouts int64) {
	runUntil(timeouts*c.profile.Election[1], func() bool { return false })
}

// require takes what the lab has done if the condition stays false.
func (c *probeCluster) require(failure string, condition func() bool) {
	if !runUntil(20*c.profile.Election[1], condition) {
		abort("%s in 20 timeouts", failure)
	}
}

// observe notes a server that has the committed log, and then these entries.
func (c *probeCluster) observe(i int, role string, uncommitted []entry) {
	s := c.servers[i]
	known := truth{i, role, slices.Concat(c.log, uncommitted), len(c.log), s.saved}
	write(object{"Seen": observe(reflect.ValueOf(s.raft), known)})
}

func (c *probeCluster) leader() (leader int) {
	c.require("elected no leader", func() bool {
		leaders := 0
		for i, s := range c.servers {
			if _, leads := s.getState(); leads && !c.isCut[i] {
				leader, leaders = i, leaders+1
			}
		}
		return leaders == 1
	})
	return leader
}

// connect returns the leader, once the others have had time to follow it.
func (c *probeCluster) connect() int {
	c.isCut = [3]bool{}
	c.leader()
	c.wait(2)
	return c.leader()
}

// observeAll waits until the connected servers have applied the log.
func (c *probeCluster) observeAll() {
	for i, s := range c.servers {
		c.require("did not apply a command on each server", func() bool {
			return c.isCut[i] || s.Applied >= len(c.log)
		})
	}
	c.wait(2)
	for i := range c.servers {
		if !c.isCut[i] {
			c.observe(i, "", nil)
		}
	}
}

func (c *probeCluster) measureTimeouts() {
	c.standAlone()
	for round := range 6 {
		c.profile.save()
		c.silenceLeader(round == 0)
	}
	c.profile.save()
}

// standAlone measures the time to a first call, and then between terms. With pre-vote, those stay.
func (c *probeCluster) standAlone() {
	var timeouts []int64
	var terms [3]int
	start := time.Now()
	since := [3]time.Time{start, start, start}
	runUntil(30_000, func() bool {
		for i, s := range c.servers {
			if term, _ := s.getState(); c.lostCalls[i] > 0 && (since[i] == start || term != terms[i]) {
				timeouts = append(timeouts, time.Since(since[i]).Milliseconds())
				if since[i] != start && term < 5 {
					c.observe(i, "candidate", nil)
				}
				terms[i], since[i] = term, time.Now()
			}
		}
		return false
	})
	if len(timeouts) > 0 {
		c.profile.Election = [2]int64{max(slices.Min(timeouts), 1), max(slices.Max(timeouts), 300)}
	}
}

// silenceLeader measures the timeouts of followers, and whether a leader waits for a silent one.
func (c *probeCluster) silenceLeader(isFirst bool) {
	leader, start := c.connect(), time.Now()
	c.isCut, c.lostCalls, c.delay = [3]bool{true, true, true}, [3]int{}, 2*time.Second
	c.require("had a server that called nobody", func() bool { return !slices.Contains(c.lostCalls[:], 0) })
	c.profile.Election[1] = max(c.profile.Election[1], time.Since(start).Milliseconds())
	runUntil(1000-time.Since(start).Milliseconds(), func() bool { return false })
	if isFirst {
		c.profile.AwaitsReplies = c.lostCalls[leader] < len(c.servers)
	}
	c.delay = 50 * time.Millisecond
	runUntil(2000, func() bool { return false })
}

func (c *probeCluster) propose(to, count int) (entries []entry) {
	for range count {
		c.commands++
		added := entry{Command: fmt.Sprint(commandPrefix, c.commands)}
		await("Start", func() { _, added.Term, _ = c.servers[to].raft.Start(added.Command) })
		entries = append(entries, added)
	}
	return entries
}

func (c *probeCluster) commit(count int) {
	c.log = append(c.log, c.propose(c.leader(), count)...)
	c.observeAll()
}

// overwrite lets a deposed leader's log become shorter.
func (c *probeCluster) overwrite() {
	c.log = c.propose(c.connect(), 3)
	c.wait(5)
	c.profile.OnlyElects = c.log[0].Term <= 0 && c.servers[0].Applied == 0
	c.profile.save()
	c.observeAll()
	old := c.leader()
	c.isCut[old] = true
	uncommitted := c.propose(old, 4)
	c.wait(1)
	c.observe(old, "", uncommitted)
	c.commit(2)
	c.isCut[old] = false
	c.observeAll()
	c.require("kept a deposed leader", func() bool { return c.leader() != old })
	c.observe(old, "deposed", nil)
}

// compact lets two servers take snapshots, and the third install one.
func (c *probeCluster) compact() {
	for _, s := range c.servers {
		s.snapshotInterval = 7
	}
	c.connect()
	before := c.servers[0].persisted()
	c.commit(9)
	after := c.servers[0].persisted()
	hasCut := len(after.State) > 0 && !bytes.Contains(after.State, []byte(c.log[0].Command))
	c.profile.Snapshots = c.servers[0].saved > 0 && (hasCut || !bytes.Equal(before.Snapshot, after.Snapshot))
	if c.profile.save(); !c.profile.Snapshots {
		return
	}
	c.commit(4)
	old := c.leader()
	c.isCut[old] = true
	c.commit(0) // the term is newer than the snapshot's
	c.commit(2) // the next snapshot ends with the first entry of that term
	c.isCut[old] = false
	c.observeAll()
	c.commit(2)
}

// fillService writes far more than maxRaftState, to see whether a snapshot follows.
func (c *probeCluster) fillService() {
	c.connect()
	before, isDone := c.servers[0].persisted(), false
	go func() {
		writer := newClerk(len(c.servers))
		for i := range 20 {
			words := []string{fmt.Sprint("key", i), strings.Repeat(".", maxRaftState/2)}
			if hasVersions() {
				words = append(words, "0")
			}
			writer.call("Put", words)
		}
		isDone = true
	}()
	for i := 0; !isDone && i < 100; i++ {
		c.wait(1)
	}
	c.wait(2)
	c.profile.ServiceSnapshots = !bytes.Equal(before.Snapshot, c.servers[0].persisted().Snapshot)
	c.profile.save()
}
