package namedquery

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/sqlc-dev/meyer/lexer"
	"github.com/sqlc-dev/meyer/token"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/deploy"
)

var (
	nameLine    = regexp.MustCompile(`(?im)^[ \t]*--[\pZ\t]*name[\pZ\t]*:`)
	keyLine     = regexp.MustCompile(`(?i)^--\s*(name|params?|not null)\s*:(.*)$`)
	validName   = regexp.MustCompile(`^[A-Za-z][A-Za-z0-9_-]*$`)
	param       = regexp.MustCompile(`^:?([A-Za-z][A-Za-z0-9_]*)\s+(\w+)(\[\]|\?)?$`)
	ownNameLine = regexp.MustCompile(nameLine.String() + `[^:\n]*$`)

	falseSpace     = regexp.MustCompile(`[^\PZ ]`)
	commentOrQuote = regexp.MustCompile(`--.*|/\*(?s:.*?)\*/|'[^']*'|"[^"]*"|\[[^]]*]|` + "`[^`]*`")
)

// HasQueries reports whether a file names a query. One that does not is taken to be for another database,
// and so is one in which each name has a suffix such as :one, which other tools need.
func HasQueries(f deploy.File) bool {
	return ownNameLine.MatchString(blank(string(deploy.PlainText(f.Text)), "/*"))
}

// Parse returns the queries of some files, sorted by name. The error is an ErrInvalid that names each
// fault with its file and line.
func Parse(files []deploy.File) (all []*Query, _ error) {
	var faults []error
	for _, f := range files {
		queries, err := parseFile(f)
		all, faults = append(all, queries...), append(faults, err)
	}
	slices.SortStableFunc(all, func(a, b *Query) int { return strings.Compare(a.Name, b.Name) })
	for i := 1; i < len(all); i++ {
		if all[i].Name == all[i-1].Name {
			faults = append(faults, fmt.Errorf("%s: the query %s is also defined at %s; rename one", all[i].Place, all[i].Name, all[i-1].Place))
		}
	}
	if err := errors.Join(faults...); err != nil {
		return nil, firn.Errorf(firn.ErrInvalid, "%v", err)
	}
	return all, nil
}

// blank hides the comments and quoted texts that begin in some ways. All else keeps its offset.
func blank(text string, openers ...string) string {
	return commentOrQuote.ReplaceAllStringFunc(text, func(part string) string {
		if slices.ContainsFunc(openers, func(opener string) bool { return strings.HasPrefix(part, opener) }) {
			return strings.Repeat("#", len(part))
		}
		return part
	})
}

func parseFile(f deploy.File) (all []*Query, _ error) {
	text := string(deploy.PlainText(f.Text))
	if at := falseSpace.FindStringIndex(blank(text, "/*", "--", "'", `"`, "`", "[")); at != nil {
		line, space := 1+strings.Count(text[:at[0]], "\n"), []rune(text[at[0]:at[1]])[0]
		return nil, fmt.Errorf("%s:%d: the character %U is a no-break or other unusual space; replace it with a plain space", f.Path, line, space)
	}
	starts := []int{0}
	for _, match := range nameLine.FindAllStringIndex(blank(text, "/*"), -1) {
		starts = append(starts, match[0])
	}
	starts = append(starts, len(text))
	var faults []error
	if first := lexer.Lex(text[:starts[1]])[0]; first.Kind != token.EOF {
		line := 1 + strings.Count(text[:first.Pos], "\n")
		faults = append(faults, fmt.Errorf("%s:%d: the statement has no name; put a line such as -- name: open_orders above it", f.Path, line))
	}
	line := 1
	for i := 1; i+1 < len(starts); i++ {
		line += strings.Count(text[starts[i-1]:starts[i]], "\n")
		q := &Query{Place: fmt.Sprintf("%s:%d", f.Path, line), linesBefore: line - 1}
		if err := q.parse(text[starts[i]:starts[i+1]]); err != nil {
			faults = append(faults, fmt.Errorf("%s: %w", q.Place, err))
			continue
		}
		all = append(all, q)
	}
	return all, errors.Join(faults...)
}

// parse takes the text from a query's name up to the next one's.
func (q *Query) parse(text string) error {
	tokens := lexer.Lex(text)
	start := strings.LastIndexByte(text[:tokens[0].Pos], '\n') + 1
	if strings.TrimSpace(text[start:tokens[0].Pos]) != "" { // the end of a comment
		start = tokens[0].Pos
	}
	q.linesBefore += strings.Count(text[:start], "\n")
	if err := q.parseHeader(text[:start]); err != nil {
		return err
	}
	end := slices.IndexFunc(tokens, func(t token.Token) bool { return t.Kind == token.SEMI || t.Kind == token.EOF })
	if end == 0 {
		return fmt.Errorf("the query %s has no statement; put a SELECT below its name", q.Name)
	}
	if slices.ContainsFunc(tokens[end:], func(t token.Token) bool { return t.Kind != token.SEMI && t.Kind != token.EOF }) {
		return fmt.Errorf("the query %s has a second statement; give that a name of its own", q.Name)
	}
	q.SQL = text[start:tokens[end-1].End]
	return q.checkParams(text, tokens[:end])
}

func (q *Query) parseHeader(header string) error {
	var comment []string
	for line := range strings.Lines(blank(header, "/*")) {
		line = strings.TrimSpace(falseSpace.ReplaceAllString(line, " "))
		m := keyLine.FindStringSubmatch(line)
		if m == nil {
			if words, isComment := strings.CutPrefix(line, "--"); isComment {
				comment = append(comment, strings.TrimSpace(words))
			}
			continue
		}
		if err := q.parseKey(strings.ToLower(m[1]), strings.TrimSpace(m[2])); err != nil {
			return err
		}
	}
	q.Comment = strings.TrimSpace(strings.Join(comment, "\n"))
	return nil
}

func (q *Query) parseKey(key, value string) error {
	if key == "name" {
		if q.Name = value; validName.MatchString(q.Name) {
			return nil
		}
		if name, suffix, found := strings.Cut(value, " :"); found {
			return fmt.Errorf("the query %.64s has :%.20s, but every query returns a list of rows; remove it", name, suffix)
		}
		return fmt.Errorf("%.64q is not a valid name for a query; use a letter, and then letters, digits, '_' or '-'", value)
	}
	for item := range strings.SplitSeq(value, ",") {
		switch item = strings.TrimSpace(item); {
		case item == "":
		case key == "not null":
			q.notNull = append(q.notNull, item)
		default:
			if err := q.addParam(item); err != nil {
				return err
			}
		}
	}
	return nil
}

func (q *Query) addParam(text string) error {
	m := param.FindStringSubmatch(text)
	if m == nil {
		return fmt.Errorf("%.64q is not a valid parameter; write its name and type, as in -- params: buyer text, since time?, ids text[]", text)
	}
	p := Value{Name: m[1], Type: firn.ColumnType(strings.ToLower(m[2])), IsList: m[3] == "[]", Nullable: m[3] == "?"}
	if _, known := samples[p.Type]; !known {
		return fmt.Errorf("the parameter %s has the type %.64q; use text, integer, decimal, boolean or time", p.Name, m[2])
	}
	if slices.ContainsFunc(q.Params, func(other Value) bool { return other.Name == p.Name }) {
		return fmt.Errorf("the parameter %s is declared twice; remove one", p.Name)
	}
	q.Params = append(q.Params, p)
	return nil
}

// checkParams returns an error unless the statement has exactly the declared parameters.
func (q *Query) checkParams(text string, tokens []token.Token) error {
	var used []string
	for _, t := range tokens {
		if t.Kind != token.VARIABLE {
			continue
		}
		written := t.Text(text)
		name := written[1:]
		if !validName.MatchString(name) {
			return fmt.Errorf("the query %s has the parameter %.64s; give it a name that begins with a letter, as in :buyer", q.Name, written)
		}
		if !slices.ContainsFunc(q.Params, func(p Value) bool { return p.Name == name }) {
			return fmt.Errorf("the query %s does not declare %s; add a line such as -- params: %s text", q.Name, written, name)
		}
		used = append(used, name)
	}
	for _, p := range q.Params {
		if !slices.Contains(used, p.Name) {
			return fmt.Errorf("the query %s does not use its parameter %s; write :%[2]s in the statement, or remove it", q.Name, p.Name)
		}
	}
	return nil
}

// Lines returns the lines of the statement. A quoted text stays in one, even if it has a line break.
func (q *Query) Lines() (lines []string) {
	start, end := 0, 0
	for _, t := range lexer.Lex(q.SQL) {
		for i := end; i < t.Pos; i++ {
			if q.SQL[i] == '\n' {
				lines, start = append(lines, strings.TrimRight(q.SQL[start:i], " \t")), i+1
			}
		}
		end = t.End
	}
	return append(lines, q.SQL[start:])
}
