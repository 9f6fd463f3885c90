package upcaster

import (
	"regexp"
	"strings"

	"github.com/firndb/firn"
)

// Limits of a new schema. The library cannot be interrupted, and its compiler needs time that grows with
// the square of these figures.
const (
	subschemasMax       = 12_000
	schemaPathBytesMax  = 4 << 20   // of the paths of all subschemas
	pathSegmentBytesMin = 16        // each level counts as that much
	schemaSearchesMax   = 5_000_000 // subschemas, times the ids and references for which it walks all of them
	patternWorkMax      = 1_000_000 // see patternWork
)

// CheckSchemaCost refuses a new schema that would take too long to compile. Call it before [NewSchema],
// which has no such limits, because it must also read the schemas that a store has.
func CheckSchemaCost(text []byte) error {
	doc, _, err := decodeForSchema(text, SchemaBytesMax)
	if err != nil {
		_, err = NewSchema(text) // it fails in the same way, and words the error
		return err
	}
	c := schemaCost{targets: map[string]bool{}}
	c.add("", doc, 0)
	for target := range c.targets {
		if !plainTarget.MatchString(target) || c.isOldDraft && strings.HasPrefix(target, "#/$defs/") {
			c.searches++
		}
	}
	tooLarge := func(format string, args ...any) error {
		return firn.Errorf(firn.ErrTooLarge, "the schema "+format, args...)
	}
	switch {
	case c.subschemas > subschemasMax:
		return tooLarge("has %d objects and booleans; the limit is %d. Use $ref for repeated parts, and enum for constants", c.subschemas, subschemasMax)
	case c.pathBytes > schemaPathBytesMax:
		return tooLarge("has paths of %d bytes in total; the limit is %d. Move deeply nested parts to $defs", c.pathBytes, schemaPathBytesMax)
	case c.searches*c.subschemas > schemaSearchesMax:
		return tooLarge("has %d ids and targets of $ref outside $defs; at its size, the limit is %d", c.searches, schemaSearchesMax/c.subschemas)
	case c.patternWork > patternWorkMax:
		return tooLarge("has regular expressions that take %d steps to compile; the limit is %d. Use $ref for repeated ones", c.patternWork, patternWorkMax)
	}
	return nil
}

// schemaCost takes every object and boolean for a subschema, since a reference can make it one.
type schemaCost struct {
	subschemas, pathBytes, searches, patternWork int

	targets    map[string]bool // of references
	isOldDraft bool
}

var plainTarget = regexp.MustCompile(`^#(/(\$defs|definitions)/)?[^/]*$`)

func (c *schemaCost) add(key string, v any, pathBytes int) {
	switch v := v.(type) {
	case bool:
		c.subschemas, c.pathBytes = c.subschemas+1, c.pathBytes+pathBytes
	case string:
		c.addText(key, v)
	case []any:
		for _, item := range v {
			if _, isObject := item.(map[string]any); !isObject && key != "enum" && key != "required" { // each may be a fault with its path
				c.pathBytes += pathBytes
			}
			c.add("", item, pathBytes+pathSegmentBytesMin)
		}
	case map[string]any:
		for _, keyword := range []string{"$id", "id"} {
			if id, ok := v[keyword].(string); ok {
				c.searches, pathBytes = c.searches+1, pathBytes+len(id)
			}
		}
		c.subschemas, c.pathBytes = c.subschemas+1, c.pathBytes+pathBytes
		for name, field := range v {
			if key == "patternProperties" {
				c.addText("pattern", name)
			}
			c.add(name, field, pathBytes+max(len(name), pathSegmentBytesMin))
		}
	}
}

func (c *schemaCost) addText(key, text string) {
	switch key {
	case "pattern":
		c.patternWork += patternWork(text)
	case "$ref":
		c.targets[text] = true
	case "$schema":
		c.isOldDraft = c.isOldDraft || strings.Contains(text, "draft-0")
	case "$dynamicAnchor":
		c.searches++
	}
}

var (
	ignoresCase = regexp.MustCompile(`\(\?[msU]*i`)
	wideRange   = regexp.MustCompile(`-(\\x\{|[^\x00-\x{7ff}])`)
)

// patternWork estimates the cost of parsing a regular expression. The parser copies the table of each
// Unicode class, and folds the case of a range one character at a time.
func patternWork(pattern string) int {
	work := len(pattern) + 500*(strings.Count(pattern, `\p`)+strings.Count(pattern, `\P`))
	if ignoresCase.MatchString(pattern) {
		work += 200*strings.Count(pattern, "-") + 20_000*len(wideRange.FindAllStringIndex(pattern, -1))
	}
	return work
}
