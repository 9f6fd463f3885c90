package aggregatetest

import (
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client/aggregate"
	"github.com/firndb/firn/client/firntest"
)

// GivenFold is [Given] for a type whose state comes from a declared fold. definitions is a directory for
// firn apply. Each call has the state computed by a temporary store of its own; see [firntest.Start].
func GivenFold[S any](t testing.TB, definitions string, kind aggregate.Type[S], happened ...firn.Draft) Past[S] {
	t.Helper()
	const id = "1"
	server := firntest.Start(t, firntest.Options{Definitions: definitions})
	defer server.Stop()
	if len(happened) > 0 {
		if _, err := server.DB.Append(t.Context(), firn.Write{Stream: kind.Stream(id), Expect: firn.None, Drafts: happened}); err != nil {
			t.Fatalf("the store refuses the given events %s: %v", list(happened), err)
		}
	}
	loaded, err := aggregate.New(server.DB, kind, aggregate.Options{}).Load(t.Context(), id)
	if err != nil {
		t.Fatalf("given %s, the state cannot be loaded: %v", list(happened), err)
	}
	return Past[S]{t, loaded}
}
