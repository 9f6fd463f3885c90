//go:build integration

package file

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/text/encoding/unicode"
)

func sample(t testing.TB, name string) string {
	t.Helper()
	b, err := os.ReadFile(filepath.Join("testdata/samples", name))
	if err != nil {
		t.Fatal(err)
	}
	return string(b)
}

func utf16(text string, order unicode.Endianness, bom unicode.BOMPolicy) string {
	text, _ = unicode.UTF16(order, bom).NewEncoder().String(text)
	return text
}

func wantRefused(t *testing.T, content, words string) {
	t.Helper()
	got := imported(t, content)
	if strings.Count(got, "\n") != 1 || !strings.Contains(got, "nothing was stored") || !strings.Contains(got, words) {
		t.Errorf("want one message with %q, got:\n%.500s", words, got)
	}
}

func TestCompression(t *testing.T) {
	want := imported(t, sample(t, "cloudevents.json"))
	for _, suffix := range []string{"gz", "zst", "bz2", "xz", "zip"} {
		content := sample(t, "cloudevents.json."+suffix)
		if got := imported(t, content); got != want || !strings.Contains(got, "Łukasz") {
			t.Errorf("%s:\n%swant\n%s", suffix, got, want)
		}
		damaged := []byte(content)
		damaged[len(damaged)/2] ^= 1
		wantRefused(t, string(damaged), "")
		for n := 8; n < len(content); n += 23 {
			if got := imported(t, content[:n]); !strings.Contains(got, "cannot be read") {
				t.Errorf("%s cut off after %d bytes:\n%s", suffix, n, got)
			}
		}
	}
	wantRefused(t, sample(t, "two.zip"), "unzip -p FILE cloudevents.json | firn import -")
	wantRefused(t, sample(t, "cloudevents.tgz"), "a tar archive")
}

func TestEncodings(t *testing.T) {
	const header, row = "stream,type,data\n", "order-1,Zoë😀,1\n"
	const text = header + row + row
	want := imported(t, text)
	for name, content := range map[string]string{
		"BOM":      "\uFEFF" + text,
		"joined":   "\uFEFF" + header + row + "\uFEFF" + header + row,
		"CRLF":     strings.ReplaceAll(text, "\n", "\r\n"),
		"CR":       strings.ReplaceAll(text, "\n", "\r"),
		"UTF-16LE": utf16(text, unicode.LittleEndian, unicode.UseBOM),
		"UTF-16BE": utf16(text, unicode.BigEndian, unicode.UseBOM),
	} {
		got := strings.TrimPrefix(imported(t, content), "! firn: repeated headers and footers are skipped: 1, the first at -:3\n")
		if got != want || strings.Count(got, "Zoë😀") != 2 {
			t.Errorf("%s:\n%swant\n%s", name, got, want)
		}
	}
	wide := utf16(text, unicode.LittleEndian, unicode.UseBOM)
	wantRefused(t, header+"a,T,1\na,Z\xfcrich,1\n", "-:3:4: nothing was stored: the byte 0xFC is not UTF-8")
	wantRefused(t, text+strings.Repeat("a,T,1\n", 30_000)+"a,Z\xfcrich,1\n", "-:30004:4: nothing was stored: the encodings are mixed")
	wantRefused(t, text+wide[2:], "-:4:2: nothing was stored: the encodings are mixed")
	wantRefused(t, text+wide, "-:4:1: nothing was stored: the encodings are mixed")
	wantRefused(t, wide+"order-1,OrderWasPlaced,12345\n", "-:4:1: nothing was stored: the encodings are mixed")
	wantRefused(t, wide+"\x00\xd8a\x00", "a corrupt character")
	wantRefused(t, wide[2:], "iconv -f UTF-16LE")

	long := header + `a,T,"""` + strings.Repeat("€", bufferBytes) + `"""`
	if got := imported(t, long); strings.Count(got, "€") != bufferBytes {
		t.Errorf("a long line: %.200s", got)
	}
}

// FuzzFile checks that no content makes an import crash.
func FuzzFile(f *testing.F) {
	for _, name := range []string{"cloudevents.json", "kcat.ndjson", "kurrentdb.ndjson"} {
		f.Add(sample(f, name))
	}
	f.Add("event_id,event_type,data,created_at,valid_at,stream\n1,T,--- {:a: [1]},2020-01-01,,a\n")
	f.Add("stream\ttype\tdata\tversion\na\tT\t{\"a\":\"\\\\n\"}\t\\N\n")
	f.Add("CreateTime:1\ttype:T\tk\t{}\n")
	f.Fuzz(func(t *testing.T, content string) { imported(t, content) })
}

func TestLargeWindows(t *testing.T) {
	wantRefused(t, sample(t, "long.csv.zst"), "try: zstd -dc --long=31 FILE | firn import -")
	wantRefused(t, sample(t, "long.csv.xz"), "try: xz -dc FILE | firn import -")
}

func TestTimeFormatsThatAreRefused(t *testing.T) {
	for _, format := range []string{"dd.MM.yyyy", "%d.%m", "%F %I:%M", "%F %T %Z", "%F %T:%f"} {
		if got := imported(t, "stream,type,data\n", "--time-format", format); !strings.Contains(got, "is not a valid time format; write it like") {
			t.Errorf("%s: %s", format, got)
		}
	}
}
