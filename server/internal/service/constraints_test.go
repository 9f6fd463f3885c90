package service

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/firndb/firn"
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
