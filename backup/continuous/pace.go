package continuous

import "time"

const (
	restShare = 9 // a rest is so many times as long as the work before it
	restMax   = 10 * time.Second
)

// pace makes the archiver rest between layers while events are appended. Nodes drop layers as they
// come, so that spreads their work too.
type pace struct {
	restsUntil time.Time
	excess     uint64 // when a rest was last over
}

func (p *pace) rest(began, ended time.Time) {
	p.restsUntil = ended.Add(min(restShare*ended.Sub(began), restMax))
}

// mayMove reports whether a layer that is due may move now. excess is by how many bytes the local
// events exceed their limit. It must not grow, so a rest ends once appends have used the space
// that moves have freed.
func (p *pace) mayMove(now time.Time, excess uint64) bool {
	if now.Before(p.restsUntil) {
		return excess > 0 && excess >= p.excess
	}
	p.excess = excess
	return true
}
