package backup

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"os"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/diskfs"
)

// erasureList is the content of a place's file "erasures".
type erasureList struct {
	Until    time.Time       `json:"until,omitzero"`
	Sum      string          `json:"sha256"` // of the bytes of Erasures
	Erasures json.RawMessage `json:"erasures"`
}

// Erasures returns the erasures that a restore must make again. Every erasure that was made before
// until is among them. If no backup has brought a list, both are zero.
func (p *Place) Erasures() (all []firn.Erasure, until time.Time, err error) {
	path := p.path(erasuresFile)
	text, err := p.read(path)
	if errors.Is(err, os.ErrNotExist) {
		return nil, until, nil
	} else if err != nil {
		return nil, until, err
	}
	var list erasureList
	isIntact := json.Unmarshal(text, &list) == nil && list.Sum == Sum(sha256.Sum256(list.Erasures)).String()
	if !isIntact || json.Unmarshal(list.Erasures, &all) != nil {
		return nil, until, firn.Errorf(firn.ErrDamaged, "the list of erasures %s is damaged; move it away, and then take a backup, which writes it again, or restore with --erasures", path)
	}
	return all, list.Until, nil
}

func (t *directoryTarget) AddErasures(_ context.Context, m *Manifest, erasures []firn.Erasure) error {
	p := t.place
	earlier, until, err := p.Erasures()
	if err != nil {
		return err
	}
	list := erasureList{Until: until}
	if !m.Local && m.Taken.After(until) {
		list.Until = m.Taken.UTC()
	}
	if list.Erasures, err = json.Marshal(mergeErasures(earlier, erasures)); err != nil {
		return err
	}
	list.Sum = Sum(sha256.Sum256(list.Erasures)).String()
	text, err := json.Marshal(list)
	if err != nil {
		return err
	}
	draft := p.path(unfinishedDir, erasuresFile)
	if err := p.write(draft, append(text, '\n')); err != nil {
		return err
	}
	if err := p.fs.Rename(draft, p.path(erasuresFile)); err != nil {
		return err
	}
	return diskfs.SyncDir(p.fs, p.dir)
}

// mergeErasures returns the erasures of two lists; of one that is in both, the later record.
func mergeErasures(earlier, later []firn.Erasure) []firn.Erasure {
	type key struct {
		id              firn.ID
		stream, subject string
	}
	replaced := make(map[key]bool, len(later))
	for _, e := range later {
		replaced[key{e.ID, e.Stream, e.Subject}] = true
	}
	all := []firn.Erasure{}
	for _, e := range earlier {
		if !replaced[key{e.ID, e.Stream, e.Subject}] {
			all = append(all, e)
		}
	}
	return append(all, later...)
}
