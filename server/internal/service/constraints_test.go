//go:build integration

package service

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
)

// Readers can keep all their slots for minutes, which must not stop the first append to an account.
func TestLoadForConstraintsDoesNotWaitForReaders(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newStepped(t, Options{})
		t.Cleanup(s.replica.checker.Close)
		const fold = `{fold: account, category: account, on: {"*": merge}, constraints: {no-overdraft: .balance >= 0}}`
		_, err := s.service.Define(t.Context(), "", firn.NewID(), firn.FoldDefinition, "account", []byte(fold), firn.Any)
		s.check(err)
		for range looksMax {
			_, reader := newLook(t, s.service)
			s.check(reader.job.Admit())
		}
		ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
		defer cancel()
		opened := firn.Draft{Type: "Opened", Data: []byte(`{"balance":0}`)}
		_, err = s.service.Store("").Append(ctx, firn.To("account-1", firn.Any, opened))
		s.check(err)
	})
}

// Whether the first change is applied before or after the second is checked, the second must fail.
func TestAFoldThatIsStillInTheLogIsNotWeakened(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newStepped(t, Options{})
		t.Cleanup(s.replica.checker.Close)
		for i := range 20 {
			name := fmt.Sprint("f", i)
			plain := fmt.Sprintf("fold: %s\ncategory: %[1]s\non: {T: merge}\n", name)
			body, err := json.Marshal(source{Source: plain + "permanent: true", Protection: command.Protection{Category: name, Permanent: true}})
			s.check(err)
			first := &command.Define{ID: firn.NewID(), Class: command.ClassFold, Name: []byte(name), Body: body}
			second := definitionChange{id: firn.NewID(), class: firn.FoldDefinition, name: name}
			_, err = s.service.defineAuthorized(t.Context(), second, func() (author, []byte, error) {
				s.replica.Log.ProposeThen(t.Context(), command.AppendItem(nil, first), func(command.Result, error) {})
				return author{}, []byte(plain), nil
			})
			if !errors.Is(err, firn.ErrUnavailable) && !errors.Is(err, firn.ErrInvalid) {
				t.Fatalf("replacing the permanent fold %s: %v", name, err)
			}
		}
	})
}

func TestDeploymentDropsOnlyTheStatesThatItChanges(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var loads atomic.Int64
		s := newStepped(t, Options{ConstraintLoaded: func() { loads.Add(1) }})
		t.Cleanup(s.replica.checker.Close)
		const account = `{fold: account, category: account, permanent: true, initial: {n: 0, zero: 0}, on: {Added: .n += %d}, constraints: {%s: .n > 0}%s}`
		const upcaster = `{upcaster: %s, category: %[1]s, steps: [{type: Added, from: 1, to: 2, jq: ".x = 1"}]}`
		for _, c := range []struct {
			class        firn.DefinitionClass
			name, source string
			loads        int64
		}{
			{firn.FoldDefinition, "account", fmt.Sprintf(account, 1, "a", ""), 1},
			{firn.FoldDefinition, "order", `{fold: order, category: order, on: {"*": merge}, constraints: {a: "true"}}`, 0},
			{firn.FoldDefinition, "second", `{fold: second, category: account, on: {"*": merge}}`, 0},
			{firn.UpcasterDefinition, "order", fmt.Sprintf(upcaster, "order"), 0},
			{firn.FoldDefinition, "account", fmt.Sprintf(account, 1, "b", ""), 0},
			{firn.FoldDefinition, "account", fmt.Sprintf(account, 2, "b", ""), 1},
			{firn.UpcasterDefinition, "account", fmt.Sprintf(upcaster, "account"), 1},
			{firn.FoldDefinition, "account", fmt.Sprintf(account, 2, "b", ", conserved: {money: .zero}"), 1},
			{firn.FoldDefinition, "account", fmt.Sprintf(account, 2, "b", ", conserved: {money: .n * 0}"), 1},
		} {
			change := firn.Definition{Class: c.class, Name: c.name, Source: []byte(c.source)}
			head, _ := s.replica.Engine.Head()
			_, err := s.service.Store("").Deploy(t.Context(), firn.Deployment{Planned: head, Definitions: []firn.Definition{change}, Weaken: true})
			s.check(err)
			s.append(firn.To("account-1", firn.Any, firn.Draft{Type: "Added", Data: []byte(`{}`)}))
			if n := loads.Swap(0); n != c.loads {
				t.Errorf("%d loads after %s, want %d", n, c.source, c.loads)
			}
		}
	})
}
