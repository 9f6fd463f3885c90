//go:build integration

package replication

import "testing"

func TestCopyHurriesOnlyIfItMust(t *testing.T) {
	const mb, gb = 1 << 20, 1 << 30
	for _, c := range []struct {
		name                      string
		sent, size, logged, spare uint64
		want                      bool
	}{
		{"20,000 events a second", 64 * mb, 1000 * gb, 5 * mb, 500 * gb, false},
		{"the log would fill the disk", 64 * mb, 1000 * gb, 5 * mb, 100 * gb, true},
		{"the log grows almost as fast", 64 * mb, gb, 50 * mb, 500 * gb, true},
	} {
		if got := tooSlow(c.sent, c.size, c.logged, c.spare); got != c.want {
			t.Errorf("%s: too slow is %v", c.name, got)
		}
	}
}
