//go:build integration

package keys_test

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/keys"
)

func TestShortPostings(t *testing.T) {
	r, term := rand.New(rand.NewPCG(1, 2)), keys.Term{Hash: 1}
	for range 2000 {
		var block []keys.Posting
		var p keys.Posting
		for range 1 + r.IntN(64) {
			name := make([]byte, []int{0, 3, 6, 6, 6, 6}[r.IntN(6)])
			for i := range name {
				name[i] = "aaab"[r.IntN(4)]
			}
			p = keys.Posting{Position: p.Position + 1 + firn.Position(r.IntN(200)), Type: r.Uint32N(40) << 16, Revision: r.Uint64N(3), StreamStart: string(name)}
			if r.IntN(4) == 0 {
				p.Stream, p.StreamStart = p.StreamStart, ""
			}
			block = append(block, p)
		}
		key, value := keys.AppendTermKey(nil, term, p.Position), keys.AppendPostings(nil, term, block)
		if got, err := keys.ParsePostings(nil, key, value); err != nil || !slices.Equal(got, block) {
			t.Fatalf("got %v, %v; want %v", got, err, block)
		}
		if _, err := keys.ParsePostings(nil, key, value[:r.IntN(len(value))]); err == nil {
			t.Fatalf("a part of %x was taken", value)
		}
		value[r.IntN(len(value))] = byte(r.Uint32())
		_, _ = keys.ParsePostings(nil, key, value) // it must not panic
	}
}
