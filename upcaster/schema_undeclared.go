package upcaster

import "github.com/firndb/firn"

// Undeclared is the type of the schema that closes a category: with the schema false, it refuses
// every event whose type and version have no schema of their own.
const Undeclared = "*"

// Closes reports whether the schema, defined for a type, refuses undeclared events.
func (s *Schema) Closes(typ string) bool {
	return typ == Undeclared && s.is("false")
}

// CheckUndeclared refuses a definition for the type [Undeclared] that would not close its category.
func (s *Schema) CheckUndeclared(typ string, version uint64) error {
	if typ == Undeclared && (version != 1 || !s.Closes(typ)) {
		return firn.Errorf(firn.ErrInvalid, "the type %q covers all types and versions without a schema, and can only refuse them; use the schema false and version 1", typ)
	}
	return nil
}

// ErrUndeclared returns why a closed category refuses an event.
func ErrUndeclared() error {
	return firn.Errorf(firn.ErrInvalid, "no schema is declared for this type and version, and the category requires one")
}
