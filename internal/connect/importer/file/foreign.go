package file

import "bytes"

const (
	restoreAdvice = "restore it into a database, then use firn import --from postgres://…, or export the events' table as CSV with a header"
	exportAdvice  = "export the events as JSON, or as CSV with a header"
)

// foreignFormats are formats that are recognised and not read.
var foreignFormats = []struct {
	offset int
	magic  string
	what   string
}{
	{257, "ustar\x00", "a tar archive; try: tar -xOf FILE | firn import -"},
	{257, "ustar  \x00", "a tar archive; try: tar -xOf FILE | firn import -"},
	{0, "7z\xbc\xaf", "a 7z archive; try: 7z e -so FILE | firn import -"},
	{0, "\x04\x22\x4d\x18", "compressed with LZ4; try: lz4 -dc FILE | firn import -"},
	{0, "\x1f\x8b", "compressed twice; unpack it once, and import that"},
	{0, "\xff\xfe\x00\x00", "UTF-32; try: iconv -f UTF-32 -t UTF-8 FILE | firn import -"},
	{0, "\x00\x00\xfe\xff", "UTF-32; try: iconv -f UTF-32 -t UTF-8 FILE | firn import -"},
	{0, "PGDMP", "an archive of pg_dump; " + restoreAdvice},
	{0, "--\n-- PostgreSQL database", "SQL from pg_dump; " + restoreAdvice},
	{0, "PGCOPY\n", "PostgreSQL's binary COPY format; export with (FORMAT csv, HEADER)"},
	{0, "-- MySQL dump", "SQL from mysqldump; " + exportAdvice},
	{0, "INSERT INTO", "SQL; " + exportAdvice},
	{0, "SQLite format 3", "an SQLite database; try: sqlite3 -json FILE 'SELECT * FROM events ORDER BY rowid' | firn import -"},
	{0, "PAR1", "Parquet; " + exportAdvice},
	{0, "Obj\x01", "Avro; " + exportAdvice},
	{0, "\xd0\xcf\x11\xe0", "a spreadsheet or another Office file; save it as CSV in UTF-8, and import that"},
	{0, "%PDF", "a PDF; " + exportAdvice},
	{0, "<", "XML or HTML; " + exportAdvice},
}

// checkForeign returns a fault if a file's first bytes are those of a format that is not read.
func checkForeign(head []byte) error {
	for _, f := range foreignFormats {
		if len(head) > f.offset && bytes.HasPrefix(head[f.offset:], []byte(f.magic)) {
			return faultAt(0, 0, "this is %s", f.what)
		}
	}
	for i, order := range []string{"BE", "LE"} {
		if len(head) >= 4 && head[i] == 0 && head[i+2] == 0 && head[1-i] != 0 && head[3-i] != 0 {
			return faultAt(0, 0, "this is UTF-16 without a byte-order mark; try: iconv -f UTF-16%s -t UTF-8 FILE | firn import -", order)
		}
	}
	if !isUTF16(head) && bytes.ContainsAny(head[:min(len(head), 64)], "\x01\x02\x03\x04\x05\x06\x07\x08") {
		return faultAt(0, 0, "this is neither text nor a supported compression format (it begins with % .8x); %s", head, exportAdvice)
	}
	return nil
}
