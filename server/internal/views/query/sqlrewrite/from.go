package sqlrewrite

import (
	"slices"
	"strings"

	"github.com/sqlc-dev/meyer/ast"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/internal/views/sqlfunc"
)

// from adds the tables of a FROM to a scope. The conditions of ON are only collected, since they
// may use aliases.
func (r *rewriter) from(refs []*ast.TableRef, s *scope) {
	r.enter()
	defer r.leave()
	first := len(s.sources)
	for _, ref := range refs {
		before := len(s.sources)
		switch {
		case ref.Select != nil:
			r.addSource(s, ref, "", r.withValues(ref.Select, r.selectStmt(ref.Select, s.outer, asTable, nil)))
		case ref.Name != nil:
			args := r.exprs(ref.Args, s)
			if fold(ref.Name.Name.Name) == "generate_series" {
				r.checkSeries(args)
			}
			rows := r.table(ref.Name, s)
			if len(args) > 0 && slices.ContainsFunc(rows.columns, func(c field) bool { return c.form == itemForm }) {
				r.asJSONText(args[0].node, args[0].value)
				r.readsJSON(ref)
			}
			if rows.counting != nil && len(args) > 0 {
				r.refuse(ref.Name, "select its rows with WHERE", "the table %s takes no arguments", r.show(ref.Name))
			}
			r.addSource(s, ref, ref.Name.Name.Name, rows)
		default:
			r.from(ref.List, s)
		}
		left, right := s.sources[first:before], s.sources[before:]
		if ref.Alias != nil {
			for _, src := range right {
				src.name = fold(ref.Alias.Name)
			}
		}
		if ref.On != nil {
			s.conditions, s.joins = append(s.conditions, ref.On), append(s.joins, ref)
		}
		for _, name := range joinColumns(ref, right) {
			if a, b := r.findColumn(left, "", name), r.findColumn(right, "", name); a != nil && b != nil {
				r.checkMatch(a.value, b.value)
				r.joinUsing(a, b, ref.Join.Type)
				s.using = append(s.using, [2]*field{a, b})
			}
		}
	}
}

func (r *rewriter) addSource(s *scope, ref *ast.TableRef, name string, rows relation) {
	r.spend(stepsPerValue * len(rows.columns))
	src := &source{relation: relation{columns: make([]field, len(rows.columns)), keys: rows.keys, counting: rows.counting, search: rows.search, isView: rows.isView}, name: fold(name), ref: ref, scope: s}
	first := make(map[string]int, len(rows.columns))
	for i, c := range rows.columns {
		src.columns[i] = field{value: c.selected(), name: c.name, folded: c.folded, hidden: c.hidden, source: src}
		src.columns[i].column = true
		if j, ok := first[c.folded]; !ok {
			first[c.folded] = i
		} else if c.copies == nil || c.copies != rows.columns[j].copies {
			src.columns[j].ambiguous = true
		}
		src.columns[i].computes = c.copies != nil && c.copies.computes || c.expr != nil && r.termOf(c.expr).column != ""
		if c.item && ref.HasArgs {
			src.columns[i].extracted = r.extraction(ref, c.folded)
		}
		if c.form == itemForm && !ref.HasArgs { // its JSON comes from a condition, and is not marked
			src.columns[i].form = nativeForm
		}
		src.columns[i].collated = false // outside its subquery, a collation wins only on the left
	}
	s.sources = append(s.sources, src)
}

// table returns no columns for an unknown name, which SQLite reports.
func (r *rewriter) table(qualified *ast.QualifiedName, s *scope) (rows relation) {
	name := fold(qualified.Name.Name)
	for ; s != nil && qualified.Schema == nil; s = s.outer {
		r.spend(1)
		if t := s.with[name]; t != nil {
			return r.commonTable(t)
		}
	}
	t := r.tables(name)
	if t == nil {
		return tableFunctions[name]
	}
	r.spend(stepsPerValue * len(t.Columns))
	rows = relation{columns: make([]field, len(t.Columns)), counting: t.Counting, search: t.Search, isView: t.Indexes != nil}
	for i, c := range t.Columns {
		v := value{kind: kinds[c.Type], affinity: true, indexed: c.Indexed}
		switch v.kind {
		case timeKind:
			v.layout, v.clock, v.instant = storedLayout, utcClock, true
		case decimalKind, realKind:
			v.float, v.places = true, c.Places
			v.short = v.kind == decimalKind && c.Places < firn.ShortScale // a view cannot declare more
			v.form = keyForm.when(v.kind == decimalKind)
		case textKind, jsonKind:
			v.origin = &TableColumn{name, c.Name}
		}
		rows.columns[i] = field{value: v, name: c.Name, folded: fold(c.Name)}
	}
	rows.keys = make([][]int, len(t.Keys))
	for i, key := range t.Keys {
		for _, column := range key {
			rows.keys[i] = append(rows.keys[i], slices.IndexFunc(t.Columns, func(c Column) bool { return c.Name == column }))
		}
	}
	return rows
}

var tableFunctions = func() map[string]relation {
	columns := func(names string, v value, hidden bool) (all []field) {
		for name := range strings.FieldsSeq(names) {
			all = append(all, field{value: v, name: name, folded: name, hidden: hidden})
		}
		return all
	}
	integer, text := value{kind: integerKind}, value{kind: textKind}
	items := relation{columns: slices.Concat(
		columns("key", value{kind: dynamicKind, item: true, otherNumbers: true}, false), columns("value", jsonItem, false),
		columns("type", value{kind: textKind, form: itemForm}, false), columns("atom", jsonItem, false), columns("id parent", integer, false),
		columns("fullkey path", text, false), columns("json", value{form: itemForm}, true), columns("root", value{}, true),
	)}
	series := relation{columns: slices.Concat(columns("value", integer, false), columns("start stop step", integer, true))}
	return map[string]relation{"json_each": items, "json_tree": items, "jsonb_each": items, "jsonb_tree": items, "generate_series": series}
}()

var jsonItem = value{kind: dynamicKind, form: itemForm, item: true}

// joinColumns returns the names that USING or NATURAL compares, if both sides have them.
func joinColumns(ref *ast.TableRef, right []*source) (names []string) {
	for _, name := range ref.Using {
		names = append(names, fold(name.Name))
	}
	if ref.Join == nil || ref.Join.Type&ast.JoinNatural == 0 {
		return names
	}
	for _, src := range right {
		for _, c := range src.columns {
			if !c.hidden {
				names = append(names, c.folded)
			}
		}
	}
	return names
}

// joinUsing handles a comparison that has no text to edit. SQLite takes the left collation for it.
func (r *rewriter) joinUsing(left, right *field, join ast.JoinType) {
	right.merged = true
	r.moves.compare(forEquality, []*operand{{value: left.value}, {value: right.value}})
	needsInstant := !left.instant && differInLayout(left.value, right.value)
	switch {
	case needsInstant && !left.source.ref.HasArgs:
		r.convertSource(left, byInstant)
		left.instant = true
	case needsInstant || mayMiss(left.value, right.value) || mayMiss(right.value, left.value):
		r.refuse(right.source.ref, "join with ON", "the column %.64s has a different type on each side of the join", left.name)
	}
	areKeys := left.form == keyForm && right.form == keyForm
	if areKeys {
		left.joined = append(left.joined, right)
	} else {
		r.joinByValue(left, right)
		r.joinByValue(right, left)
	}
	if join&ast.JoinRight != 0 {
		left.value, left.eitherSide = either(left.value, right.value), true
		left.form = max(left.form, keyForm.when(areKeys))
	}
}

// joinByValue converts a column of USING to the form in which SQLite knows its equality.
func (r *rewriter) joinByValue(c, other *field) {
	if c.kind == dynamicKind && other.kind == textKind && (!c.item || c.folded != "key") {
		x := c.extracted.root()
		x.spells, x.isText = true, x.isText || !other.affinity
		if !c.isExtracted() && !other.affinity || c.form == itemForm {
			r.refuse(c.source.ref, "join with ON", "the column %.64s may have numbers on one side of the join, and has text on the other", c.name)
		}
	}
	w := call(sqlfunc.Value)
	if c.kind == decimalKind && c.affinity && other.mayBeText() { // with the affinity of the last SELECT, SQLite converts the text
		w = wrapper{"(SELECT ", " UNION ALL SELECT CAST(0 AS NUMERIC) WHERE 0)"}.around(w)
	} else if c.form <= longForm {
		return
	}
	switch {
	case c.form == itemForm:
		r.wanted[c.source.ref], c.form = someDigits, nativeForm
	case c.kept || c.eitherSide:
		r.refuse(c.source.ref, "join with ON", "USING cannot compare the numbers of the column %.64s exactly in this join", c.name)
	default:
		r.convertSource(c, w)
		c.form = longForm
		for _, earlier := range c.joined {
			r.joinByValue(earlier, c)
		}
	}
}

// mayMiss reports whether SQLite would compare a number with text unconverted, or round the text for it.
func mayMiss(number, text value) bool {
	return text.kind == textKind && (number.kind == decimalKind || number.isNumber() && !number.affinity && !text.affinity)
}

// convertSource puts a table into a subquery in which one column is converted.
func (r *rewriter) convertSource(column *field, w wrapper) {
	src := column.source
	r.hidesTypes = true
	list := make([]string, len(src.columns))
	for i := range src.columns {
		c := &src.columns[i]
		r.spend(stepsPerValue*(1+len(c.name)) + i)
		if list[i] = quoted(uniqueName(c)); c == column {
			list[i] = w.before + list[i] + w.after + " AS " + list[i]
		}
	}
	selects := "SELECT " + strings.Join(list, ", ") + " FROM "
	switch ref := src.ref; {
	case ref.Select != nil:
		r.wrap(ref.Select, wrapper{selects + "(", ")"})
	case ref.Alias != nil:
		r.wrap(ref.Name, wrapper{"(" + selects, ")"})
	default:
		r.wrap(ref.Name, wrapper{"(" + selects, ") AS " + ref.Name.Name.Raw})
	}
}
