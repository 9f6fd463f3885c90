//go:build integration

package definition

import (
	"fmt"
	"testing"

	"github.com/firndb/firn/internal/deploy/dryrun"

	"github.com/firndb/firn"
)

func TestKeysThatGiveARowForEachEvent(t *testing.T) {
	for key, want := range map[string]bool{
		`$event.data.region`: false, `$event.position % 8`: false, `"\($event.stream)/\($event.type)"`: false, `$event.revision`: false,
		`$event.position`: true, `$event.type + ($event.position | tostring)`: true,
		`select($event.data.n > 0) | $event.id`: true, `[$event.stream, $event.revision] | join("/")`: true,
	} {
		f, err := ParseFollower(&firn.Definition{Source: fmt.Appendf(nil, "{view: v, category: a, key: '%s', columns: {n: real}}", key)}, nil)
		if err != nil {
			t.Fatal(err)
		}
		if got := f.Untouched == dryrun.UntouchedOfEvent; got != want {
			t.Errorf("%s: got %t", key, got)
		}
	}
}
