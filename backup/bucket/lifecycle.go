package bucket

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

const tieringClass = "INTELLIGENT_TIERING"

// Objects in these classes can be read at once. Google's ARCHIVE is not that of other providers.
var (
	readableClasses       = []string{"STANDARD", "STANDARD_IA", "ONEZONE_IA", "REDUCED_REDUNDANCY", "GLACIER_IR"}
	readableGoogleClasses = []string{"STANDARD", "MULTI_REGIONAL", "REGIONAL", "NEARLINE", "COLDLINE", "ARCHIVE"}
)

func isFrozenClass(class string) bool { return class == "GLACIER" || class == "DEEP_ARCHIVE" }

// effect is what one rule does to the objects under a prefix.
type effect struct {
	harm        string // how it deletes or freezes current objects
	unknown     string // the first part of it that is not understood
	tiers       bool   // it moves objects to tieringClass
	versionDays int    // after which it removes old versions; 0: never
	partial     bool   // it spares some of the objects
	excluded    bool   // it spares all of them
}

// effectOf reads a lifecycle rule in the form of AWS or of Google, or a configuration of
// Intelligent-Tiering, which has the form of AWS's rules.
func effectOf(rule element, prefix string) effect {
	var e effect
	switch {
	case rule.child("Status").text() == "Disabled":
	case rule.child("Action").exists():
		e.readGoogleRule(rule, prefix)
	default:
		e.readRule(rule, prefix)
	}
	if e.excluded {
		return effect{}
	}
	if e.partial || e.unknown != "" {
		e.versionDays = 0
	}
	return e
}

func (e *effect) noteUnknown(part element) {
	if part.exists() {
		setOnce(&e.unknown, fmt.Sprintf("<%.60s>%.60s", part.name(), strings.Join(strings.Fields(part.Content), " ")))
	}
}

// restrict limits the rule to the names that begin with one of some prefixes.
func (e *effect) restrict(prefix string, selected ...element) {
	covers := slices.ContainsFunc(selected, func(s element) bool { return strings.HasPrefix(prefix, s.text()) })
	overlaps := covers || slices.ContainsFunc(selected, func(s element) bool { return strings.HasPrefix(s.text(), prefix) })
	e.partial = e.partial || !covers
	e.excluded = e.excluded || !overlaps
}

func (e *effect) readRule(rule element, prefix string) {
	for _, part := range rule.Children {
		switch part.name() {
		case "ID", "Id", "Status", "Prefix":
		case "AbortIncompleteMultipartUpload", "NoncurrentVersionTransition", "DelMarkerExpiration": // spare current objects
		case "Filter":
			e.readFilter(part, prefix)
		case "Expiration", "AllVersionsExpiration":
			e.readExpiration(part)
		case "Transition":
			e.readTransition(part)
		case "Tiering":
			e.harm = freezes(part.child("AccessTier").text())
		case "NoncurrentVersionExpiration":
			e.noteUnknown(part.other("NoncurrentDays", "NewerNoncurrentVersions"))
			if !part.child("NewerNoncurrentVersions").isSet() {
				e.versionDays = part.child("NoncurrentDays").number()
			}
		default:
			e.noteUnknown(part)
		}
	}
	e.restrictByChildren(rule, prefix)
	if status := rule.child("Status").text(); status != "Enabled" {
		setOnce(&e.unknown, fmt.Sprintf("the status %.60q", status))
	}
}

func (e *effect) restrictByChildren(parent element, prefix string) {
	if selected := parent.all("Prefix"); len(selected) > 0 {
		e.restrict(prefix, selected...)
	}
}

func (e *effect) readFilter(filter element, prefix string) {
	e.restrictByChildren(filter, prefix)
	for _, part := range filter.Children {
		switch part.name() {
		case "Prefix":
		case "And":
			e.readFilter(part, prefix)
		case "Tag": // Firn's objects have none
			e.excluded = e.excluded || !part.child("Key").isEmpty()
		case "ObjectSizeGreaterThan", "ObjectSizeLessThan":
			e.partial = e.partial || part.isSet()
		default:
			e.noteUnknown(part)
		}
	}
}

func (e *effect) readExpiration(expiration element) {
	days, date := expiration.child("Days"), expiration.child("Date")
	onlyMarkers := expiration.child("ExpiredObjectDeleteMarker").text() == "true" && !days.isSet()
	switch {
	case days.number() > 0:
		e.harm = deletesAfter(days)
	case !date.isEmpty():
		e.harm = fmt.Sprintf("deletes objects from %.10s", date.text())
	case expiration.text() != "":
		e.noteUnknown(expiration)
	case !onlyMarkers:
		e.noteUnknown(days)
	}
	e.noteUnknown(expiration.other("Days", "Date", "ExpiredObjectDeleteMarker"))
}

func (e *effect) readTransition(transition element) {
	switch class := transition.child("StorageClass").text(); {
	case isFrozenClass(class):
		setOnce(&e.harm, freezes(class))
	case class == tieringClass:
		e.tiers = true
	case !transition.isEmpty() && !slices.Contains(readableClasses, class):
		setOnce(&e.unknown, fmt.Sprintf("the storage class %.60q", class))
	}
}

func (e *effect) readGoogleRule(rule element, prefix string) {
	e.noteUnknown(rule.other("ID", "Action", "Condition"))
	condition := rule.child("Condition")
	var selected []element
	for _, matches := range condition.all("MatchesPrefix") {
		if len(matches.Children) == 0 {
			selected = append(selected, matches)
		}
		selected = append(selected, matches.Children...)
	}
	if len(selected) > 0 {
		e.restrict(prefix, selected...)
	}
	for _, actions := range rule.all("Action") {
		if len(actions.Children) == 0 {
			e.noteUnknown(actions)
		}
		for _, action := range actions.Children {
			e.readGoogleAction(action, condition)
		}
	}
}

func (e *effect) readGoogleAction(action, condition element) {
	switch action.name() {
	case "AbortIncompleteMultipartUpload":
	case "SetStorageClass":
		class := action.text() + action.child("StorageClass").text() // it has one of the two
		if !slices.Contains(readableGoogleClasses, class) {
			e.noteUnknown(action)
		}
	case "Delete":
		e.readGoogleDeletion(condition)
	default:
		e.noteUnknown(action)
	}
}

// readGoogleDeletion takes the conditions of a deletion, all of which must hold.
func (e *effect) readGoogleDeletion(condition element) {
	sparesCurrent, days := false, 1
	for _, part := range condition.Children {
		switch part.name() {
		case "MatchesPrefix":
		case "Age", "DaysSinceNoncurrentTime":
			sparesCurrent = sparesCurrent || part.name() != "Age"
			days = max(days, part.number())
			if part.isSet() && part.number() == 0 {
				e.noteUnknown(part)
			}
		case "IsLive":
			onlyOld := strings.EqualFold(part.text(), "false")
			sparesCurrent, e.partial = sparesCurrent || onlyOld, e.partial || !onlyOld
		case "NumberOfNewerVersions", "NoncurrentTimeBefore":
			sparesCurrent, e.partial = sparesCurrent || part.isSet(), true
		case "DaysSinceCustomTime", "CustomTimeBefore": // Firn's objects have none
			e.excluded = true
		case "CreatedBefore", "MatchesStorageClass", "MatchesSuffix":
			e.partial = true
		default:
			e.noteUnknown(part)
		}
	}
	e.versionDays = days
	if !sparesCurrent {
		e.harm = deletesAfter(condition.child("Age"))
	}
}

func deletesAfter(days element) string {
	if days.number() == 0 {
		return "deletes objects"
	}
	return fmt.Sprintf("deletes objects after %d days", days.number())
}

func freezes(class string) string {
	return fmt.Sprintf("moves objects to %.60s, where they cannot be read", class)
}

// setOnce keeps the first value of a text.
func setOnce(text *string, value string) { *text = cmp.Or(*text, value) }
