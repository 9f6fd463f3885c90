package namecheck

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/firndb/firn/internal/jq"
	"github.com/firndb/firn/internal/spelling"
	"github.com/firndb/firn/upcaster"
)

// Absence says why events lack a field. It cannot speak for those that are older than their schema, or
// that were appended in a version without one, so callers look at some events too.
type Absence struct {
	Why     string
	Meant   []string // the path to use instead; nil: none is known
	Renamed bool
}

// Absence returns nil unless a closed schema or a step rules out a path in each version in which readers
// get a type. It ignores the categories whose definitions do not have the type.
func (s *Schemas) Absence(categories []string, typ string, path []string) (found *Absence) {
	m := &jq.Mention{Path: path}
	for _, category := range categories {
		if len(s.versions(category, typ)) == 0 {
			continue
		}
		byVersion := map[uint32]*Absence{}
		for _, u := range s.upcastsOf(category, typ) {
			if u.to.Type != typ {
				continue
			}
			final, proof := s.inStored(category, u.to, m), removal(u.steps, path)
			if final.status == listed || proof == nil && s.inStored(category, u.from, m).status == listed {
				return nil
			}
			if proof == nil && final.status == refused {
				proof = &Absence{Why: fmt.Sprintf("the schema of %v does not allow it", u.to), Meant: final.nearestPath(path)}
			}
			byVersion[u.to.Version] = cmp.Or(byVersion[u.to.Version], proof)
			if found == nil || proof != nil && proof.Renamed {
				found = proof
			}
		}
		for _, proof := range byVersion {
			if proof == nil {
				return nil
			}
		}
	}
	return found
}

// removal follows a path through steps. It returns nil if a value may be there in the end, unless a jq
// expression has put it there without naming it.
func removal(steps []upcaster.Step, path []string) (found *Absence) {
	now := path
	for _, step := range steps {
		for i, removed := range step.Removes {
			if len(removed) > len(now) || !overlaps(removed, now) {
				continue
			}
			verb := "renames"
			if now = slices.Concat(step.Targets[i], now[len(removed):]); len(step.Targets[i]) == 0 {
				verb, now = "drops", nil
			}
			found = &Absence{fmt.Sprintf("the upcaster's step for %s from version %d %s it", step.Type, step.From, verb), now, now != nil}
		}
		mayBeSet := step.Program != nil && strings.Contains(step.Program.String(), path[len(path)-1])
		if mayBeSet || anyOverlaps(step.Writes, path) {
			found, now = nil, path
		}
	}
	return found
}

// nearestPath corrects the first name of a path that is missing; nil if no other is like it.
func (l lookup) nearestPath(path []string) []string {
	i := len(path) - l.stepsLeft
	if near := spelling.Nearest(path[i], l.names); near != "" {
		return slices.Concat(path[:i], []string{near}, path[i+1:])
	}
	return nil
}
