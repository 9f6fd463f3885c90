package browsertest

import "slices"

func (b tab) wantRecent(want ...string) {
	b.Helper()
	b.activate("#recent summary")
	b.until("recent.open")
	if got := eval[[]string](b, `[...recent.querySelectorAll("li")].map(li => li.textContent)`); !slices.Equal(got, want) {
		b.Errorf("the recent queries are %q, want %q", got, want)
	}
}

func testRecentQueries(b tab) {
	const hostile = "SELECT '" + markup + "'"
	b.openQuery("SELECT 'from a link'", "")
	b.activate("#recent summary")
	b.activate("#forget")
	b.sees("#recent", "No queries yet")
	b.shortcut(0, "Escape")
	b.until(`!recent.open && document.activeElement.matches("#recent summary")`)
	for _, query := range []string{"SELECT 1", hostile, "SELECT wrong", "SELECT 1"} {
		b.ask(query)
	}
	b.openQuery("SELECT 'from a link'", "")
	b.wantRecent("SELECT 1", hostile)
	b.audit("sql-recent")
	b.activate("#recent li:last-child button")
	b.sees("#grid td", markup)
	b.until(`%s.textContent == %q`, inEditor(".cm-content"), hostile)
	b.wantNoMarkup()
}

// signOutWithRecentQueries needs a user who has signed in after testRecentQueries.
func signOutWithRecentQueries(b tab) {
	b.openQuery("", "")
	b.wantRecent()
	b.ask("SELECT 'personal'")
	b.wantRecent("SELECT 'personal'")
	b.activate("#sign-out")
	b.sees("h1", "Sign in")
	b.until(`!JSON.stringify(localStorage).includes("SELECT")`)
}
