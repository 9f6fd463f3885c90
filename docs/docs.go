// Package docs holds the pages of Firn's manual, for the command firn docs.
//
// This package may change in any release.
package docs

import "embed"

// Files has the pages as Markdown, and their pictures.
//
//go:embed *.md learn guides reference generated releases internals
var Files embed.FS
