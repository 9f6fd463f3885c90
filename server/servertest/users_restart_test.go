//go:build integration

package servertest_test

import (
	"errors"
	"net/http"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server/servertest"
)

// The node is killed before it flushes a revocation, and starts without the others.
func TestRevocationSurvivesAKill(t *testing.T) {
	t.Parallel()
	p := servertest.Spawn(t, 3)
	boss := defineUser(t, p.Dial(), "boss", firn.RoleAdmin)
	db := p.DialWith(client.Options{Token: boss})
	ann := defineUser(t, db, "ann", firn.RoleRead)
	status := func(token string) int { return localReadStatus(t, p, token) }
	await := func(token string, want int) {
		t.Helper()
		testenv.Await(t, http.StatusText(want), func() bool { return status(token) == want })
	}
	await(ann, http.StatusOK)
	p.Stop(0) // which flushes
	p.Run(0)
	await(ann, http.StatusOK)
	await(defineUser(t, db, "bob", firn.RoleRead), http.StatusOK) // the pause between flushes begins
	renewed := defineUser(t, db, "ann", firn.RoleRead)
	await(ann, http.StatusUnauthorized)

	p.KillAll()
	p.Run(0)
	testenv.Await(t, "an answer", func() bool { return status(ann) != 0 })
	if got := status(ann); got != http.StatusUnauthorized && got != http.StatusServiceUnavailable {
		t.Errorf("the revoked token gets status %d", got)
	}
	p.Run(1)
	await(renewed, http.StatusOK)
	await(ann, http.StatusUnauthorized)
}

// A refused change is in the log too, and must not lock callers out after a much later crash.
func TestRefusedChangeOfAUserIsFlushed(t *testing.T) {
	t.Parallel()
	p := servertest.Spawn(t, 3)
	boss := defineUser(t, p.Dial(), "boss", firn.RoleAdmin)
	for pause := 1500 * time.Millisecond; pause < 15*time.Second; pause *= 2 { // a loaded machine flushes late
		db := p.DialWith(client.Options{Token: boss})
		time.Sleep(pause) // for earlier flushes
		if _, err := db.Define(t.Context(), firn.UserDefinition, "nobody", nil, firn.Any); !errors.Is(err, firn.ErrNotFound) {
			t.Fatal(err)
		}
		time.Sleep(pause)
		p.KillAll()
		p.Run(0)
		testenv.Await(t, "an answer", func() bool { return localReadStatus(t, p, boss) != 0 })
		if localReadStatus(t, p, boss) == http.StatusOK {
			return
		}
		p.Run(1)
		p.Run(2)
	}
	t.Error("the node refuses local reads")
}

// localReadStatus returns 0 if the first node does not answer.
func localReadStatus(t *testing.T, p *servertest.Processes, token string) int {
	r, err := http.NewRequestWithContext(t.Context(), "GET", "http://"+p.HTTP(0)+"/all?local", nil)
	if err != nil {
		t.Fatal(err)
	}
	r.Header.Set("Authorization", "Bearer "+token)
	answer, err := servertest.HTTPClient(t).Do(r)
	if err != nil {
		return 0
	}
	defer answer.Body.Close()
	return answer.StatusCode
}
