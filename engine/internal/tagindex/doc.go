// Package tagindex finds the events that may match a query by types and tags. Callers
// confirm each candidate with the event itself, since the index has only hashes.
//
// Appends do not write the index. Each node adds sealed layers to the t keys in the
// background. There the postings of a term are together, whatever their layers, so a tag
// costs one seek however large the store is. The newest layers have tables in memory,
// which the first search that needs them extends.
//
// The terms are in sets: one for types and stored tags, and one for each key of derived
// tags. Each set has its own progress, so the same code indexes new layers, a store of an
// earlier release, and the history for a new rule.
//
// A posting of a tag says where its event is in the layer, by the revision and by as much of
// the stream's name as it takes to find it there.
//
// A search reads the layers that are not indexed. So how far a node has come changes the
// time that a search takes but never its result, and Apply may use the index.
package tagindex
