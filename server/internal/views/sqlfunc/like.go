package sqlfunc

import (
	"bytes"
	"errors"
	"fmt"
	"strings"
	"unicode/utf8"

	"github.com/ncruces/go-sqlite3"
)

// LikeBytesMax is the size of the longest pattern.
const LikeBytesMax = 256

// errLongPattern has SQLite's words for GLOB, so that both are explained alike.
var errLongPattern = errors.New("LIKE or GLOB pattern too complex")

// The functions that replace LIKE. They ignore the case of all letters.
const (
	Like     = "_firn_like"      // (text, pattern, escape), in the order of the operator
	LikeCall = "_firn_like_call" // (pattern, text, escape), in the order of the function like
)

// IsPlainPattern reports whether SQLite's LIKE gives the same results for a pattern. It must be
// ASCII and have no i, which also matches İ.
func IsPlainPattern(pattern string) bool {
	return len(pattern) <= LikeBytesMax && !strings.ContainsFunc(pattern, needsFolding)
}

func needsFolding(c rune) bool { return c >= utf8.RuneSelf || c == 'i' || c == 'I' }

// PlainPattern is the function that turns a pattern into a plain one, which matches the same texts or more.
const PlainPattern = "_firn_plain_pattern"

func plainPattern(_ *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
	loosen := func(c rune) rune {
		if needsFolding(c) {
			return '_'
		}
		return c
	}
	if args[0].Type() != sqlite3.NULL {
		ctx.ResultText(strings.Map(loosen, args[0].Text()))
	}
}

func like(s *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
	args[0], args[1] = args[1], args[0]
	likeCall(s, ctx, args)
}

func likeCall(s *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
	if args[0].Type() == sqlite3.BLOB || args[1].Type() == sqlite3.BLOB {
		s.fail("LIKE cannot match a blob; write CAST(value AS text)")
		return
	}
	pattern, text := args[0].RawText(), args[1].RawText()
	if len(pattern) > LikeBytesMax {
		ctx.ResultError(errLongPattern)
		return
	}
	var escape []byte
	if len(args) == 3 {
		if escape = args[2].RawText(); escape == nil {
			return
		}
		if utf8.RuneCount(escape) != 1 {
			ctx.ResultError(fmt.Errorf(`the ESCAPE of LIKE is %s; it must be one character, such as '\'`, shown(args[2])))
			return
		}
	}
	if pattern != nil && text != nil {
		ctx.ResultBool(matches(beforeNUL(pattern), beforeNUL(text), escape, func() { args[0].Type() }))
	}
}

// beforeNUL ends a text where SQLite's LIKE does, since a statement may get either.
func beforeNUL(text []byte) []byte {
	if i := bytes.IndexByte(text, 0); i >= 0 {
		return text[:i]
	}
	return text
}

// matches reports whether a text matches a pattern. After a mismatch only the last % takes another
// character, so it needs at most len(pattern) × len(text) steps. That can be seconds, so it calls
// touchSQLite now and then, which does not return if the query was halted.
func matches(pattern, text, escape []byte, touchSQLite func()) bool {
	const attemptsPerTouch = 1024
	pattern, text, ok := matchPart(pattern, text, escape)
	for attempts := 1; ok && len(pattern) > 0; attempts++ { // the pattern begins with %
		if len(pattern) == 1 {
			return true
		}
		if attempts%attemptsPerTouch == 0 {
			touchSQLite()
		}
		if next := pattern[1]; next != '%' && next != '_' && !isEscape(pattern[1:], escape) {
			text = skipTo(text, pattern[1:])
		}
		restOfPattern, restOfText, found := matchPart(pattern[1:], text, escape)
		if found {
			pattern, text = restOfPattern, restOfText
			continue
		}
		_, size := utf8.DecodeRune(text)
		text, ok = text[size:], size > 0
	}
	return ok
}

// skipTo drops the ASCII characters at the start of a text that differ from the first of wanted.
func skipTo(text, wanted []byte) []byte {
	first, _ := folded(wanted)
	for i, c := range text {
		if c >= utf8.RuneSelf || rune(lowerASCII(c)) == first {
			return text[i:]
		}
	}
	return nil
}

// matchPart matches the start of a text with a pattern up to its first %, and returns what is left
// of both. A pattern without % must match the whole text.
func matchPart(pattern, text, escape []byte) (restOfPattern, restOfText []byte, ok bool) {
	for len(pattern) > 0 {
		escaped := isEscape(pattern, escape)
		if escaped {
			pattern = pattern[len(escape):]
		} else if pattern[0] == '%' {
			return pattern, text, true
		}
		if len(pattern) == 0 || len(text) == 0 {
			return nil, nil, false
		}
		want, wantSize := rune(lowerASCII(pattern[0])), 1
		got, gotSize := rune(lowerASCII(text[0])), 1
		if want|got >= utf8.RuneSelf {
			want, wantSize = folded(pattern)
			got, gotSize = folded(text)
		}
		if isWildcard := want == '_' && !escaped; want != got && !isWildcard {
			return nil, nil, false
		}
		pattern, text = pattern[wantSize:], text[gotSize:]
	}
	return nil, nil, len(text) == 0
}

func isEscape(pattern, escape []byte) bool { return escape != nil && bytes.HasPrefix(pattern, escape) }
