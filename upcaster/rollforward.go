package upcaster

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/firndb/firn"
)

// RollForward is the alternative to a [Rollback]: all steps stay, and further ones restore the old shape
// under a new version.
type RollForward struct {
	Steps    []string  // to add to the rollback's upcaster; each is one line of YAML; none if its steps cancel out
	Version  uint32    // that readers then get
	Registry *Registry // with these steps
}

// Forward inverts the removed steps. The error says why that is not possible.
func (b *Rollback) Forward() (*RollForward, error) {
	if b.cancelsOut() {
		return &RollForward{Version: b.today().version, Registry: b.before}, nil
	}
	owner := b.before.definitions[slices.IndexFunc(b.before.definitions, func(d *Definition) bool { return d.Name == b.Upcaster })]
	if owner.Category == "" && !slices.Equal(b.categories, categoriesOf(b.before, b.after)) {
		return nil, fmt.Errorf("the upcaster %s also applies to categories that have other steps", b.Upcaster)
	}
	f := &RollForward{Version: b.today().version}
	for i, s := range slices.Backward(b.steps) {
		if err := b.checkSeparable(s); err != nil {
			return nil, err
		}
		operations, err := s.inverse()
		if err != nil {
			return nil, err
		}
		keys := []string{fmt.Sprintf("type: %s, from: %d, to: %d", yamlText(b.today().typ), f.Version, f.Version+1)}
		if i == 0 && b.Type != b.today().typ { // last, because the old type has no steps for the versions between
			keys = append(keys, "renameType: "+yamlText(b.Type))
		}
		f.Steps = append(f.Steps, "{"+strings.Join(append(keys, operations...), ", ")+"}")
		f.Version++
	}
	added, err := Parse(fmt.Appendf(nil, "{upcaster: %s, steps: [%s]}", yamlText(b.Upcaster), strings.Join(f.Steps, ", ")), firn.BinaryNumbers)
	if err != nil {
		return nil, err
	}
	added.Category = owner.Category
	if f.Registry, err = NewRegistry(append(slices.Clone(b.before.definitions), added)...); err != nil {
		return nil, err
	}
	for _, category := range b.categories {
		if f.Registry.For(category).Applies(b.Type, f.Version) {
			return nil, errors.New("other steps use the next versions of the type")
		}
	}
	return f, nil
}

// cancelsOut reports whether today's shape is the old one, as it is after a roll forward.
func (b *Rollback) cancelsOut() bool {
	var open []*step
	for _, s := range b.steps {
		switch {
		case len(s.outline) == 0:
		case len(open) > 0 && s.undoes(open[len(open)-1]):
			open = open[:len(open)-1]
		default:
			open = append(open, s)
		}
	}
	return len(open) == 0 && b.Type == b.today().typ
}

func (s *step) undoes(earlier *step) bool {
	for _, e := range earlier.outline {
		isInverse := func(o operation) bool {
			return o.kind == e.kind && o.path.String() == e.to.String() && o.to.String() == e.path.String()
		}
		if !slices.ContainsFunc(s.outline, isInverse) {
			return false
		}
	}
	_, err := earlier.inverse()
	return err == nil && len(s.outline) == len(earlier.outline)
}

// checkSeparable returns an error if undoing a step would also change events that are not rolled back.
func (b *Rollback) checkSeparable(s *step) error {
	for _, category := range b.categories {
		if b.after.For(category).Applies(s.typ, s.from) {
			return fmt.Errorf("the later step %s stays", s)
		}
		for _, other := range b.before.For(category).allSteps() {
			if other != s && other.result() == s.result() {
				return fmt.Errorf("the steps %s and %s merge two shapes into one", s, other)
			}
		}
	}
	return nil
}

var arrayItem = regexp.MustCompile(`/(-|\d+)$|/-/`)

// inverse returns the keys of a step that undoes the operations. The paths of renames and moves
// do not overlap, so their order does not matter.
func (s *step) inverse() (keys []string, _ error) {
	pairs := map[opKind][]string{}
	for _, o := range s.outline {
		from, to := o.path.String(), o.to.String()
		if o.kind != renameOp && o.kind != moveOp {
			return nil, fmt.Errorf("%s in the step %s has no exact inverse", strings.TrimSpace(o.kind.String()+" "+from), s)
		}
		if shifts := arrayItem.MatchString(from) || arrayItem.MatchString(to); shifts && o.kind == moveOp {
			return nil, fmt.Errorf("the step %s moves an item of an array", s)
		}
		pairs[o.kind] = append(pairs[o.kind], yamlText(to)+": "+yamlText(from))
	}
	for _, kind := range []opKind{renameOp, moveOp} {
		if pairs[kind] != nil {
			keys = append(keys, fmt.Sprintf("%s: {%s}", kind, strings.Join(pairs[kind], ", ")))
		}
	}
	return keys, nil
}

var (
	plainYAML   = regexp.MustCompile(`^[A-Za-z/][\w/.-]*$`)
	yamlKeyword = regexp.MustCompile(`(?i)^(true|false|null)$`)
)

// yamlText writes a text for one line of YAML, which has all of Go's escapes.
func yamlText(text string) string {
	if plainYAML.MatchString(text) && !yamlKeyword.MatchString(text) {
		return text
	}
	return strconv.Quote(text)
}
