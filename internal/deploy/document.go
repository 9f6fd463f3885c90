package deploy

import (
	"bytes"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/strictyaml"
	"github.com/firndb/firn/internal/encoding/times"
)

// File is a file with one or more documents in YAML or JSON.
type File struct {
	Path string // as messages name it
	Text []byte
}

// Document is one document of a file. It collects the faults that are found in it.
type Document struct {
	strictyaml.Reader
	Root    *strictyaml.Node
	entries []strictyaml.Entry
	path    string
	text    []byte
	before  int // lines of the file before it
}

var (
	documentMarker = regexp.MustCompile(`(?m)^---([ \t]*\n|[ \t]+|$)`)
	noContent      = regexp.MustCompile(`^(\s*#.*)*\s*$`)
)

// documents splits a file. One that has a single document keeps its whole text.
func (f *File) documents() (all []*Document, _ error) {
	text := PlainText(f.Text)
	if len(bytes.TrimSpace(text)) == 0 {
		return nil, firn.Errorf(firn.ErrInvalid, "%s: the file is empty; remove it, or restore its text", f.Path)
	}
	if err := refuseEditorSchema(f.Path, text); err != nil {
		return nil, err
	}
	parts := [][]int{{0, 0}}
	if _, err := strictyaml.Document(text, "file"); err != nil {
		parts = append(parts, documentMarker.FindAllIndex(text, -1)...)
	}
	lines, counted := 0, 0
	for i, marker := range parts {
		start, end := marker[1], len(text)
		if i+1 < len(parts) {
			end = parts[i+1][0]
		}
		lines, counted = lines+bytes.Count(text[counted:start], []byte("\n")), start
		if d := (&Document{path: f.Path, text: text[start:end], before: lines}); !noContent.Match(d.text) {
			all = append(all, d)
		}
	}
	return all, nil
}

func (d *Document) parse() (err error) {
	if d.Root, err = strictyaml.Document(d.text, "file"); err != nil {
		return d.located(err)
	}
	d.entries = d.Entries(d.Root, "a file of definitions")
	return d.Faults()
}

// Place returns the file and the line of a part of the document.
func (d *Document) Place(n *strictyaml.Node) string {
	return fmt.Sprintf("%s:%d", d.path, d.before+n.Line)
}

// Faults returns the faults that were noted, or nil.
func (d *Document) Faults() error {
	if err := d.Err(); err != nil {
		return d.located(err)
	}
	return nil
}

var (
	lineNumber  = regexp.MustCompile(`\bline (\d+)(, column \d+ of the expression)?`)
	leadingLine = regexp.MustCompile(`^line \d+: `)
)

// located begins each line of a parser's error with the file and the line in it. Parsers count from the
// document's beginning.
func (d *Document) located(err error) error {
	var faults []string
	for fault := range strings.Lines(err.Error()) {
		first := 0
		fault = lineNumber.ReplaceAllStringFunc(strings.TrimSuffix(fault, "\n"), func(words string) string {
			n, notANumber := strconv.Atoi(strings.TrimPrefix(words, "line "))
			if notANumber != nil { // a place in a jq expression, which is not counted in the file
				return words
			}
			if first == 0 {
				first = n
			}
			return fmt.Sprint("line ", d.before+n)
		})
		faults = append(faults, fmt.Sprintf("%s:%d: %s", d.path, d.before+max(first, 1), leadingLine.ReplaceAllString(fault, "")))
	}
	return strictyaml.Refused(faults, 0)
}

// Get returns the value of a key at the top of the document, or nil.
func (d *Document) Get(key string) *strictyaml.Node {
	if i := slices.IndexFunc(d.entries, func(e strictyaml.Entry) bool { return e.Key == key }); i >= 0 {
		return d.entries[i].Value
	}
	return nil
}

// Allow notes a fault for each key at the top that is not among some. what says what has them.
func (d *Document) Allow(what string, keys ...string) {
	for _, e := range d.entries {
		if !slices.Contains(keys, e.Key) {
			d.Fault(e.At, "unknown key %q; %s has %s", strictyaml.Clip(e.Key), what, strings.Join(keys, ", "))
		}
	}
}

// The following return the zero value for a key that is missing or has a fault.

func (d *Document) textOf(key string) (text string) {
	if n := d.Get(key); n != nil {
		text, _ = d.Text(n, key)
	}
	return text
}

func (d *Document) listOf(key string) (all []string) {
	n := d.Get(key)
	if n == nil {
		return nil
	}
	items := []*strictyaml.Node{n}
	if n.Tag == "!!seq" {
		items = d.Items(n, key)
	} else if strings.Contains(n.Value, ", ") {
		d.Fault(n, "%s is a single string with a comma; use a list, as in [A, B]", key)
	}
	for _, item := range items {
		if text, ok := d.Text(item, "an item of "+key); ok {
			all = append(all, text)
		}
	}
	return all
}

func (d *Document) isTrue(key string) bool {
	n := d.Get(key)
	if n != nil && n.Tag != "!!bool" {
		d.Fault(n, "%s must be true or false, not %s", key, strictyaml.Words(n))
	}
	return n != nil && strings.EqualFold(n.Value, "true")
}

func (d *Document) countOf(key string, bits int) uint64 {
	n := d.Get(key)
	if n == nil {
		return 0
	}
	count, err := strconv.ParseUint(n.Value, 10, bits)
	if err != nil || count == 0 {
		d.Fault(n, "%s must be an integer from 1 to %d, not %s", key, uint64(1)<<bits-1, strictyaml.Words(n))
	}
	return count
}

func (d *Document) spanOf(key string) time.Duration {
	n := d.Get(key)
	if n == nil {
		return 0
	}
	span, err := times.ParseSpan(n.Value)
	if err != nil || span < time.Microsecond {
		d.Fault(n, "%s must be a duration like 90s, 2h30m or 30d, not %s", key, strictyaml.Words(n))
	}
	return span.Truncate(time.Microsecond)
}
