// Package parquetout writes events and the answers of SQL as Parquet: to one file, or as an export
// that grows in a directory or a bucket.
package parquetout

import (
	"io"

	"github.com/parquet-go/parquet-go"
	"github.com/parquet-go/parquet-go/compress/zstd"
)

var codec = &zstd.Codec{Level: zstd.SpeedFastest}

// column is a name with a type.
type column struct {
	name string
	node parquet.Node
}

// orderedGroup keeps the order of its columns, which a [parquet.Group] sorts by name.
type orderedGroup struct {
	parquet.Group
	fields []parquet.Field
}

func (g orderedGroup) Fields() []parquet.Field { return g.fields }

// newWriter uses pages of version 1 and plain encoding, which also old releases of Spark and Trino read.
func newWriter(out io.Writer, columns []column) *parquet.GenericWriter[any] {
	root := orderedGroup{Group: parquet.Group{}}
	options := []parquet.WriterOption{parquet.Compression(codec), parquet.DataPageVersion(1), parquet.DefaultEncoding(&parquet.Plain)}
	for _, c := range columns {
		root.Group[c.name] = c.node
		root.fields = append(root.fields, parquet.Group{c.name: c.node}.Fields()...)
		if c.node.Leaf() && isContent(c.node.Type()) {
			// The least and the greatest value may have megabytes, and would stay in memory for the footer.
			options = append(options, parquet.SkipPageBounds(c.name), parquet.SkipPageStatistics(c.name))
		}
	}
	return parquet.NewGenericWriter[any](out, append(options, parquet.NewSchema("firn", root))...)
}

func isContent(t parquet.Type) bool {
	return parquet.EqualTypes(t, parquet.JSON().Type()) || parquet.EqualTypes(t, parquet.ByteArrayType)
}
