package typegen

import (
	"math"
	"math/big"
	"regexp"
	"strconv"
	"strings"
)

// modelAttributes has the names that a field of a Pydantic model must not hide.
var modelAttributes = newScope(`Config cls construct copy from_orm json mro parse_file parse_obj parse_raw register schema schema_json update_forward_refs
	validate model_computed_fields model_config model_construct model_copy model_dump model_dump_json model_extra model_fields model_fields_set
	model_json_schema model_parametrized_name model_post_init model_rebuild model_validate model_validate_json model_validate_strings`)

// boundsOf returns the arguments of pydantic.Field. It leaves out what Pydantic would check in another way than the store.
func (w *python) boundsOf(sh shape) (args []string) {
	add := func(name string, bound *big.Rat) {
		if literal := w.number(bound, sh.kind); literal != "" {
			args = append(args, name+"="+literal)
		}
	}
	switch b := sh.bounds; sh.kind {
	case integerKind, anyIntegerKind, longKind, doubleKind, decimalKind:
		add("ge", b.Minimum)
		add("gt", b.ExclusiveMinimum)
		add("le", b.Maximum)
		add("lt", b.ExclusiveMaximum)
		if sh.kind != doubleKind {
			add("multiple_of", b.MultipleOf)
		}
	case listKind:
		add("min_length", b.MinItems)
		add("max_length", b.MaxItems)
	case textKind:
		add("min_length", b.MinLength)
		add("max_length", b.MaxLength)
		if pattern := pydanticPattern(b.Pattern); pattern != "" {
			args = append(args, "pattern="+w.quote(pattern))
		}
	default:
	}
	return args
}

// number returns "" unless a bound is a value of the kind.
func (w *python) number(bound *big.Rat, of kind) string {
	if bound == nil {
		return ""
	}
	switch nearest, _ := bound.Float64(); {
	case of == doubleKind && !math.IsInf(nearest, 0):
		return strconv.FormatFloat(nearest, 'g', -1, 64)
	case of != doubleKind && bound.IsInt():
		return bound.Num().String()
	case of == decimalKind:
		places, _ := bound.FloatPrec()
		return w.use("Decimal") + `("` + bound.FloatString(places) + `")`
	}
	return ""
}

var (
	patternToken = regexp.MustCompile(`(?s)\\[pPx]\{[^}]*\}|\\.|\[:\^?[a-z]+:\]|\[\^?\]?|\{\d+(,\d*)?\}|--|.`)
	asciiClasses = map[string]string{`\d`: `0-9`, `\w`: `0-9A-Za-z_`, `\s`: `\t\n\f\r `}

	// These mean something else in Pydantic, or can exceed its limit for a compiled pattern.
	foreignToken = regexp.MustCompile(`^(\\[bBCQpP0-9<>]|\\x\{|\{\d*,?\d{4}|\[:|--)`)
	foreignPart  = regexp.MustCompile(`\[[^]]*\\[dwsDWS]-[^]]|\(\?([^:i]|i[^:)])`)
)

// pydanticPattern rewrites one of Go's patterns for the regex library of Rust, or returns "". The two are
// alike, but there \d, \w and \s are not limited to ASCII, and more characters need a backslash.
func pydanticPattern(pattern string) string {
	if foreignPart.MatchString(pattern) {
		return ""
	}
	var b strings.Builder
	inClass := false
	for _, token := range patternToken.FindAllString(pattern, -1) {
		class := asciiClasses[strings.ToLower(token)]
		switch {
		case foreignToken.MatchString(token), inClass && len(token) > 1 && token[0] == '[':
			return ""
		case class != "" && token != strings.ToLower(token):
			token = "[^" + class + "]"
		case class != "" && inClass:
			token = class
		case class != "":
			token = "[" + class + "]"
		case inClass && strings.Contains("[&~", token), !inClass && token == "{":
			token = `\` + token
		default:
			inClass = token[0] == '[' || inClass && token != "]"
		}
		b.WriteString(token)
	}
	return b.String()
}
