package namecheck

import (
	"fmt"
	"slices"

	"github.com/firndb/firn/internal/encoding/rawjson"
	"github.com/firndb/firn/internal/jq"
	"github.com/firndb/firn/upcaster"
)

// PathsOf returns the paths and jq programs of an upcaster, each for the version whose data it is about.
func PathsOf(u *upcaster.Definition) (all []*Expression) {
	add := func(name string, of typeVersion, at []string, paths [][]string, others ...[]string) {
		beside := slices.Concat(slices.Concat(paths, others)...)
		for _, path := range paths {
			all = append(all, &Expression{
				Name: name, OnData: true, At: append(slices.Clip(at), pointerTo(path)),
				verb: "names", forSchemas: []jq.Mention{{Path: withAnyItem(path)}}, stored: &of, beside: beside,
			})
		}
	}
	for _, s := range u.DescribeSteps() {
		name, from := fmt.Sprintf("the step for %s from version %d", s.Type, s.From), typeVersion{s.Type, s.From}
		add(name, from, []string{s.Type}, s.Reads, s.Writes...)
		if s.Program == nil {
			read := len(all)
			add(name, typeVersion{s.NewType, s.To}, []string{s.Type}, s.Writes)
			for _, written := range all[read:] {
				written.isWritten, written.onlyAdds = true, len(s.Reads) == 0
			}
			continue
		}
		changed := slices.Concat(s.Writes, s.Converts)
		reads := slices.DeleteFunc(inputOf(s.Program), func(m jq.Mention) bool { return anyOverlaps(changed, m.Path) })
		if len(reads) > 0 {
			all = append(all, &Expression{Name: name, Program: s.Program, OnData: true, At: []string{s.Type, s.Program.String()}, forSchemas: reads, stored: &from})
		}
	}
	for _, r := range u.Tags {
		version, path := r.Reads()
		add(fmt.Sprintf("the rule for the tag %s of %s", r.Key, r.Type), typeVersion{r.Type, version}, []string{"tags", r.Type}, [][]string{path})
	}
	for i := range u.Personal {
		r := &u.Personal[i]
		version, paths := r.Reads()
		add("the personal rule for "+r.Type, typeVersion{r.Type, version}, []string{"personal", r.Type}, paths)
	}
	return all
}

// inputOf returns the fields that a program reads of its input.
func inputOf(p *jq.Program) []jq.Mention {
	return slices.DeleteFunc(p.Mentions(), func(m jq.Mention) bool { return m.Variable != "" })
}

// mayRemove reports whether a step may remove a field.
func mayRemove(s *upcaster.Step, path []string) bool {
	return anyOverlaps(s.Removes, path) ||
		s.Program != nil && slices.ContainsFunc(inputOf(s.Program), func(m jq.Mention) bool { return overlaps(m.Path, path) })
}

func overlaps(a, b []string) bool {
	n := min(len(a), len(b))
	return slices.Equal(a[:n], b[:n])
}

func anyOverlaps(paths [][]string, path []string) bool {
	return slices.ContainsFunc(paths, func(other []string) bool { return overlaps(other, path) })
}

// withAnyItem returns a path of an upcaster as a mention has it.
func withAnyItem(names []string) (path []string) {
	for _, name := range names {
		if name == "*" {
			name = jq.AnyItem
		}
		path = append(path, name)
	}
	return path
}

func pointerTo(path []string) (pointer string) {
	for _, name := range path {
		if name == jq.AnyItem {
			name = "*"
		}
		pointer += "/" + rawjson.EscapeToken(name)
	}
	return pointer
}
