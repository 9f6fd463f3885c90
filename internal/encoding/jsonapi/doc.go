// Package jsonapi has Firn's objects as JSON, for the HTTP routes, their clients in this
// repository, the command line, functions and webhooks. Scripts rely on the names of members
// and on their order.
//
// The schemas in server/internal/web/openapi.yaml are generated from these structs. The comment of
// a field is its description there, and so is that of a struct after its first paragraph. A command
// prints the same struct with output.Fields. Events, marks, errors and the older form of an
// append's result are written by hand, and openapi.part.yaml has the schemas of such objects.
package jsonapi
