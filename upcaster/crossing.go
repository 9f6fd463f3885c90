package upcaster

import (
	"fmt"
	"slices"
	"strings"

	"github.com/firndb/firn/internal/encoding/rawjson"
)

// placesMax limits the places that one declared path can have in one version.
const placesMax = 64

// place is where a declared part of the data is in one version of an event.
type place struct {
	part  int    // the index among the parts of the declared rule
	path  path   // "": all of the data
	value string // the replacement, as JSON
	item  path   // as in the rule
}

// loss is a place that cannot be followed through a step.
type loss struct {
	place
	step    *step
	forward bool
	reach   reach
	why     string
}

// reach says where the value of a lost place is on the other side of the step.
type reach uint8

const (
	otherPath reach = iota
	samePath        // together with other values
	anyPath
)

// crossing takes the places of one rule through one step. Forward, it finds where the step puts
// the values; backward, from where values can get to the places. An erasure cannot be undone, so
// a place that would take in other fields is lost, and never guessed.
type crossing struct {
	step    *step
	forward bool

	before []place // the operation
	places []place // after it
	losses []loss
}

func cross(s *step, forward bool, places []place) ([]place, []loss) {
	c := crossing{step: s, forward: forward, places: places}
	order := slices.Backward(s.outline)
	if forward {
		order = slices.All(s.outline)
	}
	for _, o := range order {
		c.before, c.places = c.places, nil
		for _, p := range c.before {
			c.operation(&o, p)
		}
	}
	return c.places, c.losses
}

func (c *crossing) operation(o *operation, p place) {
	at := path(o.path.String())
	switch o.kind {
	case jqOp:
		c.losses = append(c.losses, loss{p, c.step, c.forward, anyPath, "it runs jq"})
	case renameOp:
		c.move(p, at, path(o.to.String()))
	case moveOp:
		if c.shifts(p, at) {
			c.lose(p, "it moves %s, which shifts the later items", at)
			return
		}
		c.move(p, at, path(o.to.String()))
	case dropOp:
		c.drop(p, at)
	case convertOp:
		c.convert(p, o)
	case defaultOp:
		if !c.forward && p.path.covers(at.parent()) {
			p.value = withRoomFor(p.value, at.after(p.path.depth()))
		}
		c.keep(p)
	}
}

func (c *crossing) keep(p place) {
	same := 0
	for _, known := range c.places {
		if known.part == p.part {
			same++
		}
	}
	if same >= placesMax || max(p.path.depth(), p.item.depth()) > rawjson.PointerTokensMax {
		c.lose(p, "it leads to too many or too long paths")
		return
	}
	c.places = addPlace(c.places, p)
}

// addPlace adds a place unless its part is covered there already.
func addPlace(places []place, p place) []place {
	if slices.ContainsFunc(places, func(known place) bool { return known.part == p.part && known.path.covers(p.path) }) {
		return places
	}
	return append(places, p)
}

func (c *crossing) lose(p place, format string, args ...any) {
	c.losses = append(c.losses, loss{p, c.step, c.forward, otherPath, fmt.Sprintf(format, args...)})
}

func (c *crossing) isPersonal(at path) bool {
	return slices.ContainsFunc(c.before, func(p place) bool { return p.path.covers(at) })
}

// shifts reports whether the removal of an item changes the index by which a place is reached.
func (c *crossing) shifts(p place, removed path) bool {
	gone, own := removed.indexIn(removed.parent()), p.path.indexIn(removed.parent())
	if c.forward {
		own--
	}
	return gone >= 0 && own >= gone
}

func (c *crossing) drop(p place, at path) {
	switch {
	case c.shifts(p, at):
		c.lose(p, "it drops %s, which shifts the later items", at)
	case c.forward && p.path == "":
		c.lose(p, "it drops %s, so the rest of the data may not be personal", at)
	case !p.path.startsWith(at):
		c.keep(p)
	}
}

func (c *crossing) move(p place, from, to path) {
	near, far := to, from // near is in the version that p is of
	if c.forward {
		near, far = from, to
	}
	appends := strings.HasSuffix(string(to), "/-")
	if p.path.overlaps(near) {
		moved := p
		moved.path = far + p.path.after(near.depth())
		moved.value = valueAt(p.value, near.after(p.path.depth()))
		switch {
		case p.item != "" && !p.item.list().parent().startsWith(near):
			c.lose(p, "it moves %s to %s, apart from the list in which the rule chooses an item", from, to)
		case p.path.covers(moved.path):
		case far.hasStar(), c.forward && appends:
			c.lose(p, "it moves %s to %s, which no personal path can name", from, to)
		default:
			if p.item != "" {
				moved.item = far + p.item.after(near.depth())
			}
			c.keep(moved)
		}
	}

	// A step leaves an event without a value at from as it is, so a place at to is in both versions.
	takesInOther := p.path.overlaps(far) && !p.path.startsWith(far) && !c.isPersonal(near+p.path.after(far.depth()))
	switch {
	case p.path.startsWith(from):
		return
	case takesInOther:
		why := fmt.Sprintf("it moves %s to %s, and only one of them is within the personal %s", from, to, p.path)
		c.losses = append(c.losses, loss{p, c.step, c.forward, samePath, why})
		return
	case c.forward:
	case appends && p.path.indexIn(to.parent()) >= 0:
		c.lose(p, "it moves %s to %s, which may be %s", from, to, p.path)
	case p.path.covers(to.parent()):
		p.value = withRoomFor(p.value, to.after(p.path.depth()))
	}
	c.keep(p)
}

func (c *crossing) convert(p place, o *operation) {
	at := path(o.path.String())
	has := func(name string) bool {
		return slices.ContainsFunc(o.conversions, func(v conversion) bool { return v.name == name })
	}
	switch inside := p.path.after(at.depth()); {
	case p.path == "" || !p.path.overlaps(at):
	case inside == "":
		p.value = c.converted(p.value, at.after(p.path.depth()), o.conversions)
	case !c.forward && (has("json") || has("map")):
		c.lose(p, "it makes the fields of %q from a single value", at)
	case has("array"):
		c.wrap(p, at, inside)
	}
	c.keep(p)
}

// wrap adds the place that p has if the value at a path is made the only item of a list.
func (c *crossing) wrap(p place, at, inside path) {
	inFirstItem := inside.overlaps("/0")
	switch {
	case c.forward == inFirstItem:
	case c.forward || p.item != "" || at+inside.after(1) == "":
		c.lose(p, "it makes a list of %q, whose items may be of several people", at)
	default:
		p.path = at + inside.after(1)
		c.keep(p)
	}
}

// converted returns a replacement for the other side of conversions, which apply at a path within
// it. That is null if no other is known to fit, because all conversions accept null.
func (c *crossing) converted(value string, at path, conversions []conversion) string {
	v, _ := rawjson.Parse([]byte(value), dataBytesMax) // it was checked with the rule
	o := operation{path: at.pointer(), conversions: conversions}
	if err := o.convert(&v); err != nil {
		return "null"
	}
	result := string(v.Bytes())
	recordable := strings.Count(result, "[")+strings.Count(result, "{") <= replacementDepthMax
	if result == value || c.forward && recordable {
		return result
	}
	return "null"
}

// valueAt returns a part of a replacement, or null.
func valueAt(value string, at path) string {
	v, _ := rawjson.Parse([]byte(value), dataBytesMax) // it was checked with the rule
	if part := v.Get(at.pointer()); part != nil {
		return string(part.Bytes())
	}
	return "null"
}

// withRoomFor returns a replacement into which a step can still put a value at a path.
func withRoomFor(value string, at path) string {
	v, _ := rawjson.Parse([]byte(value), dataBytesMax) // it was checked with the rule
	v.Remove(at.pointer())
	without := string(v.Bytes())
	if err := v.Put(at.pointer(), rawjson.EmptyObject()); err == nil {
		return without
	}
	if at == "/-" {
		return "[]"
	}
	return "{}"
}
