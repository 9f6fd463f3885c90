package projection

import (
	"fmt"
	"time"

	"github.com/firndb/firn/internal/sleep"
)

// Options configure a [Runner]. Zero means the default.
type Options struct {
	// A transaction applies what has arrived, up to these bounds. It always ends
	// at the end of an append, so a single append may exceed them.
	BatchEvents int           // default 2,000
	BatchBytes  int           // of the events' data and metadata; default 4 MiB
	BatchTime   time.Duration // no further append is started after this time; default 500 ms

	// Attempts is how often something that fails is tried in all. The pause before
	// the first retry is RetryMin; it doubles up to RetryMax. Defaults: 8, 100 ms,
	// 10 s.
	Attempts int
	RetryMin time.Duration
	RetryMax time.Duration

	// SetAside records an event whose handler failed Attempts times in the table
	// firn_projections_failed, and continues after it. Without SetAside, or if the
	// event did not cause the failure, the runner stops.
	SetAside bool

	// Takeover is how long the runner that projects may show no sign of life
	// before another one takes its place. A runner that ends with its context is
	// replaced at once. Default 3 s.
	Takeover time.Duration

	// DropAfter is how long the tables of a replaced set are kept. Default 1 min.
	DropAfter time.Duration

	// OnProgress is called about once a second, and when the state of the runner
	// changes. Each of Run and Rebuild calls it from one goroutine at a time. It
	// should return soon.
	OnProgress func(Progress)
}

func (o Options) check() (Options, []error) {
	var faults []error
	for _, n := range []struct {
		name      string
		value     *int
		otherwise int
	}{
		{"BatchEvents", &o.BatchEvents, 2000},
		{"BatchBytes", &o.BatchBytes, 4 << 20},
		{"Attempts", &o.Attempts, 8},
	} {
		if *n.value < 0 {
			faults = append(faults, fmt.Errorf("%s is %d; it must be at least 1", n.name, *n.value))
		}
		if *n.value == 0 {
			*n.value = n.otherwise
		}
	}
	for _, d := range []struct {
		name      string
		value     *time.Duration
		otherwise time.Duration
	}{
		{"BatchTime", &o.BatchTime, 500 * time.Millisecond},
		{"RetryMin", &o.RetryMin, 100 * time.Millisecond},
		{"RetryMax", &o.RetryMax, 10 * time.Second},
		{"Takeover", &o.Takeover, 3 * time.Second},
		{"DropAfter", &o.DropAfter, time.Minute},
	} {
		if *d.value < 0 {
			faults = append(faults, fmt.Errorf("%s is %v; it must be greater than 0", d.name, *d.value))
		}
		if *d.value == 0 {
			*d.value = d.otherwise
		}
	}
	if o.OnProgress == nil {
		o.OnProgress = func(Progress) {}
	}
	return o, faults
}

// backoff returns the pause after a number of failures in a row.
func (o *Options) backoff(failures int) time.Duration {
	return sleep.Backoff{Min: o.RetryMin, Max: o.RetryMax}.Pause(failures)
}

// beat is the interval at which a run shows that it is alive.
func (o *Options) beat() time.Duration { return max(time.Millisecond, min(time.Second, o.Takeover/4)) }
