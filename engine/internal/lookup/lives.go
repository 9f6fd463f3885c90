package lookup

import (
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/pebbledb"
)

// Lives is a summary of the s keys in memory, which spares most streams a look-up. It changes how
// long an answer takes, never the answer. A nil *Lives knows nothing.
//
// Apply adds a key before it is committed, and nothing is taken out. So one summary serves every
// State of an open store, and every bound.
type Lives struct {
	changed   nameFilter    // the names that have an s key
	removedAt atomic.Uint64 // see RemovedAt

	mu         sync.RWMutex
	categories map[string]*categoryLives // those with limits, or with a stream that had its own max age
	named      int                       // the sum of the lengths of all ownAges
}

type categoryLives struct {
	limits *keys.Life // the newest; nil: it never had any

	// The longest max age that each stream ever had of its own. That of an unnamed one is at most otherAges.
	ownAges   map[string]uint64
	otherAges uint64
}

const (
	categoriesMax     = 1 << 15 // further ones are looked up
	ownAgesMax        = 1 << 10 // of one category
	ownAgesOverallMax = 1 << 16
)

// LoadLives reads the s keys, of which there are about so many.
func LoadLives(db pebbledb.Reader, expected uint64) (*Lives, error) {
	v := &Lives{categories: map[string]*categoryLives{}}
	v.changed.grow(expected)
	it, err := pebbledb.PrefixIter(db, keys.PrefixLife)
	if err != nil {
		return nil, err
	}
	defer it.Close()
	for ok := it.First(); ok; ok = it.Next() {
		name, life, err := LifeUnder(it)
		if err != nil {
			return nil, err
		}
		v.Add(name, life)
	}
	return v, it.Error()
}

// Add notes the newest s key of a name. Only one goroutine may call it. life must not change afterwards.
func (v *Lives) Add(name string, life *keys.Life) {
	if v == nil {
		return
	}
	v.changed.add(name)
	if life.Truncated > life.Next { // it hides events that are yet to come
		v.removedAt.Store(uint64(keys.MaxPosition))
	} else if removedBelow(life) > 0 {
		v.removedAt.Store(max(v.removedAt.Load(), uint64(life.Position)))
	}
	category, isCategory := strings.CutPrefix(name, keys.CategoryLimit)
	if !isCategory {
		if category = firn.Category(name); category == "" || life.MaxAge == 0 {
			return
		}
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	c := v.categories[category]
	if c == nil {
		if len(v.categories) == categoriesMax {
			return
		}
		c = &categoryLives{ownAges: map[string]uint64{}}
		v.categories[strings.Clone(category)] = c
	}
	if isCategory {
		c.limits = life
	} else {
		v.addOwnAge(c, name, life.MaxAge)
	}
}

// addOwnAge keeps the names of the streams with the longest ages. The caller holds mu.
func (v *Lives) addOwnAge(c *categoryLives, stream string, age uint64) {
	if age <= max(c.otherAges, c.ownAges[stream]) {
		return
	}
	others := v.named - len(c.ownAges)
	c.ownAges[strings.Clone(stream)] = age
	if len(c.ownAges) > min(ownAgesMax, ownAgesOverallMax-others) {
		all := c.ownAges
		c.ownAges, c.otherAges = map[string]uint64{}, slices.Sorted(maps.Values(all))[len(all)/2]
		for name, age := range all {
			if age > c.otherAges {
				c.ownAges[name] = age
			}
		}
	}
	v.named = others + len(c.ownAges)
}

// MayHave reports whether a stream may have a state of life.
func (v *Lives) MayHave(stream string) bool { return v == nil || v.changed.mayHave(stream) }

// RemovedAt returns a position after which there is no truncation or tombstone, and no event that one hides.
func (v *Lives) RemovedAt() firn.Position {
	if v == nil {
		return keys.MaxPosition
	}
	return firn.Position(v.removedAt.Load())
}

// newestLimits returns the newest limits of a category, or nil if it never had any.
func (v *Lives) newestLimits(category string) (limits *keys.Life, known bool) {
	if v == nil {
		return nil, false
	}
	v.mu.RLock()
	defer v.mu.RUnlock()
	if c := v.categories[category]; c != nil {
		return c.limits, true
	}
	return nil, len(v.categories) < categoriesMax
}

// outliving returns an age of at least the given one, and the streams of a category that ever had a
// longer one of their own, sorted. The age is 0 if they are not known.
func (v *Lives) outliving(category string, age uint64) (longest uint64, except []string) {
	if v == nil {
		return 0, nil
	}
	v.mu.RLock()
	defer v.mu.RUnlock()
	c := v.categories[category]
	if c == nil {
		return 0, nil
	}
	for stream, own := range c.ownAges {
		if own > age {
			except = append(except, stream)
		}
	}
	slices.Sort(except)
	return max(age, c.otherAges), except
}
