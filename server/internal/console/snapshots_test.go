//go:build integration

package console_test

import (
	"net/http"

	"github.com/firndb/firn"
)

func testSnapshots(u user) {
	u.write("saved-1", "{}", "{}", "{}")
	u.get("stream?name=saved-1").follow("See the snapshots").has("has no snapshots")
	u.must(nil, u.db.SaveSnapshot(u.Context(), firn.Snapshot{Stream: "saved-1", Fold: "own", Revision: 1}))
	u.must(nil, u.db.SaveSnapshot(u.Context(), firn.Snapshot{Stream: "saved-1", Fold: "own", Revision: 2, Partial: true}))
	u.must(u.db.Change(u.Context(), "saved-1", firn.Any, firn.Truncate{Before: 1}))
	u.get("snapshots?stream=saved-1").has("1 whole needed", "2 partial")
	u.get("snapshots").is(http.StatusBadRequest)
}
