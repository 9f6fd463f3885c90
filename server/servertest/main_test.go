//go:build integration

package servertest_test

import (
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/server/servertest"
)

func TestMain(m *testing.M) { servertest.Main(m) }

func append1(t *testing.T, db *client.Client, stream string) firn.Position {
	t.Helper()
	told, err := db.Append(t.Context(), firn.To(stream, firn.Any, firn.Draft{ID: firn.NewID(), Type: "T", Data: []byte("{}")}))
	if err != nil {
		t.Fatal(err)
	}
	return told.Position
}
