package usage

import "time"

// Counts are an amount of load.
type Counts struct {
	Requests, ReceivedBytes, SentBytes uint64
	QuerySeconds                       float64
}

// Weight makes loads of different kinds comparable. It is a rough guess of the seconds for which
// they occupy a core.
func (c Counts) Weight() float64 {
	const requestSeconds, byteSeconds = 50e-6, 10e-9
	return float64(c.Requests)*requestSeconds + float64(c.ReceivedBytes+c.SentBytes)*byteSeconds + c.QuerySeconds
}

// Add adds more to c.
func (c *Counts) Add(more Counts) {
	c.Requests += more.Requests
	c.ReceivedBytes += more.ReceivedBytes
	c.SentBytes += more.SentBytes
	c.QuerySeconds += more.QuerySeconds
}

const (
	Span    = 5 * time.Minute // for which load is recent, give or take a period
	periods = 10
)

// window has the recent load by period, the current one first.
type window [periods]Counts

// advance forgets the oldest periods.
func (w *window) advance(by int) {
	by = min(by, periods)
	copy(w[by:], w[:])
	clear(w[:by])
}

func (w *window) sum() (all Counts) {
	for _, c := range w {
		all.Add(c)
	}
	return all
}
