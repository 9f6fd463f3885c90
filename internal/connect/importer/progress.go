package importer

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/textfile"
)

// ProgressType is the type of the events in which an import stores its progress.
const ProgressType = "ImportProgress"

// progress is the data of such an event.
type progress struct {
	File    string `json:"file"`
	Line    int    `json:"line"`    // all records up to this number are dealt with
	Events  int    `json:"events"`  // that they held
	Refused int    `json:"refused"` // records that a release before 0.7 has left out
	Done    bool   `json:"done"`    // the file ended here

	Sum     []byte `json:"sum,omitempty"`     // of the records up to Line
	Anew    bool   `json:"anew,omitempty"`    // the import has started again
	Cursor  string `json:"cursor,omitempty"`  // where a Source continues
	Mapping string `json:"mapping,omitempty"` // see Options
	Dated   bool   `json:"dated,omitempty"`   // this step was recorded under the source's times
	Rules   int    `json:"rules,omitempty"`   // see currentRules

	Held     int  `json:"held,omitempty"`     // see mark
	Overlaps bool `json:"overlaps,omitempty"` // the store had events when the import began; see findOverlap
}

// currentRules numbers the rules by which rows become events. Progress without a number was written
// under the rules before release 0.4, which derive other names, data and ids from some rows.
const currentRules = 2

// hasOldRules reports whether the import may have stored events under those rules. Continuing it would
// store some of them again, as other events.
func (p *progress) hasOldRules() bool {
	return p.Rules < currentRules && (p.Line > 0 || p.Events > 0 || p.Anew)
}

// errOldRules refuses to continue or repeat such an import.
func (p *progress) errOldRules() error {
	return firn.Errorf(firn.ErrConflict, "nothing was stored: the import of %s began under the rules of Firn 0.3 or earlier, which give some rows other streams, data or ids, "+
		"so its events could be stored twice; this release cannot continue or repeat it. Run it with the firn command of release 0.6, or import into a new store", textfile.ShownPath(p.File))
}

// write returns the progress as part of an append. The exact expectation lets only one of two
// simultaneous imports continue, and has a retry recognised however late it comes.
func (p progress) write(stream string, expect firn.Expectation) firn.Write {
	data, err := json.Marshal(p)
	if err != nil {
		panic("importer: " + err.Error()) // strings and numbers can always be marshalled
	}
	return firn.To(stream, expect, firn.Draft{ID: firn.NewID(), Type: ProgressType, Data: data})
}

// identifier is a store that knows its caller.
type identifier interface {
	WhoAmI(ctx context.Context) (firn.Caller, error)
}

// begin opens the import's progress. A user who may not use the stream that all users share has
// one of their own. It calls check before it stores anything; own is the progress that --again has
// set aside, or nil.
func (im *importer) begin(file string, check func(own *progress) error) error {
	err := im.openProgress(file, check)
	db, ok := im.db.(identifier)
	if !ok || !errors.Is(err, firn.ErrForbidden) {
		return err
	}
	who, unknown := db.WhoAmI(im.ctx)
	if unknown != nil {
		return err
	}
	im.stream = who.ImportStream(im.result.Name)
	return im.openProgress(file, check)
}

// openProgress finds out how far the import has come. A new import first stores that it has
// begun: a store that refuses this would refuse every event.
func (im *importer) openProgress(file string, check func(own *progress) error) error {
	if err := firn.CheckStreamName(im.stream); err != nil {
		return firn.Errorf(firn.ErrInvalid, "--name %.64q: %v", im.Name, err)
	}
	if err := im.retry(im.readState); err != nil {
		return fmt.Errorf("reading the import's progress: %w", err)
	}
	own := im.progress
	isFinished := own.Done && own.Refused == 0 && own.Cursor == "" && im.Name == "" && !im.Again // so no row is read
	if own.hasOldRules() && !isFinished {
		return own.errOldRules()
	}
	// The progress does not say which records were left out or held back, and a correction of the
	// file can change the latter.
	im.Again = im.Again || own.Refused > 0 || own.Held > 0 && own.Cursor == "" && im.Name != ""
	im.progress.Rules, im.progress.Anew = currentRules, false
	if im.expect != firn.None && !im.Again {
		if im.first = im.progress; im.progress.Mapping != im.Mapping && im.progress.Line > 0 {
			return firn.Errorf(firn.ErrConflict, "the import %s began with %s, but this run has %s; use the same flags, or --again to start from the beginning",
				im.result.Name, cmp.Or(im.progress.Mapping, "no column flags"), cmp.Or(im.Mapping, "none"))
		}
		im.progress.Mapping = im.Mapping
		return check(nil)
	}
	im.progress = progress{File: file, Anew: im.Again, Mapping: im.Mapping, Rules: currentRules}
	im.first, im.clock = im.progress, clock{keeping: im.KeepTime, head: im.clock.head}
	if err := check(&own); err != nil {
		return err
	}
	err := im.commit(step{}, mark{}, false)
	if err == nil && im.clock.waitsForFirst() { // nothing was stored, so ask whether it could be
		_, err = im.rehearse(im.ctx, nil, []firn.Write{im.progress.write(im.stream, im.expect)})
	}
	if blamesEvents(err) && im.Name == "" {
		return firn.Errorf(firn.ErrInvalid, "the store refused %s as the name for this import's progress; use a shorter --name: %v", im.stream, err)
	}
	return err
}

// readState reads the store's head and the import's progress.
func (im *importer) readState(ctx context.Context) error {
	head, at, err := im.db.Head(ctx, firn.Consistency{})
	if err != nil && !errors.Is(err, firn.ErrForbidden) { // a user may append without reading
		return err
	}
	im.clock.head, im.hintTimes = at, err == nil && head == 0 && !im.KeepTime
	im.headBefore = head
	im.old.possible = head >= largeStore
	return im.readProgress(ctx)
}

// readProgress reads the last step.
func (im *importer) readProgress(ctx context.Context) error {
	im.expect = firn.None
	for e, err := range im.db.Read(ctx, firn.Query{Stream: im.stream, Backwards: true, Limit: 1, Raw: true}) {
		if errors.Is(err, firn.ErrNotFound) {
			return nil
		}
		if err == nil {
			err = json.Unmarshal(e.Data, &im.progress)
		}
		if err != nil {
			return err
		}
		if im.expect = firn.At(e.Revision); im.progress.Dated {
			im.clock.stored, im.clock.latest = e.Time, e.Time
		}
	}
	return nil
}

// explainConflict explains a lost race for the progress stream.
func (im *importer) explainConflict(err error) error {
	conflict, ok := errors.AsType[*firn.ConflictError](err)
	if !ok || conflict.Stream != im.stream {
		return err
	}
	e := conflict.Err()
	e.Message = fmt.Sprintf("another import of the same file or source (%s) is running or has advanced in the meantime; let it finish, or use a different --name", im.result.Name)
	return e
}
