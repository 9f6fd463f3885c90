package dryrun

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/namecheck"
	"github.com/firndb/firn/internal/noevents"
	"github.com/firndb/firn/internal/spelling"
	"github.com/firndb/firn/upcaster"
)

// namesLast is how long the searches for all filters may take together, however large the store is.
const namesLast = 10 * time.Second

// Names finds the streams, categories and types that a store has. It keeps what it has found.
type Names struct {
	options  Options
	store    Events
	mayRead  func(prefix string) bool
	registry *upcaster.Registry
	left     time.Duration // of the time for searches

	declared   *namecheck.Declared // nil until it is needed
	before     *namecheck.Declared // nil unless definitions change
	exist      map[nameQuery]bool
	categories map[string][]string // by how they begin
	samples    map[string]*sampledNames
}

// nameQuery asks for a stream with a prefix, or for an event of a type in one.
type nameQuery struct{ prefix, typ string }

// sampledNames are those of a sample, sorted.
type sampledNames struct{ streams, types []string }

// NewNames returns the names as readers get them with the upcasters of the options.
func NewNames(store Events, o Options) (*Names, error) {
	upcasters, err := o.readUpcasters()
	if err != nil {
		return nil, err
	}
	registry, err := upcaster.NewRegistry(upcasters...)
	return o.namesWith(store, registry), err
}

func (o *Options) namesWith(store Events, registry *upcaster.Registry) *Names {
	return &Names{
		options: *o, store: store, mayRead: o.mayRead, registry: registry, left: namesLast,
		exist: map[nameQuery]bool{}, categories: map[string][]string{}, samples: map[string]*sampledNames{},
	}
}

// declarations returns what the definitions of the options say of types.
func (n *Names) declarations() (*namecheck.Declared, error) {
	if n.declared != nil {
		return n.declared, nil
	}
	r, err := n.options.readReaders(firn.SchemaDefinition, firn.FoldDefinition)
	if errors.Is(err, firn.ErrForbidden) {
		r, err = &readers{}, nil
	}
	if err != nil {
		return nil, err
	}
	n.declared = new(r.declaredWith(n.registry))
	return n.declared, nil
}

var errNamesLate = errors.New("the name lookup timed out")

// limited runs a search in what is left of the time.
func (n *Names) limited(caller context.Context, search func(context.Context) error) error {
	begun := time.Now()
	ctx, cancel := context.WithTimeout(caller, n.left)
	defer cancel()
	err := search(ctx)
	if n.left -= time.Since(begun); err != nil && n.left <= 0 && caller.Err() == nil {
		return errNamesLate
	}
	return err
}

// list returns the first names of a query.
func (n *Names) list(ctx context.Context, q firn.StreamQuery) (names []string, _ error) {
	q.Consistency.Local = n.options.OneNode
	for s, err := range n.store.Streams(ctx, q) {
		if err != nil {
			return nil, err
		}
		names = append(names, s.Name)
	}
	return names, ctx.Err()
}

func (n *Names) hasStreams(ctx context.Context, prefix string) (bool, error) {
	q := nameQuery{prefix: prefix}
	if exists, known := n.exist[q]; known {
		return exists, nil
	}
	names, err := n.list(ctx, firn.StreamQuery{Prefix: prefix, Limit: 1})
	if err == nil {
		n.exist[q] = len(names) > 0
	}
	return len(names) > 0, err
}

// hasType reports whether an event has a type as it is stored, or may get it by a step. prefix is as
// for prefixQuery.
func (n *Names) hasType(ctx context.Context, prefix, typ string) (bool, error) {
	key := nameQuery{prefix, typ}
	if exists, known := n.exist[key]; known || n.options.Head == 0 {
		return exists, nil
	}
	q := prefixQuery(prefix)
	q.Match, q.Limit = firn.Match{{Types: append(n.registry.StoredTypes([]string{typ}, nil), typ)}}, 1
	exists := false
	for _, err := range n.store.Read(ctx, n.options.query(q)) {
		if exists = err == nil; err != nil && !errors.Is(err, firn.ErrInvalid) { // no event can have such a type
			return false, err
		}
	}
	n.exist[key] = exists
	return exists, nil
}

// categoriesLike returns the categories that begin like a name, and the first of all.
func (n *Names) categoriesLike(ctx context.Context, name string) (all []string, _ error) {
	first, _ := utf8.DecodeRuneInString(name)
	for _, start := range []string{string(unicode.ToLower(first)), string(unicode.ToUpper(first)), ""} {
		categories, err := n.categoriesWith(ctx, start)
		if err != nil {
			return nil, err
		}
		all = append(all, categories...)
	}
	for _, guess := range guessesAt(name) {
		if exists, err := n.hasStreams(ctx, guess+"-"); exists {
			all = append(all, guess)
		} else if err != nil && !errors.Is(err, firn.ErrForbidden) {
			return nil, err
		}
	}
	return slices.DeleteFunc(all, func(category string) bool { return !n.mayRead(category + "-") }), nil
}

func (n *Names) categoriesWith(ctx context.Context, start string) ([]string, error) {
	if categories, known := n.categories[start]; known {
		return categories, nil
	}
	categories, err := spelling.Categories(ctx, n.store, start, firn.Consistency{Local: n.options.OneNode})
	if err != nil && !errors.Is(err, firn.ErrForbidden) {
		return nil, err
	}
	n.categories[start] = categories
	return categories, nil
}

// guessesAt returns the names to look up, because a sample may lack them.
func guessesAt(name string) []string {
	const most = 8
	guesses := namecheck.ListedIn(name)
	guesses = append(guesses[:min(len(guesses), most)], strings.ToLower(name))
	first, size := utf8.DecodeRuneInString(name)
	return append(guesses, string(unicode.ToUpper(first))+strings.ToLower(name[size:]))
}

// recentTypes returns those of the newest events of a query.
func (n *Names) recentTypes(ctx context.Context, q firn.Query) ([]string, error) {
	const eventsMax, bytesMax = 1000, 4 << 20
	if n.options.Head == 0 {
		return nil, nil
	}
	types, bytes := map[string]bool{}, 0
	q.Raw, q.Backwards, q.Limit = true, true, eventsMax
	for e, err := range n.store.Read(ctx, n.options.query(q)) {
		if err != nil && !noevents.Is(err) {
			return nil, err
		}
		if bytes += len(e.Data) + len(e.Metadata); err != nil || bytes > bytesMax {
			break
		}
		for _, typ := range n.registry.Names(e.Stream, e.Type, e.Schema) {
			types[typ] = true
		}
	}
	return slices.Sorted(maps.Keys(types)), nil
}

// sampled returns names among the streams with a prefix, which is as for prefixQuery.
func (n *Names) sampled(ctx context.Context, prefix string) (*sampledNames, error) {
	if names := n.samples[prefix]; names != nil {
		return names, nil
	}
	s, err := takeSample(ctx, n.store, []string{prefix}, nil, &n.options)
	if err != nil {
		return nil, err
	}
	types := map[string]bool{}
	for i := range s.events {
		e := &s.events[i]
		for _, typ := range n.registry.Names(e.Stream, e.Type, e.Schema) {
			types[typ] = true
		}
	}
	n.samples[prefix] = &sampledNames{slices.Sorted(maps.Keys(s.streams)), slices.Sorted(maps.Keys(types))}
	return n.samples[prefix], nil
}
