// Package reference generates the OpenAPI description, and the tables of messages, metrics and
// tasks in the manual. It reads the sources, so it links no node. Its tests fail if one of
// these files is stale, and this command writes them:
//
//	go test ./internal/testing/reference -update
//
// docs/internals/recipes.md says which declarations and comments it reads.
package reference
