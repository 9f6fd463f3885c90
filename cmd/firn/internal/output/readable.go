package output

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/dustin/go-humanize"

	"github.com/firndb/firn/cmd/firn/internal/textwidth"
	"github.com/firndb/firn/internal/encoding/jsonline"
)

// Deleted says whether a version of a definition deletes it. Scripts know the field as "ended".
func Deleted(v bool) Field { return Bool("ended", v).Titled("deleted") }

// Titled gives a field another name on a terminal and in a wide list. Layouts use that name.
func (f Field) Titled(title string) Field {
	f.title = title
	return f
}

// Elapsed shows the field "elapsed_ms" rounded, and with its unit.
func Elapsed(milliseconds float64) Field {
	d, unit := time.Duration(milliseconds*float64(time.Millisecond)), time.Microsecond
	if d >= time.Second {
		unit = 10 * time.Millisecond
	} else if d >= time.Millisecond {
		unit = 100 * time.Microsecond
	}
	return Text("elapsed_ms", d.Round(unit).String()).Titled("elapsed")
}

func (f Field) label() string { return cmp.Or(f.title, f.name) }

// isTime is false for a time whose text a command has replaced.
func (f Field) isTime() bool { return !f.time.IsZero() && f.Text == jsonline.FormatTime(f.time) }

// withUnit returns the text, which for a number of bytes has a unit. Sizes are known by their
// names, because nodes send statistics that this program has never heard of.
func (f Field) withUnit() string {
	isSize := slices.Contains(strings.Split(f.name, "_"), "bytes") || slices.Contains([]string{"disk_free", "copied", "shared"}, f.name)
	if n, err := strconv.ParseUint(string(f.json), 10, 64); isSize && err == nil {
		return humanize.IBytes(n)
	}
	return f.Text
}

// inList returns a value as a list on a terminal shows it.
func (p *Printer) inList(f Field) string {
	if !f.isTime() || p.layout == (Layout{}) {
		return f.withUnit()
	}
	now := p.Now()
	if p.layout.storeClock && p.StoreAhead != nil {
		now = now.Add(p.StoreAhead())
	}
	if !p.Follows {
		return age(f.time, now)
	}
	// An age would become wrong while it is on the screen.
	if day := f.time.UTC().Format(time.DateOnly); day != now.UTC().Format(time.DateOnly) {
		return day
	}
	return f.time.UTC().Format(time.TimeOnly) + "Z"
}

// age says how far t is from now, in the largest unit that fits twice.
func age(t, now time.Time) string {
	const minute, hour, day, year = 60, 3600, 86400, 365 * 86400
	format, seconds := "%d%s ago", (now.UnixMilli()-t.UnixMilli())/1000 // a Duration ends at 292 years
	if seconds < 0 {
		format, seconds = "in %d%s", -seconds
	}
	for _, unit := range []struct {
		name    string
		seconds int64
	}{{"y", year}, {"d", day}, {"h", hour}, {"m", minute}, {"s", 1}} {
		if seconds >= 2*unit.seconds {
			return fmt.Sprintf(format, (seconds+unit.seconds/2)/unit.seconds, unit.name)
		}
	}
	return "just now"
}

// Timestamp writes the time in a line of a log or a trace: on a terminal, without fractions of a second.
func (p *Printer) Timestamp(t time.Time) string {
	if p.Fits() {
		return t.UTC().Format(time.RFC3339)
	}
	return jsonline.FormatTime(t)
}

// Wrap breaks a sentence between words, if tables are fitted to a terminal.
func (p *Printer) Wrap(line string) string {
	if !p.Fits() || textwidth.Of(line) <= p.Width {
		return line
	}
	text := strings.TrimLeft(line, " ")
	indent := line[:len(line)-len(text)]
	return indent + strings.Join(textwidth.Wrap(text, p.Width-len(indent)-gap), "\n"+textwidth.Pad(indent, len(indent)+gap))
}

// fitField returns the lines of an object's field on a terminal. Nothing is cut. Times stay exact,
// because people copy them to --at, and so does JSON.
func (p *Printer) fitField(f Field, nameWidth int) string {
	prefix, text := textwidth.Pad(f.label(), nameWidth+1), p.Shown(f.name, f.withUnit())
	if strings.ContainsAny(text, "\n\"'") { // a line break would change what is quoted
		return prefix + text
	}
	return textwidth.Hang(prefix, text, p.Width)
}
