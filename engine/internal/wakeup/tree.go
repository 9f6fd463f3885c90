package wakeup

import "slices"

// Filter selects the events that match both patterns and have all the tags.
type Filter struct {
	Stream, Type Pattern
	Tags         []string
}

// Pattern selects a name, or all names with a prefix. The zero value selects every name.
type Pattern struct {
	Text  string
	Exact bool
}

// tagsMax is how many tags of a filter the tree considers. It bounds the tree's depth.
const tagsMax = 4

// Size returns at most how many nodes the filter adds below that of its stream.
func (f *Filter) Size() int { return 1 + min(len(f.Tags), tagsMax) }

// path returns the patterns that lead from the root to the filter's node.
func (f *Filter) path() []Pattern {
	path := []Pattern{f.Stream}
	if f.Type != (Pattern{}) || len(f.Tags) > 0 {
		path = append(path, f.Type)
	}
	for _, tag := range f.Tags[:min(len(f.Tags), tagsMax)] {
		path = append(path, Pattern{tag, true})
	}
	return path
}

// node is a part of the tree of filters. The root's children are chosen by an event's stream, theirs by
// its type, and all further ones by its tags.
type node struct {
	parent  *node
	pattern Pattern // by which the parent finds it
	depth   int
	filters int // that end here or below

	waiters map[*Waiter]struct{} // includes every armed waiter with a filter that ends here

	exact    map[string]*node
	prefixed []prefixes
}

// prefixes has the children whose prefixes have the same length.
type prefixes struct {
	length   int
	children map[string]*node
}

// acquire returns the node of a filter, which must be released.
func (n *node) acquire(f Filter) *node {
	for _, p := range f.path() {
		children := n.childrenLike(p)
		if children[p.Text] == nil {
			children[p.Text] = &node{parent: n, pattern: p, depth: n.depth + 1}
		}
		n = children[p.Text]
		n.filters++
	}
	if n.waiters == nil {
		n.waiters = map[*Waiter]struct{}{}
	}
	return n
}

// release removes the nodes that no other filter needs.
func (n *node) release() {
	for ; n.parent != nil; n = n.parent {
		if n.filters--; n.filters == 0 {
			delete(n.parent.childrenLike(n.pattern), n.pattern.Text)
			n.parent.prefixed = slices.DeleteFunc(n.parent.prefixed, func(p prefixes) bool { return len(p.children) == 0 })
		}
	}
}

// childrenLike returns the map in which a pattern's child belongs.
func (n *node) childrenLike(p Pattern) map[string]*node {
	if p.Exact {
		if n.exact == nil {
			n.exact = map[string]*node{}
		}
		return n.exact
	}
	i := slices.IndexFunc(n.prefixed, func(other prefixes) bool { return other.length == len(p.Text) })
	if i < 0 {
		i = len(n.prefixed)
		n.prefixed = append(n.prefixed, prefixes{len(p.Text), map[string]*node{}})
	}
	return n.prefixed[i].children
}

// visit calls found for each node from n down that the event matches, and that lists waiters.
func (n *node) visit(e *event, found func(*node)) {
	if n == nil {
		return
	}
	if len(n.waiters) > 0 {
		found(n)
	}
	switch {
	case len(n.exact)+len(n.prefixed) == 0:
	case n.depth == 0:
		visitChildren(n, e.stream, e, found)
	case n.depth == 1:
		visitChildren(n, e.parsed().Type, e, found)
	case len(n.exact) < len(e.allTags()): // rules can derive thousands of tags from an array
		for tag, child := range n.exact {
			if e.hasTag(tag) {
				child.visit(e, found)
			}
		}
	default:
		for _, tag := range e.allTags() {
			visitChildren(n, tag, e, found)
		}
	}
}

func visitChildren[T string | []byte](n *node, name T, e *event, found func(*node)) {
	n.exact[string(name)].visit(e, found)
	for _, p := range n.prefixed {
		if p.length <= len(name) {
			p.children[string(name[:p.length])].visit(e, found)
		}
	}
}
