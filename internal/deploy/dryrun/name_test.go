//go:build integration

package dryrun

import "testing"

func TestANameOutlastsAppends(t *testing.T) {
	for want, notes := range map[string][]string{
		"note:fold/a:rule-Paid-computes-event.data.amout": {
			"fold a: the rule for Paid computes with $event.data.amout, which is missing or null in 1 of 1 event, first in a-1/0 @1. If it may",
			"fold a: the rule for Paid computes with $event.data.amout, which is missing or null in 7 of 9 events. If it may",
		},
		"note:fold/a:stored-event-refused-if-appended-today": {
			"fold a: 1 stored event would be refused if appended today; the first is a-1/0",
			"fold a: 12 stored events would be refused if appended today",
		},
		"note:view/v:row-byte":               {`view v: the row "a; b" is 70000 bytes, and is rewritten`, "view v: a row is 80000 bytes, and is rewritten"},
		"note:group/g:no-event-type-Paid__2": {`group g: no event has the type "Paid; 2"; did you mean "Paid"?`},
	} {
		for _, note := range notes {
			if got := NoteName(note); got != want {
				t.Errorf("%s\nis named %s, want %s", note, got, want)
			}
		}
	}
}
