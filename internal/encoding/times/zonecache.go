package times

import (
	"strings"
	"sync"
	"time"
)

// zoneCache saves reading a zone's file for each row.
type zoneCache struct {
	mu    sync.Mutex
	zones map[string]*time.Location // nil for an unknown name
}

// cachedZonesMax is more than there are zones. Unknown names come from data, and have no limit.
const cachedZonesMax = 2048

var namedZones = zoneCache{zones: map[string]*time.Location{}}

// load returns nil for an unknown name.
func (c *zoneCache) load(name string) *time.Location {
	c.mu.Lock()
	zone, ok := c.zones[name]
	c.mu.Unlock()
	if ok {
		return zone
	}
	name = strings.Clone(name)
	zone, _ = time.LoadLocation(name)
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.zones) >= cachedZonesMax {
		clear(c.zones)
	}
	c.zones[name] = zone
	return zone
}
