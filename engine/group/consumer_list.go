package group

import (
	"cmp"
	"maps"
	"slices"
	"time"
)

// Caller says who is behind a consumer.
type Caller struct{ Protocol, User, Address string }

// ConsumerInfo describes the consumers of one caller.
type ConsumerInfo struct {
	Caller
	Since    time.Time
	InFlight uint64
	Silent   bool // see silent.go
}

// SetCaller names the consumer in [Coordinator.Consumers].
func (u *Consumer) SetCaller(caller Caller) {
	u.c.mu.Lock()
	defer u.c.mu.Unlock()
	u.caller = caller
}

// Consumers lists the group's consumers in the order in which they joined.
func (c *Coordinator) Consumers() (all []ConsumerInfo) {
	c.mu.Lock()
	defer c.mu.Unlock()
	index := map[Caller]int{}
	for _, u := range slices.SortedFunc(maps.Keys(c.consumers), func(a, b *Consumer) int { return cmp.Compare(a.joined, b.joined) }) {
		if _, listed := index[u.caller]; !listed {
			index[u.caller] = len(all)
			all = append(all, ConsumerInfo{Caller: u.caller, Since: u.since.UTC()})
		}
		info := &all[index[u.caller]]
		info.InFlight += uint64(u.holds)
		info.Silent = info.Silent || !u.silentSince.IsZero()
	}
	return all
}
