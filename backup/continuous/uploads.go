package continuous

import (
	"maps"
	"slices"
	"sync"
)

// uploads are the archived objects of one term that the store may yet accept. The archiver adds
// each before it uploads it, and the collector spares them.
type uploads struct {
	term uint64

	mu     sync.Mutex
	layers map[string]uint32 // by the object's name
}

func (u *uploads) add(name string, layer uint32) {
	u.mu.Lock()
	defer u.mu.Unlock()
	u.layers[name] = layer
}

func (u *uploads) remove(name string) {
	u.mu.Lock()
	defer u.mu.Unlock()
	delete(u.layers, name)
}

// removeLayer removes all uploads of a layer, and returns their number.
func (u *uploads) removeLayer(layer uint32) int {
	u.mu.Lock()
	defer u.mu.Unlock()
	before := len(u.layers)
	maps.DeleteFunc(u.layers, func(_ string, other uint32) bool { return other == layer })
	return before - len(u.layers)
}

func (u *uploads) names() []string {
	u.mu.Lock()
	defer u.mu.Unlock()
	return slices.Collect(maps.Keys(u.layers))
}
