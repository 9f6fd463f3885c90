// Package window finds recent events by their ids, so that a repeated append is recognised.
package window
