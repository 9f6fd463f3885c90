package wire

import (
	"math"
	"time"

	"github.com/vmihailenco/msgpack/v5/msgpcode"

	"github.com/firndb/firn"
)

// Values of the root package that many messages contain.

func (c *codec) position(p *firn.Position) { c.uint((*uint64)(p)) }
func (c *codec) revision(v *firn.Revision) { c.uint((*uint64)(v)) }

// id is 16 bytes, or nil for the zero id.
func (c *codec) id(id *firn.ID) {
	if !c.isNil(id.IsZero()) {
		c.fixed(id[:], "ids: one is not 16 bytes")
	}
}

// time is µs since 1970, or nil for the zero time.
func (c *codec) time(t *time.Time) {
	switch {
	case !c.next():
	case c.reading:
		*t = c.in.time()
	default:
		c.out = appendTime(c.out, *t)
	}
}

func appendTime(dst []byte, t time.Time) []byte {
	if t.IsZero() {
		return append(dst, msgpcode.Nil)
	}
	return appendInt(dst, t.UnixMicro())
}

func (r *reader) time() time.Time {
	if r.isNil() {
		return time.Time{}
	}
	return time.UnixMicro(r.int()).UTC()
}

// microsMax is the longest time.Duration, in µs.
const microsMax = uint64((1<<63 - 1) / time.Microsecond)

// duration is µs.
func (c *codec) duration(d *time.Duration) {
	micros := uint64(d.Microseconds())
	within(c, &micros, 0, microsMax, "durations: one is too long")
	if c.reading {
		*d = time.Duration(micros) * time.Microsecond
	}
}

// expectation is [kind], or [kind, revision] for an exact revision.
func (c *codec) expectation(e *firn.Expectation) {
	scalar(c, e, (*reader).expectation, appendExpectation)
}

func appendExpectation(dst []byte, e firn.Expectation) []byte {
	kind, revision := e.Code()
	if _, exact := e.Exact(); exact {
		return appendUint(appendUint(appendArray(dst, 2), uint64(kind)), revision)
	}
	return appendUint(appendArray(dst, 1), uint64(kind))
}

func (r *reader) expectation() firn.Expectation {
	later := r.begin(1)
	kind, revision, numbered := r.uint(), uint64(0), later > 0
	if numbered {
		revision = r.uint()
		r.end(later - 1)
	}
	e, err := firn.ExpectationFromCode(uint8(min(kind, math.MaxUint8)), revision)
	if _, exact := e.Exact(); err != nil || exact != numbered {
		r.fail("expectation")
		return firn.Any
	}
	return e
}

// point is [kind], or [kind, number] for a revision, a position or a moment (µs
// since 1970).
func (c *codec) point(p *firn.Point) { scalar(c, p, (*reader).point, appendPoint) }

func appendPoint(dst []byte, p firn.Point) []byte {
	kind := p.Kind()
	if kind < firn.PointRevision {
		return appendUint(appendArray(dst, 1), uint64(kind))
	}
	dst = appendUint(appendArray(dst, 2), uint64(kind))
	switch kind {
	case firn.PointRevision:
		dst = appendUint(dst, uint64(p.Revision()))
	case firn.PointPosition:
		dst = appendUint(dst, uint64(p.Position()))
	case firn.PointMoment:
		dst = appendInt(dst, p.Moment().UnixMicro())
	}
	return dst
}

func (r *reader) point() (p firn.Point) {
	later := r.begin(1)
	kind := firn.PointKind(min(r.uint(), math.MaxUint8))
	if numbered := kind >= firn.PointRevision; kind > firn.PointMoment || numbered != (later > 0) {
		r.fail("point")
		return p
	}
	switch kind {
	case firn.PointStart:
		p = firn.StartPoint()
	case firn.PointEnd:
		p = firn.EndPoint()
	case firn.PointRevision:
		p = firn.RevisionPoint(firn.Revision(r.uint()))
	case firn.PointPosition:
		p = firn.PositionPoint(firn.Position(r.uint()))
	case firn.PointMoment:
		p = firn.MomentPoint(time.UnixMicro(r.int()))
	}
	r.end(max(later-1, 0))
	return p
}
