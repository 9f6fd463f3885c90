package importer

// tally counts the records that have something in common, and remembers the first.
type tally struct {
	what  string
	first string // its place
	count int
}

func (t *tally) add(place string) {
	if t.count++; t.count == 1 {
		t.first = place
	}
}

// tallies are in the order of their first records. There are few kinds of them.
type tallies []tally

func (all *tallies) add(what, place string) {
	for i := range *all {
		if t := &(*all)[i]; t.what == what {
			t.count++
			return
		}
	}
	const kindsMax = 100 // JSON objects can have ever new members
	if len(*all) < kindsMax {
		*all = append(*all, tally{what, place, 1})
	}
}

// noteTallies reports what was skipped, and what was guessed or changed.
func (im *importer) noteTallies() {
	for _, t := range im.skipped {
		im.notef("firn: %s are skipped: %d, the first at %s", t.what, t.count, t.first)
	}
	for _, t := range im.warnings {
		extent := "only this " + im.unit
		if t.count > 1 {
			extent = count(t.count, im.unit) + ", of which this is the first"
		}
		im.notef("%s: %s (%s)", t.first, t.what, extent)
	}
}
