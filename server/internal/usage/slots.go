package usage

import "time"

const (
	Slots = 20 // how many users are reported one by one

	// takeOverFactor is how much heavier than its holder a user must be to take a slot. Users with
	// about the same load would otherwise swap all the time.
	takeOverFactor = 2
)

type slot struct {
	holder *user // nil: nobody has held it yet
	since  time.Time
	total  Counts // of all its holders
}

// assignSlots gets all users, the heaviest first.
func (t *Table) assignSlots(ranked []*user, now time.Time) {
	for _, u := range ranked {
		if u.slot != nil {
			continue
		}
		s := t.lightestSlot()
		if u.weight == 0 || s.isKeptFrom(u) {
			return
		}
		if s.holder != nil {
			s.holder.slot = nil
		}
		s.holder, s.since, u.slot = u, now, s
	}
}

func (s *slot) isKeptFrom(u *user) bool {
	return s.holder != nil && u.weight <= takeOverFactor*s.holder.weight
}

// lightestSlot prefers a free slot, so that an idle user's name stays known for as long as possible.
func (t *Table) lightestSlot() *slot {
	lightest := &t.slots[0]
	for i := range t.slots {
		s := &t.slots[i]
		if s.holder == nil {
			return s
		}
		if s.holder.weight < lightest.holder.weight {
			lightest = s
		}
	}
	return lightest
}

// Report is a node's load.
type Report struct {
	Slots  [Slots]Load // the first has the number 1
	Others Load        // of all users without a slot
}

// Load is that of a slot, or of the others.
type Load struct {
	User   string    // the holder; "": none, or the name is withheld
	Since  time.Time // when the holder got the slot; zero: it has none
	Recent Counts    // of the holder, during the last Span
	Total  Counts    // of all holders, since the node started; it never falls
}

// Report returns the load up to now.
func (t *Table) Report(withNames bool) *Report {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.collect()
	r := &Report{Others: Load{Recent: t.former.sum(), Total: t.others}}
	for i, s := range t.slots {
		if s.holder == nil {
			continue
		}
		r.Slots[i] = Load{Since: s.since, Recent: s.holder.recent.sum(), Total: s.total}
		if withNames {
			r.Slots[i].User = s.holder.meter.name
		}
	}
	for _, u := range t.users {
		if u.slot == nil {
			r.Others.Recent.Add(u.recent.sum())
		}
	}
	return r
}
