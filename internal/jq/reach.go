package jq

import "github.com/itchyny/gojq"

// Reach is the part of a value that a program can see: all of it, or only some members, if
// the value is an object. The program does the same when the other members are left out.
type Reach struct {
	Whole   bool
	Members []Member // empty if Whole
}

// Member is the reach into one member of an object.
type Member struct {
	Name string
	Reach
}

// whole must not be changed.
var whole = &Reach{Whole: true}

// Member returns the reach into a member; nil if the program cannot see it.
func (r *Reach) Member(name string) *Reach {
	if r.Whole {
		return r
	}
	for i := range r.Members {
		if r.Members[i].Name == name {
			return &r.Members[i].Reach
		}
	}
	return nil
}

// Include widens the reach by another one, with which it then shares no memory.
func (r *Reach) Include(other *Reach) {
	if r.Whole || other.Whole {
		*r = Reach{Whole: true}
		return
	}
	for i := range other.Members {
		m := &other.Members[i]
		if r.Member(m.Name) == nil {
			r.Members = append(r.Members, Member{Name: m.Name})
		}
		r.Member(m.Name).Include(&m.Reach)
	}
}

// reachMembersMax bounds the search in Member. An object with more is taken whole.
const reachMembersMax = 32

// add adds what the suffixes of a term select: data.a for $event.data.a[0].b.
func (r *Reach) add(suffixes []*gojq.Suffix) {
	for _, s := range suffixes {
		name, ok := memberName(s.Index)
		if !ok || len(r.Members) == reachMembersMax {
			break
		}
		if r.Member(name) == nil {
			r.Members = append(r.Members, Member{Name: name})
		}
		r = r.Member(name)
	}
	*r = Reach{Whole: true}
}

// memberName returns the name in .a, ."a" and .["a"].
func memberName(x *gojq.Index) (string, bool) {
	switch {
	case x == nil || x.IsSlice:
		return "", false
	case x.Name != "":
		return x.Name, true
	case x.Str != nil:
		return x.Str.Str, x.Str.Queries == nil
	case constant(x.Start) && x.Start.Term.Type == gojq.TermTypeString:
		return x.Start.Term.Str.Str, true
	}
	return "", false
}

// reached notes the use of a variable with the suffixes that follow it. A variable that the
// expression binds itself counts as the outer one of that name, which only widens the reach.
func (r *rewriter) reached(variable string, suffixes []*gojq.Suffix) {
	reach := r.reach[variable]
	if reach == nil {
		return
	}
	r.named[variable].add(suffixes)
	if r.inPath { // gojq's error for path($event.a) quotes $event, and try can catch that text
		suffixes = nil
	}
	reach.add(suffixes)
}

// path says whether what is rewritten next may be evaluated as a path. It returns the
// function that restores the previous setting.
func (r *rewriter) path(may bool) (restore func()) {
	before := r.inPath
	r.inPath = may
	return func() { r.inPath = before }
}

// takesPath lists the functions and operators that evaluate their first argument as a path.
var takesPath = map[string]bool{
	"path": true, "paths": true, "del": true, "pick": true,
	"__assign": true, "__modify": true, "__modify_plus": true, "__modify_minus": true,
	"__modify_times": true, "__modify_over": true, "__modify_modulo": true, "__modify_else": true,
}
