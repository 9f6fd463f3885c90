package snapshot

import "github.com/firndb/firn"

// HasRule reports whether the fold does anything but ignore an event.
func (d *Declared) HasRule(e *firn.Event) bool { return d.rule(e).text != ignore }
