package spelling

import (
	"slices"
	"strings"
	"unicode"
)

// ordinaryWords are common in names, and within two edits of another one. Nobody types Deleted for Debited.
var ordinaryWords = strings.Fields(`
	accepted account acked added aged aided allocated amended amount appended applied asked assigned attached attempted attended
	backed baked banked banned based billed blocked boarded booked bounced called canned card cart capped changed charged checked claimed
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
		if areOrdinary := slices.Contains(ordinaryWords, a[i]) && slices.Contains(ordinaryWords, b[i]); areOrdinary && a[i] != b[i] || isDerived(a[i], b[i]) || differInEnding(a[i], b[i]) {
			return true
		}
	}
	return false
}

// isDerived reports whether one word is another with a prefix, as uninvited is.
func isDerived(a, b string) bool {
	return slices.ContainsFunc([]string{"un", "re", "de", "in"}, func(prefix string) bool { return a == prefix+b || b == prefix+a })
}

// differInEnding reports whether two words are forms of one, as payer and payee are.
func differInEnding(a, b string) bool {
	const stemMin, endings = 3, " ed ee er "
	stem := len(a) - 2
	haveOneStem := a != b && len(a) == len(b) && stem >= stemMin && a[:stem] == b[:stem]
	return haveOneStem && strings.Contains(endings, " "+a[stem:]+" ") && strings.Contains(endings, " "+b[stem:]+" ")
}

// shortWordMax is the length up to which most changes of a letter give another word.
const shortWordMax = 3

// areCodes reports whether two names are as short as fee and fed, or as USDC and USDT.
func areCodes(x, y string) bool {
	letters := max(len(appendLetters(nil, x)), len(appendLetters(nil, y)))
	return letters <= shortWordMax || letters == shortWordMax+1 && x+y == strings.ToUpper(x+y) && x+y != strings.ToLower(x+y)
}

// differInAShortWord reports whether two names have short words in the same place that have other letters.
func differInAShortWord(x, y string) bool {
	a, b := wordsOf(x), wordsOf(y)
	for i := 0; i < len(a) && len(a) == len(b); i++ {
		first, second := slices.Sorted(slices.Values([]rune(a[i]))), slices.Sorted(slices.Values([]rune(b[i])))
		if len(first) == len(second) && len(first) <= shortWordMax && !slices.Equal(first, second) {
			return true
		}
	}
	return false
}

// DifferInNumber reports whether one name has a word in the plural that the other has in the singular.
func DifferInNumber(x, y string) bool {
	isPlural := func(many, one string) bool { return many == one+"s" || many == one+"es" }
	a, b := wordsOf(x), wordsOf(y)
	return !slices.Equal(a, b) && slices.EqualFunc(a, b, func(a, b string) bool { return a == b || isPlural(a, b) || isPlural(b, a) })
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
