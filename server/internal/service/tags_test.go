//go:build integration

package service

import (
	"errors"
	"slices"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/enginetest"
)

func TestConditionWaitsForTheIndex(t *testing.T) {
	t.Parallel()
	db := enginetest.Open(t, enginetest.Options{Settings: engine.Settings{LayerEvents: 2}})
	if _, err := db.Append(t.Context(), firn.To("a", firn.Any, slices.Repeat([]firn.Draft{{Type: "Old"}}, 9)...)); err != nil {
		t.Fatal(err)
	}
	db.Apply(&command.Version{To: command.VersionMin}, &command.Define{ID: firn.NewID(), Class: command.ClassUpcaster, Name: []byte("u"),
		Body: []byte(`{"source":"{upcaster: u, steps: [{type: Old, from: 1, to: 1, renameType: New}]}"}`)})
	for _, indexed := range []bool{false, true} {
		for read, waits := range map[firn.Mark]bool{
			{}: true, {At: 5}: true, {At: 6}: false, {At: 10}: false, {At: 11}: false,
			{At: 9, History: firn.NewID()}: true, // from before the rename
		} {
			c := firn.UnlessSince(firn.Match{{Types: []string{"New"}}}, read).Condition
			if err := checkIndexed(db.Engine(), []*firn.Condition{c}, 4); errors.Is(err, firn.ErrUnavailable) != (waits && !indexed) {
				t.Errorf("after %d of 10, indexed %t: %v", read.At, indexed, err)
			}
		}
		if _, err := db.Engine().IndexTags(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
}
