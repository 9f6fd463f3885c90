package upcaster

import (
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
// It includes the rules, because other ones lead to other states.
func (r *Rules) FoldVersion(own firn.FoldVersion) (v firn.FoldVersion) {
	if r.Empty() {
		return own
	}
	sum := sha256.Sum256(append(own[:], r.hash[:]...))
	copy(v[:], sum[:])
	return v
}

func newRules(chains map[string]*chain) *Rules {
	r := &Rules{chains: chains, before: renamed(chains), taken: taken(chains), leadTo: map[typeVersion]bool{}}
	h := sha256.New()
	fmt.Fprintf(h, "firn upcasters %d\n", rulesVersion)
	computes := false
	for _, typ := range slices.Sorted(maps.Keys(chains)) {
		for _, l := range chains[typ].steps {
			r.leadTo[l.result()] = true
			fmt.Fprintf(h, "step %q %d %q %d\n", typ, l.from, l.becomes(), l.to)
			for i := range l.operations {
				fmt.Fprintf(h, "%s\n", &l.operations[i])
				computes = computes || l.operations[i].kind == jqOp
			}
		}
	}
	if len(r.before) > 0 {
		fmt.Fprintf(h, "former names\n") // folds find renamed events by these, too
	}
	if computes {
		fmt.Fprintf(h, "jq %s\n", jq.Version)
	}
	h.Sum(r.hash[:0])
	return r
}
