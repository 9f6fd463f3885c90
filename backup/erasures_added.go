package backup

import (
	"errors"
	"os"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/diskfs"
)

// addedDir has the erasures that were made since the last backup, in files like the list. Each writer
// has its own, so it does not wait for a running backup. The next backup moves them to the list.
const addedDir = "erasures-added"

// AddErasures records erasures that a history has made since its last backup.
func (p *Place) AddErasures(history firn.ID, erasures []firn.Erasure) error {
	var list erasureList
	list.add(&Manifest{History: history}, erasures, false)
	text, err := list.text()
	if err != nil {
		return err
	}
	if err := diskfs.MakeDir(p.fs, p.path(addedDir)); err != nil {
		return err
	}
	return diskfs.Replace(p.fs, p.path(addedDir), firn.NewID().String(), text)
}

// addedErasures reads those files, by their paths.
func (p *Place) addedErasures() (map[string]erasureList, error) {
	names, err := p.fs.List(p.path(addedDir))
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return nil, err
	}
	all := map[string]erasureList{}
	for _, name := range names {
		if path := p.path(addedDir, name); !strings.HasSuffix(name, diskfs.DraftSuffix) && !strings.HasPrefix(name, ".") {
			if all[path], err = p.readErasures(path); err != nil {
				return nil, err
			}
		}
	}
	return all, nil
}
