package console

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/firndb/firn"
)

// The API has the place of an error only in its message. Columns count characters.
var (
	placeInMessage = regexp.MustCompile(`(at line (\d+), column (\d+))(?:[;,]| is reserved|$)`)
	unknownTable   = regexp.MustCompile(`^there is no table "(\w+)"`)
	unknownColumn  = regexp.MustCompile(`^no such column: (\w+(?:\.\w+)*)$`) // in the ON of a join
	firstToken     = regexp.MustCompile(`^(?:[\pL\pN_.]+|"[^"]*"?|'[^']*'?|.)?`)
)

func queryMarks(problem error, query string) marks {
	m := marks{text: query}
	if !isAny(problem, firn.ErrInvalid, firn.ErrNotFound) {
		return m
	}
	message := problem.Error()
	if name := unknownTable.FindStringSubmatch(message); name != nil {
		m.addSoleUse(name[1], message)
		return m
	}
	if name := unknownColumn.FindStringSubmatch(message); name != nil {
		m.addSoleUse(name[1], message)
		return m
	}
	// A message repeats parts of the query, which may look like a place.
	places := slices.DeleteFunc(placeInMessage.FindAllStringSubmatch(message, -1), func(place []string) bool {
		return strings.Contains(query, place[1])
	})
	if len(places) != 1 {
		return m
	}
	row, _ := strconv.Atoi(places[0][2]) // too large a number is out of range below
	column, _ := strconv.Atoi(places[0][3])
	line, offset, ok := m.line(row)
	if characters := []rune(line); ok && column >= 1 && column <= len(characters)+1 {
		rest := string(characters[column-1:])
		if !strings.HasSuffix(line, rest) { // it is not UTF-8
			return m
		}
		from := offset + len(line) - len(rest)
		m.add(from, from+len(firstToken.FindString(rest)), message)
	}
	return m
}

// addSoleUse marks a name such as "orders" or "o.total" if the query has it once, however it is
// quoted. A name before a dot does not count: it only refers to a table that is named elsewhere.
func (m *marks) addSoleUse(name, message string) {
	const dot = `["'\x60\]]?\s*\.\s*["'\x60\[]?`
	uses := regexp.MustCompile(`(?i)\b`+strings.ReplaceAll(name, ".", dot)+`\b(`+dot+`)?`).FindAllStringSubmatchIndex(m.text, -1)
	uses = slices.DeleteFunc(uses, func(use []int) bool { return use[2] >= 0 })
	if len(uses) == 1 && m.text[uses[0][0]:uses[0][1]] == name {
		m.add(uses[0][0], uses[0][1], message)
	}
}
