package times

import (
	"testing"
	"time"
)

func TestRelativePoints(t *testing.T) {
	now := time.Date(2024, 3, 2, 1, 30, 0, 0, time.FixedZone("", 2*60*60)) // still 1 March in UTC
	for text, want := range map[string]string{
		"today": "2024-03-01T00:00:00Z", "yesterday": "2024-02-29T00:00:00Z", "Yesterday": "2024-02-29T00:00:00Z",
		"2h": "2024-03-01T21:30:00Z", "-2h": "2024-03-01T21:30:00Z", "2h ago": "2024-03-01T21:30:00Z", "30s ago": "2024-03-01T23:29:30Z",
		"1 day ago": "2024-02-29T23:30:00Z", "2 weeks ago": "2024-02-16T23:30:00Z",
		"tomorrow": "", "1 month ago": "", "1M ago": "", " ago": "", "in 2 days": "", "+2h": "", "1w": "2024-02-23T23:30:00Z", "99999999 weeks ago": "", "yesterday 14:00": "",
	} {
		got := ""
		if p, err := ParsePoint("--at", text, false, now); err == nil {
			got = p.Moment().UTC().Format(time.RFC3339)
		}
		if got != want {
			t.Errorf("%q is %q, want %q", text, got, want)
		}
	}
}
