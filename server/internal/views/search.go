package views

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/strictyaml"
	"github.com/firndb/firn/server/internal/views/words"
)

// #words has the words of the searched columns of the current rows. It is a plain table, so a purge
// removes erased words as it removes rows. searchtable.go reads it.
const createWords = `
CREATE TABLE #words (word TEXT, key TEXT, PRIMARY KEY (word, key)) WITHOUT ROWID;`

const (
	wordBytesMax   = 32      // in the index; matches checks the rest
	wordChangesMax = 250_000 // that are sorted and written together
)

// wordsVersion is a variable for tests.
var wordsVersion = words.Version

func (d *Definition) parseSearch(r *strictyaml.Reader, n *strictyaml.Node) {
	for _, name := range texts(r, n, "search") {
		switch i := d.columnNamed(name); {
		case name == "_key":
			d.search = append(d.search, searchedKey)
		case i < 0:
			r.Fault(n, "search names %q, which is none of the columns", strictyaml.Clip(name))
		case d.columns[i].typ != firn.TextColumn:
			r.Fault(n, "search names %s, which is of type %s; only text has words, so copy it to a text column in a rule", name, d.columns[i].typ)
		default:
			d.search = append(d.search, i)
		}
	}
	d.search = slices.Compact(slices.Sorted(slices.Values(d.search)))
}

// withoutSearch drops the index of an outdated build, which may have split its words in another way.
// Until the build is replaced, searches scan.
func (p *plan) withoutSearch(db *conn) (*plan, error) {
	if p.search == nil {
		return p, nil
	}
	scanning, d := *p, *p.Definition
	scanning.Definition, d.search = &d, nil
	if err := db.noteResidue(); err != nil {
		return nil, err
	}
	return &scanning, db.Exec(p.statement("DROP TABLE IF EXISTS #words").String())
}

// searchedKey is the number of _key in a list of searched columns.
const searchedKey = -1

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
	for _, i := range b.search {
		text := key
		if i != searchedKey {
			text, _ = values[i].(string)
		}
		for word := range b.splitter.Words([]byte(text)) {
			all = append(all, string(word[:min(len(word), wordBytesMax)]))
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// changeWords notes how the words of a stored row differ from those of new values.
func (b *build) changeWords(r *row, values []any) error {
	if b.search == nil {
		return nil
	}
	stored := r.storedValues
	r.storedValues = values
	differs := func(i int) bool { return i != searchedKey && stored[i] != values[i] }
	if stored != nil && values != nil && !slices.ContainsFunc(b.search, differs) {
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
		sql := "DELETE FROM #words WHERE word = ? AND key = ?"
		if c.adds {
			sql = "INSERT INTO #words VALUES (?, ?)"
		}
		if err := b.db.exec(b.statement(sql), c.word, c.key); err != nil {
			return err
		}
	}
	return nil
}

// verifyWords checks that a search finds a stored row by each of its words.
func (b *build) verifyWords(r *row) error {
	for _, word := range b.wordsOf(r.key, r.storedValues) {
		found := false
		if err := b.db.each(b.statement("SELECT 1 FROM #words WHERE word = ? AND key = ?"), func(*sqlite3.Stmt) { found = true }, word, r.key); err != nil {
			return err
		}
		if !found {
			return fmt.Errorf("%w: the search index of the view %s lacks a word of the row %.64q", errStale, b.Name, r.key)
		}
	}
	return nil
}

// rangeOfWords returns the entries of #words that a prefix may match.
func rangeOfWords(prefix string) keyRange {
	return prefixRange(prefix[:min(len(prefix), wordBytesMax)])
}
