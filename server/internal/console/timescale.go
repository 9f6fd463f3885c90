package console

import (
	"time"

	"github.com/firndb/firn"
)

// timeScale is a slider over the events of the whole store. Its values are Unix time in units of
// Step, so that it stops at whole days, hours or minutes. The last value is now.
type timeScale struct {
	From, To           time.Time // of the first and the last event; zero: there are none
	Step               time.Duration
	First, Last, Value int64
}

var scaleUnits = []time.Duration{
	time.Millisecond, 10 * time.Millisecond, 100 * time.Millisecond, time.Second, 10 * time.Second,
	time.Minute, 10 * time.Minute, time.Hour, 6 * time.Hour, 24 * time.Hour,
}

const scaleStepsMax = 1000

func (v *visit) timeScale(at firn.Point) (s timeScale, err error) {
	timeOf := func(p params) (t time.Time) {
		if err != nil {
			return t
		}
		found, failed := v.events(local, p, params{"limit": 1})
		if err = ignore(failed, firn.ErrForbidden, firn.ErrOtherHistory, firn.ErrInvalid); len(found.Events) > 0 {
			t = found.Events[0].Time
		}
		return t
	}
	s.From, s.To = timeOf(nil), timeOf(params{"backwards": true})
	for _, s.Step = range scaleUnits {
		if s.To.Sub(s.From)/s.Step <= scaleStepsMax {
			break
		}
	}
	s.First, s.Last = s.stepAfter(s.From), s.stepAfter(s.To)
	moment := s.To
	switch at.Kind() {
	case firn.PointMoment:
		moment = at.Moment()
	case firn.PointPosition, firn.PointStart:
		moment = timeOf(params{"backwards": true, "from": at})
	}
	s.Value = min(max(s.stepAfter(moment), s.First), s.Last)
	return s, err
}

// stepAfter returns the first value that includes a time.
func (s *timeScale) stepAfter(t time.Time) int64 {
	micros, step := t.UnixMicro(), s.Step.Microseconds()
	if micros%step > 0 {
		return micros/step + 1
	}
	return micros / step
}
