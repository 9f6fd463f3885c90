package dryrun

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/namecheck"
	"github.com/firndb/firn/internal/spelling"
	"github.com/firndb/firn/snapshot"
)

// Filter is the names by which a definition selects events. Each of them should match something.
type Filter struct {
	Stream       string
	Categories   []string
	Prefixes     []string // of streams
	Types        []string
	TypePrefixes []string

	// Written has types that the caller is about to append. They count as if they were stored.
	Written []string

	// OfCondition says that a user waits for the check. Its streams need not exist, and similar types
	// come only from the newest events.
	OfCondition bool

	met      map[string]bool    // types that are known to exist
	fold     *snapshot.Declared // that has the types as rules
	ofSchema bool
}

// GroupFilter returns that of a consumer group.
func GroupFilter(g *firn.Group) Filter {
	f := Filter{Stream: g.Stream, Categories: []string{g.Category}, Prefixes: g.StreamPrefixes, Types: slices.Concat(g.Types, g.BypassTypes), TypePrefixes: g.TypePrefixes}
	for _, item := range g.Match {
		f.Types = append(f.Types, item.Types...)
	}
	return f
}

// categories returns those in which the filter's types are; only "" for all.
func (f *Filter) categories() []string {
	all := slices.DeleteFunc(append(slices.Clone(f.Categories), firn.Category(f.Stream)), func(category string) bool { return category == "" })
	if len(all) == 0 {
		return []string{""}
	}
	return all
}

// unmatched is what a filter names in vain.
type unmatched struct {
	notes []string // on the names that look like mistakes
	types []string // that have one of those notes
}

// Unmatched returns a note for each name of a filter that matches nothing, if a similar one exists, if a
// fold fails on it, or if it looks like a list or a pattern. Any other may be that of events yet to come.
func (n *Names) Unmatched(ctx context.Context, f Filter) ([]string, error) {
	u, err := n.unmatched(ctx, &f)
	return u.notes, err
}

func (n *Names) unmatched(ctx context.Context, f *Filter) (u unmatched, _ error) {
	err := n.limited(ctx, func(ctx context.Context) error {
		if err := n.checkStreams(ctx, f, &u); err != nil {
			return err
		}
		return n.checkTypes(ctx, f, &u)
	})
	if errors.Is(err, firn.ErrForbidden) || errors.Is(err, errNamesLate) { // there is no evidence of a further mistake
		return u, nil
	}
	return u, err
}

func (u *unmatched) note(nothing, name, hint string) {
	if hint != "" {
		u.notes = append(u.notes, fmt.Sprintf("%s %q; %s", nothing, name, hint))
	}
}

// lacksStreams reports false if the caller cannot know.
func (n *Names) lacksStreams(ctx context.Context, prefix string) (bool, error) {
	if prefix == "" || firn.IsSystem(prefix) || !n.mayRead(prefix) {
		return false, nil
	}
	exists, err := n.hasStreams(ctx, prefix)
	return !exists && err == nil, err
}

func (n *Names) checkStreams(ctx context.Context, f *Filter, u *unmatched) error {
	for _, category := range f.Categories {
		lacks, err := n.lacksStreams(ctx, prefixOf(category))
		if lacks {
			var hint string
			hint, err = n.hintAtCategory(ctx, f, category, "")
			u.note("no stream has the category", category, hint)
		}
		if err != nil {
			return err
		}
	}
	for _, prefix := range f.Prefixes {
		lacks, err := n.lacksStreams(ctx, prefix)
		if lacks {
			var hint string
			hint, err = n.hintAtStreams(ctx, f, prefix)
			u.note("no stream begins with", prefix, hint)
		}
		if err != nil {
			return err
		}
	}
	if f.OfCondition {
		return nil
	}
	return n.checkStream(ctx, f, u)
}

func (n *Names) checkStream(ctx context.Context, f *Filter, u *unmatched) error {
	const nothing = "there is no stream"
	stream := f.Stream
	if stream == "" || firn.IsSystem(stream) || !n.mayRead(stream) {
		return nil
	}
	if first, err := n.list(ctx, firn.StreamQuery{Prefix: stream, Limit: 1}); err != nil || slices.Contains(first, stream) {
		return err
	}
	category := strings.TrimRight(stream, "-"+namecheck.Wildcards)
	if isCategory, err := n.hasStreams(ctx, category+"-"); isCategory && firn.CheckCategory(category) == nil {
		u.note(nothing, stream, "stream takes one exact name; to select all such streams, use category: "+category)
		return nil
	} else if err != nil && !errors.Is(err, firn.ErrForbidden) {
		return err
	}
	hint, err := n.hintAtStreams(ctx, f, stream)
	u.note(nothing, stream, hint)
	return err
}

// hintAtStreams is like [namecheck.Hint], for how the names of streams begin. Ids are all near each other, so
// after the category only case counts.
func (n *Names) hintAtStreams(ctx context.Context, f *Filter, prefix string) (string, error) {
	if strings.ContainsAny(prefix, namecheck.Wildcards+",") {
		return namecheck.Hint(prefix, nil), nil
	}
	category, _, _ := strings.Cut(prefix, "-")
	if lacks, err := n.lacksStreams(ctx, category+"-"); err != nil || !lacks {
		if err != nil || !n.mayRead(category+"-") {
			return "", err
		}
		return n.hintAtCase(ctx, category, prefix)
	}
	return n.hintAtCategory(ctx, f, category, prefix[len(category):])
}

// hintAtCategory takes one that has no stream, and what follows it in the filter. It is taken to be new if another
// definition has it too, or if the similar category has none of the filter's types.
func (n *Names) hintAtCategory(ctx context.Context, f *Filter, category, rest string) (string, error) {
	categories, err := n.categoriesLike(ctx, category)
	if err != nil {
		return "", err
	}
	if len(namecheck.ListedIn(category)) > 1 || strings.ContainsAny(category, namecheck.Wildcards) {
		return namecheck.Hint(category, categories), nil
	}
	near := spelling.Mistyped(category, categories)
	if near == "" {
		return "", nil
	}
	declared, err := n.declarations()
	if err != nil || declared.DeclaresCategory(category, f.fold, f.ofSchema) {
		return "", err
	}
	fits := len(f.Types) == 0 || f.OfCondition || strings.EqualFold(category, near)
	for i := 0; i < len(f.Types) && !fits && err == nil; i++ {
		fits, err = n.hasType(ctx, prefixOf(near), f.Types[i])
	}
	if !fits {
		return "", err
	}
	typ := cmp.Or(append(slices.Clone(f.Types), "TYPE")...)
	return f.orDeclare(namecheck.Verdict{Hint: fmt.Sprintf("did you mean %q?", near+rest)}, typ, []string{category}).Hint, nil
}

// orDeclare adds to a hint at a similar name how to say that a type, or its category, is new.
func (f *Filter) orDeclare(v namecheck.Verdict, typ string, categories []string) namecheck.Verdict {
	switch {
	case f.OfCondition || strings.ContainsAny(typ, namecheck.Wildcards+","):
		return v
	case f.ofSchema:
		return v.OrDeclare("let it be schema: true until its first event is stored")
	}
	return v.OrDeclare(namecheck.DeclareType(typ, categories))
}

func (n *Names) hintAtCase(ctx context.Context, category, prefix string) (string, error) {
	names, err := n.sampled(ctx, category+"-")
	if err != nil {
		return "", err
	}
	for _, stream := range names.streams {
		if start := stream[:min(len(stream), len(prefix))]; start != prefix && strings.EqualFold(start, prefix) {
			return fmt.Sprintf("did you mean %q?", start), nil
		}
	}
	return "", nil
}

func (n *Names) checkTypes(ctx context.Context, f *Filter, u *unmatched) error {
	categories := f.categories()
	if slices.ContainsFunc(categories, func(category string) bool { return firn.IsSystem(category) || !n.mayRead(prefixOf(category)) }) {
		return nil
	}
	for _, typ := range slices.Compact(slices.Sorted(slices.Values(f.Types))) {
		if f.met[typ] || slices.Contains(f.Written, typ) {
			continue
		}
		if exists, err := n.hasTypeIn(ctx, categories, typ); err != nil {
			return err
		} else if exists {
			continue
		}
		if err := n.checkUnstored(ctx, f, typ, u); err != nil {
			return err
		}
	}
	for _, prefix := range f.TypePrefixes {
		types, err := n.typesLike(ctx, f, "")
		if err != nil {
			return err
		}
		u.note("no type that was found begins with", prefix, hintAtTypePrefix(prefix, types))
	}
	return nil
}

// checkUnstored takes a type of a filter that no event has.
func (n *Names) checkUnstored(ctx context.Context, f *Filter, typ string, u *unmatched) error {
	stored, err := n.typesLike(ctx, f, typ)
	if err != nil {
		return err
	}
	declared, err := n.declarations()
	if err != nil {
		return err
	}
	if f.fold != nil && f.fold.Category() != "" { // not within a view
		declared = new(declared.With(f.fold))
	}
	stored = slices.AppendSeq(append(stored, f.Written...), maps.Keys(f.met))
	verdict := declared.Check(namecheck.Type{Name: typ, Categories: f.categories(), Stored: stored, Beside: f.Types, RuleOf: f.fold, OfSchema: f.ofSchema, MayBeNew: !f.OfCondition})
	if note := f.orDeclare(verdict, typ, f.categories()).After(fmt.Sprintf("no event has the type %q", typ)); note != "" {
		u.notes, u.types = append(u.notes, note), append(u.types, typ)
	}
	return nil
}

func hintAtTypePrefix(prefix string, types []string) string {
	starts := make([]string, len(types))
	for i, typ := range types {
		if strings.HasPrefix(typ, prefix) {
			return ""
		}
		starts[i] = strings.ToValidUTF8(typ[:min(len(typ), len(prefix))], "")
	}
	return namecheck.Hint(prefix, starts)
}

func (n *Names) hasTypeIn(ctx context.Context, categories []string, typ string) (bool, error) {
	for _, category := range categories {
		if exists, err := n.hasType(ctx, prefixOf(category), typ); exists || err != nil {
			return exists, err
		}
	}
	return false, nil
}

// typesLike returns the types of a sample, and those guesses at a type that exist. typ may be "".
func (n *Names) typesLike(ctx context.Context, f *Filter, typ string) (all []string, err error) {
	categories := f.categories()
	if f.Stream != "" {
		if all, err = n.recentTypes(ctx, firn.Query{Stream: f.Stream}); err != nil {
			return nil, err
		}
	}
	for _, category := range categories {
		types, err := n.typesIn(ctx, category, f.OfCondition)
		if err != nil {
			return nil, err
		}
		all = append(all, types...)
	}
	if typ == "" {
		return all, nil
	}
	for _, guess := range guessesAt(typ) {
		if exists, err := n.hasTypeIn(ctx, categories, guess); err != nil {
			return nil, err
		} else if exists {
			all = append(all, guess)
		}
	}
	return all, nil
}

func (n *Names) typesIn(ctx context.Context, category string, onlyRecent bool) ([]string, error) {
	if onlyRecent {
		return n.recentTypes(ctx, prefixQuery(prefixOf(category)))
	}
	names, err := n.sampled(ctx, prefixOf(category))
	if err != nil {
		return nil, err
	}
	return names.types, nil
}
