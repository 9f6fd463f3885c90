package file

import (
	"bytes"
	"encoding/json"
	"io"
	"regexp"
	"strings"

	"github.com/firndb/firn/internal/encoding/textfile"
)

// headBytes is how much of a text decides its format.
const headBytes = 1 << 20

var (
	psqlRule  = regexp.MustCompile(`^[-+]{5,}$|^-\[ RECORD 1 \]`)
	jsonArray = regexp.MustCompile(`^\[\s*([{\]]|$)`)
)

var jsonLines = format{"JSON lines", eachLine}

// eachLine calls do with a record for each line that is not blank.
func eachLine(text io.Reader, do func(*record) error) error {
	return textfile.Lines(text, recordBytesMax, func(number int, line []byte, tooLong bool) error {
		r := record{number: number, line: number, text: line}
		if tooLong {
			r.err = errTooLong
		}
		return do(&r)
	})
}

// recognise sets the file's format.
func (f *File) recognise() (err error) {
	var head bytes.Buffer
	readErr := f.input.readText(func(text io.Reader) error {
		_, err := head.ReadFrom(io.LimitReader(text, headBytes))
		return err
	})
	first, rest, _ := strings.Cut(strings.TrimSpace(head.String()), "\n")
	second, _, _ := strings.Cut(strings.TrimLeft(rest, "\r\n"), "\n")
	first, second = strings.TrimSpace(first), strings.TrimRight(second, " \t\r")
	switch {
	case first == "":
		return readErr
	case f.options.Mapping.Columns != "" && first[0] != '{':
		f.format, err = f.recogniseTable(head.String())
	case jsonArray.MatchString(first), first[0] == recordSeparator, first[0] == '{' && !isJSONLines(first, second):
		f.format, f.Unit = jsonValues, "record"
	case first[0] == '{':
		f.format = jsonLines
	case isKafkaText(head.String()):
		f.format = kafkaText
	case psqlRule.MatchString(first) || psqlRule.MatchString(second):
		return faultAt(0, 0, "this is a table formatted for display, as psql prints it; export it with psql --csv")
	default:
		f.format, err = f.recogniseTable(head.String())
	}
	return err
}

// isJSONLines reports whether a text that begins with these lines has one object in each line.
// The first line may be damaged.
func isJSONLines(first, second string) bool {
	d := json.NewDecoder(strings.NewReader(first))
	var object json.RawMessage
	if d.Decode(&object) != nil {
		return second == "" || second[0] == '{' && !strings.HasSuffix(first, "[")
	}
	switch rest := strings.TrimSpace(first[d.InputOffset():]); {
	case rest == ",":
		return !strings.HasSuffix(second, ",")
	case strings.HasPrefix(strings.TrimLeft(rest, ", "), "{"):
		return false
	}
	_, isFeed := feedEntries(object)
	return !isFeed
}
