//go:build integration

package sim

import "testing"

func TestLeakedGoroutineIsNoticed(t *testing.T) {
	defer func() {
		if recover() == nil {
			t.Error("no panic")
		}
	}()
	InBubble(t, func(*testing.T) { go func() { select {} }() })
}
