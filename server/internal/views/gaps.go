package views

import (
	"slices"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
)

// viewsUsed returns the views of the answer with their failed rows.
func (r *run) viewsUsed(reader *reader) (all []firn.ViewUsed, err error) {
	for _, t := range slices.DeleteFunc(slices.Clone(r.tables), func(t *table) bool { return !t.used }) {
		failed := t.failed
		if failed > 0 && r.at < t.position {
			err = reader.each(t.statement("SELECT count(*) FROM #failures WHERE position <= ?"), func(stmt *sqlite3.Stmt) { failed = stmt.ColumnInt64(0) }, r.at)
		}
		if err == nil && failed > 0 && r.Strict {
			err = firn.Errorf(firn.ErrProgram, "the view %s has failed rows (%d), and the query is strict; firn view failures %s names the events", t.Name, failed, t.Name)
		}
		if err != nil {
			return nil, err
		}
		all = append(all, firn.ViewUsed{Name: t.Name, Version: t.version, Failed: uint64(failed)})
	}
	return all, nil
}
