package erasure

import (
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/upcaster"
)

// index finds the finished erasures that would change a draft. Every append asks it, so its cost does
// not grow with the number of erasures. It is safe for concurrent use.
type index struct {
	inUse atomic.Bool // it has an erasure

	mu            sync.RWMutex
	byStream      map[string][]firn.ID
	byPrefix      map[string][]firn.ID // of tenants
	prefixLengths []int
	byRules       map[string]*subjects
	byType        map[string][]*subjects // that their rules name
}

// subjects are those that were erased by the same rules.
type subjects struct {
	rules    *upcaster.Personal
	erasures map[string][]subjectErasure
}

type subjectErasure struct {
	id     firn.ID
	prefix string
}

func (x *index) add(e *firn.Erasure) {
	x.mu.Lock()
	defer x.mu.Unlock()
	if !x.inUse.Swap(true) {
		x.byStream, x.byPrefix = map[string][]firn.ID{}, map[string][]firn.ID{}
		x.byRules, x.byType = map[string]*subjects{}, map[string][]*subjects{}
	}
	for _, prefix := range e.StreamPrefixes {
		x.byPrefix[prefix] = append(x.byPrefix[prefix], e.ID)
		if !slices.Contains(x.prefixLengths, len(prefix)) {
			x.prefixLengths = append(x.prefixLengths, len(prefix))
		}
	}
	if e.Stream != "" {
		x.byStream[e.Stream] = append(x.byStream[e.Stream], e.ID)
	}
	if e.Subject != "" {
		x.addSubject(e)
	}
}

func (x *index) addSubject(e *firn.Erasure) {
	text := string(splitRules(e.Rules).Upcasters)
	s := x.byRules[text]
	if s == nil {
		rules, err := ParseRules(e)
		if err != nil {
			return // a later release has made it, and the ledger must stay readable
		}
		s = &subjects{rules, map[string][]subjectErasure{}}
		x.byRules[text] = s
		for _, typ := range rules.Types() {
			x.byType[typ] = append(x.byType[typ], s)
		}
	}
	s.erasures[e.Subject] = append(s.erasures[e.Subject], subjectErasure{e.ID, e.Prefix})
}

// ofStream returns the erasures of a whole stream. If there is one, the stream is tombstoned.
func (x *index) ofStream(e *engine.Engine, stream string) []firn.ID {
	ids := x.ofTenant(e, stream)
	x.mu.RLock()
	defer x.mu.RUnlock()
	return append(ids, x.byStream[stream]...)
}

// ofTenant returns those of them that have removed a tenant.
func (x *index) ofTenant(e *engine.Engine, stream string) (ids []firn.ID) {
	x.mu.RLock()
	for _, n := range x.prefixLengths {
		if n <= len(stream) {
			ids = append(ids, x.byPrefix[stream[:n]]...)
		}
	}
	x.mu.RUnlock()
	if len(ids) == 0 {
		return nil
	}
	if erased, err := e.ErasedWhole(stream); err != nil || !erased { // it may have been created later
		return nil
	}
	return ids
}

// ofSubjects returns the erasures of subjects whose rules would change a draft.
func (x *index) ofSubjects(stream, draft []byte) (ids []firn.ID) {
	x.mu.RLock()
	defer x.mu.RUnlock()
	if len(x.byType) == 0 {
		return nil
	}
	d, err := record.ParseDraft(draft)
	if err != nil || len(x.byType[string(d.Type)]) == 0 {
		return nil
	}
	e, err := new(record.Decoder).Join(string(stream), new(record.Node), draft)
	if err != nil {
		return nil
	}
	for _, s := range x.byType[e.Type] {
		for _, subject := range s.rules.Subjects(&e) {
			for _, made := range s.erasures[subject] {
				erased := e
				if strings.HasPrefix(e.Stream, made.prefix) && len(s.rules.Apply(&erased, subject).Changed) > 0 {
					ids = append(ids, made.id)
				}
			}
		}
	}
	return ids
}

// ofTags returns the erasures of the subjects that some tags or drafts name, if a tag has another key.
func (x *index) ofTags(tags []string, writes []command.Write) (ids []firn.ID) {
	x.mu.RLock()
	defer x.mu.RUnlock()
	for _, s := range x.byRules {
		for _, subject := range append(s.namedIn(writes), tags...) {
			for _, made := range s.erasures[subject] {
				hasOtherKey := slices.ContainsFunc(tags, func(tag string) bool { return keyOf(tag) != keyOf(subject) })
				inPrefix := slices.ContainsFunc(writes, func(w command.Write) bool { return strings.HasPrefix(string(w.Stream), made.prefix) })
				if hasOtherKey && inPrefix {
					ids = append(ids, made.id)
				}
			}
		}
	}
	return ids
}

// namedIn returns the stored and derived tags of the drafts.
func (s *subjects) namedIn(writes []command.Write) (tags []string) {
	var decoder record.Decoder
	for _, w := range writes {
		for _, draft := range w.Records {
			if e, err := decoder.Join(string(w.Stream), new(record.Node), draft); err == nil {
				tags = append(tags, s.rules.Subjects(&e)...)
			}
		}
	}
	return tags
}
