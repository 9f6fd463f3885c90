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
	firstToken     = regexp.MustCompile(`^(?:[\pL\pN_.]+|"[^"]*"?|'[^']*'?|.)?`)
)

func queryMarks(problem error, query string) marks {
	m := marks{text: query}
	if !isAny(problem, firn.ErrInvalid, firn.ErrNotFound) {
		return m
	}
	message := problem.Error()
	if name := unknownTable.FindStringSubmatch(message); name != nil {
		if found := regexp.MustCompile(`\b`+name[1]+`\b`).FindAllStringIndex(query, 2); len(found) == 1 {
			m.add(found[0][0], found[0][1], message)
		}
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
