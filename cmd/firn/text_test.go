//go:build integration

package main

import (
	"bytes"
	"strings"
	"testing"

	"golang.org/x/text/encoding/unicode"
)

// TestTextAsItIsSaved reads definitions, lines and tokens in the encodings that
// editors and shells write.
func TestTextAsItIsSaved(t *testing.T) {
	t.Parallel()
	encode := func(order unicode.Endianness, s string) string {
		text, err := unicode.UTF16(order, unicode.UseBOM).NewEncoder().String(s)
		if err != nil {
			t.Fatal(err)
		}
		return text
	}
	for name, saved := range map[string]func(string) string{
		"UTF-8":                 func(s string) string { return s },
		"UTF-8 with a mark":     func(s string) string { return "\uFEFF" + s },
		"UTF-16, little-endian": func(s string) string { return encode(unicode.LittleEndian, s) },
		"UTF-16, big-endian":    func(s string) string { return encode(unicode.BigEndian, s) },
		"UTF-16 with CR and LF": func(s string) string { return encode(unicode.LittleEndian, strings.ReplaceAll(s, "\n", "\r\n")) },
	} {
		t.Run(name, func(t *testing.T) {
			c := newCLI(t)
			const fold = "fold: f # für\n"
			text, _, err := c.console(saved(fold), new(bytes.Buffer), new(bytes.Buffer)).readDefinition("-")
			if got := strings.ReplaceAll(string(text), "\r", ""); err != nil || got != fold {
				t.Errorf("a definition from standard input is %q, %v", got, err)
			}
			if text, _, err = c.console("", nil, nil).readDefinition(file(t, saved(fold))); err != nil || strings.ReplaceAll(string(text), "\r", "") != fold {
				t.Errorf("a definition in a file is %q, %v", text, err)
			}
			if r := c.run(saved(`{"stream":"a-1","type":"T","data":"ü"}`+"\n"), "append", "--stdin"); r.status != exitDone || !strings.Contains(c.ok("read", "a-1"), `"data":"ü"`) {
				t.Errorf("append --stdin: exit %d: %s", r.status, r.err)
			}
			if token, err := readToken("--token-file", file(t, saved("secret\n"))); err != nil || token != "secret" {
				t.Errorf("the token is %q, %v", token, err)
			}
		})
	}
}

// TestDefinitionInUTF16WithoutAMark names the cause, where the encoding cannot be told.
func TestDefinitionInUTF16WithoutAMark(t *testing.T) {
	t.Parallel()
	c := newCLI(t)
	text := strings.Join(strings.Split("fold: f\n", ""), "\x00") + "\x00"
	c.fails(exitUsage, "save it as UTF-8", "fold", "create", file(t, text))
	c.fails(exitUsage, "save it as UTF-8", "schema", "create", file(t, text), "--type", "T", "--version", "1")
}

// TestFilesPutTogether reads what cat makes of files that each begin with a byte-order mark.
func TestFilesPutTogether(t *testing.T) {
	t.Parallel()
	c := newCLI(t)
	c.ok("import", file(t, "\uFEFF"+ce("1", "a-1")+"\uFEFF"+ce("2", "a-1")+"\uFEFF"))
	if got := c.order("a-1"); got != "1 2" {
		t.Errorf("a-1 is %q", got)
	}
	if r := c.run(strings.Repeat("\uFEFF"+`{"type":"T","data":1}`+"\n", 2), "append", "b-1", "--stdin"); r.status != exitDone {
		t.Errorf("append --stdin: exit %d: %s", r.status, r.err)
	}
}

// TestDataCannotImitateOutput prints events whose text reverses a line, or starts a new one.
func TestDataCannotImitateOutput(t *testing.T) {
	t.Parallel()
	o := startNodes(t, 1)
	o.want(exitDone, "", "append", "a-1", "--type", "T\u202e\u200bx", "--data", "{\"k\u202e\u200b\":\"v\u202e\",\"why\":\"no\\nok true\"}")
	const fold = "fold: f # \u200f\ncategory: a\non: {\"*\": error($event.data.why)}\n"
	shows := func(want string, args ...string) {
		r := o.run(fold, append(args, "-o", "table")...)
		if all := r.out + r.err; !strings.Contains(all, want) || strings.Contains(all, "\u202e") || strings.Contains(all, "\nok true") {
			t.Errorf("firn %v prints %q, want %q in it", args, all, want)
		}
	}
	shows(`T\u202e\u200b`, "log", "a-1")
	shows(`+ /k\u202e\u200b: "v\u202e"`, "log", "a-1", "-p")
	shows(`+ /k\u202e\u200b`, "diff", "a-1", "start", "end")
	shows(`no\u000aok true`, "bisect", "a-1", "--where", "error(.why)")
	shows(`no\u000aok true`, "fold", "check", "-")
	o.accepting("fold", "create", file(t, fold))
	shows(fold, "fold", "show", "f")
	o.want(exitDone, "", "schema", "create", file(t, `{"additionalProperties":{"type":"string"}}`), "--type", "S", "--version", "1")
	shows(`"/a\nok true"`, "append", "s-1", "--type", "S", "--data", `{"a\nok true":1}`)
}
