package spelling

import (
	"slices"
	"strings"
	"unicode"
)

// ordinaryWords are common in names, and within two edits of another one. Nobody types Deleted for Debited.
var ordinaryWords = strings.Fields(`
	accepted account acked added aged aided allocated amended amount appended applied asked assigned attached attempted attended
	backed baked banked banned based billed blocked boarded booked bounced called canned capped changed charged checked claimed
	cleaned cleared clicked cloned closed code collected committed compiled completed computed connected converted cooked copied
	corrected count counted covered created credited curated data date debited declared declined decreased defined delayed
	delegated deleted demoted denied departed deployed deposited deselected detached detected disabled disliked docked drafted
	dropped edited ejected elected emailed emitted enabled ended entered escalated exited expected expired exported extended failed
	filed filled fired fixed flagged forked fulfilled funded granted halted handled held hired imported increased injected inserted
	inspected invited invoiced invoked issued joined landed leased lifted liked linked listed loaded loaned locked logged looked lost
	mailed marked matched merged migrated missed mode moved muted name named noted offered opened ordered packed paid parked parsed
	passed patched paused picked pinned placed planned played posted priced printed promoted pulled purged pushed raised ranked
	rate rated reached read ready received recorded recovered redeemed reduced refunded refused rejected related released reloaded
	relocated removed renamed renewed rented reopened reordered repaid repaired replaced replayed replied reported reserved reset
	resized resolved restarted restored resumed retired retried returned reused reversed reverted reviewed revised revived revoked
	role rolled rotated routed rule sale saved scale scaled scanned scored seated seen selected sent served settled shared shipped
	signed skipped sold solved sorted staged started stated stocked stopped stored submitted swapped tagged taxed tested time title
	traced tracked traded type valid validated valued verified viewed visited voided voted waived warned watched
	at by id in off on out to up`)

// differInAWord reports whether two names have two different words in the same place, of which neither is a slip.
func differInAWord(x, y string) bool {
	a, b := wordsOf(x), wordsOf(y)
	if len(a) != len(b) {
		return false
	}
	for i := range a {
		if areOrdinary := slices.Contains(ordinaryWords, a[i]) && slices.Contains(ordinaryWords, b[i]); areOrdinary && a[i] != b[i] || isDerived(a[i], b[i]) {
			return true
		}
	}
	return false
}

// isDerived reports whether one word is another with a prefix, as uninvited is.
func isDerived(a, b string) bool {
	return slices.ContainsFunc([]string{"un", "re", "de", "in"}, func(prefix string) bool { return a == prefix+b || b == prefix+a })
}

// wordsOf splits OrderPaid and order_paid into order and paid.
func wordsOf(name string) []string {
	var spaced strings.Builder
	var before rune
	for _, r := range name {
		if unicode.IsUpper(r) && !unicode.IsUpper(before) {
			spaced.WriteByte(' ')
		}
		spaced.WriteRune(unicode.ToLower(r))
		before = r
	}
	return strings.FieldsFunc(spaced.String(), func(r rune) bool { return !isLetterOrDigit(r) })
}
