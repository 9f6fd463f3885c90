package jsonline

// HasMoreMembers reports whether b is an object of more than most members. It does not allocate.
func HasMoreMembers(b []byte, most int) bool {
	w := walker{b: b}
	if len(b) < most*len(`"":0,`) || !Valid(b) || w.next() != '{' {
		return false
	}
	parts := 0 // names and values; each follows a brace, a colon or a comma
	for ; parts <= 2*most && w.next() != '}'; parts++ {
		if w.at++; w.next() == '}' {
			break
		}
		w.value()
	}
	return parts > 2*most
}
