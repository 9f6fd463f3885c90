// Package typed maps event types and their schema versions to structs.
//
// A [Set] has one struct for each version of a type. [Set.Decode] returns the struct of a stored
// event, for a type switch. [Set.Draft] takes the type and the version from the struct that it is
// given, so declaring a newer version does not change what a program writes.
//
// Data is converted by encoding/json. An undeclared type, version or field is a [DecodeError]. So
// is a missing or null field, unless it can be nil or has the option omitempty or omitzero.
package typed
