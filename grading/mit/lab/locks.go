package lab

import (
	"runtime"
	"slices"
	"sync"
)

// Mutex takes the place of sync.Mutex.
type Mutex = RWMutex

// RWMutex takes the place of sync.RWMutex, whose waiters synctest does not see as idle. It also
// knows who holds it. As in Go, a waiting writer holds back later readers.
type RWMutex struct {
	holders, waiters []claim
}

type claim struct {
	writes    bool
	goroutine uint64
	callers   [4]uintptr
	granted   chan struct{}
}

// The lock for which each goroutine waits.
var awaitedLocks = map[uint64]*RWMutex{}

func (m *RWMutex) Lock()                { m.acquire(true, true) }
func (m *RWMutex) RLock()               { m.acquire(false, true) }
func (m *RWMutex) TryLock() bool        { return m.acquire(true, false) }
func (m *RWMutex) TryRLock() bool       { return m.acquire(false, false) }
func (m *RWMutex) Unlock()              { m.release(true) }
func (m *RWMutex) RUnlock()             { m.release(false) }
func (m *RWMutex) RLocker() sync.Locker { return readLocker{m} }

type readLocker struct{ lock *RWMutex }

func (r readLocker) Lock()   { r.lock.RLock() }
func (r readLocker) Unlock() { r.lock.RUnlock() }

func (m *RWMutex) admits(writes bool) bool {
	return len(m.holders) == 0 || !writes && !m.holders[0].writes
}

func (m *RWMutex) acquire(writes, waits bool) bool {
	own := claim{writes: writes, goroutine: goroutineID()}
	runtime.Callers(3, own.callers[:])
	if len(m.waiters) == 0 && m.admits(writes) {
		m.holders = append(m.holders, own)
		return true
	}
	if waits {
		own.granted = make(chan struct{})
		m.waiters = append(m.waiters, own)
		awaitedLocks[own.goroutine] = m
		<-own.granted
		delete(awaitedLocks, own.goroutine)
	}
	return waits
}

func (m *RWMutex) release(writes bool) {
	if len(m.holders) == 0 || m.holders[0].writes != writes {
		abort("unlocks a mutex that is not locked, at %s; look for a second Unlock", here())
	}
	// Another goroutine may unlock it.
	isOwn := func(c claim) bool { return c.goroutine == goroutineID() }
	at := max(0, slices.IndexFunc(m.holders, isOwn))
	m.holders = slices.Delete(m.holders, at, at+1)
	for len(m.waiters) > 0 && m.admits(m.waiters[0].writes) {
		close(m.waiters[0].granted)
		m.holders, m.waiters = append(m.holders, m.waiters[0]), m.waiters[1:]
	}
}
