package aggregate_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn"
)

func TestCommandsWithoutAMark(t *testing.T) {
	var vectors []struct {
		About, Stream, Want string
		Tags                []string
		Stored, Decided     json.RawMessage
	}
	text, err := os.ReadFile("../scenarios/vectors/unmarked.json")
	if err == nil {
		err = json.Unmarshal(text, &vectors)
	}
	if err != nil {
		t.Fatal(err)
	}
	now := time.Now().UnixMilli()
	writesOf := func(text []byte) (writes []firn.Write) {
		var events []struct {
			Stream, Type string
			Data         json.RawMessage
			Tags         []string
		}
		fill := strings.NewReplacer("{random}", firn.NewID().String(), `"{now}"`, fmt.Sprint(now), `"{earlier}"`, fmt.Sprint(now-60_000))
		if err := json.Unmarshal([]byte(fill.Replace(string(text))), &events); err != nil {
			t.Fatal(err)
		}
		for _, e := range events {
			writes = append(writes, firn.To(e.Stream, firn.Any, firn.Draft{Type: e.Type, Data: e.Data, Tags: e.Tags}))
		}
		return writes
	}
	for _, v := range vectors {
		db, id, q, stored := firn.Memory(), firn.NewID(), countOf(v.Stream), writesOf(v.Stored)
		for i := range stored {
			stored[i].Drafts[0].ID = firn.DeriveID(id, i)
		}
		if _, err := db.Append(t.Context(), stored...); err != nil {
			t.Fatal(err)
		}
		q.Idempotent = true
		if v.Tags != nil {
			q.Match = firn.Match{{Tags: v.Tags[:1]}, {Tags: v.Tags[1:]}}
		}
		done, err := q.Decide(t.Context(), db, id, func(int) ([]firn.Write, error) {
			if writes := writesOf(v.Decided); writes != nil {
				return writes, nil
			}
			return nil, errors.New("refused")
		})
		ok := done.Repeated && done.RetryAssumed == (v.Want == "assumed")
		if v.Want == "id-reused" {
			ok = errors.Is(err, firn.ErrIDReused) && strings.Contains(err.Error(), stored[0].Stream)
		}
		if !ok {
			t.Errorf("%s: got %+v, %v; want %s", v.About, done, err, v.Want)
		}
	}
}

func TestRetryOfHiddenEventsWithoutAMarkIsAssumed(t *testing.T) {
	for _, marked := range []bool{false, true} {
		db, id, q := firn.Memory(), firn.NewID(), countOf("u-1")
		if !marked {
			first := tagged("T", 1)
			first.ID = firn.DeriveID(id, 0)
			mustAppend(t, db, "ledger-1", first)
		} else if _, err := q.Decide(t.Context(), db, id, onceTo("ledger-1")); err != nil {
			t.Fatal(err)
		}
		if _, err := db.Change(t.Context(), "ledger-1", firn.Any, firn.Delete{}); err != nil {
			t.Fatal(err)
		}
		for _, q.Idempotent = range []bool{false, true} {
			if done, err := q.Decide(t.Context(), db, id, onceTo("ledger-1")); !done.Repeated || done.RetryAssumed == marked {
				t.Errorf("marked %t: got %+v, %v", marked, done, err)
			}
		}
	}
}
