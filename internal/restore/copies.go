package restore

import (
	"slices"

	"github.com/firndb/firn/backup"
)

// warnOfCopies warns if the single backups of the history may be those of two clusters. A copied disk has
// all the ids of its original, so only the operator knows which is wanted.
func (p *Plan) warnOfCopies(list []backup.Listed) {
	if p.options.Backup != "" {
		return
	}
	for _, b := range slices.Backward(list) {
		if b.Err != nil || b.History != p.Base.History {
			continue
		}
		if doubt := divergence(p.Base, &b.Manifest); doubt != "" {
			p.notef("warning: the backup %s may be from a different cluster than %s (up to position %d), because %s; choose one with --backup NAME", p.Base.Name, b.Name, b.Position, doubt)
			return
		}
	}
}

// divergence returns a sign that a backup and another are not of one cluster; "" if there is none.
func divergence(chosen, other *backup.Manifest) string {
	switch {
	case chosen.CopiedAt.After(other.CopiedAt):
		return "it came from a copied data directory"
	case other.CopiedAt.After(chosen.CopiedAt):
		return "that one came from a copied data directory"
	case other.Taken.Before(chosen.Taken) && other.Position > chosen.Position:
		return "it is newer and has fewer events"
	}
	return ""
}

// warnOfForeignErasures names the erasures that the base would have, if its own cluster had made them.
func (p *Plan) warnOfForeignErasures(lacking []backup.KeptErasure) {
	if !p.At.IsZero() || p.Base.Local {
		return
	}
	foreign := slices.DeleteFunc(slices.Clone(lacking), func(e backup.KeptErasure) bool {
		return !p.isOwn(e) || !e.Erasure.Requested.Before(p.Base.Taken)
	})
	p.notify(ErasureList("warning: the backup lacks %s from before it was taken, which may be corrupt or from a copied disk; to skip one, restore again with --skip-erasure ID:", foreign))
}
