// Package proof keeps a signed Merkle tree of a store's log in a directory, and checks a store
// against it. It uses only what any client can read, so an auditor need not trust the nodes.
//
// [Directory.Seal] adds new events to the tree, [Directory.Check] compares the store with it,
// [Directory.Prove] makes the inclusion proof of one event, and [Verify] checks such a proof offline.
//
// Two rules keep the parts apart:
//
//   - A salt is destroyed on the store's word. That protects erased values, and can never make a
//     check pass.
//   - A difference is explained only by an event that records an erasure or a removal, and the
//     check then lists that record. Any other difference fails the check.
//
// docs/internals/formats/proof.md has the formats, and docs/internals/decisions/proofs.md the reasons.
package proof
