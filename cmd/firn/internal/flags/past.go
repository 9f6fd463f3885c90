package flags

import (
	"time"

	"github.com/spf13/pflag"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/times"
)

// Past says which state of a stream is meant.
type Past struct {
	Freshness
	Fold, At string
}

// Add adds the flags to a command.
func (o *Past) Add(f *pflag.FlagSet) {
	o.AddFold(f)
	f.StringVar(&o.At, "at", "", "use the state as of this point in time (default: now)")
	o.Freshness.Add(f)
}

// AddFold adds only the one that names the fold.
func (o *Past) AddFold(f *pflag.FlagSet) {
	f.StringVar(&o.Fold, "fold", "", "fold that computes the state: merge, or the name of a fold that you created (default: the fold for the stream's category, or merge if there is none)")
}

// Query turns the flags into a query about a stream.
func (o *Past) Query(now time.Time, stream string) (firn.StateQuery, error) {
	q := firn.StateQuery{Stream: stream, Fold: o.Fold, Consistency: o.Consistency()}
	var err error
	if q.At, err = times.ParsePoint("--at", o.At, true, now); err != nil {
		return q, err
	}
	return q, q.Check()
}
