package service

import (
	"bytes"
	"sync/atomic"

	"github.com/firndb/firn/engine"
)

// parseCache has the definitions of one class as they were last parsed. A store may have a user and
// a role for each of thousands of tenants, and calls wait while a change of one is taken in.
type parseCache[T any] struct {
	last atomic.Pointer[[]parsedDefinition[T]] // sorted by name
}

type parsedDefinition[T any] struct {
	name  string
	body  []byte
	value T
	ok    bool
}

// parse returns the values of definitions that are sorted by name. It calls parse for those that
// have changed, and leaves out those for which that reports false.
func (c *parseCache[T]) parse(defined []engine.Definition, parse func(*engine.Definition) (T, bool)) map[string]T {
	var known []parsedDefinition[T]
	if last := c.last.Load(); last != nil {
		known = *last
	}
	all, values := make([]parsedDefinition[T], len(defined)), make(map[string]T, len(defined))
	for i := range defined {
		d, p := &defined[i], &all[i]
		for len(known) > 0 && known[0].name < d.Name {
			known = known[1:]
		}
		if len(known) > 0 && known[0].name == d.Name && bytes.Equal(known[0].body, d.Body) {
			*p = known[0]
		} else {
			p.name, p.body = d.Name, d.Body
			p.value, p.ok = parse(d)
		}
		if p.ok {
			values[d.Name] = p.value
		}
	}
	c.last.Store(&all)
	return values
}
