package snapshot

// FieldsRead returns the names of the fields of a state, at any depth, that a rule or a constraint
// reads by name.
func (d *Declared) FieldsRead() (names []string) {
	for _, p := range d.Programs() {
		names = append(names, p.FieldsRead("$event")...)
	}
	for _, c := range d.constraints {
		names = append(names, c.program.FieldsRead("$event")...)
	}
	return names
}
