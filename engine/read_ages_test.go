//go:build integration

package engine_test

import (
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/enginetest"
)

// A scavenge goes by the clock, unless there was a leap in time within the last day
// that this clock has not measured.
func TestAgesAsOf(t *testing.T) {
	const year = 365 * 24 * time.Hour
	minutes := func(from time.Duration, n int) (all []time.Duration) {
		for i := range n {
			all = append(all, from+time.Duration(i)*30*time.Minute)
		}
		return all
	}
	for name, c := range map[string]struct {
		events      []time.Duration // when they were appended
		now, steady time.Duration   // of the clock, see AgesAsOf
		want        time.Duration
	}{
		"an empty store":                            {nil, year, year, year},
		"a new store":                               {minutes(time.Minute, 5), 3 * time.Hour, 0, 3 * time.Hour},
		"nothing was appended for long":             {minutes(0, 1), 20 * time.Hour, time.Minute, 20 * time.Hour},
		"started again at once":                     {minutes(0, 100), 50 * time.Hour, 50 * time.Hour, 50 * time.Hour},
		"started with the clock ahead":              {minutes(0, 3), year, year, time.Hour},
		"started again after an append so":          {append(minutes(0, 3), minutes(year, 3)...), year + 2*time.Hour, year + 2*time.Hour, time.Hour},
		"the same, a day later":                     {append(minutes(0, 3), minutes(year, 60)...), year + 29*time.Hour, year + 29*time.Hour, year + 29*time.Hour},
		"and without being started again":           {append(minutes(0, 3), year), year + 24*time.Hour, year, year + 24*time.Hour},
		"the clock is right again, the store ahead": {append(minutes(0, 3), year), 2 * time.Hour, 90 * time.Minute, 2 * time.Hour},
		"the same, started again much later":        {append(minutes(0, 3), year), 900 * time.Hour, 900 * time.Hour, time.Hour},
	} {
		t.Run(name, func(t *testing.T) {
			begun := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
			now := begun
			s := enginetest.Open(t, enginetest.Options{Settings: engine.Settings{LayerEvents: 4}, Now: func() time.Time { return now }})
			for _, at := range c.events {
				now = begun.Add(at)
				if _, err := s.Append(t.Context(), firn.To("s", firn.Any, firn.Draft{Type: "T"})); err != nil {
					t.Fatal(err)
				}
			}
			got, err := s.Engine().AgesAsOf(begun.Add(c.now), begun.Add(c.steady))
			if err != nil || !got.Equal(begun.Add(c.want)) {
				t.Errorf("ages are judged as of %v after the beginning (%v), want %v", got.Sub(begun), err, c.want)
			}
		})
	}
}
