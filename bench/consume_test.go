//go:build integration

package bench

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server"
)

// A run acknowledges each event once, and leaves no group behind.
func TestGroup(t *testing.T) {
	t.Parallel()
	store, err := server.Embed(t.TempDir(), server.EmbedOptions{})
	if err != nil {
		t.Fatal(err)
	}
	defer store.Close()
	o, err := tiny(t).withDefaults()
	if err != nil {
		t.Fatal(err)
	}
	b := newBench(o, store)
	if err := b.fill(t.Context(), b.written, func(string) {}); err != nil {
		t.Fatal(err)
	}
	m := b.consumeGroup(t.Context(), Load{Duration: time.Minute, Clients: 3})
	if want := int64(o.Streams * StreamEvents); m.Units != want || m.latencies.TotalCount() != want || m.Errors > 0 || m.Elapsed >= time.Minute {
		t.Errorf("%d events acknowledged in %v, %d errors (last: %v); want %d, and to end when they are", m.Units, m.Elapsed, m.Errors, m.LastError, want)
	}
	left, err := store.Groups(t.Context())
	if err != nil || len(left) > 0 {
		t.Errorf("left behind: %v (error: %v)", left, err)
	}
}

func TestGroupWithoutGroups(t *testing.T) {
	o := tiny(t)
	o.Workloads = []string{"group"}
	err := Run(t.Context(), firn.Memory(), o, func(Result) error { return nil })
	if !errors.Is(err, firn.ErrInvalid) || !strings.Contains(err.Error(), "keeps no groups") {
		t.Errorf("got %v, want that the store keeps no groups", err)
	}
}
