// Package jsonapi has Firn's objects as JSON, for the HTTP routes, their clients in this
// repository, the command line, functions and webhooks. Scripts rely on the names of members
// and on their order.
//
// Most objects are structs of the root package, which carry their own tags. This package has the
// requests and pages around them, and the objects whose JSON has another shape than the Go type.
// Encode them with [Marshal] or [WriteLine]. A command prints the same struct with output.Fields.
//
// The schemas in server/internal/web/openapi.yaml are generated from these structs; see
// docs/internals/recipes.md. Events, marks, errors and the older form of an append's result are
// written by hand, and openapi.part.yaml has the schemas of such objects.
package jsonapi
