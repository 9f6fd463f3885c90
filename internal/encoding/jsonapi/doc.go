// Package jsonapi has Firn's objects as JSON, for the HTTP routes, their clients in this
// repository, the command line, functions and webhooks. Scripts rely on the names of members
// and on their order.
//
// A struct is the schema of the same name in server/internal/web/openapi.yaml, which says what
// the fields mean. A command prints the same struct with output.Fields. Events, marks, errors
// and the older form of an append's result are written by hand.
package jsonapi
