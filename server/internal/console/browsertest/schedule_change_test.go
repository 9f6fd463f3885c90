package browsertest

import (
	"strings"
	"testing"

	"github.com/chromedp/chromedp/kb"
)

const scheduleProblem = "main > .bad[role=alert]:not([hidden])"

func TestScheduleChanges(t *testing.T) {
	b := tab{t, startCluster(t, "--test-clock"), startBrowser(t)}
	b.use(desktop)
	step := func(name string, test func(tab)) {
		t.Run(name, func(t *testing.T) { test(tab{t, b.cluster, b.ctx}) })
	}
	step("a time in the past asks first", testMoveIntoThePast)
	step("a time that passes asks again", testDueTimePasses)
	step("a colleague's move asks again", testColleagueMoves)
	step("firings outdate no plan", testFrequentSchedule)
	step("edit", testEditSchedule)
	step("the Next tile breaks no word", testNextTile)
}

func (b tab) openNewSchedule(key string, flags ...string) {
	b.Helper()
	shell(b.T, `key=$1; shift; firn schedule create "$key" --stream "$key-1" --type Due "$@"`, append([]string{key}, flags...)...)
	b.open("schedule?key=" + key)
}

// retype replaces the text of a field.
func (b tab) retype(selector, text string) {
	b.Helper()
	b.until(`(e => (e.focus(), e.select(), e == document.activeElement))(document.querySelector(%q))`, selector)
	b.press(selector, kb.Backspace+text)
}

func (b tab) wantValue(selector, value string) {
	b.Helper()
	b.until(`document.querySelector(%q).value == %q`, selector, value)
}

func (b tab) wantScheduleToShow(key, want string) {
	b.Helper()
	if got := shell(b.T, `firn schedule show "$1" -o json`, key); !strings.Contains(got, want) {
		b.Errorf("the schedule is %s; want %s", got, want)
	}
}

func testMoveIntoThePast(b tab) {
	b.openNewSchedule("past", "--due", "1d")
	b.press("#due", "soon"+kb.Enter)
	b.until(`document.querySelector(%q).textContent.startsWith('due "soon" is not a valid due time')`, scheduleProblem)
	b.wantValue("#due", "soon")
	b.retype("#due", "2090-03-01"+kb.Enter)
	b.sees("#details", "2090-03-01") // the future needs no question

	b.press("#due", "2020-03-01"+kb.Enter)
	b.sees("#question h1", "past, and fire it at once?")
	b.sees("#new-due", "2020-03-01 00:00:00 UTC")
	b.activate("#back")
	b.wantValue("#due", "2020-03-01")
	b.retype("#due", "-2h"+kb.Enter)
	b.sees("#question h1", "fire it at once?")
	b.wantScheduleToShow("past", "2090-03-01")
	b.activate("#confirm")
	b.sees(".heading .badge", "fired")
}

func testDueTimePasses(b tab) {
	b.openNewSchedule("late", "--every", "30d")
	b.press("#due", "1h"+kb.Enter)
	b.sees("#new-due", "counts its interval from the new time")
	shown := b.text("#new-due time")
	shell(b.T, "firn clock advance 2h")
	b.activate("#confirm")
	b.sees("#outdated", "would fire at once")
	b.sees("#question h1", "fire it at once?")
	b.sees("#new-due time", shown)
	b.activate("#confirm")
	b.sees("#details", "1 time, last for "+shown)
}

func testColleagueMoves(b tab) {
	b.openNewSchedule("shared", "--due", "1d")
	b.press("#due", "2091-01-01")
	eval[bool](b, `document.activeElement.blur(); true`)
	shell(b.T, "firn schedule move shared --due 2092-01-01")
	b.sees("#details", "2092-01-01")
	b.wantValue("#due", "2091-01-01")
	b.activate("#move")
	b.sees("#outdated", "has been moved")
	b.sees("#new-due", "2091-01-01 00:00:00 UTC, instead of 2092-01-01")
	b.activate("#confirm")
	b.sees("#details", "2091-01-01")

	b.activate("#cancel")
	b.sees("#question h1", "Cancel the schedule shared?")
	shell(b.T, "firn schedule create shared --due 2093-01-01 --stream shared-1 --type Other")
	b.activate("#confirm")
	b.sees("#outdated", "replaced")
	b.sees("#question", "2093-01-01")
	b.activate("#back")
	b.sees("#scheduled", "Other")
	shell(b.T, "firn schedule move shared --due now")
	b.sees(".heading .badge", "fired")
	b.until(`!document.querySelector("#move, #cancel")`)
}

func testFrequentSchedule(b tab) {
	confirmAfterFirings := func(question string) {
		b.sees("#question h1", question)
		shell(b.T, "firn clock advance 10s")
		b.activate("#confirm")
	}
	b.openNewSchedule("tick", "--every", "2s")
	b.retype("#every", "3s"+kb.Enter)
	confirmAfterFirings("Edit")
	b.sees("#repeats", "every 3s")
	b.activate("#cancel")
	confirmAfterFirings("Cancel")
	b.sees(".heading .badge", "cancelled")

	b.openNewSchedule("tock", "--every", "2s")
	b.press("#due", "2090-01-01"+kb.Enter)
	confirmAfterFirings("Move")
	b.sees("#details #firings", "2090-01-01 00:00:02")
}

func testEditSchedule(b tab) {
	b.openNewSchedule("bill", "--cron", "0 6 * * *", "--time-zone", "Europe/Zurich", "--due", "2097-03-29", "--unless-has", "Closed")
	b.sees("#firings", "Sat 2097-03-30 06:00:00 +01:00Sun 2097-03-31 06:00:00 +02:00")
	b.audit("schedule-recurring")
	for _, wrong := range []struct{ field, text, problem, right string }{
		{"#zone", "Zurich", "not a known time zone", "Europe/Zurich"},
		{"#until", "2020-01-01", "after its end", "2098-01-01"},
		{"#cron", "0 25 * * *", "not a valid cron expression", "30 2 31 * *"},
	} {
		b.retype(wrong.field, wrong.text+kb.Enter)
		b.sees(scheduleProblem, wrong.problem)
		b.wantValue(wrong.field, wrong.text)
		b.retype(wrong.field, wrong.right)
	}
	b.press("#start", "2097-03-01"+kb.Enter)
	b.sees("#question #firings", "Sun 2097-03-31 03:00:00 +02:00Fri 2097-05-31 02:30:00 +02:00")
	b.sees("#warning", "31")
	b.audit("schedule-edit")

	shell(b.T, "firn schedule create bill --cron '0 7 * * *' --time-zone Europe/Zurich --stream bill-1 --type Due --unless-has Closed")
	b.activate("#confirm")
	b.sees("#outdated", "edited")
	b.sees("#question", "It repeats 0 7 * * *")
	b.activate("#back")
	b.wantValue("#cron", "30 2 31 * *")
	b.activate("#edit")
	b.activate("#confirm")
	b.sees("#repeats", "30 2 31 * * in Europe/Zurich")
	b.sees("#contents", "Closed")

	b.press("#due", "2097-06-01"+kb.Enter)
	b.sees("#new-due", "skips all firings before then. After that it returns to the times of its cron expression")
	b.sees("#firings", "Sat 2097-06-01 00:00:00 +02:00Wed 2097-07-31 02:30:00 +02:00")
}

func testNextTile(b tab) {
	shell(b.T, "firn schedule pause; firn schedule create overdue --due -59m --stream overdue-1 --type Due")
	b.open("schedules")
	b.press("#times", kb.ArrowDown)
	b.sees(".tile time", "UTC+05:30")
	b.sees("#summary", "overdue")
	for _, width := range []int64{390, 320} {
		b.use(display{width, "light"})
		broken := eval[[]string](b, `[...document.querySelectorAll(".tile :is(strong, time)")].flatMap(({firstChild: text}) =>
			[...text.data.matchAll(/\S+/g)].filter(m => {
				const word = new Range(), tile = text.parentElement.closest(".tile");
				word.setStart(text, m.index);
				word.setEnd(text, m.index + m[0].length);
				return word.getClientRects().length > 1 || word.getBoundingClientRect().right > tile.getBoundingClientRect().right;
			}).map(m => m[0]))`)
		if len(broken) > 0 {
			b.Errorf("at %d pixels, these words are broken or cut off: %q", width, broken)
		}
	}
}
