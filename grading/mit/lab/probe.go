package lab

import (
	"fmt"
	"reflect"
	"slices"
	"time"
)

// A probeCluster takes three servers through situations whose right state is known, in one process.
type probeCluster struct {
	profile   profile
	servers   [3]*server
	isCut     [3]bool
	lostCalls [3]int        // by their sender
	delay     time.Duration // until a lost call returns
	evidence  evidence
	log       []entry // what is committed
	commands  int
	requests  int
}

// probe saves the profile after each stage. A lab that is unfinished or faulty ends it early.
func probe() {
	c := &probeCluster{profile: loadProfile(), isCut: [3]bool{true, true, true},
		delay: 50 * time.Millisecond}
	Call = c.call
	onFieldLost = func(warning string) {
		c.profile.Warnings = append(c.profile.Warnings, warning)
		c.profile.save()
	}
	for i := range c.servers {
		c.servers[i] = &server{onApplied: func(int, any) {}, onRestored: func() {}}
		c.servers[i].start(i, len(c.servers), disk{})
		c.observe(i, "follower", nil)
	}
	for _, stage := range []func(){c.standAlone, c.elect, c.replicate, c.overwrite, c.compact} {
		stage()
		c.evidence.conclude(&c.profile)
		c.profile.save()
	}
}

func (c *probeCluster) call(end any, name string, args, reply any) bool {
	from := slices.IndexFunc(c.servers[:], func(s *server) bool { _, has := s.peers[end]; return has })
	to, method, request := c.servers[from].peers[end], c.servers[from].handlerOf(name), encode(args)
	if from != to && (c.isCut[from] || c.isCut[to]) {
		c.lostCalls[from]++
		time.Sleep(c.delay)
		return false
	}
	c.requests++
	time.Sleep(2*time.Millisecond + time.Duration(c.requests)) // in order, to provoke no bug
	decode(encode(c.servers[to].handle(method, request)), reply)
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

func (c *probeCluster) require(condition func() bool) {
	if !runUntil(20*c.profile.Election[1], condition) {
		panic("the lab makes no progress")
	}
}

// observe notes a server that has the committed log, and then these entries.
func (c *probeCluster) observe(i int, role string, uncommitted []entry) {
	s := c.servers[i]
	term, _ := s.getState()
	c.evidence.add(reflect.ValueOf(s.raft),
		truth{i, term, role, slices.Concat(c.log, uncommitted), len(c.log), s.saved})
}

func (c *probeCluster) leader() (leader int) {
	c.require(func() bool {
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

// observeAll waits until the connected servers have applied the log.
func (c *probeCluster) observeAll() {
	for i, s := range c.servers {
		c.require(func() bool { return c.isCut[i] || s.applied >= len(c.log) })
	}
	c.wait(2)
	leader := c.leader()
	for i := range c.servers {
		if i == leader {
			c.observe(i, "leader", nil)
		} else if !c.isCut[i] {
			c.observe(i, "follower", nil)
		}
	}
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
				if since[i] != start {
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

// elect also measures the timeouts of followers, and whether a leader waits for a silent one.
func (c *probeCluster) elect() {
	election := &c.profile.Election
	for range 6 {
		c.isCut = [3]bool{}
		c.observeAll()
		leader, start := c.leader(), time.Now()
		c.isCut, c.lostCalls, c.delay = [3]bool{true, true, true}, [3]int{}, 2*time.Second
		c.require(func() bool { return !slices.Contains(c.lostCalls[:], 0) })
		election[1] = max(election[1], time.Since(start).Milliseconds())
		runUntil(1000-time.Since(start).Milliseconds(), func() bool { return false })
		c.profile.AwaitsReplies = c.lostCalls[leader] < len(c.servers)
		c.delay = 50 * time.Millisecond
		runUntil(2000, func() bool { return false })
	}
	c.isCut = [3]bool{}
	c.observeAll()
}

func (c *probeCluster) propose(to, count int) (entries []entry) {
	for range count {
		c.commands++
		added := entry{command: fmt.Sprint(commandPrefix, c.commands)}
		await("Start", func() { _, added.term, _ = c.servers[to].raft.Start(added.command) })
		entries = append(entries, added)
	}
	return entries
}

func (c *probeCluster) commit(count int) {
	c.log = append(c.log, c.propose(c.leader(), count)...)
	c.observeAll()
}

func (c *probeCluster) replicate() {
	c.log = c.propose(c.leader(), 3)
	c.wait(5)
	c.profile.OnlyElects = c.log[0].term <= 0 && c.servers[0].applied == 0
	c.profile.save()
	c.observeAll()
}

// overwrite lets a deposed leader's log become shorter.
func (c *probeCluster) overwrite() {
	old := c.leader()
	c.isCut[old] = true
	uncommitted := c.propose(old, 4)
	c.wait(1)
	c.observe(old, "", uncommitted)
	c.commit(2)
	c.isCut[old] = false
	c.observeAll()
	if c.leader() != old {
		c.observe(old, "deposed", nil)
	}
	c.evidence.hasConflict = true
}

// compact lets two servers take snapshots, and the third install one.
func (c *probeCluster) compact() {
	for _, s := range c.servers {
		s.snapshotInterval = 7
	}
	before := c.evidence.observations
	c.commit(4)
	c.profile.Snapshots = len(c.servers[0].persister.ReadSnapshot()) > 0
	if !c.profile.Snapshots {
		c.evidence.observations = before
		return
	}
	old := c.leader()
	c.isCut[old] = true
	c.commit(1)
	c.commit(4)
	c.isCut[old] = false
	c.observeAll()
	c.commit(2)
}
