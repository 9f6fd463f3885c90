package console

import (
	"math"
	"slices"
)

// scale is the vertical axis of a chart.
type scale struct {
	marks       []float64 // at equal distances, from the top down
	logarithmic bool
}

// linearScale begins at zero, and has whole numbers as marks.
func linearScale(peak float64) scale {
	for power := 1.0; ; power *= 10 {
		for _, digits := range []float64{1, 1.5, 2, 3, 4, 5, 7.5} {
			if step := digits * power; 2*step >= peak && step == math.Trunc(step) {
				return scale{marks: []float64{2 * step, step, 0}}
			}
		}
	}
}

// logScale has a mark at each power of ten. One slow append would flatten all others on a linear one.
func logScale(least, peak float64) scale {
	const leastShown = 0.01
	s := scale{logarithmic: true}
	for power := int(math.Floor(math.Log10(max(least, leastShown)))); len(s.marks) < 2 || s.marks[0] < peak; power++ {
		s.marks = slices.Insert(s.marks, 0, math.Pow10(power))
	}
	return s
}

// depth says how far below the top a value is, from 0 to 1.
func (s scale) depth(value float64) float64 {
	top, bottom := s.marks[0], s.marks[len(s.marks)-1]
	if s.logarithmic {
		return math.Log(top/max(value, bottom)) / math.Log(top/bottom)
	}
	return 1 - value/top
}
