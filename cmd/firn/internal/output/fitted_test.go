package output

import (
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/textwidth"
)

func TestFitted(t *testing.T) {
	const id = "efb52b03-58ed-8d66-991b-6273d660d96e"
	now := time.Unix(1e9, 0)
	answer := func(p *Printer) error {
		return p.Answer(&firn.SQLResult{Columns: []firn.Column{{Name: "city"}, {Name: "bytes"}}, Rows: [][]any{{"東京都", int64(1234567)}, {"Rome", int64(1)}}})
	}
	for name, c := range map[string]struct {
		width int
		print func(*Printer) error
		want  string
	}{
		"SQL that just fits":   {15, answer, "CITY    BYTES\n東京都  1234567\nRome    1\n"},
		"SQL that is too wide": {14, answer, "city   東京都\nbytes  1234567\n\ncity   Rome\nbytes  1\n"},
		"a reason is wrapped, and an id stays whole": {56, func(p *Printer) error {
			return p.As(Parked).Row(Text("stream", "a-1"), Number("position", 7), Text("id", id), Text("reason", "the courier has answered 503 Service Unavailable to the third attempt"))
		}, "STREAM  ID\n  REASON\na-1     " + id + "\n  the courier has answered 503 Service Unavailable to\n  the third attempt\n(-o wide adds position)"},
		"a later row gets a new header if it needs one": {80, func(p *Printer) error {
			for _, group := range []string{"a", "b", "shipping"} {
				if err := p.As(Groups).Rows([][]Field{{Text("group", group), Bool("paused", group == "shipping")}}); err != nil {
					return err
				}
			}
			return nil
		}, "GROUP\na\nb\n\nGROUP     PAUSED\nshipping  true\n(-o wide adds paused)"},
		"ages follow the store's clock": {80, func(p *Printer) error {
			p.StoreAhead = func() time.Duration { return 24 * time.Hour }
			return p.As(Schedules).Row(Time("due", now.Add(14*24*time.Hour-time.Minute)))
		}, "DUE\nin 13d\n"},
		"followed events have no ages": {60, func(p *Printer) error {
			p.Follows = true
			return p.As(StreamEvents).Row(Time("time", now))
		}, "TIME\n01:46:40Z\n"},
		"elapsed times are rounded": {80, func(p *Printer) error {
			return p.As(SlowQueries).Rows([][]Field{{Elapsed(1273.855)}, {Elapsed(12.345)}})
		}, "ELAPSED\n1.27s\n12.3ms\n"},
		"an object": {30, func(p *Printer) error {
			return p.Object(Text("token", id), Number("disk_bytes", 2048), Deleted(true), Estimate("lag", 0, false), Estimate("waiting", 9, false))
		}, "token           " + id + "\ndisk_bytes      2.0 KiB\ndeleted         true\nlag             ?\nwaiting         ~9\n"},
	} {
		var out strings.Builder
		p := New(&out, "table", true)
		p.Width, p.Now = c.width, func() time.Time { return now }
		if err := c.print(p); err != nil {
			t.Fatal(err)
		}
		if err := p.Flush(); err != nil || out.String()+p.Hint() != c.want {
			t.Errorf("%s: %v\n%s%s\nwant:\n%s", name, err, &out, p.Hint(), c.want)
		}
	}
}

func TestCutKeepsCharactersAndNumbersWhole(t *testing.T) {
	const line = "東👍🏽 12.50 EUR"
	for width, want := range map[int]string{1: "…", 2: "…", 4: "東…", 5: "東👍🏽…", 10: "東👍🏽 …", 11: "東👍🏽 12.50…", 14: line} {
		if got := textwidth.Cut(line, width); got != want {
			t.Errorf("%d columns: %q, want %q", width, got, want)
		}
	}
}
