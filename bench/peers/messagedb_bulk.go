package main

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"iter"
	"strings"

	"github.com/jackc/pgx/v5"

	"github.com/firndb/firn"
)

// The large store is filled as PostgreSQL's manual advises (Populating a Database): one COPY
// without indexes and without the write-ahead log, then the indexes, then statistics.
var postgresFilling = []string{"wal_level=minimal", "max_wal_senders=0", "maintenance_work_mem=1GB"}

const (
	mdbIndexes = `select indexdef from pg_indexes where schemaname = 'message_store' and indexname <> 'messages_pkey'`
	mdbPrepare = `truncate messages; drop index messages_id, messages_stream, messages_category`
	mdbCopy    = `copy messages (id, stream_name, position, type, data) from stdin (freeze)`
)

func (l *messageDBLog) bulk(ctx context.Context, events iter.Seq[firn.Event]) error {
	err := pgx.BeginFunc(ctx, l.pool, func(tx pgx.Tx) error {
		rows, err := tx.Query(ctx, mdbIndexes)
		if err != nil {
			return err
		}
		indexes, err := pgx.CollectRows(rows, pgx.RowTo[string])
		if err != nil {
			return err
		}
		if _, err := tx.Exec(ctx, mdbPrepare); err != nil {
			return err
		}
		r, w := io.Pipe()
		go func() { w.CloseWithError(l.writeRows(w, events)) }()
		_, err = tx.Conn().PgConn().CopyFrom(ctx, r, mdbCopy)
		if err := errors.Join(err, r.Close()); err != nil {
			return err
		}
		_, err = tx.Exec(ctx, strings.Join(indexes, ";"))
		return err
	})
	if err != nil {
		return err
	}
	_, err = l.pool.Exec(ctx, "vacuum analyze messages")
	return err
}

// writeRows writes the text format of COPY.
func (l *messageDBLog) writeRows(to io.Writer, events iter.Seq[firn.Event]) error {
	w := bufio.NewWriterSize(to, 64<<10)
	for e := range events {
		data, err := json.Marshal(string(e.Data))
		if err != nil {
			return err
		}
		data = bytes.ReplaceAll(data, []byte(`\`), []byte(`\\`))
		if _, err := fmt.Fprintf(w, "%s\t%s\t%d\t%s\t%s\n", e.ID, l.name(e.Stream), e.Revision, e.Type, data); err != nil {
			return err
		}
	}
	return w.Flush()
}
