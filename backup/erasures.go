package backup

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"os"
	"slices"
	"time"

	"github.com/firndb/firn"
)

// storedErasures is the content of a place's file "erasures".
type storedErasures struct {
	Until    time.Time       `json:"until,omitzero"`
	Sum      string          `json:"sha256"` // of the bytes of Erasures
	Erasures json.RawMessage `json:"erasures"`

	// Older releases neither write nor keep these.
	HistoriesSum string          `json:"histories_sha256,omitempty"`
	Histories    json.RawMessage `json:"histories,omitempty"`
}

// erasureList is that file, decoded.
type erasureList struct {
	until     time.Time // the latest of any history
	erasures  []firn.Erasure
	histories []historyErasures // in the order of their first backups
}

// historyErasures says which erasures a history has made.
type historyErasures struct {
	History firn.ID   `json:"history"`
	Until   time.Time `json:"until,omitzero"`
	Indexes []int     `json:"indexes,omitempty"` // in the list, ascending
}

func sumText(b []byte) string { return Sum(sha256.Sum256(b)).String() }

func (l *erasureList) parse(text []byte) (isIntact bool) {
	var stored storedErasures
	decode := func(b []byte, sum string, into any) bool { return sum == sumText(b) && json.Unmarshal(b, into) == nil }
	if json.Unmarshal(text, &stored) != nil || !decode(stored.Erasures, stored.Sum, &l.erasures) {
		return false
	}
	l.until = stored.Until
	if stored.Histories == nil && stored.HistoriesSum == "" {
		return true
	}
	return decode(stored.Histories, stored.HistoriesSum, &l.histories)
}

func (l *erasureList) text() ([]byte, error) {
	erasures, err := json.Marshal(append([]firn.Erasure{}, l.erasures...)) // never null
	if err != nil {
		return nil, err
	}
	histories, err := json.Marshal(l.histories)
	if err != nil {
		return nil, err
	}
	return appendLine(nil, storedErasures{l.until, sumText(erasures), erasures, sumText(histories), histories}), nil
}

// add adds the erasures of a backup's history. Of one that the list has, it keeps the later record.
// If the place also has backups of the original, what a copy has erased is recorded for no history.
// A restore then names it, and can skip it.
func (l *erasureList) add(m *Manifest, erasures []firn.Erasure, isBesideOriginal bool) {
	at := slices.IndexFunc(l.histories, func(h historyErasures) bool { return h.History == m.History })
	if at < 0 {
		at, l.histories = len(l.histories), append(l.histories, historyErasures{History: m.History})
	}
	own := &l.histories[at]
	if !m.Local && !isBesideOriginal { // a copy does not know what its original has erased since
		l.until, own.Until = later(l.until, m.Taken.UTC()), later(own.Until, m.Taken.UTC())
	}
	indexes := make(map[ErasureKey]int, len(l.erasures))
	for i := range l.erasures {
		indexes[KeyOf(&l.erasures[i])] = i
	}
	for _, e := range erasures {
		i, isListed := indexes[KeyOf(&e)]
		if isListed {
			l.erasures[i] = e
		} else {
			i, l.erasures = len(l.erasures), append(l.erasures, e)
		}
		if !isBesideOriginal || e.Requested.Before(m.CopiedAt) {
			own.Indexes = append(own.Indexes, i)
		}
	}
	slices.Sort(own.Indexes)
	own.Indexes = slices.Compact(own.Indexes)
}

func later(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}
	return a
}

// origin returns [KeptErasure].Origin for the erasure at an index.
func (l *erasureList) origin(index int, restored firn.ID) (origin firn.ID) {
	for _, h := range slices.Backward(l.histories) {
		if _, hasMade := slices.BinarySearch(h.Indexes, index); hasMade && origin != restored {
			origin = h.History
		}
	}
	return origin
}

func (p *Place) erasureList() (list erasureList, _ error) {
	path := p.path(erasuresFile)
	text, err := p.read(path)
	if errors.Is(err, os.ErrNotExist) {
		return list, nil
	} else if err != nil {
		return list, err
	}
	if !list.parse(text) {
		return erasureList{}, firn.Errorf(firn.ErrDamaged, "the erasure list %s is corrupt; move it away, then take a backup to rewrite it, or restore with --erasures", path)
	}
	return list, nil
}

// Erasures returns the erasures of all histories, and when the last backup added to them. If no
// backup has brought a list, both are zero. [Place.KeptErasures] tells the histories apart.
func (p *Place) Erasures() (all []firn.Erasure, until time.Time, err error) {
	list, err := p.erasureList()
	return list.erasures, list.until, err
}

// KeptErasures returns the erasures for the restore of a backup. Every erasure that its history has
// made before until is among them, or in the backup itself.
func (p *Place) KeptErasures(m *Manifest) (all []KeptErasure, until time.Time, _ error) {
	list, err := p.erasureList()
	if err != nil {
		return nil, until, err
	}
	for i, e := range list.erasures {
		all = append(all, KeptErasure{Erasure: e, Origin: list.origin(i, m.History)})
	}
	until = m.Taken
	if m.Local {
		until = m.Time
	}
	for _, h := range list.histories {
		if h.History == m.History {
			return all, later(until, h.Until), nil
		}
	}
	// An older release has written the list, whose date counts only for the history that has set it.
	backups, err := p.List()
	if slices.ContainsFunc(backups, func(b Listed) bool { return b.History == m.History && b.Taken.Equal(list.until) }) {
		until = later(until, list.until)
	}
	return all, until, err
}

func (t *directoryTarget) AddErasures(_ context.Context, m *Manifest, erasures []firn.Erasure) error {
	p := t.place
	list, err := p.erasureList()
	if err != nil {
		return err
	}
	var unproved []Unproved
	if !m.CopiedAt.IsZero() {
		if unproved, err = t.taking.Unproved(); err != nil {
			return err
		}
	}
	list.add(m, erasures, len(unproved) > 0)
	return p.writeErasures(&list)
}

// AddErasures records erasures that a history has made since its last backup. The error is an
// ErrUnavailable if another process is using the place.
func (p *Place) AddErasures(history firn.ID, erasures []firn.Erasure) error {
	lock, err := p.lock()
	if err != nil {
		return err
	}
	defer lock.Close()
	list, err := p.erasureList()
	if err != nil {
		return err
	}
	list.add(&Manifest{History: history}, erasures, false)
	return p.writeErasures(&list)
}

func (p *Place) writeErasures(list *erasureList) error {
	text, err := list.text()
	if err != nil {
		return err
	}
	return p.replace(p.path(erasuresFile), erasuresFile, text)
}
