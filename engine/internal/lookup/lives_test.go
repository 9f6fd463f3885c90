//go:build integration

package lookup

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/internal/testing/testenv"
)

func emptyLives() *Lives {
	v := &Lives{categories: map[string]*categoryLives{}}
	v.changed.grow(0)
	return v
}

func TestFilterGrows(t *testing.T) {
	const names = 10 * filterWordsMin * namesPerWord
	v, mistaken := emptyLives(), 0
	for i := range names {
		v.Add(fmt.Sprint("a-", i), &keys.Life{})
	}
	for i := range names {
		if !v.MayHave(fmt.Sprint("a-", i)) {
			t.Fatalf("a-%d is missing", i)
		}
		if v.MayHave(fmt.Sprint("b-", i)) {
			mistaken++
		}
	}
	if mistaken > names/50 {
		t.Errorf("%d of %d other names may have a life", mistaken, names)
	}
}

// However many streams have a max age of their own, each is either named or covered by the age.
func TestOutlivingStreams(t *testing.T) {
	r := rand.New(rand.NewPCG(testenv.Seed(t), 1))
	v, ages := emptyLives(), map[string]uint64{"a-held": 1e9}
	v.Add("a-held", &keys.Life{MaxAge: 1e9})
	for range 20 {
		for range ownAgesMax / 2 {
			stream, age := fmt.Sprint("a-", r.IntN(4*ownAgesMax)), r.Uint64N(1000)
			v.Add(stream, &keys.Life{MaxAge: age})
			ages[stream] = max(ages[stream], age)
		}
		longest, except := v.outliving("a", 1+r.Uint64N(1000))
		if longest > 1000 || v.named > ownAgesMax {
			t.Fatalf("an age of %d, and %d names", longest, v.named)
		}
		for stream, age := range ages {
			if _, named := slices.BinarySearch(except, stream); age > longest && !named {
				t.Fatalf("%s outlives %d with %d", stream, longest, age)
			}
		}
	}
}

func TestTooManyCategories(t *testing.T) {
	v := emptyLives()
	for i := range categoriesMax + 1 {
		v.Add(fmt.Sprint(keys.CategoryLimit, i), &keys.Life{MaxAge: 1})
	}
	last := fmt.Sprint(categoriesMax)
	_, known := v.newestLimits(last)
	if age, _ := v.outliving(last, 1); known || age != 0 || !v.MayHave(keys.CategoryLimit+last) {
		t.Errorf("a category that was not kept: known %t, age %d", known, age)
	}
}
