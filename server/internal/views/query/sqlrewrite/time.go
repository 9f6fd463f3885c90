package sqlrewrite

import (
	"slices"
	"strings"

	"github.com/sqlc-dev/meyer/ast"

	"github.com/firndb/firn/server/internal/views/sqlfunc"
)

// timeResult returns the value of a function of times.
func timeResult(name string, args []operand) (_ value, ok bool) {
	switch name {
	case "now", "utc":
		return value{kind: timeKind, layout: storedLayout, clock: utcClock}, true
	case "local":
		if len(args) == 2 && fold(literalText(args[1])) == "utc" {
			return value{kind: timeKind, layout: datetimeLayout, clock: utcClock}, true
		}
		return value{kind: timeKind, layout: datetimeLayout, clock: wallClock}, true
	case "date":
		return value{kind: timeKind, layout: dateLayout, clock: clockOf(args)}, true
	case "datetime":
		if mayShowFraction(args) {
			return value{kind: timeKind, layout: anyLayout, clock: clockOf(args)}, true
		}
		return value{kind: timeKind, layout: datetimeLayout, clock: clockOf(args)}, true
	case "unixepoch":
		if mayShowFraction(args) {
			return value{kind: fractionKind, float: true}, true
		}
		return value{kind: integerKind}, true
	case "julianday":
		return value{kind: fractionKind, real: true, float: true, content: isJulianDay}, true
	case "time":
		return value{kind: textKind, content: isTimeOfDay.when(!mayShowFraction(args))}, true
	case "strftime":
		return formatted(args), true
	}
	return value{}, false
}

// checkModifiers refuses an unknown modifier or zone even if no row reaches it.
func (r *rewriter) checkModifiers(name string, args []operand) {
	first, check := 1, sqlfunc.CheckModifier
	switch name {
	case "strftime":
		first = 2
	case "local", "utc":
		check = sqlfunc.CheckZone
	}
	for i := first; i < len(args) && r.refusal == nil; i++ {
		if l, ok := args[i].node.(*ast.Literal); ok && l.Kind == ast.LitString {
			if err := check(l.Value); err != nil {
				fault, advice, _ := strings.Cut(err.Error(), "; ")
				r.refuse(l, advice, "%s", fault)
			}
		}
	}
}

// literalText returns "" for anything but a literal.
func literalText(o operand) string {
	if l, ok := o.node.(*ast.Literal); ok {
		return l.Value
	}
	return ""
}

// clockOf returns the clock of a time after its modifiers.
func clockOf(args []operand) clock {
	for i := len(args) - 1; i > 0; i-- {
		switch modifier := fold(literalText(args[i])); {
		case modifier == "utc":
			return utcClock
		case strings.Contains(modifier, "/"): // a zone
			return wallClock
		case args[i].parameter != nil && !args[i].is(isOtherDate): // has no digits, so it may be one
			return anyClock
		}
	}
	if len(args) == 0 || fold(literalText(args[0])) == "now" {
		return utcClock
	}
	return args[0].clock
}

func mayShowFraction(args []operand) bool {
	return slices.ContainsFunc(args, func(o operand) bool { return o.is(isSubsec) })
}

var sampleTime = strings.NewReplacer(
	"%Y", "2006", "%m", "01", "%d", "22", "%H", "15", "%M", "44", "%S", "55", "%f", "55.000",
	"%F", "2006-01-22", "%T", "15:44:55", "%R", "15:44",
	"%s", "1", "%j", "1", "%u", "1", "%w", "1", "%G", "1", "%I", "1", "%U", "1", "%V", "1", "%W", "1",
)

// formatted returns the value of strftime, by what its format makes of a sample.
func formatted(args []operand) value {
	if len(args) == 0 {
		return value{}
	}
	sample := textConstant(sampleTime.Replace(literalText(args[0])))
	if sample.layout == noLayout {
		isField := sample.is(isDigits) && len(literalText(args[0])) == len("%H")
		return value{kind: textKind, content: sample.content&isDigits | isTimeField.when(isField)}
	}
	return value{kind: timeKind, layout: sample.layout, clock: clockOf(args[1:])}
}

// comparesAsTime reports whether a makes its comparison with b one of times. Text that reads as a
// time does so too, since arguments over HTTP have no other type, but not against other text.
func comparesAsTime(a, b value) bool {
	if a.kind != timeKind {
		return a.layout != noLayout && (b.kind == dynamicKind || b.layout != noLayout && !(a.constant && b.constant))
	}
	return !areDays(b, a) && !b.isNumber() && b.kind != nullKind && b.kind != blobKind
}

// areDays reports whether a column of text is compared with a date, which needs no conversion.
func areDays(column, date value) bool {
	return column.kind == textKind && column.column && column.layout == noLayout && date.kind == timeKind && date.layout == dateLayout
}

// differInLayout reports whether two values are times that would compare wrongly as text.
func differInLayout(a, b value) bool {
	return (comparesAsTime(a, b) || comparesAsTime(b, a)) && (a.layout != b.layout || a.layout == anyLayout)
}

// anyDiffersInLayout compares the first operand with the others.
func anyDiffersInLayout(operands []*operand) bool {
	return !slices.ContainsFunc(operands, func(o *operand) bool { return o.collated }) &&
		slices.ContainsFunc(operands[1:], func(o *operand) bool { return differInLayout(operands[0].value, o.value) })
}

// compareTimes brings operands into the stored layout. A column of times has that, so it keeps its
// index. COLLATE would parse a constant again for each row, and spread to the expression around.
func (r *rewriter) compareTimes(p purpose, operands []*operand, withFraction moveSet) {
	if withFraction == 0 && convertConstants(operands) {
		return
	}
	surelyTimes := slices.ContainsFunc(operands, func(o *operand) bool { return o.kind == timeKind && !o.loose })
	for _, o := range operands {
		if o.kind == jsonKind {
			o.convert(fromJSON, dynamicKind)
		}
		switch moved := r.moves.bit(o.node); {
		case o.layout == storedLayout || o.kind == nullKind || o.isNumber():
		case moved&withFraction != 0:
			r.moves.stored |= moved
			r.replace(spanOf(o.node.(*ast.FuncCall).Name), sqlfunc.ExactDatetime)
		case surelyTimes && !o.constant && !o.loose:
			o.convert(call(sqlfunc.ToTime), timeKind)
		case p == forOrder && !o.constant && !o.loose:
			o.convert(call(sqlfunc.OrderTime), timeKind)
		default:
			o.convert(call(sqlfunc.TryTime), timeKind)
		}
	}
}

// convertConstants saves a conversion in each row, if the result of date or datetime is compared
// only with constants.
func convertConstants(operands []*operand) bool {
	var computed layout
	for _, o := range operands {
		switch {
		case o.constant && (o.kind == textKind || o.kind == timeKind):
		case computed == noLayout && (o.layout == dateLayout || o.layout == datetimeLayout):
			computed = o.layout
		default:
			return false
		}
	}
	function := sqlfunc.LikeDatetime
	if computed == dateLayout {
		function = sqlfunc.LikeDate
	}
	for _, o := range operands {
		if o.constant {
			o.convert(call(function), timeKind)
		}
	}
	return true
}

// convertTimeParts prepares the comparison of an hour or a time of day, where '9' is before '10'.
func convertTimeParts(p purpose, operands []*operand) {
	if p == forEquality && !slices.ContainsFunc(operands, func(o *operand) bool { return o.constant }) {
		return // a join, which needs its index
	}
	var some content
	allDigits := true
	for _, o := range operands {
		some, allDigits = some|o.content, allDigits && o.is(isDigits)
	}
	for _, o := range operands {
		if some&isTimeField != 0 && allDigits {
			o.convert(wrapper{"CAST(", " AS INTEGER)"}, integerKind)
		} else if some&isTimeOfDay != 0 && o.constant && o.kind == textKind {
			o.convert(call(sqlfunc.LikeTime), textKind)
		}
	}
}

// checkDifference refuses a result of timediff whose text does not tell what is asked.
func (r *rewriter) checkDifference(p purpose, difference ast.Node, v, other value) {
	isMisspelled := other.constant && other.kind != nullKind && !other.is(isDifference)
	if v.is(isDifference) && !v.constant && (p == forOrder || isMisspelled) {
		r.refuse(difference, "use unixepoch(a) - unixepoch(b), which is in seconds, or a > datetime(b, '+2 days')",
			"%s is text such as '+0000-00-02 12:00:00.000', and is not compared as a length of time", r.show(difference))
	}
}

// choice returns the value of a coalesce or a CASE. Beside a time it accepts 'never', but no impossible date.
func (r *rewriter) choice(results []operand) value {
	v := anyOf(results)
	hasNumber := slices.ContainsFunc(results, func(o operand) bool { return o.kind > booleanKind })
	for _, o := range results {
		if hasNumber && o.kind == dynamicKind { // as in coalesce(max(data->>'amount'), 0)
			r.usedAsNumber(o)
		}
		if v.kind == timeKind && o.constant && o.is(isLikeTime) && o.layout == noLayout {
			r.refuse(o.node, "write a time like '2026-03-01' or '2026-03-01T14:30:00Z'", "%s is not a valid time", r.show(o.node))
		}
	}
	return v
}

// checkTime refuses what a time cannot be compared with.
func (r *rewriter) checkTime(p purpose, time, other *operand) {
	r.checkDifference(p, time.node, time.value, other.value)
	mayBeDefault := p == forEquality || other.constant && !other.is(isOtherDate) // as in coalesce(due, 0) > 0
	if time.kind != timeKind || time.loose && mayBeDefault {
		return
	}
	hasTimesOfDay := time.layout != dateLayout && other.layout != dateLayout
	switch {
	case other.isNumber() && other.is(isTimePrefix) && p == forOrder: // a year
		other.convert(toText, textKind)
		other.constant = true
	case other.isNumber():
		r.refuse(other.node, "put a time in quotes, as in '2026-03-01', or compare seconds with unixepoch(t)", "the time %s is compared with the number %s", r.show(time.node), r.show(other.node))
	case time.clock == wallClock && other.clock == utcClock && hasTimesOfDay:
		r.refuse(other.node, "use local() on both sides, or on neither", "the local time %s is compared with %s, which is in UTC", r.show(time.node), r.show(other.node))
	case !other.constant || other.layout != noLayout || other.is(isEmpty):
	case other.is(isTimePrefix) && p == forOrder:
	case other.is(isTimePrefix):
		r.refuse(other.node, "compare with >= and <, or use strftime", "the time %s never equals %s, which is not a complete time", r.show(time.node), r.show(other.node))
	default:
		r.refuse(other.node, "write a time like '2026-03-01' or '2026-03-01T14:30:00Z', or now()", "the time %s is compared with %s, which is not a valid time", r.show(time.node), r.show(other.node))
	}
}
