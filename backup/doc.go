// Package backup keeps backups of stores in a directory, which it calls a
// place:
//
//	FIRN-BACKUPS          marks the directory as a place
//	LOCK                  locked while a backup is taken
//	backups/NAME          the manifest of a backup; see manifest.go
//	files/SHA-256         the files that the manifests name, each once
//	erasures              what a restore must erase again; see erasures.go
//	fetched               the archived objects that an unfinished backup has copied; see directory_target.go
//	unfinished/           what is being received
//
// A backup consists of a manifest and the files of a store that it names. A
// node sends it as an image (package engine). A file that an earlier backup has
// brought is not sent again: the two backups share it.
//
//	place, err := backup.Open(vfs.Default, dir) // or Create
//	taking, err := place.Take()
//	defer taking.Close()
//	manifest, err := taking.Receive(ctx, image, …) // the node leaves out what taking.Held() lists
//	err = place.Copy(ctx, manifest, to, …)         // a directory that engine.Open accepts as its data
//
// This package may change in any release.
//
// # Directories and buckets
//
// A bucket has another layout (package continuous). Both are behind [Storage] and [Target], so
// that they have the same checks:
//
//	take.go      receives a backup
//	repair.go    reads the files that it shares, and has the corrupt ones sent again
//	rotate.go    chooses old backups to remove, among those that lineage.go proves its own
//	verify.go    verifies all of them
//	extract.go   copies one out for a restore
//	check.go     the checks that these share
//
// # After a crash
//
// Each file is written to unfinished/, synced, and renamed to the SHA-256 of
// its content. The manifest comes last, in the same way, once all of its files
// are durable and were opened as a store. So a backup with a manifest is
// complete.
//
// An interrupted attempt may leave complete files without a manifest. The next
// attempt uses them. Once a backup succeeds, files that no manifest names are
// removed.
package backup
