package scratch

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"
)

func TestMapIsTheSameInMemoryAndOnDisk(t *testing.T) {
	var m Map
	defer m.Clear()
	model, rng := map[string]string{}, rand.New(rand.NewPCG(1, 2))
	for i := range 3 * smallKeysMax {
		key, value := strings.ReplaceAll(fmt.Sprint(rng.IntN(5000)), "1", "\xff"), strings.Repeat("v", i%3)
		err := m.Set([]byte(key), []byte(value))
		if model[key] = value; i%5 == 0 && err == nil {
			delete(model, key)
			err = m.Delete([]byte(key))
		}
		if err != nil {
			t.Fatal(err)
		}
		got, err := m.Get([]byte(key))
		if want, has := model[key]; err != nil || has != (got != nil) || string(got) != want {
			t.Fatalf("step %d: %s is %q, %v", i, key, got, err)
		}
		var listed []string
		err = m.Each([]byte(key[:1]), []byte(key), func(key, _ []byte) (bool, error) {
			listed = append(listed, string(key))
			return true, nil
		})
		want := slices.DeleteFunc(slices.Collect(maps.Keys(model)), func(k string) bool { return k < key || k[0] != key[0] })
		if slices.Sort(want); err != nil || !slices.Equal(listed, want) {
			t.Fatalf("step %d: from %s on are %v, want %v: %v", i, key, listed, want, err)
		}
	}
	dir := m.dir
	m.Clear()
	if _, err := os.Stat(dir); dir == "" || err == nil {
		t.Errorf("the directory %q was never made, or is left", dir)
	}
}
