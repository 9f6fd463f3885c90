package engine

import (
	"maps"
	"slices"
	"strings"

	"github.com/firndb/firn/engine/internal/keys"
)

// namePage collects the first names after a given one, from names that come in any order.
type namePage struct {
	after string
	limit uint64 // 0: none
	names map[string]bool
	last  string // no later name can be on the page; "": not known yet
}

func (p *namePage) add(name string) {
	if !p.lacks(name) {
		return
	}
	p.names[name] = true
	if p.limit > 0 && uint64(len(p.names))/2 > p.limit {
		sorted := p.sorted()
		for _, name := range sorted[p.limit:] {
			delete(p.names, name)
		}
		p.last = sorted[p.limit-1]
	}
}

func (p *namePage) lacks(name string) bool {
	return name > p.after && !p.endsBefore(name) && !p.names[name]
}

func (p *namePage) endsBefore(name string) bool { return p.last != "" && p.last < name }

// mayAdd reports whether the event of a posting may add a name, and so is worth reading.
func (p *namePage) mayAdd(posting keys.Posting) bool {
	if posting.Stream != "" {
		return p.lacks(posting.Stream)
	}
	start := posting.StreamStart
	mayFollow := start > p.after || strings.HasPrefix(p.after, start)
	return mayFollow && !p.endsBefore(start)
}

// sorted returns the names of the page, and perhaps some later ones.
func (p *namePage) sorted() []string { return slices.Sorted(maps.Keys(p.names)) }
