package upcaster

import (
	"slices"
	"strconv"
	"strings"

	"github.com/firndb/firn/internal/encoding/rawjson"
)

// path is the text of a valid JSON Pointer. In a personal path, the token * stands for any other.
type path string

func (p path) tokens() []string { return strings.Split(string(p), "/")[1:] }

func (p path) depth() int { return strings.Count(string(p), "/") }

func (p path) parent() path { return p[:max(strings.LastIndex(string(p), "/"), 0)] }

func (p path) hasStar() bool { return slices.Contains(p.tokens(), "*") }

func (p path) pointer() rawjson.Pointer {
	pointer, _ := rawjson.ParsePointer(string(p)) // it is valid
	return pointer
}

// after returns what is left without the first n tokens.
func (p path) after(n int) path {
	if n >= p.depth() {
		return ""
	}
	return path("/" + strings.Join(p.tokens()[n:], "/"))
}

// startsWith compares tokens as they are written.
func (p path) startsWith(o path) bool { return strings.HasPrefix(string(p)+"/", string(o)+"/") }

// overlaps reports whether p leads to the value at o, into it, or to something that contains it.
func (p path) overlaps(o path) bool {
	n := min(p.depth(), o.depth())
	return slices.EqualFunc(p.tokens()[:n], o.tokens()[:n], func(a, b string) bool { return a == "*" || a == b })
}

// covers reports whether replacing p replaces all of o.
func (p path) covers(o path) bool { return p.depth() <= o.depth() && p.overlaps(o) }

// list returns the path up to and including its last *, or "".
func (p path) list() path {
	for p != "" && !strings.HasSuffix(string(p), "/*") {
		p = p.parent()
	}
	return p
}

// indexIn returns the number by which p leads into a list, or -1.
func (p path) indexIn(list path) int {
	if p.depth() <= list.depth() || !p.overlaps(list) {
		return -1
	}
	n, err := strconv.Atoi(p.tokens()[list.depth()])
	if err != nil {
		return -1
	}
	return n
}
