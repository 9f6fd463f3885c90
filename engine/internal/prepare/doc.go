// Package prepare does the work on drafts that needs no order: parsing, checks, the digest
// and the hashes of ids. For a large entry other goroutines do it, ahead of the one that
// applies. The result depends only on the draft, so it does not matter who computes it.
package prepare
