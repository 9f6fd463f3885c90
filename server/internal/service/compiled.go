package service

import (
	"bytes"
	"sync"

	"github.com/firndb/firn/engine"
)

// compiled is a definition that is compiled at its first use. Concurrent callers share that work.
type compiled[V any] struct {
	name string
	body []byte
	get  func() V
}

// recompile returns the definitions of a class in their order, and reuses those of an earlier list that
// have not changed. Nothing else refers to a replaced or deleted one, so it is freed with that list.
func recompile[V any](earlier []*compiled[V], defined []engine.Definition, compile func(*engine.Definition) V) []*compiled[V] {
	byName := make(map[string]*compiled[V], len(earlier))
	for _, c := range earlier {
		byName[c.name] = c
	}
	all := make([]*compiled[V], len(defined))
	for i := range defined {
		if all[i] = byName[defined[i].Name]; all[i] == nil || !bytes.Equal(all[i].body, defined[i].Body) {
			d := defined[i]
			all[i] = &compiled[V]{d.Name, d.Body, sync.OnceValue(func() V { return compile(&d) })}
		}
	}
	return all
}
