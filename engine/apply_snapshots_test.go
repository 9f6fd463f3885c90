//go:build integration

package engine_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/enginetest"
)

// A snapshot is written as its fold's version, its revision, and w or p for whole or partial.
func TestPartialSnapshotDisplacesNoWholeOne(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		bytes                   int
		saved, kept, inVersion5 string
	}{
		"same revision":      {1, "a1w a1p a2p a2w", "a1w a2w", "a1p a2w"},
		"later versions":     {1, "a1w b2p c2p d2p", "a1w d2p", "c2p d2p"},
		"two whole versions": {1, "a1w b1w c2p d2p", "a1w b1w d2p", "c2p d2p"},
		"back to two":        {1, "a1w b1w c2p d2w", "b1w d2w", "c2p d2w"},
		"covers less":        {1, "a8w b8w c2w", "a8w b8w c2w", "b8w c2w"},
		"catches up":         {1, "a8w b8w c2w c8w", "b8w c2w c8w", "b8w c2w c8w"},
		"no room":            {firn.SnapshotBytesMax, "a0w a1w a2w a3w a6p a9p", "a0w a1w a2w a3w a9p", "a1w a3w a6p a9p"},
	} {
		var items []command.Item
		for s := range strings.FieldsSeq(c.saved) {
			items = append(items, &command.Snapshot{
				Stream: []byte("s-1"), Fold: []byte("sum"), Version: firn.FoldVersion{s[0]},
				Revision: firn.Revision(s[1] - '0'), Partial: s[2] == 'p', State: make([]byte, c.bytes),
			})
		}
		for version, want := range map[uint64]string{command.Version5: c.inVersion5, command.VersionWholeSnapshots: c.kept} {
			for _, batch := range []int{1, 3} {
				t.Run(fmt.Sprintf("%s, version %d, %d at once", name, version, batch), func(t *testing.T) {
					if got := snapshotsAfter(t, version, items, batch); got != want {
						t.Errorf("kept %s, want %s", got, want)
					}
				})
			}
		}
	}
}

func snapshotsAfter(t *testing.T, version uint64, items []command.Item, batch int) string {
	s := enginetest.Open(t, enginetest.Options{})
	s.Apply(&command.Version{To: version})
	for range 10 {
		if _, err := s.Append(t.Context(), firn.To("s-1", firn.Any, firn.Draft{ID: firn.NewID(), Type: "T", Data: []byte("1")})); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := s.Change(t.Context(), "s-1", firn.Any, firn.Limits{MaxCount: 3}); err != nil {
		t.Fatal(err)
	}
	for some := range slices.Chunk(items, batch) {
		s.Apply(some...)
	}
	var kept []string
	for info, err := range s.Engine().Snapshots(t.Context(), "s-1", time.Now()) {
		if err != nil || info.Partial == info.Whole {
			t.Fatalf("%+v: %v", info, err)
		}
		kept = append(kept, fmt.Sprintf("%c%d%s", info.Version[0], info.Revision, map[bool]string{false: "w", true: "p"}[info.Partial]))
	}
	return strings.Join(kept, " ")
}
