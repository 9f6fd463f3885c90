package continuous

import "github.com/firndb/firn"

// Split divides the replay at the last object that has no event after At, which must be set.
// Consumer groups continue from their progress there, because later progress may rest on appends
// that the restore discards.
func (p *Plan) Split() (within, beyond *Plan) {
	base := *p.Base
	within = &Plan{Base: p.Base, store: p.store, To: Point{base.Position, base.Time}}
	for i, o := range p.log {
		isBeyond := o.position > p.At.Position()
		if p.At.Kind() == firn.PointMoment {
			isBeyond = o.micros > p.At.Moment().UnixMicro()
		}
		if o.marked && !isBeyond {
			within.add(p.log[within.LogObjects : i+1])
		}
	}
	base.Position, base.Time = within.To.Position, within.To.Time // the last good point, for errors
	beyond = &Plan{Base: &base, store: p.store}
	beyond.add(p.log[within.LogObjects:])
	return within, beyond
}
