package sqlprompt

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"runtime"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/nyaosorg/go-readline-ny/keys"

	"github.com/firndb/firn/internal/testing/testenv"
)

var errNoMoreKeys = errors.New("no more keys")

// reads returns one of its strings for each read, in pieces of a terminal's size.
type reads []string

func (r *reads) Read(p []byte) (int, error) {
	if len(*r) == 0 {
		return 0, errNoMoreKeys
	}
	n := copy(p[:min(len(p), 4095)], (*r)[0])
	if (*r)[0] = (*r)[0][n:]; (*r)[0] == "" {
		*r = (*r)[1:]
	}
	return n, nil
}

func bytewise(text string) (pieces []string) {
	for i := range len(text) {
		pieces = append(pieces, text[i:i+1])
	}
	return pieces
}

func marked(text string) string { return pasteStart + text + pasteEnd }

type testEditor struct {
	*editor
	t      *testing.T
	screen *strings.Builder
}

func newTestEditor(t *testing.T, columns int) testEditor {
	screen := new(strings.Builder)
	return testEditor{&editor{
		out: screen, columns: func() int { return columns }, prompt: func() string { return "firn> " },
		schema: tables{"events": {"stream", "status", "revision", "किरण"}, "orders": {"total"}}, timeout: time.Hour,
	}, t, screen}
}

// run returns what the keys make the prompt run, and fails if they end it.
func (e testEditor) run(pieces ...string) (all []string) {
	e.t.Helper()
	in := reads(slices.Clone(pieces))
	e.keyboard.in = &in
	for {
		inputs, err := e.read(e.t.Context())
		if errors.Is(err, errNoMoreKeys) {
			return all
		}
		if err != nil {
			e.t.Fatalf("%.200q ended the prompt: %v", pieces, err)
		}
		all = append(all, inputs...)
	}
}

func (e testEditor) want(pieces []string, want ...string) {
	e.t.Helper()
	if got := e.run(pieces...); !slices.Equal(got, want) {
		e.t.Errorf("%+.200q ran %+.200q, want %+.200q", pieces, got, want)
	}
}

func (e testEditor) wantShown(text string, want bool) {
	e.t.Helper()
	if strings.Contains(e.screen.String(), text) != want {
		e.t.Errorf("%q is shown: %v, want %v; the screen ends with %q", text, !want, want,
			e.screen.String()[max(0, e.screen.Len()-300):])
	}
}

var scripts = []string{
	"किरण", "क्\u200dष", "สวัสดี", "山田", "한글", "\u1112\u1161\u11ab", "مَرْحَبًا", "می\u200cخواهم", "שָׁלוֹם\u200f",
	"e\u0301\u0323", "\u0301", "👩🏽\u200d💻", "❤\ufe0f", "1\ufe0f\u20e3", "🏳\ufe0f\u200d🌈", "🇩🇪🇯🇵", "\u200d",
	"\ufffd", "\u00a0", "\ufeff", "\u0085\u009b", "\u2028", "\ue000", "𝐀─", "\U0010ffff",
}

func TestEveryScriptRunsAsTyped(t *testing.T) {
	for _, columns := range []int{80, 0, 1, 7, 22} {
		for _, text := range scripts {
			e, want := newTestEditor(t, columns), "select '"+text+"%'"
			e.want([]string{want + ";\r"}, want)
			e.want(strings.Split(want+";\r", ""), want)
			e.want(bytewise(want+";\r"), want)
			e.want(bytewise(marked(want+";")+"\r"), want)
			e.want(bytewise("select '%';"+strings.Repeat(keys.Left, 3)+text+"\r"), want)
			e.want([]string{want + text + strings.Repeat(keys.Backspace, len([]rune(text))) + ";\r"}, want)
			e.want([]string{"1;\r", keys.Up, keys.Up, "\r"}, "1", want)
			e.want([]string{"2;\r", keys.CtrlR, text + "%", "\r", "\r"}, "2", want)
			e.want([]string{want, keys.CtrlU, keys.CtrlY, ";\r"}, want)
			e.wantShown("internal error", false)
		}
	}
}

func TestKeys(t *testing.T) {
	for name, test := range map[string]struct{ keys, want string }{ // | divides reads, and inputs
		"lines":                    {"select\r1\n+\r\n2\r|\n;\r", "select\n1\n+\n2\n"},
		"empty lines":              {"\r\r'a\r\rb';\r", "'a\n\nb'"},
		"comment":                  {"/* a\rb\r*/\r\\d\r", `\d`},
		"quit in a statement":      {"select\r1\r\\q\r", `\q`},
		"earlier lines":            {"elect\r1|\x1b[A|\x01|s|\x05|;\r", "select\n1"},
		"recalled lines":           {"a\rb;\r|\x1bOA|\r", "a\nb|a\nb"},
		"Ctrl-C":                   {"select\r'a\x03b;\r", "b"},
		"Ctrl-D in a statement":    {"a\r\x04bc\x02\x04;\r", "a\nb"},
		"Escape":                   {"a;|\x1b|\r|\x1b|select;\r", "a|select"},
		"Alt-T":                    {"\x1bt|a;\r", "a"},
		"Alt-Backspace":            {"a b|\x1b\x7f|c;\r", "a c"},
		"unmarked tabs":            {"sel\t'\t';\r\tb;\r", "sel\t'\t'|b"},
		"a read that ends at tab":  {strings.Repeat(" ", 99) + "sel\t|1;\r", "sel\t1"},
		"a tab in a string":        {"'a\t|b''|\t|' 'c' rev|\t|;\r", "'a\tb''\t' 'c' revision"},
		"editing a match":          {"123;\r|\x12|12|\x1b[D|\x1b[D|9|\r", "123|1293"},
		"Escape takes a match":     {"123;\r|\x12|12|\x1b|\r", "123|123"},
		"a search without a match": {"a;\r|bd\x02|\x12|z|\r|c|\x05;\r", "a|bcd"},
		"Ctrl-V":                   {"'|\x16|\t|';\r", "'\t'"},
		"marked paste":             {marked("a;\r\nsel\t\rb;\r") + "|\r", "a|sel\t\nb"},
		"marked paste waits":       {marked("a;\nb;\n") + "|\x03", ""},
		"marked paste in mid-line": {"ad;\x02\x02" + marked("b\nc") + "!\r", "ab\nc!d"},
		"marked paste ends input":  {"a\r" + marked("b;\n") + "\r", "a\nb"},
		"marked control codes":     {marked("'\x03\x04\x1b[A';") + "\r", "'\x03\x04\x1b[A'"},
		"completion":               {"sum(REV|\t|) किर|\t|;\r", "sum(revision) किरण"},
		"completion across lines":  {"from\r|o|\t|;\r", "from\norders"},
		"completion of a prefix":   {"dis|\t| exc|\t| e.s|\t|;\r", "distinct except e.st"},
	} {
		t.Run(name, func(t *testing.T) {
			want := strings.FieldsFunc(test.want, func(r rune) bool { return r == '|' })
			newTestEditor(t, 80).want(strings.Split(test.keys, "|"), want...)
		})
	}
}

func TestBracketAfterEscapeAndAPauseIsText(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for pause, want := range map[time.Duration]string{time.Second: "'a[Db'", time.Millisecond: "'b'a"} {
			in, typist := io.Pipe()
			go func() {
				_, _ = io.WriteString(typist, "'a\x1b")
				time.Sleep(pause)
				_, _ = io.WriteString(typist, "[Db'\x05;\r")
			}()
			e := newTestEditor(t, 80)
			e.keyboard = keyboard{in: in, gapMax: sequenceGapMax}
			if got, err := e.read(t.Context()); err != nil || !slices.Equal(got, []string{want}) {
				t.Errorf("after %v, %q ran (%v), want %q", pause, got, err, want)
			}
		}
	})
}

func TestScreen(t *testing.T) {
	e := newTestEditor(t, 30)
	long := strings.Repeat("long ", 20)
	e.run("สวัสดี")
	e.wantShown("\x1b[7Gสวัสดี\x1b[0K", true)
	e.run(long+"\r", marked("\x1b[2J\n"), "e.st", "\t")
	e.wantShown("firn> "+long+"\r\n", true)
	e.wantShown("   -> ^[[2J\r\n", true)
	e.wantShown("\r\nstatus stream\r\n", true)
	e.wantShown("\x1b[6n", false) // not every terminal answers where its cursor is
}

func TestResize(t *testing.T) {
	e, sizes := newTestEditor(t, 0), 0
	e.columns = func() int { sizes++; return sizes * 7 % 50 }
	text := strings.Repeat("山a", 40)
	e.want(strings.Split(text+keys.CtrlR+"a"+keys.CtrlG+";\r", ""), text)
}

func TestInvalidTextIsRefused(t *testing.T) {
	for _, text := range []string{"'caf\xe9'\r1;", "'\xff';", "'\xed\xa0\x80';", "'\xe6\x97';", marked("'a\x00b';")} {
		for _, pieces := range [][]string{{text + "\r"}, bytewise(text + "\r")} {
			e := newTestEditor(t, 80)
			e.want(pieces)
			e.wantShown("not UTF-8", true)
			e.want([]string{keys.Up, "'\ufffd';\r"}, "'\ufffd'")
		}
	}
	newTestEditor(t, 80).want([]string{"a\xff", keys.Backspace, ";\r"}, "a")
}

func TestLargePastes(t *testing.T) {
	allocated := func(text string, statements int) uint64 {
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		got := newTestEditor(t, 80).run(text + "\r")
		runtime.ReadMemStats(&after)
		text = strings.TrimSuffix(strings.TrimPrefix(text, pasteStart), pasteEnd)
		if len(got) != statements || strings.Join(got, ";")+";" != text {
			t.Errorf("%.30q ran as %d other statements", text, len(got))
		}
		return after.TotalAlloc - before.TotalAlloc
	}
	const size = 100_000
	for _, unit := range []string{"日", "a\tकि", "select 1, 2, 3, 4, 5,\n", "select 1;"} {
		text := strings.Repeat(unit, size/len(unit)) + "1;"
		for _, paste := range []string{text, marked(text)} {
			// Work on the whole text for each character, line or statement would take gigabytes.
			if bytes := allocated(paste, strings.Count(text, ";")); bytes > 3000*size {
				t.Errorf("%.30q allocated %d bytes", paste, bytes)
			}
		}
	}
}

func TestLongLineWithTabsCanBeEdited(t *testing.T) {
	text := strings.Repeat("a\t", 20_000)
	newTestEditor(t, 80).want([]string{text + "\r", keys.Up, keys.CtrlA, "b", keys.CtrlE, ";\r"}, "b"+text+"\n")
}

func TestRandomEditsRunAsTyped(t *testing.T) {
	random := rand.New(rand.NewPCG(testenv.Seed(t), 0))
	for range 100 {
		var typed string
		var before, after []rune
		for range 30 {
			switch text, action := scripts[random.IntN(len(scripts))], random.IntN(8); {
			case action == 0 && len(before) > 0:
				typed, before = typed+keys.Backspace, before[:len(before)-1]
			case action <= 2 && len(before) > 0:
				typed, before, after = typed+keys.Left, before[:len(before)-1], slices.Insert(after, 0, before[len(before)-1])
			case action == 3 && len(after) > 0:
				typed, before, after = typed+keys.Right, append(before, after[0]), after[1:]
			case action == 4:
				typed, before = typed+marked(text+"\t"), append(before, []rune(text+"\t")...)
			default:
				typed, before = typed+text, append(before, []rune(text)...)
			}
		}
		var pieces []string
		for typed = "'" + typed + keys.End + "';\r"; typed != ""; {
			n := min(len(typed), 1+random.IntN(20))
			pieces, typed = append(pieces, typed[:n]), typed[n:]
		}
		e := newTestEditor(t, random.IntN(100))
		e.want(pieces, "'"+string(before)+string(after)+"'")
		e.wantShown("internal error", false)
	}
}

// allKeys has every control key but Ctrl-D, every key with Alt, and common escape sequences.
func allKeys() (all []string) {
	for b := range rune(128) {
		if b != '\x04' && (b < ' ' || b == '\x7f') {
			all = append(all, string(b))
		}
		if b != '\x04' {
			all = append(all, "\x1b"+string(b))
		}
	}
	for _, final := range "ABCDEFHIOPQRSZ" {
		for _, start := range []string{"[", "O", "[[", "[1;2", "[1;3", "[1;5", "\x1b["} {
			all = append(all, "\x1b"+start+string(final))
		}
	}
	for n := range 25 {
		all = append(all, fmt.Sprintf("\x1b[%d~", n), fmt.Sprintf("\x1b[%d;5~", n))
	}
	return append(all, pasteEnd, marked(""), "\x1b[<0;1;1M", "\x1b[?1;2c", "\x1bé")
}

func TestNoKeyEndsThePrompt(t *testing.T) {
	const discard = keys.CtrlC + keys.CtrlC // the first may only end a search
	for _, key := range allKeys() {
		for _, line := range []string{"", "a", "select 山田 कि", "a b" + keys.CtrlA, "a\r"} {
			e := newTestEditor(t, 20)
			if got := e.run(line, key, key, discard, "1;\r"); !slices.Equal(got, []string{"1"}) {
				t.Errorf("after %q and %q, the prompt ran %q", line, key, got)
			}
			e.wantShown("internal error", false)
		}
	}
	random := rand.New(rand.NewPCG(testenv.Seed(t), 0))
	all := slices.Concat(allKeys(), scripts, scripts, []string{";\r", " "}, bytewise("\x01\x02\x06\x0b\x10\x14\x17\x19\x1f"))
	for range 30 {
		pieces := make([]string, 300)
		for i := range pieces {
			pieces[i] = all[random.IntN(len(all))]
		}
		newTestEditor(t, random.IntN(40)).run(pieces...)
	}
}

func TestUnknownSequencesInsertNothing(t *testing.T) {
	for _, key := range []string{"\x00", "\x1c", "\x1bt", "\x1b[15~", "\x1b[1;2R", "\x1bOP", "\x1b[[A", "\x1b[Z"} {
		newTestEditor(t, 80).want([]string{"a" + key + "b;\r"}, "ab")
	}
}

func TestPanicOfTheLibraryKeepsTheLine(t *testing.T) {
	e := newTestEditor(t, 80)
	e.want([]string{"a\rbdc", keys.CtrlT, keys.CtrlUnderbar, ";\r"}, "a\nbcd")
	e.wantShown("internal error", true)
}

func TestEnd(t *testing.T) {
	e := newTestEditor(t, 80)
	e.keyboard.in = &reads{keys.CtrlD}
	if _, err := e.read(t.Context()); !errors.Is(err, io.EOF) {
		t.Errorf("Ctrl-D returned %v", err)
	}
	for _, typed := range []string{"a", keys.CtrlR, keys.CtrlV, "\x1b[", "\xe6", pasteStart} {
		in, out := io.Pipe()
		e := newTestEditor(t, 80)
		e.keyboard.in = in
		ctx, cancel := context.WithCancel(t.Context())
		go func() {
			_, _ = io.WriteString(out, typed)
			cancel()
		}()
		if _, err := e.read(ctx); !errors.Is(err, io.EOF) {
			t.Errorf("after %q, the end of the context returned %v", typed, err)
		}
		_ = out.Close()
	}
}
