package backup

import (
	"cmp"
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/dirkind"
)

// Listed is a backup in a place. If its manifest cannot be read, Err says why,
// and only Name is set.
type Listed struct {
	Manifest
	Err error
}

// List returns the backups in a place, the oldest first. A backup that is behind another of its history
// counts as older, whenever it was taken. So the last backup of a history is its furthest.
func (p *Place) List() ([]Listed, error) {
	names, err := p.fs.List(p.path(manifestsDir))
	if err != nil {
		return nil, err
	}
	var list []Listed
	for _, name := range names {
		if !isName(name) || dirkind.IsIncidental(name) {
			continue
		}
		m, err := p.manifest(name)
		if err != nil {
			list = append(list, Listed{Manifest{Name: name}, err})
			continue
		}
		list = append(list, Listed{*m, nil})
	}
	slices.SortFunc(list, func(a, b Listed) int {
		if c := a.Taken.Compare(b.Taken); c != 0 && a.Err == nil && b.Err == nil {
			return c
		}
		return cmp.Compare(a.Name, b.Name)
	})
	moveLaggardsBack(list)
	return list, nil
}

// moveLaggardsBack moves each backup before the first one of its history that is further on.
func moveLaggardsBack(list []Listed) {
	for i, b := range list {
		for at := range i {
			if other := &list[at]; b.Err == nil && other.Err == nil && b.yieldsTo(&other.Manifest) {
				copy(list[at+1:i+1], list[at:i])
				list[at] = b
				break
			}
		}
	}
}

// yieldsTo reports whether an earlier backup is the better one. That of a known copy does not displace
// the original's, however many events it has.
func (m *Manifest) yieldsTo(earlier *Manifest) bool {
	isOfCopy := !m.Local && earlier.CopiedAt.After(m.CopiedAt)
	return m.History == earlier.History && m.IsBehind(earlier) && !isOfCopy
}

// IsBehind reports whether a backup has fewer events than another, or as many and a shorter log.
func (m *Manifest) IsBehind(other *Manifest) bool {
	return cmp.Or(cmp.Compare(m.Position, other.Position), cmp.Compare(m.Index, other.Index)) < 0
}

// isListed reports whether a list has the backup with a name.
func isListed(list []Listed, name string) bool {
	return slices.ContainsFunc(list, func(b Listed) bool { return b.Name == name })
}

// Find returns the backup with a name, or for "" the last one of [Place.List]. Errors:
// ErrNotFound, ErrDamaged, ErrUnsupported.
func (p *Place) Find(name string) (*Manifest, error) {
	list, err := p.List()
	if err != nil {
		return nil, err
	}
	for i := len(list) - 1; i >= 0; i-- {
		if b := &list[i]; b.Name == name || name == "" {
			return &b.Manifest, b.Err
		}
	}
	if name == "" {
		return nil, firn.Errorf(firn.ErrNotFound, "%s has no completed backup; take one with firn backup create %s", p.dir, p.dir)
	}
	return nil, firn.Errorf(firn.ErrNotFound, "%s has no backup %.100q; list the backups with firn backup list %s", p.dir, name, p.dir)
}

// FindIn is like Find, in the history whose id begins with some text; for "", in all.
func (p *Place) FindIn(history, name string) (*Manifest, error) {
	if history == "" {
		return p.Find(name)
	}
	list, err := p.List()
	if err != nil {
		return nil, err
	}
	var found *Manifest
	var unreadable error // of a later backup, which may be the wanted one
	for i := range list {
		switch b := &list[i]; {
		case name != "" && b.Name != name:
		case b.Err != nil:
			unreadable = b.Err
		case !strings.HasPrefix(b.History.String(), strings.ToLower(history)):
		case found != nil && found.History != b.History:
			return nil, firn.Errorf(firn.ErrInvalid, "the histories %v and %v both begin with %q; use more characters of the id", found.History, b.History, history)
		default:
			found, unreadable = &b.Manifest, nil
		}
	}
	if found == nil && unreadable == nil {
		return nil, firn.Errorf(firn.ErrNotFound, "%s has no such backup of the history %.64q; list the backups with firn backup list %[1]s", p.dir, history)
	}
	return found, unreadable
}

func (p *Place) manifest(name string) (*Manifest, error) {
	path := p.path(manifestsDir, name)
	stat, err := p.fs.Stat(path)
	if err != nil {
		return nil, err
	}
	if stat.Size() > manifestBytesMax {
		return nil, firn.Errorf(firn.ErrDamaged, "%s is %d bytes, too large for a manifest", path, stat.Size())
	}
	b, err := p.read(path)
	if err != nil {
		return nil, err
	}
	m, err := ParseManifest(b)
	if err == nil && m.Name != name {
		err = firn.Errorf(firn.ErrDamaged, "the manifest says that it is %q", m.Name)
	}
	if err != nil {
		return nil, firn.Errorf(kindOf(err), "%s: %v", path, err)
	}
	return m, nil
}

func kindOf(err error) firn.Kind {
	if e, ok := err.(*firn.Error); ok {
		return e.Kind
	}
	return firn.ErrInternal
}
