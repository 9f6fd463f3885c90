package record

import (
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/codec"
)

// Replicas of different releases must refuse the same tags.
func TestPlainTagsAreValid(t *testing.T) {
	t.Parallel()
	random := rand.New(rand.NewPCG(1, 2))
	parts := []string{"", "", "a", "b", "!", "~", " ", "\t", "\x7f", "\xff", "\u00a0", strings.Repeat("c", firn.TagBytesMax)}
	plain := 0
	for range 20_000 {
		tags := Tags{}
		for range random.IntN(4) {
			tags = codec.AppendBytes(tags, parts[random.IntN(len(parts))]+parts[random.IntN(len(parts))])
		}
		if random.IntN(8) == 0 {
			tags = tags[:random.IntN(len(tags)+1)]
		}
		if !tags.arePlain() {
			continue
		}
		plain++
		if err := tags.checkFully(); err != nil {
			t.Fatalf("%q counts as plain: %v", tags, err)
		}
	}
	if plain == 0 {
		t.Error("no tags were plain")
	}
}
