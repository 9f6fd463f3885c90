// Package schema describes the SQLite file of the views. It has what the writer and the queries must
// agree on.
//
// A build is one version of a view. It has its own tables, which a [Layout] names, and its [Progress]
// is committed together with its rows. After each commit the writer publishes an immutable [Catalog]
// of all builds. A query uses the catalog to find a build and to wait for it. It then reads the
// progress again from the file, because its snapshot may be newer than the catalog.
//
// # Where to start reading
//
//	tables.go, layout.go       the tables, and the SELECTs under which users see them
//	progress.go, gaps.go       how far a build has come, and what it lacks
//	catalog.go, publisher.go   what is committed, and how to wait for more
//	files.go, conn.go          the directory, and connections
//	disk.go, tempfiles.go      the limits on what SQLite may write
//	upgrade.go                 the builds of earlier releases
package schema
