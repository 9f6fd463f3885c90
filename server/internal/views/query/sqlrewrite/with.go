package sqlrewrite

import (
	"slices"

	"github.com/sqlc-dev/meyer/ast"
)

// commonTable is a table of WITH. It is walked when it is first used, however often that is.
type commonTable struct {
	*ast.CTE
	scope *scope

	relation // while it is being walked, what is known so far
	findings
	begun bool
	uses  int
}

func withScope(with *ast.With, outer *scope) *scope {
	s := &scope{outer: outer, with: map[string]*commonTable{}}
	for _, cte := range with.CTEs {
		s.with[fold(cte.Name.Name)] = &commonTable{CTE: cte, scope: s}
	}
	return s
}

// endWith takes over the findings of a WITH's tables.
func (r *rewriter) endWith(with *ast.With, s *scope) {
	for _, cte := range with.CTEs {
		t := s.with[fold(cte.Name.Name)]
		r.spend(stepsPerValue + len(t.edits))
		r.add(&t.findings)
		t.findings = findings{} // an invalid statement may repeat a name
	}
}

// commonTable returns the columns of a table of WITH. A recursive one is walked again until their
// types stay the same: in "SELECT 0 UNION ALL SELECT n + 0.1", n is an integer only at first.
func (r *rewriter) commonTable(t *commonTable) relation {
	t.uses++
	if t.begun {
		return t.relation
	}
	t.begun = true
	outer := r.findings
	for again := true; again; {
		r.findings = findings{}
		rows := r.selectStmt(t.Select, t.scope, asTable, t)
		if t.uses == 1 {
			t.columns, rows = nil, r.withValues(t.Select, rows)
		}
		widened := t.widen(rows)
		again = widened && t.uses > 1
	}
	t.findings, r.findings = r.findings, outer
	return t.relation
}

// widen adds rows to what is known about the table, and reports whether that changed a type.
func (t *commonTable) widen(rows relation) (changed bool) {
	t.keys = rows.keys
	if t.columns == nil {
		t.columns = slices.Clone(rows.columns)
		for i, name := range t.Columns[:min(len(t.Columns), len(t.columns))] {
			t.columns[i].name, t.columns[i].folded = name.Name, fold(name.Name)
		}
		return false
	}
	for i := range min(len(t.columns), len(rows.columns)) {
		known := &t.columns[i].value
		wider := either(*known, rows.columns[i].value)
		wider.form = max(longForm.when(known.form != nativeForm), mixedForm.when(known.form == mixedForm), rows.columns[i].form)
		changed = changed || wider != *known
		*known = wider
	}
	return changed
}
