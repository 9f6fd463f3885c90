//go:build integration

package main

import (
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/firndb/firn"
)

// TestImportResumesAfterEachStop corrects or deletes the line at which an import has stopped, and
// runs the same command again. The store must always have exactly the lines before the stop.
func TestImportResumesAfterEachStop(t *testing.T) {
	t.Parallel()
	for seed := range uint64(300) {
		random := rand.New(rand.NewPCG(seed, 0))
		chance := func() bool { return random.IntN(2) == 0 }
		isTable, hasIDs, hasTimes, isNamed, isPiped := chance(), chance(), chance(), chance(), chance()
		keepsTimes, isReversed := hasTimes && chance(), hasTimes && isTable && random.IntN(4) == 0

		type row struct{ good, wrong, event string }
		var rows []row
		for i, minute := 0, 0; i < 5+int(seed%20); i++ {
			stream, typ := fmt.Sprint("s-", random.IntN(3)), fmt.Sprint("T", random.IntN(2))
			id, at := "", ""
			if minute += random.IntN(2); hasTimes {
				at = fmt.Sprintf("2020-03-01T09:%02d:00Z", minute)
			}
			if hasIDs || !isTable {
				id = fmt.Sprint("e", i)
			}
			r := row{good: fmt.Sprintf("%s,%s,%s,%s,%d", id, stream, typ, at, random.IntN(2)), event: stream + ":" + typ}
			if !isTable {
				r.good = fmt.Sprintf(`{"specversion":"1.0","id":%q,"source":"s","subject":%q,"type":%q,"time":%q}`, id, stream, typ, at)
				r.good = strings.Replace(r.good, `,"time":""`, "", 1)
			}
			if i > 0 && random.IntN(5) == 0 {
				r.wrong = strings.Replace(r.good, typ, []string{"", "$T"}[random.IntN(2)], 1)
			}
			rows = append(rows, r)
		}

		c, path := newCLI(t), file(t, "")
		line := []string{"import", path, "--batch", fmt.Sprint(1 + random.IntN(8))}
		for flag, isGiven := range map[string]bool{"--name=feed": isNamed, "--keep-time": keepsTimes, "--reverse": isReversed} {
			if isGiven {
				line = append(line, flag)
			}
		}
		if isPiped {
			line[1] = "-"
		}
		for stop := 0; stop >= 0; {
			var lines, want []string
			stop = slices.IndexFunc(rows, func(r row) bool { return r.wrong != "" })
			for i, r := range rows {
				if lines = append(lines, r.good); r.wrong != "" {
					lines[i] = r.wrong
				}
				if stop < 0 || i < stop {
					want = append(want, r.event)
				}
			}
			if isReversed {
				slices.Reverse(lines)
			}
			if isTable {
				lines = slices.Insert(lines, 0, "id,stream,type,time,data")
			}
			text := strings.Join(lines, "\n") + "\n"
			if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
			r := c.run(text, line...)
			if got := c.streamsAndTypes(); got != strings.Join(want, " ") || (r.status == exitDone) != (stop < 0) {
				t.Fatalf("seed %d, %v: exit %d\nstored %s\nwant   %s\n%s%s", seed, line, r.status, got, strings.Join(want, " "), text, r.err)
			}
			if stop >= 0 && chance() {
				rows[stop].wrong = ""
			} else if stop >= 0 {
				rows = slices.Delete(rows, stop, stop+1)
			}
		}
		for e, err := range c.db.Read(t.Context(), firn.Query{All: true}) {
			if err != nil || keepsTimes && !e.Time.Equal(e.Occurred) {
				t.Fatalf("seed %d, %v: an event of %v is recorded at %v: %v", seed, line, e.Occurred, e.Time, err)
			}
		}
	}
}
