package writer

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn/server/internal/views/definition"
	"github.com/firndb/firn/server/internal/views/schema"
)

const wordChangesMax = 250_000 // that are sorted and written together

// dropSearchIndex drops the index of an outdated build, which may have split its words in another way.
// Until the build is replaced, searches scan.
func dropSearchIndex(db *schema.DB, p *schema.Layout) (*schema.Layout, error) {
	if p.Search == nil {
		return p, nil
	}
	if err := db.NoteResidue(); err != nil {
		return nil, err
	}
	scanning := schema.NewLayout(p.WithoutSearch(), p.Version, p.DefinedAt)
	return scanning, db.Exec(p.Statement("DROP TABLE IF EXISTS #words").String())
}

// wordChange adds an entry to #words, or removes it.
type wordChange struct {
	word, key string
	adds      bool
}

// wordsOf returns the entries that a row needs, sorted. Without values it is no row.
func (b *build) wordsOf(key string, values []any) (all []string) {
	if values == nil {
		return nil
	}
	for _, i := range b.Search {
		text := key
		if i != definition.SearchedKey {
			text, _ = values[i].(string)
		}
		for word := range b.splitter.Entries([]byte(text)) {
			all = append(all, string(word))
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// changeWords notes how the words of a stored row differ from those of new values.
func (b *build) changeWords(r *row, values []any) error {
	if b.Search == nil {
		return nil
	}
	stored := r.storedValues
	r.storedValues = values
	differs := func(i int) bool { return i != definition.SearchedKey && stored[i] != values[i] }
	if stored != nil && values != nil && !slices.ContainsFunc(b.Search, differs) {
		return nil
	}
	before, after := b.wordsOf(r.key, stored), b.wordsOf(r.key, values)
	note := func(these, unless []string, adds bool) {
		for _, word := range these {
			if _, stays := slices.BinarySearch(unless, word); !stays {
				b.words = append(b.words, wordChange{word, r.key, adds})
			}
		}
	}
	note(before, after, false)
	note(after, before, true)
	if len(b.words) < wordChangesMax {
		return nil
	}
	return b.flushWords()
}

func (b *build) removeWords(r *row) error {
	if err := b.changeWords(r, nil); err != nil {
		return err
	}
	return b.flushWords()
}

// flushWords writes the changes in the order of the table. No two are of one entry.
func (b *build) flushWords() error {
	changes := b.words
	b.words = nil
	slices.SortFunc(changes, func(x, y wordChange) int {
		return cmp.Or(strings.Compare(x.word, y.word), strings.Compare(x.key, y.key))
	})
	for _, c := range changes {
		if err := b.writeWord(c); err != nil {
			return err
		}
	}
	return nil
}

func (b *build) storeWord(c wordChange) error {
	sql := "DELETE FROM #words WHERE word = ? AND key = ?"
	if c.adds {
		sql = "INSERT INTO #words VALUES (?, ?)"
	}
	return b.db.Run(b.Statement(sql), c.word, c.key)
}

// verifyWords checks that a search finds a stored row by each of its words.
func (b *build) verifyWords(r *row) error {
	for _, word := range b.wordsOf(r.key, r.storedValues) {
		found := false
		if err := b.db.Each(b.Statement("SELECT 1 FROM #words WHERE word = ? AND key = ?"), func(*sqlite3.Stmt) { found = true }, word, r.key); err != nil {
			return err
		}
		if !found {
			return fmt.Errorf("%w: the search index of the view %s lacks a word of the row %.64q", schema.ErrStale, b.Name, r.key)
		}
	}
	return nil
}
