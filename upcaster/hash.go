package upcaster

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/jq"
)

// rulesVersion must be raised when this package changes what a step does, so
// that older snapshots are not used.
const rulesVersion = 1

// FoldVersion returns the version under which a fold's snapshots of the category's streams are stored.
// It includes the rules, because other ones lead to other states. Like a fold's own version, it
// does not depend on [Rules.Exact] or [Rules.MayRefuse].
func (r *Rules) FoldVersion(own firn.FoldVersion) (v firn.FoldVersion) {
	if r.Empty() {
		return own
	}
	sum := sha256.Sum256(append(own[:], r.snapshotHash[:]...))
	copy(v[:], sum[:])
	return v
}

func newRules(chains map[string]*chain) *Rules {
	r := &Rules{chains: chains, before: renamed(chains), taken: taken(chains), leadTo: map[typeVersion]bool{}}
	for _, c := range chains {
		for _, l := range c.steps {
			r.leadTo[l.result()] = true
			for _, o := range l.operations {
				if p := o.program; p != nil {
					r.exact, r.binary, r.mayRefuse = r.exact || p.IsExact(), r.binary || p.ComputesInBinary(), r.mayRefuse || p.MayRefuse()
				}
			}
		}
	}
	r.hash = r.hashWith((*operation).String)
	r.snapshotHash = r.hashWith(func(o *operation) string { return cmp.Or(o.inSnapshots, o.String()) })
	return r
}

func (r *Rules) hashWith(text func(*operation) string) (sum [32]byte) {
	h := sha256.New()
	fmt.Fprintf(h, "firn upcasters %d\n", rulesVersion)
	computes := false
	for _, typ := range slices.Sorted(maps.Keys(r.chains)) {
		for _, l := range r.chains[typ].steps {
			fmt.Fprintf(h, "step %q %d %q %d\n", typ, l.from, l.becomes(), l.to)
			for _, o := range l.operations {
				fmt.Fprintf(h, "%s\n", text(&o))
				computes = computes || o.kind == jqOp
			}
		}
	}
	if len(r.before) > 0 {
		fmt.Fprintf(h, "former names\n") // folds find renamed events by these, too
	}
	if computes {
		fmt.Fprintf(h, "jq %s\n", jq.Version)
	}
	h.Sum(sum[:0])
	return sum
}
