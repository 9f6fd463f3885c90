package kurrent

import (
	"context"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/dlclark/regexp2"

	"github.com/firndb/firn/internal/fair"
)

const (
	regexBytesMax = 64 << 10
	matchTimeout  = 2 * time.Second // for one name
	verdictsMax   = 4096
)

// nameRegex is a filter's regular expression. It must be used by one goroutine at a time.
//
// Clients write .NET's dialect. Go's regexp lacks its lookahead, which the Python
// client uses in every read of $all.
type nameRegex struct {
	whole             *regexp2.Regexp
	withoutExclusions *regexp2.Regexp // nil: it has no negative lookaround
	verdicts          map[string]verdict
}

// verdict is what an expression says about a name.
type verdict uint8

const (
	unmatched verdict = iota
	included
	excluded // it would match but for a negative lookaround
)

func compileRegex(text string) (*nameRegex, error) {
	if len(text) > regexBytesMax {
		return nil, invalid("the regular expression is %d bytes; the limit is %d", len(text), regexBytesMax)
	}
	whole, err := compileDotNet(text)
	if err != nil {
		return nil, err
	}
	r := &nameRegex{whole: whole, verdicts: map[string]verdict{}}
	if relaxed := dropExclusions(text); relaxed != text {
		r.withoutExclusions, err = compileDotNet(relaxed)
	}
	return r, err
}

func compileDotNet(text string) (*regexp2.Regexp, error) {
	regex, err := regexp2.Compile(text, regexp2.None)
	if err != nil {
		return nil, invalid("the filter is not a valid regular expression: %.200s", err.Error())
	}
	regex.MatchTimeout = matchTimeout
	return regex, nil
}

// Escapes and character classes are matched so that what is inside them is passed over.
var negativeLookaround = regexp.MustCompile(`\\.|\[(?:\\.|[^\]])*\]|\(\?<?!`)

// dropExclusions turns each (?!x) into (?=|x), which always holds.
func dropExclusions(text string) string {
	return negativeLookaround.ReplaceAllStringFunc(text, func(token string) string {
		if token[0] != '(' {
			return token
		}
		return strings.TrimSuffix(token, "!") + "=|"
	})
}

// matching has the process's places for matches, which cannot be interrupted.
var matching = fair.NewSemaphore(max(1, runtime.GOMAXPROCS(0)-1), 2)

func (r *nameRegex) judge(ctx context.Context, name string) (verdict, error) {
	v, known := r.verdicts[name]
	if known {
		return v, nil
	}
	place, err := matching.Acquire(ctx, fair.Of(ctx))
	if err != nil {
		return v, err
	}
	defer place.Release()
	matches, err := r.whole.MatchString(name)
	if matches {
		v = included
	} else if err == nil && r.withoutExclusions != nil {
		if matches, err = r.withoutExclusions.MatchString(name); matches {
			v = excluded
		}
	}
	if err != nil {
		return v, invalid("the regular expression %.80q takes more than %v for the name %.64q; simplify it", r.whole.String(), matchTimeout, name)
	}
	if len(r.verdicts) == verdictsMax {
		clear(r.verdicts)
	}
	r.verdicts[name] = v
	return v, nil
}

// nameList selects names that are in it, or begin with one of its prefixes.
type nameList struct{ names, prefixes []string }

func (l nameList) all() []string { return slices.Concat(l.names, l.prefixes) }

var (
	groupedList = regexp.MustCompile(`^\^\((?:\?:)?([^()\[\]]*)\)((?:\.\*)?\$?)$`)
	listItem    = regexp.MustCompile(`^\^((?:[^\\.*+?()\[\]{}|^$]|\\[-$.*+?^ #@:/])+)((?:\.\*)?\$?)$`)
)

// listOf returns the names that an expression such as ^A$|^B.* or ^(A|B)$ lists. For any
// other expression the result is empty.
func listOf(regex string) (list nameList) {
	items := strings.Split(regex, "|")
	if group := groupedList.FindStringSubmatch(regex); group != nil && !strings.HasSuffix(group[1], `\`) {
		items = strings.Split(group[1], "|")
		for i, item := range items {
			if strings.HasSuffix(item, `\`) { // the bar was escaped
				return nameList{}
			}
			items[i] = "^" + item + group[2]
		}
	}
	for _, item := range items {
		parts := listItem.FindStringSubmatch(item)
		if parts == nil {
			return nameList{}
		}
		if name := strings.ReplaceAll(parts[1], `\`, ""); parts[2] == "$" {
			list.names = append(list.names, name)
		} else {
			list.prefixes = append(list.prefixes, name)
		}
	}
	return list
}
