package main

import (
	"fmt"
	"slices"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/server"
)

// knownErasures are those that a restore makes again, unless the store has them.
type knownErasures struct {
	given     []firn.Erasure // by --erasures
	files     string         // says how many came from each file; "": there is none
	skipNames []string       // of --skip-erasure

	// Set by choose.
	until         time.Time // the backups know of every erasure that the history has made before this; zero: not known
	kept, skipped []backup.KeptErasure
	others        []backup.KeptErasure // those of kept that the history is not known to have made
	lost          []backup.KeptErasure // and not skipped
	history       firn.ID
}

// choose takes the erasures beside the backups, leaves out those of --skip-erasure, and names those
// of other histories.
func (k *knownErasures) choose(s *session, history firn.ID, beside []backup.KeptErasure, until time.Time) (err error) {
	k.history, k.until = history, until
	all, isBeside := slices.Clone(beside), byKey(beside)
	for _, e := range k.given {
		if isBeside[backup.KeyOf(&e)] == nil {
			all = append(all, backup.KeptErasure{Erasure: e})
		}
	}
	if k.kept, k.skipped, err = skipErasures(all, k.skipNames, history); err != nil {
		return err
	}
	k.lost = slices.DeleteFunc(slices.Clone(k.kept), func(e backup.KeptErasure) bool { return !e.Lost })
	k.kept = slices.DeleteFunc(k.kept, func(e backup.KeptErasure) bool { return e.Lost })
	s.nameErasures("warning: the bucket has lost %s; a restore to an earlier point needs --erasures:", k.lost)
	k.others = slices.DeleteFunc(slices.Clone(k.kept), func(e backup.KeptErasure) bool {
		return e.Origin == history || isBeside[backup.KeyOf(&e.Erasure)] == nil
	})
	if len(k.others) > 0 {
		s.nameErasures("the backups have %s that this history is not known to have made:", k.others)
		fmt.Fprintln(s.err, "a restore repeats each, unless the store has it or an earlier restore of the store left it out; to leave one out, add --skip-erasure ID")
	}
	s.nameErasures("leaving out %s:", k.skipped)
	if slices.ContainsFunc(k.skipped, func(e backup.KeptErasure) bool { return e.Origin == history }) {
		fmt.Fprintln(s.err, "warning: the restored history's own erasures are among these, so a store from before them will serve what they erased")
	}
	return nil
}

func byKey(list []backup.KeptErasure) map[backup.ErasureKey]*backup.KeptErasure {
	all := make(map[backup.ErasureKey]*backup.KeptErasure, len(list))
	for i := range list {
		all[backup.KeyOf(&list[i].Erasure)] = &list[i]
	}
	return all
}

// withOrigins adds what the backups know about some erasures.
func (k *knownErasures) withOrigins(erasures []firn.Erasure) (all []backup.KeptErasure) {
	known := byKey(slices.Concat(k.kept, k.skipped))
	for _, e := range erasures {
		kept := backup.KeptErasure{Erasure: e}
		if found := known[backup.KeyOf(&e)]; found != nil {
			kept = *found
		}
		all = append(all, kept)
	}
	return all
}

func erasuresNotIn(named, list []backup.KeptErasure) []backup.KeptErasure {
	isNamed := byKey(named)
	return slices.DeleteFunc(list, func(e backup.KeptErasure) bool { return isNamed[backup.KeyOf(&e.Erasure)] != nil })
}

// ownLost leaves out the losses of other histories. These must not stop production's restore, since
// its leader cannot repair them.
func (k *knownErasures) ownLost() []backup.KeptErasure {
	return slices.DeleteFunc(slices.Clone(k.lost), func(e backup.KeptErasure) bool { return e.Origin != k.history })
}

// configure sets the options of a restore that concern erasures.
func (k *knownErasures) configure(s *session, o *server.RestoreOptions) {
	for _, e := range k.kept {
		o.Erasures = append(o.Erasures, e.Erasure)
	}
	for _, e := range k.skipped {
		if e.Err == nil {
			o.SkipErasures = append(o.SkipErasures, e.Erasure)
		}
	}
	for _, e := range k.ownLost() {
		o.LostErasures = append(o.LostErasures, e.Erasure.ID)
	}
	// Older releases handed erasures on without their origin, so those that look like the history's own are named too.
	o.BeforeErasing = func(erasures []firn.Erasure) {
		s.nameErasures("repeating %s that the restored store lacks:", erasuresNotIn(k.others, k.withOrigins(erasures)))
	}
}

// plannedFields are what is known before a restore.
func (k *knownErasures) plannedFields() []output.Field {
	return slices.Concat(erasuresField("other_erasures", k.others), erasuresField("skipped_erasures", k.skipped), erasuresField("lost_erasures", k.lost))
}

// noteOutcome says what a restore has done about erasures, and returns that as fields.
func (k *knownErasures) noteOutcome(s *session, done *server.Restored) []output.Field {
	if done.Erasures == nil {
		return k.plannedFields()
	}
	earlier := erasuresNotIn(k.skipped, k.withOrigins(done.Erasures.Skipped))
	s.nameErasures("left out %s, as an earlier restore of this store did:", earlier)
	k.others, k.skipped = erasuresNotIn(earlier, k.others), append(k.skipped, earlier...)
	if done.ErasedAgain > 0 {
		fmt.Fprintf(s.err, "made %s again\n", plural(done.ErasedAgain, "erasure"))
	}
	unmatched := k.withOrigins(slices.DeleteFunc(slices.Clone(done.Erasures.Made), func(e firn.Erasure) bool { return e.Events+e.Schedules > 0 }))
	s.nameErasures("warning: %s matched nothing; unless the data came later or was already gone, check the spelling:", unmatched)
	return append(k.plannedFields(), erasuresField("unmatched_erasures", unmatched)...)
}

// noteErasures says how far the erasures are known, and returns that as a field.
func (s *session) noteErasures(known *knownErasures) output.Field {
	until := output.Time("erasures_known_until", known.until.Truncate(time.Microsecond))
	if known.until.IsZero() {
		fmt.Fprintf(s.err, "it may not know all erasures%s; ", known.files)
	} else {
		fmt.Fprintf(s.err, "it knows the erasures up to %s%s; ", until.Text, known.files)
	}
	fmt.Fprintln(s.err, "if there are later ones, restore with --erasures FILE, which firn erase list -o json writes")
	return until
}
