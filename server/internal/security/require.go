package security

import (
	"fmt"
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/access"
)

// Require returns an error unless the user has a right on a stream; "": on any stream,
// or on the store. doing describes the call in the error: "append to the stream".
func (a *Account) Require(right firn.Rights, doing, stream string) error {
	if stream == "" && a.CoversSome(right, "") || stream != "" && a.Covers(right, stream) {
		return nil
	}
	return a.lacks(right, doing, stream)
}

// RequireAll is like Require, for all streams whose names begin with prefix.
func (a *Account) RequireAll(right firn.Rights, doing, prefix string) error {
	if a.CoversAll(right, prefix) {
		return nil
	}
	return a.lacks(right, doing, "")
}

// RequireAdmin returns an error unless the user is an admin.
func (a *Account) RequireAdmin(doing string) error {
	if a.Admin() {
		return nil
	}
	return a.forbidden(doing, "", "that needs the admin role")
}

const adminOrAuditor = "the admin role, or the backup permission and read on every stream"

// RequireSystem returns an error unless the user [Account.ReadsSystem].
func (a *Account) RequireSystem(doing string) error {
	if a.ReadsSystem() {
		return nil
	}
	return a.forbidden(doing, "", "that needs "+adminOrAuditor)
}

// lacks returns the error for a missing right. It says where the user has the right.
func (a *Account) lacks(right firn.Rights, doing, stream string) error {
	switch {
	case !a.CoversSome(right, ""):
		return a.forbidden(doing, stream, fmt.Sprintf("that needs the %s permission", right))
	case a.CoversAll(right, "") && right == firn.RightRead:
		return a.forbidden(doing, stream, "that system stream needs "+adminOrAuditor)
	case a.CoversAll(right, ""):
		return a.forbidden(doing, stream, "that system stream needs the admin role")
	}
	var allowed, excepted []string
	for _, r := range a.rules.Allow {
		if r.Rights&right != 0 {
			allowed = append(allowed, r.Prefix)
		}
	}
	for _, r := range a.rules.Deny {
		if access.Denied(r)&right != 0 {
			excepted = append(excepted, r.Prefix)
		}
	}
	where := "only on streams that begin with " + list(allowed)
	if slices.Contains(allowed, "") {
		where = "on all ordinary streams"
	}
	if len(excepted) > 0 {
		where += ", except those that begin with " + list(excepted)
	}
	return a.forbidden(doing, stream, fmt.Sprintf("it has the %s permission %s", right, where))
}

func (a *Account) forbidden(doing, stream, why string) error {
	if stream != "" {
		doing += fmt.Sprintf(" %.64q", stream)
	}
	e := firn.Errorf(firn.ErrForbidden, "the user %s may not %s: %s", a.Name, doing, why)
	e.Stream = stream
	return e
}

func list(names []string) string {
	const most = 8
	more := ""
	if len(names) > most {
		names, more = names[:most], ", …"
	}
	return strings.Join(names, ", ") + more
}
