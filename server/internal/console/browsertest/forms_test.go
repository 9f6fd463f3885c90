package browsertest

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
)

// TestForms has somebody else act between what a form shows and its confirmation, and interrupts its user.
func TestForms(t *testing.T) {
	b := tab{t, startCluster(t), startBrowser(t)}
	b.use(desktop)
	step := func(name string, test func(tab)) {
		t.Run(name, func(t *testing.T) { test(tab{t, b.cluster, b.ctx}) })
	}
	step("colleague's version", testColleaguesVersion)
	step("taken name", testTakenName)
	step("back and reload", testBackAndReload)
	step("network cut", testNetworkCut)
	step("rewind becomes a skip", testRewindBecomesSkip)
	step("dropped meanwhile", testDroppedMeanwhile)
	step("stale revision", testStaleRevision)
	step("token ends", testTokenEnds)
}

const tally = "fold: tally\ncategory: tally\non: {Noted: merge}\n"

func (b tab) defineTally(comment string) {
	b.Helper()
	shell(b.T, `printf %s "$1" | firn fold create -`, tally+comment)
}

func (b tab) hasText(text string) {
	b.Helper()
	b.until(`document.querySelector("textarea").value == %q && %s`, text, inEditor(".cm-content"))
}

// replacePage runs a script that leaves the page, and waits for the next one.
func (b tab) replacePage(script string) {
	b.Helper()
	eval[bool](b, "window.leaving = true; addEventListener('pageshow', () => { window.leaving = false }); setTimeout(() => %s); true", script)
	b.until("!window.leaving")
}

func testColleaguesVersion(b tab) {
	b.defineTally("")
	b.open("definition?kind=folds&name=tally")
	b.defineTally("# theirs")
	b.activate("#edit")
	b.sees("#newer", "# theirs")
	b.rewrite(tally + "# mine")
	b.activate("#try")
	b.sees("#plan", "# mine")
	b.sees("#conflict", "version 2")
	b.audit("editor-conflict")

	b.activate("#save")
	b.sees("main", "replaces version 2")
	b.defineTally("# later")
	b.activate("#confirm")
	b.sees("#newer", "# later")
	b.hasText(tally + "# mine")
	b.activate("#save")
	b.activate("#confirm")
	b.sees("[aria-current=true]", "Version 4")
}

func testTakenName(b tab) {
	b.open("editor?kind=folds")
	b.rewrite(tally)
	b.activate("#save")
	b.sees("main > [role=alert]:not([hidden])", "there is a fold named tally already")
}

func testBackAndReload(b tab) {
	const typed = tally + "# typed"
	b.open("editor?kind=folds&name=tally")
	b.rewrite(typed)
	b.replacePage("location.reload()")
	b.hasText(typed)
	b.activate("#try")
	b.sees("#plan", "# typed")
	b.activate("#save")
	b.sees("h1", "Save the fold")

	b.defineTally("# unseen")
	b.replacePage("history.back()")
	b.hasText(typed)
	b.replacePage("history.back()")
	b.hasText(typed)
	b.activate("#save")
	b.sees("#newer", "# unseen") // the text is still based on the older version

	b.replacePage("location.reload()")
	b.activate("#discard")
	b.hasText(tally + "# unseen")

	b.until(`!document.querySelector("#conflict")`)

	b.open("editor?kind=views")
	b.rewrite("# first")
	b.open("definitions")
	b.activate("#new-view")
	b.rewrite("# second")
	b.replacePage("history.go(-2)")
	b.hasText("# first")

	shell(b.T, "firn schedule create daily --cron '0 9 * * *' --time-zone UTC --due 2097-03-29 --stream day-1 --type Began --data {}")
	b.open("schedule?key=daily")
	b.press("#until", "2099-01-01")
	shell(b.T, "firn schedule create daily --cron '0 10 * * *' --time-zone UTC --stream day-1 --type Began --data {}")
	b.replacePage("location.reload()")
	b.until(`document.querySelector("#until").value == "2099-01-01" && document.querySelector("#cron").value == "0 10 * * *"`)

	b.openQuery("SELECT 1", "")
	b.ask("SELECT 2")
	b.rewrite("SELECT 'unsent'")
	eval[bool](b, "history.back(); true")
	b.hasText("SELECT 1")
	eval[bool](b, "history.forward(); true")
	b.hasText("SELECT 'unsent'")
}

func testNetworkCut(b tab) {
	const typed = tally + "# cut"
	b.open("editor?kind=folds&name=tally")
	b.rewrite(typed)
	b.activate("#save")
	b.sees("h1", "Save the fold")
	b.cut.Store(true)
	b.activate("#confirm")
	b.until(`location.protocol == "chrome-error:"`)
	b.cut.Store(false)
	run(b, chromedp.Reload())
	b.sees("[aria-current=true]", "Version 6")

	b.open("append?stream=cut-1")
	b.press("#type", "Cut"+kb.Enter)
	b.sees("h1", "Append Cut to cut-1?")
	b.cut.Store(true)
	b.activate("#confirm")
	b.until(`location.protocol == "chrome-error:"`)
	b.cut.Store(false)
	b.replacePage("history.back()")
	b.until(`document.querySelector("#type").value == "Cut"`)
	b.activate("#send")
	b.activate("#confirm")
	b.sees("main", "As of revision 0")
	if events := shell(b.T, "firn read cut-1"); strings.Count(events, "\n") != 1 {
		b.Errorf("want one event; got %s", events)
	}
}

func testRewindBecomesSkip(b tab) {
	shell(b.T, `for n in 1 2 3 4; do firn append tape-1 --type Noted --data {}; done
		firn group create tape --stream tape-1; firn consume tape --until-caught-up`)
	var third struct{ Position json.Number }
	must(b.T, json.Unmarshal([]byte(shell(b.T, "firn read tape-1 | sed -n 3p")), &third))
	b.open("rewind?group=tape&to=@" + third.Position.String())
	b.sees("h1", "deliver 1 event again")
	shell(b.T, "firn group rewind tape --to start")
	b.activate("#confirm")
	b.sees("#outdated", "nothing was done")
	b.sees("h1", "skip 3 events?")
	b.audit("skip")
	b.activate("#confirm")
	b.sees("#outcome", "Moved the group forward")
}

func testDroppedMeanwhile(b tab) {
	shell(b.T, `for n in 1 2; do firn append mail-$n --type Sent --data {}; done
		firn group create mail --category mail --max-attempts 1; firn consume mail --exec 'exit 1' --until-caught-up || true`)
	b.open("group?name=mail")
	b.activate(`#parked a[href*="do=replay&position"]`)
	b.sees("#named", "Sent, revision 0 of mail-1")
	shell(b.T, "firn group drop mail --stream mail-1")
	b.activate("#confirm")
	b.sees("#outdated", "nothing was done")
	b.sees("h1", "Nothing to replay")

	b.open("parked?group=mail&do=drop&all=1")
	b.sees("#named", "mail-2")
	b.activate("#confirm")
	b.sees("#outcome", "Dropped 1 event")
	b.replacePage("location.reload()")
	b.until(`document.querySelector("#parked") && !document.querySelector("#outcome")`)
}

func testStaleRevision(b tab) {
	b.open("append?stream=tape-1")
	b.press("#type", "Late")
	b.press("#tags", "customer:5, vip"+kb.Enter)
	b.sees("h1", "Append Late to tape-1?")
	b.audit("append-question")
	shell(b.T, "firn append tape-1 --type Noted --data {}")
	b.activate("#confirm")
	b.sees("main > [role=alert]:not([hidden])", "nothing was appended")
	eval[bool](b, `document.querySelector("#expect").select(); true`)
	b.press("#expect", "4"+kb.Enter)
	b.activate("#confirm")
	b.sees("main", "As of revision 5")
	if last := shell(b.T, "firn read tape-1 | tail -n 1"); !strings.Contains(last, `["customer:5","vip"]`) {
		b.Errorf("want two tags; got %s", last)
	}
}

func testTokenEnds(b tab) {
	addAdmin := func(name, by string) string {
		var user struct{ Token string }
		must(b.T, json.Unmarshal([]byte(shell(b.T, `FIRN_TOKEN="$2" firn user create "$1" --role admin`, name, by)), &user))
		return user.Token
	}
	boss := addAdmin("boss", "")
	b.open("editor?kind=folds&name=tally")
	b.press("#token", addAdmin("ann", boss)+kb.Enter)
	const typed = tally + "# signed out"
	b.rewrite(typed)

	shell(b.T, `FIRN_TOKEN="$1" firn user delete ann`, boss)
	b.replacePage("location.reload()")
	b.press("#token", addAdmin("ann", boss)+kb.Enter)
	b.hasText(typed)

	shell(b.T, `FIRN_TOKEN="$1" firn user delete ann`, boss)
	b.activate("#try")
	b.sees("#interrupted dl", "# signed out")
	b.audit("interrupted")
	eval[bool](b, `fetch("sign-in", {method: "POST", body: new URLSearchParams({token: %q})}).then(r => r.ok)`, addAdmin("ann", boss))
	b.activate("#again")
	b.hasText(typed)

	b.activate("#sign-out")
	b.until(`document.querySelector("#token") && sessionStorage.length == 0`)
}
