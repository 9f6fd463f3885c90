//go:build integration

package server

import (
	"testing"
	"time"

	"github.com/firndb/firn/backup/continuous"
)

func TestLastBackup(t *testing.T) {
	t.Parallel()
	now := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	hourAgo, dayAgo, weekAgo := now.Add(-time.Hour), now.AddDate(0, 0, -1), now.AddDate(0, 0, -7)
	for name, test := range map[string]struct {
		bucket       *continuous.Status
		single, want time.Time
	}{
		"none":               {},
		"only a single one":  {single: dayAgo, want: dayAgo},
		"no base yet":        {bucket: &continuous.Status{Upload: now}},
		"idle":               {&continuous.Status{Checked: now, Intact: now, Base: weekAgo, Upload: weekAgo}, dayAgo, now},
		"lagging":            {&continuous.Status{Checked: now, Intact: now, Base: weekAgo, Upload: weekAgo, Lag: time.Hour}, dayAgo, hourAgo},
		"away and restarted": {bucket: &continuous.Status{Checked: now, Intact: now, Base: weekAgo, Upload: dayAgo, Lag: time.Second, Trouble: "away"}, want: dayAgo},
		"single is newer":    {&continuous.Status{Checked: now, Intact: now, Base: weekAgo, Lag: 48 * time.Hour}, hourAgo, hourAgo},
		"never checked":      {bucket: &continuous.Status{Base: weekAgo}},
		"idle and overdue":   {bucket: &continuous.Status{Base: weekAgo, Checked: hourAgo, Intact: hourAgo, Trouble: "overdue"}, want: hourAgo},
		"idle with a fault":  {bucket: &continuous.Status{Base: weekAgo, Checked: now, Intact: dayAgo, Trouble: "missing"}, want: dayAgo},
		"after a gap": {
			bucket: &continuous.Status{Checked: now, Intact: now, Base: weekAgo, Upload: now, Stranded: true, Spans: []continuous.Span{{To: continuous.Point{Time: dayAgo}}}},
			want:   dayAgo,
		},
	} {
		if got := lastBackup(test.bucket, test.single, now); !got.Equal(test.want) {
			t.Errorf("%s: got %v, want %v", name, got, test.want)
		}
	}
}
