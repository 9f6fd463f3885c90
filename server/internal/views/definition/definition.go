package definition

import (
	"bytes"
	"cmp"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/strictyaml"
	"github.com/firndb/firn/internal/encoding/times"
	"github.com/firndb/firn/internal/jq"
	"github.com/firndb/firn/snapshot"
)

// The limits of definitions.
const (
	ViewsMax   = 100
	ColumnsMax = 200
	indexesMax = 16
	followsMax = 100
)

// Definition is a parsed definition of a view. It is immutable.
type Definition struct {
	Name    string
	Follows []string     // prefixes of streams, sorted; none begins with another
	Fold    string       // the declared fold that it names; "": it has rules of its own
	Numbers firn.Numbers // of its own rules, and of its key

	// Inherited says that the view was first defined before the cluster had decimal numbers, and has
	// never asked for them. Its % drops fractions, so that an upgrade keeps the rows that were right.
	Inherited bool
	Lenient   bool // see [firn.Definition]

	Retention     time.Duration // of its history; 0: there is no limit
	RetentionText string        // as the user wrote it

	AcceptsPartial bool // its rules need no removed events, so partial rows are not counted

	Categories  []string
	Tenants     *TenantPattern // nil: it has no column _tenant, which else is the last
	RowSecurity bool
	Columns     []Column
	Indexes     [][]string // of columns in the build's tables
	Search      []int      // the numbers of the columns with an index of words
	History     bool

	rules   *snapshot.Declared // nil if it names a fold
	key     *jq.Program        // nil: the stream is the key
	each    *jq.Program        // nil: an event goes into at most one row
	replace *jq.Program        // nil: no event replaces the items of earlier ones
	memory  *snapshot.Declared // the rules under remember; nil: there are none

	hasEach  bool // also if it has a fault
	hasIndex bool // its key and rules see $index
}

var viewName = regexp.MustCompile(`^[a-z][a-z0-9_]{0,63}$`)

// Parse parses a definition, in YAML or JSON. The error is an ErrInvalid that names all
// faults with their lines. For inherited, see [Definition.Inherited].
func Parse(text []byte, inherited bool) (*Definition, error) {
	return (&Source{Text: text, Inherited: inherited}).Parse()
}

// Parse is like the function [Parse].
func (s *Source) Parse() (*Definition, error) {
	// A definition that binds $index itself stores no indexes of items.
	d, err := s.parse(false)
	if err != nil && d != nil && d.hasEach && bytes.Contains(s.Text, []byte("$index")) {
		return s.parse(true)
	}
	return d, err
}

func (s *Source) parse(hasIndex bool) (*Definition, error) {
	root, err := strictyaml.Document(s.Text, "view")
	if err != nil {
		return nil, err
	}
	var r strictyaml.Reader
	given := map[string]*strictyaml.Node{}
	known := []string{"view", "category", "prefix", "key", "fold", "initial", "on", "columns", "indexes", "history", "numbers", "partial"}
	known = append(known, "each", "remember", "search", "row_security", "tenant", "replace")
	entries := r.Entries(root, "the definition")
	for _, e := range entries {
		if given[e.Key] = e.Value; !slices.Contains(known, e.Key) {
			r.Fault(e.At, "unknown key %q; a view has %s", strictyaml.Clip(e.Key), strings.Join(known, ", "))
		}
	}
	for _, key := range []string{"view", "category", "columns"} {
		if given[key] == nil {
			r.Fault(root, "%s is missing", key)
		}
	}
	stated := r.Numbers(entries)
	d := &Definition{
		Numbers: cmp.Or(stated, firn.DecimalNumbers), Inherited: s.Inherited && stated != firn.DecimalNumbers,
		Lenient: s.Lenient, History: true, hasIndex: hasIndex,
	}
	for _, part := range []struct {
		key   string
		parse func(*strictyaml.Reader, *strictyaml.Node)
	}{
		{"view", d.parseName}, {"category", d.parseCategories}, {"prefix", d.parsePrefixes},
		{"fold", d.parseFold}, {"columns", d.parseColumns}, {"tenant", d.parseTenant}, {"row_security", d.parseRowSecurity},
		{"remember", d.parseRemember}, {"each", d.parseEach}, {"replace", d.parseReplace}, {"key", d.parseKey},
		{"indexes", d.parseIndexes}, {"search", d.parseSearch}, {"history", d.parseHistory}, {"partial", d.parsePartial},
	} {
		if n := given[part.key]; n != nil {
			part.parse(&r, n)
		}
	}
	d.checkKeyed(&r, given)
	switch {
	case given["fold"] == nil:
		d.rules = snapshot.ParseRules(&r, d.Name, given["initial"], given["on"], d.Numbers, d.Lenient, d.variables()[1:]...)
	case given["each"] != nil && d.Fold != "":
		r.Fault(given["fold"], "the view names a fold, whose rules cannot see $item; write the rules under on")
	case given["initial"] != nil || given["on"] != nil:
		r.Fault(given["fold"], "the view has both a fold and initial or on; use one or the other")
	case given["numbers"] != nil:
		r.Fault(given["numbers"], "the view uses a fold, and inherits its numbers setting; set numbers in the fold")
	}
	for _, v := range [][2]string{{"$item", "each"}, {"$index", "each"}, {"$remembered", "remember"}} {
		if r.Count() > 0 && given[v[1]] == nil && bytes.Contains(s.Text, []byte(v[0])) {
			r.Fault(root, "%s exists only in a view with %s", v[0], v[1])
		}
	}
	return d, r.Err()
}

// checkKeyed checks the fields that depend on whether the view has a key.
func (d *Definition) checkKeyed(r *strictyaml.Reader, given map[string]*strictyaml.Node) {
	if given["key"] != nil {
		d.checkListKey(r, given["key"])
		if d.RowSecurity && given["tenant"] == nil {
			r.Fault(given["row_security"], "a row of a view with a key can mix the streams of several tenants; specify which part of the stream name is the tenant, as in tenant: %s", d.tenantExample())
		}
		return
	}
	for _, field := range []struct{ name, advice string }{
		{"each", "specify the row for each item, as in key: $item.article"},
		{"remember", "without one, the state of a stream's row remembers what its rules keep"},
		{"tenant", "without one, each row is a stream, and row_security: true is enough"},
	} {
		if n := given[field.name]; n != nil {
			r.Fault(n, "%s needs a key; %s", field.name, field.advice)
		}
	}
}

func (d *Definition) parseName(r *strictyaml.Reader, n *strictyaml.Node) {
	name, ok := r.Text(n, "view")
	switch d.Name = name; {
	case !ok:
	case !viewName.MatchString(name):
		r.Fault(n, "%q is not a valid view name; use up to 64 lowercase letters, digits and '_', beginning with a letter", strictyaml.Clip(name))
	case IsReservedName(name):
		r.Fault(n, "the table name %q is reserved; choose a name that is not %s, does not end with %s, and does not begin with sqlite_, pragma_ or json_", name, EventsTable, HistorySuffix)
	}
}

// texts returns one text, or the texts of a list.
func texts(r *strictyaml.Reader, n *strictyaml.Node, what string) (all []string) {
	items := []*strictyaml.Node{n}
	if n.Tag == "!!seq" {
		if items = r.Items(n, what); len(items) == 0 || len(items) > followsMax {
			r.Fault(n, "%s has %d items; it must have 1 to %d", what, len(items), followsMax)
			return nil
		}
	}
	for _, item := range items {
		if text, ok := r.Text(item, what); ok {
			all = append(all, text)
		}
	}
	return all
}

func (d *Definition) parseCategories(r *strictyaml.Reader, n *strictyaml.Node) {
	d.Categories = slices.Compact(slices.Sorted(slices.Values(texts(r, n, "category"))))
	for _, category := range d.Categories {
		if err := firn.CheckCategory(category); err != nil {
			r.Fault(n, "%v", err)
		} else if firn.IsSystem(category) {
			r.Fault(n, "the category %q is reserved for system streams, which a view cannot follow", strictyaml.Clip(category))
		}
		d.Follows = append(d.Follows, category+"-")
	}
	slices.Sort(d.Follows)
}

// parsePrefixes narrows the categories that the prefixes are in.
func (d *Definition) parsePrefixes(r *strictyaml.Reader, n *strictyaml.Node) {
	var narrowed []string
	for _, prefix := range slices.Sorted(slices.Values(texts(r, n, "prefix"))) {
		category := firn.Category(prefix)
		if !slices.Contains(d.Categories, category) {
			r.Fault(n, "the prefix %q is not in any of the view's categories; it must begin with one of them, followed by '-'", strictyaml.Clip(prefix))
		}
		d.Follows = slices.DeleteFunc(d.Follows, func(whole string) bool { return whole == category+"-" })
		if len(narrowed) == 0 || !strings.HasPrefix(prefix, narrowed[len(narrowed)-1]) {
			narrowed = append(narrowed, prefix)
		}
	}
	d.Follows = slices.Sorted(slices.Values(append(d.Follows, narrowed...)))
}

func (d *Definition) parseFold(r *strictyaml.Reader, n *strictyaml.Node) {
	name, ok := r.Text(n, "fold")
	if err := firn.CheckFoldName(name); ok && err != nil {
		r.Fault(n, "%v", err)
	}
	if d.Fold = name; name == firn.MergeFold {
		d.Fold, d.rules = "", snapshot.Merge
	}
}

func (d *Definition) parseColumns(r *strictyaml.Reader, n *strictyaml.Node) {
	faults := r.Count()
	entries := r.Entries(n, "columns")
	if r.Count() == faults && (len(entries) == 0 || len(entries) > ColumnsMax) {
		r.Fault(n, "the view has %d columns; it must have 1 to %d", len(entries), ColumnsMax)
		return
	}
	for _, e := range entries {
		if other := d.ColumnIndex(e.Key); other >= 0 {
			r.Fault(e.At, "the columns %q and %q have the same name in SQL, which is case-insensitive; rename one", d.Columns[other].Name, e.Key)
		}
		typ, ok := r.Text(e.Value, "the type of "+strictyaml.Clip(e.Key))
		c, err := newColumn(e.Key, typ)
		if ok && err != nil {
			r.Fault(e.At, "%v", err)
		}
		d.Columns = append(d.Columns, c)
	}
}

// ColumnIndex returns the number of a column, or -1.
func (d *Definition) ColumnIndex(name string) int {
	return slices.IndexFunc(d.Columns, func(c Column) bool { return strings.EqualFold(c.Name, name) })
}

func (d *Definition) parseIndexes(r *strictyaml.Reader, n *strictyaml.Node) {
	items := r.Items(n, "indexes")
	if len(items) > indexesMax {
		r.Fault(n, "the view has %d indexes; at most %d are allowed", len(items), indexesMax)
	}
	for _, item := range items {
		var index []string
		for _, name := range texts(r, item, "an index") {
			if i := d.ColumnIndex(name); i >= 0 {
				index = append(index, StoredName(i))
			} else if stored, ok := BuiltInColumns[name]; ok {
				index = append(index, stored)
			} else {
				r.Fault(item, "an index refers to %q, which is not a column of the view", strictyaml.Clip(name))
			}
		}
		d.Indexes = append(d.Indexes, index)
	}
}

func (d *Definition) parseHistory(r *strictyaml.Reader, n *strictyaml.Node) {
	value, _ := r.JSON(n, 1)
	if d.History = string(value) != "false"; !d.History || string(value) == "true" {
		return
	}
	retention, err := times.ParseSpan(n.Value)
	if err != nil || retention < time.Second {
		r.Fault(n, "history is %s; it must be true, false, or a duration of at least 1s, like 90d or 12h", strictyaml.Words(n))
	}
	d.Retention, d.RetentionText = retention, n.Value
}

func (d *Definition) parsePartial(r *strictyaml.Reader, n *strictyaml.Node) {
	text, ok := r.Text(n, "partial")
	if d.AcceptsPartial = text == "accept"; ok && !d.AcceptsPartial {
		r.Fault(n, "partial is %s; use accept, or omit it to be warned of partial rows", strictyaml.Words(n))
	}
}

func (d *Definition) parseRowSecurity(r *strictyaml.Reader, n *strictyaml.Node) {
	value, _ := r.JSON(n, 1)
	if d.RowSecurity = string(value) == "true"; !d.RowSecurity && string(value) != "false" {
		r.Fault(n, "row_security is %s; it must be true or false", strictyaml.Words(n))
	}
}

// HasKey reports whether a program computes the keys of the rows. Otherwise each stream is a row.
func (d *Definition) HasKey() bool { return d.key != nil }

// HasEach reports whether one event can go into several rows.
func (d *Definition) HasEach() bool { return d.each != nil }

// Remembers reports whether the view has rules under remember.
func (d *Definition) Remembers() bool { return d.memory != nil }

// DatesPartials reports whether #partials is kept: to count them in the past, or for some callers.
func (d *Definition) DatesPartials() bool { return d.History || d.RowSecurity }

// FollowsStream reports whether the view folds a stream's events.
func (d *Definition) FollowsStream(stream string) bool {
	return slices.ContainsFunc(d.Follows, func(prefix string) bool { return strings.HasPrefix(stream, prefix) })
}

// forColumns returns a fold as the view runs it.
func (d *Definition) forColumns(fold *snapshot.Declared) *snapshot.Declared {
	types := jq.Columns{}
	for _, c := range d.Columns {
		types[c.Name] = c.Type
	}
	return fold.ForColumns(types, d.Inherited && d.Fold == "")
}
