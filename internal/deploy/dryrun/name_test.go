//go:build integration

package dryrun

import "testing"

func TestANameOutlastsAppends(t *testing.T) {
	for want, notes := range map[string][]string{
		"note:fold/a:rule-Paid-reads-event.data.amout": {
			"fold a: the rule for Paid reads $event.data.amout, which no event has; did you mean $event.data.amount?",
			"fold a: the rule for Paid reads $event.data.amout, which the schema of Paid lacks",
		},
		"note:view/v:event-type-Placed-item-same-key-and-overwrite-each-other-qty": {
			"view v: in 1 event of the type Placed, items have the same key and overwrite each other (qty), first in a-1/0 @1 with the key",
			"view v: in 12 events of the type Placed, items have the same key and overwrite each other (qty); for a row",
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
