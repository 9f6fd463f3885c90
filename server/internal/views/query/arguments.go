package query

import (
	"maps"
	"slices"
	"strings"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/internal/views/query/sqlrewrite"
	"github.com/firndb/firn/server/internal/views/schema"
)

// bind gives the parameters of the statement their values.
func (r *run) bind(stmt *sqlite3.Stmt) error {
	count, unused := stmt.BindCount(), maps.Clone(r.Named)
	for i := 1; i <= count; i++ {
		name := stmt.BindName(i)
		byName := name != "" && strings.Trim(name[1:], "0123456789") != ""
		var arg any
		switch {
		case strings.Contains(name, "::"): // which SQLite takes for a part of the name
			return firn.Errorf(firn.ErrInvalid, "the statement has the parameter %.64s%s", name, spellingAdvice(name))
		case byName:
			var found bool
			if arg, found = r.Named[name[1:]]; !found {
				return firn.Errorf(firn.ErrInvalid, "the statement has the parameter %.64s, but no argument is named %.64q; pass one", name, name[1:])
			}
			delete(unused, name[1:])
		case len(r.Args) != count:
			return errArgs(count, len(r.Args))
		case strings.HasPrefix(name, "$") || strings.HasPrefix(name, ":"): // SQLite numbers $2 by its place, not by its name
			return firn.Errorf(firn.ErrInvalid, "the statement has the parameter %.20s; write ?%.20s", name, name[1:])
		default:
			arg = r.Args[i-1]
		}
		if r.rewritten.TextArgs[i] || sqlrewrite.IsLongArgument(arg) {
			arg = sqlrewrite.ArgumentText(arg)
		}
		if err := schema.Bind(stmt, i, arg); err != nil {
			return err
		}
	}
	if len(unused) > 0 {
		return firn.Errorf(firn.ErrInvalid, "the argument %.64q matches no parameter in the statement; remove it, or refer to it as :name, without quotes", slices.Min(slices.Collect(maps.Keys(unused))))
	}
	if count == 0 && len(r.Args) > 0 {
		return errArgs(count, len(r.Args))
	}
	return nil
}

func errArgs(parameters, args int) error {
	return firn.Errorf(firn.ErrInvalid, "the statement's parameter count is %d, but the argument count is %d; pass one argument for each ? or :name, and do not quote the placeholders", parameters, args)
}
