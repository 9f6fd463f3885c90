//go:build integration

package constraints

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"reflect"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/testing/testenv"
)

func TestPackedStatesAreTheLastOnesOrGone(t *testing.T) {
	const bytesMax, rounds = 16 << 10, 20_000
	random := rand.New(rand.NewPCG(testenv.Seed(t), 0))
	p, model, hits := newPackedStates(bytesMax), map[string]state{}, 0
	for range rounds {
		name := fmt.Sprint("account-", random.IntN(200))
		if got := p.take(name); got.rules != 0 {
			hits++
			if !reflect.DeepEqual(got, model[name]) {
				t.Fatalf("%s has %+v, want %+v", name, got, model[name])
			}
		}
		s := state{rules: 1 + Rules(random.IntN(100)), rounded: random.IntN(2) == 0, base: command.Base{Next: random.Uint64(), Life: firn.Position(random.IntN(300))}}
		s.json = append(s.json, bytes.Repeat([]byte{byte(random.Uint32())}, random.IntN(270))...)
		s.unsaved = unsaved{events: random.Uint32N(200), bytes: uint32(len(s.json))}
		model[name] = s
		p.put(name, &s)
		if random.IntN(500) == 0 {
			p.shed(random.IntN(bytesMax))
		}
		used := 0
		for _, page := range p.pages {
			used += cap(page)
		}
		if used != p.bytes || used > bytesMax {
			t.Fatalf("the pages take %d bytes, and %d are counted; the limit is %d", used, p.bytes, bytesMax)
		}
	}
	if hits < rounds/4 {
		t.Errorf("only %d of %d states were found", hits, rounds)
	}
}
