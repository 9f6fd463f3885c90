package continuous

import (
	"errors"
	"fmt"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup/bucket"
)

// baseFault returns why a base cannot be restored. The current objects of the archive do not count,
// because a new base would lack them too.
func (in *inspection) baseFault(b Base) error {
	m := in.manifestOf(b)
	if m == nil {
		return in.byName[in.store.baseName(b)].fault
	}
	for _, f := range m.Files {
		if fault := in.byName[in.store.fileName(f.Sum)].fault; fault != nil {
			return fault
		}
	}
	for layer, o := range m.Archived {
		isCurrent := layer < len(in.archived) && in.archived[layer].Name == o.Name
		if d := in.byName[o.Name]; !isCurrent && d != nil && d.fault != nil && slices.Contains(m.NotCopied(), o) {
			return d.fault
		}
	}
	return nil
}

// points returns where the intact bases end.
func (in *inspection) points() map[string]Point {
	points := map[string]Point{}
	for _, b := range in.bases {
		if m := in.manifestOf(b); m != nil && in.baseFault(b) == nil {
			points[b.Name] = Point{m.Position, m.Time}
		}
	}
	return points
}

// whyNewBase returns why the newest base needs a successor; "" if it needs none.
func (in *inspection) whyNewBase() string {
	if len(in.bases) == 0 {
		return ""
	}
	newest := in.bases[len(in.bases)-1]
	if fault := in.baseFault(newest); fault != nil {
		return fault.Error()
	}
	for _, w := range in.windows {
		for _, o := range w.objects { // a restore may read one that overlaps with intact ones
			if d := in.byName[in.store.logName(&o)]; o.last > newest.Index && d.fault != nil {
				return d.fault.Error()
			}
		}
	}
	if m := in.manifestOf(newest); m != nil && m.Release != in.checker.Release {
		return "the last one is from another release"
	}
	return ""
}

// lostBases names those of the known bases that are gone, and that Firn has not removed.
func (in *inspection) lostBases(known []Base, expiredBefore Base) (losses []error) {
	for _, b := range slices.Backward(known) {
		name := in.store.baseName(b)
		mayBeRemoved := b.Single || compareBases(b, expiredBefore) < 0 || in.checker.verdicts.isFaulty(name)
		if in.byName[name] == nil && !mayBeRemoved {
			losses = append(losses, in.store.errMissing(name))
		}
	}
	return losses
}

// lostLog names the known entries after the oldest base that a window does not list.
func (in *inspection) lostLog(known runs, w *logWindow) (losses []error) {
	if len(in.bases) == 0 {
		return nil
	}
	listed := w.runs(func(*logObject) bool { return false })
	for _, r := range known {
		if gap, found := listed.firstGap(max(r.first, w.from.index+1, in.bases[0].Index+1), min(r.last, w.to)); found {
			losses = append(losses, in.store.errMissing(fmt.Sprintf("%v%s%020d-*", in.store.ID, logDir, gap.last)))
		}
	}
	return losses
}

// faultyErasures returns those that the store can upload again.
func (in *inspection) faultyErasures() map[firn.ID]*dependency {
	faulty := map[firn.ID]*dependency{}
	for _, id := range in.checker.erasures {
		if d := in.byName[erasureName(in.store.ID, id)]; d != nil && d.fault != nil {
			faulty[id] = d
		}
	}
	return faulty
}

// uselessManifests returns the corrupt ones, once a later base is intact. They would stop the expiry,
// which cannot tell what they need.
func (in *inspection) uselessManifests() (names []string) {
	for _, b := range in.bases {
		d := in.byName[in.store.baseName(b)]
		if in.isRestorable && d.listed == d.stamp && d.listed != (stamp{}) && errors.Is(d.fault, firn.ErrDamaged) {
			names = append(names, d.name)
		}
	}
	return names
}

func (in *inspection) archiveFault() error {
	faults := make([]error, len(in.archived))
	for i, o := range in.archived {
		faults[i] = in.byName[o.Name].fault
	}
	return errUnreadableLayers(faults)
}

func (in *inspection) erasureFault() error {
	for _, d := range in.dependencies {
		if d.fault != nil && isInFolder(d.name, erasuresDir) {
			return fmt.Errorf("a restore would stop at another history's erasure: %w", d.fault)
		}
	}
	return nil
}

// keyFault is reported even if only older backups are affected, because the key may still exist.
func (in *inspection) keyFault() error {
	for _, d := range in.dependencies {
		if bucket.IsKeyError(d.fault) {
			return fmt.Errorf("the node's keys cannot decrypt all backups: %w. If that key is lost, delete the object", d.fault)
		}
	}
	return nil
}
