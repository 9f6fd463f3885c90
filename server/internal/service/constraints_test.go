//go:build integration

package service

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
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
