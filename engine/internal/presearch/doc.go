// Package presearch searches for the matches of conditions before an item is proposed, while Apply
// continues with other items.
//
// A [Finder] finds the first match among some positions, in the archive or on this node. A [Clearer]
// uses it to tell Apply how far conditions have no match. Apply searches the rest and gives the
// verdict, so a cleared range changes how long that takes, but never the result.
package presearch
