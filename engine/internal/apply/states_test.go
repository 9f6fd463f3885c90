//go:build integration

package apply

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"pgregory.net/rapid"

	"github.com/firndb/firn/engine/internal/keys"
)

// A state is what was put last, or nothing; never an older one, nor another stream's.
func TestStates(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		c := newStates(400_000)
		c.recentMax = rapid.IntRange(1, 64).Draw(t, "recent")
		c.packedMax = rapid.SampledFrom([]int{0, 1 << 16, 3 << 16}).Draw(t, "packed")
		seed := rapid.Uint64().Draw(t, "seed")
		random := rand.New(rand.NewPCG(seed, 0))
		want := map[string]streamState{}
		streams := rapid.IntRange(1, 5000).Draw(t, "streams")
		found := 0
		for range 3000 {
			name := fmt.Sprintf("stream-%0*d", random.IntN(40), random.IntN(streams))
			s := c.get([]byte(name))
			was, known := want[name]
			switch {
			case s != nil && !known:
				t.Fatalf("%s was never put, and is %+v", name, s)
			case s != nil && *s != was:
				t.Fatalf("%s is %+v, was put as %+v", name, *s, was)
			case s != nil:
				found++
			default:
				kept := was
				kept.name = name
				s = &kept
				c.put(s)
			}
			s.next, s.lastID = s.next+1, random.Uint64()
			if random.IntN(10) == 0 {
				s.life = &keys.Life{Next: s.next}
			}
			want[name] = *s
			if random.IntN(20) == 0 {
				c.trim()
			}
		}
		if streams == 1 && found == 0 {
			t.Fatal("nothing was ever found")
		}
	})
}

// Streams that are written to in turns all stay where there is room for them: half a
// million in what a node has for them with its defaults. This is a tenth of both.
func TestStatesInTurns(t *testing.T) {
	const streams, room = 50_000, (64 << 20) / 10
	c := newStates(room)
	for range 2 {
		for i := range streams {
			name := fmt.Sprintf("account-%032d", i)
			s := c.get([]byte(name))
			if s == nil {
				s = &streamState{name: name}
				c.put(s)
			}
			s.next++
			c.trim()
		}
	}
	if c.hits != streams {
		t.Errorf("%d of %d streams were still known", c.hits, streams)
	}
	if size := c.young.size() + c.old.size(); size > room {
		t.Errorf("they take %d bytes of %d", size, room)
	}
}
