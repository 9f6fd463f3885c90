// Package ingest saves events as finished tables, which Pebble ingests. Events do not pass
// through Pebble's memtable, and a sealed layer needs no compaction.
//
// Apply commits every other key in a batch, with the applied index. The events of the
// batch stay in memory, and in the Raft log. They are saved on two occasions:
//
//   - A layer is sealed. It becomes one table, in the background.
//   - Pebble flushes, for whatever reason. The unsaved events of the open layer become a
//     table, which the sealed layer replaces later.
//
// # Rules
//
//  1. Events are saved in order of position, and are durable once they are saved.
//  2. A flush writes nothing until the events of all its batches are saved. So the stored
//     applied index never runs ahead of the tables (flush.go).
//  3. The tables may run ahead of the stored applied index. After a crash, [Writer.Start]
//     removes these events, and a store that is opened read-only ignores them. A closed
//     store and a checkpoint have none.
//  4. Nobody writes or deletes an e key in a batch until its layer is sealed and saved.
//     Pebble would queue an overlapping table after the memtable, which breaks rule 2.
//     Only a cut may, because it saves nothing before it closes the store.
//  5. A layer stays in [Writer.Unsaved] until Pebble has it. A reader takes that list
//     before it creates an iterator, and finds each sealed layer in one of the two.
//  6. Saving never waits for a flush, because flushes wait for it. So Pebble's limit on
//     memtables is off, and [Writer.WaitForRoom] takes its place.
package ingest
