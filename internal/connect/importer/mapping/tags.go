package mapping

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/connect/importer"
	"github.com/firndb/firn/internal/connect/kurrentdb"
	"github.com/firndb/firn/internal/encoding/tagjson"
)

// tagsColumn holds the tags unless the user names other columns.
const tagsColumn = "tags"

// ErrGuessedTags says that the column which is taken for the tags has something else. The tags of the
// input's other rows may then be wrong too.
var ErrGuessedTags = errors.New("the column tags has an invalid value")

// GuessesTags reports whether a row so far can have had an [ErrGuessedTags].
func (m *Mapper) GuessesTags() bool { return m.guessesTags }

// formattedNumber matches a tag whose value may be a whole number that a spreadsheet has rewritten.
var formattedNumber = regexp.MustCompile(`:\d+(\.0+|([.,\pZ]\d{3})+|\.\d+[eE]\+?\d+)$`)

// tags sets the event's tags. Their columns also stay in the metadata, so that the id which is
// derived from an event's content does not depend on --tags.
func (c *conversion) tags() error {
	if c.layout.tags >= 0 && (c.options.Tags == nil || c.is(firnRead)) {
		tags, err := tagList(c.row.Values[c.layout.tags])
		tags = tagjson.Union(nil, tags)
		if err = cmp.Or(err, firn.CheckTags(tags)); err != nil && c.is(firnRead) {
			return fmt.Errorf("column tags: %w", err)
		} else if err != nil {
			return fmt.Errorf("%w: %w; if the column means something else, use --tags = to import no tags", ErrGuessedTags, err)
		}
		c.event.Draft.Tags = tags
		c.guessesTags = c.guessesTags || !c.is(firnRead)
	}
	if c.is(kurrentDB) {
		given, _ := kurrentdb.Tags([]byte(c.get(fieldMetadata).Text)) // what is no list of tags stays in the metadata
		c.event.Draft.Tags = tagjson.Union(c.event.Draft.Tags, given)
	}
	if c.row.Related != nil {
		c.event.Draft.Tags = tagjson.Union(c.event.Draft.Tags, c.row.Related.Tags)
	}
	if err := addTags(&c.event, c.options.Tags, c.row); err != nil {
		return err
	}
	return c.tenantTags()
}

// addTags adds the tags of the sources, which are as in [Options].
func addTags(e *importer.Event, sources []string, row *Row) error {
	for _, source := range sources {
		tags, found, err := tagsFrom(source, row)
		e.Draft.Tags = tagjson.Union(e.Draft.Tags, tags)
		if err = cmp.Or(err, firn.CheckTags(e.Draft.Tags)); err != nil {
			return fmt.Errorf("--tags %s: %w", source, err)
		}
		if !found {
			e.Warnings = append(e.Warnings, fmt.Sprintf("--tags %s finds no value here; such events do not get that tag", source))
		} else if slices.ContainsFunc(tags, formattedNumber.MatchString) {
			e.Warnings = append(e.Warnings, fmt.Sprintf("--tags %s takes numbers as they are written: 1012.0 and 1,012 do not give the tag for 1012", source))
		}
	}
	return nil
}

// splitSource splits KEY=COLUMN. Other sources have no key.
func splitSource(source string, columns []string) (key, selector string) {
	if key, selector, ok := strings.Cut(source, "="); ok && key != "" && !slices.Contains(columns, source) {
		return strings.TrimSuffix(key, ":"), selector
	}
	return "", source
}

func tagsFrom(source string, row *Row) (tags []string, found bool, err error) {
	key, text := splitSource(source, row.Columns)
	s, ok := parseSelector(text, row.Columns)
	if !ok {
		return nil, false, nil
	}
	v := s.get(row)
	if key == "" {
		tags, err = tagList(v)
	} else {
		tags, err = keyedTags(key, v)
	}
	return tags, v.Kind != Null || s.isColumn(), err
}

// checkTagColumns returns a *SetupError if a table lacks the column of a source.
func checkTagColumns(sources, columns []string) error {
	for _, source := range sources {
		_, text := splitSource(source, columns)
		if _, ok := parseSelector(text, columns); !ok {
			return needs("", "--tags names the column %q, which is not among %s; use COLUMN, KEY=COLUMN, or a constant as '=%[1]s'", text, list(columns))
		}
	}
	return nil
}
