package importer

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/textfile"
)

// decide returns an error if the import could store events twice.
func (o *overlap) decide(f *File) error {
	if o.im.Similar == AppendSimilar {
		return nil
	}
	o.weighEchoes(filepath.Base(f.Path))
	if err := cmp.Or(o.checkOtherFlags(f.Path), o.checkMended(f.Path)); err != nil {
		return err
	}
	if o.misplaced.count > 0 {
		o.im.notef("%s: this row is already stored at a different place in its stream, and stays there (%s like this)", o.misplaced.first, count(o.misplaced.count, "row"))
	}
	if o.similar.count == 0 {
		return nil
	}
	if o.im.Similar == SkipSimilar {
		o.im.notef("firn: rows that are similar to stored events are skipped: %d, the first at %s", o.similar.count, o.similar.first)
		return nil
	}
	cause := ""
	if i := slices.IndexFunc(o.earlier, o.readOtherwise); i >= 0 {
		cause = fmt.Sprintf("the file was imported before (%s); ", o.earlier[i].describe())
	}
	return firn.Errorf(firn.ErrConflict, "%s: nothing was stored: %sthis row may be an event that an earlier import stored with different content, time or name (%s like this). "+
		"Use --similar skip if such rows are the stored events, which stay unchanged, or --similar append if they are new events that belong after the stored ones",
		o.similar.first, cause, count(o.similar.count, "row"))
}

// weighEchoes counts an echo as similar if the file repeats earlier rows, and the stored event
// would belong into it. Other echoes are new: the same thing has happened again.
func (o *overlap) weighEchoes(file string) {
	repeatsRows := o.found > 0 || o.similar.count > 0
	hasOtherFlags, hasSameLength := false, false
	for _, p := range o.earlier {
		isRelated := p.shared > 0 || p.File == file || p.mayBeMendedAs(file, o.read.Line)
		hasOtherFlags = hasOtherFlags || isRelated && p.Mapping != o.im.Mapping
		hasSameLength = hasSameLength || p.Line == o.read.Line
	}
	for _, e := range o.echoes {
		belongsIntoFile := hasSameLength || e.storedMicros >= o.earliest
		if hasOtherFlags || repeatsRows && belongsIntoFile {
			if o.similar.add(e.place); o.im.Similar == SkipSimilar {
				o.stored.add(e.number)
			}
		}
	}
}

// readOtherwise reports whether an import has made other events of some of the file's records.
func (o *overlap) readOtherwise(p earlierImport) bool {
	return p.shared > 0 && (p.Mapping != o.im.Mapping || p.hasOldRules())
}

// accountedFor returns at most how many events of an import the file's records stand for.
func (o *overlap) accountedFor(p *earlierImport) int {
	n := o.found + o.similar.count
	for _, flag := range []string{"id", "stream", "category"} {
		if flagOf(p.Mapping, flag) != flagOf(o.im.Mapping, flag) {
			return n
		}
	}
	return n + o.withID
}

// checkOtherFlags refuses records that were imported before, and are not recognised.
func (o *overlap) checkOtherFlags(path string) error {
	for _, p := range o.earlier {
		if o.readOtherwise(p) && o.accountedFor(&p) < p.shared {
			return firn.Errorf(firn.ErrConflict, "%s: nothing was stored: the file was imported before (%s), and its rows would be stored a second time, as other events. "+
				"Stored events cannot be changed: import as before, or into a new store; or use --similar append to keep both",
				textfile.ShownPath(path), p.describe())
		}
	}
	return nil
}

// checkMended refuses the corrected file of the last import if it lacks events that this import
// has stored. They are probably there under other names: a spreadsheet makes 7 of 007.
func (o *overlap) checkMended(path string) error {
	if len(o.earlier) == 0 {
		return nil
	}
	last := slices.MaxFunc(o.earlier, func(a, b earlierImport) int { return cmp.Compare(a.at, b.at) })
	switch {
	case !last.mayBeMendedAs(filepath.Base(path), o.read.Line) || o.accountedFor(&last) >= last.Events:
		return nil
	case o.unreadable.count > 0:
		return firn.Errorf(firn.ErrConflict, "%s: nothing was stored: this row has no id, and the import of %s may have stored it with other content, but this user may not read its stream to compare. "+
			"Import as a user who may read it, or use --similar append if no stored row was changed", o.unreadable.first, textfile.ShownPath(last.File))
	}
	return firn.Errorf(firn.ErrConflict, "%s: nothing was stored: this looks like a corrected version of the last imported file (%s), but it contains only %d of the %s stored by that import. "+
		"Check that the stream names are unchanged (a spreadsheet turns 007 into 7), or use --similar append to store the unmatched rows",
		textfile.ShownPath(path), last.describe(), o.accountedFor(&last), count(last.Events, "event"))
}
