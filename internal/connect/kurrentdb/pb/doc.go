// Package pb has the messages and services of KurrentDB's client protocol.
//
// The .proto files agree with KurrentDB's in everything that is on the wire: the
// names of packages, services, methods and error details, and the numbers and
// types of fields. They leave out what Firn does not use, share messages that have
// the same fields, and declare the members of a oneof as optional fields, which
// have the same encoding.
package pb

import "google.golang.org/protobuf/reflect/protoregistry"

//go:generate ./generate

// The generated code registers itself here. Protobuf's global registry would panic
// in a program that also links KurrentDB's Go client, which has the same names.
var (
	Files = new(protoregistry.Files)
	Types = new(protoregistry.Types)
)
