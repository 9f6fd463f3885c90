package continuous

import "time"

// Provider is what the operator has stated about those settings of a bucket that Firn cannot read: none
// deletes or freezes objects, and deleted data is gone after Keeps.
type Provider struct {
	Stated bool          `json:"stated"`
	Keeps  time.Duration `json:"keeps_ns"` // from the first attempt to delete an object
}

func (p Provider) String() string {
	if !p.Stated {
		return "no --bucket-provider-keeps"
	}
	return "a --bucket-provider-keeps of " + durationText(p.Keeps)
}

func (p Provider) longer(other Provider) Provider {
	return Provider{p.Stated || other.Stated, max(p.Keeps, other.Keeps)}
}

// providerKeeps returns the statement. A shorter or missing flag counts only once the cluster has it.
func (e *env) providerKeeps() (_ time.Duration, isStated bool) {
	p := e.Provider
	if s, err := Remembered(e.Engine); err == nil && s.URL == e.Bucket.String() {
		p = p.longer(s.Provider)
	}
	return p.Keeps, p.Stated
}
