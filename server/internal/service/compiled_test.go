//go:build integration

package service

import (
	"fmt"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
)

func TestOnlyWhatHasChangedIsCompiledOnce(t *testing.T) {
	var compilations atomic.Int32
	var list []*compiled[string]
	deploy := func(want int32, texts ...string) {
		t.Helper()
		var all []engine.Definition
		for i, text := range texts {
			all = append(all, engine.Definition{Name: fmt.Sprint(i), Body: []byte(text)})
		}
		list = recompile(list, all, func(d *engine.Definition) string {
			compilations.Add(1)
			return string(d.Body)
		})
		var callers sync.WaitGroup
		for i := range 16 * len(texts) {
			callers.Go(func() {
				if got := list[i/16].get(); got != texts[i/16] {
					t.Errorf("got %q, want %q", got, texts[i/16])
				}
			})
		}
		callers.Wait()
		if got := compilations.Swap(0); got != want {
			t.Errorf("%q took %d compilations, want %d", texts, got, want)
		}
	}
	deploy(3, "a", "b", "c")
	deploy(0, "a", "b", "c")
	deploy(1, "a", "changed", "c")
	deploy(0, "a")
	deploy(1, "a", "b")
}

func TestDeploymentKeepsWhatIsCompiled(t *testing.T) {
	fold := func(name, rule string) engine.Definition {
		return defined(command.ClassFold, name, fmt.Sprintf("{fold: %s, category: %[1]s, on: {T: %s}}", name, rule))
	}
	before := new(model).next(nil, []engine.Definition{fold("a", "merge"), fold("b", "merge")})
	after := before.next(nil, []engine.Definition{fold("a", "merge"), fold("b", "ignore")})
	if a := after.only("a").folds; len(a) != 1 || a["a"] == nil || a["a"] != before.all().folds["a"] {
		t.Errorf("a check under the unchanged fold needs %v", a)
	}
	if after.all().folds["b"] == before.all().folds["b"] {
		t.Error("the changed fold was kept")
	}

	schema := []engine.Definition{defined(command.ClassSchema, "s", `{"type":"T","version":1,"schema":{}}`)}
	first, of := new(schemas).next(1, schema), schemaFor{typ: "T", version: 1}
	old, err := first.byEvent[of].compile()
	if kept, _ := first.next(2, schema).byEvent[of].compile(); err != nil || kept != old {
		t.Errorf("the schema was compiled again (error: %v)", err)
	}
}
