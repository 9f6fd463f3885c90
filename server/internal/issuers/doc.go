// Package issuers verifies the tokens (JWTs) of identity providers, and says which user each one
// acts as. The provider only says who calls. Permissions stay in Firn's users and roles, so nothing
// here is replicated.
//
// A door presents a token once, to [Issuers.Verify], which may wait for the provider's keys. Each
// call then asks [Token.Check], which uses no network.
package issuers
