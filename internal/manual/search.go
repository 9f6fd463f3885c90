package manual

import (
	"cmp"
	"errors"
	"regexp"
	"slices"
	"strings"

	"github.com/ncruces/go-sqlite3"
	"github.com/ncruces/go-sqlite3/ext/fts5"

	"github.com/firndb/firn"
)

// Match is a section that a search has found.
type Match struct {
	Name    string // for Show
	Title   string // of the page, and then of the section
	Snippet string
	Partial bool // the section has only some of the words
}

const (
	// MatchesMax is how many sections a search returns.
	MatchesMax = 10

	wordsMax = 100
)

var (
	hasLetter = regexp.MustCompile(`[\pL\pN]`)

	// fillers are the words of a question that say nothing about its subject.
	fillers = strings.Fields("a an and are can do does for how i in is it my of the to what why with")
)

// termsOf returns the words of a query that count, in quotes, so that none is an operator of FTS5.
func termsOf(query string) ([]string, error) {
	var terms, telling []string
	for word := range strings.FieldsSeq(strings.ReplaceAll(query, "\x00", " ")) {
		if !hasLetter.MatchString(word) {
			continue
		}
		term := `"` + strings.ReplaceAll(word, `"`, `""`) + `"`
		terms = append(terms, term)
		if !slices.Contains(fillers, strings.ToLower(word)) {
			telling = append(telling, term)
		}
	}
	switch {
	case len(terms) == 0:
		return nil, firn.Errorf(firn.ErrInvalid, "%q has no letters or digits to search for", query)
	case len(terms) > wordsMax:
		return nil, firn.Errorf(firn.ErrInvalid, "the search has %d words; use at most %d", len(terms), wordsMax)
	case len(telling) == 0:
		return terms, nil
	}
	return telling, nil
}

// Search returns the sections that match some words best. Words match in any of their forms, as
// "retries" does "retry". Those with all words come first, and those with some fill the list.
func (m *Manual) Search(query string, language Language) (_ []Match, err error) {
	words, err := termsOf(query)
	if err != nil {
		return nil, err
	}
	db, err := sqlite3.Open(":memory:")
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, db.Close()) }()
	if err := m.index(db, language); err != nil {
		return nil, err
	}
	all := strings.Join(words, " AND ")
	matches, err := best(db, all, false)
	if err != nil {
		return nil, err
	}
	partial, err := best(db, "("+strings.Join(words, " OR ")+") NOT ("+all+")", true)
	if err != nil {
		return nil, err
	}
	matches = append(matches, partial...)
	if len(matches) == 0 {
		return nil, firn.Errorf(firn.ErrNotFound, "nothing in the manual matches %q; try other words, or list the pages with firn docs", query)
	}
	return matches[:min(len(matches), MatchesMax)], nil
}

var layout = regexp.MustCompile("(?m)^ *```.*|^\\|[-:|]+$|^<!--.*|</?(details|summary)>")

// index fills the table sections. That is quick enough to do for each search.
func (m *Manual) index(db *sqlite3.Conn, language Language) (err error) {
	if err := fts5.Register(db); err != nil {
		return err
	}
	if err := db.Exec(`BEGIN; CREATE VIRTUAL TABLE sections USING fts5(
		page, heading, body, name UNINDEXED, title UNINDEXED, weight UNINDEXED, tokenize = 'porter unicode61')`); err != nil {
		return err
	}
	insert, _, err := db.Prepare(`INSERT INTO sections VALUES (?, ?, ?, ?, ?, ?)`)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, insert.Close()) }()
	for _, part := range m.Parts {
		for _, page := range part.Pages {
			if err := page.index(insert, language, part.weight); err != nil {
				return err
			}
		}
	}
	return db.Exec(`COMMIT`)
}

func (p *Page) index(insert *sqlite3.Stmt, language Language, weight float64) error {
	const guideWeight = 1.15 // a guide has the common case, and links to the rest
	if strings.HasPrefix(p.Name, "guides/") {
		weight *= guideWeight
	}
	for i, s := range sectionsOf(language.only(p.text)) {
		name, title, subject := p.Name+"#"+s.anchor, p.Title+" > "+s.title, p.Title
		if i == 0 {
			name, title, subject = p.Name, p.Title, p.Title+" "+p.Summary
		}
		_, body, _ := strings.Cut(s.text, "\n")
		// A heading without text of its own shows what its page is about.
		body = cmp.Or(plain(layout.ReplaceAllString(body, " ")), p.Summary)
		if err := errors.Join(insert.BindText(1, subject), insert.BindText(2, s.title), insert.BindText(3, body),
			insert.BindText(4, name), insert.BindText(5, title), insert.BindFloat(6, weight*sizeWeight(body))); err != nil {
			return err
		}
		if err := insert.Exec(); err != nil {
			return err
		}
	}
	return nil
}

// sizeWeight offsets bm25's preference for the shortest sections, which say the least.
func sizeWeight(body string) float64 {
	const shortBytes = 200
	if len(body) < shortBytes {
		return 0.85
	}
	return 1
}

func best(db *sqlite3.Conn, expression string, partial bool) (matches []Match, err error) {
	// bm25 is lower for a better match. Its arguments weigh the page's title, the heading and the body.
	rows, _, err := db.Prepare(`SELECT name, title, snippet(sections, 2, '', '', '…', 24) FROM sections
		WHERE sections MATCH ? ORDER BY bm25(sections, 3, 10, 1) * weight, rowid LIMIT ?`)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, rows.Close()) }()
	if err := errors.Join(rows.BindText(1, expression), rows.BindInt(2, MatchesMax)); err != nil {
		return nil, err
	}
	for rows.Step() {
		matches = append(matches, Match{Name: rows.ColumnText(0), Title: rows.ColumnText(1), Snippet: rows.ColumnText(2), Partial: partial})
	}
	return matches, rows.Err()
}
