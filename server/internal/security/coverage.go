package security

import (
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/access"
)

// Covers reports whether the user has a right on a stream. The system stream that
// records a stream's life is covered if that stream is. $categories is for users with
// every stream. The progress of an import is for them too, for its own user, and for
// users with a rule that names it. $audit needs such a rule. $schedules is for users who may
// also append to every stream. The other system streams are for admins. A user who
// [Account.ReadsSystem] may read all of them.
func (a *Account) Covers(right firn.Rights, stream string) bool {
	for life := true; life; {
		stream, life = strings.CutPrefix(stream, firn.LifeStream(""))
	}
	switch {
	case a.Admin():
		return true
	case !firn.IsSystem(stream):
		return a.rules.Covers(right, stream)
	case right == firn.RightRead && a.ReadsSystem():
		return true
	case stream == firn.SchedulesStream:
		return a.CoversAll(right, "") && a.CoversAll(firn.RightAppend, "")
	case stream == firn.AuditStream:
		return slices.Contains(a.rules.Allow, firn.Rule{Rights: right, Prefix: stream}) && !a.rules.Denies(right, stream)
	case !strings.HasPrefix(stream, firn.ImportStreamPrefix):
		return stream == firn.CategoriesStream && a.CoversAll(right, "")
	case a.ownsImport(stream) && right&(firn.RightRead|firn.RightAppend) != 0:
		return true
	}
	named := slices.ContainsFunc(a.rules.Allow, func(r firn.Rule) bool {
		return r.Rights&right != 0 && r.Prefix != "" && strings.HasPrefix(stream, r.Prefix)
	})
	return a.CoversAll(right, "") || named && !a.rules.Denies(right, stream)
}

// ReadsSystem reports whether the user may read the whole log, system streams included. A user who
// may take backups gets these events in a backup anyway.
func (a *Account) ReadsSystem() bool {
	return a.CoversAll(firn.RightRead, "") && a.CoversSome(firn.RightBackup, "")
}

func (a *Account) ownsImport(stream string) bool {
	return strings.HasPrefix(stream, firn.Caller{Name: a.Name}.ImportStream("")) && a.CoversSome(firn.RightAppend, "")
}

// CoversAll reports whether the user has a right on all streams whose names begin
// with prefix, except system streams.
func (a *Account) CoversAll(right firn.Rights, prefix string) bool {
	return a.Admin() || a.rules.CoversAll(right, prefix)
}

// CoversSome reports whether the user has a right on at least some streams whose names
// begin with prefix.
func (a *Account) CoversSome(right firn.Rights, prefix string) bool {
	return a.Admin() || slices.ContainsFunc(a.rules.Allow, func(r firn.Rule) bool {
		both, ok := access.Intersect(r.Prefix, prefix)
		return ok && r.Rights&right != 0 && !a.rules.Denies(right, both)
	})
}

// UsesCategory reports whether the user has any right on streams of a category; "": on
// any stream. It may then see the category's definitions and limits.
func (a *Account) UsesCategory(category string) bool {
	if category != "" {
		category += "-"
	}
	for right := firn.RightRead; right&firn.StreamRights != 0; right <<= 1 {
		if a.CoversSome(right, category) {
			return true
		}
	}
	return false
}

// Allowances returns the prefixes of the ordinary streams on which the user has a right, apart from
// its [Account.Exceptions].
func (a *Account) Allowances(right firn.Rights) (prefixes []string) {
	if a.Admin() {
		return []string{""}
	}
	for _, r := range a.rules.Allow {
		if r.Rights&right != 0 {
			prefixes = append(prefixes, r.Prefix)
		}
	}
	return prefixes
}

// Exceptions returns the prefixes of the streams on which a right is denied.
func (a *Account) Exceptions(right firn.Rights) (prefixes []string) {
	for _, r := range a.rules.Deny {
		if access.Denied(r)&right != 0 && !a.Admin() {
			prefixes = append(prefixes, r.Prefix)
		}
	}
	return prefixes
}

// HasExceptions reports whether a rule denies a right on any stream whose name begins
// with prefix.
func (a *Account) HasExceptions(right firn.Rights, prefix string) bool {
	return a.rules.HasExceptions(right, prefix)
}

// Narrow returns the parts of the wanted prefixes that the user may read, or an error if
// there are none. No prefixes, wanted or returned, mean every name. If the result
// differs from wanted, it is sorted and none of it is a prefix of another. Exceptions
// inside it remain: see [Account.HasExceptions].
func (a *Account) Narrow(doing string, wanted []string) ([]string, error) {
	if a.CoversAll(firn.RightRead, "") {
		return wanted, nil
	}
	if len(wanted) == 0 {
		wanted = []string{""}
	}
	var all, kept []string
	for _, prefix := range wanted {
		for _, r := range a.rules.Allow {
			if both, ok := access.Intersect(r.Prefix, prefix); ok && r.Rights&firn.RightRead != 0 && !a.rules.Denies(firn.RightRead, both) {
				all = append(all, both)
			}
		}
	}
	if slices.Sort(all); len(all) == 0 {
		return nil, a.lacks(firn.RightRead, doing, "")
	}
	if all[0] == "" {
		return nil, nil
	}
	for _, p := range all {
		if len(kept) == 0 || !strings.HasPrefix(p, kept[len(kept)-1]) {
			kept = append(kept, p)
		}
	}
	return kept, nil
}
