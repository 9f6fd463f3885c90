package engine

import (
	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/lookup"
)

// This file has the parts of scanSource that only a Follower needs: it can stop
// and continue at any position, and its memory is limited. A layer takes some
// 45 MiB, so a thousand followers cannot each have one of their own.

// layerPermitsMax is how many layers all followers together may hold, in addition to
// the open layer and those in the cache. A follower that gets none reads event
// by event.
const layerPermitsMax = 8

// layerPermit is a follower's permission to hold a layer that is not in the cache.
type layerPermit struct{ acquired bool }

// acquire asks for the permission.
func (m *layerPermit) acquire(e *Engine) bool {
	if m.acquired {
		return true
	}
	select {
	case e.layerPermits <- struct{}{}:
		m.acquired = true
	default:
	}
	return m.acquired
}

func (m *layerPermit) release(e *Engine) {
	if m.acquired {
		<-e.layerPermits
		m.acquired = false
	}
}

// account is called before a follower continues. If the follower's layer has
// left the cache, and it gets no permission to hold the layer, it releases it.
func (src *scanSource) account(l *lookup.Reader) {
	v := src.view
	if v == nil || v.Layer == l.State.Tail.Layer || src.permit.acquired {
		return
	}
	if src.engine.store.Cache.Peek(v.Layer) != v && !src.permit.acquire(src.engine) {
		src.left = lookup.Positions{From: src.reached() + 1, To: src.until.To}
		src.view, src.ranks = nil, lookup.Ranks{}
	}
}

// restart sets other positions to read, forwards.
func (src *scanSource) restart(left lookup.Positions) {
	src.rest()
	src.left, src.manyChanges = left, false
	src.skipper = newSkipper(src.engine, selection{scope: src.scope, types: src.types}, false)
}

// rest releases the layer that is being read.
func (src *scanSource) rest() {
	src.view, src.ranks, src.singles = nil, lookup.Ranks{}, nil
	src.permit.release(src.engine)
}

// reached returns the position up to which everything was read. It is only for
// reading one layer forwards.
func (src *scanSource) reached() firn.Position {
	if src.view != nil && src.next < len(src.view.Records) {
		return min(src.view.Position(&src.view.Records[src.next])-1, src.until.To)
	}
	return src.until.To
}
