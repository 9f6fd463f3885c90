package testenv

import (
	"slices"
	"strconv"
	"testing"
)

func TestOnlyTheQuickTierTakesSamples(t *testing.T) {
	t.Setenv("FIRN_LONG", "")
	all := []int{0, 1, 2, 3, 4}
	rounds, bySeed := 25, [][]int{{0, 4}, {1}, {2}, {3}}
	if integration {
		rounds, bySeed = 100, [][]int{all, all}
	}
	if Scale(100) != rounds || Scale(1) != 1 {
		t.Errorf("100 rounds become %d and one becomes %d, want %d and 1", Scale(100), Scale(1), rounds)
	}
	for seed, want := range bySeed {
		t.Setenv("FIRN_SEED", strconv.Itoa(seed))
		if got := Cases(t, all); !slices.Equal(got, want) {
			t.Errorf("seed %d: got the cases %v, want %v", seed, got, want)
		}
		if len(Cases(t, all[:1])) != 1 {
			t.Errorf("seed %d leaves out the only case", seed)
		}
	}
}
